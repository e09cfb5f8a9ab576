import { ApiKey, ConfigResourceType, ErrorCode, placementIntent, placementRequest } from '@kavka/protocol'
import type { PlacementCommand, PlacementIntent, PlacementStep } from '@kavka/protocol'
import { TestCluster, testUuid } from '../../testing/test-cluster.ts'
import { replayBatch } from '../delta.ts'
import { clusterOverrides, topicOverrides } from '../effective-configs.ts'
import { emptyImage } from '../image.ts'
import { emptyIndexedImage } from '../partition-index.ts'
import { decodePartRecord, encodePartRecord, isEmptyPart, partRecords } from '../part-records.ts'
import { preferredElections } from '../partitions/maintenance.ts'
import { modeOf } from '../placement-part.ts'
import { minIsrCap } from '../started-moves.ts'
import { settingsForReplicationFactor } from './complete-operation.ts'
import { placementRunnerOf } from './placement-command.ts'

interface Response {
  readonly errorCode: number
  readonly errorMessage: string | null
}

let cluster: TestCluster

beforeEach(() => {
  cluster = new TestCluster().start(1, 2, 3, 4)
})

function send(command: PlacementCommand, principal = 'User:ANONYMOUS'): Response {
  cluster.principal = principal
  return cluster.request(ApiKey.AlterPlacement, 0, placementRequest(command))
}

function start(intent: Parameters<typeof placementIntent>[0], principal?: string): Response {
  return send({ kind: 'start', intent: placementIntent(intent), throttleBytesPerSecond: 0 }, principal)
}

function runner(): string {
  return `Node:${placementRunnerOf(cluster.image)}`
}

function step(fields: Partial<PlacementStep> = {}, principal = runner()): Response {
  const empty = { start: [], abort: [], diskMovesDone: 0, diskBytesDone: 0 }
  return send({ kind: 'step', operationId: cluster.image.placement.operation!.id, ...empty, ...fields }, principal)
}

function move(topic: string, to: number[], from = cluster.partition(topic).replicas as readonly number[]): void {
  step({ start: [{ topicId: cluster.topic(topic).id, partition: 0, from, to, bytes: 100 }] })
}

function complete(): Response {
  const { id, brokers } = cluster.image.placement.operation!
  return send({ kind: 'complete', operationId: id, brokers }, runner())
}

function reassign(name: string, replicas: number[]): Response {
  cluster.principal = 'User:ANONYMOUS'
  const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }]
  const request = { topics, allowReplicationFactorChange: true }
  return cluster.request<{ responses: { partitions: Response[] }[] }>(ApiKey.AlterPartitionReassignments, 1, request)
    .responses[0]!.partitions[0]!
}

function maintenance(broker: number, isOn: boolean, isForced = false): Response {
  return send({ kind: 'maintenance', broker, isOn, isForced })
}

test('a completed move is counted and its preferred leader is elected', () => {
  cluster.createTopic('a', [[1, 2]])
  start({ type: 'rebalance' })
  move('a', [3, 1])
  cluster.alterIsr('a', [1, 2, 3])
  step()
  expect(cluster.partition('a')).toMatchObject({ replicas: [3, 1], leader: 3 })
  expect(complete().errorCode).toBe(ErrorCode.NONE)
  expect(cluster.image.placement.operation).toMatchObject({ state: 'completed', movesDone: 1, bytesDone: 100 })
  send({ kind: 'forget', operationId: cluster.image.placement.operation!.id }, runner())
  expect(isEmptyPart(cluster.image, 'placement')).toBe(true)
})

test("cancelling reverts the operation's moves and leaves a user's reassignments alone", () => {
  for (const name of ['own', 'earlier', 'replaced', 'changed']) cluster.createTopic(name, [[1, 2]])
  reassign('earlier', [1, 4])
  start({ type: 'rebalance' })
  for (const name of ['own', 'earlier', 'replaced']) move(name, [1, 3])
  move('changed', [1, 3], [2, 1])
  reassign('replaced', [1, 4])
  send({ kind: 'cancel' })
  const adding = ['own', 'earlier', 'replaced', 'changed'].map((name) => cluster.partition(name).addingReplicas)
  expect(adding).toEqual([[], [4], [4], []])
  expect([cluster.image.placement.operation!.state, cluster.image.placement.moves.size]).toEqual(['cancelled', 0])
  expect(step().errorMessage).toBe('The operation has changed.')
})

