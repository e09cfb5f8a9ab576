import { ErrorCode } from '@kavka/protocol'
import { RETRY_MS } from './membership.ts'
import type { MemberRequest, Membership, MembershipOptions, PartitionName } from './membership.ts'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1
const AWAY_EPOCH = -2

interface HeartbeatAnswer {
  readonly errorCode: number
  readonly memberId?: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
}

/** The content of a heartbeat. */
export interface Said {
  readonly memberId: string
  readonly memberEpoch: number
  /** `little`: unchanged fields are omitted. */
  readonly what: 'everything' | 'little'
  readonly owned: ReadonlySet<PartitionName>
}

/** The assignment in a response. */
export interface Heard {
  readonly assigned: ReadonlySet<PartitionName>
  /** Whether the coordinator expects an acknowledgment. */
  readonly mustConfirm: boolean
}

/** The messages of a protocol. */
export interface Heartbeats {
  readonly protocol: 'consumer' | 'streams'
  request(said: Said): MemberRequest
  heard(answer: object): Heard | null
}

/** A simulated member that is reconciled through heartbeats and revokes partitions when the test says so. */
export class HeartbeatMembership implements Membership {
  readonly #options: MembershipOptions
  readonly #heartbeats: Heartbeats
  memberId: string
  epoch = JOIN_EPOCH
  owned: ReadonlySet<PartitionName> = new Set()
  isFenced = false
  nextAtMs = 0
  /** The last assignment that it received. */
  #assigned: ReadonlySet<PartitionName> = new Set()
  /** The earliest time at which an unconfirmed revocation may have started, or null if there is none. */
  #revokingSinceMs: number | null = null
  /** Whether the request in flight confirms a revocation. */
  #isReportingRevocation = false
  /** The send time of the last heartbeat that received a response. */
  #heardAtMs = -Infinity
  /** Set if the next heartbeat must be a full one, after a lost response or a change of owned partitions. */
  #mustSayAll = true

  /** An empty `memberId` makes the coordinator generate one, as for v0 clients. */
  constructor(memberId: string, options: MembershipOptions, heartbeats: Heartbeats) {
    this.memberId = memberId
    this.#options = options
    this.#heartbeats = heartbeats
  }

  get protocol(): 'consumer' | 'streams' {
    return this.#heartbeats.protocol
  }

  get instanceId(): string | null {
    return this.#options.instanceId
  }

  get isMember(): boolean {
    return this.epoch > JOIN_EPOCH && !this.isFenced
  }

  get revoked(): readonly PartitionName[] {
    return [...this.owned.difference(this.#assigned)]
  }

  /**
   * The response that requested the revocation may have been lost, so the timeout counts from the last response that
   * requested no revocation.
   */
  isSureOf(partition: PartitionName, nowMs: number): boolean {
    return this.owned.has(partition) && nowMs - (this.#revokingSinceMs ?? this.#heardAtMs) < this.#options.certainMs
  }

  request(): MemberRequest {
    const what = this.epoch === JOIN_EPOCH || this.#mustSayAll ? 'everything' : 'little'
    this.#isReportingRevocation = what === 'everything' && this.revoked.length === 0
    // Reset now, because the owned partitions may change again before the response arrives.
    this.#mustSayAll = false
    return this.#heartbeat(this.epoch, what)
  }

  leaveRequest(until: 'for-good' | 'for-a-moment'): MemberRequest | null {
    if (!this.isMember) return null
    return this.#heartbeat(until === 'for-a-moment' && this.instanceId !== null ? AWAY_EPOCH : LEAVE_EPOCH, 'little')
  }

  letGo(): void {
    if (this.revoked.length === 0) return
    this.owned = new Set([...this.owned].filter((partition) => this.#assigned.has(partition)))
    this.#mustSayAll = true
    this.nextAtMs = 0
  }

  lost(nowMs: number): void {
    this.#mustSayAll = true
    this.nextAtMs = nowMs + RETRY_MS
  }

  told(
    answer: { readonly errorCode: number },
    { askedAtMs, nowMs }: { readonly askedAtMs: number; readonly nowMs: number },
  ): void {
    switch (answer.errorCode) {
      case ErrorCode.NONE:
        return this.#accept(answer as HeartbeatAnswer, askedAtMs)
      case ErrorCode.FENCED_MEMBER_EPOCH:
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.#abandonAll()
        this.nextAtMs = 0
        return
      case ErrorCode.FENCED_INSTANCE_ID:
        this.#abandonAll()
        this.isFenced = true
        return
      default:
        this.lost(nowMs)
    }
  }

  #heartbeat(memberEpoch: number, what: Said['what']): MemberRequest {
    return this.#heartbeats.request({ memberId: this.memberId, memberEpoch, what, owned: this.owned })
  }

  #accept(answer: HeartbeatAnswer, askedAtMs: number): void {
    const { memberId, memberEpoch, heartbeatIntervalMs } = answer
    const heardBeforeMs = this.#heardAtMs
    this.memberId = memberId ?? this.memberId
    this.epoch = memberEpoch
    this.#heardAtMs = askedAtMs
    if (this.#isReportingRevocation) this.#revokingSinceMs = null
    const heard = this.#heartbeats.heard(answer)
    this.#mustSayAll ||= heard?.mustConfirm === true
    this.nextAtMs = this.#mustSayAll ? 0 : askedAtMs + heartbeatIntervalMs
    if (heard === null) return
    this.#assigned = heard.assigned
    // The rebalance timeout also runs while a standby or warm-up task is revoked.
    if (this.revoked.length > 0 || heard.mustConfirm) this.#revokingSinceMs ??= heardBeforeMs
    this.owned = new Set([...this.owned, ...this.#assigned])
  }

  #abandonAll(): void {
    this.epoch = JOIN_EPOCH
    this.owned = this.#assigned = new Set()
    this.#revokingSinceMs = null
    this.#mustSayAll = true
  }
}
