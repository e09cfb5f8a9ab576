/** Waits for results in a test cluster whose nodes may fail or stop in the meantime. */
import { sleep, systemScheduler } from '@kavka/kernel'
import type { NodeId, TopicPartition } from '@kavka/protocol'
import { isResponsive } from './cluster-view.ts'
import type { ClusterView } from './cluster-view.ts'
import type { Member } from './member.ts'
import type { TestClock } from './test-clock.ts'
import { until } from './until.ts'
import type { WaitOptions } from './until.ts'

/**
 * While waiting for a failover, a call alternates between waiting in real time and skipping the clock forward. These
 * constants set the length of each wait and of each skip.
 */
const SKIP_AFTER_MS = 2
const SKIP_MS = 250
/** Limits the skipped time, because no broker is ever fenced without a controller majority. */
const SKIPPED_MS_MAX = 30_000

export interface ClusterWaitsDeps {
  readonly clock: TestClock
  /** Resolves when the nodes are idle. */
  settled(): Promise<void>
  isStopped(): boolean
}

export class ClusterWaits {
  readonly #view: ClusterView
  readonly #deps: ClusterWaitsDeps

  constructor(view: ClusterView, deps: ClusterWaitsDeps) {
    this.#view = view
    this.#deps = deps
  }

  /** Like `until`, but rejects as soon as the cluster stops. */
  until<T>(what: string, look: () => T | null | Promise<T | null>, options?: WaitOptions): Promise<T> {
    return until(
      what,
      () => {
        if (this.#deps.isStopped()) throw new Error(`kavka/testing: the cluster was stopped while waiting for ${what}`)
        return look()
      },
      options,
    )
  }

  /** Resolves with null if `isAbandoned` becomes true or the timeout expires first. */
  async unless<Result>(isAbandoned: () => boolean, answer: Promise<Result>): Promise<Result | null> {
    const looking = { isOver: false }
    const abandoned = this.until('a response', () => (looking.isOver || isAbandoned() ? true : null))
    try {
      return await Promise.race([
        answer,
        abandoned.then(
          () => null,
          () => null,
        ),
      ])
    } finally {
      looking.isOver = true
    }
  }

  /** Resolves with null once the leader changes, because a dead or isolated leader never responds. */
  unlessReplaced<Result>(
    leader: NodeId,
    { topic, partition }: TopicPartition,
    answer: Promise<Result>,
  ): Promise<Result | null> {
    return this.unless(() => (this.#view.leading(topic, partition)?.id ?? leader) !== leader, answer)
  }

  /**
   * An isolated or paused broker blocks writes until its session expires. While `work` waits for the session to expire,
   * this method fast-forwards the clock that drives heartbeats and elections. `cluster.clock`, which ages records and
   * groups, is not affected.
   */
  async skippingToFailover<Result>(work: Promise<Result>): Promise<Result> {
    const { clock, settled } = this.#deps
    const state = { isDone: false }
    const done = Promise.allSettled([work]).then(() => void (state.isDone = true))
    for (
      let skippedMs = 0;
      !state.isDone && skippedMs < SKIPPED_MS_MAX && this.#view.awaitsFencing();
      skippedMs += SKIP_MS
    ) {
      await Promise.race([done, sleep(systemScheduler, SKIP_AFTER_MS)])
      if (!state.isDone) await clock.advance(SKIP_MS, settled)
    }
    return work
  }

  /** Resolves when the other nodes know that this node leads no partition. */
  async failedOver(id: number): Promise<void> {
    // The other nodes may not know yet of a new topic that this node leads.
    const failed = [...this.#view.members.values()].find((member) => member.id === id)
    const offset = failed?.parts?.metadata.loader.publishedImage.offset ?? -1
    const isReplaced = ({ parts }: Member): boolean =>
      parts!.metadata.loader.publishedImage.offset >= offset &&
      [...parts!.metadata.loader.publishedImage.topics.byName.values()].every(({ partitions }) =>
        partitions.every(({ leader }) => leader !== id),
      )
    const others = [...this.#view.members.values()].filter((member) => member.id !== id)
    await this.skippingToFailover(
      this.until(`the failover of node ${id}`, () => others.filter(isResponsive).every(isReplaced) || null, {
        timeoutMs: SKIPPED_MS_MAX,
      }),
    )
  }
}
