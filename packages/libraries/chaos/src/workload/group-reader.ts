/**
 * A group member that behaves like a `group.protocol=consumer` consumer or a Kafka Streams thread. It starts at the
 * committed offset, commits what it reads, and releases revoked partitions. It occasionally leaves or crashes, and some
 * members rejoin with the other protocol.
 */
import { ClassicMembership, ConsumerMembership, StreamsMembership } from '@kavka/coordinator'
import type { Membership, PartitionName } from '@kavka/coordinator'
import { errorName } from '@kavka/protocol'
import { mayCrashMembers } from '../cluster/cluster-profile.ts'
import type { Invocation } from '../history/recorder.ts'
import { pauseMs } from '../waiting.ts'
import { BrokerClient } from './broker-client.ts'
import { ClientProcess, countError } from './client-process.ts'
import { CoordinatorClient } from './coordinator-client.ts'
import { fetchOnce } from './fetch-once.ts'

const POLL_INTERVAL_MS = 50
const REBALANCE_MS = 3_000
const LEAVE_MS_MAX = 30_000
/** How long a member trusts its assignment, regardless of the cluster's session timeout. */
const CERTAIN_MS = 3_000
/** The probability per iteration that the member leaves or crashes. */
const END_SHARE = 0.002
const versions = {
  ConsumerGroupHeartbeat: 1,
  StreamsGroupHeartbeat: 0,
  JoinGroup: 9,
  SyncGroup: 5,
  Heartbeat: 4,
  LeaveGroup: 5,
} as const

export interface GroupReaderOptions {
  readonly group: string
  readonly name: string
  readonly partitions: number
  /** `either` picks the consumer or the classic protocol for each incarnation. */
  readonly speaks: 'classic' | 'consumer' | 'either' | 'streams'
}

/** A partition that it reads. */
interface Reading {
  readonly hold: Pick<Invocation, 'ok'>
  /** The last time at which the member was certain to be the sole owner. */
  sureMs: number
  /** Null until the committed offset has been fetched. */
  position: number | null
}

export class GroupReader extends ClientProcess<GroupReaderOptions> {
  readonly #membershipClient = new CoordinatorClient(this.options.group, this.context)
  readonly #offsetsClient = new CoordinatorClient(this.options.group, this.context)
  readonly #leaders = new BrokerClient(this.context.view)
  readonly #readings = new Map<PartitionName, Reading>()
  readonly #sureAtMs = new Map<PartitionName, number>()
  #lives = 0
  #membership = this.#begin()

  get group(): string {
    return this.options.group
  }

  /** Returns the last time at which the member was certain to be the partition's sole owner. */
  sureAtMs(partition: PartitionName): number {
    return this.#sureAtMs.get(partition) ?? -Infinity
  }

