import type { NodeId } from '@kavka/protocol'
import { withThreeNodes } from './sick-node-scene.ts'
import type { Scene } from './sick-node-scene.ts'

/** Cuts all links of a node for `downMs`. */
function dropLink(scene: Scene, id: NodeId, downMs: number): void {
  const { network, nodeIds } = scene.test.cluster
  for (const peer of nodeIds.filter((other) => other !== id)) {
    network.block(id, peer, 'cut')
    network.block(peer, id, 'cut')
  }
  scene.test.world.scheduler.after(downMs, () => network.heal())
}

test.each([
  { who: 'a standby controller', downMs: 2_500, periodMs: 10_000 },
  { who: 'a standby controller', downMs: 2_000, periodMs: 6_000 },
  { who: 'the active controller', downMs: 2_500, periodMs: 10_000 },
])('$who that loses its link for $downMs ms in every $periodMs ms stays out of the ISR', ({ who, downMs, periodMs }) =>
  withThreeNodes(async (scene) => {
    const sick = who === 'the active controller' ? scene.controller : scene.others[0]
    // Without writes there is no late share, so only the fencings count.
    for (let drop = 0; drop < 2; drop++) {
      dropLink(scene, sick, downMs)
      await scene.test.sleep(periodMs)
    }
    for (let drop = 0; drop < 2; drop++) {
      dropLink(scene, sick, downMs)
      expect(await scene.write(periodMs, { names: scene.topicsWithout(sick) })).toBeLessThan(250)
    }
    expect(scene.degraded).toEqual([`${sick} replication true`])
    await scene.test.until(() => scene.isrSizes.join() === '3,3,3')
  }),
)

test('neither a single interruption nor the restarts after it demote a broker', () =>
  withThreeNodes(async (scene) => {
    const { test } = scene
    const [id] = scene.others
    dropLink(scene, id, 2_500)
    await test.sleep(6_000)
    expect([scene.degraded, scene.isrSizes]).toEqual([[], [3, 3, 3]])
    for (const how of ['clean', 'kill'] as const) {
      await test.hosts.stop(id, how)
      test.hosts.start(id)
      await scene.write(6_000)
      expect([scene.degraded, scene.isrSizes]).toEqual([[], [3, 3, 3]])
    }
  }))
