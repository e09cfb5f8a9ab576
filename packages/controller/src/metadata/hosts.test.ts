import { seededRandom } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { TestCluster, testUuid } from '../testing/test-cluster.ts'
import { hostCount } from './hosts.ts'
import { placed, problemOfReplicas } from './partitions/replica-assignment.ts'
import { placeReplicas } from '@kavka/placement'

const hostOfId = (id: number): number => id % 1000

function clusterOf(...ids: readonly number[]): TestCluster {
  const cluster = new TestCluster()
  for (const id of ids) {
    cluster.register(id, id < 1000 ? {} : { host: hostOfId(id) })
    cluster.heartbeat(id)
  }
  return cluster
}

test.each([[[null, null, null, null]], [['a', 'a', 'b', 'b']]])(
  'replicas never share a host, and all brokers get the same load (racks %j)',
  (racks) => {
    const brokers = racks.flatMap((rack, host) =>
      [0, 1000, 2000].map((offset) => ({ id: (host + offset) as NodeId, rack, host, active: true })),
    )
    const result = placeReplicas(brokers, { partitionCount: 24, replicationFactor: 3 }, seededRandom(1))
    const partitions = result.ok ? result.value : []
    for (const replicas of partitions) expect(new Set(replicas.map(hostOfId)).size).toBe(3)
    for (const { id } of brokers) {
      expect(partitions.filter(([leader]) => leader === id)).toHaveLength(2)
      expect(partitions.filter((replicas) => replicas.includes(id))).toHaveLength(6)
    }
  },
)

test('a fenced broker gets no replica while its host has an active broker', () => {
  const cluster = clusterOf(1, 1001)
  cluster.fence(1)
  expect(placed(cluster.context, { partitionCount: 2, replicationFactor: 1 })).toMatchObject({
    value: [[1001], [1001]],
  })
})

test('the replication factor cannot exceed the number of hosts', () => {
  const cluster = clusterOf(1, 1001, 2, 1002)
  expect(hostCount(cluster.image)).toBe(2)
  expect(placed(cluster.context, { partitionCount: 1, replicationFactor: 3 })).toMatchObject({
    error: {
      errorCode: ErrorCode.INVALID_REPLICATION_FACTOR,
      errorMessage: expect.stringContaining('the 4 brokers run on only 2 host(s)'),
    },
  })
})

test('a manual assignment may not add a second replica to a host', () => {
  const { image } = clusterOf(1, 1001, 2)
  expect(problemOfReplicas(image, [1, 2, 1001], [1, 2])).toContain('brokers 1001 and 1, which run on the same host')
  expect(problemOfReplicas(image, [1001, 2], [1, 2])).toBeNull()
  expect(problemOfReplicas(image, [1001, 1], [1, 1001])).toBeNull()
})

test('a derived ID does not replace a stopped broker of another host', () => {
  const cluster = new TestCluster().start(1001)
  cluster.fence(1001)
  cluster.nowMs += 60_000
  const other = cluster.register(1001, { host: 1, logDirs: [testUuid(7)] })
  expect(other.errorCode).toBe(ErrorCode.DUPLICATE_BROKER_REGISTRATION)
  expect(cluster.register(1001, { host: 1 }).errorCode).toBe(ErrorCode.NONE)
})
