import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { TopicDetail } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { TextField } from '../../components/text-field.tsx'

export function AddPartitionsDialog({ topic: { name }, onClose }: { topic: TopicDetail; onClose: () => void }) {
  const [count, setCount] = useState('1')
  const body = { add: Number(count) }
  return (
    <ChangeDialog
      title={`Add partitions to ${name}`}
      submitLabel="Add"
      command={commands.addPartitions(name, body)}
      method="POST"
      resource={path`/topics/${name}/partitions`}
      body={body.add >= 1 ? body : null}
      onClose={onClose}
    >
      <TextField label="Partitions to add" type="number" min={1} required value={count} onChange={setCount} />
    </ChangeDialog>
  )
}
