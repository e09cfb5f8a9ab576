import type { LinkDetail } from '../../api/contracts.ts'
import { Badge } from '../../components/badge.tsx'
import { Card } from '../../components/card.tsx'
import { CodeText } from '../../components/code-text.tsx'

const BADGES = {
  always: <Badge tone="warning">Blocks</Badge>,
  'unless-accepted': <Badge tone="warning">Blocks</Badge>,
  never: <Badge>Review</Badge>,
}

/** The notices above the card show the errors. */
export function FindingsCard({ findings }: { findings: LinkDetail['findings'] }) {
  const shown = findings.filter(({ level }) => level !== 'error')
  return (
    shown.length > 0 && (
      <Card title="Findings">
        <ul className="card-body stack checklist">
          {shown.map(({ code, blocks, message }) => (
            <li key={message}>
              <span>{BADGES[blocks]}</span>
              <p>
                <code>{code}</code> <CodeText text={`${message}.`} />
              </p>
            </li>
          ))}
        </ul>
      </Card>
    )
  )
}
