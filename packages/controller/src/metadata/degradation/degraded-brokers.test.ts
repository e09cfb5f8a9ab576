import { ApiKey } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'
import { brokerChange } from '../records.ts'
import type { Vitals } from './observed-broker.ts'
import { DegradedBrokers } from './degraded-brokers.ts'
import { demotionRecords } from './demotion.ts'
import { VITALS_INTERVAL_MS } from './thresholds.ts'

/** By broker, the measurements that differ from the healthy ones. */
type Reports = Readonly<Record<number, Partial<Vitals> | 'silent'>>

const WORK = { diskBytesPerSecond: 5e6, syncsPerSecond: 200, connectionsMax: 10_000, isSaturated: false }
const HEALTHY: Vitals = {
  diskStallMs: 0,
  diskDelayMs: 2,
  diskBytesPerSecond: 5e6,
  loopDelayMs: 1,
  cpuMsPerSecond: 100,
  refusedConnections: 0,
  clockOffsetMs: 0,
  followers: [],
  leaders: [],
  replicas: [],
  loopPauseMs: 0,
  diskPauseMs: 0,
  isCatchingUp: false,
  work: WORK,
}
const HUNG = { diskStallMs: 3_000, ...work({ diskBytesPerSecond: 1e4, syncsPerSecond: 0 }) }
const SLOW = { diskDelayMs: 800, diskPauseMs: 900, ...work({ diskBytesPerSecond: 1e5, syncsPerSecond: 5 }) }
/** Both disks are slow and have much work. `BULK` has clearly more than the healthy peers. */
const CAPPED = { diskDelayMs: 800, diskPauseMs: 900, ...work({ syncsPerSecond: 5 }) }
const BULK = { ...CAPPED, ...work({ diskBytesPerSecond: 12e6, syncsPerSecond: 5 }) }
const IDLE = work({ diskBytesPerSecond: 0, syncsPerSecond: 1 })
const STARVED = { loopDelayMs: 400, diskDelayMs: 500, cpuMsPerSecond: 40 }
const QUEUED = { diskDelayMs: 57, diskPauseMs: 100, cpuMsPerSecond: 950, ...work({ isSaturated: true }) }
const busy = (diskDelayMs: number, syncsPerSecond: number): Partial<Vitals> => ({
  diskDelayMs,
  diskPauseMs: 3 * diskDelayMs,
  ...work({ syncsPerSecond }),
})
/** A new process does not measure its event loop's delay and work yet. */
const WARMING_UP = { loopDelayMs: -1, cpuMsPerSecond: 0, ...work({ isSaturated: true }) }
const AT_QUOTA = { loopDelayMs: 80, loopPauseMs: 90, cpuMsPerSecond: 200 }

function work(changes: Partial<typeof WORK>): Partial<Vitals> {
  const changed = { ...WORK, ...changes }
  return { work: changed, diskBytesPerSecond: changed.diskBytesPerSecond }
}

function stalls(byFollower: Readonly<Record<number, number>>): Partial<Vitals> {
  return { followers: Object.entries(byFollower).map(([id, stallMs]) => ({ brokerId: Number(id), stallMs })) }
}

function misses(byLeader: Readonly<Record<number, number>>): Partial<Vitals> {
  return { leaders: stalls(byLeader).followers! }
}

/** A leader's report on the late shares of brokers 1, 2, 3 and so on. At 100%, no frame is confirmed quickly. */
function late(...percents: number[]): Partial<Vitals> {
  return {
    replicas: percents.map((latePercent, index) => ({
      brokerId: index + 1,
      latePercent,
      busyPercent: 100,
      isAlwaysLate: latePercent === 100,
    })),
  }
}

/** Brokers 1 to 3 all report these shares. */
function agreed(percents: number[], own: Readonly<Record<number, Partial<Vitals>>> = {}): Reports {
  return Object.fromEntries([1, 2, 3].map((id) => [id, { ...late(...percents), ...own[id] }]))
}

