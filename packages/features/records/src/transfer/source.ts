/** A transfer reads its source twice: first to check the records against the target, and then to write them. */
import type { Line } from '../json-lines/index.ts'

export interface TransferSource {
  /** Names the consumer group and the transactional ID that keep the progress of a transfer to `target`. */
  progressId(target: string): string
  /**
   * `progress` was stored by an earlier pass, or is null. With `startsOver`, the pass includes the records that were
   * already written.
   */
  open(progress: string | null, options: { readonly startsOver: boolean; readonly needsSchemas: boolean }): SourcePass
}

export interface SourcePass {
  /** Omits the records that were already written. Throws `InvalidInput` or `ProgressConflict`. */
  readonly chunks: AsyncIterable<readonly Line[]>
  /** The progress to store once all chunks so far are written. */
  progress(): string
  /** From 0 to 1. */
  fraction(): number
  /** What an earlier run did with this source. Valid after the last chunk. */
  earlierRun(): 'none' | 'interrupted' | 'finished'
}

/** The source differs from the one that the stored progress describes, so a write could duplicate or miss records. */
export class ProgressConflict extends Error {
  override readonly name = 'ProgressConflict'
}
