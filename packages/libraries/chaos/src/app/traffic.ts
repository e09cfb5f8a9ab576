/**
 * Observes the program's requests at the brokers. An experiment injects its fault while a chosen request waits here, so
 * the moment of the fault does not depend on the speed of the host.
 */
import { ApiKey, errorCodesIn } from '@kavka/protocol'
import type {
  ConsumerGroupHeartbeatRequest,
  EndTxnRequest,
  FetchRequest,
  InitProducerIdRequest,
  JoinGroupRequest,
  OffsetCommitRequest,
  ShareFetchRequest,
  TxnOffsetCommitRequest,
} from '@kavka/protocol'
import type { AppOptions } from './app-options.ts'
import type { BrokerCall, Disposition } from './sandbox.ts'
import { SeenClients } from './seen-clients.ts'
import { WriteLedger } from './write-ledger.ts'
import type { Write } from './write-ledger.ts'

/** A `commit` advances an offset of the input topic. In a transaction, it is the request that ends the transaction. */
export type Moment = 'write' | 'commit' | 'fetch' | 'join'

export interface HeldRequest {
  readonly nodeId: number
  /** For the timeline, such as "the commit of orders-0 at offset 6". */
  readonly description: string
  readonly writes: readonly Write[]
  /** Executes the request and withholds the response. */
  execute(): Promise<unknown>
  /** Executes the request if necessary, and sends the response. */
  respond(): Promise<void>
  /** Closes the connection without a response. */
  close(): void
}

interface Observation {
  readonly moment: Moment
  readonly description: string
  readonly writes?: readonly Write[]
}

/** The session timeout of the group protocols in which the broker sets it. */
const BROKER_SIDE_SESSION_MS = 45_000

export class Traffic {
  readonly ledger: WriteLedger
  readonly clients = new SeenClients()
  readonly groups = new Set<string>()
  /** The input partitions that the program has fetched since its last start. */
  readonly fetchedPartitions = new Set<number>()
  readonly fetchedTopics = new Set<string>()
  readonly writtenTopics = new Set<string>()
  hasConnected = false
  /** The longest session or transaction timeout of the program. */
  timeoutMsMax = BROKER_SIDE_SESSION_MS
  readonly #input: string | null
  readonly #startOffsets: readonly number[]
  readonly #highestCommits: Map<number, number>
  readonly #transactionCommits = new Map<string, Observation>()
  #trap: { readonly moment: Moment; readonly spring: (request: HeldRequest) => void } | null = null
  #heldWrites: HeldRequest[] | null = null
  #isDisconnected = false

  constructor({ input, outputs }: Pick<AppOptions, 'input' | 'outputs'>, startOffsets: readonly number[]) {
    this.#input = input
    this.#startOffsets = startOffsets
    this.#highestCommits = new Map(startOffsets.entries())
    this.ledger = new WriteLedger((topic) => {
      this.writtenTopics.add(topic)
      return outputs.includes(topic) || (input === null && outputs.length === 0)
    })
  }

  /** Passes the next such request to `spring`, synchronously, so that no later request overtakes it. */
  trap(moment: Moment, spring: (request: HeldRequest) => void): void {
    this.#trap = { moment, spring }
  }

  /** Delays writes to the output topics, as a slow network does. */
  holdWrites(): void {
    this.#heldWrites ??= []
  }

  releaseWrites(): void {
    const held = this.#heldWrites ?? []
    this.#heldWrites = null
    for (const request of held) void request.respond()
  }

