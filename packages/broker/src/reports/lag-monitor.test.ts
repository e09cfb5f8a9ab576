import { silentLogger } from '@kavka/kernel'
import { GROUPS_PER_PAGE } from '@kavka/protocol'
import type { PositionQuery } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { SEES_EVERYTHING } from './group-report.ts'
import { LagMonitor } from './lag-monitor.ts'

/** Each group reads the 50 partitions of topic `a`, which broker 1 leads, and of `b`, which broker 2 leads. */
function setUp(groupCount: number, lagHistoryBytesMax = Infinity) {
  const scheduler = new VirtualScheduler()
  const indexes = Array.from({ length: 50 }, (_, index) => index)
  const byName = new Map(
    ['a', 'b'].map((name, at) => [name, { partitions: indexes.map((partition) => ({ partition, leader: at + 1 })) }]),
  )
  const cluster = {
    ids: new Set(Array.from({ length: groupCount }, (_, index) => `g${index}`)),
    end: 1,
    offsetOf: (_partition: number) => 0,
    readsPerQuery: 0,
    /** Broker 2 responds after this. */
    resumed: Promise.resolve(),
    requests: [] as (readonly PositionQuery[])[],
  }
  const committed = () =>
    new Map(indexes.map((partition) => [partition, { offset: cluster.offsetOf(partition), commitTimestampMs: 0 }]))
  const viewOf = (groupId: string) => ({
    groupId,
    type: 'classic',
    state: 'Empty',
    memberCount: Number(groupId === 'active'),
    offsets: () => Array.from(byName.keys(), (topic) => [topic, committed()]),
    offsetCount: () => 100,
    subscribedTopics: () => [],
    clients: () => [],
  })
  const monitor = new LagMonitor({
    scheduler,
    logger: silentLogger,
    lagHistoryBytesMax,
    image: () => ({ topics: { byName } }),
    replicas: { partition: () => null },
    groups: {
      groups: () => Array.from(cluster.ids, viewOf),
      group: (id: string) => (cluster.ids.has(id) ? viewOf(id) : null),
      rebalancesOf: () => [],
      partitionOf: () => 0,
    },
    positionsAt: async (leader: number, queries: readonly PositionQuery[]) => {
      cluster.requests.push(queries)
      if (leader === 2) await cluster.resumed
      const position = {
        highWatermark: cluster.end,
        lastStableOffset: cluster.end,
        logStartOffset: 0,
        timestampMs: 0,
        nextRecordOffset: null,
        records: null,
        inFlight: null,
      }
      return { positions: queries.map(() => position), throttled: [], reads: cluster.readsPerQuery * queries.length }
    },
  } as unknown as ConstructorParameters<typeof LagMonitor>[0])
  const reports = async (viewer = SEES_EVERYTHING) => {
    const [found] = await Promise.all([monitor.reports(() => true, viewer), scheduler.advance(1_600)])
    return found
  }
  const lags = async (viewer = SEES_EVERYTHING) => [...new Set((await reports(viewer)).map(({ lag }) => lag))]
  return { scheduler, cluster, monitor, reports, lags }
}

test('a few groups are measured in full for each request, and never in the background', async () => {
  const { scheduler, cluster, lags } = setUp(3)
  expect(await lags()).toEqual([100])
  cluster.end = 2
  expect(await lags()).toEqual([200])
  await scheduler.advance(60_000)
  expect(cluster.requests).toHaveLength(4)
  expect(cluster.requests.flat().filter((query) => query[4] === 'brief')).toEqual([])
})

test('groups beyond the memory limit are listed without lag, and groups with members are measured first', async () => {
  const { cluster, monitor, reports } = setUp(3, 45_000)
  cluster.ids.add('active')
  const lags = Object.fromEntries((await reports()).map(({ id, lag }) => [id, lag]))
  expect([lags, monitor.skippedCount]).toEqual([{ g0: 100, g1: null, g2: null, active: 100 }, 2])
})

test('pages list each group once, also if groups are deleted between them', async () => {
  const { cluster, monitor, scheduler } = setUp(GROUPS_PER_PAGE + 5, 0)
  const pageAfter = async (after: string | null) => {
    const [page] = await Promise.all([
      monitor.reports(() => true, SEES_EVERYTHING, { after }),
      scheduler.advance(1_600),
    ])
    return page.map(({ id }) => id)
  }
  const all = [...cluster.ids].toSorted()
  const first = await pageAfter(null)
  cluster.ids.delete(first.at(-1)!)
  expect([first.length, [...first, ...(await pageAfter(first.at(-1)!))]]).toEqual([GROUPS_PER_PAGE, all])
})

