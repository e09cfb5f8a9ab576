/** Collects and prints the latency and throughput statistics of `kafka-producer-perf-test`. */
import type { Clock } from '@kavka/kernel'
import { MEBIBYTE } from '../../throughput/rates.ts'

/** The number of latency samples kept for percentiles. Larger runs sample every n-th record. */
const SAMPLES_MAX = 500_000
const PERCENTILES = [0.5, 0.95, 0.99, 0.999] as const

class Window {
  count = 0
  bytes = 0
  latencyMs = 0
  latencyMsMax = 0
  readonly startMs: number

  constructor(startMs: number) {
    this.startMs = startMs
  }

  add(latencyMs: number, bytes: number): void {
    this.count++
    this.bytes += bytes
    this.latencyMs += latencyMs
    this.latencyMsMax = Math.max(this.latencyMsMax, latencyMs)
  }
}

export class LatencyStats {
  readonly #clock: Clock
  readonly #print: (line: string) => void
  readonly #options: { readonly reportingIntervalMs: number; readonly isSteadyState: boolean }
  readonly #sampleEvery: number
  readonly #samples: number[] = []
  readonly #total: Window
  #window: Window
  #isQuiet = false

  constructor(
    records: number,
    options: { readonly reportingIntervalMs: number; readonly isSteadyState: boolean },
    deps: { readonly clock: Clock; readonly print: (line: string) => void },
  ) {
    this.#clock = deps.clock
    this.#print = deps.print
    this.#options = options
    this.#sampleEvery = Math.floor(records / Math.min(records, SAMPLES_MAX))
    this.#total = new Window(this.#clock.wallMs())
    this.#window = new Window(this.#total.startMs)
  }

  /** Stops printing interval reports, because the steady-state statistics take over. */
  silence(): void {
    this.#isQuiet = true
  }

  record(latencyMs: number, bytes: number): void {
    if (this.#total.count % this.#sampleEvery === 0) this.#samples.push(latencyMs)
    this.#total.add(latencyMs, bytes)
    this.#window.add(latencyMs, bytes)
    const nowMs = this.#clock.wallMs()
    if (nowMs - this.#window.startMs < this.#options.reportingIntervalMs) return
    if (this.#options.isSteadyState && this.#window.count === this.#total.count) this.#print('In steady state.')
    if (!this.#isQuiet) this.#printWindow(nowMs)
    this.#window = new Window(nowMs)
  }

  printTotal(): void {
    const { count, latencyMs, latencyMsMax, startMs } = this.#total
    const { recordsPerSecond, megabytesPerSecond } = ratesOf(this.#total, this.#clock.wallMs() - startMs)
    const sorted = this.#samples.toSorted((a, b) => a - b)
    const [p50, p95, p99, p999] = PERCENTILES.map((share) => sorted[Math.floor(share * sorted.length)] ?? 0)
    this.#print(
      `${count}${this.#options.isSteadyState ? ' steady state' : ''} records sent, ${recordsPerSecond.toFixed(6)} records/sec ` +
        `(${megabytesPerSecond.toFixed(2)} MB/sec), ${(latencyMs / count).toFixed(2)} ms avg latency, ${latencyMsMax.toFixed(2)} ms max latency, ` +
        `${p50} ms 50th, ${p95} ms 95th, ${p99} ms 99th, ${p999} ms 99.9th.`,
    )
  }

  #printWindow(nowMs: number): void {
    const { count, latencyMs, latencyMsMax, startMs } = this.#window
    const { recordsPerSecond, megabytesPerSecond } = ratesOf(this.#window, nowMs - startMs)
    this.#print(
      `${count} records sent, ${recordsPerSecond.toFixed(1)} records/sec (${megabytesPerSecond.toFixed(2)} MB/sec), ` +
        `${(latencyMs / count).toFixed(1)} ms avg latency, ${latencyMsMax.toFixed(1)} ms max latency.`,
    )
  }
}

function ratesOf(
  { count, bytes }: Window,
  elapsedMs: number,
): { readonly recordsPerSecond: number; readonly megabytesPerSecond: number } {
  return { recordsPerSecond: (1_000 * count) / elapsedMs, megabytesPerSecond: (1_000 * bytes) / elapsedMs / MEBIBYTE }
}
