/** A link only reads the source, so it cannot keep a producer from writing there after a cutover. */
import { offsetsAt, OffsetTime } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkCutover, LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { readReturns } from '../source/returned-topics.ts'
import type { Source } from '../source/source.ts'
import { copiesOf } from '../source/topic-identity.ts'
import type { Command } from './command.ts'

/** Adds the uncopied records of all selected topics to the report, also of those with an earlier cutover. */
export async function withLateWrites(
  command: Command,
  link: LinkRecord,
  source: Source,
  { obstacles, warnings, partitions }: LinkCutover,
): Promise<LinkCutover> {
  const result = await attempt(() => recordsAfterCut(command, link, source, partitions))
  const checked = result.ok ? result.value : []
  const counts = new Map(checked.map((one) => [topicPartitionName(one), one.missingRecords]))
  const reported = new Set(partitions.map(({ topic }) => topic))
  const late = checked.filter(({ missingRecords }) => (missingRecords ?? 0) > 0)
  const replaced = checked.filter(({ missingRecords }) => missingRecords === null)
  const found: string[] = []
  if (!result.ok)
    found.push(`Failed to check the source for late writes: ${result.error.message}. Repeat the command to check again`)
  if (late.length > 0)
    found.push(
      `The source has records that were not copied: ${late.map((one) => `${topicPartitionName(one)} from offset ${one.cutOffset}`).join(', ')}. Stop their producer, and send them again`,
    )
  if (replaced.length > 0)
    found.push(
      `The source has recreated or truncated these partitions, so any of their records there may be missing here: ${replaced.map(topicPartitionName).join(', ')}`,
    )
  return {
    obstacles,
    warnings: [...found, ...warnings],
    partitions: [
      ...partitions.map((one) =>
        command.request.validateOnly && !one.isWritable
          ? one
          : { ...one, missingRecords: counts.get(topicPartitionName(one)) ?? null },
      ),
      ...late
        .filter(({ topic }) => obstacles.length === 0 && !reported.has(topic))
        .map((one) => ({ ...one, hadEarlierCutover: true as const })),
    ],
  }
}

/** The count is null if the source's offsets no longer continue the copied ones. */
async function recordsAfterCut(
  command: Command,
  link: LinkRecord,
  source: Source,
  reported: LinkCutover['partitions'],
): Promise<LinkCutover['partitions']> {
  const pendingCuts = new Map(reported.map((one) => [topicPartitionName(one), one.cutOffset]))
  const records = (await formerCopies(command, link, source)).flatMap((record) => {
    const cutOffset = record.cutOffset < 0 ? pendingCuts.get(topicPartitionName(record)) : record.cutOffset
    return cutOffset == null ? [] : [{ ...record, cutOffset }]
  })
  const ends = await offsetsAt(source.client, records, OffsetTime.LATEST, { isLogEnd: true })
  return records.map(({ topic, partition, cutOffset, nextOffset, stopReason }, index) => {
    const isReplaced = ends[index]! < cutOffset || stopReason === 'truncated' || stopReason === 'recreated'
    const missingRecords = isReplaced ? null : ends[index]! - cutOffset
    return {
      topic,
      partition,
      cutOffset,
      isWritable: nextOffset >= 0,
      missingRecords,
      lagMs: 0,
      abortedTransactions: 0,
    }
  })
}

/**
 * The selected partitions past their cutover, except those that the source has deleted or copies back. If a topic has
 * returned to the source, that later cutover counts.
 */
async function formerCopies({ ports, request }: Command, link: LinkRecord, source: Source): Promise<NamedPartition[]> {
  const names = new Set(request.topics)
  const isSelected = ({ linkId, state, name }: LinkedTopic): boolean =>
    linkId === link.linkId && state !== 'linked' && (names.size === 0 || names.has(name))
  if (![...ports.image().links.topics.values()].some(isSelected)) return []
  await source.reachFresh()
  const [sources, returnOffsetOf] = await Promise.all([source.topics('all'), readReturns(ports, source)])
  return [...copiesOf(ports.image(), link, sources).values()].filter(isSelected).flatMap((topic) =>
    partitionsOf(topic).flatMap((record) => {
      const cutOffset = returnOffsetOf(topic, record.partition)
      if (cutOffset === null) return record
      return cutOffset === Infinity ? [] : { ...record, cutOffset, stopReason: '' }
    }),
  )
}
