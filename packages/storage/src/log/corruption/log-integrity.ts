/** Owns the knowledge that a log is corrupt, unreadable or incomplete. */
import type { Logger } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import { offsetFileName } from '../../files/log-directory-names.ts'
import type { OpenFiles } from '../../files/open-files.ts'
import type { LogCorruption } from '../../partition-log.ts'
import type { SegmentList } from '../segment/segment-list.ts'
import type { Segment } from '../segment/segment.ts'

/** The part of `LogState` that this class reads. */
export interface CheckedLog {
  readonly name: string
  readonly directory: string
  readonly ports: { readonly logger: Logger; readonly files: Pick<OpenFiles, 'unreadablePosition'> }
  readonly segments: SegmentList
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly replacedEndOffset: number
}

export interface CorruptPlace {
  readonly segment: Segment
  readonly position: number
  /** The first offset that cannot be served. */
  readonly offset: number
  readonly problem: string
  /** See `LogCorruption`. */
  readonly isUnreadable: boolean
}

/** Call it in the tick of the read that failed, while the file still knows its unreadable blocks. */
export function corruptPlace(
  place: Omit<CorruptPlace, 'isUnreadable'>,
  files: Pick<OpenFiles, 'unreadablePosition'>,
  block = files.unreadablePosition(place.segment.logPath),
): CorruptPlace {
  const problem = block === null ? place.problem : `the disk cannot read the block at byte ${block} (I/O error)`
  return { ...place, problem, isUnreadable: block !== null }
}

/** What loading a log has found. */
export interface FoundCorruption {
  readonly places: readonly CorruptPlace[]
  /**
   * The offset that the log once reached, if it now ends before that offset. It is the log end offset if an unknown
   * number of records may be missing.
   */
  readonly missingEndOffset: number | null
}

export const NO_CORRUPTION: FoundCorruption = { places: [], missingEndOffset: null }

export class LogIntegrity {
  readonly #log: CheckedLog
  /** The first corruption that was found in each segment. Null if there is none, as in almost every log. */
  #bySegment: Map<Segment, LogCorruption> | null = null
  #missingTail: { readonly endOffset: number; readonly corruption: LogCorruption } | null = null
  #incompleteReset: LogCorruption | null
  #corruption: LogCorruption | null = null
  #awaitsRecovery: boolean
  #listener: () => void = () => {}

  constructor(log: CheckedLog, { places, missingEndOffset }: FoundCorruption) {
    this.#log = log
    this.#awaitsRecovery = places.some(({ isUnreadable }) => isUnreadable)
    for (const place of places) this.#add(place, 'at-start')
    if (missingEndOffset !== null)
      this.#missingTail = { endOffset: missingEndOffset, corruption: this.#reportMissingTail(missingEndOffset) }
    this.#incompleteReset = this.#reportIncompleteReset()
    this.#update()
  }

  get corruption(): LogCorruption | null {
    return this.#corruption
  }

  /** See `PartitionLog`. */
  get awaitsRecovery(): boolean {
    return this.#awaitsRecovery
  }

  /** The log continues with what recovery could read. */
  abandonRecovery(): void {
    this.#awaitsRecovery = false
  }

  /** The error for a read that fails in this segment. Clients retry a storage error, because a read error can pass. */
  errorCodeOf(segment: Segment | null): number {
    const corruption = segment === null ? this.#corruption : this.#bySegment?.get(segment)
    return corruption?.isUnreadable === true ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.CORRUPT_MESSAGE
  }

