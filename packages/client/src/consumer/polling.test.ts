import type { MockBroker } from '../testing/mock-broker.ts'
import { scriptedTopics } from '../testing/scripted-topics.ts'
import { Consumer } from './consumer.ts'

const partitions = [0, 1, 2].map((partition) => ({ topic: 't', partition }))
let broker: MockBroker
let consumer: Consumer

beforeEach(async () => {
  broker = await scriptedTopics()
  consumer = new Consumer({ 'bootstrap.servers': broker.address, 'max.poll.records': 2 })
  consumer.assign(partitions)
  for (const one of partitions) consumer.seek(one, 0)
})

afterEach(async () => {
  consumer.abort()
  await broker.stop()
})

/** Returns the partition and offset of the first record of each poll. */
async function polled(count: number): Promise<string[]> {
  const firsts: string[] = []
  while (firsts.length < count) {
    const [record] = await consumer.poll(5_000)
    firsts.push(`${record!.partition}@${record!.offset}`)
  }
  return firsts
}

test('a consumer that is behind serves its partitions in turn', async () => {
  expect(await polled(6)).toEqual(['0@0', '1@0', '2@0', '0@2', '1@2', '2@2'])
})

test('a paused partition keeps its position and its buffered records', async () => {
  expect(await polled(1)).toEqual(['0@0'])
  consumer.pause(partitions.slice(0, 2))
  expect(consumer.paused()).toEqual(partitions.slice(0, 2))
  expect(await polled(3)).toEqual(['2@0', '2@2', '2@4'])
  consumer.resume([partitions[0]!])
  expect(await polled(1)).toEqual(['0@2'])
  consumer.assign(partitions)
  expect(consumer.paused()).toEqual([partitions[1]])
})

test('pause rejects a partition that is not assigned, and pauses none', () => {
  expect(() => consumer.pause([...partitions, { topic: 'u', partition: 0 }])).toThrow(
    'No current assignment for partition u-0',
  )
  expect(consumer.paused()).toEqual([])
})
