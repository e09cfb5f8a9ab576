/** Tests concurrent calls and large calls. */
import { startWatchedCluster as startCluster } from './watched-cluster.ts'
import type { Cluster } from '@kavka/kavka/testing'

const TEST_MS_MAX = 60_000
const DAY_MS = 86_400_000
let cluster: Cluster

beforeAll(async () => {
  cluster = await startCluster({ clock: 'manual' })
}, TEST_MS_MAX)
afterAll(() => cluster.stop())

test(
  'concurrent first writes to a topic both succeed',
  async () => {
    await Promise.all([cluster.produce('orders', 'a'), cluster.produce('orders', 'b')])
    expect((await cluster.records('orders')).map(({ value }) => value).toSorted()).toEqual(['a', 'b'])
  },
  TEST_MS_MAX,
)

test(
  'concurrent clock advances add up',
  async () => {
    const beforeMs = cluster.clock.now()
    await Promise.all([cluster.clock.advance({ days: 1 }), cluster.clock.advance({ days: 2 })])
    expect(cluster.clock.now() - beforeMs).toBe(3 * DAY_MS)
  },
  TEST_MS_MAX,
)

test(
  'records that exceed one batch are written in order',
  async () => {
    const values = Array.from({ length: 30 }, (_, index) => `${index} `.padEnd(50_000, 'x'))
    await cluster.produce('large', ...values)
    expect((await cluster.records('large')).map(({ value }) => value)).toEqual(values)
  },
  TEST_MS_MAX,
)

test(
  'ten times as many records take about ten times as long',
  async () => {
    await cluster.createTopic('many')
    const cpuMsOf = async (count: number): Promise<number> => {
      const before = process.cpuUsage()
      await cluster.produce('many', ...Array.from({ length: count }, (_, index) => `${index}`))
      const { user, system } = process.cpuUsage(before)
      return (user + system) / 1_000
    }
    await cpuMsOf(4_000)
    const [few, many] = [await cpuMsOf(4_000), await cpuMsOf(40_000)]
    expect(many).toBeLessThan(40 * Math.max(few, 10))
  },
  TEST_MS_MAX,
)
