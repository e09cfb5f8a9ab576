import {
  BATCH_HEADER_BYTES,
  batchRecordCount,
  encodeRequestFrame,
  produceRequestCodec,
  readBatchHeader,
  sealBatchCrc,
  sequenceAfter,
  writeBatchHeader,
} from '@kavka/protocol'

export const PRODUCE_VERSION = 9
/** Marks the position of each partition index in the encoded request. */
const PLACEHOLDER = 0x7ead_7ead

export interface RequestShape {
  readonly topic: string
  readonly acks: -1 | 1
  readonly batch: Buffer
  /** The partitions take turns. */
  readonly partitions: readonly number[]
  readonly partitionsPerRequest: number
  readonly inFlight: number
  /** Null for a producer that is not idempotent. */
  readonly producer: { readonly producerId: number; readonly producerEpoch: number } | null
}

/** The Produce requests of one producer. They are encoded once; only partitions, sequences and checksums change. */
export class ProduceRequests {
  readonly #shape: RequestShape
  /** One for each request in flight, because the socket reads a request until its response has arrived. */
  readonly #frames: readonly Buffer[]
  readonly #places: { readonly indexAt: number; readonly batchAt: number }[] = []
  readonly #sequences: number[]
  #requestCount = 0
  #nextPartition: number

  constructor(shape: RequestShape, firstPartition: number) {
    const { topic, acks, partitions, partitionsPerRequest, inFlight, producer } = shape
    this.#shape = shape
    this.#sequences = partitions.map(() => 0)
    this.#nextPartition = firstPartition
    const records = Buffer.from(shape.batch)
    if (producer !== null) writeBatchHeader(records, 0, { ...readBatchHeader(records, 0), ...producer })
    const partitionData = Array.from({ length: partitionsPerRequest }, () => ({ index: PLACEHOLDER, records }))
    const request = { acks, timeoutMs: 30_000, topicData: [{ name: topic, partitionData }] }
    const header = { codec: produceRequestCodec, apiVersion: PRODUCE_VERSION, correlationId: 0, clientId: 'load' }
    const frame = Buffer.concat(encodeRequestFrame({ ...header, request }))
    const placeholder = Buffer.alloc(4)
    placeholder.writeInt32BE(PLACEHOLDER)
    for (let at = 0; this.#places.length < partitionsPerRequest; at += records.length) {
      const indexAt = frame.indexOf(placeholder, at)
      at = frame.indexOf(records.subarray(0, BATCH_HEADER_BYTES), indexAt + placeholder.length)
      this.#places.push({ indexAt, batchAt: at })
    }
    this.#frames = Array.from({ length: inFlight }, () => Buffer.from(frame))
  }

  /** Returns the latest `count` requests in their order, for a retry. */
  latest(count: number): Buffer[] {
    const first = this.#requestCount - count
    return Array.from({ length: count }, (_, index) => this.#frames[(first + index) % this.#frames.length]!)
  }

  next(): Buffer {
    const { partitions, producer, batch } = this.#shape
    const frame = this.#frames[this.#requestCount++ % this.#frames.length]!
    for (const { indexAt, batchAt } of this.#places) {
      const turn = this.#nextPartition++ % partitions.length
      frame.writeInt32BE(partitions[turn]!, indexAt)
      if (producer === null) continue
      frame.writeInt32BE(this.#sequences[turn]!, batchAt + BASE_SEQUENCE_AT)
      this.#sequences[turn] = sequenceAfter(this.#sequences[turn]!, batchRecordCount(batch, 0))
      sealBatchCrc(frame, batchAt)
    }
    return frame
  }
}

/** The base sequence is the last field of a batch header before its record count. */
const BASE_SEQUENCE_AT = BATCH_HEADER_BYTES - 8
