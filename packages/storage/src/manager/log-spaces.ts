/** The free space of all log directories, and the work that frees space in a full one. */
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { isInternalTopic } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { DiskLog } from '../log/disk-log.ts'
import { DirectorySpace } from '../space/directory-space.ts'
import type { ReservePorts } from '../space/space-reserve.ts'
import type { DelayedRemovals } from './delayed-removals.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'
import type { LogManagerOptions } from './log-manager-options.ts'

/** The output of a compaction and the copy of a move. Their writers give up when the disk is full. */
const DISPENSABLE = /\.cleaned$|-future(\/|$)/

export interface LogSpacesPorts extends ReservePorts {
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Erases a part of the trash on the disk of `path`. Returns false if nothing is left. */
  reclaimFor(path: string): boolean
}

export interface SpaceUsers {
  readonly stores: readonly LogDirectoryStore[]
  readonly removals: Pick<DelayedRemovals, 'hurry'>
  applyRetention(): void
}

export class LogSpaces {
  readonly #scheduler: Scheduler
  readonly #spaces: ReadonlyMap<string, DirectorySpace>
  readonly #listeners: (() => void)[] = []
  /** Null before the logs are loaded and after the stop. */
  #users: SpaceUsers | null = null
  #notification: TimerHandle | null = null
  /** At most one split runs in each directory. */
  readonly #splits = new Map<LogDirectoryStore, Promise<void>>()

  constructor(options: LogManagerOptions, ports: LogSpacesPorts) {
    this.#scheduler = ports.scheduler
    const unitBytes = options.reserveUnitBytes ?? options.journal.fileBytes
    const spaceOf = (path: string): DirectorySpace =>
      new DirectorySpace(
        path,
        { unitBytes },
        {
          ...ports,
          reclaim: () => ports.reclaimFor(`${path}/`),
          isShortElsewhere: (disk) =>
            this.#users?.stores.some(
              ({ directory }) => directory.state === 'online' && directory.space.shortDisk === disk,
            ) === true,
          changed: () => this.#notify(),
          syncFailed: (error) =>
            this.#users?.stores.find(({ directory }) => directory.path === path)?.directory.fail(error),
        },
      )
    this.#spaces = new Map(options.logDirs.map((path) => [path, spaceOf(path)]))
  }

  of(directory: string): DirectorySpace {
    return this.#spaces.get(directory)!
  }

  /** Returns true if the write can be repeated. Throws file system errors. */
  writeFailed(path: string, bytes: number, attempt: number): boolean {
    if (DISPENSABLE.test(path)) return false
    for (const [directory, space] of this.#spaces)
      if (path.startsWith(`${directory}/`)) return space.writeFailed(bytes, attempt)
    return false
  }

  /** Creates the reserves. */
  start(users: SpaceUsers): void {
    this.#users = users
    this.review()
  }

  async stop(): Promise<void> {
    this.#users = null
    this.#notification?.cancel()
    await Promise.all(this.#splits.values())
  }

  /** The listener is called in a later tick when the state of a directory has changed. */
  onChanged(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** Consumer groups and transactions must be able to start on a full disk, so internal topics use the reserve. */
  hasRoomFor(topic: string, assigned: Uuid | null): boolean {
    const online = (this.#users?.stores ?? []).flatMap(({ directory }) =>
      directory.state === 'online' ? directory : [],
    )
    const named = online.filter(({ directoryId }) => directoryId === assigned)
    const hasRoom = ({ space }: (typeof online)[number]): boolean => {
      space.measure()
      return space.state === 'available' || (space.state === 'full' && isInternalTopic(topic))
    }
    return online.length === 0 || (named.length > 0 ? named : online).some(hasRoom)
  }

  /** Call this every second. */
  review(): void {
    const users = this.#users
    for (const store of users?.stores ?? []) {
      const { directory } = store
      if (directory.state !== 'online') continue
      try {
        directory.space.review(store.logs.size)
      } catch (error) {
        directory.fail(error)
      }
      if (directory.space.state === 'available') continue
      users!.removals.hurry(directory.path)
      void this.#splits.getOrInsertComputed(store, () =>
        this.#splitSegments(store).finally(() => this.#splits.delete(store)),
      )
    }
  }

  /** The segment with the fewest bytes to copy comes first, because its space makes the next split cheaper. */
  async #splitSegments({ directory, logs }: LogDirectoryStore): Promise<void> {
    const candidates = [...logs].flatMap((log): { log: DiskLog; bytes: number }[] => {
      const bytes = log.splitBytes
      return bytes === null ? [] : [{ log, bytes }]
    })
    const isStopped = (): boolean => this.#users === null
    for (const { log } of candidates.toSorted((one, other) => one.bytes - other.bytes)) {
      if (isStopped() || directory.space.state === 'available') return
      if (!logs.has(log) || !(await log.splitAtLogStart(isStopped))) continue
      this.#users?.applyRetention()
      this.#users?.removals.hurry(directory.path)
    }
  }

  #notify(): void {
    if (this.#users === null) return
    this.#notification ??= this.#scheduler.after(0, () => {
      this.#notification = null
      for (const listener of this.#listeners) listener()
    })
  }
}
