/** Merges the Prometheus text of several processes. The format requires all series of a metric to be adjacent. */
import { createMetrics } from '@kavka/kernel'
import type { Metrics } from '@kavka/kernel'

export interface ProcessMetrics {
  readonly nodeId: number
  /** Null if the process did not respond. */
  readonly text: string | null
  readonly restarts: number
}

const PART_LENGTH = 64 * 1024

export async function mergedMetrics(processes: readonly ProcessMetrics[]): Promise<string> {
  const families = new Map<string, { readonly comments: Set<string>; readonly samples: string[] }>()
  for (const one of processes) {
    let family = null
    for (const line of `${await supervisionOf(one).text()}${one.text ?? ''}`.split('\n')) {
      if (line.startsWith('#')) {
        const name = line.split(' ', 3)[2]!
        family = families.getOrInsertComputed(name, () => ({ comments: new Set<string>(), samples: [] }))
        family.comments.add(line)
      } else if (line !== '') family?.samples.push(labelled(line, one.nodeId))
    }
  }
  return Array.from(families.values(), ({ comments, samples }) => `${[...comments, ...samples].join('\n')}\n`).join(
    '\n',
  )
}

/** Splits the text between lines. */
export function inParts(text: string): readonly string[] {
  const parts = []
  for (let start = 0, end = 0; start < text.length; start = end) {
    end = text.indexOf('\n', start + PART_LENGTH) + 1 || text.length
    parts.push(text.slice(start, end))
  }
  return parts
}

/** The supervisor's own metrics about one process. */
export function supervisionOf({ text, restarts }: ProcessMetrics): Metrics {
  const metrics = createMetrics()
  metrics.gauge({
    name: 'kavka_process_up',
    help: '1 if the broker process responded to this scrape.',
    collect: () => [[text === null ? 0 : 1]],
  })
  metrics.observedCounter({
    name: 'kavka_process_restarts_total',
    help: 'Restarts of the broker process by its supervisor.',
    collect: () => [[restarts]],
  })
  return metrics
}

function labelled(sample: string, nodeId: number): string {
  const end = sample.search(/[{ ]/)
  const rest = sample[end] === ' ' ? `}${sample.slice(end)}` : `,${sample.slice(end + 1)}`
  return `${sample.slice(0, end)}{process="${nodeId}"${rest}`
}
