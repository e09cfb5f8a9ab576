import type { LeaderEpoch, NodeId } from '@kavka/protocol'
import { MemoryKeyValueStore } from '@kavka/testkit'
import { DriverCluster, propose } from './testing/driver-cluster.ts'
import type { DriverNode } from './testing/driver-cluster.ts'
import { openStoredLog, recoverQuorum } from './recovery.ts'

const ids = (...values: number[]): NodeId[] => values as NodeId[]
const bytes = (text: string): Uint8Array => Buffer.from(text)

async function startedCluster(
  options: Partial<ConstructorParameters<typeof DriverCluster>[0]> = {},
): Promise<DriverCluster> {
  const cluster = new DriverCluster({ voterIds: ids(1, 2, 3), ...options })
  await cluster.start(1, 2, 3)
  await cluster.untilLed()
  return cluster
}

/** Advances virtual time until the proposal settles, and returns its outcome. */
async function proposed(cluster: DriverCluster, node: DriverNode, text: string): Promise<unknown> {
  let outcome: unknown = null
  void propose(node.driver, text).then((result) => (outcome = result))
  expect(await cluster.scheduler.runUntil(() => outcome !== null, 10_000)).toBe(true)
  return outcome
}

test('a fresh single node leads within milliseconds', async () => {
  const cluster = new DriverCluster({ voterIds: ids(1) })
  await cluster.start(1)
  expect(await cluster.untilLed()).toBeLessThan(10)
  expect(await proposed(cluster, cluster.node(1), 'hello')).toEqual({ ok: true, value: { offset: 1 } })
  expect(cluster.node(1).state.texts).toEqual(['hello'])
})

test('three fresh nodes elect a leader well under 300 ms', async () => {
  const cluster = new DriverCluster({ voterIds: ids(1, 2, 3) })
  await cluster.start(1, 2, 3)
  expect(await cluster.untilLed()).toBeLessThan(300)
  expect([...cluster.nodes.values()].map(({ driver }) => driver.state.leaderId)).toEqual(
    Array(3).fill(cluster.leader!.id),
  )
})

test('a proposal is committed in one round trip and two writes, and applied everywhere', async () => {
  const cluster = await startedCluster()
  const startMs = cluster.scheduler.monotonicMs()
  expect(await proposed(cluster, cluster.leader!, 'a')).toMatchObject({ ok: true })
  // A message takes 0.2 ms in each direction, and a write takes 2 ms. The leader's write runs in parallel with the
  // follower's write.
  expect(cluster.scheduler.monotonicMs() - startMs).toBeLessThan(3)
  await cluster.scheduler.advance(5)
  for (const { state } of cluster.nodes.values()) expect(state.texts).toEqual(['a'])
})

test('concurrent proposals are pipelined into few writes', async () => {
  const cluster = await startedCluster()
  const leader = cluster.leader!
  const startMs = cluster.scheduler.monotonicMs()
  const texts = Array.from({ length: 200 }, (_, i) => `t${i}`)
  const outcomes = Promise.all(texts.map((text) => propose(leader.driver, text)))
  await cluster.scheduler.runUntil(() => leader.state.texts.length === 200)
  expect(cluster.scheduler.monotonicMs() - startMs).toBeLessThan(10)
  expect((await outcomes).every(({ ok }) => ok)).toBe(true)
  expect(leader.state.texts).toEqual(texts)
})

test('knownEverywhere takes one round trip and does not wait for an unresponsive node', async () => {
  const cluster = await startedCluster()
  const leader = cluster.leader!
  const followers = [...cluster.nodes.values()].filter((node) => node !== leader)
  const knownAfterMs = async (): Promise<number> => {
    const startMs = cluster.scheduler.monotonicMs()
    let isKnown = false
    void leader.driver.knownEverywhere(250).then(() => (isKnown = true))
    await cluster.scheduler.runUntil(() => isKnown, 1_000)
    return cluster.scheduler.monotonicMs() - startMs
  }
  await proposed(cluster, leader, 'a')
  expect(followers.every(({ state }) => state.texts.includes('a'))).toBe(false)
  expect(await knownAfterMs()).toBeLessThan(1)
  expect(followers.every(({ state }) => state.texts.includes('a'))).toBe(true)
  expect(await knownAfterMs()).toBe(0)
  cluster.kill(followers[0]!.id, { reported: false })
  await proposed(cluster, leader, 'b')
  expect(await knownAfterMs()).toBe(250)
  await cluster.scheduler.advance(1_000)
  await proposed(cluster, leader, 'c')
  expect(await knownAfterMs()).toBeLessThan(1)
  expect(followers[1]!.state.texts).toEqual(['a', 'b', 'c'])
})

