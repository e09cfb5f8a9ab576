/**
 * A share group consumer process that restarts repeatedly. It accepts, releases, rejects, renews or ignores records,
 * and it pauses, leaves or crashes.
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { ShareGroupHeartbeatResponse } from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import { Client } from '../clients/client.ts'
import { Coordinator } from '../clients/coordinator.ts'
import type { Cluster } from '../cluster.ts'
import type { AcknowledgedRecord } from '../invariants/groups/delivery-checks.ts'
import type { ShareGroupLoad } from './share-group-load.ts'
import { ShareSessions } from './share-sessions.ts'
import type { Acknowledgments, SharedPartition } from './share-sessions.ts'
import { SHARED_TOPIC, SHARERS } from './shared-topic.ts'

const HEARTBEAT_MS = 300
const TIMEOUT_MS = 2_000
const GO_AWAY_PROBABILITY = 0.03
const AWAY_MS_MAX = 4_000
/** Longer than the record lock duration. */
const WORK_MS_MAX = 2_500
const MEANT = ['accept', 'accept', 'accept', 'accept', 'release', 'reject', 'renew', 'forget'] as const
/** Some records fail more often than the default delivery limit, which must not apply to a group without a DLQ. */
const POISON = { every: 8, failures: 6, meant: ['release', 'release', 'forget'] } as const

export class ShareConsumer {
  readonly client: Client
  readonly #load: ShareGroupLoad
  readonly #coordinator: Coordinator
  #lives = 0
  #memberId = ''
  #epoch = 0
  #assigned: readonly number[] = []
  /** True if a response was lost, so the next heartbeat must include all fields. */
  #needsFullHeartbeat = false
  #sessions!: ShareSessions
  /** Acknowledgments to send with the next fetch. */
  #untold: Acknowledgments | null = null
  /** The partition that last had records while stopping. A fetch from an empty one would delay its backlog. */
  #draining: number | null = null
  /** If true, the consumer stays in the group and accepts every record immediately. */
  isStopping = false

  constructor(name: string, address: number, cluster: Cluster, load: ShareGroupLoad) {
    this.client = new Client(name, address, cluster)
    this.#load = load
    this.#coordinator = new Coordinator(this.client, SHARERS)
    this.#start()
    void this.#speak()
    void this.#work()
  }

