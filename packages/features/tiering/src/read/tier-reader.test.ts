import type { TierPartition } from '@kavka/controller'
import { LONG_MAX, seededRandom, Signal, success } from '@kavka/kernel'
import { buildBatch, crc32c } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { BatchWorkers } from '@kavka/storage'
import { MemoryObjectStore, VirtualScheduler } from '@kavka/testkit'
import { Bucket } from '../bucket/bucket.ts'
import { encodeChecked } from '../bucket/checked-json.ts'
import { manifestName, newAttempt } from '../bucket/layout.ts'
import { TransferLimits } from '../bucket/transfer-limits.ts'
import { BLOCK_BYTES } from '../manifest/manifest.ts'
import { StoredPartition } from '../manifest/stored-partition.ts'
import type { RecordsRead } from './block-content.ts'
import { DownloadMemory } from './download-memory.ts'
import { PartitionBlocks } from './partition-blocks.ts'
import { TierReader } from './tier-reader.ts'

const BLOCKS = 8

/** Block N has one batch with offset N. The cache holds two blocks. */
async function setUp() {
  const scheduler = new VirtualScheduler()
  const random = seededRandom(1)
  const store = new MemoryObjectStore({}, { scheduler, random })
  const batches = Array.from({ length: BLOCKS }, (_, baseOffset) =>
    buildBatch([{ timestamp: 1, key: null, value: Buffer.alloc(BLOCK_BYTES - 1_000, baseOffset) }], { baseOffset }),
  )
  const blocks = batches.map((one, index) => ({
    endOffset: index + 1,
    sizeBytes: one.length,
    maxTimestampMs: 1,
    crc32c: crc32c(one),
  }))
  const attempt = newAttempt(1, random)
  const chunk = { name: 'chunk', height: 0, startOffset: 0, endOffset: BLOCKS, maxTimestampMs: 1, blocks }
  void store.put('chunk.log', batches)
  void store.put(manifestName(attempt), [encodeChecked({ nodes: [chunk] })])
  await scheduler.advance(1_000)
  const stored = new StoredPartition(new Bucket(() => success(store)), '')
  const lent = new Set<Buffer>()
  const buffers = {
    allocate: (sizeBytes: number) => [...lent.add(Buffer.alloc(sizeBytes))].at(-1)!,
    release: (bytes: Buffer) => expect(lent.delete(bytes.fill(0xdd))).toBe(true),
  }
  const limits = { scheduler, stopped: new Signal(), concurrencyMax: () => 4, bytesPerSecond: () => LONG_MAX }
  const reader = new TierReader({
    stored,
    blocks: new PartitionBlocks(stored, {
      memory: new DownloadMemory(() => 2 * BLOCK_BYTES, scheduler),
      buffers,
      downloads: new TransferLimits(limits),
    }),
    clock: scheduler,
    batchWorkers: {} as BatchWorkers,
    state: () => attempt as TierPartition,
    localStartOffset: () => BLOCKS,
    downloaded: () => {},
  })
  const read = async (offset: number): Promise<RecordsRead> => {
    const range = { startOffset: offset as Offset, endOffsetMax: BLOCKS as Offset, bytesMax: BLOCK_BYTES }
    const outcome = reader.read({ ...range, minimum: 'none' }) as RecordsRead
    await scheduler.advance(100)
    return outcome.isLoading === true ? read(offset) : outcome
  }
  const readFrom = async (first: number): Promise<void> => {
    for (let offset = first; offset < BLOCKS; offset++) {
      const { records, memory } = await read(offset)
      expect(records[0]!.equals(batches[offset]!)).toBe(true)
      memory!.giveBack()
    }
  }
  return { scheduler, batches, lent, reader, read, readFrom }
}

test('only the cached blocks keep their buffers', async () => {
  const { lent, readFrom } = await setUp()
  await readFrom(0)
  expect(lent.size).toBe(2)
})

test('the records of an evicted block stay valid until their reader releases them', async () => {
  const { batches, read, readFrom } = await setUp()
  const { records, memory } = await read(0)
  await readFrom(1)
  expect(records[0]!.equals(batches[0]!)).toBe(true)
  memory!.giveBack()
  expect(records[0]!.equals(batches[0]!)).toBe(false)
})

test('the batches for a repair stay valid after their block is evicted', async () => {
  const { scheduler, batches, reader, readFrom } = await setUp()
  const reading = reader.batchesFrom(0)
  await scheduler.advance(100)
  await readFrom(0)
  const result = await reading
  expect(result.ok && result.value!.equals(batches[0]!)).toBe(true)
})
