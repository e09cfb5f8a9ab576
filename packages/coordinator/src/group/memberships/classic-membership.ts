import { consumerProtocolSubscriptionCodec, encodeVersioned, ErrorCode } from '@kavka/protocol'
import { decodeAssignment, decodeSubscription, encodeAssignment } from '../core/classic/consumer-protocol.ts'
import { byTopic, partitionName, RETRY_MS } from './membership.ts'
import type { KnownTopics, MemberRequest, Membership, MembershipOptions, PartitionName } from './membership.ts'

const HEARTBEAT_MS = 500
const SUBSCRIPTION_VERSION = 3

/**
 * With `eagerly`, the member revokes all partitions before it rejoins. With `cooperatively`, it revokes only the
 * partitions that move (KIP-429).
 */
export type Rebalancing = 'eagerly' | 'cooperatively'

type Phase = 'out' | 'joined' | 'member'

interface JoinAnswer {
  readonly errorCode: number
  readonly memberId: string
  readonly generationId: number
  readonly leader: string
  readonly skipAssignment: boolean
  readonly members: readonly { readonly memberId: string; readonly metadata: Buffer }[]
}

/**
 * A simulated classic member, which computes the assignment when it is the leader. Its group may use either protocol.
 */
export class ClassicMembership implements Membership {
  readonly protocol = 'classic'
  readonly #options: MembershipOptions
  readonly #rebalances: Rebalancing
  readonly #topics: KnownTopics
  memberId = ''
  epoch = -1
  owned: ReadonlySet<PartitionName> = new Set()
  isFenced = false
  nextAtMs = 0
  #phase: Phase = 'out'
  #askedAs: Phase = 'out'
  /** Null if no revocation is pending. */
  #assigned: ReadonlySet<PartitionName> | null = null
  #assignments: { memberId: string; assignment: Buffer }[] = []
  /**
   * The partition counts that this member used for its last assignment as the leader. Null if the member is not the
   * leader.
   */
  #sharedOut: string | null = null
  #revokingSinceMs: number | null = null
  #heardAtMs = -Infinity

  constructor(options: MembershipOptions, rebalances: Rebalancing, topics: KnownTopics) {
    this.#options = options
    this.#rebalances = rebalances
    this.#topics = topics
  }

  get instanceId(): string | null {
    return this.#options.instanceId
  }

  get isMember(): boolean {
    return this.#phase === 'member'
  }

  get revoked(): readonly PartitionName[] {
    const assigned = this.#assigned
    return assigned === null ? [] : [...this.owned.difference(assigned)]
  }

