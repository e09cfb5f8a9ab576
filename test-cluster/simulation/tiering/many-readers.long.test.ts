import type { NodeId } from '@kavka/protocol'
import { offsetsIn, range, TIERED, withTieredCluster } from './tiered-cluster.ts'

const READERS = 100
const CACHE_BYTES = 8 * 2 ** 20
const BATCH_BYTES = 100_000
const BATCHES_PER_BLOCK = 3
const BATCHES_PER_READER = 2 * BATCHES_PER_BLOCK

test('100 readers at different offsets all progress, within kavka.remote.cache.bytes', () => {
  const properties = { 'kavka.remote.cache.bytes': String(CACHE_BYTES) }
  return withTieredCluster({ properties, segmentBytes: (BATCHES_PER_BLOCK + 0.5) * BATCH_BYTES }, async (cluster) => {
    await cluster.createTopic('orders', TIERED)
    await cluster.produce('orders', (READERS + 1) * BATCHES_PER_BLOCK, { valueBytes: BATCH_BYTES })
    await cluster.untilRemote('orders')
    cluster.bucket.faults.latencyMs = 100
    const { memory } = cluster.cluster.node(1 as NodeId)!.tiering!.context
    let usedBytesMax = 0
    const read = async (reader: number): Promise<void> => {
      const start = reader * BATCHES_PER_BLOCK
      for (let offset = start; offset < start + BATCHES_PER_READER;) {
        const offsets = offsetsIn((await cluster.fetch({ orders: offset }, { maxBytes: 1 }))[0]!)
        expect(offsets).toEqual(range(offset, offset + offsets.length))
        offset += offsets.length
        usedBytesMax = Math.max(usedBytesMax, memory.usedBytes)
      }
    }
    const { elapsedMs } = await cluster.timed(Promise.all(range(0, READERS).map(read)))
    expect(usedBytesMax).toBeGreaterThan(CACHE_BYTES / 4)
    expect(usedBytesMax).toBeLessThanOrEqual(CACHE_BYTES)
    expect(elapsedMs).toBeLessThan(10_000)
    // Readers that evicted each other's blocks would download them many times.
    expect(cluster.bucket.bytes.read).toBeLessThan(2 * READERS * BATCHES_PER_READER * BATCH_BYTES)
  })
}, 60_000)
