import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { Overview } from '../../api/contracts.ts'
import { useBootstrap } from '../../api/use-bootstrap.ts'
import { Card } from '../../components/card.tsx'
import { ActionButton } from '../../components/dialog/action-button.tsx'
import { CreateTopicDialog } from '../topics/create-topic-dialog.tsx'

/** The next step on a healthy cluster without topics. The dialog outlives the card, which the new topic removes. */
export function GetStartedCard({ overview }: { overview: Overview }) {
  const [isCreating, setCreating] = useState(false)
  const { topics, status, authorizedOperations } = overview
  // Other users may see no topics only because of their ACLs.
  const isNew = topics === 0 && status === 'healthy' && authorizedOperations.includes('CREATE')
  return (
    <>
      {isNew && <Steps canKill={overview.canControlNodes} onCreate={() => setCreating(true)} />}
      {isCreating && <CreateTopicDialog onClose={() => setCreating(false)} />}
    </>
  )
}

function Steps({ canKill, onCreate }: { canKill: boolean; onCreate: () => void }) {
  const bootstrap = useBootstrap()
  return (
    <Card
      title="Get started"
      actions={<ActionButton label="Create topic" icon={Plus} variant="primary" onOpen={onCreate} />}
    >
      <div className="card-body">
        <p>
          Create your first topic. Then produce a record on its page, or connect any Kafka client to{' '}
          <code>{bootstrap}</code>.
        </p>
        {canKill && <p className="muted">Once you have a topic, kill a node below to watch a failover.</p>}
      </div>
    </Card>
  )
}
