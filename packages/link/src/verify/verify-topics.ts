/** `kavka link verify`: the runner reads both sides as a `read_committed` consumer. */
import { ClientError, leaderSource, offsetsAt, OffsetTime, readBatches } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import type { LinkRecord, LinkVerification, TopicPartition } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { withSource } from '../source/source.ts'
import { uncopiedPartitions } from '../source/uncopied.ts'
import { LogComparison } from './compare-logs.ts'

type Verdict = Omit<LinkVerification['partitions'][number], keyof TopicPartition>
type Side = 'the source' | 'the copy'

const NOT_COMPARED = { startOffset: 0, endOffset: 0, records: 0 }
const PARTITIONS_AT_ONCE = 4
const READ = { isolation: 'read_committed', bytesMax: 1 << 20 } as const

export function verifyTopics(
  ports: LinkPorts,
  link: LinkRecord,
  { topics, names }: { readonly topics: readonly LinkedTopic[]; readonly names: readonly string[] },
  checkAwaited: () => void,
): Promise<LinkVerification> {
  return withSource(ports, link, async (source) => {
    await source.reachFresh()
    const uncopied = await uncopiedPartitions(ports, link, source, names)
    const results = await attemptEach(
      topics.flatMap(partitionsOf),
      (record) => verifyPartition(ports, source.client, record, checkAwaited),
      PARTITIONS_AT_ONCE,
    )
    const compared = results.map(([{ topic, partition }, result]) => ({
      topic,
      partition,
      ...(result.ok ? result.value : ({ ...NOT_COMPARED, verdict: 'unknown', message: result.error.message } as const)),
    }))
    const absent = uncopied.map(
      (one) =>
        ({ ...one, ...NOT_COMPARED, verdict: 'different', message: 'The link has no copy of this partition' }) as const,
    )
    return { partitions: [...compared, ...absent] }
  })
}

async function verifyPartition(
  ports: LinkPorts,
  client: KafkaClient,
  record: NamedPartition,
  checkAwaited: () => void,
): Promise<Verdict> {
  // In this order, the source cannot end before the copy unless it has lost records.
  const [highWatermark = 0] = await readFrom('the copy', () => offsetsAt(ports.local, [record], OffsetTime.LATEST))
  const local = await logOf('the copy', ports.local, record, checkAwaited)
  const source = await logOf('the source', client, record, checkAwaited)
  const isLinked = record.cutOffset < 0
  const copiedEnd = isLinked ? local.endOffset : Math.min(local.endOffset, record.cutOffset)
  const endOffset = Math.min(copiedEnd, source.endOffset)
  const startOffset = Math.min(endOffset, Math.max(local.startOffset, source.startOffset))
  const isCompacted = ports.topicConfig(record.topic).cleanupPolicy.includes('compact')
  const comparison = new LogComparison(source, local, { startOffset, endOffset, isCompacted })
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
  const isHanging = isLinked && local.endOffset < source.endOffset && source.endOffset <= highWatermark
  const hanging = isHanging
    ? `The transaction at offset ${local.endOffset} has ended in the source, but not in the copy`
    : null
  // A linked topic deletes only what its source deletes, but it keeps the log start offset from before a reversal.
  const trimmed = isLinked && local.startOffset <= record.formerEndOffset ? deleted : null
  // Records that a running copy has yet to fetch are lag, and not a difference.
  const difference =
    (await comparison.run()) ?? behind ?? hanging ?? trimmed ?? (isLinked ? record.stopMessage || null : ahead)
  return {
    verdict: difference === null ? 'equal' : 'different',
    startOffset,
    endOffset,
    records: comparison.records,
    message: difference ?? deleted ?? ahead,
  }
}

async function logOf(side: Side, client: KafkaClient, partition: TopicPartition, checkAwaited: () => void) {
  checkAwaited()
  const [[startOffset = 0], [endOffset = 0]] = await readFrom(side, () =>
    Promise.all([
      offsetsAt(client, [partition], OffsetTime.EARLIEST),
      offsetsAt(client, [partition], OffsetTime.LATEST, { isolationLevel: 'read_committed' }),
    ]),
  )
  const read = (offset: number) => {
    checkAwaited()
    return readFrom(side, () => readBatches(leaderSource(client, partition), offset, READ))
  }
  return { startOffset, endOffset, read }
}

async function readFrom<Value>(side: Side, read: () => Promise<Value>): Promise<Value> {
  const result = await attempt(read)
  if (result.ok) return result.value
  throw new ClientError(`Failed to read ${side}: ${result.error.message}`)
}
