/** Scripted scenarios of groups that change in this cluster while the link is changing their offsets. */
import { deleteGroup, describeShareGroupOffsets } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { SYNC_MS, withLinkedOrders } from './linked-cluster.ts'
import type { LinkedCluster } from './linked-cluster.ts'

const CONFLICT = { code: ErrorCode.INVALID_UPDATE_VERSION }

test('a local commit stays while the link confirms the deletion of its group', () =>
  withLinkedOrders(3, async (source, target) => {
    const groups = Array.from({ length: 60 }, (_, index) => `job-${index}`)
    for (const group of groups) await source.commit(group, 'orders', 1)
    await target.sleep(SYNC_MS)
    await Promise.all(groups.map((group) => deleteGroup(source.kafka, group)))
    for (const group of groups) await target.commit(group, 'orders', 2).then(() => target.sleep(100))
    await target.sleep(SYNC_MS)
    for (const group of groups) expect(await target.committed(group, 'orders')).toBe(2)
  }))

test.each([
  ['deletes', (source: LinkedCluster, group: string) => deleteGroup(source.kafka, group)],
  ['replaces', (source: LinkedCluster, group: string) => source.commit(group, 'orders', 2)],
])('a local commit stays while the link %s the copied offset', (_, change) =>
  withLinkedOrders(3, async (source, target) => {
    const groups = Array.from({ length: 60 }, (_, index) => `job-${10 + index}`)
    for (const group of groups) await source.commit(group, 'orders', 1)
    await target.sleep(SYNC_MS)
    await Promise.all(groups.map((group) => change(source, group)))
    // Only a poll without pauses ends while the link is still working through the groups.
    let first = 1
    for (let polls = 0; first === 1 && polls < 50_000; polls++) first = await target.committed(groups[0]!, 'orders')
    expect(first).not.toBe(1)
    await Promise.all(groups.toReversed().map((group) => target.commit(group, 'orders', 3)))
    await target.sleep(SYNC_MS)
    for (const group of groups) expect(await target.committed(group, 'orders')).toBe(3)
  }),
)

/** The request of a link that has found no offset, and no member so far. */
function copyOffset({ kafka, hosts }: LinkedCluster, groupId: string, committedOffset: number, fields = {}) {
  const topics = [{ topicId: hosts.image.topics.byName.get('orders')!.id, partitions: [{ committedOffset }] }]
  return kafka.toCoordinator({ type: 'group', key: groupId }, 'CopyOffsets', { groupId, topics, ...fields })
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
