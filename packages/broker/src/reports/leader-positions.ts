/** Asks the partition leaders what follows the committed offsets of groups. */
import { topicPartitionName } from '@kavka/protocol'
import type { LeaderPosition, NodeId, PartitionReader, PositionQuery, PositionsReport } from '@kavka/protocol'
import type { BrokerServices } from '../handlers/services.ts'
import { settledWithin } from './settled-within.ts'

export interface LeaderPositionsDependencies extends Pick<BrokerServices, 'scheduler' | 'image'> {
  /** Null if the leader does not respond. */
  positionsAt(leader: NodeId, queries: readonly PositionQuery[]): Promise<PositionsReport | null>
}

/** Whether a request waits for the measurement. */
export type Urgency = 'request' | 'background'

export interface LeaderResult {
  readonly position: LeaderPosition
  readonly throttled: PositionsReport['throttled']
  readonly readers: readonly PartitionReader[]
}

/** The timeout for each round of requests. An unresponsive broker must not delay a metrics scrape. */
export const TIMEOUT_MS = { request: 500, background: 2_000 } as const
/** A report is encoded and decoded in one event-loop tick each. */
const QUERIES_PER_REQUEST = 2_000
/** The leader's work, relative to the measurement of one partition. */
const COST = { read: 10, reader: 0.25 } as const
const NO_READERS: readonly PartitionReader[] = []

export class LeaderPositions {
  readonly #deps: LeaderPositionsDependencies
  /** The leaders with a background request that has timed out and is still in flight. Later batches skip them. */
  readonly #overdue = new Set<NodeId>()

  constructor(deps: LeaderPositionsDependencies) {
    this.#deps = deps
  }

  /** `results` has one entry per query, which is null if no leader has reported in time. */
  async of(
    queries: readonly PositionQuery[],
    urgency: Urgency,
  ): Promise<{ readonly results: readonly (LeaderResult | null)[]; readonly cost: number }> {
    const results = queries.map((): LeaderResult | null => null)
    const pending = this.#byLeader(queries)
    if (urgency === 'background') for (const leader of this.#overdue) pending.delete(leader)
    let cost = 0
    const requests = Array.from(pending, async ([leader, all]) => {
      for (let first = 0; first < all.length; first += QUERIES_PER_REQUEST) {
        const indexes = all.slice(first, first + QUERIES_PER_REQUEST)
        const report = await this.#deps.positionsAt(
          leader,
          indexes.map((index) => queries[index]!),
        )
        if (report === null) break
        const readersOf = new Map(report.readers)
        cost += report.reads * COST.read
        for (const readers of readersOf.values()) cost += readers.length * COST.reader
        report.positions.forEach((position, at) => {
          const { 0: topic, 1: partition } = queries[indexes[at]!]!
          const readers = readersOf.size === 0 ? undefined : readersOf.get(topicPartitionName({ topic, partition }))
          results[indexes[at]!] = position && { position, throttled: report.throttled, readers: readers ?? NO_READERS }
        })
      }
      pending.delete(leader)
      this.#overdue.delete(leader)
    })
    await settledWithin(this.#deps.scheduler, TIMEOUT_MS[urgency], requests)
    if (urgency === 'background') for (const leader of pending.keys()) this.#overdue.add(leader)
    return { results, cost }
  }

  /** Returns the indexes of the queries. */
  #byLeader(queries: readonly PositionQuery[]): Map<NodeId, number[]> {
    const { byName } = this.#deps.image().topics
    const byLeader = new Map<NodeId, number[]>()
    queries.forEach(({ 0: topic, 1: partition }, index) => {
      const leader = byName.get(topic)?.partitions[partition]?.leader ?? null
      if (leader === null) return
      byLeader.getOrInsert(leader, []).push(index)
    })
    return byLeader
  }
}
