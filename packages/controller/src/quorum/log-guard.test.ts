import type { LeaderEpoch, NodeId } from '@kavka/protocol'
import type { Entry, LogIdentity } from '../raft/messages.ts'
import { areDifferentLogs } from './log-identity.ts'
import { DriverCluster, propose, RememberingState } from './testing/driver-cluster.ts'

const ids = (...values: number[]): NodeId[] => values as NodeId[]
const OLD_ID = '1000-old'
const NEW_ID = '2000-new'

/** A text that starts with a digit is the log ID, and the text `topic` is a topic. */
class IdentifiedState extends RememberingState {
  identify(later: readonly Entry[]): LogIdentity {
    const data = later.filter(({ kind }) => kind === 'data').map(({ payload }) => Buffer.from(payload).toString())
    const texts = [...this.texts, ...data]
    const id = texts.find((text) => /^\d/.test(text)) ?? null
    return { id, proposedId: null, hasMetadata: texts.length > 0, hasTopics: texts.includes('topic') }
  }
}

async function write(cluster: DriverCluster, id: number, ...texts: string[]): Promise<void> {
  for (const text of texts) void propose(cluster.node(id).driver, text)
  await cluster.scheduler.advance(20)
}

/** Three stopped voters and the observer 4, of which the nodes in `lost` have lost their disks. */
async function stoppedCluster(texts: readonly string[], ...lost: number[]): Promise<DriverCluster> {
  const cluster = new DriverCluster({ voterIds: ids(1, 2, 3), creationWaitMs: 3_000 })
  cluster.createState = () => new IdentifiedState()
  await cluster.start(1, 2, 3, 4)
  await cluster.untilLed()
  await write(cluster, cluster.leader!.id, ...texts)
  for (const id of [1, 2, 3, 4]) cluster.kill(id, { reported: false })
  for (const id of lost) cluster.nodes.delete(id)
  return cluster
}

/** Starts node 1 as the only voter of a new log, and restarts it so that its epoch is higher than the others'. */
async function createSecondLog(cluster: DriverCluster, ...texts: string[]): Promise<void> {
  cluster.voterIds = ids(1)
  for (let restarts = 0; restarts < 5; restarts++) {
    if (restarts > 0) cluster.kill(1, { reported: false })
    await cluster.start(1)
    await cluster.scheduler.advance(10)
  }
  await write(cluster, 1, ...texts)
  cluster.voterIds = ids(1, 2, 3)
}

test.each([
  { original: [OLD_ID, 'topic'], second: [NEW_ID], stops: true },
  { original: [OLD_ID, 'topic'], second: [NEW_ID, 'topic'], stops: true },
  { original: [OLD_ID], second: [NEW_ID], stops: true },
  { original: ['written before log IDs', 'topic'], second: [NEW_ID], stops: true },
  // The clock of the new node is wrong.
  { original: [OLD_ID, 'topic'], second: ['1-new', 'topic'], stops: false },
])('the majority with $original keeps its quorum beside a single voter with $second', async (logs) => {
  const cluster = await stoppedCluster(logs.original, 1)
  await createSecondLog(cluster, ...logs.second)
  await cluster.start(2, 3, 4)
  await cluster.scheduler.advance(5_000)
  const { leaderId, epoch } = cluster.node(2).driver.state
  expect(epoch).toBeLessThan(5)
  await write(cluster, leaderId!, 'later')
  for (const id of [2, 3, 4])
    expect(cluster.node(id)).toMatchObject({ fatal: [], state: { texts: [...logs.original, 'later'] } })
  expect(cluster.node(1).state.texts).toEqual(logs.second)
  expect(String(cluster.node(1).fatal).includes('To make this node rejoin')).toBe(logs.stops)
})

test('an observer does not follow a new log, and the empty controller stops', async () => {
  const cluster = await stoppedCluster([OLD_ID, 'topic'], 1)
  await createSecondLog(cluster, NEW_ID)
  await cluster.start(4)
  await cluster.scheduler.advance(20_000)
  expect(cluster.node(4)).toMatchObject({ fatal: [], driver: { state: { epoch: 1 } } })
  expect(cluster.node(1).fatal).toHaveLength(1)
})

