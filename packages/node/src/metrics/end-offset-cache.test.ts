import { EndOffsets } from '@kavka/broker'
import type { MetadataImage } from '@kavka/controller'
import type { BrokerChannel } from '@kavka/coordinator'
import type { ListOffsetsRequest, NodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { EndOffsetCache } from './end-offset-cache.ts'

/** Broker 1 caches the end offsets of topic `t`. Broker 2 responds, and broker 3 is unresponsive. */
function setUp(leaders: readonly number[]) {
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
  return { scheduler, requests, cache: new EndOffsetCache({ ...deps, endOffsets }) }
}

const partitionOf = (partition: number) => ({ topic: 't', partition })

test('a remote leader gets one request in five seconds, for all its partitions', async () => {
  const { scheduler, requests, cache } = setUp([1, 2, 2])
  // Groups that read the same partition do not count against the partition limit.
  const wanted = [0, ...Array<number>(100_000).fill(1), 2].map(partitionOf)
  await cache.refresh(wanted)
  await cache.refresh(wanted)
  expect(requests).toEqual(['2: 1 2'])
  expect([0, 1, 2].map((partition) => cache.get(partitionOf(partition)))).toEqual([null, 101, 102])
  await scheduler.advance(5_000)
  await cache.refresh(wanted)
  expect(requests).toHaveLength(2)
})

test('an unresponsive leader delays a scrape by one second and hides only its own partitions', async () => {
  const { scheduler, cache } = setUp([2, 3])
  const wanted = [0, 1].map(partitionOf)
  const refreshed = cache.refresh(wanted)
  await scheduler.advance(1_000)
  await refreshed
  expect(wanted.map((one) => cache.get(one))).toEqual([100, null])
})
