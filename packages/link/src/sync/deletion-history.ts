/** Remembers the offsets that a link has deleted, because it cannot tell a deletion in the source from a loss. */
import type { LedgerValues } from '@kavka/controller'
import { expiryTimeMs } from '@kavka/kernel'
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import { chunksOf } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { Ledger } from './ledger.ts'

interface GroupOffsets {
  readonly groupId: string
  readonly offsets: readonly TopicPartition[]
}

type Entry = LedgerValues['deletion']

/** By default, the offsets of a group that has not run for this long expire anyway. */
const KEPT_MS = 7 * 24 * 3_600_000
const ENTRIES_MAX = 1_000
const PARTITIONS_PER_ENTRY = 500

export class DeletionHistory {
  readonly #ports: LinkPorts
  readonly #ledger: Ledger<'deletion'>

  constructor(ports: LinkPorts, link: LinkRecord) {
    this.#ports = ports
    this.#ledger = new Ledger(ports, link, 'deletion')
  }

  /** Returns the groups that have lost offsets in these topics, the latest first. */
  groupsOf(topics: ReadonlySet<string>): string[] {
    return [...new Set(this.#latestFirst.filter(({ topic }) => topics.has(topic)).map(({ groupId }) => groupId))]
  }

  /** Call it before the deletion. */
  note({ groupId, offsets }: GroupOffsets): Promise<void> {
    const timeMs = Math.floor(this.#ports.calendar.wallMs())
    const entries = [...new Set(offsets.map(({ topic }) => topic))].flatMap((topic) =>
      Array.from(chunksOf(partitionsIn(offsets, topic), PARTITIONS_PER_ENTRY), (partitions) => ({
        groupId,
        topic,
        partitions,
        timeMs,
      })),
    )
    return this.#ledger.add(entries)
  }

  /** Drops old and repeated entries, and those whose partitions all have offsets in the source again. */
  prune(sourceGroups: readonly GroupOffsets[]): Promise<void> {
    const oldestMs = expiryTimeMs(this.#ports.calendar) - KEPT_MS
    const current = new Map(sourceGroups.map(({ groupId, offsets }) => [groupId, offsets]))
    const kept = new Map<string, Entry>()
    for (const entry of this.#latestFirst) {
      const { groupId, topic, partitions } = entry
      const key = `${topic} ${partitions.join()} ${groupId}`
      const committed = new Set(partitionsIn(current.get(groupId) ?? [], topic))
      const hasOffsets = partitions.every((partition) => committed.has(partition))
      if (!hasOffsets && entry.timeMs >= oldestMs && !kept.has(key) && kept.size < ENTRIES_MAX) kept.set(key, entry)
    }
    return this.#ledger.set([...kept.values()])
  }

  get #latestFirst(): Entry[] {
    return this.#ledger.entries.toSorted((one, other) => other.timeMs - one.timeMs)
  }
}

function partitionsIn(offsets: readonly TopicPartition[], topic: string): number[] {
  return offsets.filter((one) => one.topic === topic).map(({ partition }) => partition)
}