function watched(count = 3, hasBrokenLink = false) {
  const cluster = new TestCluster().start(...Array.from({ length: count }, (_, index) => index + 1))
  const brokers = new DegradedBrokers(cluster.settings, { hasBrokenLink: () => hasBrokenLink })
  const after = (durationMs: number, reports: Reports): string => {
    for (const untilMs = cluster.nowMs + durationMs; cluster.nowMs < untilMs; cluster.nowMs += VITALS_INTERVAL_MS) {
      for (const id of cluster.image.brokers.keys()) {
        const report = reports[id]
        if (report !== 'silent') brokers.report(cluster.image, id, { ...HEALTHY, ...report }, cluster.nowMs)
      }
      cluster.commit(brokers.review(cluster.image, cluster.nowMs))
    }
    return Array.from(cluster.image.degraded, ([id, one]) => `${id} ${one.cause}${one.isDemoted ? ' demoted' : ''}`)
      .toSorted()
      .join(', ')
  }
  return { cluster, brokers, after }
}

test.each<[string, Reports, string]>([
  ['a hung disk', { 1: stalls({ 2: 3_000, 3: 0 }), 2: HUNG }, '2 disk-hung demoted'],
  ['a slow disk that makes its broker late', agreed([0, 90, 0], { 2: SLOW }), '2 disk-slow demoted'],
  ['a slow disk without a late share', { 2: SLOW }, '2 disk-slow'],
  ['a slow disk with as much work as its peers', agreed([0, 100, 1], { 2: CAPPED }), '2 disk-slow demoted'],
  ['a slow disk with more bytes than its peers', agreed([0, 90, 1], { 2: BULK }), ''],
  ['a slow disk with more syncs than its peers', agreed([0, 90, 1], { 2: busy(220, 500) }), ''],
  ['a late event loop with more work than its peers', agreed([0, 40, 0], { 2: AT_QUOTA }), ''],
  [
    'a late event loop with less work than a peer',
    agreed([0, 40, 0], { 1: { cpuMsPerSecond: 300 }, 2: AT_QUOTA }),
    '2 event-loop demoted',
  ],
  ['a distant follower behind a proxy', agreed([0, 100, 0]), ''],
  ['a hung disk with much work', agreed([0, 30, 0], { 2: { diskStallMs: 3_000 } }), '2 disk-hung demoted'],
  ['a stuttering process', agreed([1, 56, 0], { 2: { loopPauseMs: 600 } }), '2 event-loop demoted'],
  ['a lossy network', { 1: late(0, 50, 0), 2: late(30, 0, 30), 3: late(0, 50, 0) }, '2 replication demoted'],
  ['the lossy network of the only leader', { 2: late(30, 0, 30) }, '2 replication demoted'],
  ['one lossy link', { 1: late(0, 40, 0), 2: late(40, 0, 0), 3: late(0, 0, 0) }, '2 replication demoted'],
  ['a late share below the threshold', agreed([0, 19, 0], { 2: CAPPED }), ''],
  ['a late share that is not five times the others', agreed([7, 30, 0], { 2: CAPPED }), ''],
  ['one leader with a late and a fairly late follower', { 1: late(0, 22, 10) }, ''],
  ['a broker that falls behind on equally saturated disks', agreed([0, 60, 0], { 1: BULK, 2: BULK, 3: BULK }), ''],
  ['one leader on saturated disks', { 1: { ...BULK, ...late(30, 30, 30) }, 2: BULK, 3: BULK }, ''],
  ['short disk delays behind a saturated event loop', agreed([0, 22, 0], { 2: QUEUED }), ''],
  ['the busiest of three busy event loops', agreed([0, 22, 0], { 1: { cpuMsPerSecond: 960 }, 2: QUEUED }), ''],
  ['a saturated broker that has just started', agreed([0, 36, 0], { 2: WARMING_UP }), ''],
  [
    'short disk delays of a saturated broker that has just started',
    agreed([0, 36, 0], { 2: { ...QUEUED, ...WARMING_UP } }),
    '',
  ],
  [
    'a slow disk of a broker that has just started',
    agreed([0, 90, 0], { 2: { ...WARMING_UP, ...SLOW } }),
    '2 disk-slow demoted',
  ],
  [
    'a hung disk of a saturated broker that has just started',
    { 2: { ...HUNG, ...WARMING_UP, diskBytesPerSecond: 0 } },
    '2 disk-hung demoted',
  ],
  ['short disk delays without saturation', agreed([0, 22, 0], { 2: { ...QUEUED, work: WORK } }), '2 disk-slow demoted'],
  [
    'a saturated broker that does clearly less work than its peers',
    agreed([0, 22, 0], { 2: { ...QUEUED, diskPauseMs: 900, cpuMsPerSecond: 78 } }),
    '2 disk-slow demoted',
  ],
  ['the busiest of three full disks', agreed([0, 50, 0], { 1: busy(65, 47), 2: busy(220, 50), 3: busy(72, 48) }), ''],
  [
    'a slow disk that completes as many syncs as its fast peers',
    agreed([0, 50, 0], { 1: busy(5, 47), 2: busy(220, 50), 3: busy(5, 48) }),
    '2 disk-slow demoted',
  ],
  ['a broker that copies a backlog', agreed([0, 90, 0], { 2: { ...CAPPED, isCatchingUp: true } }), ''],
  ['a slow disk that delays no write', agreed([0, 1, 0], { 2: SLOW }), '2 disk-slow'],
  [
    'a starved process that is late',
    agreed([0, 90, 0], { 2: { ...STARVED, loopPauseMs: 450 } }),
    '2 event-loop demoted',
  ],
  ['a starved process without a late share', { 2: STARVED }, '2 event-loop'],
  ['a wrong clock', { 2: { clockOffsetMs: -3e9 } }, '2 clock'],
  ['a low connection limit', { 2: { refusedConnections: 9, ...work({ connectionsMax: 500 }) } }, '2 connections'],
  ['a connection storm at equal limits', { 2: { refusedConnections: 9 } }, '2 connections'],
  ['a hot partition at equal CPU quotas', { 1: { cpuMsPerSecond: 190 }, 2: AT_QUOTA, 3: { cpuMsPerSecond: 150 } }, ''],
  ['a disk that is busy with many syncs', { 2: { diskDelayMs: 800 } }, ''],
  ['a bulk load on all disks', { 1: BULK, 2: BULK, 3: BULK }, ''],
  ['one very large sync', { 2: { ...BULK, diskStallMs: 3_000 } }, ''],
  ['a shared drive', { 1: { diskDelayMs: 5 }, 2: { diskDelayMs: 120, ...IDLE }, 3: { diskDelayMs: 40 } }, ''],
  ['a saturated follower', { 3: stalls({ 1: 0, 2: 3_000 }), 2: work({ isSaturated: true }) }, ''],
  ['a saturated leader', { 2: { ...stalls({ 1: 3_000, 3: 3_000 }), ...work({ isSaturated: true }) } }, ''],
  ['an unreachable leader', { 2: stalls({ 1: 3_000, 3: 1_500 }) }, '2 replication demoted'],
  [
    'a leader that lost its only follower',
    { 2: stalls({ 3: 3_000 }), 3: misses({ 2: 2_000 }) },
    '2 replication demoted',
  ],
  [
    'an idle leader that no follower reaches',
    { 1: misses({ 2: 3_000 }), 3: misses({ 2: 1_500 }) },
    '2 replication demoted',
  ],
  ['an idle leader that one follower reaches', { 1: misses({ 2: 3_000 }), 3: misses({ 2: 0 }) }, ''],
  [
    'a leader that has not found the new controller yet',
    { 1: misses({ 2: 3_000 }), 2: 'silent' },
    '2 replication demoted',
  ],
  ['a leader that is too busy to respond', { 1: misses({ 2: 3_000 }), 2: AT_QUOTA }, ''],
  ['a follower that reaches no leader', { 2: misses({ 1: 3_000, 3: 3_000 }) }, '2 replication demoted'],
  ['one stalled follower', { 3: stalls({ 1: 0, 2: 3_000 }) }, '2 replication demoted'],
  ['a paused follower', { 3: stalls({ 2: 3_000 }), 2: 'silent' }, '2 replication demoted'],
  ['a disk that is busy with a catch-up', { 2: BULK }, ''],
  ['a busy event loop', { 2: { loopDelayMs: 400, cpuMsPerSecond: 900 } }, ''],
  ['saturation of all disks', { 1: { diskDelayMs: 90 }, 2: { diskDelayMs: 300 }, 3: { diskDelayMs: 50 } }, ''],
  ['two slow disks', { 1: SLOW, 2: SLOW }, '1 disk-slow, 2 disk-slow'],
  ['three hung disks', { 1: HUNG, 2: HUNG, 3: HUNG }, '1 disk-hung, 2 disk-hung, 3 disk-hung'],
  ['two different faults', { 1: { clockOffsetMs: 1e6 }, 2: HUNG }, '1 clock, 2 disk-hung demoted'],
])('the rule judges %s', (_, reports, expected) => {
  expect(watched().after(4_000, reports)).toBe(expected)
})