  #start(): void {
    this.#memberId = `${this.client.name}-${this.#lives++}`
    this.#epoch = 0
    this.#assigned = []
    this.#untold = null
    this.#sessions = new ShareSessions(this.client, this.#memberId)
  }

  async #speak(): Promise<void> {
    const { client } = this
    for (;;) {
      await client.process.sleep(HEARTBEAT_MS)
      if (!this.isStopping && client.random.unit() < GO_AWAY_PROBABILITY) await this.#goAway()
      const answer = await this.#heartbeat(this.#epoch)
      if (answer?.errorCode !== ErrorCode.NONE) this.#needsFullHeartbeat = true
      if (answer === null) continue
      const { errorCode, memberEpoch, assignment } = answer
      if (errorCode === ErrorCode.NOT_COORDINATOR) this.#coordinator.forget()
      else if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_MEMBER_EPOCH) this.#epoch = 0
      else if (errorCode === ErrorCode.NONE) {
        this.#epoch = memberEpoch
        this.#needsFullHeartbeat = false
        if (assignment !== null) this.#assigned = assignment.topicPartitions.flatMap(({ partitions }) => partitions)
      }
    }
  }

  async #heartbeat(memberEpoch: number): Promise<ShareGroupHeartbeatResponse | null> {
    const coordinator = await this.#coordinator.find()
    if (coordinator === null) return null
    const subscribedTopicNames = memberEpoch === 0 || this.#needsFullHeartbeat ? [SHARED_TOPIC] : null
    const body = { groupId: SHARERS, memberId: this.#memberId, memberEpoch, rackId: null, subscribedTopicNames }
    this.client.cluster.groupSteps.taken('ShareGroupHeartbeat', coordinator)
    const answer = await ask<ShareGroupHeartbeatResponse>(
      this.client,
      coordinator,
      { apiKey: ApiKey.ShareGroupHeartbeat, apiVersion: 1, body },
      TIMEOUT_MS,
    )
    if (answer === null) this.#coordinator.forget()
    return answer
  }

  async #goAway(): Promise<void> {
    const { client } = this
    const { probes, scheduler } = client.cluster.world
    const die = client.random.unit()
    if (die < 0.5) {
      probes.hit('share member paused')
      client.process.pause()
      scheduler.after(client.random.unit() * AWAY_MS_MAX, () => client.process.resume())
      return
    }
    probes.hit('share member died or left')
    if (die < 0.75) await this.#heartbeat(-1)
    client.connections.hangUp()
    this.#start()
    await client.process.sleep(client.random.unit() * AWAY_MS_MAX)
  }

  async #work(): Promise<void> {
    const { client } = this
    for (;;) {
      const pauseMs = 50 + client.random.unit() * 100
      await (this.isStopping ? client.process.sleep(pauseMs) : client.pause(pauseMs))
      const drawn = this.#assigned[client.random.below(Math.max(1, this.#assigned.length))]
      const partition = this.#assigned.find((one) => one === this.#draining) ?? drawn
      this.#draining = null
      if (partition === undefined) continue
      const topicPartition = { topic: SHARED_TOPIC, partition }
      const info = await client.infoOf(topicPartition)
      const isRead =
        info !== null &&
        info.leader !== null &&
        (await this.#read({ topicId: info.topicId, partition, leader: info.leader }))
      if (!isRead) client.stale(topicPartition)
    }
  }

  async #read(at: SharedPartition): Promise<boolean> {
    const sessions = this.#sessions
    const told = this.#untold
    this.#untold = null
    const answer = await sessions.fetch(at, this.#load.recordsMax, told)
    if (answer === null) return false
    const partitions = answer.responses.flatMap((topic) => topic.partitions)
    for (const { partitionIndex, acquiredRecords } of partitions) {
      const records = acquiredRecords.flatMap(({ firstOffset, lastOffset, deliveryCount }) =>
        Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => ({
          offset: firstOffset + index,
          deliveryCount,
        })),
      )
      if (records.length > 0 && this.isStopping) this.#draining = partitionIndex
      if (records.length > 0) await this.#settle(sessions, { ...at, partition: partitionIndex }, records)
    }
    return partitions.every(({ errorCode }) => errorCode === ErrorCode.NONE)
  }

  async #settle(
    sessions: ShareSessions,
    at: SharedPartition,
    records: readonly Omit<AcknowledgedRecord, 'type'>[],
  ): Promise<void> {
    const { client } = this
    if (!this.isStopping) await client.process.sleep(client.random.unit() ** 3 * WORK_MS_MAX)
    const said = records.flatMap((record): AcknowledgedRecord[] => {
      const isPoison = record.offset % POISON.every === 1 && record.deliveryCount <= POISON.failures
      const meant = isPoison ? POISON.meant : MEANT
      const type = this.isStopping ? 'accept' : meant[client.random.below(meant.length)]!
      return type === 'forget' ? [] : [{ ...record, type }]
    })
    if (said.length === 0) return
    client.cluster.deliveries.decided(at.topicId, at.partition, said)
    // A renewal must be sent in a request that fetches nothing.
    if (client.random.unit() < 0.5 && this.#untold === null && !said.some(({ type }) => type === 'renew')) {
      if (sessions === this.#sessions) this.#untold = { at, records: said }
      return
    }
    if (!(await sessions.acknowledge(at, said))) return
    const renewed = said
      .filter(({ type }) => type === 'renew')
      .map((record): AcknowledgedRecord => ({ ...record, type: 'accept' }))
    client.cluster.deliveries.decided(at.topicId, at.partition, renewed)
    if (renewed.length > 0) await sessions.acknowledge(at, renewed)
  }
}