  async run(): Promise<void> {
    await Promise.all([this.#takePart(), this.#read()])
    for (const partition of [...this.#readings.keys()]) this.#release(partition)
    this.#leaders.close()
  }

  #begin(): Membership {
    const { group, name, partitions, speaks } = this.options
    const { view, random } = this.context
    const options = {
      groupId: group,
      instanceId: null,
      topics: [view.topic],
      regex: null,
      sessionTimeoutMs: this.context.profile.classicSessionMs,
      rebalanceTimeoutMs: REBALANCE_MS,
      certainMs: CERTAIN_MS,
    }
    const topics = {
      idOf: () => view.topicId,
      nameOf: (id: string) => (id === view.topicId ? view.topic : null),
      partitionCountOf: () => partitions,
    }
    const life = `${name} ${this.#lives++}`
    if (speaks === 'streams')
      return new StreamsMembership(life, options, { processId: life, countedTopics: options.topics })
    const isClassic = speaks === 'classic' || (speaks === 'either' && random() < 0.5)
    return isClassic ? new ClassicMembership(options, 'eagerly', topics) : new ConsumerMembership(life, options, topics)
  }

  async #takePart(): Promise<void> {
    const { random, nowMs } = this.context
    while (!this.isStopped) {
      await pauseMs(POLL_INTERVAL_MS)
      if (random() < END_SHARE) await this.#end()
      const membership = this.#membership
      if (membership.nextAtMs > nowMs()) continue
      const askedAtMs = nowMs()
      const answer = await this.#say(membership.request())
      if (answer === null) membership.lost(nowMs())
      else membership.told(answer, { askedAtMs, nowMs: nowMs() })
      this.#compare()
    }
    await this.#say(this.#membership.leaveRequest('for-good'))
  }

  /** Sends a membership request. Returns null if there is no request or no response. */
  async #say(request: ReturnType<Membership['leaveRequest']>): Promise<{ readonly errorCode: number } | null> {
    if (request === null) return null
    const client = this.#membershipClient
    const answer = (await client.attempt(() =>
      client.request(request.api, versions[request.api], request.body as never),
    )) as { readonly errorCode: number } | null
    if (answer === null || answer.errorCode === 0) return answer
    countError(this.context, `${request.api} ${errorName(answer.errorCode)}`)
    if (/COORDINATOR/.test(errorName(answer.errorCode))) client.forget()
    return answer
  }

  /** Leaves the group or simulates a crash, then starts a new incarnation. */
  async #end(): Promise<void> {
    for (const partition of [...this.#readings.keys()]) this.#release(partition)
    const former = this.#membership
    this.#membership = this.#begin()
    const { profile, random, nowMs } = this.context
    const request = former.leaveRequest('for-good')
    if (request === null || (mayCrashMembers(profile) && random() < 0.5)) return
    for (
      const untilMs = nowMs() + LEAVE_MS_MAX;
      !this.isStopped && nowMs() < untilMs;
      await pauseMs(POLL_INTERVAL_MS)
    ) {
      const response = await this.#say(request)
      if (response !== null && !/COORDINATOR/.test(errorName(response.errorCode))) return
    }
  }

  /** Reconciles the partitions being read with the latest assignment. */
  #compare(): void {
    const { group } = this.options
    const { history, nowMs } = this.context
    const { memberId, owned } = this.#membership
    for (const partition of [...this.#readings.keys()]) if (!owned.has(partition)) this.#release(partition)
    for (const partition of owned) {
      if (this.#readings.has(partition) || !this.#membership.isSureOf(partition, nowMs())) continue
      const hold = history.draft({
        f: 'group-hold',
        process: this.options.name,
        group,
        member: memberId,
        key: partition,
        untilMs: 0,
      })
      this.#readings.set(partition, { hold, sureMs: nowMs(), position: null })
    }
  }

  #release(partition: PartitionName): void {
    const reading = this.#readings.get(partition)
    this.#readings.delete(partition)
    reading?.hold.ok({ untilMs: reading.sureMs })
  }

  async #read(): Promise<void> {
    while (!this.isStopped) {
      for (const [partition, reading] of [...this.#readings]) {
        if (this.#membership.isSureOf(partition, this.context.nowMs())) {
          reading.sureMs = this.context.nowMs()
          this.#sureAtMs.set(partition, reading.sureMs)
        }
        await this.#readOne(partition, reading)
      }
      const { revoked } = this.#membership
      if (revoked.length > 0) {
        for (const partition of revoked) this.#release(partition)
        this.#membership.letGo()
      }
      await pauseMs(POLL_INTERVAL_MS * this.context.slowdown)
    }
  }

  async #readOne(partition: PartitionName, reading: Reading): Promise<void> {
    const membership = this.#membership
    reading.position ??= await this.#startOf(partition, membership)
    if (reading.position === null) return
    const next = await this.attempt(this.#fetch(partition, reading.position))
    if (next === null || next === reading.position || this.#readings.get(partition) !== reading) return
    reading.position = next
    await this.#commit(partition, next, membership)
  }

  async #startOf(key: PartitionName, { protocol, memberId, epoch }: Membership): Promise<number | null> {
    const { group, name } = this.options
    const owner = { process: name, group, member: memberId, key }
    const reader = protocol === 'classic' ? { memberId: null, memberEpoch: -1 } : { memberId, memberEpoch: epoch }
    return this.#offsetsClient.attempt(async () => {
      const operation = this.context.history.draft({ f: 'group-start', ...owner, offset: -1 })
      const offset = await this.#offsetsClient.committed(9, numberOf(key), reader, true)
      if (typeof offset === 'number') {
        operation.ok({ offset })
        return Math.max(0, offset)
      }
      if (/COORDINATOR/.test(offset)) this.#offsetsClient.forget()
      return null
    })
  }

  /** Fetches once and returns the next offset to read. */
  async #fetch(key: PartitionName, offset: number): Promise<number> {
    const { view } = this.context
    const partition = await this.#leaders.toLeader(numberOf(key))
    if (partition === null) return offset
    const position = { topic: view.topic, partition: numberOf(key), offset, leaderEpoch: partition.leaderEpoch }
    const fetched = await fetchOnce(this.#leaders, position, { waitMsMax: 0, bytesMax: 2 ** 16 })
    return 'error' in fetched ? offset : (fetched.next ?? offset)
  }

  /** Takes the epoch before it connects, because the member may lose the partition meanwhile. */
  async #commit(key: PartitionName, offset: number, { memberId, epoch }: Membership): Promise<void> {
    const { group, name: process } = this.options
    const client = this.#offsetsClient
    await client.attempt(async () => {
      const operation = this.context.history.invoke({
        f: 'group-commit',
        process,
        group,
        member: memberId,
        key,
        offset,
      })
      const error = await client.commit(9, operation, { memberId, epoch, partition: numberOf(key), offset })
      if (error !== 'NONE') countError(this.context, `group commit ${error}`)
      if (/COORDINATOR/.test(error)) client.forget()
    })
  }
}

function numberOf(partition: PartitionName): number {
  return Number(partition.slice(partition.lastIndexOf('-') + 1))
}
