/** Plans moves between the log directories of one broker: it empties the cordoned ones and evens out the others. */
import type { DiskSpace } from '@kavka/kernel'
import { capacityOf, DiskRooms, mayFillForBalance } from './disk-rooms.ts'
import type { PlanDirectory } from './disk-rooms.ts'
import { profitOf, toleratedGapBytes } from './even-replicas.ts'
import { lowest } from './lowest.ts'

export interface DiskReplica {
  readonly topic: string
  readonly partition: number
  readonly bytes: number
}

export interface PlanDisk {
  readonly path: string
  /** As for brokers: an `evicted` directory is emptied, and a `frozen` one is left alone. */
  readonly role: 'target' | 'frozen' | 'evicted'
  /** As in `PlanDirectory`. */
  readonly disk: string
  readonly space: DiskSpace | null
  readonly replicas: readonly DiskReplica[]
}

export interface PlannedDiskMove extends DiskReplica {
  readonly from: string
  readonly to: string
}

export interface DiskPlan {
  readonly moves: readonly PlannedDiskMove[]
  /** Replicas in evicted directories for which no other directory has space. */
  readonly unplaced: readonly DiskReplica[]
}

interface Directory extends PlanDirectory {
  /** The replicas that have not been moved. None is moved twice. */
  readonly unmoved: Set<DiskReplica>
  /** The bytes after the moves so far. */
  plannedBytes: number
}

export function* planDiskMoves(disks: readonly PlanDisk[], scope: 'required' | 'balance'): Generator<void, DiskPlan> {
  const targets = disks.filter(({ role }) => role === 'target').map(workingCopyOf)
  const rooms = new DiskRooms()
  const moves: PlannedDiskMove[] = []
  const unplaced: DiskReplica[] = []
  const move = (replica: DiskReplica, from: Directory, to: Directory): void => {
    from.unmoved.delete(replica)
    from.plannedBytes -= replica.bytes
    to.plannedBytes += replica.bytes
    rooms.add(to, replica.bytes)
    moves.push({ ...replica, from: from.path, to: to.path })
  }
  for (const from of disks.filter(({ role }) => role === 'evicted').map(workingCopyOf)) {
    for (const replica of [...from.unmoved].toSorted((a, b) => b.bytes - a.bytes)) {
      const to = rooms.best(targets, replica.bytes)
      if (to === null || !rooms.fits(to, replica.bytes)) unplaced.push(replica)
      else move(replica, from, to)
      yield
    }
  }
  const sizes = targets.map(({ plannedBytes }) => plannedBytes)
  const gapBytesMax = toleratedGapBytes(sizes)
  const fill = sumOf(sizes) / sumOf(targets.map(capacityOf))
  const excessOf = (directory: Directory): number => directory.plannedBytes - fill * capacityOf(directory)
  const mayFill = mayFillForBalance(targets)
  const open = new Set(scope === 'balance' ? targets : [])
  while (open.size > 0) {
    const from = lowest(open, (one) => [-excessOf(one)])!
    const to = lowest(targets, (one) => [Number(!mayFill && rooms.isNearlyFullWith(one, 0)), excessOf(one)])!
    const gapBytes = excessOf(from) - excessOf(to)
    const useful = [...from.unmoved].filter(
      ({ bytes }) =>
        rooms.fits(to, bytes) && (mayFill || !rooms.isNearlyFullWith(to, bytes)) && profitOf(gapBytes, bytes, 0) > 0,
    )
    const replica = gapBytes > gapBytesMax ? lowest(useful, ({ bytes }) => [-profitOf(gapBytes, bytes, 0)]) : null
    if (replica === null) open.delete(from)
    else move(replica, from, to)
    yield
  }
  return { moves, unplaced }
}

function workingCopyOf({ path, disk, space, replicas }: PlanDisk): Directory {
  const bytes = sumOf(replicas.map((replica) => replica.bytes))
  return { path, disk, space, count: replicas.length, bytes, unmoved: new Set(replicas), plannedBytes: bytes }
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, one) => sum + one, 0)
}
