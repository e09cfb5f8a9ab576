import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { Reassignment } from '../../api/contracts.ts'
import { useBootstrap } from '../../api/use-bootstrap.ts'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { TextField } from '../../components/text-field.tsx'

export function ReassignDialog({ initial, onClose }: { initial?: Reassignment; onClose: () => void }) {
  const [topic, setTopic] = useState(initial?.topic ?? '')
  const [partition, setPartition] = useState(String(initial?.partition ?? 0))
  const [replicas, setReplicas] = useState(initial?.replicas?.join(', ') ?? '')
  const body = { topic, partition: Number(partition), replicas: (replicas.match(/\d+/g) ?? []).map(Number) }
  return (
    <ChangeDialog
      title="Reassign partition"
      submitLabel="Reassign"
      command={commands.reassign(body, useBootstrap())}
      method="POST"
      resource="/reassignments"
      body={topic === '' || partition === '' || body.replicas.length === 0 ? null : body}
      onClose={onClose}
    >
      <div className="fields">
        <TextField label="Topic" required value={topic} onChange={setTopic} />
        <TextField label="Partition" type="number" min={0} required value={partition} onChange={setPartition} />
      </div>
      <TextField
        label="Replicas"
        hint="Broker IDs, separated by commas. The first is the preferred leader."
        required
        pattern=" *\d+( *, *\d+)* *"
        value={replicas}
        onChange={setReplicas}
      />
    </ChangeDialog>
  )
}
