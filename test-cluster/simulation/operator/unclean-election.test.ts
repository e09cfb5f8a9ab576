/** Scripted scenarios of the records that a former leader drops when it returns. */
import { ApiKey } from '@kavka/protocol'
import type { DeleteRecordsResponse, NodeId } from '@kavka/protocol'
import { TIERED, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'

const [FIRST, SECOND] = [2, 3] as [NodeId, NodeId]
const OPTIONS = { nodeCount: 3, properties: { 'replica.high.watermark.checkpoint.interval.ms': '600000' } }
const LOST = 'only on the leader'

function countSetAside({ cluster }: TieredCluster, id: NodeId): number {
  const fs = cluster.machine(id).disk
  const inside = (directory: string): string[] => fs.list(directory).map((name) => `${directory}/${name}`)
  const files = ['/data', '/data2']
    .flatMap(inside)
    .filter((path) => path.endsWith('-aside'))
    .flatMap(inside)
  return files.reduce((sum, path) => sum + fs.readFile(path).toString('latin1').split(LOST).length - 1, 0)
}

/** Kills the leader, and starts and elects the other replica. */
async function electUncleanly(cluster: TieredCluster, id: NodeId): Promise<void> {
  await cluster.hosts.stop(id === FIRST ? SECOND : FIRST, 'kill')
  cluster.hosts.start(id)
  const election = { electionType: 1, topicPartitions: [{ topic: 'orders', partitions: [0] }], timeoutMs: 5_000 }
  await cluster.until(async () => {
    await cluster.ask(1, ApiKey.ElectLeaders, 2, election)
    return cluster.leaderOf('orders') === id && cluster.hosts.isCurrent(id)
  })
}

/** Both replicas get two records. Then only the first one runs. */
async function leaveFirstAlone(cluster: TieredCluster, settings = {}): Promise<void> {
  await cluster.createTopic('orders', settings, [FIRST, SECOND])
  await cluster.produce('orders', 2)
  await cluster.hosts.stop(SECOND, 'clean')
}

async function deleteBefore(cluster: TieredCluster, offset: number): Promise<void> {
  const body = { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset }] }], timeoutMs: 5_000 }
  const { topics } = await cluster.ask<DeleteRecordsResponse>(cluster.leaderOf('orders'), ApiKey.DeleteRecords, 2, body)
  expect(topics[0]!.partitions[0]).toMatchObject({ errorCode: 0, lowWatermark: offset })
}

test('records above the checkpointed high watermark are set aside after an unclean election, but not after a clean one', () =>
  withTieredCluster(OPTIONS, async (cluster) => {
    await leaveFirstAlone(cluster)
    await cluster.produce('orders', 3, { value: Buffer.from(LOST) })
    await electUncleanly(cluster, SECOND)
    await cluster.heal()
    expect(countSetAside(cluster, FIRST)).toBe(3)

    const leader = cluster.leaderOf('orders')
    const follower = leader === FIRST ? SECOND : FIRST
    const before = countSetAside(cluster, leader)
    cluster.cluster.network.block(leader, follower, 'cut')
    await cluster.produce('orders', 1, { value: Buffer.from(LOST), acks: 1 })
    await cluster.failOver('orders', 'kill')
    cluster.cluster.network.heal()
    await cluster.heal()
    expect(await cluster.readAll('orders')).toEqual([0, 1])
    expect(countSetAside(cluster, leader)).toBe(before)
  }))

describe.each([false, true])('records that reuse deleted offsets (the last leader restarts: %s)', (restarts) => {
  test.each([
    { end: 10, start: 8 },
    { end: 10, start: 5 },
    { end: 10, start: 4 },
    { end: 10, start: 10 },
    { end: 5, start: 5 },
    { end: 4, start: 4 },
  ])('are set aside at offsets 2 to 4 if the other log runs from $start to $end', ({ end, start }) =>
    withTieredCluster(OPTIONS, async (cluster) => {
      await leaveFirstAlone(cluster)
      await cluster.produce('orders', end - 2)
      await deleteBefore(cluster, start)
      await electUncleanly(cluster, SECOND)
      await cluster.produce('orders', 3, { value: Buffer.from(LOST) })
      await electUncleanly(cluster, FIRST)
      if (restarts) {
        await cluster.produce('orders', 1)
        await cluster.hosts.stop(FIRST, 'clean')
      }
      await cluster.heal()
      expect(countSetAside(cluster, SECOND)).toBe(3)
    }),
  )
})

