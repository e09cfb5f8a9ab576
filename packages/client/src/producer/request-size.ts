/** Upper bounds for the bytes of a Produce request that are not records. */
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { ProducerConfig } from './producer-keys.ts'

const REQUEST_FIELDS_BYTES = 64
/** The fields of a topic and a partition, and the frame of a codec. */
const PARTITION_FIELDS_BYTES = 96
/** Compression enlarges random data slightly. */
const EXPANSION_MAX = 1.001

/** The part of `max.request.size` that remains for the partitions. */
export function requestRoomBytes({ maxRequestSize, transactionalId }: ProducerConfig, { config }: KafkaClient): number {
  const namesBytes = Buffer.byteLength(config.clientId + (transactionalId ?? ''))
  return Math.floor(maxRequestSize / EXPANSION_MAX) - REQUEST_FIELDS_BYTES - namesBytes
}

export function partitionOverheadBytes(topic: string): number {
  return PARTITION_FIELDS_BYTES + topic.length
}
