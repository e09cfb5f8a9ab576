/**
 * `kafka_consumergroup_*` (as in kafka_exporter) and `kafka_coordinator_group_*`. Each group is reported only by its
 * coordinator. Lag is the end offset minus the committed offset, without offset gaps, and is never negative.
 */
import type { GaugeSample, Metrics } from '@kavka/kernel'
import type { GroupMemoryUse, GroupStateName, GroupView } from '@kavka/coordinator'
import { offsetsBetween } from '@kavka/protocol'
import type { PartitionEnd, PartitionEnds } from './end-offset-cache.ts'
import type { OffsetSnapshot } from './offset-snapshot.ts'
import { countOf } from './partition-metrics.ts'

export interface GroupMetricsSource {
  /** The iteration must not pause. */
  groups(): Iterable<GroupView>
  snapshot(): OffsetSnapshot
  /** Whether the node has too many offsets for a series per partition. */
  omitsPartitions(): boolean
  ends(): PartitionEnds
  memory(): GroupMemoryUse
}

/** Returns null to omit the partition. */
type OffsetValue = (committedOffset: number, end: PartitionEnd | undefined) => number | null

// The offset -1 means that the group has no position. An import commits it to store only metadata.
const offsetValue: OffsetValue = (committedOffset) => (committedOffset < 0 ? null : committedOffset)
const lagValue: OffsetValue = (committedOffset, end) =>
  end === undefined || committedOffset < 0 ? null : offsetsBetween(committedOffset, end.offset, end.gaps)

const stateByMetric: ReadonlyArray<readonly [suffix: string, state: GroupStateName]> = [
  ['stable', 'Stable'],
  ['empty', 'Empty'],
  ['dead', 'Dead'],
  ['preparingrebalance', 'PreparingRebalance'],
  ['completingrebalance', 'CompletingRebalance'],
]

export function registerGroupMetrics(metrics: Metrics, source: GroupMetricsSource): void {
  registerPartitionLags(metrics, source)
  registerSums(metrics, source)
  metrics.gauge({
    name: 'kafka_consumergroup_members',
    help: 'Members of a group.',
    labels: ['consumergroup'],
    collect: () =>
      Iterator.from(source.snapshot().groups()).map(({ groupId, memberCount }): GaugeSample => [memberCount, groupId]),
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

function registerPartitionLags(metrics: Metrics, source: GroupMetricsSource): void {
  const labels = ['consumergroup', 'topic', 'partition'] as const
  metrics.gauge({
    name: 'kafka_consumergroup_current_offset',
    help: 'Committed offset.',
    labels,
    isPerPartition: true,
    collect: () => byPartition(source, offsetValue),
  })
  metrics.gauge({
    name: 'kafka_consumergroup_lag',
    help: 'Consumer lag: records after the committed offset.',
    labels,
    isPerPartition: true,
    collect: () => byPartition(source, lagValue),
  })
  metrics.gauge({
    name: 'kavka_consumergroup_omitted_offsets',
    help: 'Committed offsets that have no per-partition series, because the heap is too small. The sums include them.',
    collect: () => [[source.omitsPartitions() ? source.snapshot().offsetCount : 0]],
  })
}

function registerSums(metrics: Metrics, source: GroupMetricsSource): void {
  const labels = ['consumergroup', 'topic'] as const
  metrics.gauge({
    name: 'kafka_consumergroup_current_offset_sum',
    help: 'Sum of the committed offsets of a topic.',
    labels,
    collect: () => byTopic(source, offsetValue),
  })
  metrics.gauge({
    name: 'kafka_consumergroup_lag_sum',
    help: 'Consumer lag summed over the partitions of a topic.',
    labels,
    collect: () => byTopic(source, lagValue),
  })
}

function registerGroupCounts(metrics: Metrics, source: GroupMetricsSource): void {
  const name = 'kafka_coordinator_group_groupmetadatamanager_numgroups'
  metrics.gauge({ name, help: 'Groups coordinated by this broker.', collect: () => [[countOf(source.groups())]] })
  for (const [suffix, state] of stateByMetric) {
    metrics.gauge({
      name: `${name}${suffix}`,
      help: `Groups in state ${state}.`,
      collect: () => [[countOf(source.groups(), (group) => group.state === state)]],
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
  const byState = (protocol: GroupView['type'], groups: string, states: readonly string[]): void =>
    metrics.gauge({
      name: `kafka_server_group_coordinator_metrics_${protocol}_group_count`,
      help: `${groups} coordinated by this broker, by state.`,
      labels: ['state'],
      collect: () => {
        const ofProtocol = Iterator.from(source.groups()).filter(({ type }) => type === protocol)
        return counted(
          ofProtocol.map(({ state }) => (state === 'NotReady' ? 'not_ready' : state.toLowerCase())),
          states,
        )
      },
    })
  const assigning = ['assigning', 'reconciling', 'stable', 'dead']
  byState('consumer', 'Groups of the consumer protocol', ['empty', ...assigning])
  byState('share', 'Share groups', ['empty', 'stable', 'dead'])
  byState('streams', 'Groups of the streams protocol', ['empty', 'not_ready', ...assigning])
}

function counted(names: Iterable<string>, known: readonly string[]): GaugeSample[] {
  const counts = new Map<string, number>()
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1)
  return known.map((name) => [counts.get(name) ?? 0, name])
}

function* byPartition(source: GroupMetricsSource, valueOf: OffsetValue): Iterable<GaugeSample> {
  if (source.omitsPartitions()) return
  const ends = source.ends()
  for (const { groupId, topic, partitions, offsets } of source.snapshot().committed()) {
    const ofTopic = ends.get(topic)
    for (let index = 0; index < partitions.length; index++) {
      const value = valueOf(offsets[index]!, ofTopic?.[partitions[index]!])
      if (value !== null) yield [value, groupId, topic, `${partitions[index]}`]
    }
  }
}

function* byTopic(source: GroupMetricsSource, valueOf: OffsetValue): Iterable<GaugeSample> {
  const ends = source.ends()
  for (const { groupId, topic, partitions, offsets } of source.snapshot().committed()) {
    const ofTopic = ends.get(topic)
    let sum: number | null = null
    for (let index = 0; index < partitions.length; index++) {
      const value = valueOf(offsets[index]!, ofTopic?.[partitions[index]!])
      if (value !== null) sum = (sum ?? 0) + value
    }
    if (sum !== null) yield [sum, groupId, topic]
  }
}
