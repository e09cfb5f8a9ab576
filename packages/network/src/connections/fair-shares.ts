/**
 * Gives each client connection a time slice per event-loop tick. One socket can deliver thousands of requests in a
 * tick. A connection that has used its slice continues after the tick's other I/O, so replication, heartbeats and other
 * clients come first.
 */
import type { Scheduler } from '@kavka/kernel'
import type { Peer } from './peer.ts'
import type { Overlap, WorkBudget } from './pipeline.ts'

/** An acks=all write takes several ticks on its leader, and waits for one slice in each. */
export const TIME_SLICE_MS = 0.25
/**
 * The slice of a producer without a backlog. librdkafka sends one request per partition at once, and splitting such a
 * burst would multiply the syncs and the replication messages.
 */
export const PRODUCE_BURST_MS = 2
/** Bounds the work that requests leave for later, such as writes and replication, which the slice does not measure. */
export const REQUESTS_PER_TICK_MAX = 64
/** The requests that an idempotent producer has in flight. They always start together, so that they share a sync. */
export const PRODUCE_WINDOW = 5
/** A connection floods the node if it has used up this many slices in a row. */
export const FLOOD_SLICES = 8
/** A flooding connection is muted for this multiple of its last slice, which leaves it a quarter of the event loop. */
const MUTE_FACTOR = 3
const MUTE_MS_MAX = 100
/** Muting only slows a client down if no other has sent a request for this long. */
const ALONE_MS = 1_000

interface Slice {
  tick: number
  startedMs: number
  requests: number
  isUsedUp: boolean
  usedUpInARow: number
}

export class FairShares {
  readonly #scheduler: Scheduler
  readonly #deferred: (() => void)[] = []
  #tick = 0
  #lastSlice: Slice | null = null
  /** When two connections last took turns. */
  #sharedMs = -Infinity
  #isTickOpen = false
  #sliceMs = TIME_SLICE_MS

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Other nodes have no limit, because the requests of many clients wait for theirs. */
  budgetOf(peer: Pick<Peer, 'session' | 'isBroker'>): WorkBudget {
    const slice: Slice = { tick: -1, startedMs: 0, requests: 0, isUsedUp: false, usedUpInARow: 0 }
    return {
      admit: (overlap, later) => {
        if (peer.session.nodeId !== null || peer.isBroker === true || this.#take(slice, overlap)) return true
        this.#defer(slice, overlap, later)
        return false
      },
    }
  }

  /** A slice counts elapsed time, so that it includes the promise callbacks of asynchronous handlers. */
  #take(slice: Slice, overlap: Overlap): boolean {
    const nowMs = this.#scheduler.monotonicMs()
    if (slice.tick !== this.#tick) {
      slice.tick = this.#tick
      slice.startedMs = nowMs
      slice.requests = 0
      if (!slice.isUsedUp) slice.usedUpInARow = 0
      slice.isUsedUp = false
      this.#openTick()
    }
    if (slice !== (this.#lastSlice ?? slice)) this.#sharedMs = nowMs
    this.#lastSlice = slice
    slice.requests++
    if (overlap === 'produce' && slice.requests <= PRODUCE_WINDOW) return true
    const limitMs = overlap === 'produce' && slice.usedUpInARow === 0 ? PRODUCE_BURST_MS : this.#sliceMs
    return slice.requests <= REQUESTS_PER_TICK_MAX && nowMs - slice.startedMs < limitMs
  }

  /**
   * One fetch or listing can take many slices, so even one per tick would delay the others. Producers are never muted,
   * because a backlog of produce requests is normal in a bulk load.
   */
  #defer(slice: Slice, overlap: Overlap, later: () => void): void {
    slice.isUsedUp = true
    slice.usedUpInARow++
    const muteMs = Math.min(MUTE_MS_MAX, MUTE_FACTOR * (this.#scheduler.monotonicMs() - slice.startedMs))
    // Slow requests also delay replication and the other listeners.
    const harms = slice.startedMs - this.#sharedMs < ALONE_MS || muteMs >= MUTE_FACTOR * PRODUCE_BURST_MS
    if (overlap !== 'produce' && slice.usedUpInARow >= FLOOD_SLICES && harms) this.#scheduler.after(muteMs, later)
    else this.#deferred.push(later)
  }

  #openTick(): void {
    if (this.#isTickOpen) return
    this.#isTickOpen = true
    this.#scheduler.soon(this.#endTick)
  }

  readonly #endTick = (): void => {
    this.#isTickOpen = false
    this.#tick++
    const due = this.#deferred.splice(0)
    // Deferred connections divide one slice, so that a client gains little by opening more of them.
    this.#sliceMs = TIME_SLICE_MS / Math.max(1, due.length)
    for (const later of due) later()
  }
}