test('append returns offsets synchronously and rejects a wrong epoch', async () => {
  const cluster = await startedCluster()
  const { driver } = cluster.leader!
  const { epoch, logEndOffset } = driver.state
  const appended = driver.append(epoch, [bytes('x'), bytes('y')])
  expect(appended).toMatchObject({ ok: true, value: { baseOffset: logEndOffset, epoch } })
  expect(driver.append((epoch - 1) as typeof epoch, [bytes('z')])).toEqual({ ok: false, error: 'not-leader' })
  await cluster.scheduler.advance(20)
  expect(appended.ok && (await appended.value.committed)).toEqual({ ok: true, value: { offset: logEndOffset + 1 } })
})

test('a follower rejects proposals', async () => {
  const cluster = await startedCluster()
  const follower = [...cluster.nodes.values()].find((node) => node !== cluster.leader)!
  expect(await propose(follower.driver, 'no')).toEqual({ ok: false, error: 'not-leader' })
})

test('uncommitted proposals are bounded', async () => {
  const cluster = await startedCluster({ pendingEntriesMax: 3 })
  const { driver } = cluster.leader!
  const { epoch } = driver.state
  expect(driver.append(epoch, [bytes('1'), bytes('2')]).ok).toBe(true)
  expect(driver.append(epoch, [bytes('3'), bytes('4')])).toEqual({ ok: false, error: 'too-many-pending' })
  expect(driver.append(epoch, [bytes('3')]).ok).toBe(true)
  await cluster.scheduler.advance(20)
  expect(driver.append(epoch, [bytes('4')]).ok).toBe(true)
})

test('after kill -9 of the leader, failover takes under 100 ms and loses no committed entry', async () => {
  const cluster = await startedCluster()
  const old = cluster.leader!
  await proposed(cluster, old, 'kept')
  cluster.kill(old.id, { reported: true })
  expect(await cluster.untilLed()).toBeLessThan(100)
  expect(cluster.leader!.state.texts).toEqual(['kept'])
  await proposed(cluster, cluster.leader!, 'after')
  await cluster.start(old.id)
  await cluster.untilLed()
  expect(cluster.node(old.id).state.texts).toEqual(['kept', 'after'])
})

test('an unreported leader failure is detected by the fetch timeout', async () => {
  const cluster = await startedCluster()
  cluster.kill(cluster.leader!.id, { reported: false })
  const tookMs = await cluster.untilLed()
  expect(tookMs).toBeGreaterThan(1000)
  expect(tookMs).toBeLessThan(3500)
})

test('a stopping leader hands over immediately', async () => {
  const cluster = await startedCluster()
  const old = cluster.leader!
  const stopped = old.driver.stop()
  await cluster.scheduler.advance(5)
  await stopped
  old.alive = false
  expect(await cluster.untilLed()).toBeLessThan(150)
  expect(await propose(old.driver, 'no')).toEqual({ ok: false, error: 'not-leader' })
})

test('acknowledged entries survive a simultaneous crash of all nodes', async () => {
  const cluster = await startedCluster()
  const leader = cluster.leader!
  const acknowledged: string[] = []
  for (let i = 0; i < 20; i++) {
    void propose(leader.driver, `n${i}`).then(({ ok }) => ok && acknowledged.push(`n${i}`))
    await cluster.scheduler.advance(0.7)
  }
  for (const id of [1, 2, 3]) cluster.kill(id, { reported: false })
  expect(acknowledged.length).toBeGreaterThan(0)
  await cluster.start(1, 2, 3)
  await cluster.untilLed()
  for (const { state } of cluster.nodes.values()) expect(state.texts).toEqual(expect.arrayContaining(acknowledged))
})

test('a deposed leader settles its pending proposals as not-leader, once', async () => {
  const cluster = await startedCluster()
  const old = cluster.leader!
  const others = [1, 2, 3].filter((id) => id !== old.id)
  cluster.network.partition([1, 2, 3], [others])
  const outcomes: unknown[] = []
  void propose(old.driver, 'lost').then((outcome) => outcomes.push(outcome))
  await cluster.scheduler.advance(8000)
  expect(outcomes).toEqual([{ ok: false, error: 'not-leader' }])
  expect(old.driver.state.kind).not.toBe('leader')
  cluster.network.heal()
  await cluster.untilLed()
  expect(outcomes).toHaveLength(1)
  expect(old.state.texts).toEqual([])
})

