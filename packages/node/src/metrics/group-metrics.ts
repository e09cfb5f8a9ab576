/**
 * `kafka_consumergroup_*` (as in kafka_exporter) and `kafka_coordinator_group_*`. Each group is reported only by its
 * coordinator. Lag is the end offset minus the committed offset, without offset gaps, and is never negative.
 */
import type { Clock, GaugeSample, Metrics } from '@kavka/kernel'
import type { OffsetGap, TopicPartition } from '@kavka/protocol'
import type { GroupMemoryUse, GroupStateName, GroupView } from '@kavka/coordinator'
import { offsetsBetween } from '@kavka/protocol'
import { oncePerScrape } from './once-per-scrape.ts'

export interface GroupMetricsSource {
  groups(): Iterable<GroupView>
  memory(): GroupMemoryUse
  /**
   * Returns the last known high watermark, or null if it is unknown. The value is exact for partitions that this broker
   * leads.
   */
  endOffset(topicPartition: TopicPartition): number | null
  offsetGaps(topicPartition: TopicPartition): readonly OffsetGap[]
}

interface PartitionLag {
  readonly group: string
  readonly topic: string
  readonly partition: string
  readonly committed: number
  readonly lag: number | null
}

const stateByMetric: ReadonlyArray<readonly [suffix: string, state: GroupStateName]> = [
  ['stable', 'Stable'],
  ['empty', 'Empty'],
  ['dead', 'Dead'],
  ['preparingrebalance', 'PreparingRebalance'],
  ['completingrebalance', 'CompletingRebalance'],
]

export function registerGroupMetrics(
  metrics: Metrics,
  clock: Pick<Clock, 'monotonicMs'>,
  source: GroupMetricsSource,
): void {
  const lags = oncePerScrape(clock, () => lagsOf(source))
  registerPartitionLags(metrics, lags)
  registerSums(metrics, lags)
  metrics.gauge({
    name: 'kafka_consumergroup_members',
    help: 'Members of a group.',
    labels: ['consumergroup'],
    collect: () => Array.from(source.groups(), ({ groupId, memberCount }): GaugeSample => [memberCount, groupId]),
  })
  registerGroupCounts(metrics, source)
  registerCountsByProtocol(metrics, source)
  registerMemory(metrics, source)
}

/** New groups are rejected when this memory is exhausted. */
function registerMemory(metrics: Metrics, source: GroupMetricsSource): void {
  metrics.gauge({
    name: 'kavka_groups_memory_bytes',
    help: 'Heap memory used by groups and their offsets.',
    collect: () => [[source.memory().bytes]],
  })
  metrics.gauge({
    name: 'kavka_groups_memory_max_bytes',
    help: 'Heap memory limit for groups, above which new groups are rejected.',
    collect: () => [[source.memory().bytesMax]],
  })
  metrics.observedCounter({
    name: 'kavka_groups_refused_total',
    help: 'Requests rejected because the memory limit for groups was reached.',
    collect: () => [[source.memory().refusedTotal]],
  })
}

function registerPartitionLags(metrics: Metrics, lags: () => readonly PartitionLag[]): void {
  const labels = ['consumergroup', 'topic', 'partition'] as const
  metrics.gauge({
    name: 'kafka_consumergroup_current_offset',
    help: 'Committed offset.',
    labels,
    collect: () => lags().map((one): GaugeSample => [one.committed, one.group, one.topic, one.partition]),
  })
  metrics.gauge({
    name: 'kafka_consumergroup_lag',
    help: 'Consumer lag: records after the committed offset.',
    labels,
    collect: () => known(lags()).map((one): GaugeSample => [one.lag, one.group, one.topic, one.partition]),
  })
}

function registerSums(metrics: Metrics, lags: () => readonly PartitionLag[]): void {
  const labels = ['consumergroup', 'topic'] as const
  metrics.gauge({
    name: 'kafka_consumergroup_current_offset_sum',
    help: 'Sum of the committed offsets of a topic.',
    labels,
    collect: () => sums(lags(), ({ committed }) => committed),
  })
  metrics.gauge({
    name: 'kafka_consumergroup_lag_sum',
    help: 'Consumer lag summed over the partitions of a topic.',
    labels,
    collect: () => sums(known(lags()), ({ lag }) => lag),
  })
}

