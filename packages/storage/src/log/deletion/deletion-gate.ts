/**
 * The only code that destroys log records. Every method requires a reason (`deletion-reasons.ts`), and `npm run tidy`
 * rejects other removals and truncations in this package. The methods throw file system errors.
 *
 * Most deletions have two steps. A rename to `.deleted` or `-delete` records the decision. The `eraseMarked` functions
 * free the space later, and accept only such names.
 */
import { assert } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'
import { INDEX_SUFFIXES } from '../../files/log-directory-names.ts'
import type { SegmentSuffix } from '../../files/log-directory-names.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import type { Segment } from '../segment/segment.ts'
import type { ErasureReason, ReplicaDeletionReason, SetAsideReason, TruncationReason } from './deletion-reasons.ts'
import { SetAside } from './set-aside.ts'
import type { LogIdentity, SetAsidePorts } from './set-aside.ts'

const MARKED = /(\.deleted|\.[0-9a-f]+-delete)(\/[^/]+)?$/
const NAME_BYTES_MAX = 255

/** The records that one truncation drops. */
export interface DroppedRecords {
  /** The segments of the log, oldest first. */
  readonly segments: readonly Segment[]
  /** Records below this offset either stay in the log, or were deleted by retention or DeleteRecords. */
  readonly startOffset: number
  /** The records below this offset were committed, or may have been before an unclean election. */
  readonly committedEndOffset: number
  readonly endOffset: number
}

/** The file operations of one truncation. The caller orders them, and syncs the partition directory. */
export interface Truncation {
  deleteSegment(segment: Segment): void
  truncateSegment(segment: Segment, position: number): void
  /** For a segment that stays in the log, although its first records are dropped. */
  copySegment(segment: Segment): void
}

/** The first batch to set aside. */
interface FirstKept {
  readonly segment: Segment
  readonly position: number
  readonly offset: number
}

interface GatePorts extends SetAsidePorts {
  /** Removes a marked file in the background, after the current tick. */
  readonly removeSoon: (path: string) => void
}

export class DeletionGate {
  readonly #ports: GatePorts

  constructor(ports: GatePorts) {
    this.#ports = ports
  }

