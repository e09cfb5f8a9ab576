/** Tracks the free space of disks while a plan fills them, and chooses the log directory for each new replica. */
import { isNearlyFull, roomForCopies } from '@kavka/kernel'
import type { DiskSpace } from '@kavka/kernel'
import { lowest } from './lowest.ts'

export interface PlanDirectory {
  readonly path: string
  /** Directories with the same value share their free space. */
  readonly disk: string
  /** Null if unknown. */
  readonly space: DiskSpace | null
  /** The number and the total size of the replicas in the directory. */
  readonly count: number
  readonly bytes: number
}

/** The rest of the free space is left for the records that producers write in the meantime. */
const FREE_SPACE_SHARE = 0.8
/** Smaller replicas are spread by their number, because their size says little about their growth. */
const SMALL_BYTES = 2 ** 20

/** Space that the plan frees is not counted, because a replica is deleted only after its copy is complete. */
export class DiskRooms {
  readonly #takenBytes = new Map<string, number>()
  readonly #added = new Map<PlanDirectory, { readonly count: number; readonly bytes: number }>()

  fits({ disk, space }: PlanDirectory, bytes: number): boolean {
    if (space === null) return true
    return this.#taken(disk) + bytes <= Math.min(space.freeBytes * FREE_SPACE_SHARE, roomForCopies(space))
  }

  isNearlyFullWith({ disk, space }: PlanDirectory, bytes: number): boolean {
    return space !== null && isNearlyFull({ ...space, freeBytes: space.freeBytes - this.#taken(disk) - bytes })
  }

  /** Fills the directories in proportion to their capacity. The replica fits into the result if it fits anywhere. */
  best<Directory extends PlanDirectory>(directories: readonly Directory[], bytes: number): Directory | null {
    return lowest(directories, (directory) => {
      const added = this.#added.get(directory) ?? { count: 0, bytes: 0 }
      const load = bytes < SMALL_BYTES ? directory.count + added.count + 1 : directory.bytes + added.bytes + bytes
      const penalties = [!this.fits(directory, bytes), this.isNearlyFullWith(directory, bytes)].map(Number)
      return [...penalties, load / capacityOf(directory)]
    })
  }

  /** A `change` of -1 takes back a replica that was added earlier. */
  add(directory: PlanDirectory, bytes: number, change: 1 | -1 = 1): void {
    const added = this.#added.get(directory) ?? { count: 0, bytes: 0 }
    this.#added.set(directory, { count: added.count + change, bytes: added.bytes + change * bytes })
    this.#takenBytes.set(directory.disk, this.#taken(directory.disk) + change * bytes)
  }

  #taken(disk: string): number {
    return this.#takenBytes.get(disk) ?? 0
  }
}

/** The bytes that the replicas of the directory could take in all. Directories of unknown size count as equal. */
export function capacityOf({ space, bytes }: PlanDirectory): number {
  return space === null ? 1 : Math.max(1, bytes + space.freeBytes)
}

/** A move for balance is optional, so it makes no disk nearly full, unless all of them already are. */
export function mayFillForBalance(directories: readonly PlanDirectory[]): boolean {
  return directories.every(({ space }) => space !== null && isNearlyFull(space))
}
