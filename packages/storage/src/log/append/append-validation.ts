/**
 * Validates and normalizes batches on the leader, like Kafka's UnifiedLog.analyzeAndValidateRecords and LogValidator.
 * No I/O. Batches are patched in place; only recompression allocates.
 */
import {
  BATCH_HEADER_BYTES,
  BatchField,
  batchStep,
  CODEC_MASK,
  codecOfId,
  ErrorCode,
  LOG_OVERHEAD_BYTES,
  setAttributes,
  setMaxTimestamp,
  verifyBatchCrc,
} from '@kavka/protocol'
import type { RecordFault } from '@kavka/protocol'
import type { LogConfig } from '../../log-config.ts'
import type { AppendOrigin } from '../../partition-log.ts'
import { BatchView } from '../batches/batch-view.ts'
import { checkRecords, recordCheckOf, targetCodecId, unpackedBytesMax } from '../batches/record-check.ts'
import type { CheckedRecords } from '../batches/record-check.ts'
import type { FaultyRecord } from '../batches/record-inspection.ts'

export interface AppendContext {
  readonly config: LogConfig
  readonly origin: AppendOrigin
  readonly nowMs: number
  /** Used only in error messages. */
  readonly partition: string
  /** Only for a client's batch. */
  readonly checked?: CheckedRecords | undefined
}

export interface RecordError {
  readonly batchIndex: number
  readonly message: string
}

export interface Refusal {
  readonly kind: 'refused'
  readonly errorCode: number
  readonly message: string
  readonly recordErrors: readonly RecordError[]
}

export type LeaderValidation = { readonly kind: 'valid'; readonly batches: readonly BatchView[] } | Refusal

/**
 * Splits and validates `records`. Offsets and the leader epoch are assigned later. A trailing partial batch is dropped.
 */
export function validateForLeader(records: Buffer, context: AppendContext): LeaderValidation {
  const split = splitBatches(records, context)
  if (split.kind === 'refused') return split
  if (split.batches.length === 0)
    return refuse(ErrorCode.INVALID_RECORD, `The append to ${context.partition} contains no complete record batch`)
  if (split.batches.length > 1 && context.origin === 'client') {
    return refuse(ErrorCode.INVALID_RECORD, `The append to ${context.partition} contains more than one record batch`)
  }
  const batches: BatchView[] = []
  for (const batch of split.batches) {
    const validated = validateBatch(batch, context)
    if (validated instanceof BatchView) batches.push(validated)
    else return validated
  }
  return { kind: 'valid', batches }
}

function splitBatches(records: Buffer, context: AppendContext): LeaderValidation {
  const batches: BatchView[] = []
  let position = 0
  while (position < records.length) {
    const step = batchStep(records, position, records.length)
    if (step.kind === 'truncated') break
    if (step.kind === 'corrupt') return refuse(step.fault.errorCode, step.fault.message)
    const batch = new BatchView(records, position)
    const refusal = checkEnvelope(batch, step.sizeBytes, context)
    if (refusal !== null) return refusal
    batches.push(batch)
    position += step.sizeBytes
  }
  return { kind: 'valid', batches }
}

function checkEnvelope(
  batch: BatchView,
  sizeBytes: number,
  { config, origin, partition }: AppendContext,
): Refusal | null {
  if (batch.magic !== 2) {
    return refuse(
      ErrorCode.INVALID_RECORD,
      `Record batches of magic ${batch.magic} cannot be appended to ${partition}, only those of magic 2`,
    )
  }
  if (sizeBytes < BATCH_HEADER_BYTES) {
    return refuse(
      ErrorCode.CORRUPT_MESSAGE,
      `Record batch is corrupt (the size ${sizeBytes} is smaller than the minimum allowed overhead ${BATCH_HEADER_BYTES})`,
    )
  }
  if (origin === 'client' && batch.baseOffset !== 0) {
    return refuse(
      ErrorCode.INVALID_RECORD,
      `The baseOffset of the record batch in the append to ${partition} should be 0, but it is ${batch.baseOffset}`,
    )
  }
  if (sizeBytes > config.maxMessageBytes) return refuseTooLarge(sizeBytes, config.maxMessageBytes, partition)
  if (!verifyBatchCrc(batch.buffer, batch.position)) {
    return refuse(
      ErrorCode.CORRUPT_MESSAGE,
      `Record is corrupt (stored crc = ${batch.crc}) in topic partition ${partition}.`,
    )
  }
  if (codecOfId(batch.codecId) === null)
    return refuse(ErrorCode.UNKNOWN_SERVER_ERROR, `Unknown compression type id: ${batch.codecId}`)
  return null
}

function validateBatch(batch: BatchView, context: AppendContext): BatchView | Refusal {
  if (context.origin === 'client') {
    const problem = clientHeaderProblem(batch)
    if (problem !== null) return refuse(ErrorCode.INVALID_RECORD, `${problem} in topic partition ${context.partition}`)
  }
  const codec = batch.isControl ? batch.codecId : targetCodecId(context.config, batch.codecId)
  // Coordinator batches are trusted. Records are inspected only for client batches or for recompression.
  if (context.origin !== 'client' && codec === batch.codecId)
    return correctTimestamps(batch, batch.maxTimestampMs, context)
  return validateRecords(batch, codec, context)
}

