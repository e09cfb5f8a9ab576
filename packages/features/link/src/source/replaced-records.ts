/** After a cutover, the source can lose copied records and reuse their offsets. Its log end offset hides that. */
import {
  ClientError,
  epochEnds,
  leaderSource,
  offsetsAt,
  OffsetTime,
  readBatches,
  requestFromLeaders,
  UnsupportedVersionError,
} from '@kavka/client'
import type { KafkaClient, LeaderResult } from '@kavka/client'
import { currentTopicId } from '@kavka/controller'
import { batchBaseOffset, ErrorCode, recordsOf, topicPartitionName } from '@kavka/protocol'
import type { LogRecord, TopicPartition } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { hasBatchIn, recordsEndOf } from './range-probe.ts'
import { compareBatch, compareNewest } from './shared-records.ts'
import { commonEnd, epochBefore, hasOtherEpoch } from './source-epochs.ts'

type CutPartition = NamedPartition & { readonly cutOffset: number }

const ONE_BATCH = { isolation: 'read_uncommitted', bytesMax: 1 } as const

/** Compares the leader epochs and the newest records below each cut. The source's logs must reach the cuts. */
export async function replacedBelowCut(ports: LinkPorts, source: KafkaClient, cuts: readonly CutPartition[]) {
  const results = await attemptEach(await endsEpochEarlier(source, cuts), async ({ item, value, error }) => {
    if (value === null) throw error!
    return value || hasOtherRecords(ports, source, item)
  })
  return new Map(results.map(([{ item }, result]) => [item, result]))
}

/** The value is false if the records have no leader epoch, or if the source does not serve OffsetForLeaderEpoch. */
function endsEpochEarlier(
  client: KafkaClient,
  cuts: readonly CutPartition[],
): Promise<readonly LeaderResult<CutPartition, boolean>[]> {
  return requestFromLeaders(client, cuts, {
    ask: async (connection, topics) => {
      const items = topics
        .flatMap((one) => one.items)
        .map((cut) => ({ ...cut, endOffset: recordsEndOf(cut.sourceEpochs, cut.cutOffset) }))
      const queries = items.flatMap(({ topic, partition, endOffset, sourceEpochs }) => {
        const leaderEpoch = epochBefore(sourceEpochs, endOffset)
        return leaderEpoch < 0 ? [] : { topic, partition, currentLeaderEpoch: -1, leaderEpoch }
      })
      const ends = await attempt(() => epochEnds(connection, queries))
      if (!ends.ok && !(ends.error instanceof UnsupportedVersionError)) throw ends.error
      return items.map(({ topic, partition, endOffset, sourceEpochs }) => {
        const end = ends.ok ? ends.value.get(topicPartitionName({ topic, partition })) : undefined
        if (end === undefined || end.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
          return { topic, partition, errorCode: ErrorCode.NONE, value: false }
        const value = end.endOffset >= 0 && commonEnd(sourceEpochs, endOffset, end) < endOffset
        return { topic, partition, errorCode: end.errorCode, value }
      })
    },
  })
}

async function hasOtherRecords({ local, image }: LinkPorts, client: KafkaClient, cut: CutPartition): Promise<boolean> {
  const { topic, partition } = cut
  const endOffset = recordsEndOf(cut.sourceEpochs, cut.cutOffset)
  const [sourceStart = 0] = await offsetsAt(client, [cut], OffsetTime.EARLIEST)
  const source = leaderSource(client, { topic, partition })
  if (await hasBatchIn(source, Math.max(endOffset, sourceStart), cut.cutOffset)) return true
  if (endOffset <= sourceStart) return false
  // The link has copied nothing, so only the lower log start offset shows that the source has gone back.
  if (endOffset <= cut.startOffset) return cut.sourceEpochs.length === 0
  const { batches } = await readBatches(source, endOffset - 1, ONE_BATCH)
  const last = batches.find(({ bytes }) => batchBaseOffset(bytes, 0) < endOffset)?.bytes
  if (last !== undefined && hasOtherEpoch(cut, last)) return true
  const live = image().topics.byId.get(currentTopicId(image(), cut.topicId))
  if (live === undefined) return false
  const own = { topic: live.name, partition }
  const [localStart = 0] = await offsetsAt(local, [own], OffsetTime.EARLIEST)
  const range = { startOffset: Math.max(sourceStart, localStart), endOffset }
  if (range.startOffset >= endOffset) return false
  const copy = { batchAt: (offset: number) => recordsAt(local, own, offset, endOffset), isCurrent: () => true }
  const verdict = last === undefined ? 'unknown' : await compareBatch(copy, last)
  return typeof (verdict === 'unknown' ? await compareNewest(source, copy, range) : verdict) === 'number'
}

/** A new batch of the source can reach past the cut, where this cluster has records of its own. */
async function recordsAt(
  local: KafkaClient,
  partition: TopicPartition,
  offset: number,
  endOffset: number,
): Promise<readonly LogRecord[]> {
  const { batches } = await readBatches(leaderSource(local, partition), Math.min(offset, endOffset - 1), ONE_BATCH)
  if (batches.length === 0) return []
  const records = recordsOf(batches[0]!.bytes, 0)
  if (!records.ok) throw new ClientError(`Failed to read the local log: ${records.error.message}`)
  return records.value.filter((record) => record.offset < endOffset)
}
