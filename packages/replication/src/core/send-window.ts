/**
 * Decides whether a leader may send another data frame to a follower.
 *
 * The follower grants a few credits and returns one for each data frame that it has handled. On a link with a long
 * round-trip time (RTT), these credits would spend most of their time in transit. The leader therefore sends ahead of
 * them, by the bytes that the follower has confirmed in the last two round trips. The window grows while the follower
 * keeps up, and it shrinks when the follower is slow, throttled or stalled. Followers do not check credits, so this
 * works with followers of every version.
 *
 * The credit for a small frame can wait for the follower's next acknowledgment, so the RTT of a quiet stream includes a
 * sync. The estimate is a minimum, which the credits of a busy stream correct.
 */
import { LATE_MS } from '@kavka/controller'
import { FifoQueue } from './fifo-queue.ts'

/** Below this RTT, the credits alone sustain more than 130 MB/s. They also make a busy follower's frames larger. */
const LONG_ROUND_TRIP_MS = 10
export const IN_FLIGHT_BYTES_MAX = 32 * 1024 * 1024
export const IN_FLIGHT_FRAMES_MAX = 1024
/** The window never falls below this many full frames. */
const WINDOW_FRAMES_MIN = 3
/** The RTT is measured again in each period, because a route can change and a busy follower distorts a sample. */
const ROUND_TRIP_PERIOD_MS = 3_000
/** A frame that takes this many times the RTT has waited in a queue. */
const QUEUED_RATIO = 1.5

interface SentFrame {
  readonly sizeBytes: number
  readonly sentMs: number
  readonly hadCredit: boolean
}

export class SendWindow {
  /** The last time at which a credit returned without being late. */
  onTimeMs = -Infinity
  readonly #windowBytesMin: number
  readonly #inFlight = new FifoQueue<SentFrame>()
  #inFlightBytes = 0
  readonly #confirmed = new FifoQueue<{ readonly sizeBytes: number; readonly atMs: number }>()
  #confirmedBytes = 0
  #credits = 0
  /** The shortest recent time from sending a frame to the return of its credit. */
  #roundTripMs = Infinity
  #periodRoundTripMs = Infinity
  #periodStartMs = -Infinity
  #lastRoundTripMs = 0
  #lastFrameBytes = 0
  #sentWithCreditMs = 0

  constructor(frameBytesMax: number) {
    this.#windowBytesMin = WINDOW_FRAMES_MIN * frameBytesMax
  }

  /** The unused credits. The number is negative while the leader sends ahead. */
  get credits(): number {
    return this.#credits
  }

  isOpen(nowMs: number): boolean {
    if (this.#credits > 0) return true
    if (this.#roundTripMs === Infinity || this.#roundTripMs < LONG_ROUND_TRIP_MS) return false
    if (this.#mustDrain(nowMs)) return false
    this.#expireConfirmed(nowMs)
    const windowBytes = Math.min(IN_FLIGHT_BYTES_MAX, this.#windowBytesMin + this.#confirmedBytes)
    return this.#inFlightBytes < windowBytes && this.#inFlight.length < IN_FLIGHT_FRAMES_MAX
  }

  /** Whether the last confirmed frame would have been on time with this size. False before the first one. */
  wouldBeOnTime(sizeBytes: number): boolean {
    return this.#lastRoundTripMs * sizeBytes < LATE_MS * this.#lastFrameBytes
  }

  sent(sizeBytes: number, nowMs: number): void {
    this.#inFlight.push({ sizeBytes, sentMs: nowMs, hadCredit: this.#credits > 0 })
    this.#inFlightBytes += sizeBytes
    if (this.#credits > 0) this.#sentWithCreditMs = nowMs
    this.#credits--
  }

  /** The stream is ordered, so each credit confirms the oldest frame in flight. */
  credited(frames: number, nowMs: number): void {
    this.#credits += frames
    for (let left = Math.min(frames, this.#inFlight.length); left > 0; left--) {
      const frame = this.#inFlight.shift()!
      this.#inFlightBytes -= frame.sizeBytes
      this.#measure(frame, nowMs)
      this.#confirmed.push({ sizeBytes: frame.sizeBytes, atMs: nowMs })
      this.#confirmedBytes += frame.sizeBytes
    }
    this.#expireConfirmed(nowMs)
  }

  /** A standing queue hides a shorter RTT. Waiting for a credit once per period empties the queue. */
  #mustDrain(nowMs: number): boolean {
    return (
      this.#lastRoundTripMs > QUEUED_RATIO * this.#roundTripMs && nowMs - this.#sentWithCreditMs > ROUND_TRIP_PERIOD_MS
    )
  }

  /**
   * A frame that was sent ahead may have queued behind a whole window. Such frames cannot raise the estimate, because
   * the window would then grow with its own queue.
   */
  #measure({ sizeBytes, sentMs, hadCredit }: SentFrame, nowMs: number): void {
    this.#lastFrameBytes = sizeBytes
    this.#lastRoundTripMs = nowMs - sentMs
    if (this.#lastRoundTripMs < LATE_MS) this.onTimeMs = nowMs
    this.#roundTripMs = Math.min(this.#roundTripMs, this.#lastRoundTripMs)
    this.#periodRoundTripMs = Math.min(this.#periodRoundTripMs, this.#lastRoundTripMs)
    if (!hadCredit || nowMs - this.#periodStartMs < ROUND_TRIP_PERIOD_MS) return
    this.#roundTripMs = this.#periodRoundTripMs
    this.#periodRoundTripMs = Infinity
    this.#periodStartMs = nowMs
  }

  #expireConfirmed(nowMs: number): void {
    const oldestMs = nowMs - 2 * this.#roundTripMs
    while ((this.#confirmed.peek()?.atMs ?? Infinity) < oldestMs)
      this.#confirmedBytes -= this.#confirmed.shift()!.sizeBytes
  }
}
