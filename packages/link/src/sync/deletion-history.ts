/** Remembers the offsets that a link has deleted, because it cannot tell a deletion in the source from a loss. */
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { Ledger } from './ledger.ts'

interface GroupOffsets {
  readonly groupId: string
  readonly offsets: readonly TopicPartition[]
}

interface Entry {
  readonly groupId: string
  readonly topic: string
  readonly timeMs: number
}

/** By default, the offsets of a group that has not run for this long expire anyway. */
const KEPT_MS = 7 * 24 * 3_600_000
const ENTRIES_MAX = 1_000

export class DeletionHistory {
  readonly #ports: LinkPorts
  readonly #ledger: Ledger<Entry>

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#ports = ports
    this.#ledger = new Ledger(ports, link, 'deleted-offsets')
  }

  /** Returns the groups that have lost offsets in these topics, the latest first. */
  groupsOf(topics: ReadonlySet<string>): string[] {
    return [...new Set(this.#latestFirst.filter(({ topic }) => topics.has(topic)).map(({ groupId }) => groupId))]
  }

  /** Call it before the deletion. */
  note({ groupId, offsets }: GroupOffsets): Promise<void> {
    const timeMs = Math.floor(this.#ports.calendar.wallMs())
    const topics = new Set(offsets.map(({ topic }) => topic))
    return this.#ledger.add(Array.from(topics, (topic) => ({ groupId, topic, timeMs })))
  }

  /** Drops old and repeated entries, and those of groups that have offsets in the source again. */
  prune(sourceGroups: readonly GroupOffsets[]): Promise<void> {
    const oldestMs = this.#ports.calendar.wallMs() - KEPT_MS
    const current = new Map(sourceGroups.map(({ groupId, offsets }) => [groupId, offsets]))
    const kept = new Map<string, Entry>()
    for (const entry of this.#latestFirst) {
      const key = `${entry.topic} ${entry.groupId}`
      const hasOffsets = current.get(entry.groupId)?.some(({ topic }) => topic === entry.topic) === true
      if (!hasOffsets && entry.timeMs >= oldestMs && !kept.has(key) && kept.size < ENTRIES_MAX) kept.set(key, entry)
    }
    return this.#ledger.set([...kept.values()])
  }

  get #latestFirst(): Entry[] {
    return this.#ledger.entries.toSorted((one, other) => other.timeMs - one.timeMs)
  }
}
