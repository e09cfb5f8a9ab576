/** Merges the Prometheus text of several processes. The format requires all series of a metric to be adjacent. */

export interface ProcessMetrics {
  readonly nodeId: number
  /** Null if the process did not respond. */
  readonly text: string | null
  readonly restarts: number
}

const PART_LENGTH = 64 * 1024

export function mergedMetrics(processes: readonly ProcessMetrics[]): string {
  const families = new Map<string, { readonly comments: Set<string>; readonly samples: string[] }>()
  for (const one of processes) {
    let family = null
    for (const line of `${supervisionOf(one)}${one.text ?? ''}`.split('\n')) {
      if (line.startsWith('#')) {
        const name = line.split(' ', 3)[2]!
        family = families.get(name) ?? { comments: new Set<string>(), samples: [] }
        families.set(name, family)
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

function supervisionOf({ text, restarts }: ProcessMetrics): string {
  return `# HELP kavka_process_up 1 if the broker process responded to this scrape.
# TYPE kavka_process_up gauge
kavka_process_up ${text === null ? 0 : 1}
# HELP kavka_process_restarts_total Restarts of the broker process by its supervisor.
# TYPE kavka_process_restarts_total counter
kavka_process_restarts_total ${restarts}
`
}

function labelled(sample: string, nodeId: number): string {
  const end = sample.search(/[{ ]/)
  const rest = sample[end] === ' ' ? `}${sample.slice(end)}` : `,${sample.slice(end + 1)}`
  return `${sample.slice(0, end)}{process="${nodeId}"${rest}`
}
