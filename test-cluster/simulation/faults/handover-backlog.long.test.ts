/** Planned leader changes in which the leader has acknowledged far more than its successor has. */
import { isDemoted } from '@kavka/controller'
import { ApiKey } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { Position, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'
import { DiskQueue } from '../world/disk-queue.ts'
import { makeSick } from './sick-node.ts'

const [A, B, C] = [2, 3, 4] as [NodeId, NodeId, NodeId]

/** Node 1 is the controller, and A leads. */
function withTopic(properties: Record<string, string>, scenario: (test: TieredCluster) => Promise<void>) {
  return withTieredCluster({ nodeCount: 4, segmentBytes: 64e6, properties }, async (test) => {
    await test.createTopic('t', { 'min.insync.replicas': '2' }, [A, B, C])
    await test.produce('t', 1)
    await scenario(test)
  })
}

async function expectEnd(test: TieredCluster, end: number): Promise<void> {
  await test.heal()
  await test.until(() => {
    const { leader, isr, replicas } = test.hosts.image.topics.byName.get('t')!.partitions[0]!
    if (leader === null || isr.length < replicas.length) return false
    const view = test.cluster.node(leader)?.replicas?.partition({ topic: 't', partition: 0 })
    return view?.role === 'leader' && view.highWatermark === view.log.logEndOffset
  })
  expect(await test.offsetAt('t', Position.latest)).toBe(end)
}

const MOVES = {
  'a controlled shutdown': (test: TieredCluster) => test.hosts.stop(A, 'clean'),
  maintenance: (test: TieredCluster) =>
    test.ask(1, ApiKey.AlterPlacement, 0, { maintenance: { broker: A, isOn: true, isForced: true } }),
  'a reassignment': (test: TieredCluster) =>
    test.ask(1, ApiKey.AlterPartitionReassignments, 0, {
      timeoutMs: 30_000,
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [B, C] }] }],
    }),
}

describe.each(Object.entries(MOVES))('%s', (_, move) => {
  test.each([
    ['by default', {}],
    // The successor then stays in the ISR, so only the timeout of the handover can skip it.
    ['with kavka.broker.demotion.enable=false', { 'kavka.broker.demotion.enable': 'false' }],
  ])('elects a follower that has caught up if the successor is late, %s', (_when, properties) =>
    withTopic(properties, async (test) => {
      test.cluster.network.block(A, B, 'stalled')
      await test.produce('t', 10, { acks: 1 })
      await move(test)
      await test.until(() => test.leaderOf('t') !== A)
      expect(test.leaderOf('t')).toBe(C)
      test.cluster.network.unblock(A, B)
      await expectEnd(test, 11)
    }),
  )
})

// A slow disk syncs the whole backlog at once, so a stopping leader would see no progress here.
describe.each(['maintenance', 'a reassignment'] as const)('%s', (name) => {
  const move = MOVES[name]

  test('waits for followers that are catching up', () =>
    withTopic({}, async (test) => {
      for (const id of [B, C])
        test.cluster.machine(id).diskQueue = new DiskQueue({ syncMs: 1, bytesPerSecond: 4e6 }, test.world.scheduler)
      await test.produce('t', 60, { acks: 1, valueBytes: 800_000 })
      const { elapsedMs } = await test.timed(move(test).then(() => test.until(() => test.leaderOf('t') !== A)))
      await expectEnd(test, 61)
      expect(elapsedMs).toBeGreaterThan(6_000)
    }))
})

describe('with stalled followers', () => {
  async function stallFollowers(test: TieredCluster): Promise<void> {
    for (const id of [B, C]) test.cluster.network.block(A, id, 'stalled')
    await test.produce('t', 10, { acks: 1 })
  }

  test('a leader in maintenance that none of them reaches is demoted and replaced', () =>
    withTopic({}, async (test) => {
      await stallFollowers(test)
      await MOVES.maintenance(test)
      expect([isDemoted(test.hosts.image, A), test.leaderOf('t')]).toEqual([true, B])
    }))

  test('a leader in maintenance keeps its partition until their disks recover', () =>
    withTopic({}, async (test) => {
      const cures = [B, C].map((id) => makeSick(test.cluster, 'hung-disk', id, A))
      await test.produce('t', 10, { acks: 1 })
      await Promise.all([MOVES.maintenance(test), test.sleep(7_000)])
      expect(test.leaderOf('t')).toBe(A)
      for (const cure of cures) cure()
      await test.until(() => test.leaderOf('t') !== A)
      await expectEnd(test, 11)
    }))

  test('a controlled shutdown times out', () =>
    withTopic({}, async (test) => {
      await stallFollowers(test)
      expect((await test.timed(test.hosts.stop(A, 'clean'))).elapsedMs).toBeLessThan(6_000)
    }))
})

describe('after a leader has acknowledged records alone', () => {
  async function leaveAlone(test: TieredCluster): Promise<void> {
    for (const id of [C, B]) await test.hosts.stop(id, 'clean')
    await test.produce('t', 10, { acks: 1 })
  }

  async function msUntilLeads(test: TieredCluster, id: NodeId): Promise<number> {
    test.hosts.start(id)
    return (await test.timed(test.until(() => test.leaderOf('t') === id))).elapsedMs
  }

  test.each([
    ['before', [A, 1]],
    ['after', [1, A]],
  ])('it leads again if it stopped %s the controller and starts last', (_, order) =>
    withTopic({}, async (test) => {
      await leaveAlone(test)
      for (const id of order) await test.hosts.stop(id as NodeId, 'clean')
      for (const id of [1 as NodeId, B, C]) test.hosts.start(id)
      await test.sleep(10_000)
      await expectEnd(test, 11)
    }),
  )

  test('it leads again if the controller restarts while the others wait for it', () =>
    withTopic({}, async (test) => {
      await leaveAlone(test)
      await test.hosts.stop(A, 'clean')
      test.hosts.start(B)
      await test.sleep(2_000)
      await test.hosts.stop(1 as NodeId, 'kill')
      test.hosts.start(1 as NodeId)
      await test.sleep(5_000)
      await expectEnd(test, 11)
    }))

  test('an eligible replica is elected after the grace period if it stays down', () =>
    withTopic({}, async (test) => {
      await leaveAlone(test)
      await test.hosts.stop(A, 'clean')
      const elapsedMs = await msUntilLeads(test, B)
      expect(elapsedMs).toBeGreaterThan(15_000)
      expect(elapsedMs).toBeLessThan(18_000)
    }))

  test('an eligible replica is elected at once if it crashes', () =>
    withTopic({}, async (test) => {
      await leaveAlone(test)
      await test.hosts.stop(A, 'kill')
      expect(await msUntilLeads(test, B)).toBeLessThan(2_000)
    }))
})
