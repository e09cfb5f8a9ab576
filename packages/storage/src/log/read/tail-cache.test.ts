import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { TailCache } from './tail-cache.ts'

const KIBIBYTE = 1024
/** Returns a batch inside a larger buffer, as if received from a socket. */
function batchIn(chunkBytes: number, sizeBytes: number, fill: number): Buffer {
  return Buffer.alloc(chunkBytes, fill).subarray(100, 100 + sizeBytes)
}

/** Runs a full garbage collection. V8 exposes `gc` to contexts that are created after the flag is set. */
function collect(): void {
  setFlagsFromString('--expose-gc')
  ;(runInNewContext('gc') as () => void)()
}

function pinnedBytes(records: readonly Buffer[]): number {
  return [...new Set(records.map(({ buffer }) => buffer))].reduce((sum, { byteLength }) => sum + byteLength, 0)
}

test('small batches retain little more than their own size', () => {
  const tail = new TailCache({ bytesMax: 8 * KIBIBYTE * KIBIBYTE }).tail()
  for (let offset = 0; offset < 200; offset++)
    tail.add(offset, offset + 1, batchIn(64 * KIBIBYTE, 16 * KIBIBYTE, offset))
  const records = tail.from(0)!.map((run) => run.records)
  expect(records).toHaveLength(200)
  expect(records.every((each, offset) => each.length === 16 * KIBIBYTE && each.every((byte) => byte === offset))).toBe(
    true,
  )
  expect(pinnedBytes(records)).toBeLessThan(1.1 * 200 * 16 * KIBIBYTE)
})

test('a large batch is copied only if its backing buffer is much larger', () => {
  const tail = new TailCache({ bytesMax: 8 * KIBIBYTE * KIBIBYTE }).tail()
  const fitting = batchIn(201 * KIBIBYTE, 200 * KIBIBYTE, 1)
  const loose = batchIn(400 * KIBIBYTE, 200 * KIBIBYTE, 2)
  tail.add(0, 1, fitting)
  tail.add(1, 2, loose)
  const [first, second] = tail.from(0)!.map((run) => run.records)
  expect(first!.buffer).toBe(fitting.buffer)
  expect(second!.equals(loose)).toBe(true)
  expect(second!.buffer.byteLength).toBe(200 * KIBIBYTE)
})

test('evicts the oldest entries across all logs', () => {
  const cache = new TailCache({ bytesMax: 100 * KIBIBYTE })
  const [one, other] = [cache.tail(), cache.tail()]
  for (let offset = 0; offset < 20; offset++) {
    one.add(offset, offset + 1, batchIn(64 * KIBIBYTE, 4 * KIBIBYTE, offset))
    other.add(offset, offset + 1, batchIn(64 * KIBIBYTE, 4 * KIBIBYTE, offset))
  }
  expect(cache.bytes).toBeLessThanOrEqual(100 * KIBIBYTE)
  expect([one.startOffset, other.startOffset]).toEqual([9, 8])
  expect(one.from(3)).toBeNull()
  expect(one.from(15)!.map(({ baseOffset }) => baseOffset)).toEqual([15, 16, 17, 18, 19])
})

test('finds the run of every cached offset, also after evictions', () => {
  const tail = new TailCache({ bytesMax: 100 * KIBIBYTE }).tail()
  for (let run = 0; run < 1_500; run++) tail.add(3 * run, 3 * run + 3, Buffer.alloc(100, run))
  const start = tail.startOffset!
  expect([tail.from(start - 1), tail.from(4_500)]).toEqual([null, null])
  for (let offset = start; offset < 4_500; offset++) {
    const run = Math.floor(offset / 3)
    const { baseOffset, nextOffset, records } = tail.from(offset, 0)![0]!
    expect([baseOffset, nextOffset, records.length, records[99]]).toEqual([3 * run, 3 * run + 3, 100, run % 256])
  }
})

test('returns enough runs for a read that skips most of the first one, and no more', () => {
  const tail = new TailCache({ bytesMax: 100 * KIBIBYTE }).tail()
  for (let offset = 0; offset < 20; offset++) tail.add(offset, offset + 1, Buffer.alloc(100))
  expect(tail.from(5, 250)!.map(({ baseOffset }) => baseOffset)).toEqual([5, 6, 7, 8])
})

test('clearing a tail frees its memory, and its stale queue entries evict nothing', () => {
  const cache = new TailCache({ bytesMax: 100 * KIBIBYTE })
  const [cleared, other] = [cache.tail(), cache.tail()]
  for (let offset = 0; offset < 10; offset++) cleared.add(offset, offset + 1, batchIn(64 * KIBIBYTE, 4 * KIBIBYTE, 1))
  cleared.clear()
  expect([cache.bytes, cleared.startOffset]).toEqual([0, null])
  for (let offset = 0; offset < 20; offset++) other.add(offset, offset + 1, batchIn(64 * KIBIBYTE, 4 * KIBIBYTE, 2))
  expect(other.startOffset).toBe(0)
})

test('evicted records can be garbage collected', async () => {
  const tail = new TailCache({ bytesMax: 100 * KIBIBYTE }).tail()
  const old = new WeakRef(batchIn(100 * KIBIBYTE, 99 * KIBIBYTE, 1))
  tail.add(0, 1, old.deref()!)
  tail.add(1, 2, batchIn(100 * KIBIBYTE, 99 * KIBIBYTE, 2))
  await new Promise((resolve) => {
    setImmediate(resolve)
  })
  collect()
  expect(tail.startOffset).toBe(1)
  expect(old.deref()).toBeUndefined()
})

test('an old run is evicted although retention keeps the cache from filling', () => {
  const cache = new TailCache({ bytesMax: 100 * KIBIBYTE })
  const [idle, busy] = [cache.tail(), cache.tail()]
  idle.add(0, 1, Buffer.alloc(100))
  for (let offset = 0; offset < 100; offset++) {
    busy.add(offset, offset + 1, Buffer.alloc(KIBIBYTE))
    busy.evictBelow(offset)
  }
  expect([idle.startOffset, busy.startOffset]).toEqual([null, 99])
})
