import { nodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { changed, TOPIC, TOPIC_ID } from '../testing/simulation/model-controller.ts'
import { TestCluster } from '../testing/simulation/test-cluster.ts'
import { produce } from '../testing/test-requests.ts'
import { NOT_THROTTLED, ReplicationThrottle } from './replication-throttle.ts'

const BYTES_PER_SECOND = 1_000_000
/** Each batch is 50 kB. */
const BATCHES = 240
const [leaderId, followerId] = [nodeId(1), nodeId(2)]

/** Two replicas. The follower is out of sync and starts replicating after 12 MB have been written. */
async function catchUp(side: 'leader' | 'follower', replicas: readonly string[]) {
  const scheduler = new VirtualScheduler()
  const cluster = await TestCluster.open(
    {
      brokers: 2,
      throttles: (localId) => {
        const options = { localId, windowMs: 1_000, windowsMax: 11 }
        const throttle = new ReplicationThrottle(options, {
          clock: scheduler,
          bytesPerSecond: () => BYTES_PER_SECOND,
          replicasOf: () => replicas,
        })
        return { ...NOT_THROTTLED, [side]: throttle }
      },
    },
    { scheduler },
  )
  const { image } = cluster.controller
  const topic = {
    id: TOPIC_ID,
    name: TOPIC,
    partitions: [changed(cluster.controller.partition(0), { isr: [leaderId] })],
  }
  const behind = { ...image, topics: { byId: new Map([[TOPIC_ID, topic]]), byName: new Map([[TOPIC, topic]]) } }
  cluster.publish(behind, [leaderId])
  for (let batch = 0; batch < BATCHES; batch++)
    void cluster.broker(1).manager.append(produce({ acks: 1 }, batch, 50_000))
  await scheduler.advance(100)
  cluster.publish(behind, [followerId])
  const startedMs = scheduler.monotonicMs()
  await scheduler.runUntil(() => cluster.log(2)?.logEndOffset === BATCHES)
  return (scheduler.monotonicMs() - startedMs) / 1_000
}

test.each(['leader', 'follower'] as const)(
  'the %s limits a catching-up replica to the throttled rate',
  async (side) => {
    const seconds = await catchUp(side, [`0:${side === 'leader' ? leaderId : followerId}`])
    expect(seconds).toBeGreaterThan(8)
    expect(seconds).toBeLessThan(21)
  },
)

test('replicas that are not listed are not throttled', async () => {
  expect(await catchUp('leader', ['1:1', '0:2'])).toBeLessThan(1)
})
