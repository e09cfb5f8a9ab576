import type { ICustomPartitioner, PartitionMetadata } from '../types/producer.ts'
import { Partitioners } from './partitioners.ts'

function partitionOf(create: ICustomPartitioner, key: string | Buffer): number {
  // With this many partitions, the result is the whole hash.
  const partitionMetadata = { length: 2 ** 31 } as PartitionMetadata[]
  return create()({ topic: 't', partitionMetadata, message: { key, value: null } })
}

// The values are the results of kafkajs 2.2.4.
test.each([
  ['', 275_646_684, 275_646_681],
  ['a', 1_337_597_815, 584_102_524],
  ['ab', 461_407_235, 316_155_434],
  ['abc', 1_545_667_907, 479_470_107],
  ['abcd', 7_668_264, 823_834_100],
  ['abcde', 1_468_550_417, 461_995_741],
  ['order-12345', 22_027_424, 400_124_329],
  ['žluťoučký kůň', 1_549_208_749, 874_861_404],
  [Buffer.from([255, 254, 253, 252, 251, 250, 249]), 342_231_244, 1_981_247_301],
])('the key %j has the same legacy and default hashes as in kafkajs', (key, legacy, java) => {
  expect(partitionOf(Partitioners.LegacyPartitioner, key)).toBe(legacy)
  expect(partitionOf(Partitioners.DefaultPartitioner, key)).toBe(java)
})

test('messages without a key rotate over the online partitions of each topic', () => {
  const partitioner = Partitioners.DefaultPartitioner()
  const partitionMetadata = [1, -1, 1].map((leader, partitionId) => ({ leader, partitionId }) as PartitionMetadata)
  const [a1, b1, a2, b2] = ['a', 'b', 'a', 'b'].map((topic) =>
    partitioner({ topic, partitionMetadata, message: { value: null } }),
  )
  expect([new Set([a1, a2]), new Set([b1, b2])]).toEqual([new Set([0, 2]), new Set([0, 2])])
})