  /** Discards the requests that a killed program still has in flight. */
  disconnect(): void {
    this.#isDisconnected = true
    this.fetchedPartitions.clear()
    for (const request of this.#heldWrites ?? []) request.close()
    this.#heldWrites = null
  }

  connect(): void {
    this.#isDisconnected = false
  }

  intercept(call: BrokerCall): Promise<Disposition> {
    if (this.#isDisconnected) return Promise.resolve('close')
    this.hasConnected = true
    const { moment, description = '', writes = [] } = this.#observe(call) ?? {}
    return new Promise((resolve, reject) => {
      let executed: Promise<object | null> | null = null
      const execute = (): Promise<object | null> => (executed ??= call.execute())
      const respond = (): Promise<void> =>
        execute().then((response) => {
          if (response !== null) this.#responded(call, writes, response)
          resolve('respond')
        }, reject)
      const request = { nodeId: call.nodeId, description, writes, execute, respond, close: () => resolve('close') }
      const trap = this.#trap
      if (trap !== null && trap.moment === moment) {
        this.#trap = null
        trap.spring(request)
      } else if (moment === 'write' && this.#heldWrites !== null) this.#heldWrites.push(request)
      else void respond()
    })
  }

  #observe(call: BrokerCall): Observation | null {
    switch (call.apiKey) {
      case ApiKey.Produce: {
        this.clients.observe(call, 'producer')
        const writes = this.ledger.received(call)
        if (writes[0] === undefined) return null
        return { moment: 'write', description: `a write to ${writes[0].topic}-${writes[0].partition}`, writes }
      }
      case ApiKey.Fetch:
      case ApiKey.ShareFetch:
        return this.#observeFetch(call)
      case ApiKey.OffsetCommit:
        return this.#observeCommit(call)
      case ApiKey.TxnOffsetCommit: {
        const commit = this.#observeCommit(call)
        if (commit !== null)
          this.#transactionCommits.set((call.request as TxnOffsetCommitRequest).transactionalId, commit)
        return null
      }
      case ApiKey.EndTxn: {
        const { transactionalId, committed } = call.request as EndTxnRequest
        const commit = this.#transactionCommits.get(transactionalId) ?? null
        this.#transactionCommits.delete(transactionalId)
        return committed ? commit : null
      }
      case ApiKey.InitProducerId: {
        const { transactionalId, transactionTimeoutMs } = call.request as InitProducerIdRequest
        if (transactionalId === null) return null
        this.timeoutMsMax = Math.max(this.timeoutMsMax, transactionTimeoutMs)
        this.ledger.endTransaction(transactionalId, false)
        return null
      }
      case ApiKey.JoinGroup: {
        const { groupId, memberId, sessionTimeoutMs } = call.request as JoinGroupRequest
        this.clients.observe(call, 'consumer')
        this.timeoutMsMax = Math.max(this.timeoutMsMax, sessionTimeoutMs)
        return memberId === '' ? this.#observeJoin(groupId) : null
      }
      case ApiKey.ConsumerGroupHeartbeat: {
        const { groupId, memberEpoch } = call.request as ConsumerGroupHeartbeatRequest
        return memberEpoch === 0 ? this.#observeJoin(groupId) : null
      }
      default:
        return null
    }
  }

  #observeJoin(groupId: string): Observation {
    this.groups.add(groupId)
    return { moment: 'join', description: `group ${groupId}` }
  }

  #observeFetch(call: BrokerCall): Observation {
    for (const topic of (call.request as FetchRequest | ShareFetchRequest).topics) {
      const name = ('topic' in topic && topic.topic) || (call.topicNameOf(topic.topicId) ?? '')
      this.fetchedTopics.add(name)
      if (name !== this.#input) continue
      this.clients.observe(call, 'consumer')
      for (const one of topic.partitions) {
        if (!('partition' in one)) this.fetchedPartitions.add(one.partitionIndex)
        // After a fetch below the log start offset, the consumer still has to reset its position.
        else if (one.fetchOffset >= (this.#startOffsets[one.partition] ?? 0)) this.fetchedPartitions.add(one.partition)
      }
    }
    return { moment: 'fetch', description: 'a fetch' }
  }

  #observeCommit(call: BrokerCall): Observation | null {
    const { groupId, topics } = call.request as OffsetCommitRequest | TxnOffsetCommitRequest
    this.groups.add(groupId)
    const advances: string[] = []
    for (const { name, topicId, partitions } of topics) {
      if ((name || call.topicNameOf(topicId)) !== this.#input) continue
      for (const { partitionIndex, committedOffset } of partitions) {
        if (committedOffset <= (this.#highestCommits.get(partitionIndex) ?? 0)) continue
        this.#highestCommits.set(partitionIndex, committedOffset)
        advances.push(`${this.#input}-${partitionIndex} at offset ${committedOffset}`)
      }
    }
    return advances.length === 0 ? null : { moment: 'commit', description: `the commit of ${advances.join(', ')}` }
  }

  #responded(call: BrokerCall, writes: readonly Write[], response: object): void {
    if (writes.length > 0) this.ledger.responded(call, writes, response)
    if (call.apiKey !== ApiKey.EndTxn || errorCodesIn(response).length > 0) return
    const { transactionalId, committed } = call.request as EndTxnRequest
    this.ledger.endTransaction(transactionalId, committed)
  }
}
