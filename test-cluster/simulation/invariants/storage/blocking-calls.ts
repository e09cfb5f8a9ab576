/** Checks the disk calls that block the event loop of one process. They take no virtual time, so they are counted. */
import type { LogManager, PartitionLog } from '@kavka/storage'
import type { SimulatedProcess } from '@kavka/testkit'
import type { World } from '../../world/world.ts'

/** A roll creates three files and a producer snapshot. An append may also open its segment and read its indexes. */
export const CALLS_PER_BATCH_MAX = 200
/** Time slices do not end in virtual time, so these limits hold for all partitions of a simulated node together. */
export const SYNCS_PER_TICK_MAX = 200
/**
 * A truncation removes its segments durably and in order, so that a crash leaves no gap. Simulated segments are tiny,
 * so only this many syncs of one truncation count.
 */
export const SYNCS_PER_TRUNCATION_COUNTED = 50
/** Without the calls of appends, which have their own limit. */
export const CALLS_PER_TICK_MAX = 4_000

export class BlockingCalls {
  readonly #world: World
  readonly #process: SimulatedProcess
  readonly #isServing: () => boolean
  readonly #watched = new WeakSet<PartitionLog>()
  #tick = { callbacks: 0, atMs: 0, calls: 0, syncs: 0 }
  /** Non-null during an append. */
  #append: { calls: number; readonly synced: string[]; evictsTrash: boolean } | null = null
  /** Non-null during a truncation. */
  #truncation: { syncs: number } | null = null

  /** Startup and shutdown may block, because the node serves nobody then. */
  constructor(world: World, process: SimulatedProcess, isServing: () => boolean) {
    this.#world = world
    this.#process = process
    this.#isServing = isServing
  }

  note(kind: 'call' | 'sync', path: string): void {
    if (!this.#isServing()) return
    const { callbacks, name } = this.#process
    const atMs = this.#world.nowMs
    if (this.#tick.callbacks !== callbacks || this.#tick.atMs !== atMs)
      this.#tick = { callbacks, atMs, calls: 0, syncs: 0 }
    const tick = this.#tick
    if (this.#append !== null && path.endsWith('-delete')) this.#append.evictsTrash = true
    if (kind === 'sync') {
      if (this.#truncation === null || ++this.#truncation.syncs <= SYNCS_PER_TRUNCATION_COUNTED) tick.syncs++
      this.#append?.synced.push(path)
    } else (this.#append ?? tick).calls++
    const isBounded = tick.syncs <= SYNCS_PER_TICK_MAX && tick.calls <= CALLS_PER_TICK_MAX
    this.#world.judge('S18 TicksAreShort', isBounded, () => ({ process: name, path, ...tick }))
  }

  /** Patches the methods in place, so that calls through any existing reference are observed. */
  watch(manager: LogManager): void {
    for (const log of manager.logs()) this.#watchLog(log)
    const { getOrCreate } = manager
    manager.getOrCreate = (...asked) => {
      const opened = getOrCreate.apply(manager, asked)
      if (opened.ok) this.#watchLog(opened.value)
      return opened
    }
  }

  #watchLog(log: PartitionLog): void {
    if (this.#watched.has(log)) return
    this.#watched.add(log)
    const { appendAsLeader, appendAsFollower, truncateTo, truncateFullyAndStartAt } = log
    log.appendAsLeader = (...args) => this.#appending(log, args[0], () => appendAsLeader.apply(log, args))
    log.appendAsFollower = (...args) => this.#appending(log, args[0], () => appendAsFollower.apply(log, args))
    log.truncateTo = (...args) => this.#truncating(() => truncateTo.apply(log, args))
    log.truncateFullyAndStartAt = (...args) => this.#truncating(() => truncateFullyAndStartAt.apply(log, args))
  }

  #truncating(truncate: () => void): void {
    const outer = this.#truncation
    this.#truncation ??= { syncs: 0 }
    try {
      truncate()
    } finally {
      this.#truncation = outer
    }
  }

  #appending<Outcome>(log: PartitionLog, records: Buffer, append: () => Outcome): Outcome {
    if (this.#append !== null) return append()
    const { corruption, logEndOffset, directory } = log
    const seen = (this.#append = { calls: 0, synced: [] as string[], evictsTrash: false })
    try {
      return append()
    } finally {
      this.#append = null
      const batches = batchCountOf(records)
      // These appends also repair or truncate the log.
      const isRestarted = log.logStartOffset === logEndOffset && batches > 0 && records.readBigInt64BE() < logEndOffset
      const hasLoss = seen.synced.some((path) => path.includes('lost-offsets-checkpoint'))
      // On a full disk, the append would fail unless it waited for the trash to release its space.
      const isExempt = corruption !== null || isRestarted || hasLoss || seen.evictsTrash
      const isQuick = seen.synced.length === 0 && seen.calls <= CALLS_PER_BATCH_MAX * batches
      this.#world.judge('S17 AppendsNeverSync', isQuick || isExempt, () => ({ directory, batches, ...seen }))
    }
  }
}

function batchCountOf(records: Buffer): number {
  let count = 0
  for (let at = 0; at + 12 <= records.length; at += 12 + Math.max(0, records.readInt32BE(at + 8))) count++
  return count
}
