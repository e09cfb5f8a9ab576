import { Link } from '@tanstack/react-router'
import type { Timeline, TimelineEvent } from '../../api/contracts.ts'
import type { Tone } from '../../components/badge.tsx'
import { Card } from '../../components/card.tsx'
import { formatClock } from '../../format/times.ts'

const EVENTS_MAX = 200
const TONES: Record<TimelineEvent['kind'], Tone> = {
  'node-down': 'danger',
  'partition-offline': 'danger',
  'isr-shrink': 'warning',
  'leader-change': 'info',
  'isr-expand': 'good',
  'node-up': 'good',
}

/** Links the broker that the text names. */
function EventText({ text, nodeId }: { text: string; nodeId: number | null }) {
  if (nodeId === null) return text
  return text.split(new RegExp(`(broker ${nodeId})\\b`, 'i')).map((part, index) =>
    index % 2 === 0 ? (
      part
    ) : (
      <Link key={index} to="/brokers/$id" params={{ id: String(nodeId) }}>
        {part}
      </Link>
    ),
  )
}

export function EventsCard({ timeline }: { timeline: Timeline }) {
  const entries = [
    ...timeline.events.map(({ timeMs, kind, text, nodeId }) => ({
      timeMs,
      text,
      nodeId,
      tone: TONES[kind],
      isOutage: false,
    })),
    ...timeline.outages.map(({ startMs, endMs, text, nodeId }) => ({
      nodeId,
      timeMs: endMs ?? Math.max(startMs, timeline.nowMs),
      text,
      tone: 'danger',
      isOutage: true,
    })),
  ]
    .sort((a, b) => a.timeMs - b.timeMs)
    .toReversed()
    .slice(0, EVENTS_MAX)
  return (
    <Card title="Events">
      {entries.length === 0 ? (
        <p className="empty">No failovers, leader changes or ISR changes in the last 15 minutes.</p>
      ) : (
        <ol className="events" tabIndex={0} aria-label="Events, newest first">
          {entries.map(({ timeMs, text, nodeId, tone, isOutage }, index) => (
            <li key={index} className={`tone-${tone}`}>
              <time>{formatClock(timeMs)}</time>
              <span className={isOutage ? 'toned' : undefined}>
                <EventText text={text} nodeId={nodeId} />
              </span>
            </li>
          ))}
        </ol>
      )}
    </Card>
  )
}
