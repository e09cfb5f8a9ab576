/** Checks the disk calls that block the event loop of one process. They take no virtual time, so they are counted. */
import type { LogManager, PartitionLog } from '@kavka/storage'
import type { MemoryFileSystem, SimulatedProcess } from '@kavka/testkit'
import type { World } from '../../world/world.ts'

/** A roll creates three files and a producer snapshot. An append may also open its segment and read its indexes. */
export const CALLS_PER_BATCH_MAX = 200
/** Time slices do not end in virtual time, so these limits hold for all partitions of a simulated node together. */
export const SYNCS_PER_TICK_MAX = 200
/**
 * The syncs of a truncation that do not depend on its length: a pending segment swap (7), the set-aside directory (3),
 * the cut segment and its indexes (10), and six checkpoint files (12). Emptying the log afterwards repeats some (18).
 * Simulated segments are tiny, so only this many syncs of one truncation count towards the limit of its tick.
 */
export const SYNCS_PER_TRUNCATION = 50
/** Three syncs set a segment aside. The fourth makes its removal durable, so that a crash leaves no gap. */
export const SYNCS_PER_TRUNCATED_SEGMENT = 4
/** Finding, renaming and removing the files of one segment. A truncation gets them in addition to its tick's limit. */
export const CALLS_PER_TRUNCATED_SEGMENT = 24
/** An unreadable segment gets a set-aside directory of its own. */
const SYNCS_PER_ASIDE_DIRECTORY = 3
/** One sync before a topic's files are erased, and one after its manifest is removed. */
export const SYNCS_PER_EVICTION = 2
/** A Windows drive renames an open file, or its directory, in durable steps. */
const SYNCS_PER_STEPWISE_RENAME = 8
/**
 * The trash is evicted when two margins of bytes (1/40 each), or one and a half of inodes (1/8 each), are left beside
 * the reserves. The rest of these shares allows for three spent reserves and for staged records.
 */
const FULL_DISK_FREE_SHARE = { bytes: 1 / 4, inodes: 3 / 8 }
/** Without the calls of appends, which have their own limit. */
export const CALLS_PER_TICK_MAX = 4_000

interface Append {
  /** Without those of evictions, like `synced`. */
  calls: number
  readonly synced: string[]
  /** An injected fault can expire before the eviction that it causes. */
  readonly hadSpaceFault: boolean
}

interface Truncation {
  readonly synced: string[]
  readonly removedSegments: () => number
}

export class BlockingCalls {
  readonly #world: World
  readonly #process: SimulatedProcess
  readonly #disk: MemoryFileSystem
  readonly #isServing: () => boolean
  readonly #watched = new WeakSet<PartitionLog>()
  readonly #withRebuiltIndex = new WeakSet<PartitionLog>()
  #tick = { callbacks: 0, atMs: 0, calls: 0, syncs: 0 }
  /** Non-null during an append. */
  #append: Append | null = null
  /** Non-null during a truncation. */
  #truncation: Truncation | null = null
  /** The synced paths. Non-null during an eviction from the trash. */
  #eviction: string[] | null = null

  /** Startup and shutdown may block, because the node serves nobody then. */
  constructor(world: World, process: SimulatedProcess, disk: MemoryFileSystem, isServing: () => boolean) {
    this.#world = world
    this.#process = process
    this.#disk = disk
    this.#isServing = isServing
  }

