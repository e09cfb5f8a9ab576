import type { KafkaClient } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import { RecordScan } from './record-scan.ts'

const PARTITIONS = 40
const RECORDS = 3

/** Each record is larger than its partition's share of the buffer. */
const batches = Array.from({ length: RECORDS }, (_, offset) =>
  buildBatch([{ key: null, value: Buffer.alloc(500_000), timestamp: offset }], { baseOffset: offset }),
)
const kafka = {
  scheduler: systemScheduler,
  toLeader: async (_: unknown, __: unknown, request: { topics: { partitions: { fetchOffset: number }[] }[] }) => {
    const records = Buffer.concat(batches.slice(request.topics[0]!.partitions[0]!.fetchOffset))
    return {
      responses: [{ partitions: [{ errorCode: 0, records, abortedTransactions: null, highWatermark: RECORDS }] }],
    }
  },
} as unknown as KafkaClient

test.each([false, true])('merges large records once each, and frees its memory (backward: %s)', async (isBackward) => {
  const ranges = Array.from({ length: PARTITIONS }, (_, partition) => ({
    topic: 't',
    partition,
    start: 0,
    end: RECORDS,
  }))
  const sizes: number[] = []
  const resize = (bytes: number): void => void sizes.push(bytes)
  const memory = { recordBytesMax: Infinity, resize, reserve: async (bytes: number) => resize(bytes) }
  const plan = { ranges, isBackward, isolation: 'read_uncommitted', matches: () => true, limit: Infinity } as const
  const seen: number[] = []
  for await (const chunk of new RecordScan(kafka, { ...plan, memory }, new AbortController().signal).chunks())
    for (const { offset, partition } of chunk) seen.push(offset * PARTITIONS + partition)
  expect(isBackward ? seen.toReversed() : seen).toEqual([...Array(PARTITIONS * RECORDS).keys()])
  expect([sizes[0]! > 0, sizes.at(-1)]).toEqual([true, 0])
})

/** The first `shortFetches` responses after the first batch show a log that ends there. */
function scanOfShortLog(shortFetches: number): Promise<unknown[]> {
  const client = {
    scheduler: systemScheduler,
    pause: () => Promise.resolve(),
    toLeader: async (_: unknown, __: unknown, request: { topics: { partitions: { fetchOffset: number }[] }[] }) => {
      const { fetchOffset } = request.topics[0]!.partitions[0]!
      const end = fetchOffset > 0 && shortFetches-- > 0 ? 1 : RECORDS
      const records = fetchOffset < end ? batches[fetchOffset] : null
      const data = { errorCode: 0, records, abortedTransactions: null, highWatermark: end, lastStableOffset: end }
      return { responses: [{ partitions: [data] }] }
    },
  } as unknown as KafkaClient
  const ranges = [{ topic: 't', partition: 0, start: 0, end: RECORDS }]
  const plan = { ranges, isBackward: false, isolation: 'read_committed', limit: Infinity, isWhole: true } as const
  const scan = new RecordScan(client, { ...plan, matches: () => true }, new AbortController().signal)
  return Array.fromAsync(scan.chunks()).then((chunks) => chunks.flat().map(({ offset }) => offset))
}

test('a whole scan waits for the high watermark of a new leader, and fails if the log stays shorter', async () => {
  expect(await scanOfShortLog(3)).toEqual([0, 1, 2])
  await expect(scanOfShortLog(Infinity)).rejects.toThrow('the log has become shorter')
})
