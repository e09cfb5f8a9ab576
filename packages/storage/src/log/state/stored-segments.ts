/**
 * Owns the `segment-checkpoint` file of one log, which lists the segments that hold records. In a compacted log,
 * nothing else distinguishes a missing segment from a gap. The list is written before the recovery point passes a
 * segment. It can be stale, so startup verifies each entry (`missing-segments.ts`). A log with one segment needs no
 * file.
 */
import type { FileSystem, Logger } from '@kavka/kernel'
import { readWithFiller } from '../../files/bad-block-file.ts'
import { formatOffsetRanges, parseOffsetRanges } from '../../files/checkpoint-text.ts'
import { ReplacedFile } from '../../files/replaced-file.ts'
import type { OffsetRange } from '../../partition-log.ts'
import type { LogIntegrity } from '../corruption/log-integrity.ts'
import type { SegmentList } from '../segment/segment-list.ts'

export const SEGMENT_CHECKPOINT_FILE = 'segment-checkpoint'

/** The part of `LogState` that this class reads. */
interface ListedLog {
  readonly directory: string
  readonly ports: { readonly fs: FileSystem }
  readonly segments: SegmentList
  readonly integrity: LogIntegrity
}

/** `names` are the files in the directory. Returns null if the file is corrupt. */
export function readListedSegments(
  directory: string,
  names: readonly string[],
  { fs, logger }: { readonly fs: FileSystem; readonly logger: Logger },
): readonly OffsetRange[] | null {
  if (!names.includes(SEGMENT_CHECKPOINT_FILE)) return []
  const path = `${directory}/${SEGMENT_CHECKPOINT_FILE}`
  const parsed = parseOffsetRanges(readWithFiller(fs, path).toString())
  if (parsed.ok) return parsed.value
  logger.warn({ path }, `Rebuilding ${path} from the segment files: ${parsed.error}`)
  return null
}

export class StoredSegments {
  readonly #log: ListedLog
  /** The content of the file, or null if it is corrupt. A missing file counts as an empty list. */
  #text: string | null
  #file: ReplacedFile | null = null

  constructor(log: ListedLog, listed: readonly OffsetRange[] | null) {
    this.#log = log
    this.#text = listed === null ? null : formatOffsetRanges(listed)
  }

  get isStale(): boolean {
    return this.currentText !== this.#text
  }

  /** The active segment is listed with its base offset only, so that appends do not change the list. */
  get currentText(): string {
    const { segments, integrity } = this.#log
    const ranges = segments.all.flatMap((segment, index, all) => {
      // The empty file that replaces a missing segment stays listed until it is repaired.
      if (all.length === 1 || (segment.sizeBytes === 0 && !integrity.isCorrupt(segment))) return []
      return [{ firstOffset: segment.baseOffset, endOffset: all[index + 1]?.baseOffset ?? segment.baseOffset + 1 }]
    })
    return formatOffsetRanges(ranges)
  }

  /** Durably writes the list if it has changed. */
  async write(): Promise<void> {
    const { directory, ports } = this.#log
    const text = this.currentText
    if (text === this.#text) return
    const path = `${directory}/${SEGMENT_CHECKPOINT_FILE}`
    // The log may have moved to another log directory.
    if (this.#file?.path !== path) this.#file = new ReplacedFile(path, ports)
    this.#text = text
    await this.#file.replaceInBackground(text)
  }
}