function clientHeaderProblem(batch: BatchView): string | null {
  const { lastOffsetDelta, recordCount, producerId, baseSequence } = batch
  if (batch.isControl) return 'Clients are not allowed to write control records'
  if (lastOffsetDelta < 0) return `Batch has an invalid offset range: [0, ${lastOffsetDelta}]`
  if (recordCount <= 0) return `Invalid reported count for record batch: ${recordCount}`
  if (recordCount !== lastOffsetDelta + 1)
    return `Inconsistent batch offset range [0, ${lastOffsetDelta}] and count of records ${recordCount}`
  if (producerId >= 0 && baseSequence < 0)
    return `Invalid sequence number ${baseSequence} in record batch with producerId ${producerId}`
  return null
}

function validateRecords(batch: BatchView, codec: number, context: AppendContext): BatchView | Refusal {
  const logAppendTimeRejection = checkTimestampType(batch, context)
  if (logAppendTimeRejection !== null) return logAppendTimeRejection
  const { nowMs, result } = checkedRecords(batch, context)
  if (result.kind === 'malformed') return refuseMalformed(result.fault, context)
  if (result.kind === 'faulty') return refuseRecords(result.faultyRecords, { ...context, nowMs })
  if (result.kind === 'oversized')
    return refuseTooLarge(result.sizeBytes, context.config.maxMessageBytes, context.partition)
  if (result.bytes === null) return correctTimestamps(batch, result.maxTimestampMs, context)
  return repack(batch, codec, result.bytes, result.maxTimestampMs, context)
}

function checkedRecords(batch: BatchView, { config, origin, nowMs, checked }: AppendContext): CheckedRecords {
  if (checked?.config === config) return checked
  const check = recordCheckOf(batch.buffer, batch.position, config, origin === 'client' ? nowMs : null)
  return { config, nowMs, result: checkRecords(batch, check) }
}

/** Rejects a client batch marked LogAppendTime if the topic uses LogAppendTime or the batch has no timestamp. */
function checkTimestampType(batch: BatchView, context: AppendContext): Refusal | null {
  if (context.origin !== 'client' || !batch.hasLogAppendTime) return null
  if (context.config.messageTimestampType === 'CreateTime' && batch.maxTimestampMs !== -1) return null
  const message = 'Invalid timestamp type in message. Producer should not set timestamp type to LogAppendTime.'
  return {
    kind: 'refused',
    errorCode: ErrorCode.INVALID_TIMESTAMP,
    message,
    recordErrors: [{ batchIndex: 0, message }],
  }
}

function refuseMalformed(fault: RecordFault, { config, partition }: AppendContext): Refusal {
  if (fault.kind !== 'too-large') return refuse(fault.errorCode, fault.message)
  const limit = `${unpackedBytesMax(config)} bytes that its max.message.bytes of ${config.maxMessageBytes} allows`
  return refuse(
    fault.errorCode,
    `The records of the batch in the append to ${partition} take more than the ${limit} after decompression.`,
  )
}

function refuseRecords(faults: readonly FaultyRecord[], { config, nowMs, partition }: AppendContext): Refusal {
  const bounds = `[${nowMs - config.messageTimestampBeforeMaxMs}, ${nowMs + config.messageTimestampAfterMaxMs}]`
  const recordErrors = faults.map(({ batchIndex, fault, timestampMs }) => ({
    batchIndex,
    message:
      fault === 'no-key'
        ? `Compacted topic cannot accept message without key in topic partition ${partition}.`
        : `Timestamp ${timestampMs} of message with offset ${batchIndex} is out of range. The timestamp should be within ${bounds}`,
  }))
  if (faults[0]!.fault === 'timestamp') {
    return {
      kind: 'refused',
      errorCode: ErrorCode.INVALID_TIMESTAMP,
      message: 'One or more records have been rejected due to invalid timestamp',
      recordErrors,
    }
  }
  const message = `One or more records have been rejected due to ${recordErrors.length} record errors in total: ${recordErrors[0]!.message}`
  return { kind: 'refused', errorCode: ErrorCode.INVALID_RECORD, message, recordErrors }
}

/** Corrects the timestamp type and maximum timestamp in the header. The checksum is recomputed only on a change. */
function correctTimestamps(batch: BatchView, maxTimestampMs: number, context: AppendContext): BatchView {
  const type = context.config.messageTimestampType
  const timeMs = type === 'LogAppendTime' ? context.nowMs : maxTimestampMs
  if (batch.hasLogAppendTime === (type === 'LogAppendTime') && batch.maxTimestampMs === timeMs) return batch
  batch.setMaxTimestamp(type, timeMs)
  return batch
}

/** Replaces the batch's records with `packed`, which has the codec of `compression.type`. */
function repack(
  batch: BatchView,
  targetId: number,
  packed: Uint8Array,
  maxTimestampMs: number,
  context: AppendContext,
): BatchView {
  const sizeBytes = BATCH_HEADER_BYTES + packed.length
  const header = batch.buffer.subarray(batch.position, batch.position + BATCH_HEADER_BYTES)
  const repacked = Buffer.concat([header, packed], sizeBytes)
  repacked.writeInt32BE(sizeBytes - LOG_OVERHEAD_BYTES, BatchField.length)
  setAttributes(repacked, 0, (batch.attributes & ~CODEC_MASK) | targetId)
  const type = context.config.messageTimestampType
  setMaxTimestamp(repacked, 0, type, type === 'LogAppendTime' ? context.nowMs : maxTimestampMs)
  return new BatchView(repacked, 0)
}

function refuseTooLarge(sizeBytes: number, bytesMax: number, partition: string): Refusal {
  return refuse(
    ErrorCode.MESSAGE_TOO_LARGE,
    `The record batch size in the append to ${partition} is ${sizeBytes} bytes which exceeds the maximum configured value of ${bytesMax}.`,
  )
}

function refuse(errorCode: number, message: string): Refusal {
  return { kind: 'refused', errorCode, message, recordErrors: [] }
}
