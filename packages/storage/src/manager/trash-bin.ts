/**
 * The trash of one log directory. The manifest is written before a log moves in, and it is updated after a log has
 * moved out and the checkpoint files contain that log. After a crash, the manifest therefore covers every log whose
 * move was incomplete. The methods throw file system errors.
 */
import type { FileSystem, Logger, Random } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { leavingDirectoryName, offsetFileName } from '../files/log-directory-names.ts'
import {
  manifestPath,
  readManifest,
  rebuiltEntry,
  segmentsIn,
  topicIdOfManifest,
  trashedDirectoryName,
  writeManifest,
} from '../files/trash-manifest.ts'
import type { TrashedLog } from '../files/trash-manifest.ts'
import type { DelayedRemovals } from './delayed-removals.ts'
import { inactiveLogs } from './inactive-logs.ts'
import type { InactiveLog } from './inactive-logs.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'
import { eraseMarked } from '../log/deletion/deletion-gate.ts'
import type { DeletionGate } from '../log/deletion/deletion-gate.ts'
import type { ReplicaDeletionReason } from '../log/deletion/deletion-reasons.ts'

export interface TrashBinDependencies {
  readonly fs: FileSystem
  readonly gate: DeletionGate
  readonly random: Random
  readonly logger: Logger
  readonly removals: DelayedRemovals
  /** The paths of the halves of moves whose other disk is missing. */
  readonly strandedMoves: () => ReadonlySet<string>
}

export class TrashBin {
  readonly store: LogDirectoryStore
  readonly #deps: TrashBinDependencies
  readonly #topics = new Map<Uuid, readonly TrashedLog[]>()
  /** The sizes of erased directories whose files may still exist. */
  readonly #erasing = new Map<string, number>()

  constructor(store: LogDirectoryStore, deps: TrashBinDependencies) {
    this.store = store
    this.#deps = deps
  }

  get path(): string {
    return this.store.directory.path
  }

  /** Returns undefined if the log directory is offline. A disk error takes it offline. */
  guarded<Result>(work: () => Result): Result | undefined {
    const { directory } = this.store
    try {
      if (directory.state === 'online') return work()
    } catch (error) {
      directory.fail(error)
    }
    return undefined
  }

  sizeOf(topicId: Uuid): number {
    return this.logsOf(topicId).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  }

  get topicIds(): Iterable<Uuid> {
    return this.#topics.keys()
  }

  logsOf(topicId: Uuid): readonly TrashedLog[] {
    return this.#topics.get(topicId) ?? []
  }

  pathOf(topicId: Uuid, log: Pick<TrashedLog, 'topic' | 'partition'>): string {
    return `${this.store.directory.path}/${trashedDirectoryName(topicId, log)}`
  }

