/**
 * Membership with `group.protocol=consumer` (KIP-848). The coordinator computes the assignment and sends it in
 * heartbeat responses. The member acknowledges it by reporting the partitions that it owns.
 */
import type { Random } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { ConsumerGroupHeartbeatResponse, TopicPartition, Uuid } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import { Signal } from '../cluster/signal.ts'
import { BrokerError } from '../errors.ts'
import { NON_MEMBER } from './committed-offsets.ts'
import type { Committer } from './committed-offsets.ts'
import { hasUsedUpRetries, isFencingCode } from './membership.ts'
import type { Membership, MembershipEvents, MembershipHooks } from './membership.ts'

interface GroupPartition extends TopicPartition {
  readonly topicId: Uuid
}

interface HeartbeatDeps {
  readonly client: KafkaClient
  readonly events: MembershipEvents
  readonly hooks?: MembershipHooks
  /** Reports an error that the next poll must throw. */
  readonly failed: (error: Error) => void
}

const JOINING_EPOCH = 0
const LEAVING_EPOCH = -1
/** The coordinator keeps the assignment for the next member with the same instance ID. */
const STATIC_LEAVING_EPOCH = -2
/** A member without partitions sends heartbeats more often, to get its assignment sooner. */
const UNASSIGNED_INTERVAL_MS = 500

export class HeartbeatMembership implements Membership {
  readonly #groupId: string
  readonly #config: ConsumerConfig
  readonly #deps: HeartbeatDeps
  /** Raised to send the next heartbeat at once. */
  readonly #due: Signal
  readonly #topicNames = new Map<Uuid, string>()
  #memberId: string
  /** The last epoch that the coordinator granted. A fenced member keeps it, so that its commits are rejected. */
  #epoch: number | null = null
  #state: 'outside' | 'joining' | 'member' = 'outside'
  #topics: readonly string[] = []
  #target: NonNullable<ConsumerGroupHeartbeatResponse['assignment']>['topicPartitions'] = []
  #owned: readonly GroupPartition[] = []
  #mustJoin = true
  #isReconciling = false
  #left = false

  constructor(groupId: string, config: ConsumerConfig, deps: HeartbeatDeps) {
    this.#groupId = groupId
    this.#config = config
    this.#deps = deps
    this.#memberId = newMemberId(deps.client.random)
    this.#due = new Signal(deps.client.scheduler)
  }

