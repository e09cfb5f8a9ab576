/** The `scrub-checkpoint` file of a log directory: a line of JSON and its CRC-32C. Without it, a pass starts over. */
import { isDiskError } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'
import { crc32c } from '@kavka/protocol'

export const SCRUB_CHECKPOINT_FILE = 'scrub-checkpoint'
const VERSION = 0

export interface ScrubCheckpoint {
  /** The end of the last full pass. Before the first one, the time at which the scrubber first saw the directory. */
  readonly sinceMs: number
  readonly hasFullPass: boolean
  /** Where an unfinished pass continues. Compaction would invalidate a byte position, but not an offset. */
  readonly next: { readonly partition: string; readonly offset: number } | null
}

export function formatScrubCheckpoint(checkpoint: ScrubCheckpoint): string {
  const json = JSON.stringify(checkpoint)
  return `${VERSION}\n${json}\n${checksumOf(json)}\n`
}

/** Returns null if the file is missing, unreadable or corrupt. */
export function readScrubCheckpoint(fs: FileSystem, path: string): ScrubCheckpoint | null {
  try {
    const [version, json, checksum] = fs.readFile(path).toString().split('\n')
    if (version !== String(VERSION) || !json || checksum !== checksumOf(json)) return null
    return JSON.parse(json) as ScrubCheckpoint
  } catch (error) {
    if (!isDiskError(error)) throw error
    return null
  }
}

function checksumOf(text: string): string {
  const bytes = Buffer.from(text)
  return String(crc32c(bytes, 0, bytes.length))
}