test('a failed write is fatal, is reported once, and stops all messages', async () => {
  const cluster = await startedCluster()
  const broken = cluster.leader!
  broken.store.failNext('write', new Error('EIO'))
  const outcome = propose(broken.driver, 'lost')
  await cluster.scheduler.advance(10)
  expect(broken.fatal).toEqual([new Error('EIO')])
  expect(await outcome).toEqual({ ok: false, error: 'not-leader' })
  const { sent } = cluster.network.counts
  for (const node of cluster.nodes.values()) if (node !== broken) node.alive = false
  await cluster.scheduler.advance(10_000)
  const sentByOthers = cluster.network.counts.sent - sent
  broken.driver.receive({
    kind: 'begin-quorum-epoch',
    clusterId: 'test-cluster',
    from: 9 as NodeId,
    to: broken.id,
    epoch: 99 as never,
  })
  await cluster.scheduler.advance(1000)
  expect(cluster.network.counts.sent - sent).toBe(sentByOthers)
  expect(broken.fatal).toHaveLength(1)
})

test('an exception in the state machine stops the node and is reported', async () => {
  const cluster = await startedCluster()
  const leader = cluster.leader!
  leader.state.onCommitted = () => {
    throw new Error('a bug')
  }
  void propose(leader.driver, 'x')
  await cluster.scheduler.advance(20)
  expect(leader.fatal).toEqual([new Error('a bug')])
})

test('snapshots are triggered by size and loaded by a new observer and a lagging node', async () => {
  const cluster = await startedCluster({ snapshotAfterBytes: 100, logRetainedBytes: 0, snapshotPieceBytesMax: 50 })
  const away = [...cluster.nodes.values()].find((node) => node !== cluster.leader)!
  await proposed(cluster, cluster.leader!, 'before')
  await cluster.scheduler.advance(20)
  cluster.kill(away.id, { reported: true })
  for (let i = 0; i < 50; i++) await proposed(cluster, cluster.leader!, `some longer text ${i}`)
  await cluster.start(away.id, 4)
  await cluster.untilLed()
  const { texts } = cluster.leader!.state
  expect(texts).toHaveLength(51)
  for (const id of [away.id, 4]) {
    expect(cluster.node(id).state.texts).toEqual(texts)
    expect(cluster.node(id).state.snapshotsLoaded).toBe(1)
  }
  cluster.kill(4, { reported: false })
  await cluster.start(4)
  await cluster.untilLed()
  expect(cluster.node(4).state.texts).toEqual(texts)
})

test('entries are committed while a snapshot is written, and a restart replays them after it', async () => {
  const cluster = await startedCluster({ snapshotAfterBytes: 5, logRetainedBytes: 0 })
  const leader = cluster.leader!
  leader.state.emptyChunks = 100
  for (const text of ['first', 'second', 'third']) await proposed(cluster, leader, text)
  expect(leader.store.content.has('raft/snapshot')).toBe(false)
  await cluster.scheduler.advance(200)
  cluster.kill(leader.id, { reported: true })
  await cluster.start(leader.id)
  await cluster.untilLed()
  expect(cluster.node(leader.id).state).toMatchObject({ snapshotsLoaded: 1, texts: ['first', 'second', 'third'] })
})

test('a snapshot from the leader replaces the one that a node is writing', async () => {
  const cluster = await startedCluster({ snapshotAfterBytes: 5, logRetainedBytes: 0 })
  const slow = [...cluster.nodes.values()].find((node) => node !== cluster.leader)!
  slow.state.emptyChunks = 5_000
  await proposed(cluster, cluster.leader!, 'first')
  await cluster.untilLed()
  slow.alive = false
  for (const text of ['second', 'third']) await proposed(cluster, cluster.leader!, text)
  slow.alive = true
  await cluster.scheduler.advance(6_000)
  expect(slow.state).toMatchObject({ snapshotsLoaded: 1, texts: ['first', 'second', 'third'] })
  expect(slow.fatal).toEqual([])
})

