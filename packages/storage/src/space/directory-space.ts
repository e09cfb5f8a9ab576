/**
 * Tracks the free space of one log directory, so that appends stop before a write fails. A write can still fail if
 * another program takes the space. It then gets its space from the reserve.
 */
import { assert, isDiskError } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import type { SpaceState } from '../partition-log.ts'
import { affordable, SpaceReserve } from './space-reserve.ts'
import type { ReservePorts, Room } from './space-reserve.ts'
import { marginBytes, marginInodes, spaceStateOf, surplusOf } from './space-state.ts'
import type { Supply } from './space-state.ts'

/** The recovery of each log can add a few blocks to its indexes and snapshots. */
const LOGS_PER_UNIT = 256
const RESERVE_INODES = 64
/** Other directories and programs can share the disk. */
const UNMEASURED_BYTES_MAX = 32 * 1024 * 1024

export interface DirectorySpacePorts extends ReservePorts {
  readonly logger: Logger
  /** Erases a part of the trash. Returns false if nothing is left. */
  reclaim(): boolean
  /** Whether another log directory has this `shortDisk`. */
  isShortElsewhere(disk: string): boolean
  changed(): void
}

export class DirectorySpace {
  readonly #path: string
  readonly #unitBytes: number
  readonly #ports: DirectorySpacePorts
  readonly #reserve: SpaceReserve
  #state: SpaceState = 'available'
  /** The state without regard to other directories. Never worse than `#state`. */
  #ownState: SpaceState = 'available'
  #disk = ''
  #logCount = 0
  /** Appended, but not yet written. The disk does not count these bytes yet. Never negative. */
  #stagedBytes = 0
  #stagedBytesMax = 0
  /** The bytes that can be appended before the next measurement. They cannot make the state worse. */
  #unmeasuredBytes = 0
  /** A write has failed although the disk reports free space. Only a refill of the reserve ends this. */
  #isOverQuota = false
  #lacksInodes = false
  #hasSpareRoom = true

  constructor(path: string, options: { readonly unitBytes: number }, ports: DirectorySpacePorts) {
    this.#path = path
    this.#unitBytes = options.unitBytes
    this.#ports = ports
    this.#reserve = new SpaceReserve(path, 'space-reserve', ports)
  }

  get state(): SpaceState {
    return this.#state
  }

  /**
   * Identifies the disk if this directory lacks space on it, and is null otherwise. The other directories on that disk
   * are then full too, because their records take the same space, and deleting them must free it as quickly.
   */
  get shortDisk(): string | null {
    return this.#ownState === 'available' || this.#isOverQuota ? null : this.#disk
  }

  /** Whether half of the margin is left, so that optional writes take nothing that the others need. */
  get hasSpareRoom(): boolean {
    return this.#hasSpareRoom
  }

