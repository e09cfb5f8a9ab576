import type { LinkDetail } from '../../api/contracts.ts'
import { Badge } from '../../components/badge.tsx'
import { Card } from '../../components/card.tsx'
import { Command } from '../../components/command.tsx'

const BADGES = {
  done: <Badge tone="good">Done</Badge>,
  todo: <Badge tone="warning">To do</Badge>,
  unknown: <Badge>Unknown</Badge>,
}

export function ChecklistCard({ steps }: { steps: LinkDetail['checklist'] }) {
  return (
    <Card title="Cutover checklist">
      <ol className="card-body stack checklist">
        {steps.map(({ id, state, text, command }) => (
          <li key={id}>
            <span>{BADGES[state]}</span>
            <p>{text}</p>
            {command !== null && <Command text={command} />}
          </li>
        ))}
      </ol>
    </Card>
  )
}
