/** Measures how long a follower has received nothing from one leader. Pings make this work without any records. */
import { STREAM_PING_INTERVAL_MS } from '../ports.ts'
import type { FollowerStream } from '../ports.ts'

type Stream = Pick<FollowerStream, 'receivedCount'>

export class LeaderSilence {
  #stream: Stream | null = null
  #receivedCount = 0
  #silentMs = 0

  /**
   * Returns the time by which the response to a ping is overdue. Reconnecting does not end the silence. Each call
   * counts as `stepMs`, so that a pause of this process is not blamed on the leader.
   */
  sample(stream: Stream | null, stepMs: number): number {
    const before = stream === this.#stream ? this.#receivedCount : 0
    this.#stream = stream
    this.#receivedCount = stream?.receivedCount ?? 0
    this.#silentMs = this.#receivedCount > before ? 0 : this.#silentMs + stepMs
    return Math.max(0, this.#silentMs - STREAM_PING_INTERVAL_MS)
  }

  reset(): void {
    this.#stream = null
    this.#silentMs = 0
  }
}
