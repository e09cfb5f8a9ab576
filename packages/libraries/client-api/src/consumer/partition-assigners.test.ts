import type { Cluster } from '../types/assigners.ts'
import type { Logger } from '../types/logger.ts'
import { AssignerProtocol } from './assigner-protocol.ts'
import { PartitionAssigners } from './partition-assigners.ts'

test('roundRobin gives a topic only to the members that have subscribed to it', async () => {
  const cluster = { findTopicPartitionMetadata: () => [{ partitionId: 0 }, { partitionId: 1 }] } as unknown as Cluster
  const assigner = PartitionAssigners.roundRobin({ cluster, groupId: 'g', logger: {} as Logger })
  const members = Object.entries({ leader: ['a'], other: ['a', 'b'] }).map(([memberId, topics]) => ({
    memberId,
    memberMetadata: assigner.protocol({ topics }).metadata,
  }))
  const assignments = await assigner.assign({ members, topics: ['a'] })
  expect(assignments.map((one) => AssignerProtocol.MemberAssignment.decode(one.memberAssignment)!.assignment)).toEqual([
    { a: [0] },
    { a: [1], b: [0, 1] },
  ])
})

test('a subscription of version 1 has the layout of version 0, as NestJS sends it', () => {
  const metadata = { version: 1, topics: ['a'], userData: Buffer.from('x') }
  const encoded = AssignerProtocol.MemberMetadata.encode(metadata)
  expect(encoded.toString('hex')).toBe('0001000000010001610000000178')
  expect(AssignerProtocol.MemberMetadata.decode(encoded)).toEqual(metadata)
})
