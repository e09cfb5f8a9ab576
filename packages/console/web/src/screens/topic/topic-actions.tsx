import { Send } from 'lucide-react'
import type { TopicDetail } from '../../api/contracts.ts'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { ProduceDialog } from '../records/produce-dialog.tsx'
import { DeleteRecordsDialog } from './delete-records-dialog.tsx'
import { DeleteTopicDialog } from './delete-topic-dialog.tsx'

export function TopicActions({ topic }: { topic: TopicDetail }) {
  const { authorizedOperations } = topic
  if (topic.internal || topic.link !== undefined) return null
  return (
    <>
      <ActionButton
        label="Delete records"
        allowed={authorizedOperations.includes('DELETE')}
        dialog={(close) => <DeleteRecordsDialog topic={topic} onClose={close} />}
      />
      <ActionButton
        label="Delete topic"
        allowed={authorizedOperations.includes('DELETE')}
        variant="danger"
        dialog={(close) => <DeleteTopicDialog topic={topic} onClose={close} />}
      />
      <ActionButton
        label="Produce"
        allowed={authorizedOperations.includes('WRITE')}
        icon={Send}
        variant="primary"
        dialog={(close) => <ProduceDialog topic={topic} onClose={close} />}
      />
    </>
  )
}
