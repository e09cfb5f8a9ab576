import { Fragment } from 'react'
import type { Outage, TimelineSample } from '../../api/contracts.ts'
import type { Tone } from '../../components/badge.tsx'
import { formatDuration, plural } from '../../format/quantities.ts'
import { formatClock } from '../../format/times.ts'

interface Span {
  readonly startMs: number
  endMs: number
  readonly tone: Tone
  readonly text: string
}

/** One lane per broker with its state and leader count over time, and one for write outages. */
export function NodeLanes({ samples, outages }: { samples: readonly TimelineSample[]; outages: readonly Outage[] }) {
  const [fromMs, toMs] = [samples[0]!.timeMs, samples.at(-1)!.timeMs]
  const percent = (ms: number) => `${(ms / (toMs - fromMs)) * 100}%`
  const unavailable = outages
    .map(({ startMs, endMs, durationMs }): Span => ({
      startMs: Math.max(fromMs, startMs),
      endMs: endMs ?? toMs,
      tone: 'danger',
      text: `Unavailable for ${formatDuration(durationMs)}`,
    }))
    .filter(({ endMs }) => endMs >= fromMs)
  const brokers = [...nodeSpans(samples)].toSorted(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
  const lanes = [...brokers, ['Outages', unavailable] as const]
  return (
    <div className="lanes">
      {lanes.map(([name, spans]) => (
        <Fragment key={name}>
          <span>{name}</span>
          <div
            className="lane"
            role="img"
            aria-label={`${name}: ${spans.map(({ text }) => text).join(', then ') || 'none'}`}
          >
            {spans.map(({ startMs, endMs, tone, text }, index) => (
              <span
                key={index}
                className={`tone-${tone}`}
                title={`${formatClock(startMs)} to ${formatClock(endMs)}: ${text}`}
                style={{ left: percent(startMs - fromMs), width: percent(endMs - startMs) }}
              >
                {endMs - startMs > (toMs - fromMs) / 8 && text}
              </span>
            ))}
          </div>
        </Fragment>
      ))}
    </div>
  )
}

function nodeSpans(samples: readonly TimelineSample[]): Map<string, Span[]> {
  const lanes = new Map<string, Span[]>()
  for (const { timeMs, nodes } of samples) {
    for (const { id, state, leaders } of nodes) {
      const spans = lanes.get(`Broker ${id}`) ?? []
      lanes.set(`Broker ${id}`, spans)
      const text = { up: plural(leaders, 'leader'), unreachable: 'Unreachable', fenced: 'Fenced' }[state]
      const last = spans.at(-1)
      if (last !== undefined) last.endMs = timeMs
      if (last?.text !== text)
        spans.push({ startMs: timeMs, endMs: timeMs, tone: state === 'up' ? 'good' : 'danger', text })
    }
  }
  return lanes
}
