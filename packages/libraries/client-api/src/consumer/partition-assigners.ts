/** The built-in partition assigners. */
import { assignorOf, joinProtocolOf } from '@kavka/client'
import type { Assignment, PartitionAssigner } from '../types/assigners.ts'
import { AssignerProtocol } from './assigner-protocol.ts'

const ROUND_ROBIN = 'RoundRobinAssigner'

export const PartitionAssigners: {
  /** Shares a group with kafkajs members. */
  roundRobin: PartitionAssigner
  /** Moves few partitions, and the others are consumed during a rebalance. Shares a group with Java members. */
  cooperativeSticky: PartitionAssigner
  /** Gives one member the same partition numbers of all topics. Shares a group with Java members. */
  range: PartitionAssigner
} = {
  roundRobin: ({ cluster }) => ({
    name: ROUND_ROBIN,
    version: 0,
    protocol: ({ topics }) => ({
      name: ROUND_ROBIN,
      metadata: AssignerProtocol.MemberMetadata.encode({ version: 0, topics, userData: Buffer.alloc(0) }),
    }),
    assign: async ({ members, topics }) => {
      const shares = members
        .toSorted((one, other) => (one.memberId < other.memberId ? -1 : 1))
        .map(({ memberId, memberMetadata }) => ({
          memberId,
          topics: new Set(AssignerProtocol.MemberMetadata.decode(memberMetadata ?? Buffer.alloc(0))?.topics ?? topics),
          assignment: Object.create(null) as Assignment,
        }))
      let next = 0
      for (const topic of new Set([...topics, ...shares.flatMap((share) => [...share.topics])])) {
        if (!shares.some((share) => share.topics.has(topic))) continue
        for (const { partitionId } of cluster.findTopicPartitionMetadata(topic)) {
          // A member would not read a topic that it has not subscribed to.
          while (!shares[next % shares.length]!.topics.has(topic)) next++
          const { assignment } = shares[next++ % shares.length]!
          assignment[topic] ??= []
          assignment[topic].push(partitionId)
        }
      }
      return shares.map(({ memberId, assignment }) => ({
        memberId,
        memberAssignment: AssignerProtocol.MemberAssignment.encode({
          version: 0,
          assignment,
          userData: Buffer.alloc(0),
        }),
      }))
    },
  }),
  cooperativeSticky: kafkaAssigner('cooperative-sticky'),
  range: kafkaAssigner('range'),
}

function kafkaAssigner(name: string): PartitionAssigner {
  return ({ cluster }) => {
    const protocol = joinProtocolOf(assignorOf(name)!, async (topics) =>
      topics.map((topic) => cluster.findTopicPartitionMetadata(topic).length),
    )
    return {
      name,
      version: 3,
      cooperative: protocol.isCooperative,
      protocol: ({ topics, ownedPartitions = [], generationId = -1 }) => ({
        name,
        metadata: protocol.metadata({ topics, owned: ownedPartitions, generation: generationId }),
      }),
      assign: async ({ members }) => {
        const joined = members.map(({ memberId, memberMetadata }) => ({ memberId, metadata: memberMetadata }))
        const assignments = await protocol.assign(joined)
        return assignments.map(({ memberId, assignment }) => ({ memberId, memberAssignment: assignment }))
      },
    }
  }
}
