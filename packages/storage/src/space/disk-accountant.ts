/**
 * Accounts for the free space of one disk, which the metadata log and any number of log directories can share. As the
 * disk fills, its users yield in this order:
 *
 * 1. The trash is evicted when two margins are left.
 * 2. Records are rejected when one margin is left (`full`).
 * 3. Offset commits and transaction markers are rejected when half of the logs' reserves is used (`exhausted`).
 * 4. The metadata log has a reserve that nothing else can use, and then takes the rest of the logs' reserves.
 *
 * Appends therefore stop before a write fails, unless another program takes the space or a quota is reached.
 */
import { assert, isDiskError } from '@kavka/kernel'
import type { DiskSpace, FileSystemSpace } from '@kavka/kernel'
import type { SpaceState } from '../partition-log.ts'
import { affordable } from './space-reserve.ts'
import type { Room, SpaceReserve } from './space-reserve.ts'
import { marginBytes, marginInodes, spaceStateOf, surplusOf, trashSurplusOf } from './space-state.ts'
import type { Supply } from './space-state.ts'

/** The recovery of each log can add a few blocks to its indexes and snapshots. */
const LOGS_PER_UNIT = 256
const RESERVE_INODES = 64
/** Other programs can share the disk. */
const UNMEASURED_BYTES_MAX = 32 * 1024 * 1024
/** A write also needs blocks for directory entries and extents. */
const OVERHEAD_BYTES = 16 * 1024

/** A log directory on the disk. */
export interface Tenant {
  readonly reserve: SpaceReserve
  /** The size of the reserve for a few logs. */
  readonly unitBytes: number
  isOnline(): boolean
  logCount(): number
  /** The bytes that `evict` can free. */
  trashBytes(): number
  /** Erases a part of the trash. Returns false if nothing is left. */
  evict(): boolean
  /** Called when the disk's state has changed. */
  changed(before: SpaceState): void
}

/** The accountants of a node. */
export class DiskAccountants {
  readonly #byDisk = new Map<string, DiskAccountant>()

  /** Directories with quotas of their own report different sizes, and count as different disks. */
  of(disk: FileSystemSpace): DiskAccountant {
    return this.#byDisk.getOrInsertComputed(`${disk.device}/${disk.totalBytes}`, () => new DiskAccountant(disk))
  }
}

/** No method throws a disk error. A parameter `own` is the reserve of the writer, which is used first. */
export class DiskAccountant {
  readonly #tenants: Tenant[] = []
  /** The last answer of the disk. */
  #disk: FileSystemSpace
  #state: SpaceState = 'available'
  /** Appended, but not yet written. The disk does not count these bytes yet. Never negative. */
  #stagedBytes = 0
  #stagedBytesMax = 0
  /** The bytes that can be appended before the next measurement. They cannot make the state worse. */
  #unmeasuredBytes = 0
  /** A write has failed although the disk reports free space. Only a refill of the reserves ends this. */
  #isOverQuota = false
  #lacksInodes = false
  #hasSpareRoom = true
  /** An eviction writes too, and must not start another one. */
  #isEvicting = false

  constructor(disk: FileSystemSpace) {
    this.#disk = disk
  }

  add(tenant: Tenant): void {
    this.#tenants.push(tenant)
  }

  get state(): SpaceState {
    return this.#state
  }

  /** Whether half of the margin is left, so that optional writes take nothing that the others need. */
  get hasSpareRoom(): boolean {
    return this.#hasSpareRoom
  }

