import { buildBatch, ErrorCode } from '@kavka/protocol'
import type { MockBroker } from '../testing/mock-broker.ts'
import { scriptedTopics } from '../testing/scripted-topics.ts'
import { Consumer } from './consumer.ts'

const partition = { topic: 't', partition: 0 }
/** The position of the leader epoch in a batch, outside the checksum. */
const LEADER_EPOCH_AT = 12
let broker: MockBroker
let consumer: Consumer
/** The leader epoch of each record. The last one is the current epoch. */
let log: number[]

beforeEach(async () => {
  broker = await scriptedTopics()
  log = [0, 0, 0, 0]
  const { Metadata } = broker.handlers
  broker.handlers = {
    ...broker.handlers,
    Metadata: (...request) => {
      const response = Metadata!(...request) as { topics: readonly { partitions: readonly object[] }[] }
      const topics = response.topics.map((topic) => ({
        ...topic,
        partitions: topic.partitions.map((one) => ({ ...one, leaderEpoch: log.at(-1) })),
      }))
      return { ...response, topics } as never
    },
    Fetch: ({ topics }) => {
      const { fetchOffset, currentLeaderEpoch } = topics[0]!.partitions[0]!
      const batches = log.map((partitionLeaderEpoch, baseOffset) => {
        const batch = buildBatch([{ timestamp: 1, key: null, value: null }], { baseOffset })
        batch.writeInt32BE(partitionLeaderEpoch, LEADER_EPOCH_AT)
        return batch
      })
      const isFenced = currentLeaderEpoch >= 0 && currentLeaderEpoch < log.at(-1)!
      const result = isFenced
        ? { errorCode: ErrorCode.FENCED_LEADER_EPOCH }
        : { records: Buffer.concat(batches.slice(fetchOffset)) }
      return { responses: [{ topicId: topics[0]!.topicId, partitions: [{ partitionIndex: 0, ...result }] }] } as never
    },
    OffsetForLeaderEpoch: ({ topics }) => {
      const { leaderEpoch } = topics[0]!.partitions[0]!
      const endOffset = log.findIndex((epoch) => epoch > leaderEpoch)
      return { topics: [{ topic: 't', partitions: [{ errorCode: 0, partition: 0, leaderEpoch, endOffset }] }] }
    },
  }
})

afterEach(async () => {
  consumer.abort()
  await broker.stop()
})

function open(reset: string): void {
  consumer = new Consumer({
    'bootstrap.servers': broker.address,
    'group.id': 'g',
    'auto.offset.reset': reset,
    'retry.backoff.ms': 1,
  })
  consumer.assign([partition])
}

async function polled(): Promise<readonly number[]> {
  return (await consumer.poll(2_000)).map(({ offset }) => offset)
}

test.each([
  ['returns to the divergence point after a truncation', [0, 0, 1, 1, 1], [2, 3, 4]],
  ['keeps its position after a clean leader change', [0, 0, 0, 0, 1], [4]],
])('the consumer %s', async (_title, after, offsets) => {
  open('latest')
  expect(await polled()).toEqual([0, 1, 2, 3])
  log = after
  expect(await polled()).toEqual(offsets)
})

test('a truncation is an error without a reset policy, until a seek', async () => {
  open('none')
  await polled()
  log = [0, 0, 1, 1, 1]
  await expect(polled()).rejects.toThrow("t-0: the position is 4, but the leader's log diverges at offset 2")
  consumer.seek(partition, 2)
  expect(await polled()).toEqual([2, 3, 4])
})

test('a committed offset carries its leader epoch, and the next consumer validates it', async () => {
  let committed = {}
  broker.handlers = {
    ...broker.handlers,
    OffsetCommit: ({ topics }) => {
      committed = topics[0]!.partitions[0]!
      return { topics: [] }
    },
  }
  open('latest')
  await polled()
  await consumer.close()
  log = [0, 0, 1, 1, 1]
  broker.handlers = {
    ...broker.handlers,
    OffsetFetch: () => ({ topics: [{ name: 't', partitions: [committed] }] }) as never,
  }
  open('latest')
  expect(await polled()).toEqual([2, 3, 4])
})
