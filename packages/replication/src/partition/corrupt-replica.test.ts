/**
 * A replica with a corrupt log is removed from the ISR, truncated and re-replicated, unless no other replica can lead.
 */
import { directoryOf, LOST_DIRECTORY, ReplicaLogState, UNASSIGNED_DIRECTORY } from '@kavka/controller'
import type { PartitionRegistration } from '@kavka/controller'
import { ErrorCode, nodeId } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import type { LogCorruption, PartitionLog } from '@kavka/storage'
import { VirtualScheduler, topicDefaults } from '@kavka/testkit'
import type { AppendRequest, FetchParameters } from '../api.ts'
import type { Partition } from './partition.ts'
import { ReplicaHealth } from './replica-health.ts'
import { encodeBatch } from '../testing/simulation/model-batch.ts'
import { newPartition, TOPIC, TOPIC_ID } from '../testing/simulation/model-controller.ts'
import { WITHOUT_CACHES } from '../testing/simulation/simulated-disk.ts'
import { TestCluster } from '../testing/simulation/test-cluster.ts'

const orders = { topic: TOPIC, partition: 0 }

async function start(brokers: number, records = 5) {
  const scheduler = new VirtualScheduler()
  const cluster = await TestCluster.open({ brokers, manager: WITHOUT_CACHES }, { scheduler })
  cluster.controller.onChange = () => scheduler.soon(() => cluster.publish())
  cluster.publish()
  for (let value = 1; value <= records; value++) void cluster.broker(1).manager.append(produce(value))
  await scheduler.advance(50)
  return {
    scheduler,
    cluster,
    read: (broker: number, offset: number) => cluster.broker(broker).manager.fetch(fetchAt(offset)),
  }
}

function produce(value: number): AppendRequest {
  return {
    acks: -1,
    timeoutMs: 1000,
    origin: 'client',
    entries: [{ topicPartition: orders, topicId: null, records: encodeBatch(value, 1) }],
  }
}

function fetchAt(fetchOffset: number): FetchParameters {
  const partition = {
    topicPartition: orders,
    topicId: null,
    fetchOffset,
    bytesMax: 2 ** 20,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
  }
  return {
    isolation: 'read_uncommitted',
    followerReads: 'allowed',
    rack: '',
    bytesMin: 1,
    bytesMax: 2 ** 20,
    waitMsMax: 0,
    partitions: [partition],
  }
}

function rot(cluster: TestCluster, broker: number, at: number): void {
  cluster.broker(broker).disk.corruptBatch(0, at)
}

/** Makes the log report corruption until it is truncated. */
function reportCorruption(log: PartitionLog, found: LogCorruption['found']): void {
  const corruption = { found, path: 'x', position: 0, offset: log.logEndOffset, message: 'corrupt' }
  const getter = jest.spyOn(log, 'corruption', 'get').mockReturnValue(corruption)
  const truncate = log.truncateFullyAndStartAt.bind(log)
  log.truncateFullyAndStartAt = (startOffset, reason) => {
    getter.mockImplementation(() => null)
    truncate(startOffset, reason)
  }
}

const registration = (cluster: TestCluster) => cluster.controller.partition(0)
const isLost = (cluster: TestCluster, broker: number): boolean =>
  directoryOf(registration(cluster), nodeId(broker)) === LOST_DIRECTORY

test('a leader that detects corruption fails over, re-replicates and rejoins the ISR without a restart', async () => {
  const { scheduler, cluster, read } = await start(3)
  rot(cluster, 1, 2)
  expect(await read(1, 2)).toMatchObject([{ errorCode: ErrorCode.CORRUPT_MESSAGE }])
  await scheduler.advance(500)
  expect(registration(cluster)).toMatchObject({ leader: 2, leaderEpoch: 1 })
  expect(new Set(registration(cluster).isr)).toEqual(new Set([1, 2, 3]))
  expect(isLost(cluster, 1)).toBe(false)
  expect(cluster.log(1)).toMatchObject({ corruption: null, logEndOffset: 5, highWatermark: 5 })
  expect(
    cluster
      .broker(1)
      .disk.batches(0)
      .map(({ value }) => value),
  ).toEqual([1, 2, 3, 4, 5])
})

