import { Badge } from '../../components/badge.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import { plural } from '../../format/quantities.ts'

interface Subject {
  readonly state: string
  readonly stoppedPartitions: number
  readonly problems?: readonly string[]
}

/** For a link or one of its topics. */
export function LinkBadges({ of: { state, stoppedPartitions, problems = [] } }: { of: Subject }) {
  return (
    <span className="inline">
      <StateBadge state={state} />
      {stoppedPartitions > 0 && <Badge tone="danger">{stoppedPartitions} stopped</Badge>}
      {problems.length > 0 && <Badge tone="warning">{plural(problems.length, 'problem')}</Badge>}
    </span>
  )
}
