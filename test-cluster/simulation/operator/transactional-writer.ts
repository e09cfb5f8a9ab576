/** A transactional producer that leaves its transactions open long enough for the operator to delete their topics. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  EndTxnResponse,
  InitProducerIdResponse,
  TxnOffsetCommitResponse,
  OffsetFetchResponse,
  Uuid,
} from '@kavka/protocol'
import { Client } from '../clients/client.ts'
import type { SimulatedNode } from '../node/simulated-node.ts'
import { CoordinatorClient } from './coordinator-client.ts'
import { producerOf } from './ledger.ts'
import type { Lineage, Transaction } from './ledger.ts'
import type { Scene } from './scene.ts'
import { anyKnownPartition, deliver } from './writers.ts'

const TRANSACTION_TIMEOUT_MS = 8_000

interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

export class TransactionalWriter {
  readonly #scene: Scene
  readonly #client: Client
  readonly #transactions: CoordinatorClient
  readonly #group: CoordinatorClient
  readonly #usesIds: boolean
  /** Only one producer sends offsets, so that the order of its transactions is the order of the offsets. */
  readonly #sendsOffsets: boolean

  constructor(scene: Scene, name: string, address: number, sendsOffsets: boolean) {
    this.#scene = scene
    this.#client = new Client(name, address, scene.cluster)
    this.#transactions = new CoordinatorClient(this.#client, 'transaction', name)
    this.#group = new CoordinatorClient(this.#client, 'group', name)
    this.#usesIds = this.#client.random.below(2) === 0
    this.#sendsOffsets = sendsOffsets
  }

  async run(): Promise<void> {
    const { ledger } = this.#scene
    const { process, random } = this.#client
    let identity: Identity | null = null
    for (; ledger.isWriting; await process.sleep(600 * random.unit())) {
      if (ledger.isPaused) continue
      identity = identity === null ? await this.#init() : await this.#transact(identity)
      const target = this.#sendsOffsets && !ledger.isPaused ? await anyKnownPartition(this.#client) : null
      if (target !== null) await this.checkOffset(target.topicId)
    }
  }

  /** D6. The metadata of the offset names its transaction. */
  async checkOffset(topicId: Uuid): Promise<void> {
    const { ledger, history, image } = this.#scene
    const lineage = ledger.lineageOf(topicId, image)
    if (lineage === null) return
    const committedBefore = lineage.offsetTransaction
    const groups = [{ groupId: this.#client.name, topics: [{ topicId, partitionIndexes: [0] }] }]
    const request = { apiKey: ApiKey.OffsetFetch, apiVersion: 10, body: { groups, requireStable: true } }
    const answer = await this.#group.ask<OffsetFetchResponse>(request, ({ groups: [group] }) => {
      return group!.errorCode || group!.topics[0]!.partitions[0]!.errorCode
    })
    const found = answer?.groups[0]?.topics[0]?.partitions[0]
    if (found !== undefined && !lineage.isDeleted)
      history.transactionalOffset(lineage, committedBefore, found.committedOffset < 0 ? -1 : Number(found.metadata))
  }

  async #init(): Promise<Identity | null> {
    const body = {
      transactionalId: this.#client.name,
      transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
      producerId: -1,
      producerEpoch: -1,
    }
    const request = { apiKey: ApiKey.InitProducerId, apiVersion: 4, body }
    return identityIn(await this.#transactions.ask<InitProducerIdResponse>(request, ({ errorCode }) => errorCode))
  }

  /** Returns the identity for the next transaction, or null if the producer must start again. */
  async #transact(identity: Identity): Promise<Identity | null> {
    const { ledger, world } = this.#scene
    const client = this.#client
    const target = await anyKnownPartition(client)
    if (target === null) return identity
    const transaction = ledger.newTransaction(producerOf(identity), world.nowMs)
    const options = { ...identity, baseSequence: 0, transaction, timestamp: client.process.wallMs() }
    const batch = ledger.newBatch(target, 1, options, world.nowMs)
    if (!(await deliver(this.#scene, client, batch, { usesIds: this.#usesIds, transactionalId: client.name })))
      return null
    const consumed = this.#sendsOffsets ? await this.#sendOffset(identity, transaction, target.topic) : []
    if (consumed === null) return null
    await client.process.sleep(client.random.unit() * (client.random.below(2) === 0 ? 300 : 3_000))
    const committed = client.random.below(3) > 0
    if (committed) transaction.state = 'committing'
    const body = { transactionalId: client.name, ...identity, committed }
    const request = { apiKey: ApiKey.EndTxn, apiVersion: 5, body }
    const answer = await this.#transactions.ask<EndTxnResponse>(request, ({ errorCode }) => errorCode)
    if (answer !== null && committed) {
      transaction.state = 'committed'
      if (new Set(consumed).size === 1 && consumed[0] != null) consumed[0].offsetTransaction = transaction.number
    }
    // A restart of the producer ends what the coordinator knows of the previous transaction.
    return client.random.below(4) === 0 ? null : identityIn(answer)
  }

  /** Returns the topics that had the name during the request, or null on failure. */
  async #sendOffset(identity: Identity, { number }: Transaction, name: string): Promise<(Lineage | null)[] | null> {
    const { name: id } = this.#client
    const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: String(number) }]
    const body = { transactionalId: id, groupId: id, ...identity, topics: [{ name, partitions }] }
    const lineages: (Lineage | null)[] = []
    const look = ({ loader }: SimulatedNode): void =>
      void lineages.push(this.#scene.ledger.lineageOf(name, loader?.publishedImage))
    const answer = await this.#group.ask<TxnOffsetCommitResponse>(
      { apiKey: ApiKey.TxnOffsetCommit, apiVersion: 5, body },
      ({ topics }) => topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR,
      { arriving: look, answering: (_answer, node) => look(node) },
    )
    return answer && lineages
  }
}

function identityIn(answer: Identity | null): Identity | null {
  return answer && { producerId: answer.producerId, producerEpoch: answer.producerEpoch }
}
