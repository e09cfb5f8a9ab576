/**
 * Keeps an upper bound of the assigned IDs in the cluster metadata, where it outlives the schemas topic. Records in
 * other topics still carry those IDs, so a new schemas topic starts above the bound.
 */
import { isDeepStrictEqual } from 'node:util'
import { RejectionLog, success } from '@kavka/kernel'
import { SchemaIdGapCause } from '@kavka/protocol'
import { Mutex } from 'async-mutex'
import type { RegistryNode, RegistryOptions } from '../registry-node.ts'
import { unavailable } from './leader-client.ts'
import type { LeaderReply } from './leader-client.ts'
import type { LogFollower } from './log-follower.ts'

/** Only one registration in this many needs the controller. */
const BLOCK_SIZE = 1_000
const TIMEOUT_MS = 5_000
const RETRY_MS = 30_000

/** The topic assigns IDs above `floor`, and has none above `ceiling`, in any context. */
interface Range {
  readonly floor: number
  readonly ceiling: number
  readonly isRecorded: boolean
}

export class IdReservation {
  readonly #options: RegistryOptions
  readonly #node: RegistryNode
  readonly #follower: LogFollower
  readonly #failures: RejectionLog
  readonly #changes = new Mutex()
  #nextUpkeepMs = 0
  /** The metadata shows a change a moment after the controller has confirmed it. */
  #confirmed: { readonly topicId: string; readonly ceiling: number; readonly replaced: object } | null = null

  constructor(options: RegistryOptions, node: RegistryNode, follower: LogFollower) {
    this.#options = options
    this.#node = node
    this.#follower = follower
    this.#failures = new RejectionLog({ logger: node.logger, clock: node.scheduler }, 'warn')
  }

  floorOf(topicId: string): number {
    return this.#rangeOf(topicId).floor
  }

  /** Call this before every write, with its highest ID or 0. One change at a time keeps the ceiling rising. */
  cover(topicId: string, id: number): Promise<LeaderReply<void>> {
    if (this.#covers(topicId, id)) return Promise.resolve(success(undefined))
    return this.#changes.runExclusive(() => this.#raise(topicId, id))
  }

  /** Called periodically. It covers the IDs that an earlier release or another registry has assigned. */
  async keepCurrent(): Promise<void> {
    const topic = this.#node.topic()
    const nowMs = this.#node.scheduler.monotonicMs()
    if (topic?.leaderId !== this.#options.nodeId || nowMs < this.#nextUpkeepMs) return
    const highest = (): number => this.#follower.current.state.highestIdOfAllContexts()
    if (this.#follower.current.topicId === topic.id && this.#covers(topic.id, highest())) return
    this.#nextUpkeepMs = nowMs + RETRY_MS
    if (!(await this.#follower.catchUp()).ok || this.#follower.current.topicId !== topic.id) return
    const reserved = await this.cover(topic.id, highest())
    if (reserved.ok) this.#nextUpkeepMs = 0
    else this.#failures.write({}, reserved.error.message)
  }

  #covers(topicId: string, id: number): boolean {
    const { ceiling, isRecorded } = this.#rangeOf(topicId)
    if (!isDeepStrictEqual(this.#confirmed?.replaced, this.#node.reservedIds())) this.#confirmed = null
    const confirmed = this.#confirmed
    const isPending = confirmed?.topicId === topicId
    return ((isRecorded || ceiling === 0) && id <= ceiling) || (isPending && id <= confirmed.ceiling)
  }

  #rangeOf(topicId: string): Range {
    const { owner, floor, ceiling, gapCause, gap } = this.#node.reservedIds()
    const isRecorded = owner === topicId
    const { hasOwnRecords, state } = this.#follower.current
    if (gapCause !== SchemaIdGapCause.NONE) {
      const blockEnd = Math.ceil(state.highestIdOfAllContexts() / BLOCK_SIZE) * BLOCK_SIZE
      const start = Math.max(ceiling, blockEnd + gap)
      return { floor: start, ceiling: start, isRecorded }
    }
    // A topic gets a new topic ID when it is restored from the trash. It continues if it has reached the last block.
    const isRestored = !isRecorded && hasOwnRecords && state.highestIdOfAllContexts() > ceiling - BLOCK_SIZE
    return { floor: isRecorded || isRestored ? floor : ceiling, ceiling, isRecorded }
  }

  async #raise(topicId: string, id: number): Promise<LeaderReply<void>> {
    if (this.#covers(topicId, id)) return success(undefined)
    const replaced = this.#node.reservedIds()
    const range = this.#rangeOf(topicId)
    const ceiling = Math.max(range.ceiling, Math.ceil(id / BLOCK_SIZE) * BLOCK_SIZE)
    const reserved = await this.#node.reserveIds({ owner: topicId, floor: range.floor, ceiling }, TIMEOUT_MS)
    if (!reserved.ok) return unavailable('STORE_FAILED', `Failed to reserve schema IDs: ${reserved.error}`)
    this.#confirmed = { topicId, ceiling, replaced }
    return reserved
  }
}