  get corruptSegments(): Segment[] {
    return [...(this.#bySegment?.keys() ?? [])]
  }

  isCorrupt(segment: Segment): boolean {
    return this.#bySegment?.has(segment) === true
  }

  get missingEndOffset(): number | null {
    return this.#missingTail?.endOffset ?? null
  }

  /** Only recovery can find this corruption again, so the next startup must not trust the log. */
  get needsRecovery(): boolean {
    return this.#missingTail !== null || [...(this.#bySegment?.values() ?? [])].some(({ found }) => found !== 'by-read')
  }

  onCorrupt(listener: () => void): void {
    this.#listener = listener
  }

  /**
   * Records corruption found by a read and notifies the owner, which triggers a repair. Intact records are still
   * served. Returns a message with the file and position. A reader with its own descriptor passes the unreadable
   * `block`.
   */
  markCorrupt(segment: Segment, position: number, offset: number, problem: string, block?: number | null): string {
    const place = corruptPlace({ segment, position, offset, problem }, this.#log.ports.files, block)
    const message = messageOf(place)
    if (this.#add(place, 'by-read')) {
      this.#update()
      this.#listener()
    }
    return message
  }

  /** Forgets corruption that a repair, retention or a truncation has removed. */
  clearRemovedCorruption(): void {
    const { segments, replacedEndOffset, logEndOffset } = this.#log
    for (const [segment, { position }] of this.#bySegment ?? []) {
      // If a sealed segment lost its tail, the corrupt position is already beyond the segment's size. The size
      // therefore proves a truncation only if the segment has become the active segment.
      const isCut = segment === segments.active && segment.sizeBytes <= position
      if (isCut || !segments.has(segment)) this.#bySegment?.delete(segment)
    }
    if (replacedEndOffset <= logEndOffset) this.#incompleteReset = null
    this.#update()
  }

  /** The log continues from its end, either with the missing records or without them. */
  clearMissingTail(): void {
    this.#missingTail = null
    this.#update()
  }

  /** All records of the log have been removed. */
  emptied(): void {
    this.#bySegment = null
    this.#incompleteReset = null
    this.#awaitsRecovery = false
    this.clearMissingTail()
  }

  #update(): void {
    const first = this.#bySegment?.values().next().value
    this.#corruption = first ?? this.#incompleteReset ?? this.#missingTail?.corruption ?? null
  }

  /** Returns false if the segment is already known to be corrupt. */
  #add(place: CorruptPlace, found: LogCorruption['found']): boolean {
    const { segment, position, offset, isUnreadable } = place
    this.#bySegment ??= new Map()
    if (this.#bySegment.has(segment)) return false
    const message = messageOf(place)
    this.#bySegment.set(
      segment,
      this.#report({ found, path: segment.logPath, position, offset, message, isUnreadable }),
    )
    return true
  }

  #reportMissingTail(endOffset: number): LogCorruption {
    const { logEndOffset, segments, directory } = this.#log
    const { logPath: path, sizeBytes: position } = segments.active
    const next = `${directory}/${offsetFileName(logEndOffset, '.log')}`
    const suspects = next === path ? `${path} was emptied or removed` : `${path} is too short, or ${next} is missing`
    const evidence =
      endOffset > logEndOffset
        ? `but its checkpoints show that it had records up to offset ${endOffset - 1}: ${suspects}`
        : 'and may lack later records, because a block is unreadable or the journal could not be replayed into it'
    const message = `${directory} ends at offset ${logEndOffset}, ${evidence}`
    return this.#report({ found: 'missing-tail', path, position, offset: logEndOffset, message })
  }

  /**
   * Detects that a previous process crashed while emptying the log (see `LogTruncation`). The remaining records are
   * valid but incomplete.
   */
  #reportIncompleteReset(): LogCorruption | null {
    const { replacedEndOffset, logEndOffset, logStartOffset, segments, directory } = this.#log
    if (replacedEndOffset <= logEndOffset) return null
    const message = `${directory} ends at offset ${logEndOffset} and is incomplete: compaction removed records in favor of later ones up to offset ${replacedEndOffset}`
    return this.#report({
      found: 'by-read',
      path: segments.first.logPath,
      position: 0,
      offset: logStartOffset,
      message,
    })
  }

  #report(corruption: Omit<LogCorruption, 'offset'> & { readonly offset: number }): LogCorruption {
    const { path, position, offset, message } = corruption
    const { name: partition, ports } = this.#log
    ports.logger.error({ event: 'log-corrupt', partition, path, position, offset }, message)
    return { ...corruption, offset: offset as Offset }
  }
}

function messageOf({ segment, position, offset, problem, isUnreadable }: CorruptPlace): string {
  return `${segment.logPath} is ${isUnreadable ? 'unreadable' : 'corrupt'} at byte ${position} (offset ${offset}): ${problem}`
}
