/**
 * The broker's side of early fencing. A broker is fenced early only after a majority of the voters have received no
 * ping from it for twice the length of this lease. Any two majorities overlap, so the lease has expired by then.
 *
 * The fencing may still be uncommitted when the broker reaches the voters again. After an expiry, the lease therefore
 * also needs a new heartbeat: the controller either receives it first and does not fence, or responds with "fenced".
 */
import { Signal } from '@kavka/kernel'
import type { Clock } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { VoterSet } from '../raft/quorum.ts'
import { ROUND_TRIP_MS_MAX, VOTER_LEASE_MS, VOTERS_MIN } from './timing.ts'

/** When a ping was sent. The wall clock is needed because the monotonic clock stops while the host is suspended. */
export interface SendTime {
  readonly sentMs: number
  readonly sentWallMs: number
}

const NEVER: SendTime = { sentMs: -Infinity, sentWallMs: -Infinity }

export class VoterLease {
  /** Notified when an expired lease needs only a heartbeat to hold again. */
  readonly regained = new Signal()
  readonly #nodeId: NodeId
  readonly #clock: Clock
  readonly #voters: () => VoterSet
  /** The latest ping that each voter has answered. */
  readonly #answered = new Map<NodeId, SendTime>()
  /** Voters whose port refuses connections. */
  readonly #down = new Set<NodeId>()
  #start = NEVER
  #regainedMs = -Infinity
  #isAccepted = false

  constructor(nodeId: NodeId, deps: { readonly clock: Clock; readonly voters: () => VoterSet }) {
    this.#nodeId = nodeId
    this.#clock = deps.clock
    this.#voters = deps.voters
  }

  /** Whether this node observes the lease. It stays true, because the voters rely on it once a ping has said so. */
  get isAccepted(): boolean {
    return this.#isAccepted
  }

  /** `heartbeatSentMs` is the send time of the last successful heartbeat. True if the lease was never accepted. */
  holds(heartbeatSentMs: number): boolean {
    return !this.#isAccepted || (heartbeatSentMs >= this.#regainedMs && this.#isRunning())
  }

  /** Whether enough other voters may be running to fence this broker early. */
  get allowsEarlyFencing(): boolean {
    if (!this.#isAccepted) return false
    const { ids, majority } = this.#voters()
    let running = 0
    for (const id of ids) if (id !== this.#nodeId && !this.#down.has(id)) running++
    return running >= majority
  }

  voterDown(voterId: NodeId): void {
    this.#down.add(voterId)
  }

  /** A node that is a voter answers its own pings. */
  answered(voterId: NodeId, ping: SendTime): void {
    const voters = this.#voters()
    this.#down.delete(voterId)
    if (!voters.has(voterId) || ping.sentMs <= this.#answerOf(voterId).sentMs) return
    this.#answered.set(voterId, ping)
    if (voters.reachedByMajority((id) => this.#answerOf(id).sentMs) < ping.sentMs) return
    const wasRunning = this.#isRunning()
    if (ping.sentMs > this.#start.sentMs) this.#start = ping
    if (!this.#isRunning()) return
    const nowMs = this.#clock.monotonicMs()
    if (!this.#isAccepted) {
      this.#isAccepted = voters.ids.length >= VOTERS_MIN && nowMs - ping.sentMs <= ROUND_TRIP_MS_MAX
    } else if (!wasRunning) {
      this.#regainedMs = nowMs
      this.regained.notify()
    }
  }

  #answerOf(voterId: NodeId): SendTime {
    return this.#answered.get(voterId) ?? NEVER
  }

  #isRunning(): boolean {
    const { sentMs, sentWallMs } = this.#start
    return Math.max(this.#clock.monotonicMs() - sentMs, this.#clock.wallMs() - sentWallMs) < VOTER_LEASE_MS
  }
}
