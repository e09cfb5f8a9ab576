/** Times the asynchronous operations on a node's disks. A synchronous one that hangs stalls the whole process. */
import { SLOW_SYNC_MS, VITALS_INTERVAL_MS } from '@kavka/controller'
import type { Vitals } from '@kavka/controller'
import type { Clock } from '@kavka/kernel'
import { RecentSamples, WINDOW_MS } from './recent-samples.ts'

/** A few slow syncs on an idle disk do not make it a slow disk. */
const SLOW_SAMPLES_MIN = 12
/** The bytes that an operation counts as, because volumes limit operations as well as bytes. */
const OPERATION_BYTES = 16 * 1024

/** The operations of one kind on one disk. */
class OperationMeter {
  /** How long operations have been pending without any completing. */
  stallMs = 0
  readonly #clock: Clock
  readonly #delays = new RecentSamples()
  readonly #work = new RecentSamples()
  #pending = 0
  #completed = 0
  #completedMs = 0
  #bytes = 0
  #busySinceMs = 0
  #lastDelayMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get delayMs(): number {
    const { count, median } = this.#delays
    return count < SLOW_SAMPLES_MIN ? Math.min(median, SLOW_SYNC_MS - 1) : median
  }

  get bytesPerSecond(): number {
    return this.#work.sumPerSecond
  }

  transferred(bytes: number): void {
    this.#bytes += bytes
  }

  track<T>(operation: Promise<T>): Promise<T> {
    const startMs = this.#clock.monotonicMs()
    if (this.#pending++ === 0) this.#busySinceMs = startMs
    const end = (): void => {
      this.#busySinceMs = this.#clock.monotonicMs()
      this.#pending--
      this.#completed++
      this.#completedMs += this.#busySinceMs - startMs
    }
    operation.then(end, end)
    return operation
  }

  /** A stall grows by one interval per call, so that a pause of the process is not blamed on the disk. */
  sample(nowMs: number): void {
    const isWaiting = this.#pending > 0 && this.#completed === 0
    // The samples of a long hang would make the disk look slow after it has recovered.
    if (!isWaiting && this.stallMs >= WINDOW_MS / 2) this.#delays.clear()
    this.stallMs = isWaiting ? this.stallMs + VITALS_INTERVAL_MS : 0
    if (this.#completed > 0) this.#lastDelayMs = this.#completedMs / this.#completed
    const delayMs = Math.max(this.#lastDelayMs, isWaiting ? nowMs - this.#busySinceMs : 0)
    this.#delays.add(this.#pending + this.#completed > 0 ? delayMs : null, nowMs)
    this.#work.add(this.#bytes + this.#completed * OPERATION_BYTES || null, nowMs)
    this.#completed = this.#completedMs = this.#bytes = 0
  }
}

export interface DirectoryMeters {
  readonly syncs: OperationMeter
  /** Reads are separate, because the page cache still serves them while syncs hang. */
  readonly reads: OperationMeter
}

export class DiskMeter {
  readonly metadataWrites: OperationMeter
  readonly #directories: readonly (DirectoryMeters & { readonly prefix: string })[]

  constructor(logDirectories: readonly string[], clock: Clock) {
    this.metadataWrites = new OperationMeter(clock)
    this.#directories = logDirectories.map((path) => ({
      prefix: `${path}/`,
      syncs: new OperationMeter(clock),
      reads: new OperationMeter(clock),
    }))
  }

  of(path: string): DirectoryMeters {
    return this.#directories.find(({ prefix }) => `${path}/`.startsWith(prefix)) ?? this.#directories[0]!
  }

  /** The worst log directory counts. */
  sample(nowMs: number): Pick<Vitals, 'diskStallMs' | 'diskDelayMs' | 'diskBytesPerSecond'> {
    const all = [this.metadataWrites, ...this.#directories.flatMap(({ syncs, reads }) => [syncs, reads])]
    for (const meter of all) meter.sample(nowMs)
    return {
      diskStallMs: Math.max(...all.map(({ stallMs }) => stallMs)),
      diskDelayMs: Math.max(...this.#directories.map(({ syncs }) => syncs.delayMs)),
      diskBytesPerSecond: all.reduce((sum, { bytesPerSecond }) => sum + bytesPerSecond, 0),
    }
  }
}
