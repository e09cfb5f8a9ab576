/**
 * Deletes the records that a log directory keeps for the operator: stray and set-aside logs, the halves of moves whose
 * other disk is missing, and `*.corrupt` files. They can be the only copy, so their retention starts with a warning.
 * `stray-checkpoint` stores the time of that warning. If the file is lost, the retention starts again.
 */
import { expiryTimeMs, formatDuration, isDiskError } from '@kavka/kernel'
import type { Clock, FileSystem, Logger } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { parseOffset } from '../files/checkpoint-text.ts'
import { parsePartitionDirectory } from '../files/log-directory-names.ts'
import { PartitionCheckpointFile } from '../files/partition-checkpoint-file.ts'
import type { LogDirectory } from '../log-directory.ts'
import type { DeletionGate } from '../log/deletion/deletion-gate.ts'
import type { DelayedRemovals } from './delayed-removals.ts'

const HOUR_MS = 3_600_000
const WARNING_INTERVAL_MS = 24 * HOUR_MS
/** A node that was down beyond the retention leaves the operator this much time after its warning. */
const RESTART_GRACE_MS = HOUR_MS
const CORRUPT_FILE = /\.[0-9a-f]{8}\.corrupt$/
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
}

interface Kept {
  /** The wall time of the first warning, which an earlier process may have logged. */
  readonly sinceMs: number
  readonly isFromEarlierProcess: boolean
  /** The monotonic time at which this process found it. A jump of the wall clock must not shorten the retention. */
  readonly foundMs: number
  /** The monotonic time of the latest warning. */
  warnedMs: number
}

export class StrayExpiry {
  readonly directory: LogDirectory
  readonly #deps: StrayExpiryDependencies
  readonly #file: PartitionCheckpointFile<number>
  #stored: ReadonlyMap<string, number> | null = null
  /** By file name, as of the last check. */
  #kept = new Map<string, Kept>()

  constructor(directory: LogDirectory, deps: StrayExpiryDependencies) {
    this.directory = directory
    this.#deps = deps
    this.#file = new PartitionCheckpointFile<number>(`${directory.path}/stray-checkpoint`, parseOffset, deps)
  }

  /** Set-aside logs have their own metric. */
  get strayCount(): number {
    return [...this.#kept.keys()].filter((name) => !name.endsWith('-aside')).length
  }

  /** An error leaves the directory online, because the disk may be full, or the operator may be removing the files. */
  check(): void {
    const nowMs = expiryTimeMs(this.#deps.scheduler)
    if (this.directory.state !== 'online' || nowMs === -Infinity) return
    try {
      this.#discover(Math.floor(nowMs))
      for (const [name, kept] of this.#kept) this.#expire(name, kept, nowMs)
      const entries = Array.from(this.#kept, ([name, { sinceMs }]) => ({ topicPartition: keyOf(name), value: sinceMs }))
      if (entries.length > 0 || this.#file.exists) this.#file.replace(entries)
    } catch (error) {
      if (!isDiskError(error)) throw error
      const { path } = this.directory
      this.#deps.logger.warn({ directory: path }, `Failed to apply ${SETTING} in ${path}; will retry: ${error.message}`)
    }
  }

  #discover(nowMs: number): void {
    const { fs, logger, scheduler, strandedMoves } = this.#deps
    const { path } = this.directory
    const stored = (this.#stored ??= this.#file.readOrEmpty(logger))
    const stranded = strandedMoves()
    const names = fs.list(path).filter((name) => {
      const kind = parsePartitionDirectory(name)?.kind
      if (kind === 'stray' || kind === 'aside' || stranded.has(`${path}/${name}`)) return true
      return CORRUPT_FILE.test(name) && !fs.isDirectory(`${path}/${name}`)
    })
    const found = (name: string): Kept => {
      const sinceMs = stored.get(topicPartitionName(keyOf(name)))
      const times = { foundMs: scheduler.monotonicMs(), warnedMs: -Infinity }
      return { sinceMs: sinceMs ?? nowMs, isFromEarlierProcess: sinceMs !== undefined, ...times }
    }
    this.#kept = new Map(names.map((name) => [name, this.#kept.get(name) ?? found(name)]))
  }

  #expire(name: string, kept: Kept, nowMs: number): void {
    const { scheduler, logger, gate, removals } = this.#deps
    const path = `${this.directory.path}/${name}`
    const retentionMs = this.#deps.retentionMs() < 0 ? Infinity : this.#deps.retentionMs()
    const monotonicMs = scheduler.monotonicMs()
    const waitMs = kept.isFromEarlierProcess ? Math.min(retentionMs, RESTART_GRACE_MS) : retentionMs
    const leftMs = Math.max(kept.sinceMs + retentionMs - nowMs, kept.foundMs + waitMs - monotonicMs)
    if (leftMs > 0) {
      if (monotonicMs - kept.warnedMs < WARNING_INTERVAL_MS) return
      kept.warnedMs = monotonicMs
      const life = leftMs === Infinity ? 'is kept until you remove it' : `will be deleted in ${formatDuration(leftMs)}`
      return logger.warn(
        { event: 'stray-log-kept', path },
        `${path} holds records that no partition serves, and ${life} (${SETTING}). To keep them, move it out of the log directory`,
      )
    }
    if (CORRUPT_FILE.test(name)) gate.deleteFile(path, 'stray-retention')
    else removals.directory(gate.markDirectoryDeleted(path, 'stray-retention'), 0)
    this.#kept.delete(name)
    logger.warn({ event: 'stray-log-deleted', path }, `Deleted ${path} because it is older than ${SETTING}`)
  }
}

/** The file has the format of the other checkpoints, with the file name in place of the topic. */
function keyOf(name: string): TopicPartition {
  return { topic: encodeURIComponent(name), partition: 0 }
}