test('snapshots are triggered by time if there are new entries', async () => {
  const cluster = await startedCluster({ snapshotAfterMs: 5000 })
  const hasSnapshot = (): boolean => cluster.leader!.store.content.has('raft/snapshot')
  await proposed(cluster, cluster.leader!, 'a')
  expect(hasSnapshot()).toBe(false)
  await cluster.scheduler.advance(6000)
  await proposed(cluster, cluster.leader!, 'b')
  await cluster.scheduler.advance(10)
  expect(hasSnapshot()).toBe(true)
})

test('the leader reports the progress of voters and observers', async () => {
  const cluster = await startedCluster()
  await cluster.start(4)
  await cluster.untilLed()
  await cluster.scheduler.advance(1000)
  const { state } = cluster.leader!.driver
  const wallMs = cluster.scheduler.wallMs()
  expect(state.voterIds).toEqual([1, 2, 3])
  expect(state.voters.map(({ nodeId, logEndOffset }) => [nodeId, logEndOffset])).toEqual(
    [1, 2, 3].map((id) => [id, state.logEndOffset]),
  )
  expect(state.observers.map(({ nodeId, logEndOffset }) => [nodeId, logEndOffset])).toEqual([[4, state.logEndOffset]])
  for (const { lastFetchMs, lastCaughtUpMs } of [...state.voters, ...state.observers]) {
    expect(wallMs - lastFetchMs).toBeLessThanOrEqual(501)
    expect(wallMs - lastCaughtUpMs).toBeLessThanOrEqual(501)
  }
})

test('rejects the state of another cluster or node, and detects corruption', async () => {
  const cluster = await startedCluster()
  const node = cluster.node(1)
  cluster.kill(1, { reported: false })
  const foreign = new DriverCluster({ voterIds: ids(1, 2, 3), clusterId: 'other' })
  foreign.nodes.set(1, node)
  await expect(foreign.start(1)).rejects.toThrow('belongs to node 1 of cluster test-cluster')
  const content = new Map(node.store.content)
  content.get('raft/hard-state')![8]! ^= 1
  cluster.nodes.set(1, { ...node, store: node.store })
  await expect(cluster.start(1)).rejects.toThrow('corrupt at raft/hard-state')
})

test('a controller keeps its voters if the list grows, and does not start if the list omits one of them', async () => {
  const cluster = new DriverCluster({ voterIds: ids(1) })
  await cluster.start(1)
  cluster.kill(1, { reported: false })
  cluster.voterIds = ids(1, 2, 3)
  await cluster.start(1)
  await cluster.untilLed()
  expect(cluster.node(1).driver.state.voterIds).toEqual([1])
  cluster.kill(1, { reported: false })
  cluster.voterIds = ids(2, 3)
  await expect(cluster.start(1)).rejects.toThrow('belongs to controllers 1, but controller.quorum.voters names 2, 3')
})

async function changeVoters(cluster: DriverCluster, ...voterIds: number[]): Promise<void> {
  const { driver } = cluster.leader!
  const voters = ids(...voterIds).map((id) => ({ id, directoryId: null, endpoints: [] }))
  expect(driver.appendVoters(driver.role.epoch, { voters, removed: [] }).ok).toBe(true)
  await cluster.untilLed()
}

test('the voters of a dynamic quorum survive a restart and reach a new node in a snapshot', async () => {
  const cluster = new DriverCluster({ voterIds: ids(1, 2), snapshotAfterBytes: 1, logRetainedBytes: 0 })
  await cluster.start(1, 2, 3)
  await cluster.untilLed()
  await changeVoters(cluster, 1, 2, 3)
  await proposed(cluster, cluster.leader!, 'trims the log')
  cluster.kill(1, { reported: false })
  await cluster.start(1, 4)
  await cluster.untilLed()
  await proposed(cluster, cluster.leader!, 'by three')
  for (const id of [1, 4]) expect(cluster.node(id).driver.state.voterIds).toEqual([1, 2, 3])
  expect(cluster.node(4).state.snapshotsLoaded).toBeGreaterThan(0)
})

test('a single voter that creates a log on an empty disk stops when its former quorum contacts it', async () => {
  const cluster = new DriverCluster({ voterIds: ids(1) })
  await cluster.start(1, 2, 3)
  await cluster.untilLed()
  for (const voterIds of [[1], [1, 2], [1, 2, 3]]) await changeVoters(cluster, ...voterIds)
  cluster.kill(1, { reported: true })
  cluster.nodes.delete(1)
  await cluster.start(1)
  await cluster.scheduler.advance(5_000)
  expect(String(cluster.node(1).fatal)).toContain('has created a metadata log of its own')
  expect([2, 3].flatMap((id) => cluster.node(id).fatal)).toEqual([])
})

