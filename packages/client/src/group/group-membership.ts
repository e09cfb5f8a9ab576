/** Membership in a classic consumer group: joining, assigning partitions as group leader, heartbeats and leaving. */
import { ErrorCode } from '@kavka/protocol'
import type { JoinGroupResponse, TopicPartition } from '@kavka/protocol'
import type { TimerHandle } from '@kavka/kernel'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import type { Committer } from './committed-offsets.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import { BrokerError, ClientConfigError, DeadlineError } from '../errors.ts'
import type { Assignor } from './assignor.ts'
import { assignorOf } from './assignors.ts'
import type { Membership, MembershipEvents } from './membership.ts'
import { decodeAssignment, decodeSubscription, encodeAssignment, encodeSubscription } from './subscription.ts'

const REJOIN_CODES: readonly number[] = [
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.FENCED_MEMBER_EPOCH,
]
const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

export class GroupMembership implements Membership {
  readonly #groupId: string
  readonly #config: ConsumerConfig
  readonly #client: KafkaClient
  readonly #events: MembershipEvents
  readonly #assignors: readonly Assignor[]
  #memberId = ''
  #generation = -1
  #assigned: readonly TopicPartition[] = []
  #mustJoin = true
  /** Counts calls of `rejoin`, so that a join that has already read the old topics is repeated. */
  #rejoins = 0
  #heartbeat: TimerHandle | null = null
  #left = false

  constructor(
    groupId: string,
    config: ConsumerConfig,
    deps: { readonly client: KafkaClient; readonly events: MembershipEvents },
  ) {
    this.#groupId = groupId
    this.#config = config
    this.#client = deps.client
    this.#events = deps.events
    this.#assignors = config.partitionAssignmentStrategy.map((name) => {
      const assignor = assignorOf(name)
      if (assignor === null)
        throw new ClientConfigError(
          `Invalid value ${name} for configuration partition.assignment.strategy: Class ${name} could not be found.`,
        )
      return assignor
    })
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
        if (!this.#isRecoverable(error)) throw error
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
    const memberId = groupInstanceId === null ? this.#memberId : ''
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
    return this.#assignors.every(({ isCooperative }) => isCooperative)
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
    this.#mustJoin = this.#rejoins !== rejoins
    if (this.#left) return
    const joined = await this.#join(topics)
    this.#memberId = joined.memberId
    // LeaveGroup may have overtaken JoinGroup, which uses another connection.
    if (this.#left) return this.leave()
    this.#generation = joined.generationId
    const isLeader = joined.leader === joined.memberId && !joined.skipAssignment
    const assignments = isLeader ? await this.#assign(joined) : []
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
    await this.#events.duringPoll(() => this.#accept(decodeAssignment(response.assignment)))
  }

  async #join(topics: readonly string[]): Promise<JoinGroupResponse> {
    const metadata = encodeSubscription(
      { topics, owned: this.#assigned, generation: this.#generation },
      this.#config.clientRack,
    )
    const ask = (): Promise<JoinGroupResponse> =>
      this.#client.toCoordinator(
        { type: 'group', key: this.#groupId },
        'JoinGroup',
        (version) => ({
          groupId: this.#groupId,
          sessionTimeoutMs: this.#config.sessionTimeoutMs,
          memberId: this.#memberId,
          protocolType: 'consumer',
          protocols: this.#assignors.map(({ name }) => ({ name, metadata })),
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

  async #assign({ members, protocolName }: JoinGroupResponse): Promise<{ memberId: string; assignment: Buffer }[]> {
    const subscriptions = members.map(({ memberId, metadata }) => decodeSubscription(memberId, metadata))
    const topics = [...new Set(subscriptions.flatMap((one) => one.topics))]
    await this.#client.refresh(topics)
    const counts = new Map(
      topics.flatMap((topic) => {
        const found = this.#client.cluster.topic(topic)
        return found === null ? [] : [[topic, found.partitions.length] as const]
      }),
    )
    const assignor = this.#assignors.find(({ name }) => name === protocolName) ?? this.#assignors[0]!
    const assignment = new Map(assignor.assign(subscriptions, counts))
    if (assignor.isCooperative) withholdMoved(assignment, subscriptions)
    return Array.from(assignment, ([memberId, partitions]) => ({ memberId, assignment: encodeAssignment(partitions) }))
  }

  async #accept(assigned: readonly TopicPartition[]): Promise<void> {
    const now = new Set(assigned.map(keyOf))
    const before = new Set(this.#assigned.map(keyOf))
    const revoked = this.#assigned.filter((one) => !now.has(keyOf(one)))
    if (revoked.length > 0) {
      await this.#revoke(revoked)
      // Rejoin so that the revoked partitions can be assigned to other members.
      this.#mustJoin = true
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
            if (isCurrent()) this.#scheduleHeartbeat()
          },
          (error: unknown) => {
            if (!isCurrent()) return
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
    this.#assigned = []
    return true
  }
}

/** Withholds partitions that another member still owns. They are revoked in this rebalance and assigned in the next. */
function withholdMoved(
  assignment: Map<string, readonly TopicPartition[]>,
  members: readonly { readonly memberId: string; readonly owned: readonly TopicPartition[] }[],
): void {
  const owners = new Map(members.flatMap(({ memberId, owned }) => owned.map((one) => [keyOf(one), memberId] as const)))
  for (const [memberId, partitions] of assignment) {
    assignment.set(
      memberId,
      partitions.filter((one) => (owners.get(keyOf(one)) ?? memberId) === memberId),
    )
  }
}
