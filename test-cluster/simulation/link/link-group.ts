/** X6: a consumer group that runs in whichever cluster is writable, and resumes at the offsets that it finds there. */
import { ApiKey } from '@kavka/protocol'
import type { ConsumerGroupHeartbeatResponse, OffsetCommitResponse, OffsetFetchResponse } from '@kavka/protocol'
import type { Client } from '../clients/client.ts'
import { CoordinatorClient } from '../operator/coordinator-client.ts'
import { pickIfAny } from '../operator/operator-load.ts'
import type { PartitionId } from './link-history.ts'
import { COMPACTED_TOPIC, PLAIN_TOPIC } from './link-load.ts'
import { readPartition } from './link-reader.ts'
import type { Site } from './site.ts'

const GROUP = 'billing'
const LEAVE = -1

export class LinkGroup {
  readonly #site: Site
  readonly #client: Client
  readonly #coordinator: CoordinatorClient
  /** Otherwise the consumer assigns its partitions itself. */
  readonly #joins: boolean
  /** Where the next read of each partition starts. */
  readonly #checked = new Map<string, number>()
  #memberEpoch = LEAVE

  constructor(site: Site) {
    this.#site = site
    this.#client = site.newClient('consumer')
    this.#coordinator = new CoordinatorClient(this.#client, 'group', GROUP)
    this.#joins = this.#client.random.below(2) === 0
  }

  /** In a standby cluster, the consumer only checks the records and the offsets. */
  async run(): Promise<void> {
    const site = this.#site
    const { random } = this.#client
    for (; ; await site.sleep(1_000 * random.unit())) {
      const isActive = !site.isStandby && site.writeStops.size === 0
      const id = pickIfAny(random, site.partitions)
      if (id === undefined) continue
      if (this.#joins && (isActive || this.#memberEpoch !== LEAVE)) await this.#heartbeat(isActive)
      if (!site.writeStops.has('settle')) await this.visit(id, isActive)
    }
  }

  /** Returns null on failure, and -1 if the group has no offset. */
  async committed({ topicId, partition }: PartitionId): Promise<number | null> {
    const groups = [{ groupId: GROUP, topics: [{ topicId, partitionIndexes: [partition] }] }]
    const response = await this.#coordinator.ask<OffsetFetchResponse>(
      { apiKey: ApiKey.OffsetFetch, apiVersion: 10, body: { groups } },
      ({ groups: [group] }) => group!.errorCode || group!.topics[0]!.partitions[0]!.errorCode,
    )
    return response?.groups[0]!.topics[0]!.partitions[0]!.committedOffset ?? null
  }

  async visit(id: PartitionId, consumes: boolean): Promise<void> {
    const { history, cluster, name } = this.#site
    const { lineage, rewinds } = history.of(id)
    const rewindCount = rewinds.length
    const offset = await this.committed(id)
    const key = `${id.topicId}/${id.partition}/${rewindCount}`
    const content = await readPartition(this.#site, this.#client, id, this.#checked.get(key))
    this.#checked.set(key, Math.min(offset ?? 0, content?.endOffset ?? 0))
    if (offset === null || content === null || rewinds.length > rewindCount) return
    // The group never sees a record that the cleaner has removed, but the other cluster may still have it.
    if (id.topic !== COMPACTED_TOPIC && !lineage.hadUncleanElection) {
      const skipped = content.records.find((one) => one.offset < offset && !lineage.processed.has(one.value))
      cluster.world.judge('X6 OffsetSkipsNothing', skipped === undefined, { name, ...id, offset, skipped, rewinds })
    }
    if (!consumes || this.#site.isStandby || content.endOffset <= offset) return
    for (const one of lineage.written) if (one.offset < content.startOffset) lineage.processed.add(one.value)
    for (const { value } of content.records) lineage.processed.add(value)
    await this.#commit(id, content.endOffset, content.lastEpoch)
  }

  async #commit({ topicId, partition }: PartitionId, committedOffset: number, committedLeaderEpoch: number) {
    const topics = [{ topicId, partitions: [{ partitionIndex: partition, committedOffset, committedLeaderEpoch }] }]
    const member = this.#memberEpoch > 0 && {
      memberId: this.#client.name,
      generationIdOrMemberEpoch: this.#memberEpoch,
    }
    await this.#coordinator.ask<OffsetCommitResponse>(
      { apiKey: ApiKey.OffsetCommit, apiVersion: 10, body: { groupId: GROUP, ...member, topics } },
      (response) => response.topics[0]!.partitions[0]!.errorCode,
    )
  }

  /** After an error, the member joins again. */
  async #heartbeat(isActive: boolean): Promise<void> {
    const memberEpoch = isActive || this.#memberEpoch === 0 ? Math.max(0, this.#memberEpoch) : LEAVE
    const joining = { rebalanceTimeoutMs: 30_000, subscribedTopicNames: [PLAIN_TOPIC], topicPartitions: [] }
    const body = { groupId: GROUP, memberId: this.#client.name, memberEpoch, ...(memberEpoch === 0 && joining) }
    const request = { apiKey: ApiKey.ConsumerGroupHeartbeat, apiVersion: 1, body }
    const response = await this.#coordinator.ask<ConsumerGroupHeartbeatResponse>(request, ({ errorCode }) => errorCode)
    this.#memberEpoch = response?.memberEpoch ?? 0
  }
}
