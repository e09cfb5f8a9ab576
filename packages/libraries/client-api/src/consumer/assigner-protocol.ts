/** Encodes subscriptions and assignments as kafkajs does: in the layout of version 0, whatever `version` is. */
import {
  consumerProtocolAssignmentCodec,
  consumerProtocolSubscriptionCodec,
  decodeVersionedLeniently,
  encodeVersioned,
} from '@kavka/protocol'
import type { ISerializer, MemberAssignment, MemberMetadata } from '../types/assigners.ts'

const NO_DATA = Buffer.alloc(0)

export const AssignerProtocol: {
  MemberMetadata: ISerializer<MemberMetadata>
  MemberAssignment: ISerializer<MemberAssignment>
} = {
  MemberMetadata: {
    encode: ({ version, topics, userData }) =>
      withVersion(
        encodeVersioned(consumerProtocolSubscriptionCodec, { topics, userData: bytesOf(userData) }, 0),
        version,
      ),
    decode: (buffer) => {
      if (buffer.length === 0) return null
      const { topics, userData } = decodeVersionedLeniently(consumerProtocolSubscriptionCodec, withVersion(buffer, 0))
      return { version: buffer.readInt16BE(), topics: [...topics], userData: userData ?? NO_DATA }
    },
  },
  MemberAssignment: {
    encode: ({ version, assignment, userData }) => {
      const assignedPartitions = Object.entries(assignment).map(([topic, partitions]) => ({ topic, partitions }))
      const fields = { assignedPartitions, userData: bytesOf(userData) }
      return withVersion(encodeVersioned(consumerProtocolAssignmentCodec, fields, 0), version)
    },
    decode: (buffer) => {
      if (buffer.length === 0) return null
      const { assignedPartitions, userData } = decodeVersionedLeniently(consumerProtocolAssignmentCodec, buffer)
      const assignment = Object.fromEntries(assignedPartitions.map(({ topic, partitions }) => [topic, [...partitions]]))
      return { version: buffer.readInt16BE(), assignment, userData: userData ?? NO_DATA }
    },
  },
}

function withVersion(encoded: Buffer, version: number): Buffer {
  const copy = Buffer.from(encoded)
  copy.writeInt16BE(version)
  return copy
}

/** Assigners such as NestJS's omit the user data, although kafkajs's types require it. */
function bytesOf(userData: Buffer | string | null = NO_DATA): Buffer | null {
  return typeof userData === 'string' ? Buffer.from(userData) : userData
}
