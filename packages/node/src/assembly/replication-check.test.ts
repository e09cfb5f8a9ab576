import type { BrokerRegistration } from '@kavka/controller'
import { PeerState } from '@kavka/controller'
import { silentLogger } from '@kavka/kernel'
import { VirtualScheduler } from '@kavka/testkit'
import type { ReplicationProbeResult } from '@kavka/transport'
import { ReplicationCheck } from './replication-check.ts'

const SESSION_MS = 9_000
const CLOSED: ReplicationProbeResult = { kind: 'closed', reason: 'the connection was closed' }
const REFUSED: ReplicationProbeResult = { kind: 'unreachable', reason: 'connect ECONNREFUSED' }
const DELAY_MS = 35_000
const accepted = (nodeId: number, ip = '10.0.0.1'): ReplicationProbeResult => ({ kind: 'accepted', nodeId, ip })

/**
 * Creates broker 1 and its peers. Each peer has the listeners CLIENTS and INTERNAL, and both listeners use the peer's
 * ID as their port number.
 */
function cluster(peerIds: readonly number[], respond: (id: number, listener: string) => ReplicationProbeResult) {
  const scheduler = new VirtualScheduler()
  const registration = (id: number, changes = {}): BrokerRegistration => {
    const endpoints = ['CLIENTS', 'INTERNAL'].map((listener) => ({
      listener,
      host: 'kafka',
      port: id,
      securityProtocol: 'SSL',
    }))
    return { id, epoch: 1, fenced: false, endpoints, ...changes } as unknown as BrokerRegistration
  }
  const brokers = new Map([1, ...peerIds].map((id) => [registration(id).id, registration(id)]))
  const errors: unknown[] = []
  const probed: number[] = []
  const listed: string[] = []
  const awaiting = new Set<number>()
  const check = new ReplicationCheck(
    { nodeId: 1, interBrokerListener: 'INTERNAL', sessionTimeoutMs: SESSION_MS, addressChangeDelayMs: DELAY_MS },
    {
      scheduler,
      logger: { ...silentLogger, error: (message: unknown) => void errors.push(message) },
      image: () => ({ degraded: new Map(), brokers }),
      lookUp: () => Promise.resolve(listed.map((address) => ({ address }))),
      awaitingLeadership: () => awaiting,
      changed: () => {},
      probe: ({ port, listener }) => {
        probed.push(port)
        return { result: Promise.resolve(respond(port, listener)), cancel: () => {} }
      },
    },
  )
  return {
    check,
    scheduler,
    errors,
    probed,
    listed,
    awaiting,
    change: (id: number, changes: object) => brokers.set(registration(id).id, registration(id, changes)),
  }
}

test('a broker that all peers reject is not ready and names the settings, until one accepts it', async () => {
  let isFixed = false
  const { check, scheduler, errors } = cluster([2, 3], (nodeId) => (isFixed ? accepted(nodeId) : CLOSED))
  await scheduler.advance(3_000)
  expect(check.problems).toEqual(
    [2, 3].map((id) =>
      expect.stringMatching(`broker ${id} at INTERNAL://kafka:${id}: .*kavka.cluster.secret.*super.users`),
    ),
  )
  await scheduler.advance(30_000)
  expect(errors).toHaveLength(2)
  isFixed = true
  await scheduler.advance(11_000)
  expect(check.problems).toEqual([])
})

test('one misconfigured peer is logged and leaves the broker ready', async () => {
  const { check, scheduler, errors } = cluster([2, 3], (nodeId) => (nodeId === 2 ? accepted(nodeId) : CLOSED))
  await scheduler.advance(3_000)
  expect([check.problems, errors]).toEqual([[], [expect.stringContaining('Cannot replicate from broker 3')]])
})

test('a timeout does not replace the advice of a rejection', async () => {
  const { check, scheduler, probed } = cluster([2], (): ReplicationProbeResult =>
    probed.length > 8 ? REFUSED : CLOSED,
  )
  await scheduler.advance(30_000)
  expect([probed.length > 9, check.problems]).toEqual([true, [expect.stringContaining('kavka.cluster.secret')]])
})

