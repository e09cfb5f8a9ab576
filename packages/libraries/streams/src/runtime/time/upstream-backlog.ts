import type { TopicPartition } from '@kavka/protocol'
import type { TimePlan } from '../../time/time-plan.ts'
import type { Lookups } from '../base/lookups.ts'

interface PartitionEnd extends TopicPartition {
  readonly end: number
}

/** Follows the input that exists at the first call on its way to a repartition topic. */
export class UpstreamBacklog {
  readonly #plan: TimePlan
  readonly #lookups: Lookups
  /** By topic. The ends are read once, so that new input does not prolong the wait. */
  readonly #ends = new Map<string, readonly PartitionEnd[]>()

  constructor(plan: TimePlan, lookups: Lookups) {
    this.#plan = plan
    this.#lookups = lookups
  }

  /** Whether the upstream tasks have written all of that input to the topic. */
  async isWritten(topic: string): Promise<boolean> {
    for (const input of this.#plan.upstream.get(topic)?.keys() ?? [])
      if (!(await this.#isProcessed(input))) return false
    return true
  }

  async #isProcessed(topic: string): Promise<boolean> {
    if (!(await this.isWritten(topic))) return false
    const ends = this.#ends.get(topic) ?? (await this.#endsOf(topic))
    this.#ends.set(topic, ends)
    const committed = new Map((await this.#lookups.lastCommitted(ends)).map((one) => [one.partition, one.offset]))
    for (const one of ends)
      if ((committed.get(one.partition) ?? (await this.#lookups.start(one))) < one.end) return false
    return true
  }

  async #endsOf(topic: string): Promise<PartitionEnd[]> {
    const [view] = await this.#lookups.topics([topic])
    const partitions = view!.partitions.map(({ partition }) => ({ topic, partition }))
    const ends = await this.#lookups.ends(partitions)
    return partitions.map(({ partition }, index) => ({ topic, partition, end: ends[index]! }))
  }
}
