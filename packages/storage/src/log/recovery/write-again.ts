/**
 * After a failed sync, Linux keeps the unwritten pages and marks them clean ("Can applications recover from fsync
 * failures?", ATC'20). The next process can read those pages, but a sync would not write them. At startup, all data
 * that is not known to be durable is therefore rewritten in place.
 */
import type { FileSystem } from '@kavka/kernel'
import type { BadBlockFile } from '../../files/bad-block-file.ts'
import type { OpenFiles } from '../../files/open-files.ts'
import type { SegmentList } from '../segment/segment-list.ts'
import type { VerifiedTail } from './verified-tail.ts'

const PIECE_BYTES = 1024 * 1024

/** Rewrites the records at and above `recoveryPoint`, unless they were verified directly on the disk. */
export function writeTailAgain(
  segments: SegmentList,
  recoveryPoint: number,
  files: OpenFiles,
  verified: VerifiedTail,
): void {
  const piece = Buffer.allocUnsafe(PIECE_BYTES)
  for (const segment of segments.all.slice(segments.indexFor(recoveryPoint))) {
    const start = recoveryPoint <= segment.baseOffset ? 0 : segment.indexes.offsets.positionFor(recoveryPoint - 1)
    writeAgain(files.file(segment.logPath), verified.directEndOf(segment, start), segment.sizeBytes, piece)
  }
}

/** Rewrites a small auxiliary file in place. */
export function writeFileAgain(fs: FileSystem, path: string, content: Buffer): void {
  const file = fs.open(path, 'read-write')
  try {
    file.writevSync([content], 0)
  } finally {
    file.close()
  }
}

function writeAgain(file: BadBlockFile, start: number, end: number, piece: Buffer): void {
  for (let position = start; position < end;) {
    const bytes = file.readSync(piece, 0, Math.min(piece.length, end - position), position)
    // Filler bytes must not replace a block that may become readable again.
    if (bytes === 0 || file.unreadablePosition !== null) return
    file.writevSync([piece.subarray(0, bytes)], position)
    position += bytes
  }
}
