/** With default settings, logs switch between the journal and their own syncs while the disk is saturated. */
import { Position, range, withTieredCluster } from '../tiering/tiered-cluster.ts'
import { setCapacity } from './overload.ts'

const ONE_DISK = { operator: { dataDirectories: ['/data'] } }
const TOPICS = range(0, 40).map((index) => `topic-${index}`)
/** The journal takes the first size always, the second without a backlog, and the third never. */
const VALUE_BYTES = [16_000, 32_000, 32_000, 100_000]

test.each([400, 470, 540, 610])('a power failure after %d ms of a backlog loses no acknowledged record', (loadMs) =>
  withTieredCluster(ONE_DISK, async (test) => {
    for (const topic of TOPICS) await test.createTopic(topic, {})
    for (const topic of TOPICS) await test.produce(topic, 2)
    await test.sleep(1_000)
    setCapacity(test.cluster, { disk: { syncMs: 1, bytesPerSecond: 30e6 } })
    const acknowledged = TOPICS.map(() => 2)
    const stop = new AbortController()
    const write = async (index: number, first: number): Promise<void> => {
      for (let count = first; !stop.signal.aborted; count++) {
        await test.produce(TOPICS[index]!, 1, { valueBytes: VALUE_BYTES[count % VALUE_BYTES.length]! })
        acknowledged[index]!++
      }
    }
    for (const index of TOPICS.keys()) for (const first of [index, index + 1]) write(index, first).catch(() => {})
    await test.sleep(loadMs)
    const id = test.leaderOf(TOPICS[0]!)
    expect(test.cluster.machine(id).node!.slowDiskBypasses).toBeGreaterThan(0)
    stop.abort()
    await test.hosts.stop(id, 'power')
    await test.heal()
    for (const [index, topic] of TOPICS.entries()) {
      // The leader returns OFFSET_NOT_AVAILABLE until it has synced the recovered records.
      await test.until(async () => (await test.offsetAt(topic, Position.latest).catch(() => null)) !== null)
      expect((await test.readAll(topic)).length).toBeGreaterThanOrEqual(acknowledged[index]!)
    }
  }),
)
