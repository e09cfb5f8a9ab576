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