test('a repeated request joins the operation, another one is refused, and an automatic one gives way', () => {
  start({ type: 'rebalance' }, runner())
  expect(start({ type: 'decommission', brokers: [4] }).errorCode).toBe(ErrorCode.NONE)
  const { id } = cluster.image.placement.operation!
  start({ type: 'decommission', brokers: [3] })
  expect(cluster.image.placement.operation).toMatchObject({ id, brokers: [3, 4], isAutomatic: false })
  expect(start({ type: 'rebalance' }).errorCode).toBe(ErrorCode.REASSIGNMENT_IN_PROGRESS)
  expect(start({ type: 'decommission', brokers: [1, 2] }).errorMessage).toContain('last broker')
})

test.each([
  { type: 'drain' as const, brokers: [2] },
  { type: 'decommission' as const, brokers: [2] },
  { type: 'replication-factor' as const, topics: ['a'], replicationFactor: 1 },
])('a $type does not complete before its goal is reached, and names the partition', (intent) => {
  cluster.createTopic('a', [[1, 2]])
  cluster.setConfig(ConfigResourceType.BROKER, '2', 'cordoned.log.dirs', '*')
  start(intent)
  expect(complete().errorMessage).toContain('a-0')
  move('a', [1])
  cluster.reportVerified(1, 'a')
  step()
  expect(complete().errorCode).toBe(ErrorCode.NONE)
})

test('only the runner may send steps, and malformed commands are rejected', () => {
  start({ type: 'rebalance' })
  const malformed = { ...placementIntent({ type: 'drain' }), brokers: 'all' } as unknown as PlacementIntent
  const codes = [step({}, 'User:alice'), step({}, 'Node:2'), start(malformed), send({} as never)]
  expect(codes.map(({ errorCode }) => errorCode)).toEqual(Array(4).fill(ErrorCode.INVALID_REQUEST))
})

