import { EndOffsets } from '@kavka/broker'
import type { MetadataImage } from '@kavka/controller'
import type { BrokerChannel } from '@kavka/coordinator'
import type { ListOffsetsRequest, NodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { EndOffsetCache } from './end-offset-cache.ts'

/** Broker 1 caches the end offsets of topic `t`. Broker 2 responds, and broker 3 is unresponsive. */
function setUp(leaders: number[]) {
  const scheduler = new VirtualScheduler()
  const topic = { id: 'id', name: 't', partitions: leaders.map((leader) => ({ leader })) }
  const topics = { byName: new Map([['t', topic]]), byId: new Map([['id', topic]]) }
  const requests: string[] = []
  const request = (leader: number, _api: string, body: ListOffsetsRequest) => {
    const indexes = body.topics[0]!.partitions.map(({ partitionIndex }) => partitionIndex)
    requests.push(`${leader}: ${indexes.join(' ')}`)
    const partitions = indexes.map((partitionIndex) => ({ partitionIndex, errorCode: 0, offset: 100 + partitionIndex }))
    return leader === 2 ? Promise.resolve({ topics: [{ name: 't', partitions }] }) : new Promise(() => {})
  }
  const deps = { nodeId: 1 as NodeId, scheduler, image: () => ({ topics }) as unknown as MetadataImage }
  const brokers = { request } as unknown as BrokerChannel
  const endOffsets = new EndOffsets({ ...deps, brokers, replicas: { partition: () => null } })
  const localEndOffset = ({ partition }: { partition: number }) => (leaders[partition] === 1 ? 7 : null)
  const cache = new EndOffsetCache({ ...deps, endOffsets, localEndOffset, offsetGaps: () => [] })
  const offsets = async () => {
    const ends = await cache.of(new Map([['t', new Set(leaders.keys())]]))
    return leaders.map((_, partition) => ends.get('t')![partition]?.offset ?? null)
  }
  const elect = (partition: number, leader: number) => {
    leaders[partition] = leader
    topic.partitions[partition] = { leader }
  }
  const recreate = () => topics.byId.set((topic.id = 'new'), topic)
  return { scheduler, requests, offsets, elect, recreate }
}

test('a remote leader gets one request in five seconds, for all its partitions', async () => {
  const { scheduler, requests, offsets } = setUp([1, 2, 2])
  await offsets()
  expect(await offsets()).toEqual([7, 101, 102])
  expect(requests).toEqual(['2: 1 2'])
  await scheduler.advance(5_000)
  await offsets()
  expect(requests).toHaveLength(2)
})

test('a request has at most 1,000 partitions', async () => {
  const { requests, offsets } = setUp(Array<number>(2_500).fill(2))
  expect(await offsets()).not.toContain(null)
  expect(requests).toHaveLength(3)
})

test('an unresponsive leader delays a scrape by one second and hides only its own partitions', async () => {
  const { scheduler, offsets } = setUp([2, ...Array<number>(2_500).fill(3)])
  const found = offsets()
  await scheduler.advance(1_000)
  expect(new Set(await found)).toEqual(new Set([100, null]))
})

test('a newly committed partition and a partition with a new leader are requested at once', async () => {
  const { requests, offsets, elect } = setUp([1, 2])
  await offsets()
  elect(0, 2)
  elect(2, 2)
  expect(await offsets()).toEqual([100, 101, 102])
  expect(requests).toEqual(['2: 1', '2: 0 2'])
})

test('the last known end offsets are served for an unresponsive leader, but not for a recreated topic', async () => {
  const { scheduler, offsets, elect, recreate } = setUp([1, 2])
  const scrape = async () => (await Promise.all([offsets(), scheduler.advance(5_000)]))[0]
  await scrape()
  elect(0, 3)
  elect(1, 3)
  expect(await scrape()).toEqual([7, 101])
  recreate()
  expect(await scrape()).toEqual([null, null])
})
