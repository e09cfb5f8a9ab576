/** The work on one batch that can leave the event loop. Pure. Tasks and results are plain data. */
import { openRecords } from '@kavka/protocol'
import type { RecordFault } from '@kavka/protocol'
import { BatchView } from '../batches/batch-view.ts'
import { checkRecords } from '../batches/record-check.ts'
import type { RecordCheck, RecordCheckResult } from '../batches/record-check.ts'
import { searchBatch } from '../batches/timestamp-search.ts'
import type { TimestampMatch, TimestampQuery } from '../batches/timestamp-search.ts'

export type BatchTask =
  | { readonly kind: 'check'; readonly check: RecordCheck }
  | { readonly kind: 'search'; readonly query: TimestampQuery }
  | { readonly kind: 'decompress'; readonly decompressedBytesMax: number }

interface Results {
  readonly check: RecordCheckResult
  readonly search: TimestampMatch
  readonly decompress:
    | { readonly kind: 'decompressed'; readonly bytes: Uint8Array }
    | { readonly kind: 'malformed'; readonly fault: RecordFault }
}

export type ResultOf<Task extends BatchTask> = Results[Task['kind']]

/** `batch` is one complete batch. It is not modified. */
export function runBatchTask<Task extends BatchTask>(batch: Buffer, task: Task): ResultOf<Task> {
  return resultOf(batch, task) as ResultOf<Task>
}

function resultOf(batch: Buffer, task: BatchTask): ResultOf<BatchTask> {
  if (task.kind === 'check') return checkRecords(new BatchView(batch, 0), task.check)
  if (task.kind === 'search') return searchBatch(new BatchView(batch, 0), task.query)
  const opened = openRecords(batch, 0, task)
  if (!opened.ok) return { kind: 'malformed', fault: opened.error }
  return { kind: 'decompressed', bytes: opened.value.recordBytes }
}
