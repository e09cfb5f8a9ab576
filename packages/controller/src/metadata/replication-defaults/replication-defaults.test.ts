import { ApiKey, ConfigResourceType, ErrorCode, placementIntent, placementRequest } from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'
import { minInsyncReplicas, topicOverrides } from '../effective-configs.ts'
import { replicationUpkeepRecords, ReplicationUpkeepCheck } from './upkeep.ts'
import { awaitsReplicas, wantedReplicas } from './wanted-replicas.ts'

const THREE_VOTERS = { 'controller.quorum.voters': '100@a:9093,101@b:9093,102@c:9093' }

let cluster: TestCluster

function begin(brokers: readonly number[], properties: Record<string, string> = {}): void {
  cluster = new TestCluster({ properties, isMinIsrUnset: !('min.insync.replicas' in properties) }).start(...brokers)
}

function tend(): void {
  const check = new ReplicationUpkeepCheck()
  for (let pass = 0; check.isDue(cluster.context); pass++) {
    expect(pass).toBeLessThan(5)
    cluster.commit(replicationUpkeepRecords(cluster.context))
  }
}

function create(name: string, replicationFactor = -1): number {
  const topics = [{ name, numPartitions: 1, replicationFactor, assignments: [], configs: [] }]
  return cluster.request<{ topics: { errorCode: number }[] }>(ApiKey.CreateTopics, 7, { topics }).topics[0]!.errorCode
}

function reassign(name: string, replicas: readonly number[]): void {
  const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }]
  cluster.request(ApiKey.AlterPartitionReassignments, 1, { topics, allowReplicationFactorChange: true })
}

const minIsrOf = (name: string): number => minInsyncReplicas(cluster.image, cluster.settings, name)
const wantedOf = (name: string) => wantedReplicas(cluster.image, cluster.settings.config, cluster.topic(name))

test('three combined nodes start with three replicas and a minimum of two, also while one is down', () => {
  begin([1, 2, 3], THREE_VOTERS)
  cluster.fence(3)
  create('orders')
  create('pair', 2)
  expect(cluster.partition('orders').replicas).toHaveLength(3)
  expect([minIsrOf('orders'), minIsrOf('pair'), wantedOf('orders')]).toEqual([2, 1, null])
})

test('only a default factor adapts to a small cluster, and it is remembered until it is reached', () => {
  begin([1])
  expect([create('orders'), create('single', 1), create('three', 3)]).toEqual([
    ErrorCode.NONE,
    ErrorCode.NONE,
    ErrorCode.INVALID_REPLICATION_FACTOR,
  ])
  cluster.start(2, 3)
  tend()
  expect([wantedOf('orders'), wantedOf('single')]).toEqual([3, null])
  reassign('orders', [1, 2, 3])
  cluster.alterIsr('orders', [1, 2, 3])
  tend()
  expect(wantedOf('orders')).toBeNull()
})

test('a topic awaits replicas until it has them and the default minimum, unless its factor was named', () => {
  const awaits = (name: string) => awaitsReplicas(cluster.image, cluster.settings.config, cluster.topic(name))
  begin([1, 2], THREE_VOTERS)
  create('orders')
  create('pair', 2)
  expect([awaits('orders'), awaits('pair')]).toEqual([true, false])
  cluster.start(3)
  reassign('orders', [1, 2, 3])
  expect(awaits('orders')).toBe(true)
  cluster.alterIsr('orders', [1, 2, 3])
  expect([awaits('orders'), minIsrOf('orders')]).toEqual([true, 1])
  tend()
  expect([awaits('orders'), minIsrOf('orders')]).toEqual([false, 2])
})

test('a factor that a user names ends the growth', () => {
  begin([1])
  create('orders')
  cluster.start(2, 3)
  const intent = placementIntent({ type: 'replication-factor', topics: ['orders'], replicationFactor: 2 })
  cluster.request(ApiKey.AlterPlacement, 0, placementRequest({ kind: 'start', intent, throttleBytesPerSecond: 0 }))
  cluster.createTopic('_schemas', [[1, 2, 3]])
  reassign('_schemas', [1])
  cluster.createTopic('__consumer_offsets', [[2]])
  tend()
  expect(['orders', '_schemas', '__consumer_offsets'].map(wantedOf)).toEqual([2, 1, 1])
})

test('the schemas topic grows only to kavka.default.replication.factor', () => {
  begin([1], { 'kavka.schema.registry.enable': 'true', 'kavka.default.replication.factor': '2' })
  create('_schemas', 1)
  expect(wantedOf('_schemas')).toBe(2)
})

test('a stored minimum of 1 is raised only when every topic stays writable', () => {
  begin([1, 2, 3])
  cluster.createTopic('single', [[1]])
  cluster.createTopic('pair', [[1, 2]])
  cluster.createTopic('orders', [[1, 2, 3]])
  cluster.alterIsr('orders', [1])
  tend()
  expect(minIsrOf('orders')).toBe(1)
  cluster.alterIsr('orders', [1, 2])
  tend()
  expect([minIsrOf('orders'), minIsrOf('pair'), topicOverrides(cluster.image, 'single').size]).toEqual([2, 1, 0])
})

test.each([[[1]], [[1, 2]]])('a topic on %j has the lower minimum until it has three replicas', (replicas) => {
  begin([1, 2, 3], THREE_VOTERS)
  cluster.createTopic('orders', [replicas])
  reassign('orders', [1, 2, 3])
  tend()
  expect(minIsrOf('orders')).toBe(1)
  cluster.alterIsr('orders', [1, 2, 3])
  tend()
  expect([minIsrOf('orders'), topicOverrides(cluster.image, 'orders').size]).toEqual([2, 0])
})

test.each([
  ['in the file', { 'min.insync.replicas': '1' }, false],
  ['by a low default factor', { 'default.replication.factor': '2' }, false],
  ['at run time', {}, true],
])('a minimum of 1 that was chosen %s stays', (_, properties, isAltered) => {
  begin([1], properties)
  if (isAltered) cluster.setConfig(ConfigResourceType.BROKER, '', 'min.insync.replicas', '1')
  cluster.start(2, 3)
  tend()
  expect(minIsrOf('any')).toBe(1)
})

test("an operator's minimum replaces the lowered one", () => {
  begin([1, 2, 3], THREE_VOTERS)
  create('pair', 2)
  create('strict', 2)
  cluster.setConfig(ConfigResourceType.TOPIC, 'strict', 'min.insync.replicas', '2')
  tend()
  expect([minIsrOf('pair'), minIsrOf('strict')]).toEqual([1, 2])
  cluster.setConfig(ConfigResourceType.BROKER, '', 'min.insync.replicas', '2')
  tend()
  expect(minIsrOf('pair')).toBe(2)
})

test('a deleted topic leaves no state behind', () => {
  begin([1])
  const before = [...cluster.image.configs.keys()]
  create('orders')
  cluster.commit([{ kind: 'remove-topic', topicId: cluster.topic('orders').id }])
  tend()
  expect([...cluster.image.configs.keys()]).toEqual(before)
})
