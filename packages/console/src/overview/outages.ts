/** Records the periods in which partitions could not be written. Each partition is charged only with its own period. */
import type { PartitionCounts } from './partition-events.ts'

export type OutageCause =
  /** The broker was fenced. */
  | { readonly kind: 'failed'; readonly nodeId: number }
  /** The broker did not respond to this node, but it was not fenced. */
  | { readonly kind: 'unreachable'; readonly nodeId: number }
  /** This node reached no other broker, so it does not know the state of the cluster. */
  | { readonly kind: 'cut-off'; readonly nodeId: null }
  /** The partitions were offline or under min ISR for another reason. */
  | { readonly kind: 'other'; readonly nodeId: null }

export interface Blocked {
  readonly topic: string
  readonly partition: number
  readonly cause: OutageCause
  readonly sinceMs: number
}

export interface RecordedOutage {
  readonly startMs: number
  endMs: number | null
  cause: OutageCause
  readonly topics: PartitionCounts
}

/** Partitions with the same cause share an outage if their periods start and end within this time. */
const TOGETHER_MS = 1_000

export class Outages {
  /** Oldest first. */
  ended: readonly RecordedOutage[] = []
  readonly #ongoing = new Set<RecordedOutage>()
  /** The outage of each blocked partition. */
  readonly #blocked = new Map<string, { readonly topic: string; readonly outage: RecordedOutage }>()
  /** The latest ended part of an outage, and the time at which its first partition recovered. */
  readonly #recovered = new WeakMap<RecordedOutage, { readonly part: RecordedOutage; readonly firstMs: number }>()

  get all(): readonly RecordedOutage[] {
    return [...this.ended, ...this.#ongoing]
  }

  get isOngoing(): boolean {
    return this.#ongoing.size > 0
  }

  /** A partition that is already blocked keeps its outage. */
  block(partitions: readonly Blocked[]): void {
    for (const { topic, partition, cause, sinceMs } of partitions) {
      const key = `${topic}-${partition}`
      if (this.#blocked.has(key)) continue
      const outage = this.#outageOf(cause, sinceMs)
      count(outage.topics, topic, 1)
      this.#blocked.set(key, { topic, outage })
    }
  }

  /** Ends the outage of every partition that is not among `partitions`. */
  update(partitions: readonly Blocked[], nowMs: number): void {
    const keys = new Set(partitions.map(({ topic, partition }) => `${topic}-${partition}`))
    for (const [key, { topic, outage }] of this.#blocked) {
      if (keys.has(key)) continue
      this.#blocked.delete(key)
      count(outage.topics, topic, -1)
      if (outage.topics.size === 0) this.#ongoing.delete(outage)
      count(this.#endedPartOf(outage, nowMs).topics, topic, 1)
    }
    this.block(partitions)
  }

  /** Corrects the cause of ongoing outages when later evidence shows it. */
  reattribute(isWrong: (cause: OutageCause) => boolean, cause: OutageCause): void {
    // The loop adds outages to the set again, and would never end if it iterated over the set itself.
    for (const outage of [...this.#ongoing].filter((one) => isWrong(one.cause))) {
      this.#ongoing.delete(outage)
      const same = this.#find(cause, outage.startMs)
      outage.cause = cause
      if (same === undefined) this.#ongoing.add(outage)
      else this.#merge(outage, same)
    }
  }

  #merge(source: RecordedOutage, outage: RecordedOutage): void {
    for (const [topic, partitions] of source.topics) count(outage.topics, topic, partitions)
    for (const [key, { topic, outage: old }] of this.#blocked)
      if (old === source) this.#blocked.set(key, { topic, outage })
  }

  #find({ kind, nodeId }: OutageCause, startMs: number): RecordedOutage | undefined {
    for (const one of this.#ongoing)
      if (one.cause.kind === kind && one.cause.nodeId === nodeId && Math.abs(one.startMs - startMs) <= TOGETHER_MS)
        return one
    return undefined
  }

  #outageOf(cause: OutageCause, startMs: number): RecordedOutage {
    const outage = this.#find(cause, startMs) ?? { startMs, endMs: null, cause, topics: new Map() }
    this.#ongoing.add(outage)
    return outage
  }

  #endedPartOf(outage: RecordedOutage, nowMs: number): RecordedOutage {
    const known = this.#recovered.get(outage)
    if (known !== undefined && nowMs - known.firstMs <= TOGETHER_MS) return Object.assign(known.part, { endMs: nowMs })
    const part = { ...outage, endMs: nowMs, topics: new Map() }
    this.#recovered.set(outage, { part, firstMs: nowMs })
    this.ended = [...this.ended, part]
    return part
  }
}

function count(topics: PartitionCounts, topic: string, change: number): void {
  const partitions = (topics.get(topic) ?? 0) + change
  if (partitions === 0) topics.delete(topic)
  else topics.set(topic, partitions)
}
