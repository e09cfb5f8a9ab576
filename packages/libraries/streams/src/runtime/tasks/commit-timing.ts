/** Decides when the processing loop commits. */
export interface CommitLimits {
  readonly commitIntervalMs: number
  readonly uncommittedBytesMax: number
}

export interface UncommittedWork {
  readonly exists: boolean
  readonly bytes: number
  /** The time since the end of the last commit, so that slow commits leave time for processing. */
  readonly sinceCommitMs: number
}

/** Returns 0 if a commit is due, and Infinity if there is nothing to commit. */
export function commitDelayMs(work: UncommittedWork, limits: CommitLimits): number {
  if (!work.exists) return Infinity
  return work.bytes >= limits.uncommittedBytesMax ? 0 : Math.max(0, limits.commitIntervalMs - work.sinceCommitMs)
}
