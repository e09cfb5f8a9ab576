/** Measures the delays and the work of a node's disks. A synchronous operation that hangs stalls the whole process. */
import { LATE_MS, RecentSamples, SLOW_SYNC_MS } from '@kavka/controller'
import type { Vitals } from '@kavka/controller'
import type { Clock } from '@kavka/kernel'
import { OperationMeter } from './operation-meter.ts'

export class DirectoryMeters {
  readonly syncs: OperationMeter
  /** Reads are separate, because the page cache still serves them while syncs hang. */
  readonly reads: OperationMeter
  /** The total time for which ordinary syncs have blocked the event loop. */
  blockedMs = 0
  /** Since the last sample. */
  writtenBytes = 0
  readonly #clock: Clock
  readonly #writes = new RecentSamples()

  constructor(clock: Clock) {
    this.#clock = clock
    this.syncs = new OperationMeter(clock)
    this.reads = new OperationMeter(clock)
  }

  /** A sync can wait for its own bytes, for the kernel's writeback of other bytes, and for reads. */
  get bytesPerSecond(): number {
    return Math.max(this.#writes.sumPerSecond, this.syncs.bytesPerSecond) + this.reads.bytesPerSecond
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
    this.#writes.add(this.writtenBytes || null, nowMs)
    this.writtenBytes = 0
  }
}

interface DiskVitals extends Pick<Vitals, 'diskStallMs' | 'diskDelayMs' | 'diskPauseMs' | 'diskBytesPerSecond'> {
  readonly work: Pick<Vitals['work'], 'diskBytesPerSecond' | 'syncsPerSecond'>
}

export class DiskMeter {
  /** The longest stall of any disk at the last sample. */
  stallMs = 0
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

  /** The worst log directory counts. Slow directories may share a disk, so the busiest of them has the work. */
  sample(nowMs: number, tickMs: number): DiskVitals {
    const all = this.#directories
    for (const meter of [this.metadataWrites, ...all]) meter.sample(nowMs, tickMs)
    const slow = all.filter(({ syncs, reads }) => Math.max(syncs.delayMs, syncs.stallMs, reads.stallMs) >= LATE_MS)
    // The work of fast disks shows the controller whether the load of a slow peer can be carried.
    const working = slow.length > 0 ? slow : all
    this.stallMs = Math.max(
      this.metadataWrites.stallMs,
      ...all.flatMap((one) => [one.syncs.stallMs, one.reads.stallMs]),
    )
    return {
      diskStallMs: this.stallMs,
      diskDelayMs: Math.max(...all.map((one) => one.syncs.delayMs)),
      diskPauseMs: Math.max(...all.map((one) => one.syncs.delays.pauseMs)),
      diskBytesPerSecond: Math.max(0, ...slow.map((one) => one.bytesPerSecond)),
      work: {
        diskBytesPerSecond: Math.max(...working.map((one) => one.bytesPerSecond)),
        syncsPerSecond: Math.max(...working.map(({ syncs }) => syncs.operationsPerSecond)),
      },
    }
  }
}
