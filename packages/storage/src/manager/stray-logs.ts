/**
 * Reports the records that a log directory keeps for the operator: stray and set-aside logs, the halves of moves whose
 * other disk is missing, and `*.corrupt` files. They can be the only copy, so they never expire. The trash erases the
 * logs of purged topics.
 */
import { isDiskError } from '@kavka/kernel'
import type { Clock, FileSystem, Logger } from '@kavka/kernel'
import { removeAuxiliaryFile } from '../files/auxiliary-files.ts'
import { parsePartitionDirectory } from '../files/log-directory-names.ts'
import type { LogDirectory } from '../log-directory.ts'

const DAY_MS = 86_400_000
/** Every scrape of every broker asks for the paths, and a log directory can have thousands of entries. */
const LISTING_AGE_MS_MAX = 1_000
const CORRUPT_FILE = /\.[0-9a-f]{8}\.corrupt$/
/** After a rollback, 0.6.0 would delete every log whose time in this file is old enough. */
const OBSOLETE_FILE = 'stray-checkpoint'

export interface StrayLogsDependencies {
  readonly fs: FileSystem
  readonly scheduler: Clock
  readonly logger: Logger
  /** The paths of the halves of moves whose other disk is missing. */
  readonly strandedMoves: () => ReadonlySet<string>
}

export class StrayLogs {
  readonly directory: LogDirectory
  readonly #deps: StrayLogsDependencies
  /** The monotonic time of the last warning, by path. The paths are those of `#listedMs`. */
  #warnedMs = new Map<string, number>()
  #listedMs = -Infinity
  #isStopped = false

  constructor(directory: LogDirectory, deps: StrayLogsDependencies) {
    this.directory = directory
    this.#deps = deps
  }

  /** The paths that hold kept records. An offline directory has none, because it cannot be listed. */
  paths(): string[] {
    if (this.#isStopped || this.directory.state !== 'online') return []
    try {
      if (this.#deps.scheduler.monotonicMs() - this.#listedMs >= LISTING_AGE_MS_MAX) this.#discover()
    } catch (error) {
      // The directory stays online, because the disk may be full, or the operator may be removing the files.
      if (!isDiskError(error)) throw error
    }
    return [...this.#warnedMs.keys()]
  }

  /** Logs each path once a day. */
  warn(): void {
    const nowMs = this.#deps.scheduler.monotonicMs()
    for (const path of this.paths()) {
      if (nowMs - this.#warnedMs.get(path)! < DAY_MS) continue
      this.#warnedMs.set(path, nowMs)
      this.#deps.logger.warn(
        { event: 'stray-log-kept', path },
        `${path} holds records that no partition serves, and may be their only copy. Recover the records if you need them (docs/diagnose/recovery.md), and then remove it`,
      )
    }
  }

  stop(): void {
    this.#isStopped = true
  }

  #discover(): void {
    const { fs, scheduler, strandedMoves } = this.#deps
    this.#listedMs = scheduler.monotonicMs()
    const stranded = strandedMoves()
    const names = fs.list(this.directory.path)
    const paths = names.flatMap((name) => {
      const path = `${this.directory.path}/${name}`
      if (isStrayName(name) || stranded.has(path)) return path
      return CORRUPT_FILE.test(name) && !fs.isDirectory(path) ? path : []
    })
    this.#warnedMs = new Map(paths.toSorted().map((path) => [path, this.#warnedMs.get(path) ?? -Infinity]))
    if (names.includes(OBSOLETE_FILE)) removeAuxiliaryFile(fs, `${this.directory.path}/${OBSOLETE_FILE}`)
  }
}

function isStrayName(name: string): boolean {
  const kind = parsePartitionDirectory(name)?.kind
  return kind === 'stray' || kind === 'aside'
}
