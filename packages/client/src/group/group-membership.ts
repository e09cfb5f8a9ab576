/** Membership in a classic consumer group: joining, assigning partitions as group leader, heartbeats and leaving. */
import { ErrorCode } from '@kavka/protocol'
import type { JoinGroupResponse, TopicPartition } from '@kavka/protocol'
import type { TimerHandle } from '@kavka/kernel'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import type { Committer } from './committed-offsets.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import { BrokerError, ClientConfigError, DeadlineError } from '../errors.ts'
import { assignorOf } from './assignors.ts'
import { joinProtocolOf } from './join-protocol.ts'
import type { JoinProtocol } from './join-protocol.ts'
import { hasUsedUpRetries } from './membership.ts'
import type { Membership, MembershipEvents, MembershipHooks } from './membership.ts'
import { decodeAssignment } from './subscription.ts'

const REJOIN_CODES: readonly number[] = [
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.FENCED_MEMBER_EPOCH,
]
const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

interface GroupDeps {
  readonly client: KafkaClient
  readonly events: MembershipEvents
  readonly hooks?: MembershipHooks
  /** Reports an error that the next poll must throw. */
  readonly failed?: (error: Error) => void
}

export class GroupMembership implements Membership {
  readonly #groupId: string
  readonly #config: ConsumerConfig
  readonly #client: KafkaClient
  readonly #events: MembershipEvents
  readonly #hooks: MembershipHooks
  readonly #failed: (error: Error) => void
  readonly #protocols: readonly JoinProtocol[]
  #memberId = ''
  #generation = -1
  #assigned: readonly TopicPartition[] = []
  #mustJoin = true
  /** Counts calls of `rejoin`, so that a join that has already read the old topics is repeated. */
  #rejoins = 0
  /** Resolves in the first poll after a loss, when the application has finished with the lost partitions. */
  #lossHandled: Promise<void> = Promise.resolve()
  #heartbeat: TimerHandle | null = null
  #left = false

  constructor(groupId: string, config: ConsumerConfig, deps: GroupDeps) {
    this.#groupId = groupId
    this.#config = config
    this.#client = deps.client
    this.#events = deps.events
    this.#hooks = deps.hooks ?? {}
    this.#failed = deps.failed ?? (() => {})
    this.#protocols = this.#hooks.protocols ?? config.partitionAssignmentStrategy.map((name) => this.#protocolOf(name))
  }