  /** Why the directory takes no records from clients, or null. */
  get shortage(): string | null {
    if (this.#state === 'available') return null
    const cause = this.#lacksInodes ? ' (its disk has run out of inodes)' : ''
    return `Log directory ${this.#path} is full, and accepts no records until space is freed${cause}`
  }

  staged(bytes: number): void {
    this.#stagedBytes += bytes
    this.#unmeasuredBytes -= bytes
    if (this.#unmeasuredBytes < 0) this.measure()
  }

  /** Call this when staged bytes are written or discarded. */
  unstaged(bytes: number): void {
    if (this.#stagedBytes > this.#stagedBytesMax) this.#stagedBytesMax = this.#stagedBytes
    this.#stagedBytes -= bytes
    assert(this.#stagedBytes >= 0, 'only staged bytes are written')
  }

  /** Updates the state. A disk that cannot be queried keeps its state, and fails in the next review. */
  measure(): void {
    try {
      this.#update()
    } catch (error) {
      if (!isDiskError(error)) throw error
    }
  }

  /** Returns true if the reserve has released space, so that the failed write can be repeated. */
  writeFailed(bytes: number, attempt: number): boolean {
    if (!this.#ports.fs.exists(this.#path)) return false
    const { usableBytes, totalBytes, freeInodes = Infinity } = this.#ports.fs.space(this.#path)
    if (attempt === 0 && usableBytes > bytes + marginBytes(totalBytes) && freeInodes > RESERVE_INODES)
      this.#isOverQuota = true
    const hasReleased = this.#reserve.releaseAfterFailure({ bytes, inodes: 1 }, attempt)
    this.#update()
    return hasReleased
  }

  /** The bytes that an operation may take for a moment in order to free more. Throws file system errors. */
  get borrowableBytes(): number {
    const { room, reserve } = this.#supplies().bytes
    return Math.max(0, room - reserve / 4) / 2
  }

  /** Frees this much, from the reserve if necessary. Throws file system errors. */
  makeRoom(room: Room): void {
    this.#reserve.makeRoom(room)
  }

  /** Updates the state, and refills the reserve if the disk has space for it. Throws file system errors. */
  review(logCount: number): void {
    this.#logCount = logCount
    this.#update()
    const { bytes, inodes, size } = this.#supplies(false)
    if (spaceStateOf([bytes, inodes], this.#ownState) !== 'available') return
    // The appends of one tick must fit, if another program takes all space while they are staged.
    const burstBytes = Math.floor((2 * this.#stagedBytesMax) / this.#unitBytes) * this.#unitBytes
    const stepBytes = Math.max(size.bytes, this.#reserve.held.bytes + this.#unitBytes)
    const wantedBytes = Math.min(stepBytes, size.bytes + Math.min(burstBytes, bytes.margin >> 1))
    const isOverQuota = !this.#reserve.growTo({ bytes: wantedBytes, inodes: size.inodes })
    if (isOverQuota === this.#isOverQuota) return
    this.#isOverQuota = isOverQuota
    this.#update()
  }

  #update(): void {
    const before = this.#state
    const ownBefore = this.#ownState
    let supplies = this.#supplies()
    const stateNow = (): SpaceState => spaceStateOf([supplies.bytes, supplies.inodes], ownBefore)
    while (stateNow() !== 'available' && !this.#isOverQuota && this.#ports.reclaim()) supplies = this.#supplies()
    const { bytes, inodes } = supplies
    this.#ownState = stateNow()
    const state = this.#ownState === 'available' && this.#ports.isShortElsewhere(this.#disk) ? 'full' : this.#ownState
    this.#state = state
    this.#lacksInodes = !this.#isOverQuota && spaceStateOf([inodes], ownBefore) !== 'available'
    this.#hasSpareRoom = [bytes, inodes].every(({ room, reserve, margin }) => room >= reserve + margin / 2)
    // Files take more space than the records in them.
    this.#unmeasuredBytes = Math.min(UNMEASURED_BYTES_MAX, surplusOf(bytes, state) / 2)
    if (state === before) return
    this.#ports.changed()
    if (before === 'available' || state === 'available') this.#report(supplies.freeBytes)
    if (state === 'exhausted')
      this.#ports.logger.error(
        { event: 'log-directory-exhausted', directory: this.#path },
        `Log directory ${this.#path} also rejects offset commits and transaction markers until space is freed`,
      )
  }

  #supplies(isOverQuota = this.#isOverQuota): { bytes: Supply; inodes: Supply; size: Room; freeBytes: number } {
    const disk = this.#ports.fs.space(this.#path)
    const { totalBytes, usableBytes, totalInodes = 0, freeInodes = 0 } = disk
    // Directories with quotas of their own report different sizes.
    this.#disk = `${disk.device}/${totalBytes}`
    const units = 1 + Math.floor(this.#logCount / LOGS_PER_UNIT)
    const size = affordable({ bytes: units * this.#unitBytes, inodes: RESERVE_INODES }, disk)
    const { held } = this.#reserve
    const roomBytes = (isOverQuota ? 0 : usableBytes) + held.bytes - this.#stagedBytes
    const roomInodes = freeInodes + held.inodes
    return {
      // Some network and FUSE file systems report no size.
      bytes: { room: totalBytes > 0 ? roomBytes : Infinity, reserve: size.bytes, margin: marginBytes(totalBytes) },
      inodes: { room: roomInodes, reserve: size.inodes, margin: marginInodes(totalInodes, this.#logCount) },
      size,
      freeBytes: usableBytes,
    }
  }

  #report(freeBytes: number): void {
    const { logger } = this.#ports
    const directory = this.#path
    if (this.#state === 'available')
      return logger.info(
        { event: 'log-directory-has-space', directory, freeBytes },
        `Log directory ${directory} has ${freeBytes} bytes free, and accepts records again`,
      )
    logger.error(
      { event: 'log-directory-full', directory, freeBytes },
      `${this.shortage}. Remove other programs' files from the disk, delete a topic or its records, lower its retention, or enlarge the disk`,
    )
  }
}
