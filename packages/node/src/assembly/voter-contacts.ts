import type { Clock } from '@kavka/kernel'
import type { LostQuorum, NodeId } from '@kavka/protocol'

/**
 * Finds the voters that a node without a quorum is missing. It sends nothing: without a leader, a node keeps sending
 * vote or fetch requests to the voters, so every reachable voter keeps responding.
 */
export class VoterContacts {
  readonly #nodeId: NodeId
  readonly #timeoutMs: number
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #receivedMs = new Map<NodeId, number>()

  constructor(nodeId: NodeId, timeoutMs: number, clock: Pick<Clock, 'monotonicMs'>) {
    this.#nodeId = nodeId
    this.#timeoutMs = timeoutMs
    this.#clock = clock
  }

  receivedFrom(voter: NodeId): void {
    this.#receivedMs.set(voter, this.#clock.monotonicMs())
  }

  lostQuorum(leaderId: NodeId | null, voters: readonly NodeId[]): LostQuorum | null {
    if (leaderId !== null) return null
    const sinceMs = this.#clock.monotonicMs() - this.#timeoutMs
    const missing = voters.filter((id) => id !== this.#nodeId && (this.#receivedMs.get(id) ?? -Infinity) < sinceMs)
    return missing.length > 0 && missing.length * 2 >= voters.length ? { voters, missing } : null
  }
}
