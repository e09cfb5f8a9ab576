import { useState } from 'react'
import { commands } from '../../api/contracts.ts'
import type { RestoredTopic, TopicList, TrashedTopic } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Checkbox } from '../../components/checkbox.tsx'
import { CodeText } from '../../components/code-text.tsx'
import { ChangeDialog } from '../../components/dialog/change-dialog.tsx'
import { Notice } from '../../components/notice.tsx'
import { TextField } from '../../components/text-field.tsx'

function resultText({ name, status, warning }: RestoredTopic): string {
  const outcome =
    status === 'restored' ? `Restored topic ${name}.` : `The restore of ${name} continues. The trash shows its status.`
  return warning === null ? outcome : `${outcome} ${warning}`
}

export function RestoreDialog({ topic, onClose }: { topic: TrashedTopic; onClose: () => void }) {
  const [name, setName] = useState(topic.name)
  const [isLossAccepted, setLossAccepted] = useState(false)
  const isTaken = useResource<TopicList>('/topics', false).data?.topics.some((live) => live.name === name) === true
  const mayLoseData = !isTaken && (topic.incompletePartitions > 0 || topic.problem !== null)
  const body = { name, allowDataLoss: mayLoseData && isLossAccepted }
  return (
    <ChangeDialog
      title={`Restore ${topic.name}`}
      submitLabel="Restore"
      confirmName={body.allowDataLoss ? topic.name : undefined}
      command={commands.restoreTopic(topic, body)}
      method="POST"
      resource={path`/trash/${topic.topicId}/restore`}
      body={name === '' ? null : body}
      describeResult={resultText}
      onClose={onClose}
    >
      <TextField label="Name" required value={name} onChange={setName} />
      {topic.problem !== null && (
        <Notice tone="warning" title="The last restore failed">
          <p>
            <CodeText text={topic.problem} />
          </p>
        </Notice>
      )}
      {mayLoseData && (
        <Checkbox
          label="Allow data loss: restore the records that are left"
          checked={isLossAccepted}
          onChange={setLossAccepted}
        />
      )}
    </ChangeDialog>
  )
}
