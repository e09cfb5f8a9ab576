/** Finds the settings with which a return to the source would lose records or keep deleted keys. */
import type { LinkedTopic } from '@kavka/controller'
import { formatDuration } from '@kavka/kernel'
import { ErrorCode, errorName } from '@kavka/protocol'
import type { DescribeConfigsResponse } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { cautiousCleanup } from '../source/cleanup-settings.ts'
import { describeReplicas } from '../source/replica-settings.ts'
import type { SourceTopic } from '../source/source.ts'
import { hasSizeLimit, topicSettingsOf } from '../source/topic-settings.ts'
import type { TopicSettings } from '../source/topic-settings.ts'
import { invalid } from './command.ts'

export interface ReplicaSettings {
  readonly source: SourceTopic
  /** The settings of the replicas in this cluster and in the source. */
  readonly ours: readonly TopicSettings[]
  readonly theirs: readonly TopicSettings[]
}

/** Returns the settings of each topic's local replicas, whose brokers can have other defaults than the runner. */
export async function localSettings(
  { image, local, topicConfig }: LinkPorts,
  names: readonly string[],
): Promise<Map<string, TopicSettings[]>> {
  const brokerIds = [...image().brokers.values()].flatMap(({ id, fenced }) => (fenced ? [] : id))
  const topics = (await local.refresh(names)).topics.map((topic) => ({ ...topic, name: topic.name! }))
  const settingsOf = ({ resourceName, errorCode, configs }: DescribeConfigsResponse['results'][number]) => {
    if (errorCode !== ErrorCode.NONE)
      throw invalid(
        `Failed to read the local settings of topic ${resourceName} (${errorName(errorCode)}). Repeat the command`,
      )
    return topicSettingsOf(configs, topicConfig(''))
  }
  const described = await describeReplicas(local, brokerIds, topics)
  return new Map(Array.from(described, ([name, replicas]) => [name, replicas.map(settingsOf)]))
}

/** Each replica in the source must keep the records that any local replica keeps. */
export function obstacleOfSettings(
  { topicConfig }: LinkPorts,
  { source, ours, theirs }: ReplicaSettings,
  reachableIds: readonly number[],
): string | null {
  const absentId = source.partitions
    .flatMap(({ replicaNodes }) => replicaNodes)
    .find((id) => !reachableIds.includes(id))
  if (absentId !== undefined)
    return `has a replica on broker ${absentId} of the source, which is unreachable and can have other defaults for retention. Start that broker, or reassign the replica`
  const defaults = topicConfig('')
  if (theirs.some(hasSizeLimit))
    return 'has a retention.bytes in the source, which its records can exceed because MirrorMaker decompresses them. Set it to -1 there, and choose a new limit after the return'
  return theirs.some(({ configs }) => ours.some((own) => cautiousCleanup(own.configs, configs, defaults) !== null))
    ? 'has settings in the source that delete records which this cluster keeps. Give it the same cleanup.policy, retention.ms and min.compaction.lag.ms there. If the source has already compacted such records, make a full copy'
    : null
}

/** `hasGaps` shows a compaction since the promotion that the present policy does not. */
export function expiredTombstones(
  { topicConfig, calendar }: LinkPorts,
  copy: LinkedTopic,
  ours: readonly TopicSettings[],
  hasGaps: boolean,
): string | null {
  if (!hasGaps && !isCompacted(ours)) return null
  const retentionMs = Math.min(
    copy.formerRetentionMs < 0 ? Infinity : copy.formerRetentionMs,
    ...ours.map(({ configs }) => Number(configs['delete.retention.ms'] ?? topicConfig('').deleteRetentionMs)),
  )
  return calendar.wallMs() - copy.cutoverMs >= retentionMs
    ? `may have lost tombstones, because its promotion is older than its delete.retention.ms (${formatDuration(retentionMs)}). The source would keep deleted keys`
    : null
}

/** Returns Infinity if a replica keeps records of any age. */
export function longestRetentionMs(replicas: readonly TopicSettings[]): number {
  return Math.max(
    ...replicas.map(({ configs }) => {
      const retentionMs = Number(configs['retention.ms'])
      return (configs['cleanup.policy'] ?? '').includes('delete') && retentionMs >= 0 ? retentionMs : Infinity
    }),
  )
}

export function isCompacted(replicas: readonly TopicSettings[]): boolean {
  return replicas.some(({ configs }) => configs['cleanup.policy']!.includes('compact'))
}
