/**
 * Moves one log to another log directory (KIP-113). The log stays open throughout, so its leader, followers and
 * clients notice nothing.
 *
 * 1. `LogCopier` copies the files to `TARGET/orders-0.ID-future`, until little is left.
 * 2. The rest is copied and synced, and the partition is added to the target's checkpoint files.
 * 3. `SOURCE/orders-0` is renamed to `orders-0.ID-moved`. This commits the move.
 * 4. The future directory is renamed to `TARGET/orders-0`, and the log continues there.
 *
 * Steps 2 to 4 are synchronous, so no record is appended in between, and two live copies never exist.
 * `interrupted-moves.ts` handles a crash at each step.
 */
import { isDiskError, isResourceShortage, replaceFileDurably, roomForCopies } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import { leavingDirectoryName } from '../../files/log-directory-names.ts'
import type { DiskLog } from '../../log/disk-log.ts'
import { SourceError } from '../../log/copy/log-copier.ts'
import type { LogCopier, CopyPace } from '../../log/copy/log-copier.ts'
import type { LogDirectoryStore } from '../log-directory-store.ts'
import { formatMoveCheckpoint, MOVE_CHECKPOINT_FILE } from './move-files.ts'
import type { MoveCheckpoint } from './move-files.ts'
import type { MoveThrottle } from './move-throttle.ts'
import { removeAuxiliaryFile } from '../../files/auxiliary-files.ts'

/** The most that step 2 copies. The limit doubles in each round, so that a move also ends under heavy writes. */
const LAST_BYTES_FIRST = 256 * 1024
const LAST_BYTES_MAX = 32 * 1024 * 1024
const POLL_MS = 50
const SPACE_CHECK_BYTES = 16 * 1024 * 1024

export interface LogMoveDependencies {
  readonly fs: FileSystem
  readonly throttle: MoveThrottle
  /** False while the controller has not recorded the previous move of this log. */
  readonly isSettled: () => boolean
  /** Called in step 4. `movedPath` is the old directory. */
  readonly switchOver: (movedPath: string) => void
}

export type MoveOutcome =
  | { readonly kind: 'moved' | 'stopped' }
  | { readonly kind: 'failed'; readonly problem: string }
  /** The source disk failed in step 3. The next startup finds out whether the move was committed. */
  | { readonly kind: 'undecided'; readonly problem: string }

export class LogMove {
  readonly log: DiskLog
  readonly source: LogDirectoryStore
  readonly target: LogDirectoryStore
  readonly futurePath: string
  readonly #movedPath: string
  readonly #dependencies: LogMoveDependencies
  #copier: LogCopier | null = null
  #isStopped = false
  #problem: string | null = null
  #bytesSinceSpaceCheck = 0

  constructor(
    { log, source, target, id }: { log: DiskLog; source: LogDirectoryStore; target: LogDirectoryStore; id: string },
    dependencies: LogMoveDependencies,
  ) {
    this.log = log
    this.source = source
    this.target = target
    this.futurePath = `${target.directory.path}/${leavingDirectoryName(log.topicPartition, id, 'future')}`
    this.#movedPath = `${source.directory.path}/${leavingDirectoryName(log.topicPartition, id, 'moved')}`
    this.#dependencies = dependencies
  }

  get copiedBytes(): number {
    return this.#copier?.copiedBytes ?? 0
  }

  /** `run` resolves soon afterwards, without having changed the log. */
  stop(): void {
    this.#isStopped = true
    this.#copier?.close()
    this.#dependencies.throttle.wake()
  }