  isSureOf(partition: PartitionName, nowMs: number): boolean {
    return this.owned.has(partition) && nowMs - (this.#revokingSinceMs ?? this.#heardAtMs) < this.#options.certainMs
  }

  request(): MemberRequest {
    // In a classic group, the leader must detect new partitions.
    if (this.#phase === 'member' && this.#sharedOut !== null && this.#sharedOut !== this.#topicSizes) this.#rebalance(0)
    this.#askedAs = this.#phase
    if (this.#phase === 'out') return { api: 'JoinGroup', body: this.#join() }
    const { groupId, instanceId: groupInstanceId } = this.#options
    const identity = { groupId, generationId: this.epoch, memberId: this.memberId, groupInstanceId }
    if (this.#phase === 'member') return { api: 'Heartbeat', body: identity }
    return {
      api: 'SyncGroup',
      body: { ...identity, protocolType: 'consumer', protocolName: this.#protocolName, assignments: this.#assignments },
    }
  }

  /** A restarting static member sends no LeaveGroup. */
  leaveRequest(until: 'for-good' | 'for-a-moment'): MemberRequest | null {
    const { groupId, instanceId: groupInstanceId } = this.#options
    if (this.memberId === '' || (until === 'for-a-moment' && groupInstanceId !== null)) return null
    return {
      api: 'LeaveGroup',
      body: { groupId, members: [{ memberId: this.memberId, groupInstanceId, reason: null }] },
    }
  }

  letGo(): void {
    if (this.revoked.length > 0) this.#rejoin()
  }

  lost(nowMs: number): void {
    this.nextAtMs = nowMs + RETRY_MS
    if (this.#phase === 'joined') this.#phase = 'out'
  }

  told(
    answer: { readonly errorCode: number },
    { askedAtMs, nowMs }: { readonly askedAtMs: number; readonly nowMs: number },
  ): void {
    // Ignore the response if the member has started to rejoin since the request.
    if (this.#askedAs !== this.#phase) return
    if (answer.errorCode !== ErrorCode.NONE) this.#refused(answer, nowMs)
    else if (this.#phase === 'out') this.#joined(answer as JoinAnswer)
    else if (this.#phase === 'joined') this.#synced(answer as unknown as { assignment: Buffer }, askedAtMs)
    else if (askedAtMs - this.#heardAtMs < this.#options.sessionTimeoutMs) {
      this.#heardAtMs = askedAtMs
      this.nextAtMs = askedAtMs + HEARTBEAT_MS
    } else {
      // A loading coordinator accepts every heartbeat, as in Kafka. A member whose session timeout has passed cannot
      // trust such a response, so it rejoins.
      this.#rebalance(nowMs)
    }
  }

  get #topicSizes(): string {
    return this.#options.topics.map((topic) => this.#topics.partitionCountOf(topic)).join()
  }

  get #protocolName(): string {
    return this.#rebalances === 'eagerly' ? 'range' : 'cooperative-sticky'
  }

  #join(): object {
    const { groupId, instanceId: groupInstanceId, sessionTimeoutMs, rebalanceTimeoutMs, topics } = this.#options
    const ownedPartitions = Array.from(byTopic(this.owned), ([topic, partitions]) => ({ topic, partitions }))
    const metadata = encodeVersioned(
      consumerProtocolSubscriptionCodec,
      { topics: [...topics], userData: null, ownedPartitions, generationId: this.epoch, rackId: null },
      SUBSCRIPTION_VERSION,
    )
    return {
      groupId,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      memberId: this.memberId,
      groupInstanceId,
      protocolType: 'consumer',
      protocols: [{ name: this.#protocolName, metadata }],
      reason: null,
    }
  }

  #joined({ memberId, generationId, leader, skipAssignment, members }: JoinAnswer): void {
    this.memberId = memberId
    this.epoch = generationId
    this.#phase = 'joined'
    const assigns = leader === memberId && !skipAssignment
    this.#assignments = assigns ? this.#assign(members) : []
    // A restarted static leader skips the assignment, but watches for new partitions (KIP-814).
    this.#sharedOut = leader === memberId ? this.#topicSizes : null
    this.nextAtMs = 0
  }

  #synced({ assignment }: { readonly assignment: Buffer }, askedAtMs: number): void {
    const partitions = (decodeAssignment(assignment) ?? []).flatMap(({ topic, partitions: numbers }) =>
      numbers.map((number) => partitionName(topic, number)),
    )
    const heardBeforeMs = this.#heardAtMs
    this.#phase = 'member'
    this.#heardAtMs = askedAtMs
    this.#revokingSinceMs = null
    this.nextAtMs = askedAtMs + HEARTBEAT_MS
    this.#assigned = new Set(partitions)
    const isLosing = this.revoked.length > 0
    this.owned = new Set([...this.owned, ...partitions])
    if (isLosing) this.#revokingSinceMs = heardBeforeMs
    else this.#assigned = null
  }

  #refused(answer: { readonly errorCode: number }, nowMs: number): void {
    switch (answer.errorCode) {
      case ErrorCode.MEMBER_ID_REQUIRED:
        this.memberId = (answer as JoinAnswer).memberId
        return
      case ErrorCode.REBALANCE_IN_PROGRESS:
        return this.#rebalance(nowMs)
      case ErrorCode.FENCED_INSTANCE_ID:
        this.#abandonAll()
        this.isFenced = true
        return
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.memberId = ''
        return this.#abandonAll()
      case ErrorCode.ILLEGAL_GENERATION:
        return this.#abandonAll()
      default:
        this.lost(nowMs)
    }
  }

  /** The member stays in its generation until it has revoked its partitions, and then rejoins. */
  #rebalance(nowMs: number): void {
    this.#revokingSinceMs ??= this.#heardAtMs
    if (this.#rebalances === 'eagerly') this.#assigned = new Set()
    if (this.revoked.length === 0 || this.#phase !== 'member') this.#rejoin()
    else this.nextAtMs = nowMs + HEARTBEAT_MS
  }

  /** Rejoins with the partitions that it may keep. */
  #rejoin(): void {
    const { revoked } = this
    if (revoked.length > 0) this.owned = new Set([...this.owned].filter((partition) => !revoked.includes(partition)))
    this.#assigned = null
    this.#phase = 'out'
    this.nextAtMs = 0
  }

  #abandonAll(): void {
    this.owned = new Set()
    this.#revokingSinceMs = null
    this.#rejoin()
  }

  #assign(members: JoinAnswer['members']): { memberId: string; assignment: Buffer }[] {
    const subscriptions = members.map(({ memberId, metadata }) => ({
      memberId,
      metadata,
      ...decodeSubscription(metadata)!,
    }))
    const ownerOf = new Map(
      subscriptions.flatMap(({ memberId, ownedPartitions }) =>
        ownedPartitions.flatMap(({ topic, partitions }) =>
          partitions.map((partition) => [partitionName(topic, partition), memberId] as const),
        ),
      ),
    )
    const shares = new Map(members.map(({ memberId }) => [memberId, [] as PartitionName[]]))
    let place = 0
    for (const topic of new Set(subscriptions.flatMap(({ topics }) => topics))) {
      const readers = subscriptions.filter(({ topics }) => topics.includes(topic))
      for (let partition = 0; partition < this.#topics.partitionCountOf(topic); partition++) {
        const name = partitionName(topic, partition)
        const { memberId } = readers[place++ % readers.length]!
        // A moving partition stays unassigned in this generation. Its owner revokes the partition and rejoins, and the
        // partition is assigned in the next generation.
        const isFree = this.#rebalances === 'eagerly' || (ownerOf.get(name) ?? memberId) === memberId
        if (isFree) shares.get(memberId)!.push(name)
      }
    }
    return subscriptions.map(({ memberId, metadata }) => {
      const partitions = Array.from(byTopic(shares.get(memberId)!), ([topic, numbers]) => ({
        topic,
        partitions: numbers,
      }))
      return { memberId, assignment: encodeAssignment(partitions, metadata) }
    })
  }
}
