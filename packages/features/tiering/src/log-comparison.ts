/**
 * A leader cannot validate a follower's records below its local log start offset, so the follower compares them with
 * the bucket. Two logs that have the same leader epoch at one offset are equal up to that offset.
 */
import type { TierPartition } from '@kavka/controller'
import { batchBaseOffset, batchLeaderEpoch } from '@kavka/protocol'
import { isLost } from './bucket/bucket.ts'
import type { Outcome } from './bucket/bucket.ts'

/** `consistent`: the records are uploaded or deleted. `diverged`: the bucket lacks some. `pending`: retry later. */
type TierVerdict = 'consistent' | 'diverged' | 'pending'

export interface LogComparisonDependencies {
  readonly state: () => TierPartition | null
  readonly batchesFrom: (offset: number) => Outcome<Buffer | null>
  /** Returns true if this broker's bucket has the committed manifest. */
  readonly readManifest: () => Promise<boolean>
}

export class LogComparison {
  readonly #dependencies: LogComparisonDependencies
  #last: { readonly offset: number; readonly epoch: number; readonly verdict: TierVerdict } | null = null
  #isReading = false

  constructor(dependencies: LogComparisonDependencies) {
    this.#dependencies = dependencies
  }

  /** Compares the local log up to its record at `offset`, which has this leader epoch. Never waits. */
  compare(offset: number, epoch: number): TierVerdict {
    const state = this.#dependencies.state()
    if (state === null || offset >= state.endOffset) return 'pending'
    if (offset < state.startOffset || (epoch >= 0 && epoch === state.lastEpoch)) return 'consistent'
    if (this.#last?.offset === offset && this.#last.epoch === epoch) return this.#last.verdict
    if (!this.#isReading) void this.#read(offset, epoch)
    return 'pending'
  }

  async #read(offset: number, epoch: number): Promise<void> {
    const { batchesFrom, readManifest } = this.#dependencies
    this.#isReading = true
    const read = await batchesFrom(offset)
    // A lost chunk must not keep the follower out of the ISR, and the follower may have the last copy of its records.
    if (read.ok || (isLost(read.error) && (await readManifest()))) {
      const batch = read.ok ? read.value : null
      const isSame = batch !== null && batchBaseOffset(batch, 0) <= offset && batchLeaderEpoch(batch, 0) === epoch
      this.#last = { offset, epoch, verdict: isSame ? 'consistent' : 'diverged' }
    }
    this.#isReading = false
  }
}
