import { emptyImage } from '@kavka/controller'
import { silentLogger } from '@kavka/kernel'
import { nodeId } from '@kavka/protocol'
import { withFullDiskPause } from './full-disk-pause.ts'

const GIB = 2 ** 30
const free = { waitMs: () => 0, take: () => false }

test.each([
  ['a new replica pauses before its disk is full', [2], GIB / 2, true],
  ['a new replica continues while its disk has room', [2], 2 * GIB, false],
  ['an existing replica always catches up', [], GIB / 2, false],
])('%s', (_, addingReplicas, freeBytes, isPaused) => {
  const byName = new Map([['orders', { id: 'id', partitions: [{ addingReplicas }] }]])
  const image = { ...emptyImage, topics: { byName } } as never
  const logs = {
    get: () => ({ directory: '/data/orders-0' }) as never,
    spaceOf: () => ({ totalBytes: 100 * GIB, freeBytes }),
  }
  const { follower, pausedCount } = withFullDiskPause({ leader: free, follower: free }, { image }, logs, silentLogger)
  const partition = { topicPartition: { topic: 'orders', partition: 0 }, isr: [nodeId(1)] }
  expect(follower.waitMs(partition, nodeId(2)) > 0).toBe(isPaused)
  expect(pausedCount()).toBe(Number(isPaused))
  byName.clear()
  expect(pausedCount()).toBe(0)
})
