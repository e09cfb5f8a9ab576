/** The segment files whose entries a recovery would find in the journal. */
import { assert, pushAll } from '@kavka/kernel'
import { offsetFileName } from '../../files/log-directory-names.ts'
import type { Segment } from '../segment/segment.ts'
import { encodeAddress, logKey } from './journal-frame.ts'
import type { LogAddress } from '../sync/writer-journal.ts'

export interface JournaledSegment {
  /** A file gets a new ID after a revocation, so only its earlier entries are revoked. */
  readonly id: number
  readonly address: Buffer
  readonly baseOffset: number
  readonly source: Segment
  path: string
  /** The last frame with an entry for it, or -1. */
  lastFrame: number
  /** The bytes that it has journaled since a flush last synced it. */
  unflushedBytes: number
}

export class JournaledSegments {
  /** The unrevoked segments. `#byLog` groups the same segments by `logKey`, and has no empty list. */
  readonly #bySource = new Map<Segment, JournaledSegment>()
  readonly #byLog = new Map<string, JournaledSegment[]>()
  /** A revoked segment stays here, and in the replay checkpoint, until a recovery would no longer read its entries. */
  #revoked: JournaledSegment[] = []
  #nextId = 0

  get all(): JournaledSegment[] {
    return [...this.#bySource.values()]
  }

  get revokedIds(): number[] {
    return this.#revoked.map(({ id }) => id)
  }

  obtain(log: LogAddress, source: Segment): JournaledSegment {
    const known = this.#bySource.get(source)
    if (known !== undefined) return known
    const { baseOffset, logPath: path } = source
    const added = {
      id: this.#nextId++,
      address: encodeAddress(log, baseOffset),
      baseOffset,
      source,
      path,
      lastFrame: -1,
      unflushedBytes: 0,
    }
    this.#bySource.set(source, added)
    this.#byLog.set(logKey(log), [...this.find(log), added])
    return added
  }

  find(log: LogAddress): readonly JournaledSegment[] {
    return this.#byLog.get(logKey(log)) ?? []
  }

  revoke(log: LogAddress, segments: readonly JournaledSegment[]): void {
    for (const { source } of segments) assert(this.#bySource.delete(source), 'a segment is revoked once')
    this.#dropForgotten(logKey(log))
    pushAll(this.#revoked, segments)
  }

  renamed(log: LogAddress, directory: string): void {
    for (const segment of this.find(log)) segment.path = `${directory}/${offsetFileName(segment.baseOffset, '.log')}`
  }

  /** Call this when `firstFrame` is durable in the replay checkpoint. */
  forgetBelow(firstFrame: number): void {
    const isReplayed = ({ lastFrame }: JournaledSegment): boolean => lastFrame >= firstFrame
    this.#revoked = this.#revoked.filter(isReplayed)
    for (const [source, segment] of this.#bySource) if (!isReplayed(segment)) this.#bySource.delete(source)
    for (const key of this.#byLog.keys()) this.#dropForgotten(key)
  }

  #dropForgotten(key: string): void {
    const kept = this.#byLog.get(key)!.filter((segment) => this.#bySource.get(segment.source) === segment)
    if (kept.length > 0) this.#byLog.set(key, kept)
    else this.#byLog.delete(key)
  }
}
