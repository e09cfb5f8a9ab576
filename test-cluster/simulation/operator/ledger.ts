/** The history of the clients and of the operator. It knows nothing of how the nodes work. */
import type { MetadataImage, TopicImage } from '@kavka/controller'
import { buildBatch } from '@kavka/protocol'
import type { BatchOptions, NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { ExemptionName } from '../invariants/exemptions.ts'

/** A topic from its creation on, through all its restores, whatever names and IDs they give to it. */
export class Lineage {
  readonly number: number
  readonly names = new Set<string>()
  readonly acks: Ack[] = []
  /** The batches that the group has consumed, by `keyOf`. A batch can be consumed before it is acknowledged. */
  readonly consumed = new Set<string>()
  /** From the request to delete it until a restore has succeeded. */
  isDeleted = false
  purge: 'none' | 'requested' | 'confirmed' = 'none'
  /** The nodes that were away at the purge, and that the metadata cannot tell about it later. */
  readonly unawareNodes = new Set<NodeId>()
  /** The brokers that had a replica at the last deletion. Empty if the trash is disabled. */
  holders: readonly NodeId[] = []
  /** When a restore was last allowed to lose data. */
  lossyRestoreMs: number | null = null
  /**
   * By partition, when a disk failure or an unclean election last may have cut the end of the log, with the transaction
   * markers and the log start offset that only it knew.
   */
  readonly tailLostMs = new Map<number, number>()
  /** By partition, when a fault last destroyed all replicas of a batch. */
  readonly shortenedMs = new Map<number, number>()
  /** The offsets that the group has tried to commit, each with the start of the read that reached it. */
  readonly positions: { readonly partition: number; readonly offset: number; readonly startedMs: number }[] = []
  /** By partition. */
  readonly trims = new Map<number, Trim>()
  /** The last committed transaction that has sent an offset for the topic. */
  offsetTransaction = -1
  readonly #trimRequests: TrimRequest[] = []

  constructor(number: number) {
    this.number = number
  }

  /** The acknowledgment of a retry can arrive after a trim has removed the batch. */
  add(ack: Ack): void {
    this.acks.push(ack)
    for (const request of this.#trimRequests) if (ack.batch.createdMs <= request.endedMs) markTrimmed(ack, request)
  }

  /** The caller sets `endedMs` when its command returns. */
  requestTrim(partition: number, offset: number): TrimRequest {
    const request = { partition, offset, endedMs: Infinity }
    this.#trimRequests.push(request)
    for (const ack of this.acks) markTrimmed(ack, request)
    return request
  }

  hasLostSince(partition: number, sinceMs: number): boolean {
    const lostMs = Math.max(this.lossyRestoreMs ?? -1, this.shortenedMs.get(partition) ?? -1)
    return sinceMs <= lostMs || this.isTailLostSince(partition, sinceMs)
  }

  giveUpTails(partitions: readonly number[], nowMs: number): void {
    for (const partition of partitions) this.tailLostMs.set(partition, nowMs)
  }

  isTailLostSince(partition: number, sinceMs: number): boolean {
    return sinceMs <= (this.tailLostMs.get(partition) ?? -1)
  }
}

/** A DeleteRecords request, which may take effect even if it fails. */
interface TrimRequest {
  readonly partition: number
  readonly offset: number
  endedMs: number
}

function markTrimmed(ack: Ack, { partition, offset }: TrimRequest): void {
  if (ack.batch.partition !== partition || ack.base >= offset) return
  if (ack.base + ack.batch.count <= offset) ack.isTrimmed = true
  else ack.firstUntrimmed = Math.max(ack.firstUntrimmed ?? 0, offset)
}

export interface LiveTopic extends TopicImage {
  readonly lineage: Lineage
}

/** A DeleteRecords request that has succeeded. */
export interface Trim {
  readonly offset: number
  readonly atMs: number
  /** Returns why a replica that does not know of the trim may lead by now, or null. */
  exemption(): ExemptionName | null
}

export interface Transaction {
  readonly number: number
  readonly startedMs: number
  /** See `producerOf`. */
  readonly producer: string
  /** Set if the transaction coordinator lost records before every replica of the batch had the marker. */
  isOutcomeLost?: true
  /** `open` includes aborted: the producer has never requested a commit. */
  state: 'open' | 'committing' | 'committed'
}

export interface Batch extends TopicPartition {
  readonly number: number
  readonly count: number
  readonly bytes: Buffer
  /** The position of the batch's mark in `bytes`. */
  readonly markAt: number
  readonly transaction: Transaction | null
  readonly createdMs: number
  attempts: number
  lastAck: Ack | null
}

/** `served`: consumers must get it. `kept`: it must stay on a disk. `nothing`: it may be gone. */
export type Claim = 'served' | 'kept' | 'nothing'

export interface Ack {
  readonly batch: Batch
  readonly lineage: Lineage
  readonly base: number
  readonly atMs: number
  claim: Claim
  /** DeleteRecords was requested for it. It may be gone, but its offsets stay used. */
  isTrimmed: boolean
  /** Set if a trim ended inside the batch. */
  firstUntrimmed?: number
  /** Set if a restore with data loss gave up every replica that had the marker of the batch's transaction. */
  isMarkerLost?: true
}

/** A restore brings the settings back, so this harmless setting tells the lineage of a topic. */
const TAG_KEY = 'max.message.bytes'
const TAG_BASE = 1_000_000
/** Every record starts with `@@BATCH.INDEX@@`. */
export const BATCH_MARK = /@@(\d+)\.0@@/g
const RECORD_MARK = /^@@(\d+)\.(\d+)@@/

export class Ledger {
  readonly lineages: Lineage[] = []
  readonly batches: Batch[] = []
  readonly transactions: Transaction[] = []
  readonly #byId = new Map<Uuid, Lineage>()
  /** When the log of a coordinator last may have lost records, or -1. */
  coordinatorLostMs = -1
  isMetadataRewound = false
  /** Clients send no requests while this is set. */
  isPaused = false
  isWriting = true

  /** Returns the setting that a new topic needs. */
  newTag(): string {
    const number = this.lineages.push(new Lineage(this.lineages.length)) - 1
    return `${TAG_KEY}=${TAG_BASE + number}`
  }

  /** `topic` is a name or an ID. Returns null for an unknown or internal topic. */
  lineageOf(topic: string, image: MetadataImage | undefined): Lineage | null {
    const live = image?.topics.byId.get(topic as Uuid) ?? image?.topics.byName.get(topic)
    if (live === undefined) return this.#byId.get(topic as Uuid) ?? null
    const lineage = this.lineages[Number(image!.configs.get(`2:${live.name}`)?.get(TAG_KEY)) - TAG_BASE]
    if (lineage === undefined) return null
    this.#byId.set(live.id, lineage)
    lineage.names.add(live.name)
    return lineage
  }

  newTransaction(producer: string, startedMs: number): Transaction {
    const transaction: Transaction = { number: this.transactions.length, startedMs, producer, state: 'open' }
    this.transactions.push(transaction)
    return transaction
  }

  newBatch(
    { topic, partition }: TopicPartition,
    count: number,
    options: BatchOptions & { readonly transaction: Transaction | null; readonly timestamp: number },
    createdMs: number,
  ): Batch {
    const number = this.batches.length
    const { transaction, timestamp } = options
    const records = Array.from({ length: count }, (_, index) => ({
      timestamp,
      key: null,
      value: Buffer.from(`@@${number}.${index}@@`.padEnd(40, '-')),
    }))
    const bytes = buildBatch(records, { ...options, transactional: transaction !== null })
    const markAt = bytes.indexOf(`@@${number}.0@@`)
    const batch = { number, topic, partition, count, bytes, markAt, transaction, createdMs, attempts: 0, lastAck: null }
    this.batches.push(batch)
    return batch
  }

  /** Returns the batch of a record and the index of the record in it, or null if no client has written it. */
  originOf(value: Buffer | null): { readonly batch: Batch; readonly index: number } | null {
    const mark = RECORD_MARK.exec(value?.toString('latin1') ?? '')
    const batch = this.batches[Number(mark?.[1])]
    return batch === undefined ? null : { batch, index: Number(mark![2]) }
  }

  *acks(): Iterable<Ack> {
    for (const { acks } of this.lineages) yield* acks
  }
}

/** Names a transaction in the logs. Each has its own producer epoch, unless the coordinator has lost state. */
export function producerOf(identity: { readonly producerId: number; readonly producerEpoch: number }): string {
  return `${identity.producerId}/${identity.producerEpoch}`
}

/** Names one stored instance of a batch. A batch that was sent again can have several. */
export function keyOf({ batch, base }: Pick<Ack, 'batch' | 'base'>): string {
  return `${batch.number}@${base}`
}

export function describeAck({ batch, lineage, base, atMs }: Ack): string {
  return `batch ${batch.number} of ${batch.topic}-${batch.partition} (lineage ${lineage.number}) at offset ${base}, acknowledged at ${atMs.toFixed(0)} ms`
}