test.each([[[]], [[1]]])(
  'an observer with the voters %j and no leader does not spin (KAFKA-19605)',
  async (voterIds) => {
    const cluster = new DriverCluster({ voterIds: ids(...voterIds) })
    await cluster.start(2)
    await cluster.scheduler.advance(10_000)
    expect(cluster.network.counts.sent).toBeLessThan(25)
    expect(cluster.node(2).driver.state).toMatchObject({ kind: 'observer', epoch: 0 })
  },
)

test('recovery makes a survivor the only voter, with the longer log of another node', async () => {
  const cluster = new DriverCluster({ voterIds: ids(1, 2, 3) })
  await cluster.start(1, 2, 3, 4)
  await cluster.untilLed()
  cluster.kill(3, { reported: true })
  await proposed(cluster, cluster.leader!, 'only on the lost voters and the observer')
  await cluster.untilLed()
  for (const id of [1, 2, 4]) cluster.kill(id, { reported: false })
  const [own, source] = await Promise.all(
    [3, 4].map(async (id) => {
      const node = cluster.node(id)
      node.store = new MemoryKeyValueStore({}, {}, node.store.content)
      const log = await openStoredLog(node.store)
      return log.ok ? log.value! : undefined
    }),
  )
  // The entries of this test are not metadata records.
  const codec = { encode: () => new Uint8Array(), decode: () => [], decodeEach: () => [] }
  await recoverQuorum(own!, source!, { id: own!.identity.nodeId as NodeId, directoryId: null, endpoints: [] }, codec)
  for (const id of [3, 4]) cluster.kill(id, { reported: false })
  await cluster.start(3, 4)
  await cluster.untilLed()
  expect(cluster.node(3).state.texts).toEqual(['only on the lost voters and the observer'])
  expect(cluster.node(4).driver.state).toMatchObject({ voterIds: [3], leaderId: 3 })
})

/** A three-node cluster that has committed the entry `kept`. The given nodes then lost their logs. */
async function membersWithout(...lost: number[]): Promise<DriverCluster> {
  const before = await startedCluster()
  await proposed(before, before.leader!, 'kept')
  await before.scheduler.advance(20)
  const after = new DriverCluster({ voterIds: ids(1, 2, 3), past: 'member' })
  for (const [id, node] of before.nodes) {
    const store = new MemoryKeyValueStore({}, {}, lost.includes(id) ? new Map() : node.store.content)
    store.crash()
    after.nodes.set(id, { ...node, alive: false, store })
  }
  return after
}

test('members that lost their logs replicate the surviving log instead of bootstrapping a new one', async () => {
  const cluster = await membersWithout(1, 2)
  await cluster.start(1, 2)
  await cluster.scheduler.advance(30_000)
  expect(cluster.leader).toBeNull()
  await cluster.start(3)
  await cluster.untilLed()
  for (const { state } of cluster.nodes.values()) expect(state.texts).toEqual(['kept'])
  cluster.kill(3, { reported: true })
  await cluster.untilLed()
})

test('messages of another cluster are dropped', async () => {
  const cluster = await startedCluster()
  const { driver } = cluster.leader!
  const { epoch } = driver.state
  driver.receive({
    kind: 'begin-quorum-epoch',
    clusterId: 'other',
    from: 2 as NodeId,
    to: cluster.leader!.id,
    epoch: (epoch + 5) as typeof epoch,
  })
  await cluster.scheduler.advance(10)
  expect(driver.state.epoch).toBe(epoch)
})

test('ignores an epoch so large that it would leave no room for further elections', async () => {
  const cluster = await startedCluster()
  const leader = cluster.leader!
  const { epoch } = leader.driver.state
  const from = [...cluster.nodes.values()].find(({ id }) => id !== leader.id)!.id
  leader.driver.receive({
    clusterId: 'test-cluster',
    from,
    to: leader.id,
    epoch: (2 ** 31 - 1) as LeaderEpoch,
    kind: 'begin-quorum-epoch',
  })
  await cluster.scheduler.advance(100)
  expect(leader.driver.state).toMatchObject({ kind: 'leader', epoch })
})

test('an idle quorum sends only a few messages per second', async () => {
  const cluster = await startedCluster()
  const { sent } = cluster.network.counts
  await cluster.scheduler.advance(10_000)
  expect((cluster.network.counts.sent - sent) / 10).toBeLessThan(10)
})
