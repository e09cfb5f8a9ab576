/** Builds the responses to DescribeLinks. Pure. */
import { choicesOf, cutOffsetOf } from '@kavka/controller'
import type { LinkedPartition, LinkedTopic, MetadataImage } from '@kavka/controller'
import type {
  LinkOrigin,
  LinkPartitionStatus,
  LinkRecord,
  LinkStatus,
  LinkStop,
  LinkSync,
  LinkTopicStatus,
} from '@kavka/protocol'
import { hasKnownDifference, partitionsOf, topicsOf } from '../link-metadata.ts'
import type { LinkScope } from '../source/link-scope.ts'
import { propertiesOf } from '../source/stored-credentials.ts'
import type { ClusterProgress } from './cluster-progress.ts'

type Lag = Pick<LinkStatus, 'lagRecords' | 'lagMs'>

export function linkStatus(
  image: MetadataImage,
  link: LinkRecord,
  progress: ClusterProgress,
  visible: LinkScope,
): LinkStatus {
  const { name, sourceClusterId, topicPattern, excludePattern, groupPattern, copiesAcls, copiesQuotas, throttle } = link
  const properties = propertiesOf(link)
  const topics = topicsOf(image, link)
    .filter((topic) => visible.topic(topic.name))
    .map((topic) => topicStatus(image, topic, progress))
  const lag = totalOf(topics)
  const catchUpPerSecond = topics
    .flatMap(({ partitions }) => partitions)
    .reduce((sum, one) => sum + (one.progress?.catchUpPerSecond ?? 0), 0)
  const isShrinking = lag.lagRecords !== null && lag.lagRecords > 0 && catchUpPerSecond > 0
  return {
    name,
    state: link.state as LinkStatus['state'],
    bootstrapServers: properties['bootstrap.servers']!,
    securityProtocol: properties['security.protocol'] ?? 'PLAINTEXT',
    sourceClusterId,
    topicPattern,
    excludePattern,
    groupPattern,
    copiesAcls,
    copiesQuotas,
    throttle,
    ...lag,
    remainingMs: lag.lagMs === 0 ? 0 : isShrinking ? Math.round((lag.lagRecords * 1_000) / catchUpPerSecond) : null,
    bytesPerSecond: progress.bytesPerSecond,
    topics,
    sync: progress.sync && visiblePartOf(progress.sync, visible),
    unreachableBrokers: progress.unreachableBrokers,
  }
}

function stopOf(image: MetadataImage, record: LinkedPartition): LinkStop | null {
  if (record.state !== 'stopped') return null
  return { reason: record.stop.reason, message: record.stop.message, choices: choicesOf(image, record) }
}

export function linkOrigins({ links, topics }: MetadataImage, visible: LinkScope): LinkOrigin[] {
  return [...links.topics.values()]
    .filter((topic) => topics.byId.has(topic.topicId) && visible.topic(topic.name))
    .map((topic) => ({
      name: topic.name,
      topicId: topic.topicId,
      sourceClusterId: topic.sourceClusterId,
      sourceTopicId: topic.sourceTopicId,
      ...(hasKnownDifference(topic) && { hasKnownDifference: true }),
      cutoverRetentionMs: topic.state === 'linked' ? -1 : topic.formerRetentionMs,
      partitions: partitionsOf(topic).map((one) => {
        // An unclean election can lower the cut until the partition is writable.
        const { offset = -1, nextOffset = -1, timeMs = -1 } = one.state === 'writable' ? one.cut : {}
        const { firstEpoch, sourceEpochs } = one
        return { firstEpoch, cutOffset: offset, nextOffset, tombstonesMs: timeMs, sourceEpochs }
      }),
    }))
}

function topicStatus(image: MetadataImage, topic: LinkedTopic, progress: ClusterProgress): LinkTopicStatus {
  const isLinked = topic.state === 'linked'
  const partitions = partitionsOf(topic).map((record): LinkPartitionStatus => {
    return {
      partition: record.partition,
      state: record.state,
      progress: progress.of(record),
      stop: stopOf(image, record),
      cutOffset: cutOffsetOf(record),
    }
  })
  const lag = totalOf(isLinked ? partitions.map((one) => one.progress) : [])
  return { name: topic.name, state: topic.state as LinkTopicStatus['state'], ...lag, partitions }
}

/** One unknown part makes the total unknown. */
function totalOf(parts: readonly (Lag | null)[]): Lag {
  return parts.reduce<Lag>(
    (total, part) => ({
      lagRecords: total.lagRecords === null || part?.lagRecords == null ? null : total.lagRecords + part.lagRecords,
      lagMs: total.lagMs === null || part?.lagMs == null ? null : Math.max(total.lagMs, part.lagMs),
    }),
    { lagRecords: 0, lagMs: 0 },
  )
}

function visiblePartOf(sync: LinkSync, visible: LinkScope): LinkSync {
  const shown = (topics: readonly string[]): string[] => topics.filter((topic) => visible.topic(topic))
  return {
    ...sync,
    groups: sync.groups
      .filter(({ groupId }) => visible.group(groupId))
      .map((group) => ({
        ...group,
        topics: shown(group.topics),
        unlinkedTopics: shown(group.unlinkedTopics),
        withheldTopics: shown(group.withheldTopics),
        omittedTopics: shown(group.omittedTopics),
        keptTopics: shown(group.keptTopics),
        skippedTopics: shown(group.skippedTopics),
        aheadTopics: shown(group.aheadTopics),
        unsetPartitions: group.unsetPartitions.filter(({ topic }) => visible.topic(topic)),
        expiredPartitions: group.expiredPartitions.filter(({ topic }) => visible.topic(topic)),
        truncatedPartitions: group.truncatedPartitions.filter(({ topic }) => visible.topic(topic)),
      })),
    uncommittedGroups: sync.uncommittedGroups
      .map(({ groupId, topics }) => ({ groupId, topics: topics && shown(topics) }))
      .filter(({ groupId, topics }) => visible.group(groupId) && topics?.length !== 0),
    hiddenTopicNames: [...new Set(sync.hiddenTopicNames.map((name) => (visible.topic(name) ? name : '*')))],
    unselectedGroups: sync.unselectedGroups
      .map(({ groupId, topics }) => ({ groupId, topics: shown(topics) }))
      .filter(({ groupId, topics }) => visible.group(groupId) && topics.length > 0),
    lockedTopics: shown(sync.lockedTopics),
    lateWrites: sync.lateWrites.filter(({ topic }) => visible.topic(topic)),
    ...(sync.verification && { verification: sync.verification.filter(({ topic }) => visible.topic(topic)) }),
    differentSettings: sync.differentSettings.filter(({ groupId }) => visible.group(groupId)),
    problems: sync.problems.filter(
      ({ subject, name }) => name === null || (subject === 'groups' ? visible.group(name) : visible.topic(name)),
    ),
  }
}
