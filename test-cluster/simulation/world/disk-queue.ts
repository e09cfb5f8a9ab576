/** Gives a simulated disk a capacity. Syncs then wait in one queue, which several nodes can share. */
import { ForwardingFile, ForwardingFileSystem, sleep } from '@kavka/kernel'
import type { Clock, File, FileMode, FileSystem, Scheduler } from '@kavka/kernel'

export interface DiskCost {
  readonly syncMs: number
  readonly bytesPerSecond: number
}

export class DiskQueue {
  readonly #cost: DiskCost
  readonly #clock: Clock
  #freeAtMs = 0

  constructor(cost: DiskCost, clock: Clock) {
    this.#cost = cost
    this.#clock = clock
  }

  /** Adds a sync, and returns the time until it completes. */
  add(bytes: number): number {
    const nowMs = this.#clock.monotonicMs()
    this.#freeAtMs = Math.max(nowMs, this.#freeAtMs) + this.#cost.syncMs + (1000 * bytes) / this.#cost.bytesPerSecond
    return this.#freeAtMs - nowMs
  }
}

type Delay = (sync: Promise<void>, bytes: number) => Promise<void>

export class QueuedFileSystem extends ForwardingFileSystem {
  readonly #delay: Delay

  /** `queue` returns null while the disk has no limit. */
  constructor(disk: FileSystem, process: Scheduler, queue: () => DiskQueue | null) {
    super(disk)
    this.#delay = (sync, bytes) => {
      const delayMs = queue()?.add(bytes)
      return delayMs === undefined ? sync : Promise.all([sync, sleep(process, delayMs)]).then(() => {})
    }
  }

  override open = (path: string, mode: FileMode): File => new QueuedFile(this.disk.open(path, mode), this.#delay)

  override syncDirectoryInBackground = (path: string): Promise<void> =>
    this.#delay(this.disk.syncDirectoryInBackground(path), 0)
}

class QueuedFile extends ForwardingFile {
  readonly #delay: Delay
  #unsyncedBytes = 0

  constructor(file: File, delay: Delay) {
    super(file)
    this.#delay = delay
  }

  override writevSync(buffers: readonly Uint8Array[], position: number): void {
    this.file.writevSync(buffers, position)
    for (const { length } of buffers) this.#unsyncedBytes += length
  }

  override sync(): Promise<void> {
    const bytes = this.#unsyncedBytes
    this.#unsyncedBytes = 0
    return this.#delay(this.file.sync(), bytes)
  }
}
