/** The rules for replicas whose disks are short of space. */
import type { SpaceState } from '@kavka/storage'

const SHORTAGE: Readonly<Record<SpaceState, number>> = { available: 0, full: 1, exhausted: 2 }

/**
 * Whether the ISR takes more records without this replica. If it does not, the replica stays in the ISR, so that the
 * records in flight are committed and every acknowledged record stays readable.
 */
export function isObstacle(space: SpaceState, otherMembers: readonly SpaceState[], minIsr: number): boolean {
  return otherMembers.filter((other) => SHORTAGE[other] < SHORTAGE[space]).length >= minIsr
}

/** A full disk keeps its remaining space for offset commits and transaction markers, which consumers need. */
export function accepts(space: SpaceState, origin: 'client' | 'broker'): boolean {
  return space === 'available' || (space === 'full' && origin === 'broker')
}

export function describeFullFollower(id: number): string {
  return `The log directory of replica ${id} is full, and min.insync.replicas needs that replica`
}
