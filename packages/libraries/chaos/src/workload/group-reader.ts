/**
 * A group member that behaves like a `group.protocol=consumer` consumer or a Kafka Streams thread. It starts at the
 * committed offset, commits what it reads, and releases revoked partitions. It occasionally leaves or crashes, and some
 * members rejoin with the other protocol.
 */
import { ClassicMembership, ConsumerMembership, StreamsMembership } from '@kavka/coordinator'
import type { Membership, PartitionName } from '@kavka/coordinator'
import { errorName } from '@kavka/protocol'
import { mayCrashMembers } from '../cluster/cluster-profile.ts'
import { isDefinite } from '../history/definite-errors.ts'
import type { Invocation } from '../history/recorder.ts'
import { BrokerClient, errorOf } from './broker-client.ts'
import { countError } from './client-process.ts'
import type { ClientProcess, WorkloadContext } from './client-process.ts'
import { CoordinatorClient } from './coordinator-client.ts'
import { fetchOnce } from './fetch-once.ts'
import { pauseMs } from '../waiting.ts'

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

export class GroupReader implements ClientProcess {
  readonly #options: GroupReaderOptions
  readonly #context: WorkloadContext
  readonly #membershipClient: CoordinatorClient
  readonly #offsetsClient: CoordinatorClient
  readonly #leaders: BrokerClient
  readonly #readings = new Map<PartitionName, Reading>()
  readonly #sureAtMs = new Map<PartitionName, number>()
  #membership: Membership
  #lives = 0
  #isStopped = false

  constructor(options: GroupReaderOptions, context: WorkloadContext) {
    this.#options = options
    this.#context = context
    this.#membershipClient = new CoordinatorClient(options.group, context)
    this.#offsetsClient = new CoordinatorClient(options.group, context)
    this.#leaders = new BrokerClient(context.view)
    this.#membership = this.#begin()
  }

  get group(): string {
    return this.#options.group
  }

  /** Returns the last time at which the member was certain to be the partition's sole owner. */
  sureAtMs(partition: PartitionName): number {
    return this.#sureAtMs.get(partition) ?? -Infinity
  }

  stop(): void {
    this.#isStopped = true
  }

