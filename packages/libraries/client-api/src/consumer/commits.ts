/** Commits the offsets of handled records. */
import { BrokerError, REBALANCE_CODES } from '@kavka/client'
import type { Consumer, OffsetToCommit } from '@kavka/client'
import type { Emitter } from '../base/emitter.ts'
import type { TopicOffsets } from '../types/producer.ts'
import { keyOf } from './controls.ts'
import { EVENTS } from './events.ts'
import type { OwnedPartition } from './owned-partition.ts'
import type { RunSettings } from './settings.ts'

export class Commits {
  readonly #core: Consumer
  readonly #owned: ReadonlyMap<string, OwnedPartition>
  readonly #emitter: Emitter
  readonly #settings: RunSettings
  #resolvedCount = 0
  #lastMs: number
  #sent: Promise<unknown> = Promise.resolve()
  #queued: Promise<void> | null = null

  constructor(core: Consumer, owned: ReadonlyMap<string, OwnedPartition>, emitter: Emitter, settings: RunSettings) {
    this.#core = core
    this.#owned = owned
    this.#emitter = emitter
    this.#settings = settings
    this.#lastMs = core.client.scheduler.monotonicMs()
  }

  resolve(one: OwnedPartition, next: number): void {
    this.#resolvedCount += Math.max(0, next - (one.next ?? next))
    one.next = next
    one.soughtOffset = null
  }

  get isDue(): boolean {
    const { commitThreshold, commitIntervalMs } = this.#settings
    if (this.#resolvedCount >= commitThreshold) return true
    return commitIntervalMs < Infinity && this.#core.client.scheduler.monotonicMs() - this.#lastMs >= commitIntervalMs
  }

  get uncommitted(): OffsetToCommit[] {
    return [...this.#owned.values()].flatMap(({ partition, next, committed }) =>
      next === null || next === committed ? [] : [{ ...partition, offset: next }],
    )
  }

  /**
   * Commits all resolved offsets. The calls of one event-loop tick, or during one request, share the next request.
   * Offsets that a rebalance rejects stay uncommitted.
   */
  flush(): Promise<void> {
    this.#queued ??= this.#sent.then(async () => {
      await new Promise<void>((resolve) => this.#core.client.scheduler.soon(resolve))
      this.#queued = null
      try {
        await this.commit(this.uncommitted, { isAutomatic: true })
      } catch (error) {
        if (!(error instanceof BrokerError && REBALANCE_CODES.includes(error.code))) throw error
      }
    })
    this.#sent = this.#queued.catch(() => {})
    return this.#queued
  }

  async commit(offsets: readonly OffsetToCommit[], { isAutomatic = false } = {}): Promise<void> {
    this.#resolvedCount = 0
    this.#lastMs = this.#core.client.scheduler.monotonicMs()
    if (offsets.length === 0) return
    const owned = offsets.map((one) => this.#owned.get(keyOf(one)))
    const withEpochs = offsets.map((one) => ({ ...one, leaderEpoch: this.#core.leaderEpochOf(one) }))
    await this.#core.commit(withEpochs, { ignoresGoneTopics: isAutomatic, waitsForJoin: true })
    for (const [index, one] of owned.entries()) {
      if (one === undefined) continue
      const { offset } = offsets[index]!
      // An automatic commit must not undo an explicit commit that is ahead of the handler.
      one.committed = isAutomatic ? offset : Math.min(offset, one.next ?? offset)
    }
    if (!this.#emitter.has(EVENTS.COMMIT_OFFSETS)) return
    const { groupId, memberId, generation } = this.#core.groupMetadata
    const topics = topicOffsetsOf(offsets)
    this.#emitter.emit(EVENTS.COMMIT_OFFSETS, { groupId, memberId, groupGenerationId: generation, topics })
  }
}

export function topicOffsetsOf(offsets: readonly OffsetToCommit[]): TopicOffsets[] {
  return Array.from(
    Map.groupBy(offsets, ({ topic }) => topic),
    ([topic, ofTopic]) => ({
      topic,
      partitions: ofTopic.map(({ partition, offset, metadata }) => ({
        partition,
        offset: String(offset),
        ...(metadata ? { metadata } : {}),
      })),
    }),
  )
}