  note(kind: 'call' | 'sync', path: string): void {
    if (!this.#isServing()) return
    const { callbacks, name } = this.#process
    const atMs = this.#world.nowMs
    if (this.#tick.callbacks !== callbacks || this.#tick.atMs !== atMs)
      this.#tick = { callbacks, atMs, calls: 0, syncs: 0 }
    const tick = this.#tick
    const [append, truncation] = this.#eviction === null ? [this.#append, this.#truncation] : [null, null]
    if (kind === 'sync') {
      for (const synced of [append?.synced, truncation?.synced, this.#eviction]) synced?.push(path)
      if ((truncation?.synced.length ?? 0) <= SYNCS_PER_TRUNCATION) tick.syncs++
    } else (append ?? tick).calls++
    const callsMax = CALLS_PER_TICK_MAX + CALLS_PER_TRUNCATED_SEGMENT * (this.#truncation?.removedSegments() ?? 0)
    const isBounded = tick.syncs <= SYNCS_PER_TICK_MAX && tick.calls <= callsMax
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
    const { evictor } = manager.trash
    const { evictNow } = evictor
    evictor.evictNow = (directory) => this.#evicting(directory, () => evictNow.call(evictor, directory))
  }

  #watchLog(log: PartitionLog): void {
    if (this.#watched.has(log)) return
    this.#watched.add(log)
    const { appendAsLeader, appendAsFollower, truncateTo, truncateFullyAndStartAt } = log
    log.appendAsLeader = (...args) => this.#appending(log, args[0], () => appendAsLeader.apply(log, args))
    log.appendAsFollower = (...args) => this.#appending(log, args[0], () => appendAsFollower.apply(log, args))
    log.truncateTo = (...args) => this.#truncating(log, () => truncateTo.apply(log, args))
    log.truncateFullyAndStartAt = (...args) => this.#truncating(log, () => truncateFullyAndStartAt.apply(log, args))
  }

  #truncating(log: PartitionLog, truncate: () => void): void {
    if (this.#truncation !== null) return truncate()
    const { segmentCount, directory } = log
    const removedSegments = (): number => Math.max(0, segmentCount - log.segmentCount)
    const { synced }: Truncation = (this.#truncation = { synced: [], removedSegments })
    try {
      truncate()
    } finally {
      this.#truncation = null
      this.#tick.calls = Math.max(0, this.#tick.calls - CALLS_PER_TRUNCATED_SEGMENT * removedSegments())
      // The last segment is cut or replaced, which leaves the count unchanged.
      const segments = removedSegments() + 1
      const asideDirectories = Math.min(segments, countOf(synced, '-aside/partition.metadata'))
      const syncsMax =
        SYNCS_PER_TRUNCATION + SYNCS_PER_TRUNCATED_SEGMENT * segments + SYNCS_PER_ASIDE_DIRECTORY * asideDirectories
      const syncs = ownSyncsOf(synced)
      this.#world.judge('S18 TicksAreShort', syncs <= syncsMax, () => ({ directory, segments, syncs, syncsMax }))
    }
  }

  /** On a full disk, an append would fail unless it waited for the trash. Each eviction erases at least one topic. */
  #evicting(directory: string, evict: () => boolean): boolean {
    if (this.#append === null || this.#eviction !== null) return evict()
    const isFull = this.#append.hadSpaceFault || this.#isDiskFull()
    const synced: string[] = (this.#eviction = [])
    try {
      return evict()
    } finally {
      this.#eviction = null
      const isBounded = ownSyncsOf(synced) <= (isFull ? SYNCS_PER_EVICTION : 0)
      this.#world.judge('S17 AppendsNeverSync', isBounded, () => ({ directory, isFull, synced }))
    }
  }

  /** Asks the disk, because the node's own account is what the invariant checks. */
  #isDiskFull(): boolean {
    const { usableBytes, totalBytes, freeInodes = 0, totalInodes = 0 } = this.#disk.space('/')
    const { bytes, inodes } = FULL_DISK_FREE_SHARE
    return this.#disk.hasSpaceFault || usableBytes < bytes * totalBytes || freeInodes < inodes * totalInodes
  }

  #appending<Outcome>(log: PartitionLog, records: Buffer, append: () => Outcome): Outcome {
    if (this.#append !== null) return append()
    const { corruption, logEndOffset, directory } = log
    const seen: Append = (this.#append = { calls: 0, synced: [], hadSpaceFault: this.#disk.hasSpaceFault })
    try {
      return append()
    } finally {
      this.#append = null
      const batches = batchCountOf(records)
      // These appends also repair or truncate the log.
      const isRestarted = log.logStartOffset === logEndOffset && batches > 0 && records.readBigInt64BE() < logEndOffset
      const hasLoss = seen.synced.some((path) => path.includes('lost-offsets-checkpoint'))
      const isExempt = corruption !== null || isRestarted || hasLoss || this.#storesRebuiltIndex(log, seen)
      const isQuick = seen.synced.length === 0 && seen.calls <= CALLS_PER_BATCH_MAX * batches
      this.#world.judge('S17 AppendsNeverSync', isQuick || isExempt, () => ({ directory, batches, ...seen }))
    }
  }

  /** A power failure can tear the transaction index of the active segment. The next roll stores the rebuilt one. */
  #storesRebuiltIndex(log: PartitionLog, { synced }: Append): boolean {
    const isStored = countOf(synced, '.txnindex.tmp') === 1 && ownSyncsOf(synced) <= 2
    if (!isStored || this.#withRebuiltIndex.has(log)) return false
    this.#withRebuiltIndex.add(log)
    return true
  }
}

function countOf(paths: readonly string[], part: string): number {
  return paths.filter((path) => path.includes(part)).length
}

/** Leaves out the syncs of stepwise renames, each of which syncs one marker file. */
function ownSyncsOf(synced: readonly string[]): number {
  return synced.length - SYNCS_PER_STEPWISE_RENAME * countOf(synced, '/.pending-rename-')
}

function batchCountOf(records: Buffer): number {
  let count = 0
  for (let at = 0; at + 12 <= records.length; at += 12 + Math.max(0, records.readInt32BE(at + 8))) count++
  return count
}
