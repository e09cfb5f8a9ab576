/**
 * Decides whether the disk limits a node's writes. Single slow syncs do not show that: they also occur on a fast disk
 * whenever the node waits for a core. The event loop must wait for slow syncs during a large share of its time.
 */

/** A sync of a segment costs CPU time and operations, but saves the throughput that a slow disk lacks. */
export interface SlowDiskLimits {
  /** A sync of the journal is slow if the event loop was idle for this long during it. */
  readonly syncMs: number
  /** The disk is slow once the wait for slow syncs exceeds its tolerated share of the time by this much. */
  readonly excessMs: number
  readonly writeBytesMax: number
  /** With this many unsynced bytes, the journal alone keeps the disk busy, and leaves its operations unused. */
  readonly backlogBytes: number
  /** The limit during such a backlog. A sync of a segment writes about as many bytes of metadata. */
  readonly backloggedWriteBytesMax: number
}

/** On a fast disk, nodes that were short of CPU time waited for up to a fifth of their time. */
const TOLERATED_SHARE = 1 / 3
/** The excess is capped at this multiple of its limit, so that a disk recovers soon after a long overload. */
const EXCESS_FACTOR_MAX = 3
/** How long a verdict lasts. A throttled volume alternates between fast syncs and pauses. */
const SLOW_MS = 250

export class SlowDiskDetector {
  readonly #limits: Pick<SlowDiskLimits, 'syncMs' | 'excessMs'>
  /** The wait beyond the tolerated share, as of `#lastSlowMs`. Never negative. */
  #excessMs = 0
  #lastSlowMs = 0
  #slowUntilMs = 0

  constructor(limits: Pick<SlowDiskLimits, 'syncMs' | 'excessMs'>) {
    this.#limits = limits
  }

  isSlow(nowMs: number): boolean {
    return nowMs < this.#slowUntilMs
  }

  /** `idleMs` is the idle time of the event loop during the sync that has just ended. */
  synced(idleMs: number, nowMs: number): void {
    const { syncMs, excessMs } = this.#limits
    if (idleMs < syncMs) return
    const leftMs = Math.max(0, this.#excessMs - TOLERATED_SHARE * (nowMs - idleMs - this.#lastSlowMs))
    this.#excessMs = Math.min(EXCESS_FACTOR_MAX * excessMs, leftMs + (1 - TOLERATED_SHARE) * idleMs)
    this.#lastSlowMs = nowMs
    if (this.#excessMs >= excessMs) this.#slowUntilMs = nowMs + SLOW_MS
  }
}
