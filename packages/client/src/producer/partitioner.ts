/**
 * Kafka's default partitioner: hashes the key, or sticks to one partition until it has received `batch.size` bytes
 * (KIP-794).
 */
import type { Random } from '@kavka/kernel'
import type { RecordRanges } from '@kavka/protocol'
import type { PartitionView } from '../cluster/cluster-view.ts'
import { partitionOfKey } from './murmur2.ts'

interface Sticky {
  partition: number
  bytes: number
}

export class Partitioner {
  readonly #ignoresKeys: boolean
  readonly #stickyBytes: number
  readonly #random: Pick<Random, 'below'>
  readonly #sticky = new Map<string, Sticky>()

  constructor(options: { readonly ignoresKeys: boolean; readonly stickyBytes: number }, random: Pick<Random, 'below'>) {
    this.#ignoresKeys = options.ignoresKeys
    this.#stickyBytes = Math.max(options.stickyBytes, 1)
    this.#random = random
  }

  pick(topic: string, key: Buffer | null, bytes: number, partitions: readonly PartitionView[]): number {
    if (key !== null && !this.#ignoresKeys) return partitionOfKey(key, partitions.length)
    return this.#stick(topic, bytes, partitions)
  }

  pickFor(topic: string, record: RecordRanges, bytes: number, partitions: readonly PartitionView[]): number {
    if (record.key === null || this.#ignoresKeys) return this.#stick(topic, bytes, partitions)
    return partitionOfKey(record.key, partitions.length, record.keyStart, record.keyEnd)
  }

  #stick(topic: string, bytes: number, partitions: readonly PartitionView[]): number {
    let sticky = this.#sticky.get(topic)
    if (sticky === undefined || sticky.bytes >= this.#stickyBytes || sticky.partition >= partitions.length) {
      sticky = { partition: this.#next(partitions, sticky?.partition), bytes: 0 }
      this.#sticky.set(topic, sticky)
    }
    sticky.bytes += bytes
    return sticky.partition
  }

  /** Picks a different partition, preferring those with a leader. */
  #next(partitions: readonly PartitionView[], before: number | undefined): number {
    const led = partitions.filter(({ leaderId, partition }) => leaderId >= 0 && partition !== before)
    const candidates = led.length > 0 ? led : partitions
    return candidates[this.#random.below(candidates.length)]!.partition
  }
}
