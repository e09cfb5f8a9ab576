import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { offset as offsetOf } from '@kavka/protocol'
import { TailCache } from './tail-cache.ts'
import type { LogTail } from './tail-cache.ts'
import { readFromTail } from './tail-read.ts'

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
  expect(pinnedBytes(records)).toBe(4 * KIBIBYTE * KIBIBYTE)
})

test.each([1, 200, 599])('a batch of %i KiB stays intact when its frame is reused', (kibibytes) => {
  const tail = new TailCache({ bytesMax: 600 * KIBIBYTE }).tail()
  const batch = Buffer.alloc(kibibytes * KIBIBYTE, 1)
  tail.add(0, 1, batch)
  batch.fill(2)
  expect(tail.from(0)![0]!.records.equals(Buffer.alloc(batch.length, 1))).toBe(true)
})

test('a batch that exceeds the cache is not cached', () => {
  const tail = new TailCache({ bytesMax: 600 * KIBIBYTE }).tail()
  tail.add(0, 1, Buffer.alloc(600 * KIBIBYTE + 1))
  expect(tail.from(0)).toBeNull()
})

test('evicts the oldest entries across all logs', () => {
  const cache = new TailCache({ bytesMax: 100 * KIBIBYTE })
  const [one, other] = [cache.tail(), cache.tail()]
  for (let offset = 0; offset < 20; offset++) {
    one.add(offset, offset + 1, batchIn(64 * KIBIBYTE, 4 * KIBIBYTE, offset))
    other.add(offset, offset + 1, batchIn(64 * KIBIBYTE, 4 * KIBIBYTE, offset))
  }
  expect(cache.bytes).toBeLessThanOrEqual(100 * KIBIBYTE)
  expect([one.startOffset, other.startOffset]).toEqual([9, 9])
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
  tail.add(0, 1, batchIn(100 * KIBIBYTE, 99 * KIBIBYTE, 1))
  const old = new WeakRef(tail.from(0)![0]!.records)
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

/** Appends one batch of 10 KiB per offset, and returns the memory that they were stored in. */
function fill(tail: LogTail, from: number, to: number): Set<ArrayBufferLike> {
  const buffers = new Set<ArrayBufferLike>()
  for (let offset = from; offset < to; offset++) {
    tail.add(offset, offset + 1, Buffer.alloc(10 * KIBIBYTE, offset))
    buffers.add(tail.from(offset)![0]!.records.buffer)
  }
  return buffers
}

function readAll(tail: LogTail, from = 0, mayLend = true) {
  const request = {
    startOffset: offsetOf(from),
    endOffsetMax: offsetOf(1_000),
    bytesMax: 1e9,
    minimum: 'none',
  } as const
  const read = readFromTail(tail.from(from)!, request, mayLend)
  if (read.kind !== 'read') throw new Error(read.kind)
  return read
}

test('steady traffic reuses the same few slabs', () => {
  expect(fill(new TailCache({ bytesMax: 100 * KIBIBYTE }).tail(), 0, 1_000).size).toBeLessThanOrEqual(6)
})

test.each([
  ['eviction', (): void => {}],
  ['truncation', (tail: LogTail): void => tail.clear()],
  ['retention', (tail: LogTail): void => tail.evictBelow(5)],
])('a read stays intact through %s until its reader releases it, and blocks no append', (_, remove) => {
  const tail = new TailCache({ bytesMax: 100 * KIBIBYTE, overwritesReleased: true }).tail()
  fill(tail, 0, 5)
  const [read, other] = [readAll(tail), readAll(tail)]
  other.memory!.giveBack()
  remove(tail)
  expect(fill(tail, 5, 200).size).toBeLessThanOrEqual(7)
  const contents = (): number[][] => read.records.map((records) => [...new Set(records)])
  expect(contents()).toEqual([[0], [1], [2], [3], [4]])
  read.memory!.giveBack()
  expect(contents()).toEqual(Array.from({ length: 5 }, () => [0xdd]))
  expect(() => read.memory!.giveBack()).toThrow('only once')
})

test('an idle cache frees its slabs, except those of an unfinished read, and then works again', () => {
  const cache = new TailCache({ bytesMax: 100 * KIBIBYTE })
  const tail = cache.tail()
  fill(tail, 0, 2)
  const read = readAll(tail)
  const later = fill(tail, 2, 6)
  cache.freeIfIdle()
  expect(tail.startOffset).toBe(0)
  cache.freeIfIdle()
  expect([tail.startOffset, cache.bytes]).toEqual([null, 0])
  expect([...later].map(({ byteLength }) => byteLength)).toEqual([0, 0])
  fill(tail, 6, 8)
  expect(read.records.map((records) => [...new Set(records)])).toEqual([[0], [1]])
  expect(tail.from(6)!.map(({ records }) => [...new Set(records)])).toEqual([[6], [7]])
})

test.each([1, 3, 6])(
  'stalled readers of %i batches hold at most twice the cache, and later readers get copies',
  (count) => {
    const cache = new TailCache({ bytesMax: 100 * KIBIBYTE, overwritesReleased: true })
    const tail = cache.tail()
    const slabs = new Set<ArrayBufferLike>()
    const reads = Array.from({ length: 20 }, (_, index) => {
      const end = 10 * (index + 1)
      for (const slab of fill(tail, end - 10, end)) slabs.add(slab)
      return readAll(tail, end - count, cache.slabs.mayLend)
    })
    expect(pinnedBytes([...slabs].map((slab) => Buffer.from(slab)))).toBeLessThanOrEqual(325 * KIBIBYTE)
    expect(reads.map(({ records }) => [...new Set(Buffer.concat(records))])).toEqual(
      reads.map((_, index) => Array.from({ length: count }, (__, at) => 10 * (index + 1) - count + at)),
    )
    for (const { memory } of reads) memory!.giveBack()
    fill(tail, 200, 203)
    expect(cache.slabs.mayLend).toBe(true)
  },
)
