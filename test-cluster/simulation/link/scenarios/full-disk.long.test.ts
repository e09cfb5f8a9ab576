/** Scripted scenarios in which the disks report little free space. */
import { MemoryFileSystem } from '@kavka/testkit'
import { Position } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'

/** Too little for a copy, but the log directory is not full yet. */
const NEARLY_FULL_BYTES = 40 * 2 ** 20

function reportFreeBytes(usableBytes: number, disk = MemoryFileSystem.prototype) {
  return jest.spyOn(disk, 'space').mockReturnValue({ totalBytes: 2 ** 30, usableBytes })
}

afterEach(() => jest.restoreAllMocks())

test.each([
  ['nearly full', NEARLY_FULL_BYTES],
  ['full', 100_000],
])("a copy on a %s disk appends nothing, but reports its lag and follows the source's deletions", (_, freeBytes) =>
  withLinkedOrders(5, async (source, target) => {
    const full = reportFreeBytes(freeBytes, target.cluster.machine(target.leaderOf('orders')).disk)
    await target.sleep(SYNC_MS)
    await source.produce('orders', 2)
    await source.trim('orders', 3)
    await target.sleep(SYNC_MS)
    expect(await target.offsetAt('orders', Position.earliest)).toBe(3)
    const { progress } = (await target.partitionStatus('orders'))!
    expect(progress).toMatchObject({ endOffset: 5, lagRecords: 2 })
    expect(progress!.problem).toContain('is nearly full')
    full.mockRestore()
    await target.untilEqual(source, 'orders')
  }),
)

test("a copy waits while a follower's disk is nearly full", () =>
  withTwoClusters({ target: { nodeCount: 2 } }, async (source, target) => {
    await source.fill('orders', 1, { 'segment.bytes': `${2 ** 22}` })
    await target.follow(source, 'orders', { replicationFactor: 2 })
    const follower = target.cluster.nodeIds.find((id) => id !== target.leaderOf('orders'))!
    const full = reportFreeBytes(NEARLY_FULL_BYTES, target.cluster.machine(follower).disk)
    await target.sleep(SYNC_MS)
    await source.produce('orders', 2, { valueBytes: 600_000 })
    await target.sleep(SYNC_MS)
    await source.produce('orders', 1)
    await target.sleep(SYNC_MS)
    const problem = expect.stringContaining(`of broker ${follower} is nearly full`)
    expect((await target.partitionStatus('orders'))!.progress).toMatchObject({ lagRecords: 1, problem })
    full.mockRestore()
    await target.untilCopied(source, 'orders')
  }))

test('a reversal is refused until there is room to set the diverged records aside', () =>
  withLinkedOrders(1, async (original, standby) => {
    await standby.link('failover')
    await original.produce('orders', 1)
    const full = reportFreeBytes(500)
    await original.sleep(SYNC_MS)
    await expect(original.link('reverse', { from: standby })).rejects.toThrow(/diverged records of orders-0 aside/)
    full.mockRestore()
    await original.sleep(SYNC_MS)
    expect((await original.link('reverse', { from: standby })).partitions).toMatchObject([{ offset: 1, records: 1 }])
  }))

test('a reversal counts the size of the diverged records, however small the others are', () =>
  withTwoClusters({}, async (original, standby) => {
    await original.fill('orders', 20, { 'segment.bytes': `${2 ** 20}` })
    await standby.follow(original, 'orders')
    await standby.link('failover')
    await original.produce('orders', 1, { valueBytes: 50_000 })
    const reverseWith = async (freeBytes: number) => {
      reportFreeBytes(freeBytes)
      await original.sleep(SYNC_MS)
      return original.link('reverse', { from: standby, validateOnly: true })
    }
    await expect(reverseWith(45_000)).rejects.toThrow(/diverged records of orders-0 aside/)
    expect((await reverseWith(55_000)).partitions).toMatchObject([{ offset: 20, records: 1 }])
  }))
