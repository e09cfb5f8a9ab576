/** Reads the source's end of the partitions that fetch nothing, so that a failover can count their missing records. */
import { listOffsets, OffsetTime } from '@kavka/client'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { Source } from '../source/source.ts'
import type { LedPartition } from './led-partition.ts'

const INTERVAL_MS = 1_000
const TIMEOUT_MS = 5_000

export class EndPoll {
  readonly #ports: LinkPorts
  readonly #source: Source
  #dueMs = -Infinity

  constructor(ports: LinkPorts, source: Source) {
    this.#ports = ports
    this.#source = source
  }

  tick(stalled: readonly LedPartition[]): void {
    const { scheduler } = this.#ports
    if (stalled.length === 0 || scheduler.monotonicMs() < this.#dueMs) return
    this.#dueMs = Infinity
    // After a failure, the last known ends stay.
    void attempt(() => this.#poll(stalled)).then(() => (this.#dueMs = scheduler.monotonicMs() + INTERVAL_MS))
  }

  async #poll(stalled: readonly LedPartition[]): Promise<void> {
    const states = stalled.map(({ record }) => record.state)
    const queries = stalled.map(({ view }) => ({ ...view.topicPartition, time: OffsetTime.LATEST }))
    // Retries for a deleted topic would delay the other partitions.
    const results = await listOffsets(this.#source.client, queries, { isOnce: true, timeoutMs: TIMEOUT_MS })
    for (const [index, led] of stalled.entries()) {
      const { value } = results[index]!
      if (value !== null && led.isStalled && led.record.state === states[index]) led.noteListedEnd(value.offset)
    }
  }
}