  async run(): Promise<void> {
    await Promise.all([this.#takePart(), this.#read()])
    for (const partition of [...this.#readings.keys()]) this.#release(partition)
    this.#membershipClient.forget()
    this.#offsetsClient.forget()
    this.#leaders.close()
  }

  #begin(): Membership {
    const { group, name, partitions, speaks } = this.#options
    const { view, random } = this.#context
    const options = {
      groupId: group,
      instanceId: null,
      topics: [view.topic],
      regex: null,
      sessionTimeoutMs: this.#context.profile.classicSessionMs,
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
    const { random, nowMs } = this.#context
    while (!this.#isStopped) {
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
    try {
      await this.#membershipClient.connect()
      const answer = (await this.#membershipClient.request(
        request.api,
        versions[request.api],
        request.body as never,
      )) as { readonly errorCode: number }
      if (answer.errorCode !== 0) countError(this.#context, `${request.api} ${errorName(answer.errorCode)}`)
      if (/COORDINATOR/.test(errorName(answer.errorCode))) this.#membershipClient.forget()
      return answer
    } catch (error) {
      countError(this.#context, errorOf(error))
      this.#membershipClient.forget()
      return null
    }
  }

  /** Leaves the group or simulates a crash, then starts a new incarnation. */
  async #end(): Promise<void> {
    for (const partition of [...this.#readings.keys()]) this.#release(partition)
    const former = this.#membership
    this.#membership = this.#begin()
    const { profile, random, nowMs } = this.#context
    const request = former.leaveRequest('for-good')
    if (request === null || (mayCrashMembers(profile) && random() < 0.5)) return
    for (
      const untilMs = nowMs() + LEAVE_MS_MAX;
      !this.#isStopped && nowMs() < untilMs;
      await pauseMs(POLL_INTERVAL_MS)
    ) {
      const response = await this.#say(request)
      if (response !== null && !/COORDINATOR/.test(errorName(response.errorCode))) return
    }
  }

  /** Reconciles the partitions being read with the latest assignment. */
  #compare(): void {
    const { group } = this.#options
    const { history, nowMs } = this.#context
    const { memberId, owned } = this.#membership
    for (const partition of [...this.#readings.keys()]) if (!owned.has(partition)) this.#release(partition)
    for (const partition of owned) {
      if (this.#readings.has(partition) || !this.#membership.isSureOf(partition, nowMs())) continue
      const hold = history.draft({
        f: 'group-hold',
        process: this.#options.name,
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
    while (!this.#isStopped) {
      for (const [partition, reading] of [...this.#readings]) {
        if (this.#membership.isSureOf(partition, this.#context.nowMs())) {
          reading.sureMs = this.#context.nowMs()
          this.#sureAtMs.set(partition, reading.sureMs)
        }
        await this.#readOne(partition, reading)
      }
      const { revoked } = this.#membership
      if (revoked.length > 0) {
        for (const partition of revoked) this.#release(partition)
        this.#membership.letGo()
      }
      await pauseMs(POLL_INTERVAL_MS * this.#context.slowdown)
    }
  }

  async #readOne(partition: PartitionName, reading: Reading): Promise<void> {
    const membership = this.#membership
    try {
      reading.position ??= await this.#startOf(partition, membership)
      if (reading.position === null) return
      const next = await this.#fetch(partition, reading.position)
      if (next === reading.position || this.#readings.get(partition) !== reading) return
      reading.position = next
      await this.#commit(partition, next, membership)
    } catch (error) {
      countError(this.#context, errorOf(error))
      this.#offsetsClient.forget()
    }
  }

  async #startOf(key: PartitionName, { protocol, memberId, epoch }: Membership): Promise<number | null> {
    const { history, view } = this.#context
    const { group, name } = this.#options
    await this.#offsetsClient.connect()
    const operation = history.draft({ f: 'group-start', process: name, group, member: memberId, key, offset: -1 })
    const reader = protocol === 'classic' ? { memberId: null, memberEpoch: -1 } : { memberId, memberEpoch: epoch }
    const { groups } = await this.#offsetsClient.request('OffsetFetch', 9, {
      groups: [{ groupId: group, ...reader, topics: [{ name: view.topic, partitionIndexes: [numberOf(key)] }] }],
      requireStable: true,
    })
    const found = groups[0]!.topics[0]?.partitions[0]
    const error = errorName(groups[0]!.errorCode || (found?.errorCode ?? 0))
    if (error === 'NONE' && found !== undefined) {
      operation.ok({ offset: found.committedOffset })
      return Math.max(0, found.committedOffset)
    }
    if (/COORDINATOR/.test(error)) this.#offsetsClient.forget()
    return null
  }

  /** Fetches once and returns the next offset to read. */
  async #fetch(key: PartitionName, offset: number): Promise<number> {
    const { view } = this.#context
    const partition = view.partition(key)
    if (partition === null || partition.leader < 0) return offset
    await this.#leaders.to(partition.leader)
    const position = { topic: view.topic, partition: numberOf(key), offset, leaderEpoch: partition.leaderEpoch }
    const fetched = await fetchOnce(this.#leaders, position, { waitMsMax: 0, bytesMax: 2 ** 16 })
    return 'error' in fetched ? offset : (fetched.next ?? offset)
  }

  async #commit(key: PartitionName, offset: number, { memberId, epoch }: Membership): Promise<void> {
    const { history, view } = this.#context
    const { group, name } = this.#options
    await this.#offsetsClient.connect()
    const operation = history.invoke({ f: 'group-commit', process: name, group, member: memberId, key, offset })
    try {
      const { topics } = await this.#offsetsClient.request('OffsetCommit', 9, {
        groupId: group,
        generationIdOrMemberEpoch: epoch,
        memberId,
        topics: [
          {
            name: view.topic,
            partitions: [
              {
                partitionIndex: numberOf(key),
                committedOffset: offset,
                committedLeaderEpoch: -1,
                committedMetadata: '',
              },
            ],
          },
        ],
      })
      const error = errorName(topics[0]!.partitions[0]!.errorCode)
      if (error === 'NONE') return operation.ok()
      countError(this.#context, `group commit ${error}`)
      if (/COORDINATOR/.test(error)) this.#offsetsClient.forget()
      return isDefinite(error) ? operation.fail(error) : operation.info(error)
    } catch (error) {
      operation.info(errorOf(error))
      throw error
    }
  }
}

function numberOf(partition: PartitionName): number {
  return Number(partition.slice(partition.lastIndexOf('-') + 1))
}
