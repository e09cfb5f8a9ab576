import { ApiKey, batchCrc, buildBatch, ErrorCode } from '@kavka/protocol'
import type { ElectLeadersResponse, NodeId } from '@kavka/protocol'
import { produce } from '../clients/produce.ts'
import { shadowBatchesOf } from '../node/shadow-log.ts'
import { Position, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'
import { DiskQueue } from '../world/disk-queue.ts'
import { makeSick } from './sick-node.ts'

const [A, B, C] = [2, 3, 4] as [NodeId, NodeId, NodeId]
const TOPICS = { forward: [A, B, C], backward: [B, A, C] }
/** A leader learns of an election this much later than the controller, and acknowledges writes meanwhile. */
const DISTANCE_MS = 15
const WRITE_INTERVAL_MS = 10

/** Node 1 is the controller. A client writes to both topics with acks=1, and must find every acknowledged record. */
function withWrites(scenario: (test: TieredCluster) => Promise<void>, minIsr = '2'): Promise<void> {
  return withTieredCluster({ nodeCount: 4 }, async (test) => {
    for (const [name, ids] of Object.entries(TOPICS))
      await test.createTopic(name, { 'min.insync.replicas': minIsr }, ids)
    for (const id of [A, B, C]) test.cluster.network.distancesMs.set(id, DISTANCE_MS)
    let isOver = false
    const writers = Object.keys(TOPICS).map((topic) => write(test, topic, () => isOver))
    await test.sleep(500)
    await scenario(test)
    await test.sleep(500)
    isOver = true
    await test.heal()
    await test.sleep(1_000)
    for (const [index, topic] of Object.keys(TOPICS).entries()) {
      const acknowledged = await writers[index]!
      const served = await checksumsIn(test, topic)
      expect(acknowledged.size).toBeGreaterThan(50)
      expect({ topic, lost: acknowledged.difference(served).size }).toEqual({ topic, lost: 0 })
    }
  })
}

/** Does not wait for responses, and follows the newest metadata only after an error. Returns checksums. */
async function write(test: TieredCluster, topic: string, isOver: () => boolean): Promise<Set<number>> {
  const acknowledged = new Set<number>()
  let leader = test.leaderOf(topic)
  for (let count = 0; !isOver(); count++) {
    const records = buildBatch([
      { timestamp: Math.floor(test.client.process.wallMs()), key: null, value: Buffer.from(`${topic} ${count}`) },
    ])
    const crc = batchCrc(records, 0)
    const batch = { topicPartition: { topic, partition: 0 }, topicId: null, records, crc, count: 1 }
    const connection = test.client.connections.orderedTo(leader)
    void produce(test.cluster, connection, [batch], { acks: 1, timeoutMs: 10_000 }).then((results) => {
      if (results?.[0]!.errorCode === ErrorCode.NONE) acknowledged.add(crc)
      else leader = test.leaderOf(topic) ?? leader
    })
    await test.sleep(WRITE_INTERVAL_MS)
  }
  return acknowledged
}

async function checksumsIn(test: TieredCluster, topic: string): Promise<Set<number>> {
  const checksums = new Set<number>()
  const end = await test.offsetAt(topic, Position.latest)
  for (let next = 0; next < end;) {
    for (const { crc, last } of shadowBatchesOf((await test.fetch({ [topic]: next }))[0]!.records!)) {
      checksums.add(crc)
      next = last + 1
    }
  }
  return checksums
}

/** The followers of A fall behind, for less time than a demotion needs. */
async function delayFollowers(test: TieredCluster): Promise<void> {
  const { network, world } = test.cluster
  for (const id of [B, C]) network.block(A, id, 'stalled')
  world.scheduler.after(500, () => [B, C].forEach((id) => network.unblock(A, id)))
  await test.sleep(100)
}

async function reassign(test: TieredCluster, replicas: readonly number[]): Promise<void> {
  const topics = [{ name: 'forward', partitions: [{ partitionIndex: 0, replicas }] }]
  await test.ask(1, ApiKey.AlterPartitionReassignments, 0, { timeoutMs: 30_000, topics })
}

async function electPreferred(test: TieredCluster): Promise<number> {
  const body = { electionType: 0, topicPartitions: [{ topic: 'forward', partitions: [0] }], timeoutMs: 30_000 }
  const response = await test.ask<ElectLeadersResponse>(1, ApiKey.ElectLeaders, 2, body)
  return response.replicaElectionResults[0]!.partitionResult[0]!.errorCode
}

function startMaintenance(test: TieredCluster): Promise<object> {
  return test.ask(1, ApiKey.AlterPlacement, 0, { maintenance: { broker: A, isOn: true, isForced: true } })
}

const replicasOf = (test: TieredCluster) => test.hosts.image.topics.byName.get('forward')!.partitions[0]!.replicas

describe('no record with acks=1 is lost', () => {
  test('in a controlled shutdown', () =>
    withWrites(async (test) => {
      await delayFollowers(test)
      expect((await test.timed(test.hosts.stop(A, 'clean'))).elapsedMs).toBeLessThan(1_500)
    }))

  test('in a controlled shutdown under min ISR', () =>
    withWrites(async (test) => {
      await test.hosts.stop(C, 'clean')
      await delayFollowers(test)
      expect((await test.timed(test.hosts.stop(A, 'clean'))).elapsedMs).toBeLessThan(1_500)
    }, '3'))

  test('when the leadership returns', () =>
    withWrites(async (test) => {
      await test.hosts.stop(A, 'clean')
      await test.heal()
      await test.until(() => test.leaderOf('forward') === A)
    }))

  test('in maintenance mode', () =>
    withWrites(async (test) => {
      await delayFollowers(test)
      await startMaintenance(test)
      expect(test.leaderOf('forward')).toBe(B)
    }))

  test('in a demotion', () =>
    withWrites(async (test) => {
      const cure = makeSick(test.cluster, 'broken-link', A, B)
      await test.until(() => Object.keys(TOPICS).some((topic) => test.leaderOf(topic) === C))
      await test.sleep(500)
      cure()
    }))

  test.each([
    ['adds a replica', [B, C, 1]],
    ['only removes the leader', [B, C]],
  ])('in a reassignment that %s', (_, target) =>
    withWrites(async (test) => {
      await reassign(test, target)
      await test.until(() => replicasOf(test).join() === target.join())
    }),
  )

  test('in a preferred election, which responds when the leader has changed', () =>
    withWrites(async (test) => {
      await reassign(test, [C, B, A])
      await delayFollowers(test)
      expect(await electPreferred(test)).toBe(ErrorCode.NONE)
      expect(test.leaderOf('forward')).toBe(C)
    }))

  test('when the disk of the leader is full', () =>
    withWrites(async (test) => {
      const { otherProgram } = test.cluster.machine(A).disk
      await delayFollowers(test)
      otherProgram.takeAll('bytes')
      await test.until(() => test.leaderOf('forward') !== A)
      otherProgram.returnAll()
    }))

  test('if the successor dies during the handover', () =>
    withWrites(async (test) => {
      await test.hosts.stop(B, 'clean')
      await test.heal()
      await delayFollowers(test)
      const stopped = test.hosts.stop(A, 'clean')
      await test.sleep(100)
      await test.hosts.stop(B, 'kill')
      await stopped
      expect(test.leaderOf('forward')).toBe(C)
    }))

  test('if the controller restarts during the handover', () =>
    withWrites(async (test) => {
      await delayFollowers(test)
      void startMaintenance(test).catch(() => {})
      await test.sleep(100)
      await test.hosts.stop(1 as NodeId, 'kill')
      await test.heal()
      await test.until(() => test.leaderOf('forward') === B)
    }))
})

test('a preferred election is cancelled if its successor does not catch up, and acks=1 stops waiting', () =>
  withTieredCluster({ nodeCount: 3 }, async (test) => {
    await test.createTopic('forward', {}, [A, B])
    await reassign(test, [B, A])
    // The disk is busy, so its broker is not demoted, and the handover runs into its timeout.
    test.cluster.machine(B).diskQueue = new DiskQueue({ syncMs: 1, bytesPerSecond: 4e6 }, test.world.scheduler)
    await test.produce('forward', 36, { acks: 1, valueBytes: 800_000 })
    const { result, elapsedMs } = await test.timed(electPreferred(test))
    expect([result, test.leaderOf('forward')]).toEqual([ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, A])
    expect(elapsedMs).toBeGreaterThan(4_500)
    expect(elapsedMs).toBeLessThan(5_500)
    expect((await test.timed(test.produce('forward', 1, { acks: 1 }))).elapsedMs).toBeLessThan(100)
  }))

test.each([
  ['is paused', 5_500],
  ['dies', 500],
])('a leader that %s does not block its replacement', (what, limitMs) =>
  withTieredCluster({ nodeCount: 3 }, async (test) => {
    await test.createTopic('forward', {}, [A, B])
    test.cluster.node(A)!.process.pause()
    const moved = test.timed(startMaintenance(test))
    await test.sleep(100)
    if (what === 'dies') await test.hosts.stop(A, 'kill')
    expect((await moved).elapsedMs).toBeLessThan(limitMs)
    expect(test.leaderOf('forward')).toBe(B)
  }),
)
