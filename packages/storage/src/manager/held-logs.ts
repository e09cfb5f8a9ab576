/**
 * The open logs of a node, by partition. Startup can find several logs for one partition. The logs have different topic
 * IDs if the topic was recreated while a disk was missing, or before a deletion was durable. They have the same topic
 * ID if the replica was recreated or copied. Only the metadata can decide which log is the right one. Until the
 * metadata arrives, the first log represents the partition.
 */
import { ZERO_UUID } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { DiskLog } from '../log/disk-log.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'

export interface HeldLog {
  readonly log: DiskLog
  readonly store: LogDirectoryStore
}

export class HeldLogs {
  /** The first log represents the partition. */
  readonly #byName = new Map<string, readonly HeldLog[]>()
  /** The partitions that have a log with this topic ID, or had one before it adopted another ID. */
  readonly #namesByTopic = new Map<Uuid, Set<string>>()
  /** Partitions that had several logs and for which none has been selected yet. */
  readonly #contested = new Set<string>()

  get(name: string): HeldLog | undefined {
    return this.#byName.get(name)?.[0]
  }

  /** Yields the first log of each partition. If one is removed during the iteration, its successor is yielded too. */
  *named(): Iterable<HeldLog> {
    for (const [held] of this.#byName.values()) yield held!
  }

  all(): readonly HeldLog[] {
    return [...this.#byName.values()].flat()
  }

  ofTopic(topicId: Uuid): readonly HeldLog[] {
    const logs = [...(this.#namesByTopic.get(topicId) ?? [])].flatMap((name) => this.#byName.get(name) ?? [])
    return logs.filter(({ log }) => log.topicId === topicId)
  }

  /** Call it when a log of the partition gets this topic ID. */
  index(name: string, topicId: Uuid): void {
    this.#namesByTopic.getOrInsertComputed(topicId, () => new Set()).add(name)
  }

  add(name: string, held: HeldLog): void {
    this.index(name, held.log.topicId)
    const others = this.#byName.get(name) ?? []
    if (others.length > 0) this.#contested.add(name)
    this.#byName.set(name, [...others, held])
  }

  /** Replaces the entry of the same log. */
  replace(name: string, held: HeldLog, previous = held.log): void {
    this.#byName.set(
      name,
      this.#byName.get(name)!.map((other) => (other.log === previous ? held : other)),
    )
  }

  remove(name: string, held: HeldLog): void {
    const left = this.#byName.get(name)?.filter((other) => other !== held) ?? []
    this.#byName.delete(name)
    if (left.length > 0) this.#byName.set(name, left)
    const { topicId } = held.log
    const names = this.#namesByTopic.get(topicId)
    if (!left.some(({ log }) => log.topicId === topicId)) names?.delete(name)
    if (names?.size === 0) this.#namesByTopic.delete(topicId)
  }

  /**
   * Selects the log that matches the topic ID and the `assigned` directory, and returns the logs to discard. Returns an
   * empty list if there is no conflict, and null if the choice is ambiguous. A replica that `isCatchingUp` continues
   * with its most complete log, because a failed disk can return before the log that replaces it has caught up.
   */
  settle(name: string, topicId: Uuid, assigned: Uuid | null, isCatchingUp = false): readonly HeldLog[] | null {
    if (!this.#contested.has(name)) return []
    const duplicates = this.#byName.get(name) ?? []
    const ofTopic = duplicates.filter(({ log }) => log.topicId === topicId && topicId !== ZERO_UUID)
    const chosen =
      ofTopic.length > 1 ? ofTopic.find(({ store }) => store.directory.directoryId === assigned) : ofTopic[0]
    if (chosen === undefined && ofTopic.length > 1) return null
    this.#contested.delete(name)
    const best = chosen !== undefined && isCatchingUp ? ofTopic.reduce(moreComplete, chosen) : chosen
    const taken = best ?? duplicates.find(({ log }) => log.topicId === ZERO_UUID)
    return duplicates.filter((held) => held !== taken)
  }
}

function moreComplete(best: HeldLog, other: HeldLog): HeldLog {
  const { log, store } = other
  if (log.corruption !== null || store.directory.state === 'offline' || log.logEndOffset === 0) return best
  const lead = (log.latestEpoch ?? -1) - (best.log.latestEpoch ?? -1) || log.logEndOffset - best.log.logEndOffset
  return lead > 0 ? other : best
}
