import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { TopicDetail } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { PositionField } from '../../components/position-field.tsx'
import { announceRecordChange } from '../records/record-changes.ts'
import { PartitionField } from './partition-field.tsx'

export function DeleteRecordsDialog({
  topic: { name, partitions },
  onClose,
}: {
  topic: TopicDetail
  onClose: () => void
}) {
  const [before, setBefore] = useState('')
  const [partition, setPartition] = useState('')
  const deletion = { before, partitions: partition === '' ? undefined : [Number(partition)] }
  return (
    <ChangeDialog
      title={`Delete records of ${name}`}
      submitLabel="Delete"
      confirmName={name}
      command={commands.deleteRecords(name, { ...deletion, before: before || 'POSITION' })}
      method="POST"
      resource={path`/topics/${name}/delete-records`}
      body={before === '' ? null : deletion}
      onDone={announceRecordChange}
      onClose={onClose}
    >
      <div className="fields">
        <PositionField label="Delete before" kinds={['offset', 'time', 'end']} initial={before} onChange={setBefore} />
        <PartitionField count={partitions} none="All" value={partition} onChange={setPartition} />
      </div>
    </ChangeDialog>
  )
}