test('a leader with incomplete producer state rejects writes while another ISR member can lead', async () => {
  const { scheduler, cluster, read } = await start(3)
  jest.spyOn(cluster.log(1), 'hasProducerGap', 'get').mockReturnValue(true)
  rot(cluster, 1, 2)
  await read(1, 2)
  expect(await cluster.broker(1).manager.append(produce(6))).toMatchObject([
    { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER },
  ])
  await scheduler.advance(500)
  const written = cluster.broker(2).manager.append(produce(6))
  await scheduler.advance(50)
  expect(await written).toMatchObject([{ errorCode: ErrorCode.NONE, baseOffset: 5 }])
})

test('a leader with incomplete producer state accepts writes if it is the only ISR member', async () => {
  const { scheduler, cluster, read } = await start(1)
  jest.spyOn(cluster.log(1), 'hasProducerGap', 'get').mockReturnValue(true)
  rot(cluster, 1, 2)
  await read(1, 2)
  const written = cluster.broker(1).manager.append(produce(6))
  await scheduler.advance(50)
  expect(await written).toMatchObject([{ errorCode: ErrorCode.NONE, baseOffset: 5 }])
})

test('a log found corrupt at startup gives up its leadership and is re-replicated', async () => {
  const scheduler = new VirtualScheduler()
  const cluster = await TestCluster.open({ brokers: 3 }, { scheduler })
  cluster.controller.onChange = () => scheduler.soon(() => cluster.publish())
  const log = cluster.broker(1).logs.getOrCreate(orders, TOPIC_ID, topicDefaults)
  if (!log.ok) throw new Error(log.error.message)
  reportCorruption(log.value, 'at-start')
  cluster.publish()
  await scheduler.advance(500)
  expect(registration(cluster)).toMatchObject({ leader: 2, isr: [2, 3, 1] })
  expect(cluster.broker(1).manager.partition(orders)).toMatchObject({ role: 'follower' })
  expect(log.value.corruption).toBeNull()
})

test.each([3, 8, 30])('a follower empties %d corrupt logs in separate ticks, and rejoins the ISRs', async (count) => {
  const scheduler = new VirtualScheduler()
  const cluster = await TestCluster.open({ brokers: 3, partitions: count, syncDelayMs: 1 }, { scheduler })
  cluster.controller.onChange = () => scheduler.soon(() => cluster.publish())
  const partitions = Array.from({ length: count }, (_, partition) => partition)
  const countsInTick: number[] = []
  let inTick = 0
  for (const partition of partitions) {
    const opened = cluster.broker(3).logs.getOrCreate({ topic: TOPIC, partition }, TOPIC_ID, topicDefaults)
    if (!opened.ok) throw new Error(opened.error.message)
    const log = opened.value
    reportCorruption(log, 'at-start')
    const truncate = log.truncateFullyAndStartAt.bind(log)
    log.truncateFullyAndStartAt = (startOffset, reason) => {
      countsInTick.push(++inTick)
      scheduler.soon(() => (inTick = 0))
      truncate(startOffset, reason)
    }
  }
  cluster.publish()
  await scheduler.advance(500)
  expect(countsInTick).toEqual(partitions.map(() => 1))
  for (const partition of partitions) expect(cluster.controller.partition(partition).isr).toContain(3)
})

test('a follower that detects corruption re-replicates from the same leader in a new epoch', async () => {
  const { scheduler, cluster, read } = await start(3)
  rot(cluster, 3, 0)
  expect(await read(3, 0)).toMatchObject([{ errorCode: ErrorCode.CORRUPT_MESSAGE }])
  await scheduler.advance(500)
  expect(registration(cluster)).toMatchObject({ leader: 1, leaderEpoch: 1 })
  expect(registration(cluster).isr).toContain(3)
  expect(cluster.log(3)).toMatchObject({ corruption: null, logEndOffset: 5 })
})

