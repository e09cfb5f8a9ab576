import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { BATCH_HEADER_BYTES, batchCodecId, batchMagic, batchRecordCount, batchSizeBytes } from './batch-layout.ts'
import { decompress } from './compression/compression.ts'
import type { RecordReadOptions } from './compression/compression.ts'
import { legacyRecordsOf } from './legacy-records.ts'
import type { LogRecord } from './record.ts'
import { RecordCursor, recordsSource } from './record-cursor.ts'
import { undecodable } from './record-fault.ts'
import type { RecordFault } from './record-fault.ts'

/**
 * Opens a cursor over the complete magic v2 batch at `at`, decompressing it if needed. Does not verify the checksum;
 * use `batchFault` for that.
 */
export function openRecords(
  buffer: Buffer,
  at: number,
  options: RecordReadOptions = {},
): Result<RecordCursor, RecordFault> {
  const end = at + batchSizeBytes(buffer, at)
  const start = at + BATCH_HEADER_BYTES
  if (end < start) return failure(undecodable('Record batch is smaller than its header'))
  const codecId = batchCodecId(buffer, at)
  if (codecId === 0 || batchRecordCount(buffer, at) <= 0) {
    return success(new RecordCursor(recordsSource(buffer, at, buffer, start, end)))
  }
  const plain = decompress(codecId, buffer.subarray(start, end), 2, options)
  if (!plain.ok) return plain
  return success(openDecompressedRecords(buffer, at, plain.value))
}

/** As `openRecords`, for a compressed batch whose records have already been decompressed. */
export function openDecompressedRecords(buffer: Buffer, at: number, records: Buffer): RecordCursor {
  return new RecordCursor(recordsSource(buffer, at, records, 0, records.length))
}

/**
 * Returns all records of the complete batch (or legacy message) at `at`. If it is uncompressed, keys and values are
 * views into `buffer`.
 */
export function recordsOf(
  buffer: Buffer,
  at: number,
  options: RecordReadOptions = {},
): Result<readonly LogRecord[], RecordFault> {
  if (batchMagic(buffer, at) < 2) return legacyRecordsOf(buffer, at, options)
  const opened = openRecords(buffer, at, options)
  if (!opened.ok) return opened
  const cursor = opened.value
  const records: LogRecord[] = []
  while (cursor.next()) records.push(cursor.record())
  return cursor.fault === null ? success(records) : failure(cursor.fault)
}
