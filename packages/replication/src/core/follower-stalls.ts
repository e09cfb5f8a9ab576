/**
 * Measures how long each follower has acknowledged nothing although records are waiting for it. A follower that makes
 * progress on any partition has no stall, so distance and load do not count.
 */
import type { NodeId } from '@kavka/protocol'
import { UNKNOWN_POSITION } from './follower-progress.ts'
import type { FollowerProgress } from './follower-progress.ts'
import type { LeaderState } from './leader-state.ts'

/** A follower stays in the report for this long after its last acknowledgment, as proof that this leader works. */
const MEMORY_MS = 5_000

export interface FollowerStall {
  readonly brokerId: NodeId
  readonly stallMs: number
}

export interface FollowerFacts {
  hasStream(id: NodeId): boolean
  isDemoted(id: NodeId): boolean
}

interface Led {
  readonly leaderState: LeaderState | null
}

export class FollowerStalls {
  readonly #facts: FollowerFacts
  /** The partitions with unacknowledged records. Idle partitions cost nothing. */
  readonly #busy = new Set<Led>()
  readonly #followers = new Map<NodeId, { stallMs: number; idleMs: number }>()

  constructor(facts: FollowerFacts) {
    this.#facts = facts
  }

  appended(partition: Led): void {
    this.#busy.add(partition)
  }

  /** Each call counts as `stepMs`, so that a pause of this process is not blamed on the followers. */
  sample(stepMs: number): FollowerStall[] {
    const awaited = new Set<NodeId>()
    const advanced = new Set<NodeId>()
    for (const partition of this.#busy) {
      const state = partition.leaderState
      let isBusy = false
      for (const follower of state?.followers() ?? []) {
        if (follower.hasAdvanced) advanced.add(follower.id)
        follower.hasAdvanced = false
        if (!this.#isAwaited(state!, follower)) continue
        isBusy = true
        // A follower with a stream announces a new partition only after it has created or truncated the log.
        if (follower.durableEnd !== UNKNOWN_POSITION || !this.#facts.hasStream(follower.id)) awaited.add(follower.id)
      }
      if (!isBusy) this.#busy.delete(partition)
    }
    for (const id of new Set([...this.#followers.keys(), ...awaited, ...advanced])) {
      const before = this.#followers.get(id) ?? { stallMs: 0, idleMs: 0 }
      const stallMs = awaited.has(id) && !advanced.has(id) ? before.stallMs + stepMs : 0
      const idleMs = awaited.has(id) || advanced.has(id) ? 0 : before.idleMs + stepMs
      if (idleMs > MEMORY_MS) this.#followers.delete(id)
      else this.#followers.set(id, { stallMs, idleMs })
    }
    return Array.from(this.#followers, ([brokerId, { stallMs }]) => ({ brokerId, stallMs }))
  }

  #isAwaited({ isr, logEnd }: LeaderState, { id, durableEnd, connected, space }: FollowerProgress): boolean {
    if (space !== 'available') return false
    return durableEnd < logEnd && (isr.includes(id) || (connected && this.#facts.isDemoted(id)))
  }
}
