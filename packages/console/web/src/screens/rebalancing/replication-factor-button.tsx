import { useState } from 'react'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { TextField } from '../../components/text-field.tsx'
import { OperationDialog } from './operation-dialog.tsx'

interface Props {
  /** Null selects all topics. */
  readonly topic: string | null
  readonly initial: number
}

function ReplicationFactorDialog({ topic, initial, onClose }: Props & { onClose: () => void }) {
  const [text, setText] = useState(String(initial))
  const replicationFactor = Number(text) || initial
  return (
    <OperationDialog
      title={`Change the replication factor of ${topic ?? 'all topics'}`}
      intent={{ type: 'replication-factor', topics: topic === null ? null : [topic], replicationFactor }}
      // A lower replication factor deletes replicas, and the topics of the cluster can have any factor.
      confirmName={topic === null ? 'all topics' : replicationFactor < initial ? topic : undefined}
      onClose={onClose}
    >
      <TextField label="Replication factor" type="number" min={1} required value={text} onChange={setText} />
    </OperationDialog>
  )
}

export function ReplicationFactorButton(props: Props) {
  return (
    <ActionButton
      label="Change replication factor"
      clusterOperation="ALTER"
      dialog={(close) => <ReplicationFactorDialog {...props} onClose={close} />}
    />
  )
}
