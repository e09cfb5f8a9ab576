/** B16: a client that sends each write to another partition, after the acknowledgment of the previous write. */
import { ApiKey, buildBatch, ErrorCode } from '@kavka/protocol'
import type { ProduceResponse } from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import type { Client } from '../clients/client.ts'
import { CHAIN_TOPIC } from './backup-load.ts'
import type { StoredPoint } from './stored-point.ts'

const TIMEOUT_MS = 2_000
const RETRY_MS = 200
const PARTITIONS = 3

export class ChainWriter {
  readonly #client: Client
  readonly #acks: -1 | 1
  readonly #acknowledged: { readonly partition: number; readonly offset: number }[] = []

  /** With `acks` 1, a failover can lose acknowledged writes, so only a run without faults may use it. */
  constructor(client: Client, acks: -1 | 1 = -1) {
    this.#client = client
    this.#acks = acks
  }

  async run(pauseMsMax: number, isOver: () => boolean): Promise<void> {
    const { random, process } = this.#client
    for (let count = 0; !isOver(); count++) {
      const isWritten = await this.#write(count % PARTITIONS)
      await process.sleep(isWritten ? pauseMsMax * random.unit() : RETRY_MS)
    }
  }

  judge(point: StoredPoint): void {
    const logs = point.logs.filter(({ topic, isCarried }) => topic === CHAIN_TOPIC && !isCarried)
    const ends = new Map(logs.map(({ partition, endOffset }) => [partition, endOffset]))
    const writes = this.#acknowledged.filter(({ partition }) => ends.has(partition))
    const isInPoint = ({ partition, offset }: (typeof writes)[number]): boolean => offset < ends.get(partition)!
    const last = writes.findLastIndex(isInPoint)
    const missing = writes.find((one, index) => index < last && !isInPoint(one))
    this.#client.cluster.world.judge('B16 PointHasEarlierWrites', missing === undefined, {
      point: point.sequence,
      missing,
      later: writes[last],
    })
  }

  async #write(partition: number): Promise<boolean> {
    const client = this.#client
    const target = { topic: CHAIN_TOPIC, partition }
    const info = await client.infoOf(target)
    if (info === null) await this.#createTopic()
    const records = buildBatch(
      [{ timestamp: Math.floor(client.process.wallMs()), key: null, value: Buffer.from('link') }],
      {},
    )
    const topicData = [{ name: CHAIN_TOPIC, partitionData: [{ index: partition, records }] }]
    const request = {
      apiKey: ApiKey.Produce,
      apiVersion: 12,
      body: { acks: this.#acks, timeoutMs: TIMEOUT_MS, topicData },
    }
    const response = info?.leader == null ? null : await ask<ProduceResponse>(client, info.leader, request, TIMEOUT_MS)
    const result = response?.responses[0]?.partitionResponses[0]
    if (result?.errorCode !== ErrorCode.NONE) {
      client.stale(target)
      return false
    }
    this.#acknowledged.push({ partition, offset: result.baseOffset })
    return true
  }

  async #createTopic(): Promise<void> {
    const client = this.#client
    const { replicationFactor } = client.cluster.swarm
    const body = {
      topics: [{ name: CHAIN_TOPIC, numPartitions: PARTITIONS, replicationFactor }],
      timeoutMs: TIMEOUT_MS,
    }
    await ask(client, client.anyNode(), { apiKey: ApiKey.CreateTopics, apiVersion: 7, body }, TIMEOUT_MS)
  }
}
