import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { BatchField, batchSizeBytes, buildBatch, setBaseOffsetAndLeaderEpoch, verifyBatchCrc } from '@kavka/protocol'
import { verifiedEnd } from './verify-batches.ts'

function batchOf(random: Random, valueBytesMax: number): Buffer {
  const value = Buffer.from(random.bytes(random.below(valueBytesMax)))
  const batch = buildBatch([{ timestamp: 1, key: null, value }])
  setBaseOffsetAndLeaderEpoch(batch, 0, random.below(2 ** 31) * 1_000, random.below(2 ** 31))
  return batch
}

function verifyEach(batches: Buffer, start: number, end: number): number {
  let at = start
  while (at < end && verifyBatchCrc(batches, at)) at += batchSizeBytes(batches, at)
  return at
}

test('finds the same batch as a check of each batch, and leaves the bytes unchanged', () => {
  for (let seed = 0; seed < 60; seed++) {
    const random = seededRandom(seed)
    const count = [0, 1, 2, 20, 513, 1_200][seed % 6]!
    const batches = Array.from({ length: count }, () => batchOf(random, count > 20 ? 30 : 3_000))
    for (let flips = count === 0 ? 0 : random.below(3); flips > 0; flips--) {
      const batch = batches[random.below(count)]!
      // The caller has checked the lengths.
      batch[12 + random.below(batch.length - 12)]! ^= 1 << random.below(8)
    }
    const [before, after] = [random.bytes(1 + random.below(9)), random.bytes(random.below(30))]
    const bytes = Buffer.concat([before, ...batches, after]).subarray(1)
    const original = Buffer.from(bytes)
    const [start, end] = [before.length - 1, bytes.length - after.length]
    expect([seed, verifiedEnd(bytes, start, end)]).toEqual([seed, verifyEach(original, start, end)])
    expect(bytes.equals(original)).toBe(true)
  }
})

test('detects every flipped bit in a checksum and in the bytes that it covers', () => {
  const random = seededRandom(1)
  const batches = Array.from({ length: 3 }, () => batchOf(random, 10))
  const bytes = Buffer.concat(batches)
  let start = 0
  for (const { length } of batches) {
    const found = new Set<number>()
    for (let bit = 8 * (start + BatchField.crc); bit < 8 * (start + length); bit++) {
      bytes[bit >> 3]! ^= 1 << (bit & 7)
      found.add(verifiedEnd(bytes, 0, bytes.length))
      bytes[bit >> 3]! ^= 1 << (bit & 7)
    }
    expect([...found]).toEqual([start])
    start += length
  }
})
