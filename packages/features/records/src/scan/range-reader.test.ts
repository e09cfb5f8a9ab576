import type { KafkaClient } from '@kavka/client'
import { buildBatch } from '@kavka/protocol'
import { RangeReader } from './range-reader.ts'

/** Two sequences of batches with an offset gap between them, as after compaction. */
const BASE_OFFSETS = [0, 100, 200, 50_000, 50_100]
const BATCH_RECORDS = 100

let fetches = 0

/** Two of three fetches are empty, as during slow reads from remote storage. */
const kafka = {
  pause: async () => {},
  toLeader: async (_: unknown, __: unknown, request: { topics: { partitions: { fetchOffset: number }[] }[] }) => {
    const baseOffset = BASE_OFFSETS.find(
      (base) => base + BATCH_RECORDS > request.topics[0]!.partitions[0]!.fetchOffset,
    )!
    const records = Array.from({ length: BATCH_RECORDS }, () => ({
      key: null,
      value: Buffer.alloc(100),
      headers: [],
      timestamp: 1,
    }))
    const batch = ++fetches % 3 === 0 ? buildBatch(records, { baseOffset }) : null
    return {
      responses: [{ partitions: [{ errorCode: 0, records: batch, abortedTransactions: null, highWatermark: 50_200 }] }],
    }
  },
} as unknown as KafkaClient

test.each([
  [false, 1_000],
  [true, 1_000],
  [false, 10_000_000],
  [true, 10_000_000],
])('reads every record once (backward: %s, buffer: %i bytes)', async (isBackward, bufferBytes) => {
  const range = { topic: 'orders', partition: 0, start: 30, end: 50_150 }
  const options = {
    isBackward,
    bufferBytes,
    fetchBytes: 1_000,
    isolation: 'read_uncommitted',
    pace: async () => {},
  } as const
  const reader = new RangeReader(kafka, range, options)
  const offsets: number[] = []
  for (await reader.fill(); reader.head !== undefined; await reader.fill()) offsets.push(reader.take().offset)
  const all = BASE_OFFSETS.flatMap((base) => Array.from({ length: BATCH_RECORDS }, (_, index) => base + index))
  expect(isBackward ? offsets.toReversed() : offsets).toEqual(all.slice(30, -50))
  expect(reader.remaining).toBe(0)
})

test.each([
  ['grows past a gap', 50_050, true, 50_199, []],
  ['keeps its end without a gap', 250, true, 249, []],
  ['reports a gap if it must not grow', 50_050, false, 50_049, ['compacted']],
])('while a log is written and compacted, a range %s', async (_, end, includesSuccessors, lastOffset, expected) => {
  const missed: string[] = []
  const reader = new RangeReader(
    kafka,
    { topic: 'orders', partition: 0, start: 30, end },
    {
      ...{ isBackward: false, bufferBytes: 1_000_000, fetchBytes: 1_000, isolation: 'read_uncommitted' },
      includesSuccessors,
      onMissed: (_partition, cause) => missed.push(cause),
      pace: async () => {},
    },
  )
  let last = -1
  for (await reader.fill(); reader.head !== undefined; await reader.fill()) last = reader.take().offset
  expect([last, missed, reader.remaining]).toEqual([lastOffset, expected, 0])
})
