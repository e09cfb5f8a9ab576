/** The interface between the writer of a log and the journal of its log directory (`../journal/`). */
import type { Uuid } from '@kavka/protocol'
import type { Segment } from '../segment/segment.ts'

/** The appends of one event-loop tick to one segment. */
export interface StagedRun {
  readonly segment: Segment
  readonly position: number
  readonly buffers: Buffer[]
  sizeBytes: number
  /** The offset after its last record. */
  endOffset: number
}

export interface LogAddress {
  readonly topicId: Uuid
  /** `topic-partition` */
  readonly name: string
}

export interface JournaledWriter {
  /** Changes with each truncation. */
  readonly generation: number
  /** The run that ended at `endOffset` in `generation` is durable in the journal. */
  journaled(endOffset: number, generation: number): void
}

export interface WriterJournal {
  /** Offers a run that is written to its segment. Returns false if the log must sync the segment itself. */
  append(log: LogAddress, run: StagedRun, writer: JournaledWriter): boolean
  /**
   * Syncs the segment and durably revokes its entries, if it has any. This must precede a truncation, replacement or
   * deletion of the file, which a replay would otherwise undo. Throws file system errors.
   */
  revoke(log: LogAddress, segment: Segment): void
}
