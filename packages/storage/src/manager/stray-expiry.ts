/**
 * Tracks the records that a log directory keeps for the operator: stray and set-aside logs, the halves of moves whose
 * other disk is missing, and `*.corrupt` files. They can be the only copy, so age alone deletes nothing. A log expires
 * only if the leader of its partition has the same bytes. The trash erases the logs of purged topics.
 */
import { basename } from 'node:path'
import { isDiskError } from '@kavka/kernel'
import type { Clock, FileSystem, Logger } from '@kavka/kernel'
import { removeAuxiliaryFile } from '../files/auxiliary-files.ts'
import { parsePartitionDirectory } from '../files/log-directory-names.ts'
import type { LogDirectory } from '../log-directory.ts'
import type { DeletionGate } from '../log/deletion/deletion-gate.ts'
import type { DelayedRemovals } from './delayed-removals.ts'
import { isReplicated } from './replicated-records.ts'
import type { ReadLeader } from './replicated-records.ts'

const DAY_MS = 86_400_000
/** Every scrape of every broker asks for the paths, and a log directory can have thousands of entries. */
const LISTING_AGE_MS_MAX = 1_000
const CORRUPT_FILE = /\.[0-9a-f]{8}\.corrupt$/
/** After a rollback, 0.6.0 would delete every log whose time in this file is old enough. */
const OBSOLETE_FILE = 'stray-checkpoint'
const SETTING = 'kavka.stray.log.retention.ms'

export interface StrayExpiryDependencies {
  readonly fs: FileSystem
  readonly scheduler: Clock
  readonly logger: Logger
  readonly gate: DeletionGate
  readonly removals: DelayedRemovals
  /** -1 means unlimited. */
  readonly retentionMs: () => number
  /** The paths of the halves of moves whose other disk is missing. */
  readonly strandedMoves: () => ReadonlySet<string>
  readonly readLeader: ReadLeader
}

/** The times are monotonic. */
interface Kept {
  /** When this process found it, or last failed to find its records in the leader's log. */
  sinceMs: number
  wasCompared: boolean
  warnedMs: number
}

export class StrayExpiry {
  readonly directory: LogDirectory
  readonly #deps: StrayExpiryDependencies
  /** By path, as of `#listedMs`. */
  #kept = new Map<string, Kept>()
  #listedMs = -Infinity
  #isChecking = false
  #isStopped = false

  constructor(directory: LogDirectory, deps: StrayExpiryDependencies) {
    this.directory = directory
    this.#deps = deps
  }

  /** The paths that hold kept records. An offline directory has none, because it cannot be listed. */
  paths(): string[] {
    if (!this.#isActive) return []
    try {
      if (this.#deps.scheduler.monotonicMs() - this.#listedMs >= LISTING_AGE_MS_MAX) this.#discover()
    } catch (error) {
      if (!isDiskError(error)) throw error
    }
    return [...this.#kept.keys()]
  }

  /** An error leaves the directory online, because the disk may be full, or the operator may be removing the files. */
  async check(): Promise<void> {
    if (!this.#isActive || this.#isChecking) return
    this.#isChecking = true
    try {
      await this.#attempt(this.directory.path, () => this.#discover())
      for (const [path, kept] of this.#kept) this.#warn(path, kept)
      for (const [path, kept] of this.#kept) await this.#attempt(path, () => this.#expire(path, kept))
    } finally {
      this.#isChecking = false
    }
  }

  stop(): void {
    this.#isStopped = true
  }

  get #isActive(): boolean {
    return !this.#isStopped && this.directory.state === 'online'
  }

  async #attempt(path: string, work: () => Promise<void> | void): Promise<void> {
    try {
      if (this.#isActive) await work()
    } catch (error) {
      if (!isDiskError(error)) throw error
      const fields = { directory: this.directory.path }
      this.#deps.logger.warn(fields, `Failed to apply ${SETTING} to ${path}; will retry: ${error.message}`)
    }
  }

  #discover(): void {
    const { fs, scheduler, strandedMoves } = this.#deps
    const nowMs = (this.#listedMs = scheduler.monotonicMs())
    const stranded = strandedMoves()
    const names = fs.list(this.directory.path)
    const paths = names.flatMap((name) => {
      const path = `${this.directory.path}/${name}`
      if (isStrayName(name) || stranded.has(path)) return path
      return CORRUPT_FILE.test(name) && !fs.isDirectory(path) ? path : []
    })
    const found = (): Kept => ({ sinceMs: nowMs, wasCompared: false, warnedMs: -Infinity })
    this.#kept = new Map(paths.toSorted().map((path) => [path, this.#kept.get(path) ?? found()]))
    if (names.includes(OBSOLETE_FILE)) removeAuxiliaryFile(fs, `${this.directory.path}/${OBSOLETE_FILE}`)
  }

  #warn(path: string, kept: Kept): void {
    const nowMs = this.#deps.scheduler.monotonicMs()
    if (nowMs - kept.warnedMs < DAY_MS) return
    kept.warnedMs = nowMs
    this.#deps.logger.warn(
      { event: 'stray-log-kept', path },
      `${path} holds records that no partition serves, and may be their only copy. Recover the records if you need them (docs/diagnose/recovery.md), and then remove it`,
    )
  }

  async #expire(path: string, kept: Kept): Promise<void> {
    const { fs, scheduler, logger, gate, removals, retentionMs, readLeader } = this.#deps
    // A journal has the records of many partitions, and its corrupt part cannot be compared.
    if (CORRUPT_FILE.test(path) || retentionMs() < 0) return
    const waitMs = kept.wasCompared ? Math.min(retentionMs(), DAY_MS) : retentionMs()
    if (scheduler.monotonicMs() - kept.sinceMs < waitMs) return
    const isRedundant = await isReplicated(fs, path, async (log, wanted) => {
      const batches = await readLeader(log, wanted)
      return this.#isActive ? batches : { kind: 'unknown' }
    }).finally(() => Object.assign(kept, { sinceMs: scheduler.monotonicMs(), wasCompared: true }))
    if (!isRedundant || !this.#isActive || retentionMs() < 0) return
    // A move can have ended during the comparison.
    if (!isStrayName(basename(path)) && !this.#deps.strandedMoves().has(path)) return
    removals.directory(gate.markDirectoryDeleted(path, 'stray-retention'), 0)
    this.#kept.delete(path)
    logger.warn(
      { event: 'stray-log-deleted', path },
      `Deleted ${path} because it is older than ${SETTING} and has no record that the partition's leader lacks`,
    )
  }
}

function isStrayName(name: string): boolean {
  const kind = parsePartitionDirectory(name)?.kind
  return kind === 'stray' || kind === 'aside'
}
