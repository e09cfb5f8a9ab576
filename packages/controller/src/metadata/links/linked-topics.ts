/** Creates linked topics, keeps them like the source's, and links existing topics in a reversal. */
import { ConfigResourceType, ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { LeaderEpoch, LinkRecord, Uuid } from '@kavka/protocol'
import { isFollowedSetting } from './linked-settings.ts'
import type { DecisionContext } from '../decision.ts'
import { topicOverrides } from '../effective-configs.ts'
import type { MetadataImage } from '../image.ts'
import { linkedTopicRecord, needsCutover, readOnlyReason } from '../links-part.ts'
import { newTopicId } from '../new-topic-id.ts'
import { newPartition, placed } from '../partitions/replica-assignment.ts'
import type { MetadataRecord } from '../records.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import { checkTopicName } from '../topic-name-check.ts'
import { topicConfigs } from '../topics/create-topics.ts'
import { foreignAclRemovals } from './foreign-acls.ts'
import type { FollowedTopic, ReversedTopic, SourceIds } from './link-change.ts'
import type { LinkedPartition } from './linked-partition.ts'
import { changedInEpoch, rewindFloorOf } from './linked-partitions.ts'
import { encodePartition } from './partition-codec.ts'
import { newLinkedPartition, resumedAfterDrill, reversed } from './partition-transitions.ts'
import { checkNameIsNotReserved } from './reserved-topic-names.ts'
import { discardedRetention, raisedRetention } from './tombstone-retention.ts'
import { schemaIdGap } from '../configs/schema-id-gap.ts'

/** A client ignores metadata with a lower leader epoch than it has seen in the source. */
const EPOCH_GAP = 1_000_000
/** Leaves room for the gap and for elections in a 32-bit integer. */
const EPOCH_MAX = 2 ** 31 - 10 * EPOCH_GAP
const EPOCH_TOO_HIGH = `The source has a leader epoch above ${EPOCH_MAX}`
const CHANGED = 'The topic has changed meanwhile'

export function decideFollowedTopic(context: DecisionContext, link: LinkRecord, wanted: FollowedTopic): Update {
  const { image } = context
  const { name, sourceTopicId, partitions, replicationFactor } = wanted
  const linked = wanted.topicId === null ? null : image.links.topics.get(wanted.topicId)
  if (linked !== null && (linked?.state !== 'linked' || linked.linkId !== link.linkId))
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, CHANGED)
  const nameError =
    linked === null ? (checkTopicName(context, name) ?? checkNameIsNotReserved(image.links, name, link.linkId)) : null
  if (nameError !== null) return rejected(nameError.errorCode, nameError.errorMessage)
  if (partitions.some(({ sourceEpoch }) => sourceEpoch > EPOCH_MAX))
    return rejected(ErrorCode.INVALID_REQUEST, EPOCH_TOO_HIGH)
  const aclRemovals = foreignAclRemovals(context, link, wanted)
  if (aclRemovals === null)
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, 'The ACLs of another link have changed meanwhile')
  const before = topicOverrides(image, name)
  const settings = withCappedLocalRetention([
    ...[...before].filter(([key]) => !isFollowedSetting(key)),
    ...Object.entries(wanted.configs).filter(([key]) => linked === null || isFollowedSetting(key)),
  ])
  const after = topicConfigs(context, { name, configs: settings.map(([key, value]) => ({ name: key, value })) })
  if (!after.ok) return rejected(after.error.errorCode, after.error.errorMessage)
  const existing = linked?.partitions.size ?? 0
  const partitionCount = partitions.length - existing
  const assignment = partitionCount > 0 ? placed(context, { partitionCount, replicationFactor }) : null
  if (assignment?.ok === false) return rejected(assignment.error.errorCode, assignment.error.errorMessage)
  const topicId = linked?.topicId ?? newTopicId(context)
  const created = [
    ...aclRemovals,
    { kind: 'topic', topicId, name } as const,
    linkedTopicRecord({ ...link, topicId, name, sourceTopicId, ...discardedRetention(image, link, wanted) }, 'linked'),
  ]
  return updated([
    ...(linked === null ? created : raisedRetention(context, linked, after.value, wanted.nowMs)),
    ...partitions.flatMap(({ sourceEpoch, startOffset }, partition): MetadataRecord[] => {
      if (partition < existing) return followedPartition(image, linked!.partitions.get(partition)!, wanted)
      const firstEpoch = (sourceEpoch + EPOCH_GAP) as LeaderEpoch
      return [
        {
          ...newPartition(context, topicId, partition, assignment!.value[partition - existing]!),
          leaderEpoch: firstEpoch,
        },
        partitionRecord(newLinkedPartition({ topicId, partition }, firstEpoch, startOffset, wanted.nowMs)),
      ]
    }),
    ...changedSettings(name, before, after.value),
  ])
}

