import { ApiKey } from '@kavka/protocol'
import type { MetadataResponse } from '@kavka/protocol'
import { NAMES, withThreeNodes } from './sick-node-scene.ts'
import { makeSick } from './sick-node.ts'

test.each(['another node', 'the active controller'])('writes continue within 5 s if the disk of %s hangs', (who) =>
  withThreeNodes(async (scene) => {
    const { test, controller, others } = scene
    const sick = who === 'another node' ? others[0] : controller
    const cure = makeSick(test.cluster, 'hung-disk', sick, sick)
    expect(await scene.write(7_000)).toBeLessThan(5_000)
    expect(scene.degraded).toEqual([`${sick} disk-hung true`])
    expect(scene.isrSizes).toEqual([2, 2, 2])
    expect(test.cluster.activeController?.id).not.toBe(sick)
    const { brokers } = await test.ask<MetadataResponse>(others[1], ApiKey.Metadata, 12, { topics: null })
    expect(brokers.map(({ nodeId }) => nodeId)).not.toContain(sick)
    cure()
    await test.until(() => NAMES.map((name) => test.leaderOf(name)).join() === '1,2,3')
    expect([scene.degraded, scene.isrSizes]).toEqual([[], [3, 3, 3]])
  }),
)

describe.each([
  ['a voter', 3],
  ['an observer', 1],
])('the disk of %s hangs', (_, voterCount) => {
  test.each([0, 500, 1_500])('writes continue within 5 s if the metadata changes %d ms later', (delayMs) =>
    withThreeNodes(
      async (scene) => {
        const { test, controller, others } = scene
        const sick = others[1]
        makeSick(test.cluster, 'hung-disk', sick, sick)
        const body = { topics: [{ name: 'new', numPartitions: 1, replicationFactor: 1 }], timeoutMs: 1_000 }
        const changed = test.sleep(delayMs).then(() => test.ask(controller, ApiKey.CreateTopics, 7, body))
        expect(await scene.write(7_000)).toBeLessThan(5_000)
        await changed
      },
      { voterCount },
    ),
  )
})

test('one end of a broken link is demoted, and stays so while the cluster is idle', () =>
  withThreeNodes(async (scene) => {
    const cure = makeSick(scene.test.cluster, 'broken-link', ...scene.others)
    expect(await scene.write(5_000)).toBeLessThan(5_000)
    await scene.test.sleep(25_000)
    expect(scene.degraded).toEqual([expect.stringMatching(/replication true/)])
    cure()
    await scene.test.until(() => scene.isrSizes.join() === '3,3,3')
  }))

test('if the link to the active controller breaks, the third node takes that role', () =>
  withThreeNodes(async (scene) => {
    makeSick(scene.test.cluster, 'broken-link', scene.others[0], scene.controller)
    expect(await scene.write(5_000)).toBeLessThan(5_000)
    expect(scene.test.cluster.activeController?.id).toBe(scene.others[1])
  }))

test('the only voter does not resign if its link to a broker breaks, so that the session of that broker expires', () =>
  withThreeNodes(
    async (scene) => {
      const { epoch } = scene.test.hosts.image
      makeSick(scene.test.cluster, 'broken-link', scene.others[0], scene.controller)
      expect(await scene.write(15_000)).toBeLessThan(12_000)
      expect(scene.test.hosts.image.epoch).toBe(epoch)
    },
    { voterCount: 1 },
  ))

test('a leader with one broken link hands over to the follower that has its acks=1 records', () =>
  withThreeNodes(async ({ test, controller, others }) => {
    const ends = { forward: others, backward: others.toReversed() }
    for (const [name, ids] of Object.entries(ends)) await test.createTopic(name, {}, [...ids, controller])
    makeSick(test.cluster, 'broken-link', others[1], others[0])
    for (const name of Object.keys(ends)) await test.produce(name, 3, { acks: 1 })
    await test.sleep(5_000)
    for (const name of Object.keys(ends)) expect(await test.readAll(name)).toEqual([0, 1, 2])
  }))

test('writes stop waiting for a slow disk, which rejoins the ISR when another replica fails', () =>
  withThreeNodes(async (scene) => {
    const usualMs = await scene.write(1_000)
    makeSick(scene.test.cluster, 'slow-disk', ...scene.others)
    await scene.write(14_000)
    expect(await scene.write(2_000)).toBeLessThan(2 * usualMs)
    expect(scene.degraded).toEqual([`${scene.others[0]} disk-slow true`])
    await scene.test.hosts.stop(scene.others[1], 'kill')
    await scene.write(10_000)
    expect(scene.isrSizes).toEqual([2, 2, 2])
  }))

test.each([30, 100, 200])('a node that is %d ms away each way is not degraded, and stays in the ISR', (distanceMs) =>
  withThreeNodes(async (scene) => {
    scene.test.cluster.network.distancesMs.set(scene.others[0], distanceMs)
    const writing = scene.write(15_000, { pauseMs: 20 })
    for (let round = 0; round < 60; round++) {
      await scene.test.sleep(250)
      expect([scene.degraded, scene.isrSizes]).toEqual([[], [3, 3, 3]])
    }
    expect(await writing).toBeGreaterThan(2 * distanceMs)
  }),
)

test('without a voter lease, a paused leader stays in the ISR of its former partition while its lease can hold', () =>
  withThreeNodes(
    async (scene) => {
      const [paused] = scene.others
      scene.test.cluster.node(paused)!.process.pause()
      void scene.write(1)
      await scene.test.sleep(4_400)
      expect(scene.degraded).toEqual([`${paused} replication true`])
      expect(scene.isrSizes).toEqual([1, 2, 3].map((leader) => (leader === paused ? 3 : 2)))
    },
    { voterCount: 1 },
  ))

test('with kavka.broker.demotion.enable=false, a broken link is only reported', () =>
  withThreeNodes(
    async (scene) => {
      makeSick(scene.test.cluster, 'broken-link', ...scene.others)
      void scene.write(1)
      await scene.test.sleep(6_000)
      expect([scene.degraded, scene.isrSizes]).toEqual([[expect.stringMatching(/replication false/)], [3, 3, 3]])
    },
    { properties: { 'kavka.broker.demotion.enable': 'false' } },
  ))