  async run(): Promise<MoveOutcome> {
    try {
      if (!(await this.#waitUntil(this.#dependencies.isSettled))) return this.#interrupted()
      this.#problem = spaceProblem(this.target, this.log.sizeBytes)
      if (!this.#goesOn()) return this.#interrupted()
      this.#copier = this.log.copierTo(this.futurePath)
      return await this.#copy(this.#copier)
    } catch (error) {
      return { kind: 'failed', problem: this.#blame(error) }
    } finally {
      this.#copier?.close()
    }
  }

  async #copy(copier: LogCopier): Promise<MoveOutcome> {
    const { fs, throttle } = this.#dependencies
    if (!(await this.#waitUntil(() => copier.canStart))) return this.#interrupted()
    fs.createDirectory(this.futurePath)
    await fs.syncDirectoryInBackground(this.target.directory.path)
    const pace: CopyPace = { chunkBytes: () => throttle.chunkBytes, copied: (bytes) => this.#copied(bytes) }
    for (let lastBytes = LAST_BYTES_FIRST; this.#goesOn(); lastBytes = Math.min(2 * lastBytes, LAST_BYTES_MAX)) {
      if (!(await copier.catchUp(pace))) break
      // A running checkpoint still uses the paths on the source disk.
      await this.source.settled()
      const isClose = this.log.sizeBytes - copier.copiedBytes <= lastBytes
      if (isClose && !this.source.isCheckpointing && this.#goesOn()) return this.#switch(copier)
    }
    return this.#interrupted()
  }

  #switch(copier: LogCopier): MoveOutcome {
    const { log, source, target } = this
    const { fs, switchOver } = this.#dependencies
    if (!copier.finish() || !this.#goesOn()) return this.#interrupted()
    const checkpoint = this.#checkpoint()
    replaceFileDurably(fs, `${this.futurePath}/${MOVE_CHECKPOINT_FILE}`, formatMoveCheckpoint(checkpoint))
    const path = `${target.directory.path}/${topicPartitionName(log.topicPartition)}`
    if (fs.exists(path)) return { kind: 'failed', problem: `${path} already exists` }
    target.admit(log, source.highWatermarkOf(log))
    try {
      source.journal.revoke(log)
      fs.rename(log.directory, this.#movedPath)
      fs.syncDirectory(source.directory.path)
    } catch (error) {
      target.release(log)
      source.directory.fail(error)
      return { kind: 'undecided', problem: (error as Error).message }
    }
    source.release(log)
    try {
      fs.rename(this.futurePath, path)
      fs.syncDirectory(target.directory.path)
      removeAuxiliaryFile(fs, `${path}/${MOVE_CHECKPOINT_FILE}`)
    } catch (error) {
      target.directory.fail(error)
    }
    copier.close()
    switchOver(this.#movedPath)
    return { kind: 'moved' }
  }

  #checkpoint(): MoveCheckpoint {
    const { log, source } = this
    return {
      ...log.topicPartition,
      topicId: log.topicId,
      source: source.directory.directoryId,
      ...source.currentCheckpoints(log),
    }
  }

  async #copied(bytes: number): Promise<boolean> {
    const { throttle } = this.#dependencies
    throttle.take(bytes)
    this.#bytesSinceSpaceCheck += bytes
    if (this.#bytesSinceSpaceCheck >= SPACE_CHECK_BYTES) {
      this.#bytesSinceSpaceCheck = 0
      this.#problem ??= spaceProblem(this.target, 0)
    }
    while (this.#goesOn() && throttle.waitMs > 0) await throttle.pause(throttle.waitMs)
    return this.#goesOn()
  }

  async #waitUntil(holds: () => boolean): Promise<boolean> {
    while (this.#goesOn() && !holds()) await this.#dependencies.throttle.pause(POLL_MS)
    return this.#goesOn()
  }

  #goesOn(): boolean {
    this.#problem ??= problemOfMove(this.log, this.source, this.target)
    return !this.#isStopped && this.#problem === null
  }

  #interrupted(): MoveOutcome {
    return !this.#goesOn() && !this.#isStopped ? { kind: 'failed', problem: this.#problem! } : { kind: 'stopped' }
  }

  /** Takes the disk that caused the error offline. */
  #blame(error: unknown): string {
    const [store, cause] = error instanceof SourceError ? [this.source, error.cause] : [this.target, error]
    if (!isDiskError(cause)) throw cause
    if (!isResourceShortage(cause)) store.directory.fail(cause)
    return cause.message
  }
}

/** The controller does not record the directory of a corrupt replica, so such a replica cannot move. */
export function problemOfMove(log: DiskLog, source: LogDirectoryStore, target: LogDirectoryStore): string | null {
  const offline = [source, target].find(({ directory }) => directory.state === 'offline')
  if (offline !== undefined) return `log directory ${offline.directory.path} is offline`
  return log.corruption?.message ?? null
}

/** A move leaves room for producers. */
export function spaceProblem({ directory }: LogDirectoryStore, bytes: number): string | null {
  const space = directory.space.spaceWithTrash()
  const lackingBytes = bytes - roomForCopies(space)
  if (lackingBytes <= 0) return null
  return `${directory.path} has ${space.freeBytes} bytes free, but the move needs ${space.freeBytes + lackingBytes}`
}
