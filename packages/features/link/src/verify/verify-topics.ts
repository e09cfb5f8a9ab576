/** `kavka link verify`: the runner reads both sides as a `read_committed` consumer. */
import { ClientError, leaderSource, offsetsAt, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { cutOffsetOf, storedStop } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord, LinkVerification, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { comparableEnd } from '../source/range-probe.ts'
import { withSource } from '../source/source.ts'
import type { Source } from '../source/source.ts'
import { reachAgreed } from '../source/stalled-metadata.ts'
import { uncopiedPartitions } from '../source/uncopied.ts'
import { clusterProgress } from '../status/cluster-progress.ts'
import { AbsentTopics } from '../sync/absent-topics.ts'
import { compactionRules } from './compaction-rules.ts'
import type { CompactionRule } from './compaction-rules.ts'
import { LogComparison } from './compare-logs.ts'
import type { ComparedLog } from './compare-logs.ts'
import { openLog, readFrom } from './compared-log.ts'
import type { BatchReader } from './log-cursor.ts'
import { storeResults } from './store-results.ts'
import type { Comparison } from './store-results.ts'
import { skippedNote, verifyFollowers } from './verify-followers.ts'

interface PartitionOptions extends CompactionRule {
  readonly checkAwaited: () => void
  readonly wasCompacted: boolean
  readonly slice: Slice
}

interface Slice {
  readonly startOffset: number
  readonly offsetsMax: number
  /** Wraps the reads of the source. */
  readonly paced: (read: BatchReader) => BatchReader
}

export type Comparer = (record: NamedPartition, slice?: Slice) => Promise<Comparison>

const WHOLE_LOG: Slice = { startOffset: 0, offsetsMax: Infinity, paced: (read) => read }
const NOT_COMPARED = { startOffset: 0, endOffset: 0, records: 0 }
const PARTITIONS_AT_ONCE = 4
const MARKER_ATTEMPTS_MAX = 10
const MARKER_BACKOFF_MS = 200

export function verifyTopics(
  ports: LinkPorts,
  link: LinkRecord,
  { topics, names }: { readonly topics: readonly LinkedTopic[]; readonly names: readonly string[] },
  checkAwaited: () => void,
): Promise<LinkVerification> {
  return withSource(ports, link, async (source) => {
    await reachAgreed(source, { ports, link, names })
    const uncopied = await uncopiedPartitions(ports, link, source, names)
    const hidden = names.length === 0 ? await new AbsentTopics(ports, link).hidden(source) : []
    const compare = await comparerOf(
      ports,
      source,
      topics.map(({ name }) => name),
      checkAwaited,
    )
    const results = await attemptEach(topics.flatMap(partitionsOf), (record) => compare(record), PARTITIONS_AT_ONCE)
    const verdicts = await storeResults(
      ports,
      link,
      results.flatMap(([, result]) => (result.ok ? result.value : [])),
    )
    const compared = results.map(([{ topic, partition }, result]) => ({
      topic,
      partition,
      ...(result.ok
        ? verdicts.get(result.value.record)!
        : ({ ...NOT_COMPARED, verdict: 'unknown', message: result.error.message } as const)),
    }))
    const absent = [...uncopied, ...hidden.map((topic) => ({ topic, partition: 0 }))].map(
      (one) =>
        ({ ...one, ...NOT_COMPARED, verdict: 'different', message: 'The link has no copy of this partition' }) as const,
    )
    return { partitions: [...compared, ...absent] }
  })
}

export async function comparerOf(
  ports: LinkPorts,
  source: Source,
  topics: readonly string[],
  checkAwaited: () => void,
): Promise<Comparer> {
  // A leader that an earlier comparison has cached can be down, and a read would use up its time waiting for it.
  await ports.local.refresh(topics)
  const progress = await clusterProgress(ports, ZERO_UUID)
  const ruleOf = await compactionRules(ports, source, topics)
  return (record, slice = WHOLE_LOG) => {
    const wasCompacted = progress.gapsEndOf(record) > 0
    return verifyPartition(ports, source.client, record, { ...ruleOf(record.topic), checkAwaited, wasCompacted, slice })
  }
}

async function verifyPartition(
  ports: LinkPorts,
  client: KafkaClient,
  record: NamedPartition,
  { checkAwaited, wasCompacted, isCompacted, protectionOf, slice }: PartitionOptions,
): Promise<Comparison> {
  const leaderEpoch = leaderEpochOf(ports, record)
  // In this order, the source cannot end before the copy unless it has lost records.
  const local = await openLog('the copy', ports.local, record, checkAwaited)
  const opened = await openLog('the source', client, record, checkAwaited)
  const source = { ...opened, read: slice.paced(opened.read) }
  const sourceHighWatermark = await highWatermarkOf('the source', client, record)
  const [cutOffset, stop] = [cutOffsetOf(record), storedStop(record)]
  const isLinked = cutOffset === null
  const copiedEnd = isLinked ? local.endOffset : Math.min(local.endOffset, cutOffset)
  const firstOffset = Math.max(local.startOffset, source.startOffset, slice.startOffset)
  const nextOffset = Math.min(copiedEnd, source.endOffset, firstOffset + slice.offsetsMax)
  const endOffset = await comparableEnd(leaderSource(client, record), record.sourceEpochs, nextOffset)
  const startOffset = Math.min(endOffset, firstOffset)
  const comparison = new LogComparison(
    source,
    { ...local, name: 'this cluster' },
    { startOffset, endOffset, isCompacted, protectionOf },
  )
  const ahead =
    source.endOffset > copiedEnd ? `Only the source has offsets ${copiedEnd} to ${source.endOffset - 1}` : null
  const behind =
    source.endOffset < copiedEnd
      ? `The committed records end at offset ${source.endOffset} in the source, but at ${copiedEnd} in the copy`
      : null
  const deleted =
    source.startOffset < startOffset
      ? `This cluster has deleted offsets ${source.startOffset} to ${startOffset - 1}, which the source still has`
      : null
  // A linked topic deletes only what its source deletes, but it keeps the log start offset from before a reversal.
  const trimmed = isLinked && local.startOffset <= (record.history.reversal?.endOffset ?? -1) ? deleted : null
  const skipped = skippedStartText(record, source.startOffset)
  const ofLeaders =
    (await comparison.run()) ??
    (isLinked ? await findMissedMarker(ports, record, local, { ...source, highWatermark: sourceHighWatermark }) : null)
  // The replica with a stored difference can have become a follower since.
  const mayDiffer = isCompacted || wasCompacted || stop?.reason === 'different'
  const { difference, skippedIds } =
    ofLeaders === null && mayDiffer
      ? await verifyFollowers(
          ports,
          record,
          { source, startOffset: slice.startOffset, endOffset, protectionOf },
          checkAwaited,
        )
      : { difference: ofLeaders, skippedIds: [] }
  if (mayDiffer && difference === null)
    checkConclusive(record, skippedIds, leaderEpochOf(ports, record) !== leaderEpoch)
  const notes = [deleted, skippedNote(skippedIds), ahead].filter((note) => note != null)
  const ofStop = stop === null || stop.reason === 'different' ? null : stop.message
  // Records that a running copy has yet to fetch are lag, and not a difference.
  const message = difference ?? behind ?? trimmed ?? skipped ?? (isLinked ? ofStop : ahead)
  return {
    record,
    difference,
    nextOffset,
    isPartial: source.endOffset !== copiedEnd,
    verdict: {
      verdict: message === null ? 'equal' : 'different',
      startOffset,
      endOffset,
      records: comparison.records,
      message: message ?? (notes.join('. ') || null),
    },
  }
}

/** Null unless the source has offsets below those at which the copy began. */
function skippedStartText(record: NamedPartition, sourceStartOffset: number): string | null {
  const cutOffset = cutOffsetOf(record)
  const hasCopiedAndEnded = cutOffset !== null && cutOffset !== record.startOffset
  if (hasCopiedAndEnded || storedStop(record) !== null || sourceStartOffset >= record.startOffset) return null
  const advice =
    cutOffset === null
      ? 'To get them, fail the topic over, delete it, and copy it with a new link'
      : 'Check them, and send the new ones again'
  return `The copy began at offset ${record.startOffset}, but the source now starts at ${sourceStartOffset}. After an unclean election or a reversal there, the offsets between them can have new records. ${advice}`
}

/** Throws if a replica can differ although the comparisons have found nothing. */
function checkConclusive(record: NamedPartition, skippedIds: readonly number[], hasNewEpoch: boolean): void {
  // The followers must be compared with the same replica as the source.
  if (hasNewEpoch) throw new ClientError('The leader epoch has changed during the comparison')
  // The stored difference can be that of a skipped replica, which a later election can make the leader.
  if (record.state === 'stopped' && record.stop.reason === 'different' && skippedIds.length > 0)
    throw new ClientError(
      `The earlier difference stays, because these brokers are out of the ISR or in maintenance, so their replicas were not compared: ${skippedIds.join(', ')}`,
    )
}

function leaderEpochOf({ image }: LinkPorts, { topicId, partition }: NamedPartition): number | undefined {
  return image().topics.byId.get(topicId)?.partitions[partition]?.leaderEpoch
}

/** The marker of a transaction that has ended in the source can be anywhere below the source's high watermark. */
async function findMissedMarker(
  ports: LinkPorts,
  partition: TopicPartition,
  copy: ComparedLog,
  source: { readonly endOffset: number; readonly highWatermark: number },
): Promise<string | null> {
  if (copy.endOffset >= source.endOffset) return null
  for (let attempts = 0; attempts < MARKER_ATTEMPTS_MAX; attempts++) {
    const highWatermark = await highWatermarkOf('the copy', ports.local, partition)
    const stableOffset = await copy.readEndOffset()
    if (stableOffset >= Math.min(source.endOffset, highWatermark) || stableOffset > copy.endOffset) return null
    if (highWatermark >= source.highWatermark)
      return `The transaction at offset ${stableOffset} has ended in the source, but not in the copy`
    await ports.local.pause(MARKER_BACKOFF_MS)
  }
  return null
}

async function highWatermarkOf(name: string, client: KafkaClient, partition: TopicPartition): Promise<number> {
  return (await readFrom(name, () => offsetsAt(client, [partition], OffsetTime.LATEST)))[0]!
}
