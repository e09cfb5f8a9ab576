import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient } from '../../../support/client/cluster-client.ts'
import { PartitionWriter } from '../../../support/load/partition-writer.ts'

/**
 * The interval between two records on one partition. It is shorter than the gaps that are measured, but long enough to
 * avoid significant load.
 */
const EVERY_MS = 5
const RECORDS_PER_BATCH = 1
const VALUE_BYTES = 100

/** Runs one writer per partition that continuously produces with acks=all. */
export class AvailabilityProbe {
  readonly #client: ClusterClient
  readonly #writers: readonly PartitionWriter[]
  #running: Promise<unknown> = Promise.resolve()
  #stopped = false
  #failure: unknown = null

  constructor(bootstrap: string, topic: string, partitions: readonly number[]) {
    this.#client = new ClusterClient(bootstrap)
    this.#writers = partitions.map(
      (partition) =>
        new PartitionWriter(this.#client, {
          topic,
          partition,
          name: 'probe',
          recordsPerBatch: RECORDS_PER_BATCH,
          valueBytes: VALUE_BYTES,
          producer: null,
          nowMs: () => performance.now(),
        }),
    )
  }

  start(): void {
    this.#running = Promise.all(this.#writers.map((writer) => this.#write(writer))).catch((error: unknown) => {
      this.#failure = error
    })
  }

  async #write(writer: PartitionWriter): Promise<void> {
    while (!this.#stopped) {
      await writer.run(writer.acknowledged.length + 1)
      await sleep(EVERY_MS)
    }
  }

  /**
   * Returns true if every writer has an acknowledgment for a record sent after `sinceMs`. Rethrows a writer's failure.
   */
  allWroteSince(sinceMs: number): boolean {
    if (this.#failure !== null) throw this.#failure
    return this.#writers.every((writer) => (writer.acknowledged.at(-1)?.invokedMs ?? -1) >= sinceMs)
  }

  /** Returns the longest gap between acknowledgments on any partition since `fromMs`. */
  longestGapMs(fromMs: number): number {
    return Math.max(
      ...this.#writers.map((writer) =>
        longestGapMs(
          writer.acknowledged.map(({ acknowledgedMs }) => acknowledgedMs),
          fromMs,
        ),
      ),
    )
  }

  async stop(): Promise<void> {
    this.#stopped = true
    for (const writer of this.#writers) writer.stop()
    await this.#running
    this.#client.close()
    if (this.#failure !== null) throw this.#failure
  }
}

/** Returns the longest gap between consecutive times that ends at or after `fromMs`, or 0 if there is none. */
export function longestGapMs(timesMs: readonly number[], fromMs: number): number {
  return timesMs.reduce((longest, time, index) => {
    const previous = timesMs[index - 1]
    return previous === undefined || time < fromMs ? longest : Math.max(longest, time - previous)
  }, 0)
}
