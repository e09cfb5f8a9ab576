/** The reused memory for record bytes, which all logs share. */
import { ReadMemory } from '../log/read/read-memory.ts'
import { TailCache } from '../log/read/tail-cache.ts'
import type { LogManagerOptions } from './log-manager-options.ts'

/** Consumers fetch 1 MiB per partition by default, and a read starts up to one index interval early. */
const READ_PIECE_BYTES = 1024 * 1024 + 16 * 1024
/** Enough for sixteen full responses. */
const IDLE_READ_PIECES_MAX = 128

export interface RecordMemory {
  readonly tailCache: TailCache
  readonly readMemory: ReadMemory
}

export function createRecordMemory(options: LogManagerOptions): RecordMemory {
  const overwritesReleased = options.overwritesReleasedMemory
  return {
    tailCache: new TailCache({ bytesMax: options.tailCacheBytesMax, overwritesReleased }),
    readMemory: new ReadMemory({
      pieceBytes: READ_PIECE_BYTES,
      idlePiecesMax: IDLE_READ_PIECES_MAX,
      overwritesReleased,
    }),
  }
}
