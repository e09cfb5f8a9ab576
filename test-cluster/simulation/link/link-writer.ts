/** An idempotent or transactional producer. Both clusters always have them, also while their topics are linked. */
import { ApiKey, buildBatch, ErrorCode } from '@kavka/protocol'
import type { EndTxnResponse, InitProducerIdResponse, ProduceResponse } from '@kavka/protocol'
import { plainRecordsOf, storedBatchesOf } from '../backup/record-history.ts'
import { ask, newProducerId } from '../clients/ask.ts'
import type { Client } from '../clients/client.ts'
import { CoordinatorClient } from '../operator/coordinator-client.ts'
import { pickIfAny } from '../operator/operator-load.ts'
import { TIMEOUT_MS } from '../operator/writers.ts'
import { identityOf } from './link-history.ts'
import type { OwedRecord, PartitionId } from './link-history.ts'
import { COMPACTED_TOPIC } from './link-load.ts'
import type { Site } from './site.ts'

type Identity = Pick<InitProducerIdResponse, 'producerId' | 'producerEpoch'>

const ATTEMPTS_MAX = 5
const KEY_COUNT = 100
const TRANSACTION_TIMEOUT_MS = 8_000

export class LinkWriter {
  readonly #site: Site
  readonly #client: Client
  readonly #sequences = new Map<string, number>()
  #count = 0

  constructor(site: Site, role: string) {
    this.#site = site
    this.#client = site.newClient(role)
  }

  /** Without an ID of its own, the producer requests one. A failed batch starts a new epoch. */
  async runIdempotent(producerId: number | null): Promise<void> {
    for (let producerEpoch = 0; ;) {
      const id = await this.#nextPartition(this.#site.cluster.isHealing ? 2_000 : 600)
      producerId ??= await newProducerId(this.#client, TIMEOUT_MS)
      if (producerId === null) continue
      const records = await this.#write(id, { producerId, producerEpoch }, null)
      for (const record of records ?? []) this.#site.history.owe(id, record)
      if (records !== null) continue
      producerEpoch++
      this.#sequences.clear()
    }
  }

  async runTransactional(): Promise<void> {
    const transactionalId = this.#client.name
    const coordinator = new CoordinatorClient(this.#client, 'transaction', transactionalId)
    const body = { transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS }
    const init = { apiKey: ApiKey.InitProducerId, apiVersion: 4, body }
    for (let identity: Identity | null = null; ;) {
      identity ??= await coordinator.ask<InitProducerIdResponse>(init, ({ errorCode }) => errorCode)
      const ids = [await this.#nextPartition(600), await this.#nextPartition(0)]
      identity &&= await this.#transact(coordinator, identity, ids)
    }
  }

  async #transact(
    coordinator: CoordinatorClient,
    { producerId, producerEpoch }: Identity,
    ids: readonly PartitionId[],
  ) {
    const { history, cluster } = this.#site
    const { name: transactionalId, process, random } = this.#client
    const written: (readonly [PartitionId, OwedRecord])[] = []
    this.#sequences.clear()
    for (const id of ids) {
      const records = await this.#write(id, { producerId, producerEpoch }, transactionalId)
      if (records === null) return null
      written.push(...records.map((record) => [id, record] as const))
    }
    await process.sleep(random.unit() * (random.below(2) === 0 ? 200 : 2_500))
    const committed = random.below(3) > 0
    if (committed) for (const [, { value }] of written) history.unconfirmed.delete(value)
    const request = {
      apiKey: ApiKey.EndTxn,
      apiVersion: 5,
      body: { transactionalId, producerId, producerEpoch, committed },
    }
    const response = await coordinator.ask<EndTxnResponse>(request, ({ errorCode }) => errorCode, {
      arriving: ({ id }) => cluster.steps.taken('end', id),
    })
    if (response !== null && committed) for (const [id, record] of written) history.owe(id, record)
    return response
  }

  async #nextPartition(pauseMsMax: number): Promise<PartitionId> {
    const { process, random } = this.#client
    for (await process.sleep(pauseMsMax * random.unit()); ; await process.sleep(300)) {
      const id = this.#site.writeStops.size > 0 ? undefined : pickIfAny(random, this.#site.partitions)
      if (id !== undefined) return id
    }
  }

  /** Returns null unless the batch was acknowledged. */
  async #write(id: PartitionId, identity: Identity, transactionalId: string | null): Promise<OwedRecord[] | null> {
    const client = this.#client
    const records = this.#newBatch(id, identity, transactionalId !== null)
    const topicData = [{ topicId: id.topicId, partitionData: [{ index: id.partition, records }] }]
    const request = {
      apiKey: ApiKey.Produce,
      apiVersion: 13,
      body: { transactionalId, acks: -1, timeoutMs: TIMEOUT_MS, topicData },
    }
    for (let attempt = 0; attempt < ATTEMPTS_MAX && this.#site.writeStops.size === 0; attempt++) {
      const leader = (await client.infoOf(id))?.leader ?? client.anyNode()
      let epoch = -1
      if (transactionalId !== null) client.cluster.steps.taken('write', leader)
      const response = await ask<ProduceResponse>(client, leader, request, 2 * TIMEOUT_MS, {
        arriving: (node) => void (epoch = node.replicas?.partition(id)?.leaderEpoch ?? -1),
      })
      const result = response?.responses[0]!.partitionResponses[0]
      if (result?.errorCode === ErrorCode.NONE) return this.#acknowledged(id, records, result.baseOffset, epoch)
      // The epochs of this producer only rise, so a higher one belongs to the other cluster's producer.
      const isFenced = transactionalId === null && result?.errorCode === ErrorCode.INVALID_PRODUCER_EPOCH
      client.cluster.world.judge('X5 ProducerIsNotFenced', !isFenced, { name: client.name, ...id, ...identity })
      if (result?.errorCode === ErrorCode.POLICY_VIOLATION) {
        await client.process.sleep(1_000)
        break
      }
      client.stale(id)
      await client.process.sleep(150)
    }
    return null
  }

  #newBatch({ topic, topicId, partition }: PartitionId, identity: Identity, transactional: boolean): Buffer {
    const { name, random, process } = this.#client
    const records = Array.from({ length: 1 + random.below(3) }, () => {
      const value = topic === COMPACTED_TOPIC && random.below(4) === 0 ? null : `<${name}/${this.#count++}>`
      if (transactional && value !== null) this.#site.history.unconfirmed.add(value)
      // Some keys are rare, so that a wrong value stays until the clusters are compared.
      const key = Buffer.from(`key-${random.below(1 + random.below(KEY_COUNT))}`)
      return { timestamp: Math.floor(process.wallMs()), key, value: value === null ? null : Buffer.from(value) }
    })
    const baseSequence = this.#sequences.get(topicId + partition) ?? 0
    this.#sequences.set(topicId + partition, baseSequence + records.length)
    return buildBatch(records, { ...identity, baseSequence, transactional })
  }

  /** A batch that is mistaken for a duplicate of the other cluster's batch is acknowledged but not stored. */
  #acknowledged(id: PartitionId, sent: Buffer, baseOffset: number, epoch: number): OwedRecord[] {
    const { history, cluster } = this.#site
    const batch = storedBatchesOf(sent)[0]!
    history.acknowledged++
    return plainRecordsOf(batch).map((one) => {
      const record = { ...one, offset: baseOffset + one.offset, epoch, cause: 'acknowledged' } as const
      const isStored = history.of(id).lineage.committed.has(identityOf(batch, record))
      cluster.world.judge('X5 RecordIsStoredOnce', isStored, { ...id, ...record })
      return record
    })
  }
}