test.each([
  ['at-start', 5],
  ['missing-tail', 3],
] as const)('after a divergence at offset 3, a follower with %s corruption ends at %d', async (found, endOffset) => {
  const { cluster } = await start(2)
  reportCorruption(cluster.log(2), found)
  const follower = cluster.broker(2).manager.partition(orders) as Partition
  follower.applyLeaderFrame({
    topicId: TOPIC_ID,
    partition: 0,
    leaderEpoch: follower.leaderEpoch,
    errorCode: ErrorCode.NONE,
    baseOffset: 5,
    highWatermark: 3,
    logStartOffset: 0,
    logEndOffset: 5,
    divergingEpoch: { epoch: 0, endOffset: 3 },
    records: [],
  })
  expect(cluster.log(2).logEndOffset).toBe(endOffset)
})

test('a corrupt leader without a successor keeps leading until another replica joins the ISR', async () => {
  const { scheduler, cluster, read } = await start(2)
  cluster.controller.fence(nodeId(2))
  rot(cluster, 1, 2)
  expect(await read(1, 2)).toMatchObject([{ errorCode: ErrorCode.CORRUPT_MESSAGE }])
  await scheduler.advance(500)
  expect(registration(cluster)).toMatchObject({ leader: 1, isr: [1] })
  expect(await read(1, 3)).toMatchObject([{ errorCode: ErrorCode.NONE }])
  const appended = cluster.broker(1).manager.append(produce(6))
  await scheduler.advance(50)
  expect(await appended).toMatchObject([{ errorCode: ErrorCode.NONE, baseOffset: 5 }])
  cluster.controller.unfence(nodeId(2))
  await scheduler.advance(1000)
  expect(registration(cluster)).toMatchObject({ leader: 2 })
  expect(cluster.log(1)).toMatchObject({ corruption: null, logEndOffset: 6 })
})

test('with two corrupt replicas, nothing is discarded until the leader has verified its log', async () => {
  const { scheduler, cluster, read } = await start(2)
  rot(cluster, 1, 1)
  rot(cluster, 2, 3)
  void read(1, 1)
  await scheduler.advance(2000)
  const { leader, leaderEpoch } = registration(cluster)
  expect(leader).toBe(2)
  // The leader found its own corruption during verification. It stays leader, and the other replica keeps its log.
  expect(cluster.log(2).corruption).not.toBeNull()
  await scheduler.advance(60_000)
  expect(registration(cluster)).toMatchObject({ leader, leaderEpoch, isr: [2] })
  expect(cluster.log(1)).toMatchObject({ logEndOffset: 5, highWatermark: 5 })
  expect(await read(2, 1)).toMatchObject([{ errorCode: ErrorCode.NONE }])
})

describe('a corrupt replica of a leaderless partition', () => {
  const leaderless: PartitionRegistration = {
    ...newPartition(0, [nodeId(1), nodeId(2)]),
    isr: [],
    leader: null,
    lastKnownElr: [nodeId(1)],
    directories: [UNASSIGNED_DIRECTORY, UNASSIGNED_DIRECTORY],
  }

  async function claimOf(found: 'at-start' | 'by-read', registration = leaderless) {
    const log = (await start(2)).cluster.log(1)
    const health = new ReplicaHealth(nodeId(1), registration)
    health.opened(log, UNASSIGNED_DIRECTORY)
    reportCorruption(log, found)
    return health.claim(registration, null)
  }

  test('does not report corruption until it is elected', async () => {
    expect(await claimOf('by-read')).toBeNull()
    expect(await claimOf('by-read', { ...leaderless, isr: [nodeId(1)], leader: nodeId(1), lastKnownElr: [] })).toBe(
      LOST_DIRECTORY,
    )
  })

  test.each([
    ['others are eligible', { elr: [nodeId(2)] }],
    ['another replica was the last leader', { lastKnownElr: [nodeId(2)] }],
  ])('is not marked as lost even if %s', async (_why, change) => {
    expect(await claimOf('by-read', { ...leaderless, ...change })).toBeNull()
  })
})