  /** Reads the manifests, and rebuilds the entries of logs that have none. Call it before the live logs are loaded. */
  open(): void {
    const { fs, logger } = this.#deps
    const { path } = this
    const names = fs.list(path)
    const rebuilt = new Set<Uuid>()
    for (const name of names) {
      const topicId = topicIdOfManifest(name)
      if (topicId === null) continue
      const logs = readManifest(fs, `${path}/${name}`)
      if (logs === null) rebuilt.add(topicId)
      else this.#topics.set(topicId, logs)
    }
    const known = new Set([...this.#topics].flatMap(([id, logs]) => logs.map((log) => trashedDirectoryName(id, log))))
    for (const name of names) {
      const [topicId, log] = (known.has(name) ? null : rebuiltEntry(fs, path, name)) ?? []
      if (topicId === undefined) continue
      rebuilt.add(topicId)
      this.#topics.set(topicId, [...this.logsOf(topicId), log!])
    }
    for (const topicId of rebuilt) {
      logger.warn(
        { event: 'trash-manifest-rebuilt', directory: path, path: manifestPath(path, topicId), topicId },
        `The trash manifest of topic ID ${topicId} in ${path} is corrupt or incomplete; it was rebuilt from the logs`,
      )
      this.#write(topicId, this.logsOf(topicId))
    }
  }

  /** Returns the state of a live log that a crash left between the trash and its place. */
  interruptedMove(topicId: Uuid, partition: number): TrashedLog | null {
    for (const [id, logs] of this.#topics) {
      const log = logs.find((one) => one.partition === partition && (id === topicId || one.restoredAs === topicId))
      if (log !== undefined && !this.#deps.fs.exists(this.pathOf(id, log))) return log
    }
    return null
  }

  /** Records that the logs of these partitions are about to leave the trash with the ID `restoredAs`. */
  announceRestore(topicId: Uuid, partitions: ReadonlySet<number>, restoredAs: Uuid): void {
    this.#write(
      topicId,
      this.logsOf(topicId).map((log) => (partitions.has(log.partition) ? { ...log, restoredAs } : log)),
    )
  }

  /** Drops the entries of logs that have left the trash. Call it when these logs are loaded. */
  forgetMoved(topicId: Uuid): void {
    const logs = this.logsOf(topicId)
    const left = logs.filter((log) => this.#deps.fs.exists(this.pathOf(topicId, log)))
    if (left.length === logs.length) return
    this.#deps.fs.syncDirectory(this.store.directory.path)
    this.store.recordRecoveryPoints()
    this.store.recordBounds()
    this.store.compaction.writeAll()
    this.#write(topicId, left)
  }

  /** Records logs that are about to move in. */
  add(topicId: Uuid, logs: readonly TrashedLog[]): void {
    this.#write(topicId, [...this.logsOf(topicId), ...logs])
  }

  /** Moves the directory of a closed log into the trash, after `add`. */
  moveIn(directory: string, topicId: Uuid, log: Pick<TrashedLog, 'topic' | 'partition'>): void {
    this.#deps.fs.rename(directory, this.pathOf(topicId, log))
    this.#deps.removals.leftoversIn(this.pathOf(topicId, log))
  }

  /** Returns the path of the first missing file, or null if the log has all its segments. */
  missingSegment(topicId: Uuid, log: TrashedLog): string | null {
    const { fs } = this.#deps
    const path = this.pathOf(topicId, log)
    if (!fs.exists(path)) return path
    const found = new Set(segmentsIn(fs, path))
    const missing = log.segments.find((baseOffset) => !found.has(baseOffset))
    return missing === undefined ? null : `${path}/${offsetFileName(missing, '.log')}`
  }

  /** The files are removed in the background, without `file.delete.delay.ms`, or with `isUrgent` before the return. */
  erase(topicId: Uuid, isMeant: (log: TrashedLog) => boolean, reason: ReplicaDeletionReason, isUrgent = false): void {
    this.#remove(topicId, isMeant, (path, log) => this.#eraseDirectory(path, reason, log.sizeBytes), isUrgent)
  }

  /** Leaves the logs to the operator. Empty logs are erased. */
  markStray(topicId: Uuid, isMeant: (log: TrashedLog) => boolean): void {
    const { fs, random, logger } = this.#deps
    this.#remove(topicId, isMeant, (path, log) => {
      if (log.sizeBytes === 0) return this.#eraseDirectory(path, 'empty', 0)
      const stray = `${this.path}/${leavingDirectoryName(log, Buffer.from(random.bytes(16)).toString('hex'), 'stray')}`
      this.store.journal.revoke({ topicId, name: topicPartitionName(log) })
      fs.rename(path, stray)
      logger.warn({ path: stray, topicId }, 'Marking a log in the trash as stray because no topic can use it')
    })
  }

  eraseInactive(kinds: readonly InactiveLog['kind'][], isMeant: (log: InactiveLog) => boolean): void {
    const { fs, removals, strandedMoves } = this.#deps
    const logs = inactiveLogs(fs, this.path, kinds, strandedMoves()).filter(
      (log) => log.topicId !== null && !this.#erasing.has(log.path) && isMeant(log),
    )
    for (const { path, kind } of logs) {
      if (kind === 'delete') removals.directory(path, 0)
      else this.#eraseDirectory(path, 'purge', 0)
    }
    if (logs.length > 0) fs.syncDirectory(this.path)
  }

  /** The size of the erased logs whose files still exist. */
  erasingBytes(): number {
    this.#forgetErased()
    return this.#erasing.values().reduce((sum, bytes) => sum + bytes, 0)
  }

  /** Removes the files of erased logs now. Returns false if there are none. */
  finishErasing(): boolean {
    const { fs } = this.#deps
    this.#forgetErased()
    if (this.#erasing.size === 0) return false
    fs.syncDirectory(this.path)
    for (const path of this.#erasing.keys()) eraseMarked(fs, path)
    this.#erasing.clear()
    return true
  }

  #forgetErased(): void {
    for (const path of this.#erasing.keys()) if (!this.#deps.fs.exists(path)) this.#erasing.delete(path)
  }

  #eraseDirectory(path: string, reason: ReplicaDeletionReason, sizeBytes: number): void {
    const marked = this.#deps.gate.markDirectoryDeleted(path, reason)
    this.#deps.removals.directory(marked, 0)
    this.#erasing.set(marked, sizeBytes)
  }

  #remove(
    topicId: Uuid,
    isMeant: (log: TrashedLog) => boolean,
    moveAway: (path: string, log: TrashedLog) => void,
    isUrgent = false,
  ): void {
    const removed = new Set(this.logsOf(topicId).filter(isMeant))
    if (removed.size === 0) return
    for (const log of removed)
      if (this.#deps.fs.exists(this.pathOf(topicId, log))) moveAway(this.pathOf(topicId, log), log)
    // The manifest needs space too.
    if (isUrgent) this.finishErasing()
    this.#write(
      topicId,
      this.logsOf(topicId).filter((log) => !removed.has(log)),
    )
  }

  #write(topicId: Uuid, logs: readonly TrashedLog[]): void {
    writeManifest(this.#deps.fs, this.store.directory.path, topicId, logs)
    if (logs.length === 0) this.#topics.delete(topicId)
    else this.#topics.set(topicId, logs)
  }
}
