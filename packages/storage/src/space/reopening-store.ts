/**
 * Keeps the metadata store writable on a full disk, so that the operator can still delete a topic or change its
 * retention. The disk's accountant makes room, and the store is reopened after a failed write.
 */
import { isOutOfSpace } from '@kavka/kernel'
import type { KeyValueStore, KeyValueWrite, Logger } from '@kavka/kernel'
import type { DiskAccountant, DiskAccountants } from './disk-accountant.ts'
import { affordable, SpaceReserve } from './space-reserve.ts'
import type { ReservePorts, Room } from './space-reserve.ts'

/** LevelDB turns up to one unit of its log into a table, and may then merge that table with another. */
const RESERVE_UNITS = 2
const RESERVE_INODES = 32
/** Opening creates a log, a table, a manifest and a temporary file before it removes the old ones. */
const ROOM_TO_OPEN: Room = { bytes: 64 * 1024, inodes: 6 }
/** The reserve grows back only if it leaves as much again for the others. */
const REFILL_FACTOR = 2

export interface StorePorts extends ReservePorts {
  readonly accountants: DiskAccountants
  readonly logger: Logger
  open(): Promise<KeyValueStore>
}

interface StoreSpace {
  readonly directory: string
  readonly size: Room
  readonly reserve: SpaceReserve
  readonly accountant: DiskAccountant
}

/** `directory` holds the reserve, and must be on the store's disk. */
export async function openWithReserve(
  directory: string,
  { unitBytes }: { readonly unitBytes: number },
  ports: StorePorts,
): Promise<KeyValueStore> {
  const size = { bytes: RESERVE_UNITS * unitBytes, inodes: RESERVE_INODES }
  const reserve = new SpaceReserve(directory, 'metadata-reserve', ports)
  const space = { directory, size, reserve, accountant: ports.accountants.of(reserve.disk()) }
  const store = await openStore(space, ports).catch((error: unknown) => {
    if (!isFull(error)) throw error
    throw new Error(
      `The disk of the metadata log in ${directory} has no free bytes or inodes, and the node's reserve is used up. ` +
        "Stop any program that is filling the disk, remove a few megabytes of other programs' files, and start the node again",
      { cause: error },
    )
  })
  return new ReopeningStore(store, space, ports)
}

async function openStore({ accountant, reserve }: StoreSpace, ports: StorePorts): Promise<KeyValueStore> {
  accountant.makeRoom(ROOM_TO_OPEN, reserve)
  for (const remedies = accountant.remedies(ROOM_TO_OPEN, reserve); ;) {
    try {
      return await ports.open()
    } catch (error) {
      if (!isFull(error) || remedies.next().done === true) throw error
    }
  }
}

class ReopeningStore implements KeyValueStore {
  readonly #space: StoreSpace
  readonly #ports: StorePorts
  /** Pending while the store is being reopened. */
  #store: Promise<KeyValueStore>
  /** Writes run one at a time, so that a repeated write cannot overtake a later one. */
  #lastWrite: Promise<unknown> = Promise.resolve()
  readonly #reads = new Set<Promise<unknown>>()

  constructor(store: KeyValueStore, space: StoreSpace, ports: StorePorts) {
    this.#store = Promise.resolve(store)
    this.#space = space
    this.#ports = ports
    this.#refill()
  }

  get(key: string): Promise<Uint8Array | null> {
    return this.#read((store) => store.get(key))
  }

  range(from: string, to: string): ReturnType<KeyValueStore['range']> {
    return this.#read((store) => store.range(from, to))
  }

  write(writes: readonly KeyValueWrite[]): Promise<void> {
    const written = this.#lastWrite.then(() => this.#write(writes))
    this.#lastWrite = written.catch(() => {})
    return written
  }

  async close(): Promise<void> {
    await this.#lastWrite
    const store = await this.#store.catch(() => null)
    await store?.close()
  }

  async #read<Value>(read: (store: KeyValueStore) => Promise<Value>): Promise<Value> {
    const reading = this.#store.then(read)
    this.#reads.add(reading)
    try {
      return await reading
    } finally {
      this.#reads.delete(reading)
    }
  }

  /** LevelDB accepts no write after a failed one until it is reopened. Repeating a batch gives the same result. */
  async #write(writes: readonly KeyValueWrite[]): Promise<void> {
    const { accountant, reserve, directory } = this.#space
    const bytes = writes.reduce((sum, write) => sum + (write.kind === 'put' ? write.value.length : 0), 0)
    const room = { bytes, inodes: 2 }
    if (!accountant.makeRoom(room, reserve)) this.#refill()
    for (const remedies = accountant.remedies(room, reserve); ;) {
      try {
        return await (await this.#store).write(writes)
      } catch (error) {
        if (!isFull(error) || remedies.next().done === true) throw error
        this.#ports.logger.warn(
          { event: 'metadata-directory-full', directory },
          `The disk of the metadata log in ${directory} is full; continuing with its reserve. Free space on that disk`,
        )
        this.#store = this.#reopen(this.#store, [...this.#reads])
      }
    }
  }

  async #reopen(store: Promise<KeyValueStore>, reads: readonly Promise<unknown>[]): Promise<KeyValueStore> {
    await Promise.allSettled(reads)
    await (await store).close()
    return openStore(this.#space, this.#ports)
  }

  #refill(): void {
    const { accountant, reserve } = this.#space
    const disk = accountant.query(reserve)
    const size = affordable(this.#space.size, disk)
    if (disk.usableBytes >= REFILL_FACTOR * size.bytes && (disk.freeInodes ?? 0) >= REFILL_FACTOR * size.inodes)
      reserve.growTo(size)
  }
}

/** LevelDB reports the operating system's error only as text. */
function isFull(error: unknown): boolean {
  if (!(typeof error === 'object' && error !== null)) return false
  const { message, cause } = error as Error
  return isOutOfSpace(error) || /no space left on device|quota exceeded/i.test(message) || isFull(cause)
}
