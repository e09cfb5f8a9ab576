import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { PeerState } from '../metadata/reachability.ts'
import { ControllerNode, outcomeOf } from '../testing/controller-node.ts'
import { HANDBACK_DELAY_MS } from './leadership-handback.ts'

const BROKERS = [1, 2, 3, 4]

/** Broker 1, the preferred leader of topic t, has restarted and rejoined the ISR. Broker 4 has no replica. */
async function restarted() {
  const node = await (await new ControllerNode().activate()).start(...BROKERS)
  void node.createTopic('t', [1, 2, 3])
  await node.settle()
  node.verdicts.set(9001, 'refused')
  node.controller.sessionLost(1 as NodeId, node.epochOf(1))
  await node.settle()
  node.verdicts.clear()
  await node.start(1)
  void node.alterIsr('t', [2, 3, 1])
  await node.settle()
  /** By reporter, what it reports about broker 1. */
  const states = new Map<number, number>()
  const heartbeat = (id: number, wants: object = {}) => {
    const peers = BROKERS.filter((peer) => peer !== id).map((brokerId) => ({
      brokerId,
      brokerEpoch: node.epochOf(brokerId),
      state: (brokerId === 1 ? states.get(id) : undefined) ?? PeerState.REACHABLE,
    }))
    return outcomeOf(node.heartbeat(id, { peers, ...wants }))
  }
  async function live(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 1000) {
      for (const id of BROKERS) heartbeat(id)
      await node.settle()
      await node.settle(1000)
    }
  }
  return { node, states, heartbeat, live }
}

test('a reachable broker gets its leaderships back after the usual delay', async () => {
  const { node, live } = await restarted()
  await live(HANDBACK_DELAY_MS - 1000)
  expect(node.partition('t').leader).toBe(2)
  await live(1000)
  expect(node.partition('t').leader).toBe(1)
})

test.each([
  ['a follower cannot connect', 3, PeerState.UNREACHABLE, 'broker 3 cannot connect to broker 1'],
  ['a follower has not probed it', 3, PeerState.UNPROBED, 'broker 3 has not connected'],
  ['any broker has seen its address change', 4, PeerState.ADDRESS_CHANGED, 'DNS caches'],
])('the preferred election waits while %s, and follows at once', async (_, reporter, state, reason) => {
  const { node, states, heartbeat, live } = await restarted()
  states.set(reporter, state)
  await live(310_000)
  const reply = heartbeat(1)
  await node.settle()
  expect(node.partition('t').leader).toBe(2)
  expect(reply.value).toMatchObject({ body: { leadershipHold: expect.stringContaining(reason) } })
  states.clear()
  await live(1000)
  expect(node.partition('t').leader).toBe(1)
})

test('a broker without a replica in the ISR cannot object that it fails to connect', async () => {
  const { node, states, live } = await restarted()
  states.set(4, PeerState.UNREACHABLE)
  await live(HANDBACK_DELAY_MS)
  expect(node.partition('t').leader).toBe(1)
})

test('a requested election names the reason for its failure', async () => {
  const { node, states, live } = await restarted()
  states.set(3, PeerState.UNREACHABLE)
  await live(1000)
  const reply = outcomeOf(node.request(ApiKey.ElectLeaders, 2, { electionType: 0, topicPartitions: null }))
  await node.settle()
  const error = {
    errorCode: ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
    errorMessage: expect.stringContaining('broker 3'),
  }
  expect(reply.value).toMatchObject({ body: { replicaElectionResults: [{ partitionResult: [error] }] } })
})

test('a controlled shutdown and a new topic avoid a held broker, unless no other replica can lead', async () => {
  const { node, states, heartbeat, live } = await restarted()
  states.set(4, PeerState.ADDRESS_CHANGED)
  await live(1000)
  void node.createTopic('new', [1, 2])
  await node.settle()
  expect(node.partition('new').leader).toBe(2)
  heartbeat(2, { wantShutDown: true })
  await node.settle()
  expect([node.partition('t').leader, node.partition('new').leader]).toEqual([3, 1])
})
