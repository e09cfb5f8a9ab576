import { nodeId } from '@kavka/protocol'
import { TestCluster, testUuid } from '../../testing/test-cluster.ts'
import { fullDiskElections, preferredElections } from './maintenance.ts'

const directoryOf = (id: number) => testUuid(40 + id)

function threeBrokers() {
  const cluster = new TestCluster()
  for (const id of [1, 2, 3]) {
    cluster.register(id, { logDirs: [directoryOf(id)] })
    cluster.heartbeat(id)
  }
  const fill = (...ids: number[]): void => {
    for (const id of ids) cluster.heartbeat(id, { fullLogDirs: [directoryOf(id)] })
    for (const id of ids) cluster.commit(fullDiskElections(cluster.context, nodeId(id)))
  }
  return { cluster, fill }
}

test.each([
  [[1], [1, 2, 3], 2],
  [[1, 2], [1, 2, 3], 3],
  [[1, 2, 3], [1, 2, 3], 1],
  [[1, 2], [1, 2], 1],
  [[2], [1, 2, 3], 1],
])('with full brokers %j and ISR %j, broker %d leads', (full, isr, leader) => {
  const { cluster, fill } = threeBrokers()
  cluster.createTopic('a', [[1, 2, 3]])
  cluster.alterIsr('a', isr)
  fill(...full)
  expect(cluster.partition('a')).toMatchObject({ leader, isr })
})

test('a failover avoids a full broker, unless it is the last in-sync replica', () => {
  const { cluster, fill } = threeBrokers()
  cluster.createTopic('a', [[1, 2, 3]])
  fill(2)
  cluster.fence(1)
  expect(cluster.partition('a').leader).toBe(3)
  cluster.fence(3)
  expect(cluster.partition('a').leader).toBe(2)
})

test('the preferred replica leads again only when it has space', () => {
  const { cluster, fill } = threeBrokers()
  cluster.createTopic('a', [[1, 2, 3]])
  fill(1)
  expect(preferredElections(cluster.context, () => true)).toEqual([])
  cluster.heartbeat(1)
  cluster.commit(preferredElections(cluster.context, () => true))
  expect(cluster.partition('a').leader).toBe(1)
})

test('a new partition starts without its full brokers, unless it has no others', () => {
  const { cluster, fill } = threeBrokers()
  fill(1)
  cluster.createTopic('a', [[1, 2, 3]])
  cluster.createTopic('b', [[1]])
  expect(cluster.partition('a')).toMatchObject({ leader: 2, isr: [2, 3] })
  expect(cluster.partition('b')).toMatchObject({ leader: 1, isr: [1] })
})
