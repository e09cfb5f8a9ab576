/**
 * Lets a standby follow its primary again after a drill, which is a failover while the primary keeps running. The
 * standby sets its records since the failover aside. Its link then checks the shared ones as after any interruption.
 */
import { offsetsAt, OffsetTime } from '@kavka/client'
import type { LinkedTopic, MetadataImage, TopicImage } from '@kavka/controller'
import { counted, listed } from '@kavka/operations'
import type { LinkOrigin, LinkRecord } from '@kavka/protocol'
import { partitionsOf } from '../link-metadata.ts'
import type { Source } from '../source/source.ts'
import type { FormerGroup } from '../sync/former-offsets.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import { COPY_AGAIN } from './reversal-plan.ts'
import type { Plan, SharedHistory } from './reversal-plan.ts'

/** The topic's entry if it has failed over from the link's source, and the source has not copied it since. */
export function drilledCopy(
  { links }: MetadataImage,
  link: LinkRecord,
  { id }: TopicImage,
  origins: readonly LinkOrigin[],
): LinkedTopic | null {
  const copy = links.topics.get(id)
  if (copy?.state !== 'failed-over' || copy.sourceClusterId !== link.sourceClusterId) return null
  const ownEpoch = copy.partitions.get(0)!.firstEpoch
  return origins.some((one) => one.sourceTopicId === id && one.partitions[0]!.firstEpoch > ownEpoch) ? null : copy
}

/** Throws unless the copy was a prefix of the source's topic at the failover. */
export function historyBeforeDrill(copy: LinkedTopic, topic: TopicImage): SharedHistory {
  if (topic.partitions.length > copy.partitions.size)
    throw invalid(`It has got more partitions since its failover. ${COPY_AGAIN}`)
  const partitions = partitionsOf(copy).map((one) => {
    if (one.state !== 'writable') throw invalid('Its failover is not complete. Repeat the command when it is writable')
    if (one.stop !== null || one.cut.gapEndOffset !== null)
      throw invalid(`Partition ${one.partition} was stopped or being copied again at its failover. ${COPY_AGAIN}`)
    // The end of this epoch is below the cut if an unclean election has lost copied records since.
    const sourceEpochs = [{ epoch: one.firstEpoch - 1, startOffset: 0 }]
    return { firstEpoch: one.firstEpoch, cutOffset: one.cut.offset, tombstonesMs: one.cut.timeMs, sourceEpochs }
  })
  return {
    isDrill: true,
    topicId: copy.sourceTopicId,
    cutoverRetentionMs: copy.raisedAtMs < 0 ? -1 : copy.formerRetentionMs,
    partitions,
  }
}

/** Returns the warning for the operator's confirmation. After a real failover, these are the only new records. */
export async function confirmDrill({ request }: Command, source: Source, plans: readonly Plan[]): Promise<string[]> {
  const drilled = plans.filter(({ isDrill }) => isDrill)
  if (drilled.length === 0) return []
  const rewinds = drilled.flatMap(({ partitions }) => partitions)
  const records = rewinds.reduce((sum, one) => sum + one.records, 0)
  const written = drilled.flatMap(({ name, partitions }) => (partitions.some((one) => one.records > 0) ? name : []))
  const places = written.length === 0 ? '' : ` in ${listed(written)}`
  const effect = `This cluster has failed over from the source. To follow it again, it sets aside everything that it has received since: ${counted(records, 'record')}${places}. After a real failover, run the command on the other cluster instead`
  if (request.accepted.includes('drill')) return [effect]
  // A script passes --yes to every reversal, also if its two addresses are swapped.
  const ends = await offsetsAt(source.client, rewinds, OffsetTime.LATEST)
  const inSource = rewinds.reduce((sum, { offset }, index) => sum + Math.max(0, ends[index]! - offset), 0)
  if (records > inSource)
    throw invalid(
      `${effect}. The source has received only ${counted(inSource, 'record')}, so this cluster may be in production. If it was a drill, add --drill`,
    )
  if (!request.validateOnly && request.choice !== 'rewind') throw invalid(`${effect}. To end a drill, add --yes`)
  return [effect]
}

/** Such a group would keep the offsets from the drill, and skip the source's records after the next failover. */
export function refuseDrillGroups(plans: readonly Plan[], shared: readonly FormerGroup[]): void {
  const drilled = new Set(plans.flatMap(({ isDrill, name }) => (isDrill ? name : [])))
  const active = shared.filter(({ isActive, offsets }) => isActive && offsets.some(({ topic }) => drilled.has(topic)))
  if (active.length > 0)
    throw invalid(
      `Stop the consumers of these groups in this cluster first, because the source's offsets must replace theirs: ${listed(active.map(({ group }) => group.groupId))}`,
    )
}
