/** The workload of the year simulation. It is the same every day, except for the names. */
import { sleep } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import type { AgingCluster } from './aging-cluster.ts'
import { checked } from './checked-client.ts'
import type { Ask } from './checked-client.ts'
import { COMPACTED, EVENTS, Visitor } from './visitor.ts'

const DAY_MS = 86_400_000
const LEAP_MS = 2 * 3_600_000
/** The time in which the work of the overdue timers completes. */
const AFTER_LEAP_MS = 100
const TRANSACTION_ENDS = ['commit', 'abort', 'time-out'] as const
/** This group outlives its members and their topics. */
const LASTING_SHARE_GROUP = 'workers'
const UNREACHED_LIMIT = 1e9
const CLIENT_QUOTAS = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate']

/** All coordinators are on node 1, because their topics are created before node 2 starts. */
export async function setUp(cluster: AgingCluster): Promise<void> {
  await cluster.startNode(1)
  const ask = checked(await cluster.connect(addressOf(0), 1, 'setup'), cluster.clock)
  for (const [keyType, key] of ['group', 'transaction', `group:${ZERO_UUID}:0`].entries())
    await ask('FindCoordinator', 6, { keyType, coordinatorKeys: [key] })
  await cluster.startNode(2)
  await createTopic(ask, EVENTS, 'delete')
  await createTopic(ask, COMPACTED, 'compact')
  await setQuotas(ask, { entityType: 'client-id', entityName: null }, CLIENT_QUOTAS)
  await setQuotas(ask, { entityType: 'ip', entityName: null }, ['connection_creation_rate'])
}

export async function liveDay(cluster: AgingCluster, day: number): Promise<void> {
  const { clock } = cluster
  const endMs = clock.monotonicMs() + DAY_MS
  const connect = async (nodeId: number, clientId: string): Promise<Ask> =>
    checked(await cluster.connect(addressOf(day), nodeId, clientId), clock)
  const admin = await connect(1, nameOf(day, 9))
  if (day > 1) await cleanUpAfter(admin, day - 1)
  await elect(admin, [2, 1])
  await new Visitor(nameOf(day, 8), await connect(2, nameOf(day, 8)), clock).produce(EVENTS)
  await elect(admin, [1, 2])
  await Promise.all(
    TRANSACTION_ENDS.map(async (end, index) => {
      const name = nameOf(day, index)
      const ask = await connect(1, name)
      await createTopic(ask, name, 'delete')
      await setQuotas(ask, { entityType: 'client-id', entityName: name }, CLIENT_QUOTAS)
      await ask('GetTelemetrySubscriptions', 0, { clientInstanceId: ZERO_UUID })
      await visit(new Visitor(name, ask, clock), end, index === 0 ? LASTING_SHARE_GROUP : `share-${name}`)
    }),
  )
  await Promise.all(cluster.nodes.map(({ metrics }) => metrics.text()))
  while (clock.monotonicMs() < endMs) {
    clock.leap(Math.min(LEAP_MS, Math.floor(endMs - clock.monotonicMs())))
    await sleep(clock, AFTER_LEAP_MS)
  }
  cluster.disconnect(addressOf(day))
  for (const { disk } of cluster.nodes) disk.writeBackNames()
}

async function visit(visitor: Visitor, end: (typeof TRANSACTION_ENDS)[number], shareGroup: string): Promise<void> {
  await visitor.produceIdempotently()
  await visitor.transact(end)
  await visitor.openFetchSession()
  await visitor.joinClassicGroup()
  await visitor.joinConsumerGroup()
  await visitor.joinStreamsGroup()
  await visitor.joinShareGroup(shareGroup)
}

/** Deletes the objects that never expire. */
async function cleanUpAfter(ask: Ask, day: number): Promise<void> {
  const names = TRANSACTION_ENDS.map((_, index) => nameOf(day, index))
  await ask('DeleteGroups', 2, { groupsNames: names.slice(1).map((name) => `share-${name}`) })
  await ask('DeleteGroups', 2, { groupsNames: names.map((name) => `streams-${name}`) })
  await ask('DeleteTopics', 5, { topicNames: names, timeoutMs: 10_000 })
  for (const entityName of names) await setQuotas(ask, { entityType: 'client-id', entityName }, CLIENT_QUOTAS, true)
}

async function createTopic(ask: Ask, name: string, cleanupPolicy: string): Promise<void> {
  const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }]
  const configs = [{ name: 'cleanup.policy', value: cleanupPolicy }]
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }]
  await ask('CreateTopics', 7, { topics, timeoutMs: 10_000 })
}

async function setQuotas(
  ask: Ask,
  entity: { readonly entityType: string; readonly entityName: string | null },
  keys: readonly string[],
  remove = false,
): Promise<void> {
  const ops = keys.map((key) => ({ key, value: UNREACHED_LIMIT, remove }))
  await ask('AlterClientQuotas', 1, { entries: [{ entity: [entity], ops }] })
}

/** Starts a new leader epoch of `EVENTS` on the first replica. */
async function elect(ask: Ask, replicas: readonly number[]): Promise<void> {
  const topics = [{ name: EVENTS, partitions: [{ partitionIndex: 0, replicas }] }]
  await ask('AlterPartitionReassignments', 0, { topics, timeoutMs: 10_000 })
  const topicPartitions = [{ topic: EVENTS, partitions: [0] }]
  await ask('ElectLeaders', 2, { electionType: 0, topicPartitions, timeoutMs: 10_000 })
}

/** All names have the same length, so that they do not affect the sizes. */
function nameOf(day: number, index: number): string {
  return `day-${String(day).padStart(5, '0')}-${index}`
}

/** Each day has another client host. */
function addressOf(day: number): number {
  return 10_000 + day
}
