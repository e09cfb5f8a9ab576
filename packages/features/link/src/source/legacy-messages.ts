/** Converts the message formats from before Kafka 0.11, which a source can still hold and a local log cannot. */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import {
  batchBaseOffset,
  batchFault,
  batchMagic,
  buildBatch,
  codecOfId,
  nextBatchBytes,
  readLegacyMessage,
  recordsOf,
} from '@kavka/protocol'

const OFFSET_DELTA_MAX = 0x7fff_ffff

/**
 * Takes the records of one partition of a Fetch response, and drops a truncated last entry. Each message or compressed
 * wrapper of magic 0 or 1 becomes one v2 batch with leader epoch -1. Batches of v2 are neither changed nor checked.
 * The result shares the memory of `records` if there is nothing to convert.
 */
export function withCurrentFormat(records: Buffer): Result<Buffer, string> {
  const pieces: Buffer[] = []
  let unchangedFrom = 0
  let at = 0
  for (let size; (size = nextBatchBytes(records, at, records.length)) !== 0; at += size) {
    if (size < 0) return failure(`The batch at offset ${batchBaseOffset(records, at)} has an invalid size or magic`)
    const magic = batchMagic(records, at)
    if (magic === 2) continue
    const batch = convertMessage(records, at)
    if (!batch.ok)
      return failure(
        `Failed to convert the v${magic} message at offset ${batchBaseOffset(records, at)}: ${batch.error}`,
      )
    if (unchangedFrom < at) pieces.push(records.subarray(unchangedFrom, at))
    pieces.push(batch.value)
    unchangedFrom = at + size
  }
  const rest = records.subarray(unchangedFrom, at)
  return success(pieces.length === 0 ? rest : Buffer.concat([...pieces, rest]))
}

function convertMessage(buffer: Buffer, at: number): Result<Buffer, string> {
  const fault = batchFault(buffer, at)
  if (fault !== null) return failure(fault.message)
  const message = readLegacyMessage(buffer, at)
  if (!message.ok) return failure(message.error.message)
  const read = recordsOf(buffer, at)
  if (!read.ok) return failure(read.error.message)
  const records = read.value
  if (records.some(({ offset }, index) => offset <= (records[index - 1]?.offset ?? -1)))
    return failure('Its offsets are negative or do not increase')
  const baseOffset = records[0]!.offset
  if (records.at(-1)!.offset - baseOffset > OFFSET_DELTA_MAX)
    return failure('Its offsets are too far apart for one batch')
  return success(
    buildBatch(
      records.map((record) => ({ ...record, offsetDelta: record.offset - baseOffset })),
      {
        baseOffset,
        compression: codecOfId(message.value.codecId)!,
        ...(message.value.isLogAppendTime && { logAppendTime: message.value.timestamp }),
      },
    ),
  )
}
