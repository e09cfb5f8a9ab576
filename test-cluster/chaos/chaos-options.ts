import { parseArgs } from 'node:util'
import { nemesesNamed } from './nemeses/all-nemeses.ts'
import type { Nemesis } from './nemeses/nemesis.ts'

export interface ChaosSettings {
  readonly minutes: number
  readonly nemeses: readonly Nemesis[]
  readonly seed: number
  readonly nodes: number
  /** `kavka.processes` of each node. */
  readonly processes: number
  readonly partitions: number
  readonly everyMs: number
  readonly gapMsMax: number
  readonly overlap: number
  readonly topic: string
  readonly output: string
  readonly list: boolean
  /** Settings for an external cluster, or null to start a managed one. */
  readonly external: ExternalSettings | null
}

export interface ExternalSettings {
  readonly bootstrap: string
  readonly startCommand: string | null
  readonly stopCommand: string | null
  readonly killCommand: string | null
}

export const usage = `npm run chaos -- [options]
  --minutes N          duration of fault injection (default 2)
  --nemesis LIST       names and groups, separated by commas (default all; see --list)
  --seed S             the same seed chooses the same faults in the same order
  --nodes N            size of the managed cluster, 3 or 5 (default 3)
  --processes N        brokers on each node, with kavka.processes (default 1)
  --partitions N       partitions of the test topic (default 4)
  --every-ms N         average pause of each producer (default 60)
  --gap-max-ms N       longest write outage allowed during a single fault (default 30000)
  --overlap SHARE      fraction of faults that overlap with a second one (default 0.25; 0 for an external cluster)
  --output DIR         directory for report.html, verdict.txt, timeline.svg and history.jsonl (default .cache/chaos)
  --list               list the nemeses and whether they can run on this host
Against an external cluster (see also kavka chaos --help):
  --bootstrap HOST:PORT,…
  --stop-command CMD   {node} is replaced by the node ID
  --start-command CMD
  --kill-command CMD   forced stop, if it differs from --stop-command`

/** Parses the command line. Throws an error with a user-facing message. */
export function parseChaosOptions(args: readonly string[], now: () => number): ChaosSettings {
  const { values } = parseArgs({
    args: [...args],
    options: {
      minutes: { type: 'string', default: '2' },
      nemesis: { type: 'string', default: 'all' },
      seed: { type: 'string' },
      nodes: { type: 'string', default: '3' },
      processes: { type: 'string', default: '1' },
      partitions: { type: 'string', default: '4' },
      'every-ms': { type: 'string', default: '60' },
      'gap-max-ms': { type: 'string', default: '30000' },
      overlap: { type: 'string' },
      output: { type: 'string', default: '.cache/chaos' },
      list: { type: 'boolean', default: false },
      bootstrap: { type: 'string' },
      'start-command': { type: 'string' },
      'stop-command': { type: 'string' },
      'kill-command': { type: 'string' },
    },
  })
  const seed = values.seed === undefined ? Math.floor(now()) % 2 ** 31 : positive('seed', values.seed)
  return {
    minutes: positive('minutes', values.minutes),
    nemeses: nemesesNamed(values.nemesis),
    seed,
    nodes: positive('nodes', values.nodes),
    processes: positive('processes', values.processes),
    partitions: positive('partitions', values.partitions),
    everyMs: positive('every-ms', values['every-ms']),
    gapMsMax: positive('gap-max-ms', values['gap-max-ms']),
    overlap: share('overlap', values.overlap ?? (values.bootstrap === undefined ? '0.25' : '0')),
    topic: values.bootstrap === undefined ? 'chaos' : `chaos-${seed}`,
    output: values.output,
    list: values.list,
    external:
      values.bootstrap === undefined
        ? null
        : {
            bootstrap: values.bootstrap,
            startCommand: values['start-command'] ?? null,
            stopCommand: values['stop-command'] ?? null,
            killCommand: values['kill-command'] ?? null,
          },
  }
}

function positive(name: string, text: string): number {
  const value = Number(text)
  if (!Number.isFinite(value) || value <= 0) throw new Error(`--${name} takes a number above 0, not ${text}`)
  return value
}

function share(name: string, text: string): number {
  const value = Number(text)
  if (!(value >= 0 && value <= 1)) throw new Error(`--${name} takes a number from 0 to 1, not ${text}`)
  return value
}
