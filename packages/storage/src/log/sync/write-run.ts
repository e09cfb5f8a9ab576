import type { File } from '@kavka/kernel'
import type { StagedRun } from './writer-journal.ts'

/** Larger synchronous writes block the event loop for tens of milliseconds during a background sync. */
const WRITE_BYTES_MAX = 256 * 1024
/** Linux takes 1024 buffers in one writev. */
const WRITE_BUFFERS_MAX = 512

export function writeRun(file: File, run: StagedRun): void {
  if (run.sizeBytes <= WRITE_BYTES_MAX && run.buffers.length <= WRITE_BUFFERS_MAX)
    file.writevSync(run.buffers, run.position)
  else writeInPieces(file, run)
}

function writeInPieces(file: File, run: StagedRun): void {
  let { position } = run
  let piece: Buffer[] = []
  let pieceBytes = 0
  for (const buffer of run.buffers) {
    for (let at = 0; at < buffer.length;) {
      const part = buffer.subarray(at, at + WRITE_BYTES_MAX - pieceBytes)
      piece.push(part)
      pieceBytes += part.length
      at += part.length
      if (pieceBytes < WRITE_BYTES_MAX && piece.length < WRITE_BUFFERS_MAX) continue
      file.writevSync(piece, position)
      position += pieceBytes
      piece = []
      pieceBytes = 0
    }
  }
  if (pieceBytes > 0) file.writevSync(piece, position)
}