  /** Why a log directory on this disk takes no records from clients, or null. */
  shortageOf(directory: string): string | null {
    if (this.#state === 'available') return null
    const inodes = this.#lacksInodes ? ' (its disk has run out of inodes)' : ''
    const cause = this.#isOverQuota ? ' (a file system quota is used up)' : inodes
    return `Log directory ${directory} is full, and accepts no records until space is freed${cause}`
  }

  /** The figures of the file system, which may not show a quota. Any directory that answers will do. */
  query(own?: SpaceReserve): FileSystemSpace {
    for (const reserve of this.#reserves(own))
      try {
        return (this.#disk = reserve.disk())
      } catch (error) {
        if (!isDiskError(error)) throw error
      }
    return this.#disk
  }

  /** The bytes that can be written now, without the trash and the reserves. */
  usableBytes(): number {
    return this.#isOverQuota ? 0 : this.query().usableBytes
  }

  /** The trash counts as free space. */
  spaceWithTrash(): DiskSpace {
    const freeBytes = this.usableBytes() + sum(this.#online(), (tenant) => tenant.trashBytes())
    return { totalBytes: this.#disk.totalBytes, freeBytes }
  }

  /** The bytes that an operation may take for a moment in order to free more. */
  borrowableBytes(): number {
    const [{ room, reserve }] = this.#supplies()
    return Math.max(0, room - reserve / 4) / 2
  }

  /** Frees room for such an operation. */
  lend(room: Room): void {
    if (this.#isOverQuota) {
      // Nothing tells what is left of a quota, so the reserves first take all of it.
      this.#refill()
      this.#release({ ...room, bytes: room.bytes + OVERHEAD_BYTES })
    } else this.makeRoom(room)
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

  /** Evicts the trash if necessary, and updates the state. */
  measure(): void {
    if (this.#online().length === 0) return
    const before = this.#state
    let supplies = this.#supplies()
    const isShort = (): boolean => trashSurplusOf(supplies[0]) < 0 || spaceStateOf(supplies, before) !== 'available'
    // Under a quota, only a write shows whether an eviction has freed enough.
    while (!this.#isOverQuota && isShort() && this.#evict()) supplies = this.#supplies()
    const [bytes, inodes] = supplies
    this.#state = spaceStateOf(supplies, before)
    this.#lacksInodes = spaceStateOf([inodes], before) !== 'available'
    this.#hasSpareRoom = supplies.every(({ room, reserve, margin }) => room >= reserve + margin / 2)
    const surplusBytes = isShort() ? surplusOf(bytes, this.#state) : trashSurplusOf(bytes)
    // Files take more space than the records in them.
    this.#unmeasuredBytes = Math.min(UNMEASURED_BYTES_MAX, surplusBytes / 2)
    if (this.#state !== before) for (const tenant of this.#online()) tenant.changed(before)
  }

  /** Updates the state, and refills the logs' reserves if the disk has space for them. Call this every second. */
  review(): void {
    for (const { reserve } of this.#online()) reserve.recount()
    this.measure()
    if (spaceStateOf(this.#supplies(false), this.#state) !== 'available') return
    let isRefilled = this.#refill()
    while (!isRefilled && this.#evict()) isRefilled = this.#refill()
    if (isRefilled !== this.#isOverQuota) return
    this.#isOverQuota = !isRefilled
    this.measure()
  }

  /** Frees what the disk lacks for a write: first from the trash. Returns true if it has used a reserve too. */
  makeRoom({ bytes, inodes }: Room, own?: SpaceReserve): boolean {
    for (;;) {
      const { usableBytes, freeInodes = Infinity } = this.query(own)
      const lack = { bytes: bytes + OVERHEAD_BYTES - usableBytes, inodes: inodes - freeInodes }
      if (lack.bytes <= 0 && lack.inodes <= 0) return false
      if (!this.#evict()) return this.#release(lack, own)
    }
  }

  /**
   * Frees space for a write that has failed, and yields whenever the write can be repeated. Each step frees more,
   * because the disk does not tell how much a quota lacks. A writer without a reserve gets only the trash's space.
   */
  *remedies({ bytes, inodes }: Room, own: SpaceReserve | null): Generator<void> {
    while (this.#evict()) yield
    if (own === null) return
    const { usableBytes, totalBytes, freeInodes = Infinity } = this.query(own)
    const hasSpace = usableBytes > bytes + marginBytes(totalBytes) && freeInodes > RESERVE_INODES
    // LevelDB can report a shortage long after its end, so only the write of a log proves a quota.
    if (hasSpace && this.#tenants.some(({ reserve }) => reserve === own)) this.#isOverQuota = true
    for (let factor = 1; ; factor *= 2) {
      const wanted = { bytes: bytes + OVERHEAD_BYTES * (factor - 1), inodes: inodes * factor }
      const hasFreed =
        this.makeRoom(wanted, own) || this.#release({ ...wanted, bytes: wanted.bytes + OVERHEAD_BYTES }, own)
      this.measure()
      if (!hasFreed) return
      yield
    }
  }

  #release(lack: Room, own?: SpaceReserve): boolean {
    let left = lack
    for (const reserve of this.#reserves(own)) left = reserve.release(left)
    return left.bytes < lack.bytes || left.inodes < lack.inodes
  }

  /** Returns false if the space does not suffice. */
  #refill(): boolean {
    return this.#online().every((tenant, index) => {
      const { reserve, unitBytes } = tenant
      const size = this.#reserveSizeOf(tenant)
      // The appends of one tick must fit, if another program takes all space while they are staged.
      const burstBytes = index > 0 ? 0 : Math.floor((2 * this.#stagedBytesMax) / unitBytes) * unitBytes
      const wantedBytes = size.bytes + Math.min(burstBytes, marginBytes(this.#disk.totalBytes) >> 1)
      const stepBytes = Math.max(size.bytes, reserve.held.bytes + unitBytes)
      return reserve.growTo({ bytes: Math.min(stepBytes, wantedBytes), inodes: size.inodes })
    })
  }

  #evict(): boolean {
    if (this.#isEvicting) return false
    this.#isEvicting = true
    try {
      return this.#online().some((tenant) => tenant.evict())
    } finally {
      this.#isEvicting = false
    }
  }

  #supplies(isOverQuota = this.#isOverQuota): readonly [bytes: Supply, inodes: Supply] {
    const { totalBytes, usableBytes, totalInodes = 0, freeInodes = 0 } = this.query()
    const tenants = this.#online()
    const supplyOf = (resource: keyof Room, free: number, margin: number): Supply => ({
      room: free + sum(tenants, ({ reserve }) => reserve.held[resource]),
      reserve: sum(tenants, (tenant) => this.#reserveSizeOf(tenant)[resource]),
      margin,
    })
    // Some network and FUSE file systems report no size.
    const freeBytes = totalBytes > 0 ? (isOverQuota ? 0 : usableBytes) - this.#stagedBytes : Infinity
    const logCount = sum(tenants, (tenant) => tenant.logCount())
    return [
      supplyOf('bytes', freeBytes, marginBytes(totalBytes)),
      supplyOf('inodes', freeInodes, marginInodes(totalInodes, logCount)),
    ]
  }

  #reserveSizeOf(tenant: Tenant): Room {
    const units = 1 + Math.floor(tenant.logCount() / LOGS_PER_UNIT)
    return affordable({ bytes: units * tenant.unitBytes, inodes: RESERVE_INODES }, this.#disk)
  }

  #reserves(own?: SpaceReserve): SpaceReserve[] {
    const others = this.#online().flatMap(({ reserve }) => (reserve === own ? [] : reserve))
    return own === undefined ? others : [own, ...others]
  }

  #online(): Tenant[] {
    return this.#tenants.filter((tenant) => tenant.isOnline())
  }
}

function sum(tenants: readonly Tenant[], amountOf: (tenant: Tenant) => number): number {
  return tenants.reduce((total, tenant) => total + amountOf(tenant), 0)
}
