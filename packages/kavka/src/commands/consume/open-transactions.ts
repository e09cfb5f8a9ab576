/** Tells the user when an open transaction hides records from `kavka consume`. */
import type { Consumer } from '@kavka/client'
import { enumerated } from '@kavka/operations'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { heldBackPartitions } from '@kavka/records'
import type { HeldBack } from '@kavka/records'
import { warnOnce } from '../../session/warn-once.ts'

/** A consumer that follows a topic sees short transactions all the time. */
const LASTING_MS = 5_000
const ONE_ATTEMPT = { timeoutMs: 2_000, isOnce: true }

export class OpenTransactions {
  readonly #consumer: Consumer
  readonly #partitions: readonly TopicPartition[]
  #checkedMs = -Infinity
  /** The last stable offsets (LSO) that held records back at the previous check, and those that were reported. */
  #seen = new Set<string>()
  #reported = new Set<string>()

  constructor(consumer: Consumer, partitions: readonly TopicPartition[]) {
    this.#consumer = consumer
    this.#partitions = consumer.config.isolationLevel === 'read_committed' ? partitions : []
  }

  /** Call this while no records arrive. */
  async reportLasting(): Promise<void> {
    const nowMs = this.#consumer.client.scheduler.monotonicMs()
    if (nowMs - this.#checkedMs < LASTING_MS) return
    this.#checkedMs = nowMs
    const held = await this.#heldBack()
    const lasting = held.filter((one) => this.#seen.has(nameOf(one)))
    report(lasting.filter((one) => !this.#reported.has(nameOf(one))))
    this.#seen = new Set(held.map(nameOf))
    this.#reported = new Set(lasting.map(nameOf))
  }

  /** Reports the transactions at which the reading has stopped. */
  async reportAt(ends: ReadonlyMap<string, number>): Promise<void> {
    report((await this.#heldBack()).filter((one) => ends.get(topicPartitionName(one)) === one.lastStableOffset))
  }

  async #heldBack(): Promise<readonly HeldBack[]> {
    return this.#partitions.length === 0 ? [] : heldBackPartitions(this.#consumer.client, this.#partitions, ONE_ATTEMPT)
  }
}

function nameOf(held: HeldBack): string {
  return `${topicPartitionName(held)} from offset ${held.lastStableOffset}`
}

function report(held: readonly HeldBack[]): void {
  if (held.length === 0) return
  const count = held.reduce((sum, { records }) => sum + records, 0)
  warnOnce(
    `open transactions hold back up to ${count} ${count === 1 ? 'record' : 'records'} in ${enumerated(held.map(nameOf))}. Run \`kavka txn list\` to find them, or add --read-uncommitted`,
  )
}
