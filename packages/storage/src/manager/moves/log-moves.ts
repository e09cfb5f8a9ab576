/** Queues the moves between the log directories of a node, and removes the directories that they leave behind. */
import { failure, isResourceShortage, success } from '@kavka/kernel'
import type { FileSystem, Logger, Random, Result, Scheduler } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import type { DiskLog } from '../../log/disk-log.ts'
import { syncFile } from '../../log/sync/background-sync.ts'
import type { DelayedRemovals } from '../delayed-removals.ts'
import type { HeldLog } from '../held-logs.ts'
import type { LogDirectoryStore } from '../log-directory-store.ts'
import { settleInterruptedMoves } from './interrupted-moves.ts'
import type { Leftover } from './interrupted-moves.ts'
import { LogMove, problemOfMove, spaceProblem } from './log-move.ts'
import type { MoveOutcome } from './log-move.ts'
import { MOVE_TARGET_FILE, readMoveTarget } from './move-files.ts'
import type { MoveTarget } from './move-files.ts'
import { MoveThrottle } from './move-throttle.ts'
import { removeAuxiliaryFile } from '../../files/auxiliary-files.ts'
import type { DeletionGate } from '../../log/deletion/deletion-gate.ts'

const RUNNING_MAX = 2
/** A replica for which a directory was requested may never be created, so the oldest requests are forgotten. */
const PREFERRED_MAX = 50_000

export interface LogMovesDependencies {
  readonly stores: readonly LogDirectoryStore[]
  readonly fs: FileSystem
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly gate: DeletionGate
  readonly removals: DelayedRemovals
  readonly bytesPerSecond: () => number
  readonly isAnyOffline: () => boolean
  readonly find: (topicPartition: TopicPartition) => HeldLog | undefined
  /** Makes the log continue in `target`. */
  readonly relocate: (log: DiskLog, target: LogDirectoryStore) => void
}

/** A queued or running move. */
export interface FutureLog {
  readonly topicPartition: TopicPartition
  /** The path of the target log directory. */
  readonly target: string
  readonly copiedBytes: number
  /** An estimate of the offsets that remain to be copied. */
  readonly offsetLag: number
}

export class LogMoves {
  readonly #dependencies: LogMovesDependencies
  readonly #throttle: MoveThrottle
  /** By partition name, as are the following maps. */
  readonly #moves = new Map<string, LogMove>()
  /** The old directories of moves that the controller has not recorded yet. */
  readonly #moved = new Map<string, Leftover>()
  /** Old directories that a power failure could still bring back. They would then point to an outdated target. */
  readonly #discarding = new Set<string>()
  /** Targets that were requested for replicas that do not exist yet. */
  readonly #preferred = new Map<string, LogDirectoryStore>()
  #undecided: readonly Leftover[] = []
  readonly #queued = new Set<LogMove>()
  readonly #running = new Set<Promise<void>>()
  #movedListener: (topicPartition: TopicPartition) => void = () => {}
  #isStopped = false

  constructor(dependencies: LogMovesDependencies) {
    this.#dependencies = dependencies
    this.#throttle = new MoveThrottle(dependencies.bytesPerSecond, dependencies)
  }