  get committer(): Committer {
    if (this.#epoch === null) return NON_MEMBER
    return { generation: this.#epoch, memberId: this.#memberId, groupInstanceId: this.#config.groupInstanceId }
  }

  get mustJoin(): boolean {
    return this.#mustJoin
  }

  /** Starts the heartbeats, or sends the changed topics. Does not wait for an assignment. */
  async ensureJoined(): Promise<void> {
    this.#mustJoin = false
    try {
      this.#topics = await this.#deps.events.topics()
    } catch (error) {
      this.#mustJoin = true
      if (this.#left || this.#shouldRetry(error)) return
      throw error
    }
    if (this.#left) return
    if (this.#state === 'outside') void this.#keep()
    else this.#due.raise()
  }

  rejoin(): void {
    this.#mustJoin = true
  }

  async leave({ removesStaticMember = false } = {}): Promise<void> {
    this.abandon()
    if (this.#state === 'outside') return
    this.#state = 'outside'
    const { groupInstanceId: instanceId } = this.#config
    const memberEpoch = instanceId === null || removesStaticMember ? LEAVING_EPOCH : STATIC_LEAVING_EPOCH
    await this.#deps.client.toCoordinator(
      { type: 'group', key: this.#groupId },
      'ConsumerGroupHeartbeat',
      { groupId: this.#groupId, memberId: this.#memberId, memberEpoch, instanceId },
      {
        timeoutMs: this.#deps.client.config.requestTimeoutMs,
        errorOf: ({ errorCode }) => (isFencingCode(errorCode, true) ? ErrorCode.NONE : errorCode),
      },
    )
  }

  abandon(): void {
    this.#left = true
    this.#due.raise()
  }

  /** Sends heartbeats until the member leaves or is fenced. */
  async #keep(): Promise<void> {
    this.#state = 'joining'
    while (!this.#left) {
      let delayMs = this.#deps.client.config.retryBackoffMs
      try {
        const response = await this.#send()
        if (this.#left) return
        this.#accept(response)
        this.#deps.hooks?.heartbeat?.()
        delayMs = Math.min(response.heartbeatIntervalMs, this.#owned.length === 0 ? UNASSIGNED_INTERVAL_MS : Infinity)
      } catch (error) {
        if (this.#left) return
        if (!this.#shouldRetry(error)) return this.#lose(error as Error)
      }
      await this.#due.wait(delayMs)
    }
  }

  #shouldRetry(error: unknown): boolean {
    return isRetriable(error) && !hasUsedUpRetries(this.#deps.client, error)
  }

  /** Every request has all fields. The coordinator then returns the assignment, which recovers from a lost response. */
  #send(): Promise<ConsumerGroupHeartbeatResponse> {
    const { groupInstanceId, clientRack, maxPollIntervalMs, groupRemoteAssignor } = this.#config
    return this.#deps.client.toCoordinator({ type: 'group', key: this.#groupId }, 'ConsumerGroupHeartbeat', () => ({
      groupId: this.#groupId,
      memberId: this.#memberId,
      memberEpoch: this.#epochToSend,
      instanceId: groupInstanceId,
      rackId: clientRack === '' ? null : clientRack,
      rebalanceTimeoutMs: maxPollIntervalMs,
      subscribedTopicNames: this.#topics,
      serverAssignor: groupRemoteAssignor,
      topicPartitions: Array.from(
        Map.groupBy(this.#owned, ({ topicId }) => topicId),
        ([topicId, ofTopic]) => ({ topicId, partitions: ofTopic.map(({ partition }) => partition) }),
      ),
    }))
  }

  /** A retry that is sent after `leave` must not join again. */
  get #epochToSend(): number {
    if (this.#left) return this.#config.groupInstanceId === null ? LEAVING_EPOCH : STATIC_LEAVING_EPOCH
    return this.#state === 'member' ? this.#epoch! : JOINING_EPOCH
  }

  #accept({ memberId, memberEpoch, assignment }: ConsumerGroupHeartbeatResponse): void {
    const isFirst = this.#state === 'joining'
    this.#state = 'member'
    this.#memberId = memberId ?? this.#memberId
    this.#epoch = memberEpoch
    this.#target = assignment?.topicPartitions ?? this.#target
    this.#reconcileIfNeeded(isFirst)
    if (this.#target.every(({ topicId }) => this.#topicNames.has(topicId))) return
    // After a failure, the next heartbeat repeats the lookup.
    this.#deps.client.refresh(this.#topics).then(
      () => this.#reconcileIfNeeded(false),
      () => {},
    )
  }

  /** The member joins again in the next poll, when the application has finished with the lost partitions. */
  #lose(error: Error): void {
    const lost = this.#owned
    const isFenced = isFencing(error, this.#state === 'member')
    this.#state = 'outside'
    this.#owned = []
    this.#target = []
    this.#mustJoin = true
    this.#deps.events.lost(named(lost))
    if (!isFenced) this.#deps.failed(error)
    this.#deps.events.called()
  }

  /** The target assignment, without topics whose names are not known yet. */
  #wanted(): readonly GroupPartition[] {
    for (const topic of this.#topics) {
      const known = this.#deps.client.cluster.topic(topic)
      if (known !== null) this.#topicNames.set(known.topicId, topic)
    }
    return this.#target.flatMap(({ topicId, partitions }) => {
      const topic = this.#topicNames.get(topicId)
      return topic === undefined ? [] : partitions.map((partition) => ({ topic, topicId, partition }))
    })
  }

  #reconcileIfNeeded(isFirst: boolean): void {
    const wanted = this.#wanted()
    const isSettled = wanted.length === this.#owned.length && without(wanted, this.#owned).length === 0
    if (this.#isReconciling || (isSettled && !isFirst)) return
    this.#isReconciling = true
    if (this.#owned.length > 0) this.#deps.hooks?.rebalancing?.()
    void this.#deps.events.duringPoll(async () => {
      try {
        await this.#reconcile()
      } catch (error) {
        // The next heartbeat detects the fencing, or repeats the revocation.
        if (isFencing(error, true)) this.#due.raise()
        else this.#deps.failed(error as Error)
      } finally {
        this.#isReconciling = false
      }
    })
  }

  /** A revoked partition is reported as owned until its offset is committed and the listener has returned. */
  async #reconcile(): Promise<void> {
    const revoked = without(this.#owned, this.#wanted())
    if (revoked.length > 0) await this.#deps.events.revoked(named(revoked))
    if (this.#left || this.#state !== 'member') return
    // The target may have changed during the revocation.
    const kept = without(this.#owned, revoked)
    const added = without(this.#wanted(), kept)
    this.#owned = [...kept, ...added]
    this.#due.raise()
    await this.#deps.events.assigned(named(added))
  }
}

/** The assignment depends on the member IDs, so a simulation must be able to seed them. */
function newMemberId(random: Random): string {
  return Buffer.from(random.bytes(16))
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

function isFencing(error: unknown, hasJoined: boolean): boolean {
  return error instanceof BrokerError && isFencingCode(error.code, hasJoined)
}

function without(all: readonly GroupPartition[], others: readonly GroupPartition[]): readonly GroupPartition[] {
  const keys = new Set(others.map(({ topicId, partition }) => `${topicId} ${partition}`))
  return all.filter(({ topicId, partition }) => !keys.has(`${topicId} ${partition}`))
}

function named(partitions: readonly GroupPartition[]): readonly TopicPartition[] {
  return partitions.map(({ topic, partition }) => ({ topic, partition }))
}
