/** Scripted scenarios of groups that change in this cluster while the link is changing their offsets. */
import { commitOffsets, deleteGroup, describeShareGroupOffsets, fetchCommitted } from '@kavka/client'
import type { MetadataImage } from '@kavka/controller'
import { ErrorCode, nodeId, ZERO_UUID } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const CONFLICT = { code: ErrorCode.INVALID_UPDATE_VERSION }
const GROUPS = Array.from({ length: 60 }, (_, index) => `job-${10 + index}`)

/** Waits until the first group has lost offset 1. It polls without pauses, so that the link is still at work. */
async function untilRoundBegins(target: LinkedCluster): Promise<void> {
  let first = 1
  for (let polls = 0; first === 1 && polls < 50_000; polls++) first = await target.committed(GROUPS[0]!, 'orders')
  expect(first).not.toBe(1)
}

test('a local commit stays while the link confirms the deletion of its group', () =>
  withLinkedOrders(3, async (source, target) => {
    for (const group of GROUPS) await source.commit(group, 'orders', 1)
    await target.sleep(SYNC_MS)
    await Promise.all(GROUPS.map((group) => deleteGroup(source.kafka, group)))
    for (const group of GROUPS) await target.commit(group, 'orders', 2).then(() => target.sleep(100))
    await target.sleep(SYNC_MS)
    for (const group of GROUPS) expect(await target.committed(group, 'orders')).toBe(2)
  }))

test.each([
  ['deletes', (source: LinkedCluster, group: string) => deleteGroup(source.kafka, group)],
  ['replaces', (source: LinkedCluster, group: string) => source.commit(group, 'orders', 2)],
])('a local commit stays while the link %s the copied offset', (_, change) =>
  withLinkedOrders(3, async (source, target) => {
    for (const group of GROUPS) await source.commit(group, 'orders', 1)
    await target.sleep(SYNC_MS)
    await Promise.all(GROUPS.map((group) => change(source, group)))
    await untilRoundBegins(target)
    await Promise.all(GROUPS.toReversed().map((group) => target.commit(group, 'orders', 3)))
    await target.sleep(SYNC_MS)
    for (const group of GROUPS) expect(await target.committed(group, 'orders')).toBe(3)
  }),
)

function termOf({ links }: MetadataImage): Uuid {
  return [...links.ledgers.values()][0]!.values('term')[0]!.term
}

/** The request of a link that has found a group without offsets that never had a member. */
function copyOffset({ kafka, hosts }: LinkedCluster, groupId: string, committedOffset: number, fields = {}) {
  const topics = [{ topicId: hosts.image.topics.byName.get('orders')!.id, partitions: [{ committedOffset }] }]
  return kafka.toCoordinator({ type: 'group', key: groupId }, 'CopyOffsets', {
    groupId,
    term: termOf(hosts.image),
    topics,
    ...fields,
  })
}

test('a delayed request of the link does not change a share group that has run since', () =>
  withLinkedOrders(3, async (_, target) => {
    await copyOffset(target, 'workers', 1, { assignmentEpoch: 1 })
    const member = { groupId: 'workers', memberId: 'member', subscribedTopicNames: ['orders'] }
    for (const memberEpoch of [0, -1]) {
      await target.succeed('ShareGroupHeartbeat', 1, { ...member, memberEpoch })
      for (const isDeletion of [false, true])
        await expect(copyOffset(target, 'workers', 2, { assignmentEpoch: 1, isDeletion })).rejects.toMatchObject(
          CONFLICT,
        )
    }
    expect(await describeShareGroupOffsets(target.kafka, 'workers')).toMatchObject([{ startOffset: 1 }])
  }))

test('a delayed request of the link has no effect after a member has joined, or after a failover', () =>
  withLinkedOrders(3, async (_, target) => {
    await copyOffset(target, 'early', 1)
    await target.heartbeat('joined', 0)
    await expect(copyOffset(target, 'joined', 1)).rejects.toMatchObject(CONFLICT)
    await target.link('failover')
    await expect(copyOffset(target, 'late', 1)).rejects.toMatchObject(CONFLICT)
    expect(await target.committed('late', 'orders')).toBe(-1)
  }))

test('a delayed request of the link has no effect after a pause', () =>
  withLinkedOrders(3, async (_, target) => {
    const term = termOf(target.hosts.image)
    for (const action of ['pause', 'resume'] as const) {
      await target.link(action)
      await expect(copyOffset(target, 'late', 1, { term })).rejects.toMatchObject(CONFLICT)
    }
  }))

test('a runner that has stalled in a round does not overwrite later offsets', () =>
  withTwoClusters({ target: { nodeCount: 3, voterCount: 3 } }, async (source, target) => {
    const commitAll = (offset: number) => Promise.all(GROUPS.map((group) => source.commit(group, 'orders', offset)))
    await source.fill('orders', 9)
    await commitAll(1)
    await target.follow(source, 'orders', { replicationFactor: 3 })
    await target.sleep(SYNC_MS)
    await commitAll(9)
    await untilRoundBegins(target)
    const { process } = target.cluster.node(nodeId(1))!
    process.pause()
    await commitAll(2)
    await target.sleep(3 * SYNC_MS)
    const client = target.commands.connect({ 'bootstrap.servers': target.cluster.bootstrapServers.split(',')[1]! })
    for (const group of GROUPS) {
      expect(await fetchCommitted(client, group, null)).toMatchObject([{ offset: 2 }])
      await commitOffsets(client, group, [{ topic: 'orders', partition: 0, offset: 3 }])
    }
    process.resume()
    await source.commit('later', 'orders', 4)
    await target.sleep(2 * SYNC_MS)
    for (const group of GROUPS) expect(await target.committed(group, 'orders')).toBe(3)
    expect(await target.committed('later', 'orders')).toBe(4)
  }))

/** Moves all groups to offset 0 once the command has changed the first one. A later change would skip records. */
async function expectSeeksToStay(site: LinkedCluster, command: Promise<unknown>): Promise<void> {
  for (let polls = 0; polls < 50_000 && (await site.committed(GROUPS[0]!, 'orders')) !== 1;) polls++
  expect(await site.committed(GROUPS.at(-1)!, 'orders')).toBe(2)
  await Promise.all(GROUPS.toReversed().map((group) => site.commit(group, 'orders', 0)))
  await command
  for (const group of GROUPS) expect(await site.committed(group, 'orders')).toBe(0)
}

test('a seek stays while a reversal moves the groups back', () =>
  withLinkedOrders(1, async (original, standby) => {
    await standby.link('failover')
    await original.produce('orders', 1)
    for (const group of GROUPS) await original.commit(group, 'orders', 2)
    await expectSeeksToStay(original, original.link('reverse', { from: standby }))
  }))

test('a seek stays while a rewind moves the groups back', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1, {}, [2, 3])
    await source.hosts.stop(nodeId(3), 'clean')
    await source.produce('orders', 1)
    await target.follow(source, 'orders')
    for (const group of GROUPS) await target.commit(group, 'orders', 2)
    await source.electUnclean('orders', 3)
    await target.untilStopped('orders')
    await expectSeeksToStay(target, target.link('resolve', { choice: 'rewind' }))
  }))

test('a delayed request of a reversal has no effect once the topic is linked', () =>
  withLinkedOrders(3, async (_, target) => {
    await expect(copyOffset(target, 'late', 1, { term: ZERO_UUID })).rejects.toMatchObject(CONFLICT)
  }))
