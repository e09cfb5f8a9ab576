import { Undo2 } from 'lucide-react'
import type { TopicDetail } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Card } from '../../components/card.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { plural } from '../../format/quantities.ts'
import { TopicLink } from '../../navigation/topic-link.tsx'
import { RedriveDialog } from './redrive-dialog.tsx'

export function DeadLetterCard({ group, topic }: { group: string; topic: string }) {
  const records = useResource<TopicDetail>(path`/topics/${topic}`).data?.records
  return (
    <Card
      title="Dead-letter queue"
      actions={
        <ActionButton
          label="Redrive"
          icon={Undo2}
          dialog={(close) => <RedriveDialog group={group} topic={topic} onClose={close} />}
        />
      }
    >
      <p className="card-body">
        <TopicLink topic={topic} /> holds{' '}
        {typeof records === 'number' ? plural(records, 'dead-letter record') : 'the dead-letter records'}. Their headers
        name the source and the cause of the failure.
      </p>
    </Card>
  )
}
