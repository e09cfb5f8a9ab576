/** Returns a segment's aborted transactions, and rebuilds them from the batches if `.txnindex` is corrupt. */
import type { LogState } from '../log-state.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { replayProducers } from './replay-producers.ts'
import type { Segment } from '../segment/segment.ts'
import type { AbortedTransactionEntry } from '../index/transaction-index.ts'

/** Segments whose rebuild found corrupt batches, any of which may be an abort marker. */
const incomplete = new WeakSet<Segment>()

export function abortedIn(log: LogState, segment: Segment): readonly AbortedTransactionEntry[] {
  return segment.aborted ?? rebuildAborted(log, segment)
}

/** Like `abortedIn`, but returns null if entries may be missing. */
export function completeAbortedIn(log: LogState, segment: Segment): readonly AbortedTransactionEntry[] | null {
  const entries = abortedIn(log, segment)
  return log.corruption !== null && incomplete.has(segment) ? null : entries
}

/** The index of this corrupt segment may lack entries, so it is rebuilt after the repair. */
export function distrustAborted(segment: Segment): void {
  incomplete.add(segment)
}

/** Rebuilds the incomplete indexes after a repair has replaced `corrupt`. Returns their segments. */
export function completeAbortedAfterRepair(log: LogState, corrupt: Segment): Segment[] {
  const segments = log.segments.all.filter(
    (segment) => incomplete.delete(segment) || (segment.baseOffset === corrupt.baseOffset && incomplete.has(corrupt)),
  )
  for (const segment of segments) rebuildAborted(log, segment)
  return segments
}

/**
 * Transactions can start in earlier segments, so replay starts from an earlier snapshot, or else from the first
 * segment.
 */
function rebuildAborted(log: LogState, segment: Segment): readonly AbortedTransactionEntry[] {
  const { segments, snapshots, ports, name } = log
  ports.logger.warn({ partition: name, path: segment.path('.txnindex') }, 'Rebuilding a corrupt transaction index')
  // Write staged batches first, so that the replay sees them.
  log.writer.write()
  const producers = new ProducerState(name, ports.producerLimit)
  const firstOffset = segments.first.baseOffset
  const isLoaded = segment.baseOffset > firstOffset && snapshots.peek(producers, segment.baseOffset, firstOffset)
  if (!isLoaded) producers.load([], firstOffset)
  const endOffset = segments.all.find((other) => other.baseOffset > segment.baseOffset)?.baseOffset ?? log.logEndOffset
  const found: AbortedTransactionEntry[] = []
  const corruption = replayProducers(segments, ports.files, producers, endOffset, {
    onCompleted: (completed, place) => {
      if (completed.outcome !== 'abort' || place !== segment) return
      found.push({ ...completed, lastStableOffset: producers.lastStableOffsetAfter(completed) })
    },
  })
  segment.restoreAborted(found)
  if (corruption !== null) {
    incomplete.add(segment)
    log.integrity.markCorrupt(corruption.segment, corruption.position, corruption.offset, corruption.message)
  }
  return found
}
