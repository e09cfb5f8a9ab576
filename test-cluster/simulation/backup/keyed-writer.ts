/** B12 and B13: a client that writes and deletes the keys of a compacted topic, and commits each offset. */
import { ApiKey, buildBatch, ErrorCode, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { OffsetCommitResponse, ProduceResponse } from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import type { Client } from '../clients/client.ts'
import { CoordinatorClient } from '../operator/coordinator-client.ts'
import { KEYED_TOPIC } from './backup-load.ts'
import { judgeOffsets } from './point-history.ts'
import { committedRecords } from './record-history.ts'
import type { PlainRecord } from './record-history.ts'
import { groupOffsetsOf } from './stored-point.ts'
import type { StoredPoint } from './stored-point.ts'

const TIMEOUT_MS = 2_000
const PARTITION = { topic: KEYED_TOPIC, partition: 0 }
const SETTINGS = {
  'cleanup.policy': 'compact',
  'segment.ms': '700',
  'delete.retention.ms': '100',
  'min.cleanable.dirty.ratio': '0.01',
}

export class KeyedWriter {
  readonly #client: Client
  readonly #acknowledged: (PlainRecord & { readonly atMs: number })[] = []
  /** The keys with a tombstone whose offset is unknown. */
  readonly #maybeDeleted = new Set<string | null>()

  constructor(client: Client) {
    this.#client = client
  }

  /** Runs until the faults end. The keys move on, so that most tombstones are final. */
  async run(pauseMsMax: number): Promise<void> {
    const client = this.#client
    const { cluster, random, process } = client
    const group = new CoordinatorClient(client, 'group', client.name)
    while (!cluster.isHealing) {
      await process.sleep(pauseMsMax * random.unit())
      // The run creates the offsets topic with settings of its own.
      if (!cluster.bucket.image.topics.byName.has(GROUP_METADATA_TOPIC)) continue
      const count = this.#acknowledged.length
      const offset = await this.#write(
        `key-${(count >> 2) + random.below(4)}`,
        random.below(3) === 0 ? null : `value-${cluster.world.nowMs}`,
      )
      if (offset === null) continue
      const topics = [{ name: KEYED_TOPIC, partitions: [{ partitionIndex: 0, committedOffset: offset + 1 }] }]
      const request = { apiKey: ApiKey.OffsetCommit, apiVersion: 8, body: { groupId: client.name, topics } }
      await group.ask<OffsetCommitResponse>(request, (response) => response.topics[0]!.partitions[0]!.errorCode)
    }
  }

  judge(point: StoredPoint, beganMs: number): void {
    const { world } = this.#client.cluster
    const log = point.logs.find(({ topic }) => topic === KEYED_TOPIC)
    if (log?.isCarried === true) return
    const found = new Map((log === undefined ? [] : committedRecords(log)).map((record) => [record.key, record]))
    const owed = this.#acknowledged.filter(({ offset, atMs }) => offset < (log?.endOffset ?? 0) || atMs < beganMs)
    for (const [key, written] of new Map(owed.map((record) => [record.key, record]))) {
      const latest = found.get(key)
      if (latest === undefined) world.probes.hit('point lacks an expired tombstone')
      const isRight =
        latest === undefined
          ? written.value === null || this.#maybeDeleted.has(key)
          : latest.offset > written.offset || latest.value === written.value
      world.judge('B13 PointHasLatestValue', isRight, { point: point.sequence, written, latest })
    }
    const offsets = groupOffsetsOf(point).filter(({ group }) => group === this.#client.name)
    judgeOffsets(world, point, offsets)
  }

  /** Returns null if the outcome is unknown. */
  async #write(key: string, value: string | null): Promise<number | null> {
    const client = this.#client
    const info = await client.infoOf(PARTITION)
    if (info === null) await this.#createTopic()
    if (info?.leader == null) {
      client.stale(PARTITION)
      return null
    }
    const timestamp = Math.floor(client.process.wallMs())
    const records = buildBatch(
      [{ timestamp, key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }],
      {},
    )
    const body = {
      acks: -1,
      timeoutMs: TIMEOUT_MS,
      topicData: [{ name: KEYED_TOPIC, partitionData: [{ index: 0, records }] }],
    }
    const wasInDoubt = this.#maybeDeleted.has(key)
    if (value === null) this.#maybeDeleted.add(key)
    const response = await ask<ProduceResponse>(
      client,
      info.leader,
      { apiKey: ApiKey.Produce, apiVersion: 12, body },
      TIMEOUT_MS,
    )
    const result = response?.responses[0]?.partitionResponses[0]
    if (result?.errorCode !== ErrorCode.NONE) {
      client.stale(PARTITION)
      return null
    }
    if (!wasInDoubt) this.#maybeDeleted.delete(key)
    this.#acknowledged.push({ key, value, offset: result.baseOffset, atMs: client.cluster.world.nowMs })
    return result.baseOffset
  }

  async #createTopic(): Promise<void> {
    const client = this.#client
    const configs = Object.entries(SETTINGS).map(([name, value]) => ({ name, value }))
    const { replicationFactor } = client.cluster.swarm
    const body = {
      topics: [{ name: KEYED_TOPIC, numPartitions: 1, replicationFactor, configs }],
      timeoutMs: TIMEOUT_MS,
    }
    await ask(client, client.anyNode(), { apiKey: ApiKey.CreateTopics, apiVersion: 7, body }, TIMEOUT_MS)
  }
}