  /** Creates a directory for bytes that must survive their removal from the log. */
  setAside(log: LogIdentity, reason: SetAsideReason, what: string): SetAside {
    return new SetAside(log, reason, what, this.#ports)
  }

  /**
   * Begins a truncation that the leader has caused. If it drops a committed record, all dropped records are set aside,
   * because the replica's high watermark lags behind the acknowledgments. An unreadable segment is always set aside.
   */
  truncation(log: LogIdentity, reason: TruncationReason, dropped: DroppedRecords): Truncation {
    const erasing: Truncation = {
      // Freeing a large file can take half a second, and one truncation can drop hundreds of them.
      deleteSegment: (segment) => this.#deleteSegment(segment, reason, this.#ports.removeSoon),
      truncateSegment: (segment, position) => this.#truncateSegment(segment, position, reason),
      copySegment: () => {},
    }
    const { files } = this.#ports
    const erasingWhatWasRead: Truncation = {
      ...erasing,
      deleteSegment: (segment) => {
        const { logPath, baseOffset } = segment
        if (files.unreadablePosition(logPath) !== null)
          this.setAside(log, 'corruption', 'an unreadable segment').moveFile(logPath, baseOffset)
        erasing.deleteSegment(segment)
      },
    }
    const first = reason === 'repair' ? null : this.#firstKept(dropped)
    if (reason === 'repair' || first === null) return erasingWhatWasRead
    const aside = this.setAside(log, reason, `offsets ${first.offset} to ${dropped.endOffset - 1}`)
    const keep = (segment: Segment, canMove: boolean): void => {
      const { logPath, baseOffset, sizeBytes } = segment
      if (baseOffset < first.segment.baseOffset || sizeBytes === 0) return
      const { position: start, offset } = segment === first.segment ? first : { position: 0, offset: baseOffset }
      if (canMove && (start === 0 || files.unreadablePosition(logPath) !== null)) aside.moveFile(logPath, baseOffset)
      else aside.copyRange(logPath, { start, end: sizeBytes }, offset)
    }
    return {
      deleteSegment: (segment) => {
        keep(segment, true)
        erasing.deleteSegment(segment)
      },
      truncateSegment: (segment, position) => {
        keep(segment, false)
        erasing.truncateSegment(segment, position)
      },
      copySegment: (segment) => keep(segment, false),
    }
  }

  /** Removes the files of a segment immediately. The caller must sync the partition directory. */
  deleteSegment(segment: Segment, reason: ErasureReason): void {
    this.#deleteSegment(segment, reason, (path) => this.#ports.fs.removeFile(path))
  }

  /** Durably shortens the `.log` file of a segment. */
  truncateSegment(segment: Segment, position: number, reason: ErasureReason): void {
    this.#truncateSegment(segment, position, reason)
  }

  /**
   * Renames the files of a segment to `.deleted` and returns the new paths. The log file goes first, because startup
   * removes indexes that have no log file.
   */
  markSegmentDeleted(segment: Segment, reason: ErasureReason, onLogRenamed: () => void): string[] {
    const log = this.#markFiles(segment, ['.log'], reason)
    if (log.length > 0) onLogRenamed()
    return [...log, ...this.#markFiles(segment, INDEX_SUFFIXES, reason)]
  }

  /**
   * Like `markSegmentDeleted`, but in two steps with a directory sync in between. The indexes are renamed first, and
   * then the log file. If startup finds index files without this segment's log file, it then knows that they belong to
   * the replacement segment.
   */
  markSegmentReplaced(segment: Segment, step: 'indexes' | 'log'): string[] {
    return this.#markFiles(segment, step === 'log' ? ['.log'] : INDEX_SUFFIXES, 'compaction')
  }

  /** Removes a file that does not belong to a loaded segment. */
  deleteFile(path: string, reason: ErasureReason | 'disk-move'): void {
    this.#note(path, reason)
    this.#ports.fs.removeFile(path)
  }

  /** Shortens a file that does not belong to a loaded segment, without a sync. */
  truncateFile(file: File, sizeBytes: number, reason: ErasureReason | 'disk-move'): void {
    this.#note(file.path, reason)
    file.truncateSync(sizeBytes)
  }

  /**
   * Renames the directory of a closed log to `<topic>-<partition>.<ID>-delete` and returns the new path. Pass it to
   * `DelayedRemovals.directory`. Otherwise the next startup removes it.
   */
  markDirectoryDeleted(path: string, reason: ReplicaDeletionReason): string {
    const { fs, random } = this.#ports
    const start = path.lastIndexOf('/') + 1
    const [, topic, partition] = /^(.*)(-\d+)(\.[0-9a-f]{32}-[a-z]+)?$/.exec(path.slice(start)) ?? []
    assert(topic !== undefined, 'only the directory of a log is deleted', { path })
    const tail = `${partition}.${Buffer.from(random.bytes(16)).toString('hex')}-delete`
    const marked = `${path.slice(0, start)}${topic.slice(0, NAME_BYTES_MAX - tail.length)}${tail}`
    this.#note(path, reason)
    fs.rename(path, marked)
    return marked
  }

  #deleteSegment(segment: Segment, reason: string, removeLogFile: (path: string) => void): void {
    for (const path of this.#markFiles(segment, ['.log'], reason)) removeLogFile(path)
    for (const path of this.#markFiles(segment, INDEX_SUFFIXES, reason)) this.#ports.fs.removeFile(path)
  }

  #truncateSegment({ logPath, sizeBytes }: Segment, position: number, reason: string): void {
    if (position !== sizeBytes) this.#note(logPath, reason)
    const file = this.#ports.files.file(logPath)
    file.truncateSync(position)
    file.syncSync()
  }

  #markFiles(segment: Segment, suffixes: readonly SegmentSuffix[], reason: string): string[] {
    const { fs, files } = this.#ports
    segment.releaseIndexMemory()
    // A file that has disappeared can still be open. A new segment with its name must not write to that descriptor.
    for (const suffix of suffixes) files.forget(segment.path(suffix))
    const paths = suffixes.map((suffix) => segment.path(suffix)).filter((path) => fs.exists(path))
    return paths.map((path) => {
      if (path === segment.logPath) this.#note(path, reason)
      // An earlier segment with this base offset may still await its removal.
      fs.rename(path, `${path}.deleted`, 'replace')
      return `${path}.deleted`
    })
  }

  /** Returns null if no committed record is dropped. Unreadable bytes count as committed. */
  #firstKept({ segments, startOffset, committedEndOffset }: DroppedRecords): FirstKept | null {
    if (startOffset >= committedEndOffset) return null
    for (const [index, segment] of segments.entries()) {
      if (segment.sizeBytes === 0 || (segments[index + 1]?.baseOffset ?? Infinity) <= startOffset) continue
      let offset = segment.baseOffset
      const range = { start: segment.indexes.offsets.positionFor(startOffset - 1), end: segment.sizeBytes }
      const { position } = walkBatches(this.#ports.files.file(segment.logPath), range, (batch) => {
        const isKept = batch.lastOffset >= startOffset
        offset = isKept ? batch.baseOffset : batch.lastOffset + 1
        return isKept ? 'stop' : null
      })
      if (position < segment.sizeBytes) return offset < committedEndOffset ? { segment, position, offset } : null
    }
    return null
  }

  #note(path: string, reason: string): void {
    this.#ports.logger.debug({ path, reason }, `Deleting data of ${path} (${reason})`)
  }
}

/** Removes a file or directory that the gate has marked as deleted. */
export function eraseMarked(fs: FileSystem, path: string): void {
  assert(MARKED.test(path), 'only what the deletion gate has marked is erased', { path })
  if (path.endsWith('.deleted')) fs.removeFile(path)
  else fs.removeDirectory(path)
}

/** Like `eraseMarked`, without blocking the event loop. Also accepts a file in a marked directory. */
export function eraseMarkedInBackground(fs: FileSystem, path: string): Promise<void> {
  assert(MARKED.test(path), 'only what the deletion gate has marked is erased', { path })
  return fs.removeInBackground(path)
}
