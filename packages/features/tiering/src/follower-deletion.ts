/**
 * Lets a follower delete uploaded records only after it has read a manifest that lists them. If the brokers have
 * different buckets, such as a directory that is not mounted on every host, the followers therefore keep the records.
 */
import type { TierPartition } from '@kavka/controller'
import type { Offset } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'

export interface FollowerDeletionDependencies {
  readonly view: PartitionView
  readonly state: () => TierPartition | null
  /** Waits a few seconds for new metadata to meet the condition. */
  readonly until: (condition: () => boolean) => Promise<boolean>
  /** Returns true if this broker's bucket has the committed manifest. */
  readonly readManifest: () => Promise<boolean>
}

export class FollowerDeletion {
  readonly #dependencies: FollowerDeletionDependencies
  /** The end offset of the latest manifest that this broker has read. */
  #confirmedEnd = 0
  /** The leader's local start offset, which this replica has not applied. */
  #held: { readonly leaderEpoch: number; readonly offset: number } | null = null
  #isWaiting = false
  #isReading = false

  constructor(dependencies: FollowerDeletionDependencies) {
    this.#dependencies = dependencies
  }

  /** The leader's log starts at `offset`. After false, this class deletes the local records once that is safe. */
  mayDeleteBefore(offset: number): boolean {
    if (this.#isSafe(offset)) return true
    this.#held = { leaderEpoch: this.#dependencies.view.leaderEpoch, offset }
    this.retry()
    return false
  }

  /** The two waits are separate, so that DeleteRecords does not depend on the bucket. */
  retry(): void {
    this.#applyIfSafe()
    if (this.#held === null) return
    if (!this.#isWaiting) void this.#awaitStartOffset()
    if (!this.#isReading) void this.#confirm()
  }

  async #awaitStartOffset(): Promise<void> {
    this.#isWaiting = true
    await this.#dependencies.until(() => this.#isSafe(this.#held?.offset ?? 0))
    this.#isWaiting = false
    this.#applyIfSafe()
  }

  async #confirm(): Promise<void> {
    const { state, until, readManifest } = this.#dependencies
    this.#isReading = true
    const isUploaded = await until(() => (state()?.endOffset ?? 0) >= (this.#held?.offset ?? 0))
    const endOffset = state()?.endOffset ?? 0
    if (isUploaded && this.#held !== null && (await readManifest())) this.#confirmedEnd = endOffset
    this.#isReading = false
    this.#applyIfSafe()
  }

  #isSafe(offset: number): boolean {
    return offset <= Math.max(this.#dependencies.state()?.startOffset ?? 0, this.#confirmedEnd)
  }

  #applyIfSafe(): void {
    const { view } = this.#dependencies
    if (view.role !== 'follower' || view.leaderEpoch !== this.#held?.leaderEpoch) this.#held = null
    if (this.#held === null || !this.#isSafe(this.#held.offset)) return
    view.deleteRecordsBefore(Math.min(this.#held.offset, view.highWatermark) as Offset)
    this.#held = null
  }
}
