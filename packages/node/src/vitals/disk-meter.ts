/** Measures the delays and the work of a node's disks. A synchronous operation that hangs stalls the whole process. */
import { SLOW_SYNC_MS } from '@kavka/controller'
import type { Vitals } from '@kavka/controller'
import type { Clock } from '@kavka/kernel'
import { OperationMeter } from './operation-meter.ts'
import { RecentSamples, WINDOW_MS } from './recent-samples.ts'

/** A controller of 0.5.0 expects one figure for all disk work, in which an operation counts as this many bytes. */
const OPERATION_BYTES = 16 * 1024

export class DirectoryMeters {
  readonly syncs: OperationMeter
  /** Reads are separate, because the page cache still serves them while syncs hang. */
  readonly reads: OperationMeter
  /** The total time for which ordinary syncs have blocked the event loop. */
  blockedMs = 0
  readonly #clock: Clock
  readonly #writes = new RecentSamples()
  #writtenBytes = 0
  #writtenInStallBytes = 0

  constructor(clock: Clock) {
    this.#clock = clock
    this.syncs = new OperationMeter(clock)
    this.reads = new OperationMeter(clock)
  }

  /** A sync can wait for its own bytes, for the kernel's writeback of other bytes, and for reads. */
  get bytesPerSecond(): number {
    const { syncs, reads } = this
    // The writes before a stall are left out. They would excuse the hung disk of the busiest broker.
    const written = syncs.isStalled
      ? (1000 * this.#writtenInStallBytes) / Math.max(syncs.stallMs, WINDOW_MS / 2)
      : this.#writes.sumPerSecond
    return Math.round(Math.max(written, syncs.isSlow ? syncs.bytesPerSecond : 0) + reads.bytesPerSecond)
  }

  wrote(bytes: number): void {
    this.#writtenBytes += bytes
  }

  /** Creating many logs keeps the event loop busy without using the CPU. A slow sync is a symptom and not work. */
  block(sync: () => void): void {
    const startMs = this.#clock.monotonicMs()
    sync()
    const elapsedMs = this.#clock.monotonicMs() - startMs
    if (elapsedMs < SLOW_SYNC_MS) this.blockedMs += elapsedMs
  }

  sample(nowMs: number, tickMs: number): void {
    this.syncs.sample(nowMs, tickMs)
    this.reads.sample(nowMs, tickMs)
    this.#writes.add(this.#writtenBytes || null, nowMs)
    this.#writtenInStallBytes = this.syncs.stallMs === 0 ? 0 : this.#writtenInStallBytes + this.#writtenBytes
    this.#writtenBytes = 0
  }
}

interface DiskVitals extends Pick<Vitals, 'diskStallMs' | 'diskDelayMs' | 'diskBytesPerSecond'> {
  readonly work: Pick<NonNullable<Vitals['work']>, 'diskBytesPerSecond' | 'syncsPerSecond'>
}

export class DiskMeter {
  readonly metadataWrites: OperationMeter
  readonly #prefixes: readonly string[]
  /** In the order of `#prefixes`. */
  readonly #directories: readonly DirectoryMeters[]

  constructor(logDirectories: readonly string[], clock: Clock) {
    this.metadataWrites = new OperationMeter(clock)
    this.#prefixes = logDirectories.map((path) => `${path}/`)
    this.#directories = logDirectories.map(() => new DirectoryMeters(clock))
  }

  get blockedMs(): number {
    return this.#directories.reduce((sum, { blockedMs }) => sum + blockedMs, 0)
  }

  of(path: string): DirectoryMeters {
    const index = this.#prefixes.findIndex((prefix) => `${path}/`.startsWith(prefix))
    return this.#directories[Math.max(0, index)]!
  }

  /** The worst log directory counts. The work is that of a slow directory, or else that of the busiest one. */
  sample(nowMs: number, tickMs: number): DiskVitals {
    const all = this.#directories
    for (const meter of [this.metadataWrites, ...all]) meter.sample(nowMs, tickMs)
    const slow = all.filter(({ syncs, reads }) => syncs.isSlow || reads.isStalled)
    const judged = slow.length > 0 ? slow : all
    const stallsMs = all.flatMap(({ syncs, reads }) => [syncs.stallMs, reads.stallMs])
    return {
      diskStallMs: Math.max(this.metadataWrites.stallMs, ...stallsMs),
      diskDelayMs: Math.max(...all.map(({ syncs }) => syncs.delayMs)),
      diskBytesPerSecond: all.reduce(
        (sum, one) => sum + one.bytesPerSecond + OPERATION_BYTES * one.syncs.operationsPerSecond,
        0,
      ),
      work: {
        diskBytesPerSecond: Math.max(...judged.map(({ bytesPerSecond }) => bytesPerSecond)),
        syncsPerSecond: Math.max(...judged.map(({ syncs }) => syncs.operationsPerSecond)),
      },
    }
  }
}
