/** A link only reads the source, so it cannot keep a producer from writing there after a cutover. */
import { groupBy, listOffsets, OffsetTime } from '@kavka/client'
import { cutOffsetOf, storedStop } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { success } from '@kavka/kernel'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { LinkCutover, LinkRecord, Uuid } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { partitionsOf, topicsOf } from '../link-metadata.ts'
import { replacedBelowCut } from '../source/replaced-records.ts'
import { readReturns } from '../source/returned-topics.ts'
import type { Source } from '../source/source.ts'
import { reachAgreed } from '../source/stalled-metadata.ts'
import { copiesOf } from '../source/topic-identity.ts'
import type { Command } from './command.ts'

/** Adds the uncopied records of all selected topics to the report, also of those with an earlier cutover. */
export async function withLateWrites(
  command: Command,
  link: LinkRecord,
  source: Source,
  promote: () => Promise<LinkCutover>,
): Promise<LinkCutover> {
  // The copy has just checked the history of these topics, and their producers wait for this command.
  const copied = new Set(
    topicsOf(command.ports.image(), link).flatMap(({ state, topicId }) => (state === 'linked' ? topicId : [])),
  )
  const { obstacles, warnings, partitions } = await promote()
  const result = await attempt(() => recordsAfterCut(command, link, source, partitions, copied))
  const { checked, failures } = result.ok ? result.value : { checked: [], failures: [result.error.message] }
  const counts = new Map(checked.map((one) => [topicPartitionName(one), one.missingRecords]))
  const reported = new Set(partitions.map(({ topic }) => topic))
  const late = checked.filter(({ missingRecords }) => (missingRecords ?? 0) > 0)
  const replaced = checked.filter(({ missingRecords }) => missingRecords === null)
  const found = failures.map(
    (cause) => `Failed to check the source for late writes: ${cause}. Correct that, and repeat the command`,
  )
  if (late.length > 0)
    found.push(
      `The source has records that were not copied: ${late.map((one) => `${topicPartitionName(one)} from offset ${one.cutOffset}`).join(', ')}. Stop their producer, and send them again, unless a return to Kafka has copied them from this cluster`,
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
    ...(failures.length + replaced.length > 0 && { hasUncheckedPartitions: true }),
  }
}

/** The count is null if the source's offsets no longer continue the copied ones. */
async function recordsAfterCut(
  command: Command,
  link: LinkRecord,
  source: Source,
  reported: LinkCutover['partitions'],
  copied: ReadonlySet<Uuid>,
): Promise<{ checked: LinkCutover['partitions']; failures: string[] }> {
  const pendingCuts = new Map(reported.map((one) => [topicPartitionName(one), one.cutOffset]))
  const records = (await formerCopies(command, link, source)).flatMap((record) => {
    const cutOffset = record.cutOffset ?? pendingCuts.get(topicPartitionName(record))
    return cutOffset == null ? [] : [{ ...record, cutOffset, time: OffsetTime.LATEST }]
  })
  const ends = await listOffsets(source.client, records, { isLogEnd: true })
  const comparable = records.filter(
    ({ topicId, cutOffset, hasLaterCut }, index) =>
      !hasLaterCut && !copied.has(topicId) && (ends[index]!.value?.offset ?? -1) >= cutOffset,
  )
  const replaced = await replacedBelowCut(command.ports, source.client, comparable)
  const outcomes = records.map((item, index) => {
    const result = replaced.get(item) ?? success(false)
    return { item, error: result.ok ? ends[index]!.error : result.error, hasOtherRecords: result.ok && result.value }
  })
  const failures = Array.from(
    groupBy(
      outcomes.filter(({ error }) => error !== null),
      ({ error }) => error!.message,
    ),
    ([cause, failed]) => `${failed.map(({ item }) => topicPartitionName(item)).join(', ')}: ${cause}`,
  )
  const checked = records.flatMap(({ topic, partition, cutOffset, state, stopReason }, index) => {
    const end = ends[index]!.value?.offset
    const { error, hasOtherRecords } = outcomes[index]!
    if (end === undefined || (error !== null && end === cutOffset)) return []
    const isReplaced = hasOtherRecords || end < cutOffset || stopReason === 'truncated' || stopReason === 'recreated'
    const missingRecords = isReplaced ? null : end - cutOffset
    return {
      topic,
      partition,
      cutOffset,
      isWritable: state === 'writable',
      missingRecords,
      lagMs: 0,
      abortedTransactions: 0,
    }
  })
  return { checked, failures }
}

/**
 * The selected partitions past their cutover, except those that the source has deleted or copies back. If a topic has
 * returned to the source, that later cutover counts.
 */
async function formerCopies({ ports, request }: Command, link: LinkRecord, source: Source) {
  const names = new Set(request.topics)
  const isSelected = ({ linkId, state, name }: LinkedTopic): boolean =>
    linkId === link.linkId && state !== 'linked' && (names.size === 0 || names.has(name))
  const selected = new Set([...ports.image().links.topics.values()].filter(isSelected).map(({ name }) => name))
  if (selected.size === 0) return []
  await reachAgreed(source, { ports, link, names: [...selected] })
  // A request for all topics would omit those that the link may no longer describe, as if they were deleted.
  const [described, returnOffsetOf] = await Promise.all([source.topics([...selected]), readReturns(ports, source)])
  const sources = new Map([...described].filter(([, one]) => one.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
  return [...copiesOf(ports.image(), link, sources).values()].filter(isSelected).flatMap((topic) =>
    partitionsOf(topic).flatMap((record) => {
      const cutOffset = returnOffsetOf(topic, record.partition)
      if (cutOffset === null)
        return { ...record, cutOffset: cutOffsetOf(record), stopReason: storedStop(record)?.reason, hasLaterCut: false }
      return cutOffset === Infinity ? [] : { ...record, cutOffset, stopReason: undefined, hasLaterCut: true }
    }),
  )
}
