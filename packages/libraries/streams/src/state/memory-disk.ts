import { byKey, isInRange } from './disk.ts'
import type { Disk, DiskEntry, DiskWrite, KeyRange } from './disk.ts'

/** The disk of the test driver and the simulation. It keeps its entries when it is closed, so it can be reused. */
export class MemoryDisk implements Disk {
  readonly #entries = new Map<string, string>()

  get(key: string): string | undefined {
    return this.#entries.get(key)
  }

  async write(batch: readonly DiskWrite[]): Promise<void> {
    for (const [key, value] of batch) {
      if (value === null) this.#entries.delete(key)
      else this.#entries.set(key, value)
    }
  }

  async *scan(range: KeyRange): AsyncGenerator<DiskEntry, void> {
    yield* [...this.#entries].filter(([key]) => isInRange(key, range)).toSorted(byKey)
  }

  async clear(range: KeyRange): Promise<void> {
    for (const key of this.#entries.keys()) {
      if (isInRange(key, range)) this.#entries.delete(key)
    }
  }

  async close(): Promise<void> {}
}