describe('the LOST marker survives a restart', () => {
  const lost = {
    ...newPartition(0, [nodeId(1), nodeId(2)]),
    isr: [nodeId(2)],
    leader: nodeId(2),
    directories: [LOST_DIRECTORY, UNASSIGNED_DIRECTORY],
  }

  test('a replica that starts with it awaits resync, and is assigned to its directory once truncated', async () => {
    const { cluster } = await start(2)
    const log = cluster.log(1)
    const health = new ReplicaHealth(nodeId(1), lost)
    health.opened(log, UNASSIGNED_DIRECTORY)
    expect(health.isCorrupt).toBe(true)
    health.follow(lost, null)
    expect([health.isAwaitingResync, health.claim(lost, lost.leaderEpoch)]).toEqual([true, null])
    expect(log.logEndOffset).toBe(5)
    expect(health.empty('repair')).toBe(true)
    expect([log.logEndOffset, health.claim(lost, lost.leaderEpoch)]).toEqual([0, UNASSIGNED_DIRECTORY])
  })

  test.each([
    ['it is in sync', { isr: [nodeId(1), nodeId(2)] }],
    ['it is eligible', { elr: [nodeId(1)] }],
    ['there is no leader to re-replicate from', { leader: null }],
  ])('the log is not truncated while %s', async (_why, change) => {
    const health = new ReplicaHealth(nodeId(1), lost)
    health.opened((await start(2)).cluster.log(1), UNASSIGNED_DIRECTORY)
    health.follow({ ...lost, ...change }, null)
    expect(health.isAwaitingResync).toBe(false)
  })

  test('corruption during re-replication requires a new marker in a new leader epoch', async () => {
    const { cluster } = await start(2)
    const log = cluster.log(1)
    const health = new ReplicaHealth(nodeId(1), lost)
    health.opened(log, UNASSIGNED_DIRECTORY)
    health.follow(lost, null)
    health.empty('repair')
    reportCorruption(log, 'by-read')
    health.follow(lost, lost.leaderEpoch)
    expect([health.isAwaitingResync, health.claim(lost, lost.leaderEpoch)]).toEqual([false, LOST_DIRECTORY])
    const marked = { ...lost, leaderEpoch: 1 as LeaderEpoch }
    health.follow(marked, lost.leaderEpoch)
    expect(health.isAwaitingResync).toBe(true)
  })
})

test('a log that has lost its synced tail is not reported as intact for an election', async () => {
  const { cluster } = await start(2)
  const log = cluster.log(1)
  log.reconfigure({ ...log.config, flushMessages: 1 })
  const partition = cluster.broker(1).manager.partition(orders) as Partition
  const before = partition.integrity.logReport
  reportCorruption(log, 'missing-tail')
  expect([before.state, partition.integrity.logReport.state]).toEqual([ReplicaLogState.INTACT, ReplicaLogState.CORRUPT])
})

test.each([
  ['at-start', 0],
  ['missing-tail', 5],
  ['by-read', 5],
] as const)('a follower with corruption of the kind %s acknowledges offset %d', async (found, offset) => {
  const { cluster } = await start(2)
  const partition = cluster.broker(2).manager.partition(orders) as Partition
  reportCorruption(partition.log, found)
  expect(partition.integrity.announcedLog).toMatchObject({ logEndOffset: 5, durableEndOffset: offset })
})

test('a log that recovery could not read is reported as offline for an election', async () => {
  const { cluster } = await start(2)
  const partition = cluster.broker(1).manager.partition(orders) as Partition
  reportCorruption(partition.log, 'at-start')
  expect(partition.integrity.logReport).toMatchObject({ state: ReplicaLogState.CORRUPT, endOffset: 5 })
  Object.defineProperty(partition.log, 'awaitsRecovery', { value: true })
  expect(partition.integrity.logReport).toMatchObject({ state: ReplicaLogState.OFFLINE, wasAlwaysEmpty: false })
})
