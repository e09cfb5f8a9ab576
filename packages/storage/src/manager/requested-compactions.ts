/** Compacts logs on request, and tells when no file of this node holds the removed records. */
import type { FileSystem } from '@kavka/kernel'
import type { TopicPartition } from '@kavka/protocol'
import { leavingPartitionOf, parsePartitionDirectory, parseSegmentFile } from '../files/log-directory-names.ts'
import type { DiskLog } from '../log/disk-log.ts'
import type { DelayedRemovals } from './delayed-removals.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'

export interface RequestedCompactionsDependencies {
  readonly fs: FileSystem
  readonly stores: readonly LogDirectoryStore[]
  readonly removals: DelayedRemovals
  readonly find: (partition: TopicPartition) => { readonly log: DiskLog; readonly store: LogDirectoryStore } | undefined
  /** Starts a round of the log cleaner. Returns false if the cleaner is disabled. */
  readonly startCleaner: () => boolean
}

/** A directory with records of a partition, other than its log. */
export interface Leftover {
  readonly partition: number
  readonly path: string
  /** It stays until an operator removes it. Otherwise it is about to be removed, or to become the partition's log. */
  readonly isKept: boolean
}

export class RequestedCompactions {
  readonly #deps: RequestedCompactionsDependencies
  /** The next frame of each journal, from the time when no other file had removed records below `endOffset`. */
  readonly #journalMarks = new Map<string, { endOffset: number; frames: readonly number[] }>()

  constructor(dependencies: RequestedCompactionsDependencies) {
    this.#deps = dependencies
  }

  /** Returns the reason why removed records may still be stored, or null. Call it again to advance the work. */
  advance(partition: TopicPartition, endOffset: number): string | null {
    const held = this.#deps.find(partition)
    if (held === undefined || held.store.directory.state === 'offline') return 'its log is offline or not created yet'
    const { log, store } = held
    if (!log.cleaner.isCompacted) return 'its cleanup.policy lacks compact'
    if (log.highWatermark < endOffset) return 'it has not replicated the tombstone'
    if (Math.max(log.logStartOffset, log.cleaner.cleanedEndOffset ?? 0) < endOffset) {
      log.cleaner.request(endOffset)
      return this.#deps.startCleaner() ? obstacleOf(log, endOffset) : 'it has log.cleaner.enable=false'
    }
    this.#deps.removals.hurry(log.directory)
    if (this.#list(store, log.directory).some((name) => parseSegmentFile(name)?.state === '.deleted'))
      return 'it is removing the replaced segments'
    return null
  }

  /**
   * Like `advance`, for the journals of all log directories, because the log can have left its directory or this node.
   * `id` names the partition in this incarnation of its topic. `obstacle` says why other files have the records.
   */
  advanceJournals(id: string, endOffset: number, obstacle: string | null): string | null {
    const { stores } = this.#deps
    let mark = this.#journalMarks.get(id)
    if (obstacle !== null) {
      this.#journalMarks.delete(id)
      return obstacle
    }
    if (mark === undefined || mark.endOffset < endOffset)
      this.#journalMarks.set(id, (mark = { endOffset, frames: stores.map(({ journal }) => journal.frames.next) }))
    const { frames } = mark
    return stores.some(
      ({ directory, journal }, index) => directory.state === 'online' && journal.frames.oldest < frames[index]!,
    )
      ? 'it is erasing recent records from its journal'
      : null
  }

  leftovers(topic: string): Leftover[] {
    return this.#deps.stores.flatMap((store) =>
      this.#list(store, store.directory.path).flatMap((name) => {
        const partition = leavingPartitionOf(name, topic)
        if (partition === null) return []
        const { kind } = parsePartitionDirectory(name)!
        return { partition, path: `${store.directory.path}/${name}`, isKept: kind === 'stray' || kind === 'aside' }
      }),
    )
  }

  /** Throws file system errors, because a directory that cannot be listed proves nothing. */
  #list({ directory }: LogDirectoryStore, path: string): readonly string[] {
    return directory.state === 'online' ? this.#deps.fs.list(path) : []
  }
}

function obstacleOf(log: DiskLog, endOffset: number): string {
  if (log.cleaner.problem !== null) return `its log is uncleanable: ${log.cleaner.problem}`
  if (log.lastStableOffset < endOffset) return `a transaction is open at offset ${log.lastStableOffset}`
  const { minCompactionLagMs } = log.config
  return minCompactionLagMs > 0
    ? `it compacts only after min.compaction.lag.ms=${minCompactionLagMs}`
    : 'it is compacting'
}
