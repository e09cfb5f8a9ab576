import type { NodeId } from '@kavka/protocol'
import { ControllerNode } from '../testing/controller-node.ts'

describe('silent hosts', () => {
  test.each([
    ['before', 0, true, 1_500],
    ['after', 1_000, false, 1_500],
    ['that a long silence follows, after', 1_000, true, 4_000],
  ])('a heartbeat %s the expiry of the voter lease', async (_, heartbeatMs, isFenced, silentMs) => {
    const node = await (await new ControllerNode().activate()).start(1, 2)
    const fromMs = node.scheduler.monotonicMs()
    await node.settle(heartbeatMs)
    void node.heartbeat(1)
    await node.settle(silentMs - heartbeatMs)
    const broker = { brokerId: 1 as NodeId, brokerEpoch: node.epochOf(1) }
    node.controller.fenceSilent({ ...broker, reason: 'host-silent', witnesses: [], fromMs, untilMs: fromMs + silentMs })
    await node.settle()
    expect([node.isFenced(1), node.controller.metrics.silentBrokersFencedTotal]).toEqual([isFenced, Number(isFenced)])
  })
})

describe('dead brokers', () => {
  test('a broken stream and a refused connection fence the broker immediately', async () => {
    const node = await (await new ControllerNode().activate()).start(1, 2)
    void node.createTopic('t', [1, 2])
    await node.settle()
    node.verdicts.set(9001, 'refused')
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    await node.settle()
    expect([node.isFenced(1), node.isFenced(2)]).toEqual([true, false])
    expect(node.partition('t')).toMatchObject({ leader: 2, isr: [2] })
    expect(node.probes).toEqual([9001])
    expect(node.scheduler.monotonicMs()).toBe(0)
  })

  test('a dead broker that is unfenced by a late heartbeat is fenced again immediately', async () => {
    const node = await new ControllerNode().activate()
    void node.register(1)
    await node.settle()
    node.controller.sessionOpened(1 as NodeId, node.epochOf(1))
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    node.verdicts.set(9001, 'refused')
    void node.heartbeat(1)
    await node.settle(10)
    expect([node.isFenced(1), node.probes]).toEqual([true, [9001]])
  })

  test('a port that closes shortly after the stream is probed again', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    await node.settle()
    expect(node.isFenced(1)).toBe(false)
    node.verdicts.set(9001, 'refused')
    await node.settle(20)
    expect(node.isFenced(1)).toBe(true)
  })

  test('a reachable broker keeps its session, and probing stops when its stream reopens', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    await node.settle(30)
    node.controller.sessionOpened(1 as NodeId, node.epochOf(1))
    node.verdicts.set(9001, 'refused')
    await node.settle(5000)
    expect(node.isFenced(1)).toBe(false)
  })

  test('an unresponsive broker is fenced only after the session timeout', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    node.verdicts.set(9001, 'unknown')
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    await node.settle(8_900)
    expect(node.isFenced(1)).toBe(false)
    await node.settle(1_200)
    expect(node.isFenced(1)).toBe(true)
    expect(node.controller.metrics.timedOutBrokerHeartbeatTotal).toBe(1)
  })

  test('a stalled controller processes queued heartbeats before it expires sessions', async () => {
    const node = await (await new ControllerNode().activate()).start(1, 2)
    await node.settle(2_000)
    const monotonicMs = node.scheduler.monotonicMs.bind(node.scheduler)
    node.scheduler.monotonicMs = () => monotonicMs() + 60_000
    // The overdue timer runs first.
    await node.settle(1_000)
    void node.heartbeat(1)
    await node.settle(30)
    expect([node.isFenced(1), node.isFenced(2), node.controller.metrics.timedOutBrokerHeartbeatTotal]).toEqual([
      false,
      true,
      1,
    ])
  })

  test('a new controller immediately detects a broker that died with the previous controller', async () => {
    const node = await (await new ControllerNode().activate()).start(1, 2)
    void node.createTopic('t', [1, 2])
    await node.settle()
    node.quorum.follow(101)
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    node.verdicts.set(9001, 'refused')
    await node.activate()
    expect(node.isFenced(1)).toBe(true)
    expect(node.isFenced(2)).toBe(false)
    expect(node.partition('t').leader).toBe(2)
    expect(node.probes).toEqual([9001])
  })

  test('without a matching inter-broker listener, all listeners must refuse connections', async () => {
    const node = await new ControllerNode().activate()
    void node.register(1, 1, ['OUTSIDE', 'INSIDE'])
    await node.settle()
    void node.heartbeat(1)
    await node.settle()
    node.verdicts.set(9001, 'refused')
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    await node.settle(10)
    expect([node.probes, node.isFenced(1)]).toEqual([[9001, 9101], false])
    node.verdicts.set(9101, 'refused')
    await node.settle(20)
    expect(node.isFenced(1)).toBe(true)
  })

  test('a dedicated controller does not assume that PLAINTEXT is the inter-broker listener', async () => {
    const node = await new ControllerNode({ 'process.roles': 'controller' }).activate()
    void node.register(1, 1, ['PLAINTEXT', 'BROKER'])
    await node.settle()
    void node.heartbeat(1)
    await node.settle()
    node.verdicts.set(9001, 'refused')
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    await node.settle(10)
    expect([node.probes, node.isFenced(1)]).toEqual([[9001, 9101], false])
  })

  test('a probe does not fence a newer registration', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    const oldEpoch = node.epochOf(1)
    node.controller.sessionLost(1 as NodeId, oldEpoch)
    void node.register(1, 77)
    await node.settle()
    void node.heartbeat(1)
    await node.settle()
    node.verdicts.set(9001, 'refused')
    await node.settle(3000)
    expect(node.epochOf(1)).toBeGreaterThan(oldEpoch)
    expect(node.isFenced(1)).toBe(false)
  })

  test('a stream that breaks again during the probe backoff is probed immediately', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    const lose = (): void => node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    lose()
    await node.settle(2_000)
    node.controller.sessionOpened(1 as NodeId, node.epochOf(1))
    await node.settle(100)
    node.verdicts.set(9001, 'refused')
    lose()
    await node.settle(30)
    expect(node.isFenced(1)).toBe(true)
  })
})
