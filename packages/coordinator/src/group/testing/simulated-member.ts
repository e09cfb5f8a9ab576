/** A simulated member that can lose responses, pause, and resume with stale state. For tests. */
import { streamsGroupHeartbeatResponseCodec } from '@kavka/protocol'
import { heartbeat } from '../core/operations/heartbeat.ts'
import { consumerGroupHeartbeat } from '../core/operations/consumer-group-heartbeat.ts'
import { joinGroup } from '../core/operations/join-group.ts'
import { leaveGroup } from '../core/operations/leave-group.ts'
import type { GroupOperation } from '../core/operation.ts'
import { streamsGroupHeartbeat } from '../core/operations/streams-group-heartbeat.ts'
import { syncGroup } from '../core/operations/sync-group.ts'
import type { CoreHarness } from './core-harness.ts'
import type { KnownTopics, MemberRequest, Membership, PartitionName } from '../memberships/membership.ts'

const operations: Readonly<Record<MemberRequest['api'], GroupOperation<never, unknown>>> = {
  ConsumerGroupHeartbeat: consumerGroupHeartbeat,
  StreamsGroupHeartbeat: streamsGroupHeartbeat,
  JoinGroup: joinGroup,
  SyncGroup: syncGroup,
  Heartbeat: heartbeat,
  LeaveGroup: leaveGroup,
}

export class SimulatedMember {
  readonly name: string
  readonly membership: Membership
  isGone = false
  #pausedUntilMs = 0
  #asked: { readonly correlation: number; readonly atMs: number } | null = null
  readonly #harness: CoreHarness

  constructor(name: string, membership: Membership, harness: CoreHarness) {
    this.name = name
    this.membership = membership
    this.#harness = harness
  }

  isSureOf(partition: PartitionName): boolean {
    return !this.isGone && this.membership.isSureOf(partition, this.#harness.nowMs)
  }

  /** Sends nothing until the given time. */
  pause(untilMs: number): void {
    this.#pausedUntilMs = untilMs
  }

  letGo(): void {
    if (this.#harness.nowMs >= this.#pausedUntilMs) this.membership.letGo()
  }

  leave(until: 'for-good' | 'for-a-moment'): void {
    const request = this.membership.leaveRequest(until)
    if (request !== null) this.#run(request)
    this.isGone = true
  }

  loseAnswer(): void {
    if (this.#asked === null) return
    this.#asked = null
    this.membership.lost(this.#harness.nowMs)
  }

  /** Processes any response and sends the next request if it is due. */
  poll(): void {
    const { nowMs, answers } = this.#harness
    if (this.isGone || nowMs < this.#pausedUntilMs) return
    if (this.#asked !== null && answers.has(this.#asked.correlation)) {
      const { correlation, atMs } = this.#asked
      this.#asked = null
      this.membership.told(messageIn(answers.get(correlation) as object), { askedAtMs: atMs, nowMs })
      this.isGone = this.membership.isFenced
    }
    if (this.#asked === null && !this.isGone && nowMs >= this.membership.nextAtMs) {
      this.#asked = { correlation: this.#run(this.membership.request()), atMs: nowMs }
    }
  }

  #run({ api, body }: MemberRequest): number {
    return this.#harness.run(operations[api], { ...body, maySee: () => true, knowsAllTopics: true } as never, {
      clientId: this.name,
    })
  }
}

/** For streams groups, the core's result wraps the protocol response. */
function messageIn(answer: object): { readonly errorCode: number } {
  const message =
    'response' in answer
      ? { ...streamsGroupHeartbeatResponseCodec.defaults(), ...answer, ...(answer.response as object) }
      : answer
  return message as { readonly errorCode: number }
}

/** The topics that the core sees. */
export function topicsOf(harness: CoreHarness): KnownTopics {
  return {
    idOf: (topic) => harness.image.topics.byName.get(topic)?.id ?? null,
    nameOf: (id) => harness.image.topics.byId.get(id)?.name ?? null,
    partitionCountOf: (topic) => harness.image.topics.byName.get(topic)?.partitions.length ?? 0,
  }
}
