/** The application counts in plain numbers, and prom-client reads them at each scrape. */
import { Counter, Gauge, Registry } from 'prom-client'
import type { JoinCounts } from '../../operators/operator.ts'
import type { MetricsRegistry, StreamsState, TaskMetadata } from '../../types/application.ts'
import type { DropReason } from '../../types/record.ts'

export class Counters {
  processed = 0
  readonly dropped: Record<DropReason, number> = { late: 0, 'null-key': 0, 'null-value': 0 }
  deadLetters = 0
  commits = 0
  commitMs = 0
  recoveries = 0
  restored = 0
  readonly joins = new Map<string, JoinCounts>()
  /** The input topics whose keys are not in the partitions that their operators need. */
  readonly mispartitionedTopics = new Set<string>()
}

export interface PartitionLag {
  readonly topic: string
  readonly partition: number
  readonly lag: number
}

export interface MetricsSource {
  readonly applicationId: string
  readonly counters: Counters
  readonly state: StreamsState
  tasks(): readonly TaskMetadata[]
  inputLags(): readonly PartitionLag[]
  changelogLags(): readonly PartitionLag[]
}

type Sample = readonly [value: number, labels?: Readonly<Record<string, string | number>>]

interface Family {
  /** A name that ends with `_total` is a counter. */
  readonly name: string
  readonly help: string
  readonly labels?: readonly string[]
  readonly samples: (source: MetricsSource) => readonly Sample[]
}

const lagSamples = (lags: readonly PartitionLag[]): Sample[] => lags.map(({ lag, ...labels }) => [lag, labels])

function total(name: string, help: string, read: (counters: Counters) => number): Family {
  return { name, help, samples: ({ counters }) => [[read(counters)]] }
}

const FAMILIES: readonly Family[] = [
  total('kavka_streams_processed_records_total', 'Input records that tasks processed.', (all) => all.processed),
  total('kavka_streams_dead_letter_records_total', 'Records sent to the dead-letter topic.', (all) => all.deadLetters),
  total('kavka_streams_commits_total', 'Successful commits.', (all) => all.commits),
  total('kavka_streams_commit_seconds_total', 'Time spent in successful commits.', (all) => all.commitMs / 1_000),
  total('kavka_streams_recoveries_total', 'Times that uncommitted work was discarded.', (all) => all.recoveries),
  total('kavka_streams_restored_records_total', 'Changelog records applied to stores.', (all) => all.restored),
  {
    name: 'kavka_streams_dropped_records_total',
    help: 'Records that operators dropped.',
    labels: ['reason'],
    samples: ({ counters }) => Object.entries(counters.dropped).map(([reason, count]) => [count, { reason }]),
  },
  {
    name: 'kavka_streams_join_matches_total',
    help: 'Records that found a partner when they reached a join.',
    labels: ['join'],
    samples: ({ counters }) => Array.from(counters.joins, ([join, { matches }]) => [matches, { join }]),
  },
  {
    name: 'kavka_streams_join_misses_total',
    help: 'Records that found no partner when they reached a join.',
    labels: ['join'],
    samples: ({ counters }) => Array.from(counters.joins, ([join, { misses }]) => [misses, { join }]),
  },
  {
    name: 'kavka_streams_partitioner_mismatch',
    help: 'An input topic whose keys are not in the partitions that its operators need, with the value 1.',
    labels: ['topic'],
    samples: ({ counters }) => Array.from(counters.mispartitionedTopics, (topic) => [1, { topic }]),
  },
  {
    name: 'kavka_streams_input_lag',
    help: 'Offsets of an input partition that its task has not processed.',
    labels: ['topic', 'partition'],
    samples: (source) => lagSamples(source.inputLags()),
  },
  {
    name: 'kavka_streams_restore_lag',
    help: 'Offsets of a changelog partition that a restoring, standby or warm-up task, or a global table, has not applied.',
    labels: ['topic', 'partition'],
    samples: (source) => lagSamples(source.changelogLags()),
  },
  {
    name: 'kavka_streams_tasks',
    help: 'Tasks of this instance.',
    labels: ['status'],
    samples: (source) => [
      ...['running', 'restoring', 'standby', 'warmup'].map((status): Sample => [0, { status }]),
      ...source.tasks().map((task): Sample => [1, { status: statusOf(task) }]),
    ],
  },
  {
    name: 'kavka_streams_state',
    help: 'The state of this instance, with the value 1.',
    labels: ['state'],
    samples: ({ state }) => [[1, { state }]],
  },
]

function statusOf({ role, isRunning }: TaskMetadata): string {
  if (role !== 'active') return role
  return isRunning ? 'running' : 'restoring'
}

function metricOf({ name, help, labels = [], samples }: Family, sources: Iterable<MetricsSource>): Counter | Gauge {
  const collect = (): void => {
    metric.reset()
    for (const source of sources) {
      for (const [value, labelValues] of samples(source))
        metric.inc({ application_id: source.applicationId, ...labelValues }, value)
    }
  }
  const options = { name, help, labelNames: ['application_id', ...labels], registers: [], collect }
  const metric: Counter | Gauge = name.endsWith('_total') ? new Counter(options) : new Gauge(options)
  return metric
}

/** A registry accepts each name once, so the applications of one process share their metrics. */
const sourcesByRegistry = new WeakMap<MetricsRegistry, Set<MetricsSource>>()

/** Returns the function that removes the source. */
export function registerMetrics(registry: MetricsRegistry, source: MetricsSource): () => void {
  const sources = sourcesByRegistry.get(registry) ?? new Set()
  sourcesByRegistry.set(registry, sources.add(source))
  for (const family of FAMILIES) {
    if (registry.getSingleMetric(family.name) === undefined) registry.registerMetric(metricOf(family, sources) as never)
  }
  return () => {
    sources.delete(source)
    if (sources.size === 0) for (const { name } of FAMILIES) registry.removeSingleMetric(name)
  }
}

export function metricsText(source: MetricsSource): Promise<string> {
  const registry = new Registry()
  registerMetrics(registry, source)
  return registry.metrics()
}
