/** Tells a retry from the batch of a second producer with the same ID, epoch and sequence numbers. */
import { isDeepStrictEqual } from 'node:util'
import { batchBaseOffset, recordsOf } from '@kavka/protocol'
import { batchChecker } from '../batches/batch-checker.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import type { LogState } from '../log-state.ts'

/** See `PartitionLog.hasBatch`. */
export function hasBatch({ segments, ports, writer }: LogState, baseOffset: number, sent: Buffer): boolean {
  if (baseOffset < segments.first.baseOffset || !writer.write()) return false
  const segment = segments.all[segments.indexFor(baseOffset)]!
  const range = { start: segment.indexes.offsets.positionFor(baseOffset), end: segment.sizeBytes }
  let isSame = false
  walkBatches(ports.files.file(segment.logPath), range, (batch) => {
    if (batch.baseOffset < baseOffset) return null
    if (batch.baseOffset > baseOffset || batchChecker(segment.baseOffset)(batch) !== null) return 'stop'
    const [stored, expected] = [contentOf(batch.buffer, batch.position), contentOf(sent, 0)]
    // Compaction may have removed some of the stored records.
    isSame = stored.size > 0 && [...stored].every(([delta, one]) => isDeepStrictEqual(one, expected.get(delta)))
    return 'stop'
  })
  return isSame
}

/** By offset delta. It omits the timestamps, because kafkajs sets new ones when it retries. */
function contentOf(buffer: Buffer, at: number): Map<number, object> {
  const records = recordsOf(buffer, at)
  if (!records.ok) return new Map()
  const baseOffset = batchBaseOffset(buffer, at)
  return new Map(records.value.map(({ offset, key, value, headers }) => [offset - baseOffset, { key, value, headers }]))
}
