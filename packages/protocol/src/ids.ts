import { assert } from '@kavka/kernel'
import type { Brand } from '@kavka/kernel'

/** The position of a record in a partition. End offsets (log end offset, high watermark) are exclusive. */
export type Offset = Brand<number, 'Offset'>
/** Incremented on each leader change of a partition, and used to fence old leaders (KIP-101, KIP-320). */
export type LeaderEpoch = Brand<number, 'LeaderEpoch'>
/** Incremented on each change to a partition's registration (leader, ISR, reassignment). */
export type PartitionEpoch = Brand<number, 'PartitionEpoch'>
/** The `node.id`. Brokers and controllers share one ID space, and 0 is valid. */
export type NodeId = Brand<number, 'NodeId'>
/** The metadata offset of the broker's registration record, so it increases with each registration. */
export type BrokerEpoch = Brand<number, 'BrokerEpoch'>
/** 16 bytes as 22 characters of unpadded base64url, the way Kafka prints topic ids. */
export type Uuid = Brand<string, 'Uuid'>

export const ZERO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA' as Uuid

/** Brands an offset. The negative sentinels of the wire protocol, such as -1, are not valid offsets. */
export function offset(value: number): Offset {
  assert(Number.isSafeInteger(value) && value >= 0, 'not an offset', { value })
  return value as Offset
}

/** Brands a leader epoch. */
export function leaderEpoch(value: number): LeaderEpoch {
  assert(Number.isInteger(value) && value >= 0 && value < 2 ** 31, 'not a leader epoch', { value })
  return value as LeaderEpoch
}

/** Brands a node id. */
export function nodeId(value: number): NodeId {
  assert(Number.isInteger(value) && value >= 0 && value < 2 ** 31, 'not a node id', { value })
  return value as NodeId
}

/** The replica ID with which a ListOffsets request also sees the records above the high watermark. */
export const DEBUGGING_REPLICA_ID = -2

/** Identifies a partition by topic name and index. */
export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/**
 * Formats a partition as `orders-0` for directory names, logs and map keys. This is unambiguous because the partition
 * index follows the last dash.
 */
export function topicPartitionName(topicPartition: TopicPartition): string {
  return `${topicPartition.topic}-${topicPartition.partition}`
}

/** Orders by topic, then by partition number. */
export function comparePartitions(a: TopicPartition, b: TopicPartition): number {
  return a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1
}
