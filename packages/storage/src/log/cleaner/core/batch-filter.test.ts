import { batchDeleteHorizonMs, buildBatch, recordsOf } from '@kavka/protocol'
import { BatchView } from '../../batches/batch-view.ts'
import { BatchFilter } from './batch-filter.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import { KeyDigest } from './key-digest.ts'
import { OffsetMap } from './offset-map.ts'

const NOW_MS = 1_798_739_166_341
const DAY_MS = 86_400_000
const TIMESTAMPS = [NOW_MS - 7, NOW_MS - 4, NOW_MS - 2]
const [ATTRIBUTES_LOW_AT, BASE_TIMESTAMP_AT] = [22, 27]

/** Two values of key a, and a tombstone of key b. */
function batchOf(deleteHorizonMs?: number): Buffer {
  const records = ['a', 'a', 'b'].map((key, index) => ({
    timestamp: TIMESTAMPS[index]!,
    key: Buffer.from(key),
    value: key === 'a' ? Buffer.from('value') : null,
  }))
  return buildBatch(records, deleteHorizonMs === undefined ? {} : { deleteHorizonMs })
}

/** Kafka's cleaner writes such a batch for a large `delete.retention.ms`. Its sums overflow. */
function withHorizon(horizonMs: bigint): Buffer {
  // The deltas from this placeholder take ten bytes, which can hold any other delta.
  const batch = batchOf(2 ** 62 + 2 ** 61)
  batch.writeBigInt64BE(horizonMs, BASE_TIMESTAMP_AT)
  let at = 61
  for (const timestamp of TIMESTAMPS) {
    const delta = BigInt.asIntN(64, BigInt(timestamp) - horizonMs)
    const zigzag = BigInt.asUintN(64, (delta << 1n) ^ (delta >> 63n))
    for (let index = 0; index < 10; index++)
      batch[at + 2 + index] = Number((zigzag >> BigInt(7 * index)) & 0x7fn) | (index < 9 ? 0x80 : 0)
    at += 1 + batch[at]! / 2
  }
  return batch
}

/** Compacts the batch with an offset map that ends at `latestOffset`. */
function compacted(batch: Buffer, { deleteRetentionMs = DAY_MS, latestOffset = 2 } = {}): Buffer {
  const latest = new OffsetMap({ bytesMax: 1 << 16, loadFactor: 0.9, startOffset: 0, endOffset: 3 })
  const keyDigest = new KeyDigest([1, 2, 3, 4])
  for (let offset = 0; offset <= latestOffset; offset++) {
    keyDigest.take(Buffer.from('aab'), offset, offset + 1)
    latest.put(keyDigest, offset)
  }
  latest.latestOffset = latestOffset
  const transactions = new CleanedTransactions([])
  const options = { latest, keyDigest, transactions, nowMs: NOW_MS, deleteRetentionMs, removableEndOffset: 0 }
  const filtered = new BatchFilter({ ...options, producers: new Map() }).filter(new BatchView(batch, 0))
  if (filtered.kind !== 'rewritten') throw new Error(`The batch is ${filtered.kind}`)
  return filtered.bytes
}

function timestampsOf(batch: Buffer): number[] {
  const records = recordsOf(batch, 0)
  if (!records.ok) throw new Error(records.error.message)
  return records.value.map(({ timestamp }) => timestamp)
}

test.each([DAY_MS, 1e15, Number.MAX_SAFE_INTEGER, 2 ** 63])(
  'a delete.retention.ms of %d keeps the timestamps',
  (deleteRetentionMs) => {
    const batch = compacted(batchOf(), { deleteRetentionMs })
    expect(timestampsOf(batch)).toEqual(TIMESTAMPS.slice(1))
    expect(batchDeleteHorizonMs(batch, 0)).toBeGreaterThanOrEqual(NOW_MS + Math.min(deleteRetentionMs, 1e15))
  },
)

describe.each([2n ** 52n + 2n ** 45n, 2n ** 53n + 1n, 10n ** 18n + 3n, 2n ** 63n - 1n, -(2n ** 63n) + BigInt(NOW_MS)])(
  'a batch with the delete horizon %s',
  (horizonMs) => {
    test('has exact timestamps', () => {
      expect(timestampsOf(withHorizon(horizonMs))).toEqual(TIMESTAMPS)
    })

    test('keeps its timestamps in a compaction', () => {
      expect(timestampsOf(compacted(withHorizon(horizonMs)))).toEqual(TIMESTAMPS.slice(1))
    })

    test('keeps its timestamps if a cluster link has cleared the horizon', () => {
      const copy = withHorizon(horizonMs)
      copy[ATTRIBUTES_LOW_AT] = 0
      const batch = compacted(copy)
      expect(timestampsOf(batch)).toEqual(TIMESTAMPS.slice(1))
      expect(batchDeleteHorizonMs(batch, 0)).toBe(NOW_MS + DAY_MS)
    })
  },
)

test('a tombstone beyond a full offset map gets no delete horizon', () => {
  const batch = compacted(batchOf(), { latestOffset: 1 })
  expect(timestampsOf(batch)).toHaveLength(2)
  expect(batchDeleteHorizonMs(batch, 0)).toBeNull()
})
