/** One side of a comparison after a return to the source. MirrorMaker has changed the offsets and the batches. */
import { ClientError } from '@kavka/client'
import type { LogRecord } from '@kavka/protocol'
import { LogCursor } from './log-cursor.ts'
import type { BatchReader } from './log-cursor.ts'

export interface ReturnedLog {
  readonly read: BatchReader
  readonly startOffset: number
  readonly endOffset: number
  /** This cluster's retention may delete the records whose timestamps are below this time. */
  readonly expiredMs: number
}

export interface ReturnedLogs {
  readonly local: ReturnedLog
  readonly source: ReturnedLog
}

export interface ReturnResult {
  readonly verdict: 'equal' | 'different'
  readonly records: number
  readonly message: string | null
}

export async function* committedRecords({
  read,
  startOffset,
  endOffset,
}: ReturnedLog): AsyncGenerator<LogRecord, undefined> {
  const cursor = new LogCursor(read, startOffset, endOffset)
  while ((await cursor.peek()) !== null && cursor.startOffset === startOffset) {
    cursor.open()
    for (const record of cursor.records.splice(0).toReversed())
      if (record.offset >= startOffset && record.offset < endOffset) yield record
  }
  if (cursor.startOffset !== startOffset)
    throw new ClientError('Records were deleted during the comparison. Repeat the command')
}

export function isExpired({ timestamp }: LogRecord, { expiredMs }: ReturnedLog): boolean {
  return timestamp >= 0 && timestamp < expiredMs
}
