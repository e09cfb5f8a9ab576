/** A group that was tried on the copy blocks a promotion. A group that has moved does not. */
import { SYNC_MS, withLinkedOrders } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

type Scenario = (source: LinkedCluster, target: LinkedCluster) => Promise<unknown>

const SKIPS = [expect.stringMatching(/^These groups would skip records.*: billing \(orders\)/)]

/** The group is idle at offset 1 of 10 in both clusters. */
function withGroup(scenario: Scenario): Promise<void> {
  return withLinkedOrders(10, async (source, target) => {
    await source.commit('billing', 'orders', 1)
    await target.sleep(SYNC_MS)
    await scenario(source, target)
  })
}

async function readCopy(target: LinkedCluster): Promise<void> {
  await target.commit('billing', 'orders', 10)
  await target.sleep(SYNC_MS)
}

async function whilePaused(target: LinkedCluster, step: () => Promise<unknown>): Promise<void> {
  await target.link('pause')
  await step()
  await target.link('resume')
}

async function obstacles(target: LinkedCluster): Promise<readonly string[]> {
  return (await target.link('promote', { validateOnly: true })).obstacles
}

test('a trial blocks a promotion, also after a restart, until the group is reset', () =>
  withGroup(async (source, target) => {
    await readCopy(target)
    await source.commit('billing', 'orders', 4)
    expect((await target.link('promote')).obstacles).toEqual(SKIPS)
    await target.restart('kill')
    expect(await obstacles(target)).toEqual(SKIPS)
    await target.commit('billing', 'orders', 4)
    expect(await obstacles(target)).toEqual([])
    await readCopy(target)
    expect(await obstacles(target)).toEqual([])
  }))

test.each<[string, Scenario]>([
  [
    'commits in both clusters within one round',
    (source, target) => Promise.all([target.commit('billing', 'orders', 10), source.commit('billing', 'orders', 4)]),
  ],
  [
    'commits in both clusters while the link is paused',
    (source, target) => whilePaused(target, () => readCopy(target).then(() => source.commit('billing', 'orders', 4))),
  ],
  [
    'still has a member here',
    async (source, target) => {
      await readCopy(target)
      await target.heartbeat('billing', 0)
      await whilePaused(target, () => source.commit('billing', 'orders', 4))
    },
  ],
  [
    'had a member in the source that committed nothing',
    async (source, target) => {
      await source.heartbeat('billing', 0)
      await readCopy(target)
      await source.heartbeat('billing', -1)
    },
  ],
])('a trial blocks a promotion if the group %s', (_, trial) =>
  withGroup(async (source, target) => {
    await trial(source, target)
    expect(await obstacles(target)).toEqual(SKIPS)
    expect((await target.link('promote', { accepted: ['group-offsets'] })).obstacles).toEqual([])
  }),
)

test('a group that has moved does not block a promotion, also after a restart', () =>
  withGroup(async (_, target) => {
    await readCopy(target)
    await target.restart('kill')
    expect((await target.link('promote')).obstacles).toEqual([])
    expect(await target.committed('billing', 'orders')).toBe(10)
  }))
