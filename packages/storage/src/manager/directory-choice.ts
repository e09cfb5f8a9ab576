/** Chooses the log directory for a new log, whose final size is unknown. */
import { isNearlyFull } from '@kavka/kernel'
import type { DiskSpace } from '@kavka/kernel'

export interface DirectoryCandidate {
  readonly logCount: number
  /** Null if the disk cannot be queried. It stays a candidate, so that the write detects the failure. */
  readonly space: DiskSpace | null
}

/** Free space is compared in steps, so that disks of about the same size are filled in turn. */
const WEIGHT_STEPS = 16

/**
 * Directories receive logs in proportion to their free space. A log that `isCatchingUp` may be large at once, so it
 * needs at least half the space of the best disk.
 */
export function chooseDirectory<Candidate extends DirectoryCandidate>(
  candidates: readonly Candidate[],
  isCatchingUp: boolean,
): Candidate {
  const roomy = candidates.filter(({ space }) => space === null || !isNearlyFull(space))
  const open = roomy.length > 0 ? roomy : candidates
  const freeBytesMax = Math.max(...open.map(({ space }) => space?.freeBytes ?? 0))
  const weightOf = ({ space }: Candidate): number =>
    space === null || space.freeBytes === freeBytesMax
      ? WEIGHT_STEPS
      : Math.ceil((WEIGHT_STEPS * space.freeBytes) / freeBytesMax)
  const loadOf = (candidate: Candidate): number => (candidate.logCount + 1) / weightOf(candidate)
  return open
    .filter((candidate) => !isCatchingUp || weightOf(candidate) > WEIGHT_STEPS / 2)
    .reduce((best, next) => (loadOf(next) < loadOf(best) ? next : best))
}
