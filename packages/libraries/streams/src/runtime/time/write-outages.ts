/**
 * Detects the broker failures during which producers cannot write. Their records arrive later with old timestamps, so
 * the time of a joined partition must stay at the start of the failure until they have retried.
 */
import type { PartitionView } from '@kavka/client'

/** A poll that takes longer has waited for a broker. */
const SLOW_MS = 1_000
/** Two polls that are further apart can have an election between them. */
const GAP_MS = 2_000
/** A leader that hands over rejects writes at once, so producers need only a retry backoff. */
const HANDOVER_MS = 5_000

export interface WriteProgress extends Pick<PartitionView, 'leaderEpoch' | 'replicas' | 'isr'> {
  readonly name: string
  readonly highWatermark: number
  readonly logEndOffset: number
}

export interface WritePoll {
  /** The wall clock before and after the requests. */
  readonly startedMs: number
  readonly completedMs: number
  readonly partitions: readonly WriteProgress[]
}

interface Hold {
  readonly sinceMs: number
  readonly untilMs: number
  /** Null for all partitions. */
  readonly name: string | null
}

interface Seen {
  readonly leaderEpoch: number
  /** The log end offset that the high watermark has to reach, and the poll that first saw it. */
  readonly awaitedOffset: number
  readonly awaitedSinceMs: number
}

export class WriteOutages {
  readonly #retryMs: number
  readonly #seen = new Map<string, Seen>()
  #holds: Hold[] = []
  #previousMs: number | null = null

  /** `retryMs` is the time within which a producer writes a record, even after a failover. */
  constructor(retryMs: number) {
    this.#retryMs = retryMs
  }

  update({ startedMs, completedMs, partitions }: WritePoll): void {
    const previousMs = this.#previousMs ?? startedMs
    this.#previousMs = startedMs
    this.#holds = this.#holds.filter(({ untilMs }) => untilMs > completedMs)
    if (completedMs - startedMs > SLOW_MS) this.#hold(null, previousMs, completedMs, completedMs - startedMs)
    let stalledMs = Infinity
    for (const { name, leaderEpoch, replicas, isr, highWatermark, logEndOffset } of partitions) {
      const seen = this.#seen.get(name)
      if (seen === undefined) {
        // The preferred leader can have failed just before the first poll.
        if (!isr.includes(replicas[0]!)) this.#hold(name, startedMs - this.#retryMs, startedMs, this.#retryMs)
      } else if (seen.leaderEpoch !== leaderEpoch) {
        // A producer waits for an unresponsive leader until its request times out, long after the election.
        if (completedMs - previousMs > GAP_MS) this.#hold(name, previousMs, previousMs, this.#retryMs)
        this.#hold(name, previousMs, completedMs, HANDOVER_MS)
      } else if (highWatermark < Math.min(seen.awaitedOffset, logEndOffset)) {
        // An unresponsive follower blocks all requests on a producer's connection until the ISR shrinks.
        stalledMs = Math.min(stalledMs, seen.awaitedSinceMs)
        continue
      }
      this.#seen.set(name, { leaderEpoch, awaitedOffset: logEndOffset, awaitedSinceMs: startedMs })
    }
    if (stalledMs < Infinity) this.#hold(null, stalledMs, completedMs, completedMs - stalledMs)
  }

  /** The wall clock up to which the partition could be written, or Infinity. */
  limitOf(partition: string): number {
    let limitMs = Infinity
    for (const { name, sinceMs } of this.#holds)
      if (name === null || name === partition) limitMs = Math.min(limitMs, sinceMs)
    return limitMs
  }

  #hold(name: string | null, sinceMs: number, fromMs: number, durationMs: number): void {
    this.#holds.push({ name, sinceMs, untilMs: fromMs + Math.min(durationMs, this.#retryMs) })
  }
}