test('a dead peer is fenced before it counts', async () => {
  const { check, scheduler, errors, change } = cluster([2], () => REFUSED)
  await scheduler.advance(SESSION_MS + 1_000)
  expect(check.problems).toEqual([])
  change(2, { fenced: true })
  await scheduler.advance(10 * SESSION_MS)
  expect([check.problems, errors]).toEqual([[], []])
})

test.each<[string, ReplicationProbeResult]>([
  ['is unreachable', REFUSED],
  ['leads to another broker', accepted(1)],
])('the address of a live peer %s', async (_, result) => {
  const { check, scheduler } = cluster([2], () => result)
  await scheduler.advance(3 * SESSION_MS)
  expect(check.problems).toEqual([expect.stringContaining('advertised.listeners')])
})

test('a peer may replicate on another listener, and is probed again only after it restarts', async () => {
  const { check, scheduler, probed, change } = cluster([2], (nodeId, listener) =>
    listener === 'CLIENTS' ? accepted(nodeId) : CLOSED,
  )
  await scheduler.advance(60_000)
  expect([check.problems, probed]).toEqual([[], [2, 2]])
  change(2, { epoch: 2 })
  await scheduler.advance(1_000)
  expect(probed).toHaveLength(4)
})

test('a peer with a new IP address is held until DNS caches have expired, and its settings are not blamed', async () => {
  let result = accepted(2)
  const { check, scheduler, errors, change } = cluster([2], () => result)
  const stateAfter = (ms: number) => scheduler.advance(ms).then(() => check.reports[0]!.state)
  expect(await stateAfter(1_000)).toBe(PeerState.REACHABLE)
  result = REFUSED
  change(2, { epoch: 2 })
  expect(await stateAfter(28_000)).toBe(PeerState.UNREACHABLE)
  result = accepted(2, '10.0.0.2')
  expect(await stateAfter(DELAY_MS - 28_000)).toBe(PeerState.ADDRESS_CHANGED)
  expect([await stateAfter(1_000), errors]).toEqual([PeerState.REACHABLE, []])
})

test.each([
  ['the same IP address', '10.0.0.1', [], {}],
  ['another address of a host that has several', '10.0.0.2', ['10.0.0.1', '10.0.0.2'], {}],
  ['a new host name', '10.0.0.2', [], { endpoints: [{ listener: 'INTERNAL', host: 'other', port: 2 }] }],
])('a peer that restarts with %s is not held', async (_, ip, addresses, changes) => {
  let result = accepted(2)
  const { check, scheduler, listed, change } = cluster([2], () => result)
  await scheduler.advance(1_000)
  result = accepted(2, ip)
  listed.push(...addresses)
  change(2, { epoch: 2, ...changes })
  check.followBrokers()
  await scheduler.advance(1)
  expect(check.reports).toEqual([{ brokerId: 2, brokerEpoch: 2, state: PeerState.REACHABLE }])
})

test('a peer that awaits a preferred election is probed again', async () => {
  let result = accepted(2)
  const { check, scheduler, awaiting } = cluster([2], () => result)
  await scheduler.advance(1_000)
  result = REFUSED
  awaiting.add(2)
  await scheduler.advance(2_000)
  expect(check.reports[0]!.state).toBe(PeerState.UNREACHABLE)
})

test.each([
  ['an unregistered process', -1, PeerState.UNREACHABLE],
  ['a process with an earlier registration', 0, PeerState.UNREACHABLE],
  ['the registered process', 1, PeerState.REACHABLE],
  ['a process whose registration this broker has not seen yet', 2, PeerState.REACHABLE],
  ['a process of 0.7.0', undefined, PeerState.REACHABLE],
])('a probe that reaches %s', async (_, brokerEpoch, state) => {
  const { check, scheduler } = cluster([2], (nodeId) => ({ kind: 'accepted', nodeId, brokerEpoch, ip: '10.0.0.1' }))
  await scheduler.advance(SESSION_MS)
  expect([check.reports[0]!.state, check.problems]).toEqual([state, []])
  await scheduler.advance(2 * SESSION_MS)
  expect(check.problems.join().includes('not the registered one')).toBe(state === PeerState.UNREACHABLE)
})
