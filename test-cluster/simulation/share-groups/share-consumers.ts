/** Runs a share group's consumers and producer, and checks that all records are eventually settled. */
import { batchCrc, buildBatch, ApiKey, ErrorCode, SHARE_GROUP_STATE_TOPIC } from '@kavka/protocol'
import type { DescribeShareGroupOffsetsResponse } from '@kavka/protocol'
import { Admin } from '../clients/admin.ts'
import { ask } from '../clients/ask.ts'
import { Coordinator } from '../clients/coordinator.ts'
import { produce } from '../clients/produce.ts'
import type { Cluster } from '../cluster.ts'
import { ShareConsumer } from './share-consumer.ts'
import type { ShareGroupLoad } from './share-group-load.ts'
import { SHARED_PARTITIONS, SHARED_TOPIC, SHARERS } from './shared-topic.ts'

const TIMEOUT_MS = 1_500
const KEPT = { 'cleanup.policy': 'delete', 'retention.ms': '-1' }

export class ShareConsumers {
  readonly #cluster: Cluster
  readonly #admin: Admin
  readonly #coordinator: Coordinator
  readonly #consumers: ShareConsumer[] = []
  /** The group's start offsets, as reported by its coordinator. */
  readonly #startOffsets = new Map<number, number>()
  readonly nextAddress: number
  #isStopping = false

  constructor(load: ShareGroupLoad, firstAddress: number, cluster: Cluster) {
    this.#cluster = cluster
    this.#admin = new Admin('sharer-admin', firstAddress, cluster)
    this.#coordinator = new Coordinator(this.#admin.client, SHARERS)
    this.nextAddress = firstAddress + 1 + load.memberCount
    void this.#begin(load, firstAddress + 1)
  }

  stop(): void {
    this.#isStopping = true
    for (const consumer of this.#consumers) consumer.isStopping = true
    void this.#follow()
  }

  /** Describes the first partition with unsettled records. Returns null if there is none. */
  unsettled(): string | null {
    for (let partition = 0; partition < SHARED_PARTITIONS; partition++) {
      const leader = this.#cluster.image.topics.byName.get(SHARED_TOPIC)?.partitions[partition]?.leader ?? null
      if (leader === null) return `partition ${partition} has no leader`
      const end = this.#cluster.node(leader)?.replicas?.partition({ topic: SHARED_TOPIC, partition })?.log.logEndOffset
      const start = this.#startOffsets.get(partition)
      if (end === undefined || (end > 0 && start !== end))
        return `partition ${partition} is settled up to ${start} of ${end}`
    }
    return null
  }

  async #begin(load: ShareGroupLoad, firstAddress: number): Promise<void> {
    const { client } = this.#admin
    for (const topic of [SHARED_TOPIC, SHARE_GROUP_STATE_TOPIC]) {
      while (!(await this.#admin.createTopic(topic, SHARED_PARTITIONS, KEPT))) await client.process.sleep(200)
    }
    for (let index = 0; index < load.memberCount; index++) {
      const consumer = new ShareConsumer(`sharer-${index}`, firstAddress + index, this.#cluster, load)
      consumer.isStopping = this.#isStopping
      this.#consumers.push(consumer)
    }
    while (!this.#isStopping) {
      await this.#write()
      await client.pause(client.random.unit() * 400)
    }
  }

  async #write(): Promise<void> {
    const { client } = this.#admin
    const topicPartition = { topic: SHARED_TOPIC, partition: client.random.below(SHARED_PARTITIONS) }
    const info = await client.infoOf(topicPartition)
    if (info === null || info.leader === null) return client.stale(topicPartition)
    const count = 1 + client.random.below(6)
    const timestamp = client.process.wallMs()
    const records = buildBatch(
      Array.from({ length: count }, (_, index) => ({ timestamp, key: null, value: Buffer.from(`job ${index}`) })),
      {},
    )
    const batch = { topicPartition, topicId: info.topicId, records, crc: batchCrc(records, 0), count }
    const produced = await produce(this.#cluster, client.connections.orderedTo(info.leader), [batch], {
      acks: -1,
      timeoutMs: TIMEOUT_MS,
    })
    if (produced?.[0]?.errorCode !== ErrorCode.NONE) client.stale(topicPartition)
  }

  async #follow(): Promise<void> {
    const { client } = this.#admin
    for (;;) {
      await client.process.sleep(300)
      const coordinator = await this.#coordinator.find()
      if (coordinator === null) continue
      const body = { groups: [{ groupId: SHARERS, topics: null }] }
      const request = { apiKey: ApiKey.DescribeShareGroupOffsets, apiVersion: 1, body }
      const answer = await ask<DescribeShareGroupOffsetsResponse>(client, coordinator, request, TIMEOUT_MS)
      const group = answer?.groups[0]
      if (group?.errorCode !== ErrorCode.NONE) this.#coordinator.forget()
      for (const { topicId, partitions } of group?.topics ?? []) {
        for (const { partitionIndex, startOffset } of partitions) {
          this.#startOffsets.set(partitionIndex, startOffset)
          this.#cluster.deliveries.passed(topicId, partitionIndex, startOffset)
        }
      }
    }
  }
}
