import type { DescribeLogDirsRequest } from '@kavka/protocol'
import { mayAll } from '../../security/permission.ts'
import { contextOf } from '../groups/testing/group-world.ts'
import type { BrokerServices } from '../services.ts'
import { describeLogDirsHandler } from './describe-log-dirs.ts'

test('a topic may be listed twice with different partitions', async () => {
  const replicas = [0, 1, 2].map((partition) => ({
    topicPartition: { topic: 'orders', partition },
    sizeBytes: 1,
    offsetLag: 0,
    uncleanable: null,
    blockedDeadLetters: [],
  }))
  const services = {
    logDirectories: {
      list: () => [{ path: '/data', state: 'online', futures: [], totalBytes: 1, usableBytes: 1, replicas }],
    },
  } as unknown as BrokerServices
  const request: DescribeLogDirsRequest = {
    includeDisks: false,
    topics: [
      { topic: 'orders', partitions: [0] },
      { topic: 'orders', partitions: [2] },
    ],
  }
  const answer = await describeLogDirsHandler.handle(request, contextOf(35, 4), services, mayAll)
  const topics = answer.kind === 'response' ? answer.body.results![0]!.topics! : []
  expect(topics.map(({ partitions }) => partitions!.map(({ partitionIndex }) => partitionIndex))).toEqual([[0, 2]])
})
