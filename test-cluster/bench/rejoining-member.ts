/** A minimal group member that finds its coordinator, joins, commits and heartbeats, and starts over after errors. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { BrokerConnection } from '@kavka/client'
import { ErrorCode, errorName } from '@kavka/protocol'
import type { ConsumerGroupHeartbeatResponse } from '@kavka/protocol'
import type { ClusterClient } from '../support/client/cluster-client.ts'
import { openConnection } from '../support/client/open-connection.ts'

/** The defaults of the Java client. */
const RETRY_BACKOFF_MS = 100
const HEARTBEAT_INTERVAL_MS = 3_000
const SESSION_TIMEOUT_MS = 45_000
const REBALANCE_TIMEOUT_MS = 300_000

export interface MemberOptions {
  readonly groupId: string
  readonly topic: string
  readonly protocol: 'classic' | 'consumer'
  /** Whether the member rebalances after a failover. Real clients do so only if their session has expired. */
  readonly rejoins: boolean
}

export class RejoiningMember {
  /** The coordinator that has accepted this member's latest commit, or null. */
  coordinatorId: number | null = null
  /** How often a coordinator did not know this member. */
  lostSessions = 0
  readonly #options: MemberOptions
  readonly #client: ClusterClient
  #connection: BrokerConnection | null = null
  #isStopped = false
  #memberId = ''
  /** The generation or member epoch. 0 means that the member must join. */
  #epoch = 0
  #owned: NonNullable<ConsumerGroupHeartbeatResponse['assignment']>['topicPartitions'] = []
  #wake = (): void => {}

  constructor(options: MemberOptions, client: ClusterClient) {
    this.#options = options
    this.#client = client
    void this.#run()
  }

  /** Sends the next heartbeat now, as a client does that notices the closed connection at once. */
  wake(): void {
    this.#wake()
  }

  stop(): void {
    this.#isStopped = true
    this.#connection?.close()
    this.#wake()
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      await this.#session().catch(() => {})
      this.coordinatorId = null
      if (this.#options.rejoins) this.#epoch = 0
      await sleep(RETRY_BACKOFF_MS)
    }
    this.#connection?.close()
  }

  async #session(): Promise<void> {
    const request = { keyType: 0, coordinatorKeys: [this.#options.groupId] }
    const { coordinators } = await (await this.#client.anyConnection()).requestInVersion('FindCoordinator', 4, request)
    const { errorCode, nodeId, host, port } = coordinators[0]!
    this.#check(errorCode)
    if (this.#connection?.isOpen !== true || this.#connection.address.port !== port) {
      this.#connection?.close()
      this.#connection = await openConnection(host, port, SESSION_TIMEOUT_MS)
    }
    const connection = this.#connection
    while (!this.#isStopped) {
      await (this.#options.protocol === 'classic' ? this.#classicStep(connection) : this.#consumerStep(connection))
      if (this.coordinatorId === null) await this.#commit(connection)
      this.coordinatorId = nodeId
      await new Promise<void>((resolve) => {
        this.#wake = resolve
        setTimeout(resolve, HEARTBEAT_INTERVAL_MS).unref()
      })
    }
  }

  async #classicStep(connection: BrokerConnection): Promise<void> {
    const { groupId } = this.#options
    if (this.#epoch > 0) {
      const request = { groupId, generationId: this.#epoch, memberId: this.#memberId }
      return this.#check((await connection.requestInVersion('Heartbeat', 4, request)).errorCode)
    }
    const { errorCode, memberId, generationId, members } = await connection.requestInVersion('JoinGroup', 7, {
      groupId,
      memberId: this.#memberId,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.alloc(100) }],
    })
    if (memberId !== '') this.#memberId = memberId
    if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) return this.#classicStep(connection)
    this.#check(errorCode)
    const assignments = members.map((member) => ({ memberId: member.memberId, assignment: Buffer.alloc(100) }))
    const request = { groupId, generationId, memberId, protocolType: 'consumer', protocolName: 'range', assignments }
    this.#check((await connection.requestInVersion('SyncGroup', 5, request)).errorCode)
    this.#epoch = generationId
  }

  async #consumerStep(connection: BrokerConnection): Promise<void> {
    const { groupId, topic } = this.#options
    this.#memberId ||= randomUUID()
    if (this.#epoch === 0) this.#owned = []
    const { errorCode, memberEpoch, assignment } = await connection.requestInVersion('ConsumerGroupHeartbeat', 1, {
      groupId,
      memberId: this.#memberId,
      memberEpoch: this.#epoch,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      subscribedTopicNames: [topic],
      topicPartitions: this.#owned,
    })
    this.#check(errorCode)
    this.#epoch = memberEpoch
    this.#owned = assignment?.topicPartitions ?? this.#owned
    if (this.#owned.length > 0) return
    await sleep(RETRY_BACKOFF_MS)
    return this.#consumerStep(connection)
  }

  async #commit(connection: BrokerConnection): Promise<void> {
    const { groupId, topic } = this.#options
    const fetched = await connection.requestInVersion('OffsetFetch', 8, { groups: [{ groupId, topics: null }] })
    this.#check(fetched.groups[0]!.errorCode)
    const { topics } = await connection.requestInVersion('OffsetCommit', 9, {
      groupId,
      memberId: this.#memberId,
      generationIdOrMemberEpoch: this.#epoch,
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }] }],
    })
    this.#check(topics[0]!.partitions[0]!.errorCode)
  }

  #check(errorCode: number): void {
    if (errorCode === ErrorCode.NONE) return
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_MEMBER_EPOCH) {
      this.lostSessions++
      this.#memberId = ''
      this.#epoch = 0
    }
    throw new Error(errorName(errorCode))
  }
}