  get futures(): readonly FutureLog[] {
    return Array.from(this.#moves.values(), ({ log, target, copiedBytes }) => ({
      topicPartition: log.topicPartition,
      target: target.directory.path,
      copiedBytes,
      offsetLag: Math.ceil((log.logEndOffset - log.logStartOffset) * (1 - copiedBytes / Math.max(1, log.sizeBytes))),
    }))
  }

  /** The halves of moves whose other half is not on a working disk. No confirmation will remove them. */
  get strandedPaths(): ReadonlySet<string> {
    const moved = [...this.#moved.values()].filter(({ topicPartition, target }) => {
      const directory = this.#dependencies.find(topicPartition)?.store.directory
      return directory?.directoryId !== target || directory.state === 'offline'
    })
    return new Set([...moved, ...this.#undecided].map(({ path }) => path))
  }

  get copiedBytesTotal(): number {
    return this.#throttle.totalBytes
  }

  /** Sets the single listener that is called when a log continues in another directory. */
  onMoved(listener: (topicPartition: TopicPartition) => void): void {
    this.#movedListener = listener
  }

  /** Call this before the logs are loaded. */
  recover(): void {
    const { moved, undecided } = settleInterruptedMoves(this.#dependencies.stores, {
      ...this.#dependencies,
      discard: (store, path, how) => this.#discard(store, path, how),
    })
    for (const leftover of moved) this.#moved.set(topicPartitionName(leftover.topicPartition), leftover)
    this.#undecided = undecided
  }

  /**
   * Starts a move to the log directory `path`, and cancels any other move of the log. The current directory only
   * cancels. Resolves when the request will survive a crash. The error names the reason for a rejection.
   */
  async request(topicPartition: TopicPartition, path: string): Promise<Result<'accepted' | 'no-log', string>> {
    const name = topicPartitionName(topicPartition)
    const target = this.#dependencies.stores.find(({ directory }) => directory.path === path)
    if (target?.directory.state !== 'online') return failure(`log directory ${path} is offline`)
    const held = this.#dependencies.find(topicPartition)
    if (held === undefined) {
      this.#preferred.delete(name)
      this.#preferred.set(name, target)
      if (this.#preferred.size > PREFERRED_MAX) this.#preferred.delete(this.#preferred.keys().next().value!)
      return success('no-log')
    }
    if (this.#moves.get(name)?.target === target) return success('accepted')
    if (target === held.store) return this.#cancel(held)
    const problem = problemOfMove(held.log, held.store, target) ?? this.#spaceProblem(held.log, target)
    return problem === null ? this.#start(held, target) : failure(problem)
  }

  /** Continues a move that a restart has interrupted. Call this when the metadata has confirmed the log. */
  resume(held: HeldLog): void {
    const { fs, stores } = this.#dependencies
    if (stores.length === 1 || this.#moves.has(topicPartitionName(held.log.topicPartition))) return
    try {
      const wanted = readMoveTarget(fs, held.log.directory)
      if (wanted === null) return
      const target = stores.find(({ directory }) => directory.directoryId === wanted.target)
      if (target === undefined || target === held.store) void this.#cancel(held)
      else void this.#start(held, target)
    } catch (error) {
      held.store.directory.fail(error)
    }
  }

  /** Returns the directory that was requested for a new log, and forgets the request. */
  takePreferred(name: string): LogDirectoryStore | undefined {
    const store = this.#preferred.get(name)
    this.#preferred.delete(name)
    return store
  }

  /**
   * For a partition without a log: returns the ID of the unavailable log directory to which its log was or may have
   * been moved, or null if a new log may be created. `assigned` is the directory in the metadata.
   */
  unavailableTarget(name: string, topicId: Uuid, assigned: Uuid | null): Uuid | null {
    const isOfLog = (one: Leftover): boolean =>
      one.topicId === topicId && topicPartitionName(one.topicPartition) === name
    if (this.#undecided.some((one) => isOfLog(one) && one.target === assigned)) return assigned
    const moved = this.#moved.get(name)
    if (moved === undefined || !isOfLog(moved)) return null
    return assigned === null || assigned === moved.store.directory.directoryId ? moved.target : null
  }

  /** The metadata assigns the partition to this directory, so the directory from before the move can be removed. */
  confirm(topicPartition: TopicPartition, assigned: Uuid): void {
    if (this.#moved.size === 0) return
    const held = this.#dependencies.find(topicPartition)
    const directory = held?.store.directory
    if (directory?.directoryId === assigned && directory.state === 'online') this.#dropMoved(held!)
  }

  /** Keeps the halves of an interrupted move as strays, because the replica starts again without its failed disk. */
  strayLeftovers(name: string): void {
    const undecided = this.#undecided.filter(({ topicPartition }) => topicPartitionName(topicPartition) === name)
    const moved = this.#moved.get(name)
    this.#undecided = this.#undecided.filter((one) => !undecided.includes(one))
    this.#moved.delete(name)
    for (const { store, path } of moved === undefined ? undecided : [moved, ...undecided])
      this.#discard(store, path, 'stray')
  }

  /** The log has been deleted or set aside. */
  forget(held: HeldLog): void {
    const move = this.#moves.get(topicPartitionName(held.log.topicPartition))
    if (move?.log === held.log) this.#stop(move)
    this.#dropMoved(held)
  }

  /** Moves start again after the next startup. */
  async stop(): Promise<void> {
    this.#isStopped = true
    for (const move of this.#moves.values()) this.#stop(move)
    await Promise.all(this.#running)
  }

  async #start({ log, store: source }: HeldLog, target: LogDirectoryStore): Promise<Result<'accepted', string>> {
    const name = topicPartitionName(log.topicPartition)
    const { fs, random, logger } = this.#dependencies
    if (this.#isStopped) return failure('the broker is shutting down')
    const move: LogMove = new LogMove(
      { log, source, target, id: Buffer.from(random.bytes(16)).toString('hex') },
      {
        fs,
        throttle: this.#throttle,
        isSettled: () => !this.#moved.has(name) && !this.#discarding.has(name),
        switchOver: (path) => this.#switchOver(move, path),
      },
    )
    const previous = this.#moves.get(name)
    if (previous !== undefined) this.#stop(previous)
    this.#moves.set(name, move)
    const wanted: MoveTarget = { ...log.topicPartition, topicId: log.topicId, target: target.directory.directoryId }
    const stored = await this.#store({ log, store: source }, wanted)
    if (this.#moves.get(name) !== move) return stored
    if (!stored.ok) {
      this.#moves.delete(name)
      return stored
    }
    logger.info(
      { event: 'replica-move-started', ...factsOf(move) },
      `Moving partition ${name} from ${source.directory.path} to ${target.directory.path}`,
    )
    this.#queued.add(move)
    this.#runQueued()
    return stored
  }

  #cancel(held: HeldLog): Promise<Result<'accepted', string>> {
    const name = topicPartitionName(held.log.topicPartition)
    const move = this.#moves.get(name)
    if (move !== undefined) {
      this.#stop(move)
      this.#dependencies.logger.info(
        { event: 'replica-move-cancelled', ...factsOf(move) },
        `Cancelled the move of partition ${name} to ${move.target.directory.path}`,
      )
    }
    return this.#store(held, null)
  }

  /** Durably writes or removes the target of a move. */
  async #store({ log, store }: HeldLog, wanted: MoveTarget | null): Promise<Result<'accepted', string>> {
    const { fs } = this.#dependencies
    const { directory } = log
    const path = `${directory}/${MOVE_TARGET_FILE}`
    if (store.directory.state === 'offline') return failure(`log directory ${store.directory.path} is offline`)
    try {
      if (wanted !== null) fs.writeFile(path, JSON.stringify(wanted))
      else if (fs.exists(path)) removeAuxiliaryFile(fs, path)
      else return success('accepted')
      await Promise.all([syncFile(fs, path), fs.syncDirectoryInBackground(directory)])
      return success('accepted')
    } catch (error) {
      // The directory is gone if the log has been deleted in the meantime.
      if (store.logs.has(log) && !isResourceShortage(error)) store.directory.fail(error)
      return failure((error as Error).message)
    }
  }

  #stop(move: LogMove): void {
    this.#moves.delete(topicPartitionName(move.log.topicPartition))
    this.#queued.delete(move)
    move.stop()
  }

  #runQueued(): void {
    for (const move of this.#queued) {
      if (this.#running.size >= RUNNING_MAX) return
      this.#queued.delete(move)
      const running: Promise<void> = move.run().then((outcome) => {
        this.#running.delete(running)
        this.#ended(move, outcome)
        // The switch blocks the event loop, so requests are served before the next move starts.
        if (this.#queued.size > 0) this.#dependencies.scheduler.soon(() => this.#runQueued())
      })
      this.#running.add(running)
    }
  }

  #switchOver(move: LogMove, path: string): void {
    const { log, source, target } = move
    const { topicPartition, topicId } = log
    const name = topicPartitionName(topicPartition)
    this.#moves.delete(name)
    this.#moved.set(name, { store: source, path, topicPartition, topicId, target: target.directory.directoryId })
    this.#dependencies.relocate(log, target)
    this.#dependencies.logger.info(
      { event: 'replica-moved', ...factsOf(move) },
      `Moved partition ${name} from ${source.directory.path} to ${target.directory.path}`,
    )
    this.#movedListener(topicPartition)
  }

  #ended(move: LogMove, outcome: MoveOutcome): void {
    const { log, source, target } = move
    const name = topicPartitionName(log.topicPartition)
    if (outcome.kind === 'moved') return
    const { topicPartition, topicId } = log
    const future = {
      store: target,
      path: move.futurePath,
      topicPartition,
      topicId,
      target: target.directory.directoryId,
    }
    if (outcome.kind === 'undecided') this.#undecided = [...this.#undecided, future]
    else this.#discard(target, move.futurePath, 'delete')
    if (!('problem' in outcome) || this.#moves.get(name) !== move) return
    this.#moves.delete(name)
    this.#dependencies.logger.error(
      { event: 'replica-move-failed', ...factsOf(move) },
      `Failed to move partition ${name} from ${source.directory.path} to ${target.directory.path}: ${outcome.problem}`,
    )
    void this.#store({ log, store: source }, null)
  }

  /** The old directory is kept as a stray if `held` is not its copy, which means that the target disk was lost. */
  #dropMoved({ log, store }: HeldLog): void {
    const name = topicPartitionName(log.topicPartition)
    const moved = this.#moved.get(name)
    if (moved === undefined) return
    this.#moved.delete(name)
    const isCopy = moved.target === store.directory.directoryId && moved.topicId === log.topicId
    this.#discard(moved.store, moved.path, isCopy ? 'delete' : 'stray')
    const { directory } = moved.store
    if (directory.state === 'offline') return
    this.#discarding.add(name)
    void this.#dependencies.fs
      .syncDirectoryInBackground(directory.path)
      .catch((error: unknown) => directory.fail(error))
      .then(() => this.#discarding.delete(name))
  }

  #discard({ directory }: LogDirectoryStore, path: string, how: 'delete' | 'stray'): void {
    const { fs, gate, removals, logger } = this.#dependencies
    const stray = strayPathOf(path)
    try {
      if (directory.state === 'offline' || !fs.exists(path)) return
      if (how === 'delete') return removals.directory(gate.markDirectoryDeleted(path, 'disk-move'), 0)
      fs.rename(path, stray)
    } catch (error) {
      return directory.fail(error)
    }
    logger.warn({ path: stray }, 'Marking a log as stray because the other half of its move is missing')
  }

  /** Counts the moves that are already queued for the target. */
  #spaceProblem(log: DiskLog, target: LogDirectoryStore): string | null {
    let bytes = log.sizeBytes
    for (const move of this.#moves.values()) if (move.target === target) bytes += move.log.sizeBytes - move.copiedBytes
    return spaceProblem(target, bytes)
  }
}

/** Shortens the topic name if the new suffix would exceed the file name limit. */
function strayPathOf(path: string): string {
  const start = path.lastIndexOf('/') + 1
  const name = `${path.slice(start, path.lastIndexOf('-'))}-stray`
  return `${path.slice(0, start)}${name.slice(-255)}`
}

function factsOf({ log, source, target }: LogMove): Record<string, unknown> {
  const partition = topicPartitionName(log.topicPartition)
  return { partition, from: source.directory.path, to: target.directory.path, bytes: log.sizeBytes }
}
