import type { Uuid } from '@kavka/protocol'
import { PersistentMap } from './persistent-map.ts'

/** A set of partitions, grouped by topic because a change usually affects many partitions of the same topic. */
export interface PartitionSet {
  /** The number of partitions. */
  readonly size: number
  /** Partition numbers in ascending order. Topics without partitions in the set have no entry. */
  readonly byTopic: PersistentMap<Uuid, readonly number[]>
}

export const emptyPartitionSet: PartitionSet = { size: 0, byTopic: PersistentMap.empty() }

/** The working copy of a set while records are replayed. Each modified topic is written only once, at the end. */
export class PartitionSetDelta {
  readonly #base: PartitionSet
  /** A topic is a sorted array while partitions are only appended, which is the case in a snapshot. */
  readonly #open = new Map<Uuid, number[] | Set<number>>()
  #size: number

  constructor(base: PartitionSet) {
    this.#base = base
    this.#size = base.size
  }

  /** Does nothing if the partition is already in the set. */
  add(topicId: Uuid, partition: number): void {
    const known = this.#open.get(topicId) ?? this.#base.byTopic.get(topicId)?.slice()
    if (known === undefined) this.#open.set(topicId, [partition])
    else if (Array.isArray(known) && partition > known.at(-1)!) {
      known.push(partition)
      this.#open.set(topicId, known)
    } else if (this.#openTopic(topicId).has(partition)) return
    else this.#openTopic(topicId).add(partition)
    this.#size++
  }

  /** Does nothing if the partition is not in the set. */
  remove(topicId: Uuid, partition: number): void {
    if (this.#openTopic(topicId).delete(partition)) this.#size--
  }

  finish(): PartitionSet {
    if (this.#open.size === 0) return this.#base
    const changed = Array.from(this.#open, ([topicId, partitions]) => [topicId, sorted(partitions)] as const)
    let { byTopic } = this.#base
    if (byTopic.size === 0) byTopic = PersistentMap.of(changed.filter(([, partitions]) => partitions.length > 0))
    else {
      for (const [topicId, partitions] of changed)
        byTopic = partitions.length === 0 ? byTopic.delete(topicId) : byTopic.set(topicId, partitions)
    }
    return { size: this.#size, byTopic }
  }

  #openTopic(topicId: Uuid): Set<number> {
    const known = this.#open.get(topicId)
    if (known instanceof Set) return known
    const partitions = new Set(known ?? this.#base.byTopic.get(topicId))
    this.#open.set(topicId, partitions)
    return partitions
  }
}

/** The copy of an array drops its spare capacity. */
function sorted(partitions: number[] | Set<number>): readonly number[] {
  return Array.isArray(partitions) ? partitions.slice() : [...partitions].sort((a, b) => a - b)
}
