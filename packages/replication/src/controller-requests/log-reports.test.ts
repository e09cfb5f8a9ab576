import { ReplicaLogState } from '@kavka/controller'
import { nodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { TOPIC } from '../testing/simulation/model-controller.ts'
import { TestCluster } from '../testing/simulation/test-cluster.ts'

async function start() {
  const scheduler = new VirtualScheduler()
  const cluster = await TestCluster.open({ brokers: 1, partitions: 3 }, { scheduler })
  const requests = jest.spyOn(cluster.controller, 'reportReplicaLogs')
  /** Returns the reports of each request that the image causes. */
  const reportsAfter = async (image = cluster.controller.image) => {
    requests.mockClear()
    cluster.publish(image)
    await scheduler.advance(100)
    return requests.mock.calls.map(([{ replicaLogs }]) => replicaLogs)
  }
  expect(await reportsAfter()).toEqual([])
  cluster.controller.fence(nodeId(1))
  return { image: cluster.controller.image, reportsAfter }
}

test('a broker reports all its leaderless partitions in one request', async () => {
  const { image, reportsAfter } = await start()
  const { partitionEpoch } = image.topics.byName.get(TOPIC)!.partitions[0]!
  const report = { partitionEpoch, state: ReplicaLogState.INTACT, lastEpoch: 0, endOffset: 0 }
  expect(await reportsAfter()).toMatchObject([[0, 1, 2].map((partitionIndex) => ({ partitionIndex, ...report }))])
})

test('the reports are repeated only for a new controller', async () => {
  const { image, reportsAfter } = await start()
  const first = await reportsAfter()
  expect(await reportsAfter({ ...image, offset: image.offset + 1 })).toEqual([])
  expect(await reportsAfter({ ...image, offset: image.offset + 2, epoch: image.epoch + 1 })).toEqual(first)
})