function registerGroupCounts(metrics: Metrics, source: GroupMetricsSource): void {
  const name = 'kafka_coordinator_group_groupmetadatamanager_numgroups'
  metrics.gauge({ name, help: 'Groups coordinated by this broker.', collect: () => [[[...source.groups()].length]] })
  for (const [suffix, state] of stateByMetric) {
    metrics.gauge({
      name: `${name}${suffix}`,
      help: `Groups in state ${state}.`,
      collect: () => [[[...source.groups()].filter((group) => group.state === state).length]],
    })
  }
}

/** Kafka's `group-coordinator-metrics`, which were added with the consumer protocol. */
function registerCountsByProtocol(metrics: Metrics, source: GroupMetricsSource): void {
  metrics.gauge({
    name: 'kafka_server_group_coordinator_metrics_group_count',
    help: 'Groups coordinated by this broker, by protocol.',
    labels: ['protocol'],
    collect: () =>
      counted(
        Array.from(source.groups(), ({ type }) => type),
        ['classic', 'consumer', 'share', 'streams'],
      ),
  })
  metrics.gauge({
    name: 'kafka_server_group_coordinator_metrics_consumer_group_count',
    help: 'Groups of the consumer protocol coordinated by this broker, by state.',
    labels: ['state'],
    collect: () =>
      counted(
        [...source.groups()].filter(({ type }) => type === 'consumer').map(({ state }) => state.toLowerCase()),
        consumerGroupStates,
      ),
  })
  metrics.gauge({
    name: 'kafka_server_group_coordinator_metrics_share_group_count',
    help: 'Share groups coordinated by this broker, by state.',
    labels: ['state'],
    collect: () =>
      counted(
        [...source.groups()].filter(({ type }) => type === 'share').map(({ state }) => state.toLowerCase()),
        ['empty', 'stable', 'dead'],
      ),
  })
  metrics.gauge({
    name: 'kafka_server_group_coordinator_metrics_streams_group_count',
    help: 'Groups of the streams protocol coordinated by this broker, by state.',
    labels: ['state'],
    collect: () =>
      counted(
        [...source.groups()]
          .filter(({ type }) => type === 'streams')
          .map(({ state }) => (state === 'NotReady' ? 'not_ready' : state.toLowerCase())),
        streamsGroupStates,
      ),
  })
}

const streamsGroupStates = ['empty', 'not_ready', 'assigning', 'reconciling', 'stable', 'dead']
const consumerGroupStates = ['empty', 'assigning', 'reconciling', 'stable', 'dead']

function counted(names: readonly string[], known: readonly string[]): GaugeSample[] {
  return known.map((name) => [names.filter((one) => one === name).length, name])
}

function lagsOf(source: GroupMetricsSource): PartitionLag[] {
  const lags: PartitionLag[] = []
  for (const { groupId, offsets } of source.groups()) {
    for (const { topic, partition, committedOffset } of offsets) {
      const end = source.endOffset({ topic, partition })
      const lag = end === null ? null : offsetsBetween(committedOffset, end, source.offsetGaps({ topic, partition }))
      lags.push({ group: groupId, topic, partition: String(partition), committed: committedOffset, lag })
    }
  }
  return lags
}

function known(lags: readonly PartitionLag[]): (PartitionLag & { readonly lag: number })[] {
  return lags.filter((one): one is PartitionLag & { readonly lag: number } => one.lag !== null)
}

function sums<T extends PartitionLag>(lags: readonly T[], valueOf: (lag: T) => number): GaugeSample[] {
  const byTopic = new Map<string, { value: number; readonly group: string; readonly topic: string }>()
  for (const lag of lags) {
    const key = `${lag.group}\u0000${lag.topic}`
    const sum = byTopic.get(key) ?? { value: 0, group: lag.group, topic: lag.topic }
    sum.value += valueOf(lag)
    byTopic.set(key, sum)
  }
  return Array.from(byTopic.values(), ({ value, group, topic }) => [value, group, topic])
}