test.each([
  [3, 1, 2],
  [1, 3, 2],
  [1, 2, 3],
])('two empty voters replicate the log of the third if they start in the order %i, %i, %i', async (...order) => {
  const cluster = await stoppedCluster([OLD_ID, 'topic'], 1, 2)
  for (const id of order) {
    await cluster.start(id)
    await cluster.scheduler.advance(500)
  }
  await cluster.untilLed()
  for (const id of order) expect(cluster.node(id).state.texts).toEqual([OLD_ID, 'topic'])
})

test.each([
  { second: [NEW_ID], stopped: [1, 2] },
  { second: [NEW_ID, 'topic'], stopped: [] },
])('a voter that returns late to a majority with $second keeps its log', async ({ second, stopped }) => {
  const cluster = await stoppedCluster([OLD_ID, 'topic'], 1, 2)
  await cluster.start(1, 2)
  await cluster.untilLed()
  await write(cluster, cluster.leader!.id, ...second)
  const before = new Map(cluster.node(3).store.content)
  await cluster.start(3)
  await cluster.scheduler.advance(5_000)
  expect(cluster.node(3).store.content).toEqual(before)
  expect([1, 2, 3].filter((id) => cluster.node(id).fatal.length > 0)).toEqual(stopped)
})

test('new nodes that list a single voter among three do not create a log beside it', async () => {
  const cluster = new DriverCluster({ voterIds: ids(3), creationWaitMs: 3_000 })
  cluster.createState = () => new IdentifiedState()
  await cluster.start(3)
  await cluster.untilLed()
  await write(cluster, 3, OLD_ID, 'topic')
  cluster.voterIds = ids(1, 2, 3)
  await cluster.start(1, 2)
  await cluster.scheduler.advance(10_000)
  expect([1, 2].map((id) => cluster.node(id).driver.logEndOffset)).toEqual([0, 0])
  expect(cluster.leader).toMatchObject({ id: 3, fatal: [] })
})

test('a log without an ID matches a log that got its ID in an upgrade, but not one that was created with it', () => {
  const log = (id: string | null, proposedId: string | null = null): LogIdentity => ({
    id,
    proposedId,
    hasMetadata: true,
    hasTopics: true,
  })
  expect(areDifferentLogs(log(null), log('0-a'))).toBe(false)
  expect(areDifferentLogs(log(null, '0-lost'), log('0-a'))).toBe(false)
  expect(areDifferentLogs(log('0-b'), log('0-a'))).toBe(true)
  expect(areDifferentLogs(log(null), log(NEW_ID))).toBe(true)
})

test('a new node follows its own log and rejects another while it loads a snapshot', async () => {
  const cluster = new DriverCluster({ voterIds: ids(1), snapshotAfterBytes: 10, logRetainedBytes: 0 })
  cluster.createState = () => Object.assign(new IdentifiedState(), { blocksLoads: true })
  await cluster.start(1)
  await cluster.untilLed()
  await write(cluster, 1, OLD_ID, 'topic')
  await cluster.start(4)
  const { id, driver, state } = cluster.node(4)
  expect(await cluster.scheduler.runUntil(() => state.loadsStarted === 1, 1_000)).toBe(true)
  for (const text of ['a', 'b']) await write(cluster, 1, text)
  expect(driver.logEndOffset).toBe(cluster.node(1).driver.logEndOffset)
  const log = { id: NEW_ID, proposedId: null, hasMetadata: true, hasTopics: true }
  const envelope = { clusterId: 'test-cluster', from: 1 as NodeId, to: id, epoch: 9 as LeaderEpoch }
  driver.receive({ ...envelope, kind: 'begin-quorum-epoch', log })
  expect(driver.role.epoch).toBe(1)
  state.blocksLoads = false
  await cluster.untilLed()
  expect(state.texts).toEqual([OLD_ID, 'topic', 'a', 'b'])
})
