/**
 * A client can retry up to five in-flight batches, but a snapshot in Kafka's format holds only the latest batch. After
 * a restart or truncation, Kafka rejects retries of the earlier batches as out of order. If the client then bumps its
 * epoch, it writes duplicates. Kavka searches the log once before it returns the out-of-order error.
 */
import type { LogState } from '../log-state.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import type { Segment } from '../segment/segment.ts'
import { BATCHES_KEPT_MAX } from './producer-state.ts'
import { rememberedBatch } from './producer-entry.ts'
import type { ProducerEntry, RememberedBatch } from './producer-entry.ts'
import { producerBatchOf } from './transaction-markers.ts'

/** Bounds the search, which blocks the event loop. A client's in-flight batches are close together in the log. */
export const LOOK_BACK_BYTES_MAX = 8 * 1024 * 1024

/** Completes the producer's state from the log. Returns false if no batch was added. */
export function recallBatches(log: LogState, producerId: number): boolean {
  const entry = log.producers.incomplete(producerId)
  if (entry === null) return false
  const oldest = entry.batches[0]!
  const found = batchesBefore(log, entry, oldest.lastOffset - oldest.offsetDelta)
  log.producers.complete(entry, found)
  return found.length > 0
}

/** Returns the missing batches of that producer and epoch within the search limit, oldest first. */
function batchesBefore(log: LogState, entry: ProducerEntry, before: number): RememberedBatch[] {
  const { segments, ports } = log
  const wanted = BATCHES_KEPT_MAX - entry.batches.length
  let found: RememberedBatch[] = []
  let bytesLeft = LOOK_BACK_BYTES_MAX
  for (let index = segments.indexFor(before); index >= 0 && bytesLeft > 0 && found.length < wanted; index--) {
    if (startsEpoch(found[0] ?? entry.batches[0]!)) break
    const segment = segments.all[index]!
    const start = placeBefore(segment, before, bytesLeft)
    const here: RememberedBatch[] = []
    const { position } = walkBatches(ports.files.file(segment.logPath), { start, end: segment.sizeBytes }, (batch) => {
      if (batch.baseOffset >= before) return 'stop'
      const isTheirs =
        batch.producerId === entry.producerId && batch.producerEpoch === entry.producerEpoch && !batch.isControl
      if (isTheirs) here.push(rememberedBatch(producerBatchOf(batch)))
      return null
    })
    bytesLeft -= position - start
    found = [...here, ...found].slice(-wanted)
  }
  return found
}

/** Sequence 0 recurs only when the sequence numbers wrap around, which takes 2^31 records. */
function startsEpoch({ lastSequence, offsetDelta, lastOffset }: RememberedBatch): boolean {
  return lastSequence === offsetDelta && lastOffset < 2 ** 31
}

/** Returns the position of a batch about `bytes` before `offset`, or 0. */
function placeBefore({ indexes: { offsets } }: Segment, offset: number, bytes: number): number {
  const wanted = offsets.positionFor(offset) - bytes
  let at = offsets.count - 1
  while (at >= 0 && offsets.entry(at).position > wanted) at--
  return at < 0 ? 0 : offsets.entry(at).position
}
