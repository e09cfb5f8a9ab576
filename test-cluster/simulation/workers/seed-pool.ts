/**
 * Runs seeds on several cores, with one process per core. A simulation is single-threaded, and a hung seed affects only
 * its own process.
 */
import { fork } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { RunResult } from '../simulate.ts'

export interface SeedPoolOptions {
  readonly workers: number
  readonly from: number
  readonly seedsMax: number
  readonly seconds: number
  /** Selects the seeds to run. Defaults to all. */
  readonly isMeant?: (seed: number) => boolean
  /** When aborted, started seeds finish and no new ones start. */
  readonly signal?: AbortSignal
}

export interface PlayedSeed extends RunResult {
  readonly cpuMs: number
}

export interface SeedPoolEvents {
  played(result: PlayedSeed): void
  /** Called if a worker exited or timed out while running this seed. */
  lost(seed: number, problem: string): void
}

/** Seeds are queued ahead, so that a worker never waits for the parent. */
const SEEDS_AHEAD = 2
const SEED_MS_MAX = 180_000
const V8_FLAGS = createRequire(import.meta.url)('../../../scripts/test-world/v8-flags.cjs') as readonly string[]
/** Keeps freed memory for the next seed. Pages returned to the OS would have to be zeroed again. */
const GLIBC_TUNABLES = `glibc.malloc.hugetlb=1:glibc.malloc.trim_threshold=${2 ** 30}:glibc.malloc.mmap_threshold=${2 ** 25}`
/** Without a shared compile cache, workers would spend a tenth of a short run compiling the same sources. */
const COMPILED_CODE = join(import.meta.dirname, '..', '..', '..', '.cache', 'compiled')

/**
 * Runs consecutive seeds from `from`. Resolves when the time or seed limit is reached and all
 * started seeds have been reported.
 */
export async function playSeeds(options: SeedPoolOptions, events: SeedPoolEvents): Promise<void> {
  const untilMs = performance.now() + options.seconds * 1_000
  const seedEnd = options.from + options.seedsMax
  let next = options.from
  const { isMeant = () => true } = options
  const queue: SeedQueue = {
    take: () => {
      while (next < seedEnd && !isMeant(next)) next++
      return (
        queue.returned.shift() ??
        (next < seedEnd && performance.now() < untilMs && options.signal?.aborted !== true ? next++ : null)
      )
    },
    returned: [],
  }
  await Promise.all(
    Array.from({ length: options.workers }, async () => {
      // Replace a lost worker with a new one.
      while ((await new Worker(queue, events).done) === 'lost');
    }),
  )
}

interface SeedQueue {
  take(): number | null
  /** The seeds that were queued but not started on a worker that exited or timed out. */
  readonly returned: number[]
}

class Worker {
  readonly #child: ChildProcess
  readonly #queue: SeedQueue
  readonly #events: SeedPoolEvents
  readonly #atHand: number[] = []
  #watch: NodeJS.Timeout | null = null
  readonly done: Promise<'over' | 'lost'>

  constructor(queue: SeedQueue, events: SeedPoolEvents) {
    this.#queue = queue
    this.#events = events
    this.#child = fork(join(import.meta.dirname, 'seed-worker.ts'), {
      execArgv: [...process.execArgv, ...V8_FLAGS],
      serialization: 'advanced',
      env: { NODE_COMPILE_CACHE: COMPILED_CODE, GLIBC_TUNABLES, ...process.env },
    })
    this.done = new Promise((resolve) => {
      this.#child.on('message', (result: PlayedSeed) => this.#played(result))
      this.#child.on('exit', (code, signal) => resolve(this.#ended(signal ?? `code ${code}`)))
    })
    this.#refill()
  }

  #played(result: PlayedSeed): void {
    this.#atHand.shift()
    this.#events.played(result)
    this.#refill()
  }

  #refill(): void {
    if (this.#watch !== null) clearTimeout(this.#watch)
    while (this.#atHand.length < SEEDS_AHEAD) {
      const seed = this.#queue.take()
      if (seed === null) break
      this.#atHand.push(seed)
      this.#child.send(seed)
    }
    if (this.#atHand.length === 0) this.#child.disconnect()
    else this.#killAt(this.#clockMs() + SEED_MS_MAX)
  }

  #killAt(deadlineMs: number): void {
    const leftMs = deadlineMs - this.#clockMs()
    if (leftMs <= 0) this.#child.kill('SIGKILL')
    else this.#watch = setTimeout(() => this.#killAt(deadlineMs), leftMs)
  }

  /** This clock stops while the worker waits for a core, because CI runs the simulation at idle priority. */
  #clockMs(): number {
    return performance.now() - runQueueMs(this.#child.pid)
  }

  #ended(how: string): 'over' | 'lost' {
    if (this.#watch !== null) clearTimeout(this.#watch)
    const [seed, ...notBegun] = this.#atHand
    if (seed === undefined) return 'over'
    this.#queue.returned.push(...notBegun)
    this.#events.lost(seed, how)
    return 'lost'
  }
}

/**
 * Returns the time that the threads of a process have waited for a core, or 0 if the operating system does not report
 * it. All threads count, because the main thread can wait for a starved compiler or garbage collector.
 */
function runQueueMs(pid: number | undefined): number {
  try {
    return readdirSync(`/proc/${pid}/task`)
      .map((thread) => Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')[1]) / 1e6)
      .reduce((sum, waitedMs) => sum + waitedMs)
  } catch {
    return 0
  }
}