  #protocolOf(name: string): JoinProtocol {
    const assignor = assignorOf(name)
    if (assignor === null)
      throw new ClientConfigError(
        `Invalid value ${name} for configuration partition.assignment.strategy: Class ${name} could not be found.`,
      )
    const countsOf = async (topics: readonly string[]): Promise<readonly number[]> => {
      await this.#client.refresh(topics)
      return topics.map((topic) => this.#client.cluster.topic(topic)?.partitions.length ?? 0)
    }
    return joinProtocolOf(assignor, countsOf, this.#config.clientRack)
  }

  get committer(): Committer {
    return { generation: this.#generation, memberId: this.#memberId, groupInstanceId: this.#config.groupInstanceId }
  }

  get mustJoin(): boolean {
    return this.#mustJoin
  }

  /** Rejoins the group if needed. Resolves when this member has its assignment. */
  async ensureJoined(): Promise<void> {
    while (this.#mustJoin && !this.#left) {
      try {
        await this.#rebalance()
      } catch (error) {
        if (this.#left) return
        this.#mustJoin = true
        if (hasUsedUpRetries(this.#client, error) || !this.#isRecoverable(error)) throw error
      }
    }
  }

  /** Requests a rebalance, for example after the subscribed topics changed. */
  rejoin(): void {
    this.#rejoins++
    this.#mustJoin = true
  }

  async leave({ removesStaticMember = false } = {}): Promise<void> {
    this.#left = true
    this.#heartbeat?.cancel()
    const { groupInstanceId } = this.#config
    // By default, a static member stays in the group until its session expires.
    if (groupInstanceId === null ? this.#memberId === '' : !removesStaticMember) return
    // Without the member ID, the request would remove a newer member that has the same instance ID.
    const memberId = this.#memberId
    await this.#client.toCoordinator(
      { type: 'group', key: this.#groupId },
      'LeaveGroup',
      (version) => ({
        groupId: this.#groupId,
        ...(version >= 3
          ? {
              members: [
                { memberId, groupInstanceId, ...(version >= 5 ? { reason: 'the consumer is being closed' } : {}) },
              ],
            }
          : { memberId }),
      }),
      { timeoutMs: this.#client.config.requestTimeoutMs },
    )
  }

  /** Stops heartbeats without sending LeaveGroup. */
  abandon(): void {
    this.#left = true
    this.#heartbeat?.cancel()
  }

  get #isCooperative(): boolean {
    return this.#protocols.every(({ isCooperative }) => isCooperative)
  }

  async #rebalance(): Promise<void> {
    if (!this.#isCooperative && this.#assigned.length > 0)
      await this.#events.duringPoll(() => this.#revoke(this.#assigned))
    const rejoins = this.#rejoins
    const topics = await this.#events.topics()
    // Heartbeats stop here. The coordinator does not expire a member whose join is pending, and it reports a new
    // rebalance in its response.
    this.#heartbeat?.cancel()
    this.#heartbeat = null
    // An earlier join would let a running transaction commit offsets of partitions that another member now owns.
    // Its generation does not prevent that, because a new coordinator reuses one that was never stored.
    await this.#lossHandled
    this.#mustJoin = this.#rejoins !== rejoins
    if (this.#left) return
    const joined = await this.#join(topics)
    this.#memberId = joined.memberId
    // LeaveGroup may have overtaken JoinGroup, which uses another connection.
    if (this.#left) return this.leave()
    this.#generation = joined.generationId
    const isLeader = joined.leader === joined.memberId && !joined.skipAssignment
    const protocol = this.#protocols.find(({ name }) => name === joined.protocolName) ?? this.#protocols[0]!
    const assignments = isLeader ? await protocol.assign(joined.members) : []
    const response = await this.#client.toCoordinator(
      { type: 'group', key: this.#groupId },
      'SyncGroup',
      (version) => ({
        groupId: this.#groupId,
        generationId: this.#generation,
        memberId: this.#memberId,
        assignments,
        ...(version >= 3 ? { groupInstanceId: this.#config.groupInstanceId } : {}),
        ...(version >= 5 ? { protocolType: 'consumer', protocolName: joined.protocolName } : {}),
      }),
      { timeoutMs: this.#config.maxPollIntervalMs, requestTimeoutMs: this.#config.maxPollIntervalMs },
    )
    this.#scheduleHeartbeat()
    this.#hooks.joined?.({ leaderId: joined.leader, protocol: protocol.name })
    await this.#events.duringPoll(async () => {
      // The member may have been removed while the change was waiting.
      if (this.#generation === joined.generationId) await this.#accept(decodeAssignment(response.assignment))
    })
  }

  async #join(topics: readonly string[]): Promise<JoinGroupResponse> {
    const subscription = { topics, owned: this.#assigned, generation: this.#generation }
    const protocols = this.#protocols.map((one) => ({ name: one.name, metadata: one.metadata(subscription) }))
    const ask = (): Promise<JoinGroupResponse> =>
      this.#client.toCoordinator(
        { type: 'group', key: this.#groupId },
        'JoinGroup',
        (version) => ({
          groupId: this.#groupId,
          sessionTimeoutMs: this.#config.sessionTimeoutMs,
          memberId: this.#memberId,
          protocolType: 'consumer',
          protocols,
          ...(version >= 1 ? { rebalanceTimeoutMs: this.#config.maxPollIntervalMs } : {}),
          ...(version >= 5 ? { groupInstanceId: this.#config.groupInstanceId } : {}),
        }),
        {
          timeoutMs: this.#config.maxPollIntervalMs + 5_000,
          requestTimeoutMs: this.#config.maxPollIntervalMs + 5_000,
          errorOf: ({ errorCode, memberId }) => {
            if (errorCode !== ErrorCode.MEMBER_ID_REQUIRED) return errorCode
            this.#memberId = memberId
            return ErrorCode.NONE
          },
        },
      )
    const first = await ask()
    return first.errorCode === ErrorCode.MEMBER_ID_REQUIRED ? ask() : first
  }

  async #accept(assigned: readonly TopicPartition[]): Promise<void> {
    const now = new Set(assigned.map(keyOf))
    const before = new Set(this.#assigned.map(keyOf))
    const revoked = this.#assigned.filter((one) => !now.has(keyOf(one)))
    if (revoked.length > 0) {
      await this.#revoke(revoked)
      // Rejoin so that the revoked partitions can be assigned to other members.
      this.#mustJoin = true
      // The member was removed during the revocation, so it has lost its other partitions too.
      if (this.#generation < 0 || this.#left) return
    }
    this.#assigned = assigned
    await this.#events.assigned(assigned.filter((one) => !before.has(keyOf(one))))
  }

  async #revoke(partitions: readonly TopicPartition[]): Promise<void> {
    if (partitions.length === 0) return
    const gone = new Set(partitions.map(keyOf))
    await this.#events.revoked(partitions)
    this.#assigned = this.#assigned.filter((one) => !gone.has(keyOf(one)))
  }

  #scheduleHeartbeat(): void {
    this.#heartbeat?.cancel()
    if (this.#left) return
    const heartbeat = this.#client.scheduler.after(this.#config.heartbeatIntervalMs, () => {
      // Ignore responses to heartbeats from an earlier generation.
      const isCurrent = (): boolean => !this.#left && this.#heartbeat === heartbeat
      this.#client
        .toCoordinator(
          { type: 'group', key: this.#groupId },
          'Heartbeat',
          (version) => ({
            groupId: this.#groupId,
            generationId: this.#generation,
            memberId: this.#memberId,
            ...(version >= 3 ? { groupInstanceId: this.#config.groupInstanceId } : {}),
          }),
          { timeoutMs: this.#config.sessionTimeoutMs },
        )
        .then(
          () => {
            if (!isCurrent()) return
            this.#scheduleHeartbeat()
            this.#hooks.heartbeat?.()
          },
          (error: unknown) => {
            if (!isCurrent()) return
            const isRebalancing = error instanceof BrokerError && error.code === ErrorCode.REBALANCE_IN_PROGRESS
            if (isRebalancing && !this.#mustJoin) this.#hooks.rebalancing?.()
            // The join would report this too, but only after a revocation, which waits for the application.
            if (error instanceof BrokerError && error.code === ErrorCode.FENCED_INSTANCE_ID) this.#failed(error)
            const isRecoverable = this.#isRecoverable(error)
            this.#mustJoin = true
            this.#events.called()
            // Keep sending heartbeats, so that the group waits while this member is still processing records.
            if (isRecoverable && this.#generation >= 0) this.#scheduleHeartbeat()
          },
        )
    })
    this.#heartbeat = heartbeat
  }

  /** Returns true if rejoining can fix the error. Resets the member state that the coordinator has dropped. */
  #isRecoverable(error: unknown): boolean {
    if (error instanceof DeadlineError || isRetriable(error)) return true
    if (!(error instanceof BrokerError)) return false
    if (error.code === ErrorCode.REBALANCE_IN_PROGRESS) return true
    if (!REJOIN_CODES.includes(error.code)) return false
    if (error.code === ErrorCode.UNKNOWN_MEMBER_ID) this.#memberId = ''
    this.#generation = -1
    this.#events.lost(this.#assigned)
    if (this.#assigned.length > 0) this.#lossHandled = this.#events.duringPoll(async () => {})
    this.#assigned = []
    return true
  }
}
