import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { RestoredTopic, TopicList, TrashedTopic } from '../../api/contracts.ts'
import { path, request } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Checkbox } from '../../components/checkbox.tsx'
import { CodeText } from '../../components/code-text.tsx'
import { ActionDialog } from '../../components/dialog/action-dialog.tsx'
import { Notice } from '../../components/notice.tsx'
import { TextField } from '../../components/text-field.tsx'
import { formatBytes, plural } from '../../format/quantities.ts'
import { formatAgo } from '../../format/times.ts'

function resultText({ name, status, warning }: RestoredTopic): string {
  const outcome =
    status === 'restored' ? `Restored topic ${name}.` : `The restore of ${name} continues. The trash shows its status.`
  return warning === null ? outcome : `${outcome} ${warning}`
}

export function RestoreDialog({ topic, onClose }: { topic: TrashedTopic; onClose: () => void }) {
  const [name, setName] = useState(topic.name)
  const [allowDataLoss, setAllowDataLoss] = useState(false)
  const [hasFailed, setFailed] = useState(topic.problem !== null)
  const isTaken = useResource<TopicList>('/topics', false).data?.topics.some((live) => live.name === name) === true
  const body = { name, allowDataLoss }
  const run = () =>
    request<RestoredTopic>('POST', path`/trash/${topic.topicId}/restore`, body).catch((error: unknown) => {
      setFailed(true)
      throw error
    })
  return (
    <ActionDialog
      title={`Restore ${topic.name}`}
      submitLabel="Restore"
      confirmName={allowDataLoss ? topic.name : undefined}
      command={commands.restoreTopic(topic, body)}
      run={run}
      describeResult={resultText}
      onClose={onClose}
    >
      <p>
        This restores the topic that was deleted {formatAgo(topic.deletedAtMs)} ({plural(topic.partitions, 'partition')}
        , {formatBytes(topic.sizeBytes + topic.remoteBytes)}) with its records, settings and group offsets.
      </p>
      <TextField
        label="Name"
        hint={isTaken ? `A topic named ${name} exists. Choose another name.` : undefined}
        required
        value={name}
        onChange={setName}
      />
      {topic.problem !== null && (
        <Notice tone="warning" title="The last restore failed">
          <p>
            <CodeText text={topic.problem} />
          </p>
        </Notice>
      )}
      {topic.incompletePartitions > 0 && (
        <Notice
          tone="warning"
          title={`No running broker has a complete replica of ${plural(topic.incompletePartitions, 'partition')}`}
        >
          <p>If a broker is down, start it before you restore the topic.</p>
        </Notice>
      )}
      {(topic.incompletePartitions > 0 || hasFailed) && (
        <Checkbox
          label="Allow data loss: restore the records that are left"
          checked={allowDataLoss}
          onChange={setAllowDataLoss}
        />
      )}
    </ActionDialog>
  )
}
