/** The segment files whose entries a recovery would find in the journal. */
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
}

export class JournaledSegments {
  /** The segments by `logKey`. A log stays here until it leaves, because free files can still hold its records. */
  readonly #byLog = new Map<string, JournaledSegment[]>()
  readonly #bySource = new Map<Segment, JournaledSegment>()
  readonly #departed = new Set<string>()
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
    }
    this.#bySource.set(source, added)
    this.#byLog.set(logKey(log), [...this.find(log), added])
    this.#departed.delete(logKey(log))
    return added
  }

  find(log: LogAddress): readonly JournaledSegment[] {
    return this.#byLog.get(logKey(log)) ?? []
  }

  revoke(log: LogAddress, segments: readonly JournaledSegment[]): void {
    for (const { source } of segments) this.#bySource.delete(source)
    this.#byLog.set(
      logKey(log),
      this.find(log).filter((segment) => !segments.includes(segment)),
    )
    this.#revoked.push(...segments)
  }

  renamed(log: LogAddress, directory: string): void {
    for (const segment of this.find(log)) segment.path = `${directory}/${offsetFileName(segment.baseOffset, '.log')}`
  }

  /** Returns false if the log has never used the journal. */
  departed(log: LogAddress): boolean {
    const wasJournaled = this.#byLog.has(logKey(log))
    if (wasJournaled) this.#departed.add(logKey(log))
    return wasJournaled
  }

  /** Call this when `firstFrame` is durable in the replay checkpoint. */
  forgetBelow(firstFrame: number): void {
    const isReplayed = ({ lastFrame }: JournaledSegment): boolean => lastFrame >= firstFrame
    this.#revoked = this.#revoked.filter(isReplayed)
    for (const [source, segment] of this.#bySource) if (!isReplayed(segment)) this.#bySource.delete(source)
    for (const [key, segments] of this.#byLog) {
      if (!segments.some(isReplayed) && this.#departed.delete(key)) this.#byLog.delete(key)
      else if (!segments.every(isReplayed)) this.#byLog.set(key, segments.filter(isReplayed))
    }
  }
}
