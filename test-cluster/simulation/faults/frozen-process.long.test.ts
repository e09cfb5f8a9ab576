import type { NodeId } from '@kavka/protocol'
import { withTieredCluster } from '../tiering/tiered-cluster.ts'
import { COST_MS_MAX, costMsOf, withNodes } from './failover-scene.ts'
import type { Failure } from './failover-scene.ts'

test.each<Failure>([
  ['the active controller', 'freezes', 3, 'busy', 'restarted'],
  ['a standby controller', 'freezes', 3, 'idle', 'new'],
  ['the group coordinator', 'has its port closed', 3, 'idle', 'new'],
])('writes resume within 5 s if %s %s (%d nodes, %s, %s)', async (...failure) => {
  expect(await costMsOf(...failure)).toBeLessThan(COST_MS_MAX)
})

test('a heartbeat to a frozen controller does not keep a broker from renewing its lease', () =>
  withNodes(3, async ({ test }) => {
    const frozen = test.cluster.activeController!
    frozen.process.pause()
    await test.sleep(4_500)
    for (const node of test.cluster.nodes()) expect(node.isCurrentBroker).toBe(node !== frozen)
  }))

test.each([
  ['one node has ticks of 800 ms', [2], 800, 12],
  ['all nodes have ticks of 400 ms', [1, 2, 3], 400, 20],
  ['one node pauses for 2.9 s', [2], 2_900, 1],
  ['all nodes pause for 6 s and resume one by one', [1, 2, 3], 6_000, 1],
])('no broker is fenced if %s', (_, ids, pauseMs, count) =>
  withNodes(3, async ({ test }) => {
    const processes = ids.map((id) => test.cluster.node(id as NodeId)!.process)
    for (let round = 0; round < count; round++) {
      for (const process of processes) process.pause()
      await test.sleep(pauseMs)
      for (const process of processes) {
        process.resume()
        await test.sleep(pauseMs / 6)
      }
    }
    expect([...test.cluster.nodes()].map((node) => node.controller!.metrics.silentBrokersFencedTotal)).toEqual([
      0, 0, 0,
    ])
  }),
)

test('a leader whose port was closed before its only follower connected is replaced, and stays demoted', () =>
  withTieredCluster({ nodeCount: 3, voterCount: 3 }, async (test) => {
    test.cluster.brokerPorts.closed.add(2)
    await test.createTopic('orders', {}, [2, 3])
    await test.sleep(COST_MS_MAX)
    for (let second = 0; second < 20; second++) {
      expect(test.leaderOf('orders')).toBe(3)
      await test.sleep(1_000)
    }
  }))