test.each(['diskStallMs', 'diskDelayMs', 'diskPauseMs'])(
  'a stalled stream demotes no broker if %s is high on all disks',
  (meter) => {
    const slow = { [meter]: 1_200 }
    expect(watched().after(2_000, { 1: { ...slow, ...stalls({ 3: 2_500 }) }, 2: slow, 3: slow })).not.toContain(
      'demoted',
    )
  },
)

test('a short stall demotes nobody', () => {
  const { after } = watched()
  expect([after(1_000, { 2: { diskStallMs: 1_750 }, 1: stalls({ 3: 1_750 }) }), after(3_000, {})]).toEqual(['', ''])
})

test('an idle leader whose heartbeats have stopped too is left to fencing', () => {
  const { after } = watched()
  after(3_000, { 2: 'silent' })
  expect(after(1_000, { 1: misses({ 2: 2_500 }), 2: 'silent' })).toBe('')
})

test.each<[string, Reports]>([
  ['both are silent', { 2: 'silent', 3: 'silent' }],
  ['one is silent and the other has a hung disk', { 2: 'silent', 3: HUNG }],
  ['one is silent and the other keeps up', { 1: stalls({ 2: 5_000, 3: 0 }), 2: 'silent' }],
])('stalled followers do not demote their leader if %s', (_, reports) => {
  const { after } = watched(5)
  after(3_000, { ...reports, 1: {} })
  expect(after(6_000, { 1: stalls({ 2: 5_000, 3: 5_000 }), ...reports })).not.toMatch(/^1 /)
})

