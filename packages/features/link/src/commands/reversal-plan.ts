/** Finds the last offset that each partition of a local topic shares with the other side of a cutover. */
import { epochEnds, offsetsAt, OffsetTime, throwUnlessNone } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { readOnlyReason, rewindFloorOf, tierOf, topicFromBackup } from '@kavka/controller'
import type { MetadataImage, ReversedTopic, TopicImage } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkOrigin, TopicPartition, Uuid } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { commonEnd, epochBefore } from '../source/source-epochs.ts'
import type { SourceTopic } from '../source/source.ts'
import { invalid } from './command.ts'
import { obstacleToRewind } from './rewind-floor.ts'
import type { Rewind } from './rewound-groups.ts'

export interface Plan extends ReversedTopic {
  readonly name: string
  readonly partitions: readonly (ReversedTopic['partitions'][number] & Rewind)[]
}

type SharedPartition = Omit<LinkOrigin['partitions'][number], 'nextOffset'>

/** The cutover at which the two topics parted. `topicId` is that of the source's topic. */
export interface SharedHistory extends Pick<LinkOrigin, 'topicId' | 'cutoverRetentionMs'> {
  readonly isDrill?: boolean
  readonly partitions: readonly SharedPartition[]
}

/** The trash can be disabled, or be erased for space, so the advice does not rely on it. */
export const COPY_AGAIN =
  'Save any records that only this cluster has, because they are neither counted nor set aside. Then delete the topic here, and the link copies it completely. Start its consumers here only when their groups are ready'

export async function planOf(
  ports: LinkPorts,
  sourceClient: KafkaClient,
  { id, name, partitions }: TopicImage,
  source: SourceTopic,
  origin: SharedHistory | undefined,
): Promise<Plan> {
  const readOnly = readOnlyReason(ports.image().links, id)
  if (readOnly !== null) throw invalid(readOnly)
  if (origin?.topicId !== source.topicId)
    throw invalid(
      'The topic in the source is not a promoted or failed-over copy of this one, or one of them has been created again or restored since. Keep both with --exclude-topics. If you no longer need the local topic, delete it, and the link copies the other one',
    )
  if (source.partitions.length < partitions.length)
    throw invalid(`It has ${partitions.length} partitions. Add the missing ones in the source, and repeat the command`)
  const targets = partitions.map(({ partition }) => ({ topic: name, partition }))
  const ends = await offsetsAt(ports.local, targets, OffsetTime.LATEST)
  // Records above the high watermark can have been acknowledged with acks=1.
  const logEnds = await offsetsAt(ports.local, targets, OffsetTime.LATEST, { isLogEnd: true })
  const planned: Plan['partitions'][number][] = []
  for (const { partition, leaderEpoch } of partitions) {
    const copied = origin.partitions[partition] ?? { firstEpoch: 0, cutOffset: 0, tombstonesMs: -1, sourceEpochs: [] }
    const target = { topic: name, topicId: id, partition }
    const offset = Math.min(ends[partition]!, await sharedEnd(ports, target, leaderEpoch, copied))
    const obstacle = divergesInTier(ports.image(), target, offset, epochBefore(copied.sourceEpochs, offset))
      ? `diverges below offset ${offset}, among records that were uploaded`
      : await obstacleToRewind(sourceClient, target, offset, rewindFloorOf(ports.image(), id, partition))
    if (obstacle !== null) throw invalid(`Partition ${partition} ${obstacle}. ${COPY_AGAIN}`)
    planned.push({
      ...target,
      leaderEpoch,
      offset,
      records: Math.max(ends[partition]!, logEnds[partition]!) - offset,
      sourceEpoch: source.partitions[partition]!.leaderEpoch,
      sharedEpoch: copied.firstEpoch - 1,
      tombstonesMs: copied.tombstonesMs,
      tombstonesOffset: copied.cutOffset,
    })
  }
  return {
    kind: 'reverse',
    name,
    topicId: id,
    sourceTopicId: source.topicId,
    ...(origin.isDrill === true && { isDrill: true }),
    formerRetentionMs: origin.cutoverRetentionMs,
    partitions: planned,
  }
}

/** Adds the records and abort markers that the topic has received since the plan was made. */
export async function recounted({ local }: LinkPorts, plan: Plan): Promise<Plan> {
  const ends = await offsetsAt(local, plan.partitions, OffsetTime.LATEST, { isLogEnd: true })
  const partitions = plan.partitions.map((one, index) => ({
    ...one,
    records: Math.max(one.records, ends[index]! - one.offset),
  }))
  return { ...plan, partitions }
}

/** OffsetForLeaderEpoch reports the end of the tier for each epoch that has ended inside it. */
function divergesInTier(
  image: MetadataImage,
  { topicId, partition }: { readonly topicId: Uuid; readonly partition: number },
  offset: number,
  copiedEpoch: number,
): boolean {
  const tier = tierOf(image, topicId)?.partitions.get(partition)
  if (tier?.endOffset !== offset || tier.startOffset === offset || tier.lastEpoch < 0) return false
  // A restore and an earlier link have given the same records other epochs here.
  const isRestored = copiedEpoch < (topicFromBackup(image, topicId)?.firstEpoch ?? 0)
  const isShared = copiedEpoch + 1 === image.links.topics.get(topicId)?.partitions.get(partition)?.firstEpoch
  return copiedEpoch >= 0 && !isRestored && !isShared && copiedEpoch !== tier.lastEpoch
}

/** This cluster may have lost and replaced records below the cut, in the same disaster that caused the failover. */
async function sharedEnd(
  { local, image }: LinkPorts,
  target: TopicPartition & { readonly topicId: Uuid },
  currentLeaderEpoch: number,
  { cutOffset, sourceEpochs }: SharedPartition,
): Promise<number> {
  const restored = topicFromBackup(image(), target.topicId)
  const connection = await local.connectTo(await local.leaderOf(target))
  for (let offset = cutOffset; ;) {
    const leaderEpoch = epochBefore(sourceEpochs, offset)
    if (leaderEpoch < 0) return offset
    const end = (await epochEnds(connection, [{ ...target, currentLeaderEpoch, leaderEpoch }])).get(
      topicPartitionName(target),
    )!
    throwUnlessNone(end.errorCode, `Partition ${target.partition} has a new leader. Repeat the command`)
    if (end.endOffset < 0)
      throw invalid(
        `Partition ${target.partition} does not know leader epoch ${leaderEpoch}, which was copied from it. ${COPY_AGAIN}`,
      )
    // For clients, the epochs from before a restore include its abort markers and its offset gap.
    const point = restored !== null && leaderEpoch < restored.firstEpoch ? restored.partitions[target.partition] : null
    const common = Math.min(commonEnd(sourceEpochs, offset, end), point?.endOffset ?? Infinity)
    if (common === offset) return offset
    offset = common
  }
}