test('a new group among a few has its lag in the next report', async () => {
  const { cluster, monitor, lags } = setUp(3)
  await monitor.measured()
  cluster.ids.add('new')
  expect(await lags()).toEqual([100])
})

test('all of 110,000 offsets are measured, in small requests and at a rate that scrapes do not change', async () => {
  const { scheduler, cluster, monitor, lags } = setUp(1_100)
  expect(await lags()).toEqual([100, null])
  expect(await lags()).toEqual([100])
  expect(Math.max(...cluster.requests.map(({ length }) => length))).toBeLessThan(500)
  const queriesPerSec = async () => {
    cluster.requests = []
    for (let scrape = 0; scrape < 10; scrape++) {
      expect(await monitor.measured()).toHaveLength(1_100)
      await scheduler.advance(100)
    }
    return cluster.requests.flat().length
  }
  expect(await queriesPerSec()).toBeLessThanOrEqual(10_000)
  cluster.readsPerQuery = 1
  expect(await queriesPerSec()).toBeLessThanOrEqual(1_000)
})

test('the background follows changes of the lag and of the groups', async () => {
  const { scheduler, cluster, monitor, reports, lags } = setUp(60)
  await lags()
  cluster.end = 2
  await scheduler.advance(5_100)
  expect(await lags()).toEqual([200])
  cluster.ids.add('new').delete('g0')
  expect((await reports()).at(-1)).toMatchObject({ id: 'new', lag: 200 })
  expect((await monitor.measured()).map(({ id }) => id)).toEqual([...cluster.ids])
})

test('the background work ends without requests or at shutdown, and old results are not served', async () => {
  const { scheduler, cluster, monitor, lags } = setUp(50)
  await lags()
  // Slow rounds keep this test short.
  cluster.readsPerQuery = 50
  await scheduler.advance(7 * 60_000)
  Object.assign(cluster, { requests: [], end: 2, readsPerQuery: 0 })
  await scheduler.advance(60_000)
  expect(cluster.requests).toHaveLength(0)
  expect(await lags()).toEqual([200])
  monitor.stop()
  cluster.requests = []
  await scheduler.advance(60_000)
  expect(cluster.requests).toHaveLength(0)
})

test('an unresponsive leader gets one request, and hides only its own partitions until it responds', async () => {
  const { scheduler, cluster, reports, lags } = setUp(60)
  const resumes: (() => void)[] = []
  cluster.resumed = new Promise((resolve) => void resumes.push(resolve))
  await reports()
  expect((await reports()).at(-1)).toMatchObject({ lag: null, topics: [{ lag: 50 }, { lag: null }] })
  expect(cluster.requests.filter(([query]) => query![0] === 'b')).toHaveLength(1)
  resumes[0]!()
  await scheduler.advance(5_100)
  expect(await lags()).toEqual([100])
})

test('the background reads a stalled partition, and only the slowest of those that advance', async () => {
  const { scheduler, cluster, lags } = setUp(60)
  const startedMs = scheduler.monotonicMs()
  cluster.end = 1e9
  cluster.offsetOf = (partition) =>
    partition === 7 ? 0 : Math.round(scheduler.monotonicMs() - startedMs) + 100 - partition
  await lags()
  const read = cluster.requests.at(-1)!.filter((query) => query[4] !== 'brief')
  expect(new Set(read.map((query) => query[1]))).toEqual(new Set([7, 48, 49]))
})

test.each([3, 60])('with %d groups, a principal sees only the topics that it may describe', async (count) => {
  const { reports, lags } = setUp(count)
  expect(await lags()).toEqual([100])
  const ofA = { ...SEES_EVERYTHING, isVisible: (topic: string) => topic === 'a' }
  expect(await lags(ofA)).toEqual([50])
  expect(JSON.stringify(await reports(ofA))).not.toMatch(/"b"|\bb-\d/)
  expect((await reports({ ...ofA, isVisible: () => false }))[0]).toMatchObject({
    topics: [],
    lag: null,
    diagnosis: null,
  })
})

test.each([0, 3, 60])('groups that move to a coordinator of %d groups are measured without a scrape', async (kept) => {
  const { scheduler, cluster, monitor, lags } = setUp(60)
  await lags()
  cluster.ids = new Set([...cluster.ids].slice(0, kept))
  await scheduler.advance(6_000)
  for (let index = 0; index < 200; index++) cluster.ids.add(`moved${index}`)
  await scheduler.advance(2_500)
  const [measured] = await Promise.all([monitor.measured(), scheduler.advance(300)])
  expect(measured.length).toBe(kept + 200)
})