test('a burst of work explains the late share for as long as the share shows it', () => {
  const { after } = watched()
  const worked = { cpuMsPerSecond: 600 }
  const saturated = { ...worked, ...work({ isSaturated: true }) }
  expect(
    after(6_000, agreed([0, 60, 0], { 1: saturated, 2: { ...saturated, cpuMsPerSecond: 400 }, 3: saturated })),
  ).toBe('')
  const afterwards = agreed([0, 40, 0], { 1: worked, 2: worked, 3: worked })
  expect(after(7_000, afterwards)).toBe('')
  expect(after(5_000, afterwards)).toBe('2 replication demoted')
})

test('a burst of work after the start explains the late share when the meters begin to report', () => {
  const { after } = watched()
  expect(after(4_000, agreed([0, 60, 0], { 2: WARMING_UP }))).toBe('')
  const afterwards = agreed([0, 40, 0], { 2: { cpuMsPerSecond: 10 } })
  expect(after(7_000, afterwards)).toBe('')
  expect(after(5_000, afterwards)).toBe('2 replication demoted')
})

test('a starved broker is demoted when its meters begin to report', () => {
  const { after } = watched()
  expect(after(4_000, agreed([0, 90, 0], { 2: WARMING_UP }))).toBe('')
  const starved = { ...STARVED, loopPauseMs: 450, ...work({ isSaturated: true }) }
  expect(after(4_000, agreed([0, 90, 0], { 2: starved }))).toBe('2 event-loop demoted')
})

test('neither of two brokers is a minority', () => {
  expect(watched(2).after(4_000, { 2: HUNG })).toBe('2 disk-hung')
})

test('the stable period doubles with each relapse', () => {
  const { after } = watched()
  for (const stableMs of [10_000, 20_000, 40_000]) {
    after(1_000, { 2: HUNG })
    expect([after(stableMs - 500, {}), after(1_000, {})]).toEqual(['2 disk-hung demoted', ''])
  }
})

test('a demotion and its relapses survive fencing', () => {
  const { cluster, after } = watched()
  const broker = cluster.image.brokers.get(2 as NodeId)!
  for (const stableMs of [10_000, 20_000, 40_000]) {
    after(1_000, { 3: stalls({ 1: 0, 2: 3_000 }), 2: 'silent' })
    cluster.commit([brokerChange(broker, { fenced: true })])
    expect(after(60_000, { 2: 'silent' })).toBe('2 replication demoted')
    cluster.commit([brokerChange(broker, { fenced: false })])
    expect([after(stableMs - 500, {}), after(1_000, {})]).toEqual(['2 replication demoted', ''])
  }
})

