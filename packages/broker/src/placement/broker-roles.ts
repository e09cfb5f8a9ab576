/** Decides which brokers an operation empties, fills or leaves alone. */
import type { PlanBroker } from '@kavka/placement'
import { isActive, isBrokerCordoned, modeOf } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import type { NodeId, PlacementIntent } from '@kavka/protocol'

export type Roles = ReadonlyMap<number, PlanBroker['role']>

export interface Goal extends PlacementIntent {
  readonly isAutomatic: boolean
}

/** Includes brokers that are unregistered but still have replicas. */
export function brokerIdsOf(image: IndexedImage): NodeId[] {
  return [...new Set([...image.brokers.keys(), ...image.index.byReplica.keys()])].toSorted((a, b) => a - b)
}

/** `isAwaited` tells whether a broker that is down still takes part, so that a restart does not change the plan. */
export function rolesOf(
  image: IndexedImage,
  goal: Goal,
  isAwaited: (id: NodeId) => boolean,
  isCordoned = (id: NodeId): boolean => isBrokerCordoned(image, id),
): Roles {
  const isEvicted = (id: NodeId): boolean => {
    switch (goal.type) {
      case 'decommission':
        return goal.brokers.includes(id)
      case 'drain':
        return goal.brokers.includes(id) && isCordoned(id)
      case 'rebuild':
        // A broker that is listed for a failed disk may only be restarting.
        return goal.brokers.includes(id) && !isActive(image, id) && !isAwaited(id) && modeOf(image, id) === null
      case 'rebalance':
        return !goal.isAutomatic && (!image.brokers.has(id) || isCordoned(id))
      case 'replication-factor':
        return false
    }
  }
  const isTarget = (id: NodeId): boolean =>
    image.brokers.has(id) && modeOf(image, id) === null && !isCordoned(id) && (isActive(image, id) || isAwaited(id))
  return new Map(brokerIdsOf(image).map((id) => [id, isEvicted(id) ? 'evicted' : isTarget(id) ? 'target' : 'frozen']))
}

/** Measures how long brokers and disks have been down. A new runner starts from zero, which only delays a rebuild. */
export class Downtimes {
  readonly #sinceMs = new Map<NodeId, number>()
  #diskSinceMs: ReadonlyMap<NodeId, number> = new Map()
  #nowMs = 0

  update(image: IndexedImage, nowMs: number): void {
    this.#nowMs = nowMs
    const down = brokerIdsOf(image).filter((id) => !isActive(image, id))
    for (const id of this.#sinceMs.keys()) if (!down.includes(id)) this.#sinceMs.delete(id)
    for (const id of down) this.#sinceMs.getOrInsert(id, nowMs)
  }

  /** `brokers` are those that have replicas on a failed disk. */
  updateDisks(brokers: readonly NodeId[]): void {
    this.#diskSinceMs = new Map(brokers.map((id) => [id, this.#diskSinceMs.get(id) ?? this.#nowMs]))
  }

  hasFailedDiskFor(id: NodeId, durationMs: number): boolean {
    return this.#nowMs - (this.#diskSinceMs.get(id) ?? Infinity) >= durationMs
  }

  isDownFor(id: NodeId, durationMs: number): boolean {
    return this.#nowMs - (this.#sinceMs.get(id) ?? Infinity) >= durationMs
  }
}
