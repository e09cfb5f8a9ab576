import type { NodeId } from '@kavka/protocol'
import { BACKLOG_BYTES_PER_SLICE } from './log-applier.ts'
import { keys } from './storage-codec.ts'
import { DriverCluster, propose } from './testing/driver-cluster.ts'
import type { DriverNode } from './testing/driver-cluster.ts'

const SNAPSHOT_AFTER_BYTES = 10 * BACKLOG_BYTES_PER_SLICE

let cluster: DriverCluster
/** A voter that is in the middle of loading the leader's snapshot. */
let loading: DriverNode

async function until(condition: () => boolean): Promise<void> {
  expect(await cluster.scheduler.runUntil(condition, 10_000)).toBe(true)
}

async function commit(text: string): Promise<void> {
  const { driver, state } = cluster.leader!
  void propose(driver, text)
  await until(() => state.applied === driver.logEndOffset)
}

async function fallBehindSnapshot(): Promise<void> {
  const { loadsStarted } = loading.state
  loading.alive = false
  await commit('s'.repeat(SNAPSHOT_AFTER_BYTES))
  loading.alive = true
  await until(() => loading.state.loadsStarted > loadsStarted)
}

function untilFetched(): Promise<void> {
  return until(() => loading.driver.known.highWatermark === cluster.leader!.driver.logEndOffset)
}

async function expectToCatchUp(): Promise<void> {
  loading.state.blocksLoads = false
  await cluster.untilLed()
  expect(loading).toMatchObject({ fatal: [], state: { snapshotsLoaded: 1, texts: cluster.leader!.state.texts } })
}

function otherFollower(): DriverNode {
  return [...cluster.nodes.values()].find((node) => node !== loading && node !== cluster.leader)!
}

beforeEach(async () => {
  cluster = new DriverCluster({
    voterIds: [1, 2, 3] as NodeId[],
    snapshotAfterBytes: SNAPSHOT_AFTER_BYTES,
    logRetainedBytes: 0,
  })
  await cluster.start(1, 2, 3)
  await cluster.untilLed()
  loading = otherFollower()
  loading.state.blocksLoads = true
  await fallBehindSnapshot()
})

test('a voter acknowledges entries during a load and applies them after it', async () => {
  cluster.kill(otherFollower().id, { reported: true })
  await commit('during the load')
  await untilFetched()
  expect(loading.state.texts).toEqual([])
  await expectToCatchUp()
})

test('the entries that were committed during a load are applied in time slices', async () => {
  for (const letter of 'abc') await commit(letter.repeat(BACKLOG_BYTES_PER_SLICE))
  await untilFetched()
  loading.state.blocksLoads = false
  for (const count of [1, 2, 3, 4]) await until(() => loading.state.texts.length === count)
  await expectToCatchUp()
})

test('a newer snapshot replaces the one that is being loaded', async () => {
  await commit('between the snapshots')
  await untilFetched()
  await fallBehindSnapshot()
  await expectToCatchUp()
})

test('a voter votes during a load, but does not become the leader', async () => {
  await untilFetched()
  for (let election = 0; election < 4; election++) {
    const { driver } = cluster.leader!
    const { epoch } = driver.role
    if (election < 3) driver.resign()
    else cluster.kill(cluster.leader!.id, { reported: true })
    await until(() => loading.driver.role.epoch > epoch && loading.driver.role.leaderId !== null)
    await untilFetched()
    expect(loading.state.roles.at(-1)).toMatchObject({ kind: 'follower', leaderId: cluster.leader!.id })
  }
  await expectToCatchUp()
})

test('the only voter with all committed entries becomes the leader after its load', async () => {
  const lagging = otherFollower()
  cluster.kill(lagging.id, { reported: true })
  await commit('during the load')
  cluster.kill(cluster.leader!.id, { reported: true })
  await cluster.start(lagging.id)
  await cluster.scheduler.advance(3_000)
  expect(cluster.leader?.id).toBeUndefined()
  await expectToCatchUp()
  expect([cluster.leader!.id, loading.state.texts.at(-1)]).toEqual([loading.id, 'during the load'])
})

test('a stop abandons the load, and the next start loads the stored snapshot', async () => {
  await commit('during the load')
  await untilFetched()
  const stopped = loading.driver.stop()
  loading.state.blocksLoads = false
  await cluster.scheduler.advance(100)
  await stopped
  expect(loading.state.texts).toEqual([])
  cluster.kill(loading.id, { reported: true })
  await cluster.start(loading.id)
  loading = cluster.node(loading.id)
  await expectToCatchUp()
})

test('an error in a later time slice stops the node', async () => {
  const error = new Error('corrupt snapshot')
  loading.state.loadSnapshot = function* () {
    this.loadsStarted++
    yield
    throw error
  }
  await fallBehindSnapshot()
  await commit('after the snapshot')
  await until(() => loading.fatal.length > 0)
  expect(loading).toMatchObject({ fatal: [error], state: { texts: [] } })
})

test('a snapshot that is joined and stored in several time slices survives a restart', async () => {
  const { id, state, store } = cluster.leader!
  const large = 'abcdefg'.repeat(1_000_000)
  const bytes = Buffer.from(JSON.stringify([large]))
  state.snapshotState = () => [bytes.subarray(0, 5_000_000), bytes.subarray(5_000_000)]
  await commit('s'.repeat(SNAPSHOT_AFTER_BYTES))
  await until(() => store.content.has(keys.snapshotPiece(1)))
  cluster.kill(id, { reported: true })
  await cluster.start(id)
  expect(cluster.node(id).state.texts[0] === large).toBe(true)
})
