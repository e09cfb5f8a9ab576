/** Connects the log directories to the accountants of their disks, and runs the work that frees space in a full one. */
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { isInternalTopic } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { SpaceState } from '../partition-log.ts'
import type { DiskAccountant, DiskAccountants } from '../space/disk-accountant.ts'
import { SpaceReserve } from '../space/space-reserve.ts'
import type { ReservePorts } from '../space/space-reserve.ts'
import type { DelayedRemovals } from './delayed-removals.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'
import type { LogManagerOptions } from './log-manager-options.ts'
import type { TrashEvictor } from './trash-evictor.ts'

/** The output of a compaction and the copy of a move. Their writers give up when the disk is full. */
const DISPENSABLE = /\.cleaned$|-future(\/|$)/

export interface LogSpacesPorts extends ReservePorts {
  readonly accountants: DiskAccountants
  readonly scheduler: Scheduler
  readonly logger: Logger
}

export interface SpaceUsers {
  readonly stores: readonly LogDirectoryStore[]
  readonly evictor: TrashEvictor
  readonly removals: Pick<DelayedRemovals, 'hurry'>
  applyRetention(): void
}

export class LogSpaces {
  readonly #unitBytes: number
  readonly #ports: LogSpacesPorts
  /** By log directory. */
  readonly #accounts = new Map<string, { readonly accountant: DiskAccountant; readonly reserve: SpaceReserve }>()
  readonly #listeners: (() => void)[] = []
  /** Null while the directories are being locked. */
  #users: SpaceUsers | null = null
  /** False before the logs are loaded and after the stop. */
  #isRunning = false
  #notification: TimerHandle | null = null
  /** At most one split runs on each disk. */
  readonly #splits = new Map<DiskAccountant, Promise<void>>()

  constructor(options: LogManagerOptions, ports: LogSpacesPorts) {
    this.#unitBytes = options.reserveUnitBytes ?? options.journal.fileBytes
    this.#ports = ports
  }

  /** Adds an existing log directory to the accountant of its disk. Throws file system errors. */
  add(path: string): DiskAccountant {
    const store = (): LogDirectoryStore | undefined => this.#users?.stores.find((one) => one.directory.path === path)
    const diskFailed = (error: unknown): void => store()?.directory.fail(error)
    const reserve = new SpaceReserve(path, 'space-reserve', { ...this.#ports, diskFailed })
    const accountant = this.#ports.accountants.of(reserve.disk())
    this.#accounts.set(path, { accountant, reserve })
    accountant.add({
      reserve,
      unitBytes: this.#unitBytes,
      isOnline: () => store()?.directory.state === 'online',
      logCount: () => store()!.logs.size,
      trashBytes: () => this.#users!.evictor.reclaimableBytes(path),
      evict: () => this.#users!.evictor.evictNow(path),
      changed: (before) => this.#changed(path, before),
    })
    return accountant
  }

  /** See `DiskAccountant.remedies`. */
  *remedies(path: string, bytes: number): Generator<void> {
    const [, account] = this.#accounts.entries().find(([directory]) => path.startsWith(`${directory}/`)) ?? []
    yield* account?.accountant.remedies({ bytes, inodes: 1 }, DISPENSABLE.test(path) ? null : account.reserve) ?? []
  }

  /** Call this before the logs are loaded. */
  serve(users: SpaceUsers): void {
    this.#users = users
  }

  /** Creates the reserves. */
  start(): void {
    this.#isRunning = true
    this.review()
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    this.#notification?.cancel()
    await Promise.all(this.#splits.values())
  }

  /** The listener is called in a later tick when the state of a directory has changed. */
  onChanged(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** Consumer groups and transactions must be able to start on a full disk, so internal topics use the reserve. */
  hasRoomFor(topic: string, assigned: Uuid | null): boolean {
    const online = this.#onlineStores().map(({ directory }) => directory)
    const named = online.filter(({ directoryId }) => directoryId === assigned)
    const hasRoom = ({ space }: (typeof online)[number]): boolean => {
      space.measure()
      return space.state === 'available' || (space.state === 'full' && isInternalTopic(topic))
    }
    return online.length === 0 || (named.length > 0 ? named : online).some(hasRoom)
  }

  /** Call this every second. */
  review(): void {
    for (const [space, stores] of Map.groupBy(this.#onlineStores(), ({ directory }) => directory.space)) {
      space.review()
      if (space.state === 'available') continue
      for (const { directory } of stores) this.#users!.removals.hurry(directory.path)
      void this.#splits.getOrInsertComputed(space, () =>
        this.#splitSegments(stores).finally(() => this.#splits.delete(space)),
      )
    }
  }

  /** The segment with the fewest bytes to copy comes first, because its space makes the next split cheaper. */
  async #splitSegments(stores: readonly LogDirectoryStore[]): Promise<void> {
    const candidates = stores.flatMap((store) =>
      [...store.logs].flatMap((log) => {
        const bytes = log.splitBytes
        return bytes === null ? [] : [{ store, log, bytes }]
      }),
    )
    const isStopped = (): boolean => !this.#isRunning
    for (const { store, log } of candidates.toSorted((one, other) => one.bytes - other.bytes)) {
      if (isStopped() || store.directory.space.state === 'available') return
      if (!store.logs.has(log) || !(await log.splitAtLogStart(isStopped)) || isStopped()) continue
      this.#users!.applyRetention()
      this.#users!.removals.hurry(store.directory.path)
    }
  }

  #onlineStores(): LogDirectoryStore[] {
    return this.#isRunning ? this.#users!.stores.filter(({ directory }) => directory.state === 'online') : []
  }

  #changed(directory: string, before: SpaceState): void {
    const { logger, scheduler } = this.#ports
    const { accountant } = this.#accounts.get(directory)!
    const freeBytes = accountant.usableBytes()
    if (accountant.state === 'available')
      logger.info(
        { event: 'log-directory-has-space', directory, freeBytes },
        `Log directory ${directory} has ${freeBytes} bytes free, and accepts records again`,
      )
    if (before === 'available')
      logger.error(
        { event: 'log-directory-full', directory, freeBytes },
        `${accountant.shortageOf(directory)}. Remove other programs' files from the disk, delete a topic or its records, lower its retention, or enlarge the disk`,
      )
    if (accountant.state === 'exhausted')
      logger.error(
        { event: 'log-directory-exhausted', directory },
        `Log directory ${directory} also rejects offset commits and transaction markers until space is freed`,
      )
    if (!this.#isRunning) return
    this.#notification ??= scheduler.after(0, () => {
      this.#notification = null
      for (const listener of this.#listeners) listener()
    })
  }
}