test('a broker is demoted from its second fencing for silence in an hour, for a period that doubles', () => {
  const { cluster, brokers, after } = watched()
  const fallSilent = (): string => {
    brokers.fencedAsSilent(cluster.image, 2 as NodeId, 1_500, cluster.nowMs)
    return after(500, {})
  }
  expect([fallSilent(), after(3_600_000, {}), fallSilent()]).toEqual(['', '', ''])
  for (const stableMs of [10_000, 20_000]) {
    expect([fallSilent(), after(stableMs - 1_000, {})]).toEqual(['2 replication demoted', '2 replication demoted'])
    expect(after(1_000, {})).toBe('')
  }
})

test('a demotion lasts while the broker is late for half the threshold, and names the cause once it is known', () => {
  const { after } = watched()
  expect(after(4_000, agreed([0, 25, 0]))).toBe('2 replication demoted')
  expect(after(60_000, agreed([0, 10, 0], { 2: { loopPauseMs: 600 } }))).toBe('2 event-loop demoted')
  expect(after(7_000, agreed([0, 9, 0]))).toBe('')
})

test('a broker in its stable period gives way to one that is unwell now', () => {
  const { after } = watched()
  after(1_000, { 2: HUNG })
  expect(after(4_000, { 3: HUNG })).toBe('3 disk-hung demoted')
})

test.each<[string, Reports]>([
  ['both are silent', { 1: stalls({ 2: 3_000, 3: 3_000 }), 2: 'silent', 3: 'silent' }],
  ['they follow different leaders', { 1: stalls({ 2: 3_000 }), 2: 'silent', 3: 'silent', 4: stalls({ 3: 3_000 }) }],
  ['a third one keeps up', { 1: stalls({ 2: 3_000, 3: 3_000, 4: 0 }), 2: 'silent', 3: 'silent' }],
])('two stalled followers do not take turns at the only demotion if %s', (_, reports) => {
  const { after } = watched(4)
  after(3_000, { 2: 'silent', 3: 'silent' })
  const states = Array.from({ length: 24 }, () => after(250, reports)).slice(8)
  expect([...new Set(states)]).toEqual(['2 replication, 3 replication demoted'])
  expect(after(15_000, {})).toBe('')
})

test('a stalled follower gives way to a hung disk, and its next demotion is no relapse', () => {
  const { after } = watched()
  const stalled: Reports = { 1: stalls({ 2: 3_000 }), 2: 'silent' }
  expect(after(4_000, stalled)).toBe('2 replication demoted')
  expect(after(2_000, { ...stalled, 3: HUNG })).toBe('2 replication, 3 disk-hung demoted')
  expect(after(4_000, stalled)).toBe('2 replication demoted')
  expect(after(15_000, {})).toBe('')
})

test('a demotion moves from the follower to the leader when a second follower stalls', () => {
  const { after } = watched(3, true)
  expect(after(1_000, { 2: stalls({ 1: 0, 3: 3_000 }) })).toBe('3 replication demoted')
  expect(after(1_500, { 2: stalls({ 1: 1_000, 3: 4_000 }) })).toBe('2 replication demoted, 3 replication')
})

test.each([
  { isDemoted: true, peers: [100], expected: true },
  { isDemoted: false, peers: [100], expected: false },
  { isDemoted: true, peers: [3], expected: false },
  { isDemoted: true, peers: [100, 3], expected: false },
])(
  'controller 100 blames its own link to a silent broker (demoted: $isDemoted, stalled peers: $peers): $expected',
  ({ isDemoted, peers, expected }) => {
    const { cluster, brokers } = watched()
    const [silent, leader] = [2 as NodeId, 3 as NodeId]
    const degradation = { cause: 'replication', value: 3_000, peers: peers as NodeId[], isDemoted } as const
    const brokerEpoch = cluster.image.brokers.get(silent)!.epoch
    cluster.commit([{ ...degradation, kind: 'broker-degradation', brokerId: silent, brokerEpoch }])
    brokers.report(cluster.image, silent, HEALTHY, 0)
    brokers.report(cluster.image, leader, { ...HEALTHY, ...stalls({ 2: 0 }) }, 10_000)
    expect(brokers.hasBrokenOwnLink(cluster.image, 10_000)).toBe(expected)
  },
)

