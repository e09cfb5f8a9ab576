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
const PRODUCER = { producerId: 7, producerEpoch: 0, transactional: true }
const COMMIT = { timestamp: NOW_MS, key: Buffer.from('00000001', 'hex'), value: Buffer.alloc(6) }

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

/** Its offset map has the keys of `batchOf`, and ends at `latestOffset`. */
function filterOf({
  deleteRetentionMs = DAY_MS,
  latestOffset = 2,
  firstDirtyOffset = 0,
  removableEndOffset = 0,
  expiryTimeMs = NOW_MS,
}) {
  const latest = new OffsetMap({ bytesMax: 1 << 16, loadFactor: 0.9, startOffset: 0, endOffset: 3 })
  const keyDigest = new KeyDigest([1, 2, 3, 4])
  for (let offset = 0; offset <= latestOffset; offset++) {
    keyDigest.take(Buffer.from('aab'), offset, offset + 1)
    latest.put(keyDigest, offset)
  }
  latest.latestOffset = latestOffset
  const transactions = new CleanedTransactions([])
  const options = { latest, keyDigest, transactions, deleteRetentionMs, firstDirtyOffset, removableEndOffset }
  return new BatchFilter({ ...options, nowMs: NOW_MS, expiryTimeMs, producers: new Map() })
}

function compacted(batch: Buffer, options: Parameters<typeof filterOf>[0] = {}, filter = filterOf(options)): Buffer {
  const filtered = filter.filter(new BatchView(batch, 0))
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
      for (const firstDirtyOffset of [0, 3])
        expect(timestampsOf(compacted(withHorizon(horizonMs), { firstDirtyOffset }))).toEqual(TIMESTAMPS.slice(1))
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

describe('an expired delete horizon', () => {
  const marker = buildBatch([COMMIT], { ...PRODUCER, baseOffset: 2, control: true, deleteHorizonMs: NOW_MS - 1 })

  test.each([0, 3])('removes what all replicas have compacted (first dirty offset: %i)', (firstDirtyOffset) => {
    const options = { firstDirtyOffset, removableEndOffset: 3 }
    expect(timestampsOf(compacted(batchOf(NOW_MS - 1), options))).toEqual([TIMESTAMPS[1]])
    expect(filterOf(options).filter(new BatchView(marker, 0))).toEqual({ kind: 'gone' })
  })

  test('removes nothing while the clock is unconfirmed', () => {
    const options = { removableEndOffset: 3, expiryTimeMs: -Infinity }
    expect(timestampsOf(compacted(batchOf(NOW_MS - 1), options))).toEqual(TIMESTAMPS.slice(1))
    expect(filterOf(options).filter(new BatchView(marker, 0))).toEqual({ kind: 'unchanged' })
  })

  test('of another replica starts again', () => {
    const options = { firstDirtyOffset: 2, removableEndOffset: 2 }
    const batch = compacted(batchOf(NOW_MS - 1), options)
    expect(timestampsOf(batch)).toEqual(TIMESTAMPS.slice(1))
    expect(batchDeleteHorizonMs(batch, 0)).toBe(NOW_MS + DAY_MS)
    expect(batchDeleteHorizonMs(compacted(marker, options), 0)).toBe(NOW_MS + DAY_MS)
  })

  test('of a marker starts again while its transaction has records', () => {
    const filter = filterOf({ firstDirtyOffset: 3, removableEndOffset: 3 })
    const record = { timestamp: NOW_MS, key: Buffer.from('a'), value: Buffer.from('value') }
    filter.filter(new BatchView(buildBatch([record], { ...PRODUCER, baseSequence: 0 }), 0))
    expect(batchDeleteHorizonMs(compacted(marker, {}, filter), 0)).toBe(NOW_MS + DAY_MS)
  })
})

test('a marker without records gets a horizon first, even if all replicas have compacted it', () => {
  const marker = buildBatch([COMMIT], { ...PRODUCER, control: true })
  const batch = compacted(marker, { firstDirtyOffset: 3, removableEndOffset: 3 })
  expect(batchDeleteHorizonMs(batch, 0)).toBe(NOW_MS + DAY_MS)
})
