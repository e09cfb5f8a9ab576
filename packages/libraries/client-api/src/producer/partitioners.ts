/** The built-in partitioners: an explicit partition, then the hash of the key, then round robin. */
import { partitionOfKey } from '@kavka/client'
import { systemRandom } from '@kavka/kernel'
import type { DefaultPartitioner, ICustomPartitioner, LegacyPartitioner } from '../types/producer.ts'
import { legacyPartitionOfKey } from './legacy-hash.ts'

const ROUND_ROBIN_START_MAX = 2 ** 30

const javaCompatible = partitionerOf(partitionOfKey)

export const Partitioners: {
  /** Gives a key the same partition as Kafka's Java client does. */
  DefaultPartitioner: DefaultPartitioner
  /** Gives a key the same partition as kafkajs 1 did by default. */
  LegacyPartitioner: LegacyPartitioner
  /** Another name of `DefaultPartitioner`. */
  JavaCompatiblePartitioner: DefaultPartitioner
} = {
  DefaultPartitioner: javaCompatible,
  LegacyPartitioner: partitionerOf(legacyPartitionOfKey),
  JavaCompatiblePartitioner: javaCompatible,
}

/** A custom partitioner may pass on a key of any type, which kafkajs hashes as its text. */
function bytesOf(key: unknown): Buffer {
  return Buffer.isBuffer(key) ? key : Buffer.from(String(key))
}

function partitionerOf(partitionOf: (key: Uint8Array, partitions: number) => number): ICustomPartitioner {
  return () => {
    const counters = new Map<string, number>()
    return ({ topic, partitionMetadata, message: { partition = null, key = null } }) => {
      if (partition !== null) return partition
      if (key !== null) return partitionOf(bytesOf(key), partitionMetadata.length)
      // A random start spreads the records of short-lived producers.
      const counter = counters.get(topic) ?? systemRandom.below(ROUND_ROBIN_START_MAX)
      counters.set(topic, counter + 1)
      const isOnline = ({ leader }: { readonly leader: number }): boolean => leader >= 0
      const online = partitionMetadata.every(isOnline) ? partitionMetadata : partitionMetadata.filter(isOnline)
      return online.length === 0 ? counter % partitionMetadata.length : online[counter % online.length]!.partitionId
    }
  }
}