export function decideSourceIds({ links }: MetadataImage, { topics }: SourceIds): Update {
  return updated(
    topics.flatMap(({ topicId, sourceTopicId }) => {
      const topic = links.topics.get(topicId)
      const lacksId = topic?.state === 'linked' && topic.sourceTopicId === ZERO_UUID
      return lacksId ? linkedTopicRecord({ ...topic, sourceTopicId }, 'linked') : []
    }),
  )
}

function changedSettings(
  topic: string,
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): MetadataRecord[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) => ({
      kind: 'config',
      resourceType: ConfigResourceType.TOPIC,
      resourceName: topic,
      name,
      value: after.get(name) ?? null,
    }))
}

/** The local retention is this cluster's own setting, and must not block a shorter retention of the source. */
function withCappedLocalRetention(settings: readonly (readonly [string, string])[]): [string, string][] {
  const capped = new Map(settings)
  for (const name of ['retention.ms', 'retention.bytes']) {
    const [local, total] = [Number(capped.get(`local.${name}`)), Number(capped.get(name))]
    if (total >= 0 && (local > total || local === -1)) capped.set(`local.${name}`, capped.get(name)!)
  }
  return [...capped]
}

function followedPartition(image: MetadataImage, record: LinkedPartition, wanted: FollowedTopic): MetadataRecord[] {
  const { sourceEpoch } = wanted.partitions[record.partition]!
  if (sourceEpoch < record.firstEpoch) return []
  const { leaderEpoch } = image.topics.byId.get(record.topicId)!.partitions[record.partition]!
  const firstEpoch = Math.max(leaderEpoch, sourceEpoch) + EPOCH_GAP
  return changedInEpoch(image, { ...record, firstEpoch }, firstEpoch)
}

export function decideReversedTopic(
  context: DecisionContext,
  link: LinkRecord,
  { topicId, sourceTopicId, isDrill = false, formerRetentionMs = -1, partitions }: ReversedTopic,
): Update {
  const { image } = context
  const topic = image.topics.byId.get(topicId)
  const former = image.links.topics.get(topicId)
  const isBelowCut = (offset: number, partition: number): boolean => {
    const before = former?.partitions.get(partition)
    return before?.state === 'writable' && offset <= before.cut.offset
  }
  const isAsExpected =
    (!isDrill || partitions.every(({ offset }, index) => isBelowCut(offset, index))) &&
    topic?.partitions.length === partitions.length &&
    readOnlyReason(image.links, topicId) === null &&
    partitions.every(
      ({ leaderEpoch, offset }, index) =>
        topic.partitions[index]!.leaderEpoch === leaderEpoch && offset >= rewindFloorOf(image, topicId, index),
    )
  if (!isAsExpected) return rejected(ErrorCode.INVALID_UPDATE_VERSION, `${CHANGED}. Repeat the command`)
  if (partitions.some(({ sourceEpoch }) => sourceEpoch > EPOCH_MAX))
    return rejected(ErrorCode.INVALID_REQUEST, EPOCH_TOO_HIGH)
  // The source may have raised its setting at any time since the cutover.
  const raisedAtMs =
    formerRetentionMs < 0 ? -1 : partitions.reduce((latest, one) => Math.max(latest, one.tombstonesMs + 1), -1)
  return updated([
    ...(isDrill ? [] : formerEntry(context, topicId)),
    linkedTopicRecord({ ...link, topicId, name: topic.name, sourceTopicId, raisedAtMs, formerRetentionMs }, 'linked'),
    ...schemaIdGap(context, topic.name),
    ...partitions.flatMap((planned, partition) => {
      const before = former?.partitions.get(partition)
      const nextEpoch = planned.leaderEpoch + 1
      if (isDrill) return changedInEpoch(image, resumedAfterDrill(before!, planned.offset, nextEpoch), nextEpoch)
      const firstEpoch = Math.max(planned.leaderEpoch, planned.sourceEpoch) + EPOCH_GAP
      return changedInEpoch(image, reversed({ topicId, partition }, before, planned, firstEpoch), firstEpoch)
    }),
  ])
}

/**
 * A reversal replaces the topic's entry. The former link keeps its cutover under an unused topic ID, as it does for a
 * deleted topic. It would otherwise take the topic in its source for a new one, and follow its ACLs again.
 */
function formerEntry(context: DecisionContext, reversedId: Uuid): MetadataRecord[] {
  const { links } = context.image
  const former = links.topics.get(reversedId)
  if (former === undefined || !needsCutover(links, former)) return []
  const topicId = newTopicId(context)
  return [
    linkedTopicRecord({ ...former, topicId }, former.state, former.cutoverMs),
    ...Array.from(former.partitions.values(), (one) => partitionRecord({ ...one, topicId })),
  ]
}

function partitionRecord(partition: LinkedPartition): MetadataRecord {
  return { ...encodePartition(partition), kind: 'linked-partition' }
}
