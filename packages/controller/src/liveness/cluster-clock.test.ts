import { expiryTimeMs, silentLogger } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { ClusterClock } from './cluster-clock.ts'

const DAY_MS = 86_400_000

/** Node 1. Each peer is given by the skew of its clock. */
function nodeWith(voters: number[], ownSkewMs: number, peers: Record<number, number>, hasBrokers = false) {
  const time = new VirtualScheduler()
  const local = {
    skewMs: ownSkewMs,
    wallMs: (): number => time.wallMs() + local.skewMs,
    monotonicMs: () => time.monotonicMs(),
    after: time.after.bind(time),
    soon: time.soon.bind(time),
  }
  const options = { nodeId: 1 as NodeId, skewMsMax: 60_000, isShared: false }
  const clock = new ClusterClock(options, { clock: local, log: silentLogger })
  clock.start(() => hasBrokers)
  clock.setVoters(voters as NodeId[])
  for (const [id, skewMs] of Object.entries(peers)) {
    const nodeId = Number(id) as NodeId
    const clocks = [{ nodeId, wallMs: time.wallMs() + skewMs }]
    if (voters.includes(nodeId)) clock.onPong(nodeId, clocks, time.monotonicMs())
    else clock.onPing(nodeId, clocks[0]!.wallMs)
  }
  const calendar = clock.corrected(local)
  const state = () => ({
    expires: expiryTimeMs(calendar) > -Infinity,
    offsetMs: clock.offsetMs,
    errorMs: calendar.wallMs() - time.wallMs(),
  })
  return { time, local, state }
}

test.each<[string, Parameters<typeof nodeWith>, boolean, number]>([
  ['has not compared yet', [[1, 2, 3], 0, {}], false, 0],
  ['knows no voters', [[], 0, {}], false, 0],
  ['agrees with the only other running voter', [[1, 2, 3], 0, { 2: 59_000 }], true, 0],
  ['has a wrong peer', [[1, 2, 3], 0, { 2: DAY_MS, 3: 0 }], true, 0],
  ['is the median', [[1, 2, 3], 0, { 2: DAY_MS, 3: -DAY_MS }], true, 0],
  ['is ahead', [[1, 2, 3], DAY_MS, { 2: 0, 3: 0 }], false, DAY_MS],
  ['is behind', [[1, 2, 3], -DAY_MS, { 2: 0, 3: 0 }], false, -DAY_MS],
  ['starts behind the second of two voters', [[1, 2], -DAY_MS, { 2: 0 }], false, 0],
  ['wins a tie of two voters with a broker', [[1, 2], 0, { 2: DAY_MS, 7: 0 }], true, 0],
  ['is the only voter, against two brokers', [[1], DAY_MS, { 7: 0, 8: 0 }], false, DAY_MS],
  ['is a broker that is ahead', [[2, 3, 4], DAY_MS, { 2: 0, 3: 0 }], false, DAY_MS],
])('a node that %s', (_, layout, expires, offsetMs) => {
  expect(nodeWith(...layout).state()).toEqual({ expires, offsetMs, errorMs: 0 })
})

test.each([[[1, 2]], [[1, 2, 3]]])('with voters %j, a jump is corrected before the next ping', (voters) => {
  const { local, state } = nodeWith(voters, 0, Object.fromEntries(voters.slice(1).map((id) => [id, 0])))
  expect(state().expires).toBe(true)
  local.skewMs = DAY_MS
  expect(state()).toEqual({ expires: false, offsetMs: DAY_MS, errorMs: 0 })
  local.skewMs = 0
  expect(state()).toEqual({ expires: true, offsetMs: 0, errorMs: 0 })
})

test('a node that loses the majority stops expiring', async () => {
  const { time, state } = nodeWith([1, 2, 3], 0, { 2: 0, 3: 0 })
  await time.advance(10_000)
  expect(state().expires).toBe(false)
})

test('the only voter waits for the clocks of its brokers for a limited time', async () => {
  const { time, state } = nodeWith([1], 0, {}, true)
  expect(state().expires).toBe(false)
  await time.advance(10_000)
  expect(state().expires).toBe(true)
})

test('a single node accepts a forward jump after ten minutes', async () => {
  const { time, local, state } = nodeWith([1], 0, {})
  local.skewMs = DAY_MS
  expect(state()).toEqual({ expires: false, offsetMs: 0, errorMs: DAY_MS })
  await time.advance(600_000)
  expect(state().expires).toBe(true)
})
