import { emptyImage } from '@kavka/controller'
import type { TopicImage } from '@kavka/controller'
import type { ListOffsetsRequest } from '@kavka/protocol'
import type { OffsetQuery } from '@kavka/replication'
import { VirtualScheduler } from '@kavka/testkit'
import type { RequestContext } from '@kavka/network'
import { mayAll } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { listOffsetsHandler } from './list-offsets.ts'

const context = { apiVersion: 7, clientId: 'test', listener: 'PLAINTEXT' } as RequestContext
const PARTITIONS = 6
const orders = {
  name: 'orders',
  partitions: Array.from({ length: PARTITIONS }, () => ({ leader: 1 })),
} as unknown as TopicImage
const request = {
  isolationLevel: 0,
  topics: [
    {
      name: 'orders',
      partitions: orders.partitions.map((_, partitionIndex) => ({
        partitionIndex,
        timestamp: 5,
        currentLeaderEpoch: -1,
      })),
    },
  ],
} as unknown as ListOffsetsRequest

test('the handler yields between partitions and returns results in request order', async () => {
  const scheduler = new VirtualScheduler()
  const order: (number | 'another')[] = []
  let nowMs = 0
  const services = {
    scheduler: { soon: (callback: () => void) => scheduler.soon(callback), monotonicMs: () => nowMs },
    image: () => ({ ...emptyImage, topics: { byId: new Map(), byName: new Map([['orders', orders]]) } }),
    replicas: {
      listOffset: async ({ topicPartition: { partition } }: OffsetQuery) => {
        order.push(partition)
        nowMs++
        return { errorCode: 0, offset: 100 + partition, timestampMs: 5, leaderEpoch: 1 }
      },
    },
  } as unknown as BrokerServices
  const answered = Promise.resolve(listOffsetsHandler.handle(request, context, services, mayAll))
  scheduler.soon(() => order.push('another'))
  await scheduler.advance(1)
  expect(order).toEqual([0, 1, 'another', 2, 3, 4, 5])
  const partitions = orders.partitions.map((_, partitionIndex) => ({
    partitionIndex,
    timestamp: 5,
    offset: 100 + partitionIndex,
    leaderEpoch: 1,
  }))
  expect(await answered).toEqual({
    kind: 'response',
    body: { topics: [{ name: 'orders', partitions }] },
    errorCodes: [],
  })
})