test('commands need Alter on the cluster', () => {
  const authorizer = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' }
  cluster = new TestCluster({ properties: authorizer }).start(1)
  expect(start({ type: 'rebalance' }, 'User:alice').errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
})

test('changing the replication factor of all topics also needs AlterConfigs on the cluster', () => {
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
  }
  cluster = new TestCluster({ properties }).start(1)
  const [ALTER, ALTER_CONFIGS] = [7, 11]
  const allow = (operation: number): void => {
    const resource = { resourceType: 4, resourceName: 'kafka-cluster', resourcePatternType: 3 }
    const creations = [{ ...resource, principal: 'User:alice', host: '*', operation, permissionType: 3 }]
    cluster.principal = 'User:admin'
    cluster.request(ApiKey.CreateAcls, 3, { creations })
  }
  const forAll = { type: 'replication-factor', replicationFactor: 1, topics: null } as const
  allow(ALTER)
  expect(start(forAll, 'User:alice').errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
  expect(start({ type: 'rebalance' }, 'User:alice').errorCode).toBe(ErrorCode.NONE)
  send({ kind: 'cancel' }, 'User:alice')
  allow(ALTER_CONFIGS)
  expect(start(forAll, 'User:alice').errorCode).toBe(ErrorCode.NONE)
})

test('nothing is written while a node cannot read it', () => {
  cluster.registerController(9, 'kavka.metadata.placement')
  expect([start({ type: 'rebalance' }), maintenance(1, true)].map(({ errorCode }) => errorCode)).toEqual(
    Array(2).fill(ErrorCode.UNSUPPORTED_VERSION),
  )
})

test('a decommissioned broker gets no replicas, and registers again only with new disks or after a recommission', () => {
  cluster.createTopic('a', [[4, 1]])
  cluster.createTopic('b', [[1]])
  start({ type: 'decommission', brokers: [3, 4] })
  expect(reassign('b', [4]).errorMessage).toContain('being decommissioned')
  expect(complete().errorMessage).toBe('Broker 4 still has replicas, such as a-0.')
  move('a', [1])
  cluster.reportVerified(1, 'a')
  step()
  complete()
  expect([...cluster.image.brokers.keys()]).toEqual([1, 2])
  expect(cluster.register(4).errorCode).toBe(ErrorCode.POLICY_VIOLATION)
  expect(cluster.register(4, { logDirs: [testUuid(44)] }).errorCode).toBe(ErrorCode.NONE)
  send({ kind: 'recommission', brokers: [3] })
  expect([cluster.register(3).errorCode, cluster.image.placement.modes.size]).toEqual([ErrorCode.NONE, 0])
})

test('recommissioning the last broker of a decommission cancels it', () => {
  cluster.createTopic('a', [[4]])
  start({ type: 'decommission', brokers: [3, 4] })
  move('a', [1])
  send({ kind: 'recommission', brokers: [3] })
  expect(cluster.image.placement.operation).toMatchObject({ state: 'running', brokers: [4] })
  send({ kind: 'recommission', brokers: [4] })
  expect([cluster.image.placement.operation!.state, cluster.partition('a').replicas]).toEqual(['cancelled', [4]])
  expect(modeOf(cluster.image, 4)).toBeNull()
})

test('a broker in maintenance leads only where no other replica can', () => {
  cluster.createTopic('a', [[1, 2, 3]], { 'min.insync.replicas': '2' })
  maintenance(1, true)
  expect(cluster.partition('a')).toMatchObject({ leader: 2, isr: [1, 2, 3] })
  expect([preferredElections(cluster.context, () => true), placementRunnerOf(cluster.image)]).toEqual([[], 2])
  expect(maintenance(2, true).errorMessage).toContain('1 partition(s) offline or under min ISR, such as a-0')
  cluster.fence(2)
  cluster.fence(3)
  expect(cluster.partition('a').leader).toBe(1)
  cluster.start(3)
  expect([cluster.alterIsr('a', [1, 3]), cluster.partition('a').leader]).toEqual([ErrorCode.NONE, 3])
  maintenance(1, false)
  expect(cluster.partition('a').leader).toBe(1)
})

test('replicas that are still being copied do not raise the min ISR, and so leave no stale eligible replica', () => {
  for (const name of ['own', 'foreign']) cluster.createTopic(name, [[1]], { 'min.insync.replicas': '2' })
  start({ type: 'replication-factor', replicationFactor: 3 })
  move('own', [1, 2, 3])
  reassign('foreign', [1, 2, 3])
  const capOf = (name: string): number => minIsrCap(cluster.image, cluster.topic(name).id, cluster.partition(name))
  expect([capOf('own'), capOf('foreign')]).toEqual([1, Infinity])
  for (const name of ['own', 'foreign']) for (const isr of [[1, 2], [1]]) cluster.alterIsr(name, isr)
  expect([cluster.partition('own').elr, cluster.partition('foreign').elr]).toEqual([[], [2]])
})

test('changing all topics ends with defaults for new topics, once that is safe', () => {
  cluster.createTopic('__transaction_state', [[1, 2, 3]], { 'min.insync.replicas': '1' })
  cluster.createTopic('lax', [[1, 2, 3]], { 'min.insync.replicas': '1' })
  start({ type: 'replication-factor', replicationFactor: 3 })
  cluster.alterIsr('__transaction_state', [1])
  expect(complete().errorMessage).toContain('would put __transaction_state-0 under min ISR')
  cluster.alterIsr('__transaction_state', [1, 2])
  complete()
  const { image } = cluster
  const overrides = [
    clusterOverrides(image),
    topicOverrides(image, '__transaction_state'),
    topicOverrides(image, 'lax'),
  ]
  expect(overrides.map((configs) => configs.get('min.insync.replicas'))).toEqual(['2', '2', '1'])
  const create = (name: string): number => {
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] }]
    cluster.request(ApiKey.CreateTopics, 7, { topics })
    return cluster.partition(name).replicas.length
  }
  expect(create('new')).toBe(3)
  cluster.setConfig(ConfigResourceType.BROKER, '', 'kavka.default.replication.factor', '2')
  expect(create('newer')).toBe(2)
})

test("changing all topics stores the min ISR even if it equals the controller's own setting", () => {
  const settings = { config: { ...cluster.context.settings.config, minInsyncReplicas: 2 } }
  expect(settingsForReplicationFactor(emptyImage, settings, 3)).toContainEqual({
    topic: null,
    name: 'min.insync.replicas',
    value: '2',
  })
})

test('the state survives a snapshot', () => {
  cluster.createTopic('a', [[1, 2]])
  maintenance(2, true)
  start({ type: 'replication-factor', topics: ['a'], replicationFactor: 3 })
  move('a', [1, 2, 3])
  const records = [...partRecords(cluster.image)].map((record) => decodePartRecord(encodePartRecord(record)))
  const { placement } = replayBatch(emptyIndexedImage, records, 0, 0)
  expect(placement).toEqual(cluster.image.placement)
  expect([placement.moves.size, placement.modes.size]).toEqual([1, 1])
})