test.each<[string, Reports, string]>([
  [
    'two unreachable leaders',
    { 1: misses({ 4: 3_000 }), 2: misses({ 5: 3_000 }) },
    '4 replication demoted, 5 replication demoted',
  ],
  [
    'an unreachable leader beside late brokers',
    { 1: { ...BULK, ...misses({ 5: 3_000 }), ...late(30, 30, 30) }, 2: BULK, 3: BULK },
    '5 replication demoted',
  ],
  [
    'two stuttering brokers',
    { 1: late(0, 0, 0, 50, 50), 4: { loopPauseMs: 600 }, 5: { loopPauseMs: 600 } },
    '4 event-loop demoted, 5 event-loop demoted',
  ],
  ['two overloaded brokers', { 1: late(0, 0, 0, 50, 50), 4: BULK, 5: BULK }, ''],
])('among five brokers, the rule judges %s', (_, reports, expected) => {
  expect(watched(5).after(8_000, reports)).toBe(expected)
})

test('a demotion ends if all brokers are equally slow, although the demoted one falls behind', () => {
  const { after } = watched()
  expect(after(1_000, { 3: stalls({ 1: 0, 2: 3_000 }) })).toBe('2 replication demoted')
  expect(after(11_000, agreed([15, 60, 15], { 1: BULK, 2: BULK, 3: BULK }))).toBe('')
})

test('idle brokers neither accuse nor excuse a busy one', () => {
  const idle = { 1: IDLE, 2: IDLE, 3: IDLE }
  expect(watched(6).after(4_000, { ...idle, 4: BULK, 5: BULK, 6: BULK })).toBe('')
  expect(watched(6).after(4_000, { ...idle, 4: CAPPED, 5: late(0, 0, 0, 90) })).toBe('4 disk-slow demoted')
})

test('a wrong clock does not prolong a demotion', () => {
  const { after } = watched()
  expect(after(1_000, { 2: { ...HUNG, clockOffsetMs: 1e6 } })).toBe('2 disk-hung demoted')
  expect(after(14_000, { 2: { clockOffsetMs: 1e6 } })).toBe('2 clock')
})

test.each([
  { cause: 'disk-slow', symptom: BULK },
  { cause: 'event-loop', symptom: AT_QUOTA },
])('if $cause follows the load, no broker is demoted', ({ symptom }) => {
  const { after } = watched()
  const on = (id: number): Reports =>
    agreed(
      [1, 2, 3].map((other) => (other === id ? 40 : 0)),
      { [id]: symptom },
    )
  expect([3, 2, 1, 3].map((id) => after(10_000, on(id)))).toEqual(['', '', '', ''])
})

test('a demotion stays if the broker is still slow, although it or another broker is busy', () => {
  const { after } = watched()
  after(4_000, agreed([0, 90, 0], { 2: SLOW }))
  expect(after(20_000, agreed([0, 90, 0], { 2: CAPPED, 3: BULK }))).toBe('2 disk-slow demoted')
})

test.each([
  { replicas: [2, 1, 3], minIsr: 2, leader: 1, isr: [1, 3] },
  { replicas: [2, 1, 3], minIsr: 3, leader: 1, isr: [2, 1, 3] },
  { replicas: [2, 1], minIsr: 1, leader: 1, isr: [2, 1] },
  { replicas: [2], minIsr: 1, leader: 2, isr: [2] },
])('demoting broker 2 of $replicas with min ISR $minIsr leaves the ISR $isr', ({ replicas, minIsr, leader, isr }) => {
  const { cluster, after } = watched()
  const assignments = [{ partitionIndex: 0, brokerIds: replicas }]
  const configs = [{ name: 'min.insync.replicas', value: String(minIsr) }]
  const topics = [{ name: 'orders', numPartitions: -1, replicationFactor: -1, assignments, configs }]
  cluster.request(ApiKey.CreateTopics, 7, { topics, timeoutMs: 0, validateOnly: false })
  after(1_000, { 2: HUNG })
  const demote = (known: typeof cluster.image) => {
    cluster.commit(demotionRecords(cluster.context, 2 as NodeId, known))
    return cluster.image.topics.byName.get('orders')!.partitions[0]
  }
  const beforeHandover = cluster.image
  demote(beforeHandover)
  expect(demote(beforeHandover)).toMatchObject({ leader, isr: replicas })
  expect(demote(cluster.image)).toMatchObject({ leader, isr })
})
