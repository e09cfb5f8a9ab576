import { ApiKey } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { DiskQueue } from '../world/disk-queue.ts'
import { NAMES, withThreeNodes } from './sick-node-scene.ts'
import type { Scene } from './sick-node-scene.ts'
import { keepPausing, makeSick } from './sick-node.ts'

const OFTEN = { pauseMs: 50 }

/** Writes to the topics of the healthy leaders while a node is paused. Returns the longest write. */
async function freeze(scene: Scene, id: NodeId, durationMs: number): Promise<number> {
  const { process } = scene.test.cluster.node(id)!
  process.pause()
  scene.test.world.scheduler.after(durationMs, () => process.resume())
  return scene.write(durationMs, { ...OFTEN, names: scene.topicsWithout(id) })
}

test.each([1_400, 2_900, 8_000])('a follower that freezes for %d ms pauses healthy leaders for under 1.5 s', (ms) =>
  withThreeNodes(async (scene) => {
    expect(await freeze(scene, scene.others[0], ms)).toBeLessThan(1_250)
    await scene.test.until(() => scene.isrSizes.join() === '3,3,3')
  }),
)

test('a follower that was late once returns to an idle ISR at once, without a demotion', () =>
  withThreeNodes(async (scene) => {
    await freeze(scene, scene.others[0], 1_300)
    expect(scene.isrSizes.toSorted((a, b) => a - b)).toEqual([2, 2, 3])
    await scene.test.sleep(500)
    expect([scene.degraded, scene.isrSizes]).toEqual([[], [3, 3, 3]])
  }))

test.each([
  { replicas: 3, minIsr: '3' },
  { replicas: 2, minIsr: '1' },
])('a late follower stays in an ISR of $replicas with min ISR $minIsr', ({ replicas, minIsr }) =>
  withThreeNodes(async (scene) => {
    const { test, controller, others } = scene
    await test.createTopic('strict', { 'min.insync.replicas': minIsr }, [controller, ...others].slice(0, replicas))
    await test.produce('strict', 1)
    const writing = scene.write(1, { names: ['strict'] })
    await freeze(scene, others[0], 2_900)
    expect(await writing).toBeGreaterThan(2_800)
  }),
)

test.each(['leader', 'follower'])('a follower that was late once returns despite a %s throttle', (side) =>
  withThreeNodes(async (scene) => {
    const { test, others } = scene
    await test.configure(null, { [`${side}.replication.throttled.rate`]: '10' })
    for (const name of NAMES) await test.configure(name, { [`${side}.replication.throttled.replicas`]: '*' })
    await freeze(scene, others[0], 1_400)
    await scene.write(8_000, OFTEN)
    expect([scene.degraded, scene.isrSizes]).toEqual([[], [3, 3, 3]])
  }),
)

test('a node that keeps freezing stays out of the ISR, although each freeze fences it', () =>
  withThreeNodes(async (scene) => {
    const [sick] = scene.others
    const healthy = { ...OFTEN, names: scene.topicsWithout(sick) }
    makeSick(scene.test.cluster, 'relapse', sick, sick)
    await scene.write(5_000, healthy)
    expect(await scene.write(40_000, healthy)).toBeLessThan(100)
    expect(scene.test.cluster.activeController!.controller!.metrics.silentBrokersFencedTotal).toBe(5)
  }))

test.each(['another node', 'the active controller'])('writes are fast again within 10 s if %s stutters', (who) =>
  withThreeNodes(async (scene) => {
    const sick = who === 'another node' ? scene.others[0] : scene.controller
    const usualMs = await scene.write(11_000, OFTEN)
    makeSick(scene.test.cluster, 'stutter', sick, sick)
    await scene.write(10_000, OFTEN)
    expect(await scene.write(25_000, OFTEN)).toBeLessThan(2 * usualMs)
    expect(scene.degraded).toEqual([`${sick} event-loop true`])
  }),
)

test.each([
  [600, 400],
  [1_500, 1_000],
  [2_500, 300],
])(
  'the leader of the only busy partition is reported if it pauses for %d ms and runs for %d ms',
  (pausedMs, runningMs) =>
    withThreeNodes(async (scene) => {
      const [sick] = scene.others
      const names = [NAMES[sick - 1]!]
      await scene.write(10_000, { ...OFTEN, names })
      keepPausing(scene.test.cluster, sick, { pausedMs, runningMs })
      await scene.write(12_000, { ...OFTEN, names })
      expect(scene.degraded).toEqual([`${sick} event-loop false`])
    }),
)

test.each(['follows', 'only leads'])('a throttled disk is demoted although it has much work, if it %s', (role) =>
  withThreeNodes(async (scene) => {
    const { test, controller, others } = scene
    const [sick, other] = others
    await test.createTopic('load', {}, role === 'follows' ? [other, sick, controller] : [sick, other, controller])
    test.cluster.machine(sick).diskQueue = new DiskQueue({ syncMs: 1, bytesPerSecond: 2e6 }, test.world.scheduler)
    const untilMs = test.world.nowMs + 9_000
    while (test.world.nowMs < untilMs) await test.produce('load', 1, { valueBytes: 500_000 }).catch(() => {})
    expect(scene.degraded).toEqual([`${sick} disk-slow true`])
  }),
)

describe('a broker without a controller', () => {
  /** For each half second, whether the broker kept a client's connection. */
  async function availability({ test }: Scene, id: NodeId, durationMs: number): Promise<boolean[]> {
    const results = []
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 500) {
      results.push(test.ask(id, ApiKey.Metadata, 12, { topics: [] }).then(Boolean, () => false))
      await test.sleep(500)
    }
    return Promise.all(results)
  }

  test('that reaches no other broker sends its clients away repeatedly, and serves them in between', () =>
    withThreeNodes(async (scene) => {
      const { network, nodeIds } = scene.test.cluster
      const [isolated] = scene.others
      for (const peer of nodeIds) network.block(isolated, peer, 'cut')
      expect(await availability(scene, isolated, 5_000)).toContain(false)
      const later = await availability(scene, isolated, 26_000)
      expect(later.filter(Boolean).length / later.length).toBeGreaterThan(0.75)
      expect(later.slice(-26)).toContain(false)
      network.heal()
      await scene.test.sleep(3_000)
      expect(await availability(scene, isolated, 14_000)).not.toContain(false)
    }))

  test.each(['killed', 'frozen'])('keeps serving if the other two nodes are %s', (fault) =>
    withThreeNodes(async (scene) => {
      for (const id of scene.others)
        if (fault === 'killed') await scene.test.hosts.stop(id, 'kill')
        else scene.test.cluster.node(id)!.process.pause()
      expect(await availability(scene, scene.controller, 16_000)).not.toContain(false)
    }),
  )

  test('keeps serving if it reaches another broker', () =>
    withThreeNodes(
      async (scene) => {
        scene.test.cluster.network.block(scene.others[0], scene.controller, 'cut')
        expect(await availability(scene, scene.others[0], 16_000)).not.toContain(false)
      },
      { voterCount: 1 },
    ))
})