describe('records whose offsets are deleted after an unclean election', () => {
  test.each([5, 8, 10])('are set aside if the new leader deletes its own records before offset %d', (start) =>
    withTieredCluster(OPTIONS, async (cluster) => {
      await leaveFirstAlone(cluster)
      await cluster.produce('orders', 3, { value: Buffer.from(LOST) })
      await electUncleanly(cluster, SECOND)
      await cluster.produce('orders', 8)
      await deleteBefore(cluster, start)
      await cluster.heal()
      expect(countSetAside(cluster, FIRST)).toBe(3)
    }),
  )

  test('are set aside if a leader deletes older records after a second unclean election', () =>
    withTieredCluster(OPTIONS, async (cluster) => {
      await leaveFirstAlone(cluster)
      await cluster.produce('orders', 8)
      await electUncleanly(cluster, SECOND)
      await cluster.produce('orders', 3, { value: Buffer.from(LOST) })
      await electUncleanly(cluster, FIRST)
      await deleteBefore(cluster, 10)
      await cluster.heal()
      expect(countSetAside(cluster, SECOND)).toBe(3)
    }))
})

test.each([false, true])(
  'a follower erases deleted records if it has missed no unclean election (earlier one: %s)',
  (hadOne) =>
    withTieredCluster(OPTIONS, async (cluster) => {
      await leaveFirstAlone(cluster)
      await cluster.produce('orders', 1)
      if (hadOne) await electUncleanly(cluster, SECOND)
      await cluster.heal()
      await cluster.produce('orders', 3, { value: Buffer.from(LOST) })
      await cluster.hosts.stop(SECOND, 'clean')
      await cluster.produce('orders', 8)
      await deleteBefore(cluster, 10)
      await cluster.heal()
      expect(countSetAside(cluster, SECOND)).toBe(0)
    }),
)

/** The second replica stays down. The election compares logs, and finds that the first one is complete. */
async function recoverWithoutLoss(cluster: TieredCluster, how: 'kill' | 'power'): Promise<void> {
  const partition = () => cluster.hosts.image.topics.byName.get('orders')!.partitions[0]!
  const { leaderEpoch } = partition()
  cluster.hosts.crashAll(how)
  await cluster.sleep(1_000)
  for (const id of [1 as NodeId, FIRST]) cluster.hosts.start(id)
  await cluster.until(() => cluster.hosts.isCurrent(FIRST) && (partition().uncleanEpoch ?? 0) > leaderEpoch)
  await cluster.until(() => cluster.hosts.isCurrent(cluster.leaderOf('orders')))
}

describe.each(['kill', 'power'] as const)('after a crash of all nodes (%s) that has lost nothing', (how) => {
  test.each([
    ['is still down', false],
    ['has returned, and is down again', true],
  ])('a follower erases the records that are deleted while it %s', (_, returns) =>
    withTieredCluster(OPTIONS, async (cluster) => {
      await cluster.createTopic('orders', {}, [FIRST, 1, SECOND])
      await cluster.produce('orders', 3, { value: Buffer.from(LOST) })
      await recoverWithoutLoss(cluster, how)
      if (returns) {
        await cluster.heal()
        await cluster.hosts.stop(SECOND, 'clean')
      } else await cluster.produce('orders', 2)
      await deleteBefore(cluster, returns ? 3 : 4)
      await cluster.heal()
      expect(countSetAside(cluster, SECOND)).toBe(0)
    }),
  )

  test('a follower that has missed an earlier lossy election sets its records aside', () =>
    withTieredCluster(OPTIONS, async (cluster) => {
      await cluster.createTopic('orders', {}, [SECOND, FIRST])
      await cluster.hosts.stop(FIRST, 'clean')
      await cluster.produce('orders', 3, { value: Buffer.from(LOST) })
      await electUncleanly(cluster, FIRST)
      await cluster.produce('orders', 5)
      await recoverWithoutLoss(cluster, how)
      await deleteBefore(cluster, 4)
      await cluster.heal()
      expect(countSetAside(cluster, SECOND)).toBe(3)
    }))
})

test.each([0, 6_000])('records whose offsets the bucket has reused are set aside (checkpoint after %d ms)', (waitMs) =>
  withTieredCluster({ nodeCount: 3, segmentBytes: 2_500 }, async (cluster) => {
    await leaveFirstAlone(cluster, { ...TIERED, 'local.retention.ms': '-2' })
    await cluster.sleep(waitMs)
    await cluster.produce('orders', 3, { value: Buffer.from(LOST) })
    await electUncleanly(cluster, SECOND)
    await cluster.configure('orders', TIERED)
    await cluster.produce('orders', 8)
    await cluster.untilRemote('orders')
    await cluster.heal()
    expect(countSetAside(cluster, FIRST)).toBe(3)
  }),
)
