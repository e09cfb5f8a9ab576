/** Emits the events of a group membership and of its fetches. */
import type { Consumer, Restart, SubscribeOptions } from '@kavka/client'
import type { Emitter } from '../base/emitter.ts'
import type { TopicPartition, TopicPartitions } from '../types/consumer.ts'
import type { Logger } from '../types/logger.ts'
import { EVENTS } from './events.ts'

const IDLE_FETCH_MS_MIN = 10

export class GroupEvents {
  readonly hooks: SubscribeOptions
  readonly #core: Consumer
  readonly #emitter: Emitter
  readonly #logger: Logger
  /** With KIP-848, there is neither a leader nor a negotiated assigner. */
  #generation = { leaderId: '', protocol: 'consumer' }
  #startedMs: number | null
  /** The start of the current empty fetch, or null while the member has partitions to fetch. */
  #idleSinceMs: number | null = null

  constructor(core: Consumer, emitter: Emitter, logger: Logger) {
    this.#core = core
    this.#emitter = emitter
    this.#logger = logger
    this.#startedMs = core.client.scheduler.monotonicMs()
    this.hooks = {
      joined: (generation) => {
        this.#generation = generation
      },
      rebalancing: () => this.rebalancing(core.groupMetadata),
      heartbeat: () => {
        const { groupId, memberId, generation } = core.groupMetadata
        emitter.emit(EVENTS.HEARTBEAT, { groupId, memberId, groupGenerationId: generation })
      },
      fetchStarted: (nodeId) => emitter.emit(EVENTS.FETCH_START, { nodeId }),
      fetched: (nodeId, { partitionsWithRecords, durationMs }) =>
        emitter.emit(EVENTS.FETCH, {
          numberOfBatches: partitionsWithRecords,
          duration: Math.round(durationMs),
          nodeId,
        }),
    }
  }

  /**
   * kafkajs reports empty fetches while a member has no partition to fetch, and readiness checks wait for them. Returns
   * the time until the next call is due.
   */
  reportIdleFetches(isIdle: () => boolean): number {
    if (
      !(this.#emitter.has(EVENTS.FETCH) || this.#emitter.has(EVENTS.FETCH_START)) ||
      this.#startedMs !== null ||
      !isIdle()
    ) {
      this.#idleSinceMs = null
      return Infinity
    }
    const { scheduler, cluster } = this.#core.client
    const waitMs = Math.max(IDLE_FETCH_MS_MIN, this.#core.config.fetchMaxWaitMs)
    const durationMs = scheduler.monotonicMs() - (this.#idleSinceMs ?? -Infinity)
    if (durationMs < waitMs) return Math.ceil(waitMs - durationMs)
    for (const { nodeId } of cluster.brokers) {
      if (this.#idleSinceMs !== null) this.hooks.fetched!(nodeId, { partitionsWithRecords: 0, durationMs })
      this.hooks.fetchStarted!(nodeId)
    }
    this.#idleSinceMs = scheduler.monotonicMs()
    return waitMs
  }

  restarted({ topic, partition, offset, logStartOffset }: Restart): void {
    const { groupId } = this.#core.groupMetadata
    const fields = { groupId, topic, partition, logStartOffset: String(logStartOffset) }
    if (offset === null) return this.#logger.warn('The topic was recreated. Reading it from the beginning', fields)
    const lostRecords = Math.max(0, logStartOffset - offset)
    const cause =
      lostRecords > 0
        ? `up to ${lostRecords} records were deleted before the group read them`
        : 'it is beyond the log end offset, so records may be repeated'
    const message = `Offset out of range: ${cause}. Continuing at the log start offset`
    this.#logger.error(message, { ...fields, offset: String(offset), lostRecords })
  }

  rebalancing({ groupId, memberId }: { readonly groupId: string; readonly memberId: string }): void {
    this.#startedMs ??= this.#core.client.scheduler.monotonicMs()
    this.#logger.warn('The group is rebalancing, re-joining', { groupId, memberId })
    this.#emitter.emit(EVENTS.REBALANCING, { groupId, memberId })
  }

  joined(topicsSubscribed: readonly string[]): void {
    const { groupId, memberId, generation: generationId } = this.#core.groupMetadata
    const assigned = byTopic(this.#core.assignment)
    const assignedTopics = assigned.map(({ topic }) => topic)
    const topicsNotSubscribed = assignedTopics.filter((topic) => !topicsSubscribed.includes(topic))
    if (topicsNotSubscribed.length > 0) {
      const payload = { groupId, generationId, memberId, assignedTopics, topicsSubscribed, topicsNotSubscribed }
      this.#logger.warn('Consumer group received unsubscribed topics', payload)
      this.#emitter.emit(EVENTS.RECEIVED_UNSUBSCRIBED_TOPICS, payload)
    }
    const { leaderId, protocol } = this.#generation
    const nowMs = this.#core.client.scheduler.monotonicMs()
    const subscribed = assigned.filter(({ topic }) => !topicsNotSubscribed.includes(topic))
    const payload = {
      groupId,
      memberId,
      leaderId,
      isLeader: leaderId === memberId,
      memberAssignment: Object.fromEntries(subscribed.map(({ topic, partitions }) => [topic, partitions])),
      groupProtocol: protocol,
      duration: Math.round(nowMs - (this.#startedMs ?? nowMs)),
    }
    this.#startedMs = null
    this.#emitter.emit(EVENTS.GROUP_JOIN, payload)
    this.#logger.info('Consumer has joined the group', payload)
  }
}

export function byTopic(partitions: readonly TopicPartition[]): TopicPartitions[] {
  return Array.from(
    Map.groupBy(partitions, ({ topic }) => topic),
    ([topic, ofTopic]) => ({ topic, partitions: ofTopic.map(({ partition }) => partition) }),
  )
}
