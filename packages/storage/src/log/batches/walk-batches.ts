/** Iterates over the batches of a segment file with large reads, for recovery, index rebuilding and producer replay. */
import type { File } from '@kavka/kernel'
import { BATCH_HEADER_BYTES, batchSizeBytes, batchStep, LOG_OVERHEAD_BYTES } from '@kavka/protocol'
import { BatchView } from './batch-view.ts'

const CHUNK_BYTES = 1024 * 1024

export interface WalkRange {
  readonly start: number
  readonly end: number
}

export type WalkEnd =
  | { readonly kind: 'end'; readonly position: number }
  | { readonly kind: 'bad'; readonly position: number; readonly message: string }

/** Returns null to continue, `stop`, or the reason why the batch is invalid. The view is valid only during the call. */
export type BatchVisitor = (batch: BatchView, position: number) => null | 'stop' | { readonly bad: string }

/** Receives consecutive batches that the visitor has accepted. The bytes are valid only during the call. */
export type AcceptedBytes = (bytes: Buffer, position: number) => void

/**
 * Visits complete batches from `range.start`. Stops before the first batch that is partial, malformed or rejected by
 * the visitor.
 */
export function walkBatches(
  file: Pick<File, 'readSync'>,
  range: WalkRange,
  visit: BatchVisitor,
  onAccepted?: AcceptedBytes,
): WalkEnd {
  let chunk = Buffer.allocUnsafe(Math.max(1, Math.min(CHUNK_BYTES, range.end - range.start)))
  let chunkStart = range.start
  let chunkLength = 0
  let position = range.start
  const reportAccepted = (): void => {
    if (position > chunkStart) onAccepted?.(chunk.subarray(0, position - chunkStart), chunkStart)
  }
  const end = (message: string | null): WalkEnd => {
    reportAccepted()
    return message === null ? { kind: 'end', position } : { kind: 'bad', position, message }
  }
  while (position < range.end) {
    const at = position - chunkStart
    const available = chunkLength - at
    const step = available === 0 ? null : batchStep(chunk, at, chunkLength)
    if (step?.kind === 'corrupt') return end(step.fault.message)
    if (step === null || step.kind === 'truncated') {
      const needed = available < LOG_OVERHEAD_BYTES ? BATCH_HEADER_BYTES : batchSizeBytes(chunk, at)
      if (position + Math.max(needed, available + 1) > range.end) return end('the file ends within a batch')
      reportAccepted()
      if (needed > chunk.length) chunk = Buffer.allocUnsafe(needed)
      chunkStart = position
      chunkLength = file.readSync(chunk, 0, Math.min(chunk.length, range.end - position), position)
      if (chunkLength <= available) return end('the file is shorter than its size')
      continue
    }
    const batch = new BatchView(chunk, at)
    if (batch.magic < 2) return end(`message format ${batch.magic} is not supported`)
    if (step.sizeBytes < BATCH_HEADER_BYTES) return end('a batch is smaller than its header')
    const verdict = visit(batch, position)
    if (verdict === 'stop') return end(null)
    if (verdict !== null) return end(verdict.bad)
    position += step.sizeBytes
  }
  return end(null)
}
