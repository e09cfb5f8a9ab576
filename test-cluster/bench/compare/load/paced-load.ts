/**
 * Produces records at a fixed rate and measures end-to-end latency. The generator runs outside the JVM and is the same
 * for both sides.
 *
 * The generator is open-loop, so a stall affects every record that is due during the stall. It batches like a producer
 * with linger.ms=0. If fewer than five requests to the leader are in flight, due records are sent immediately.
 * Otherwise they are sent with the next request. No batch exceeds batch.size.
 */
import type { BrokerConnection } from '@kavka/client'
import { batchLastOffset, batchesIn, buildBatch, errorName } from '@kavka/protocol'
import { ClusterClient } from '../../../support/client/cluster-client.ts'
import { openConnection } from '../../../support/client/open-connection.ts'
import { Latencies } from '../../latencies.ts'

export interface PacedLoadOptions {
  readonly bootstrap: string
  readonly topic: string
  readonly recordBytes: number
  readonly recordsPerSecond: number
  readonly seconds: number
  /** The initial period whose latencies are discarded. */
  readonly warmupSeconds: number
}

const IN_FLIGHT_MAX = 5
const TICK_MS = 1
/** The default `batch.size`. The generator switches partitions after this many bytes (KIP-794). */
const BATCH_BYTES = 16_384
const DRAIN_MS_MAX = 30_000

/** Measures the latency from generating a record until a waiting consumer receives it. */
export async function pacedLoad(options: PacedLoadOptions): Promise<Latencies> {
  const latencies = new Latencies()
  const countFromMs = performance.now() + options.warmupSeconds * 1000
  const lanes = await openLanes(options, (handedMs) => {
    if (handedMs >= countFromMs) latencies.add(performance.now() - handedMs)
  })
  try {
    await handOver(options, lanes)
    await drained(lanes)
    for (const lane of lanes) lane.assertAlive()
    return latencies
  } finally {
    for (const lane of lanes) lane.close()
  }
}

async function openLanes(
  { bootstrap, topic, recordBytes }: PacedLoadOptions,
  onRead: (handedMs: number) => void,
): Promise<Lane[]> {
  const client = new ClusterClient(bootstrap)
  try {
    const { topics, brokers } = await client.metadata([topic])
    return await Promise.all(
      topics[0]!.partitions.map(async ({ partitionIndex, leaderId }) => {
        const { host, port } = brokers.find(({ nodeId }) => nodeId === leaderId)!
        const [writing, reading] = await Promise.all([openConnection(host, port), openConnection(host, port)])
        const from = await client.listOffset(topic, partitionIndex, -1)
        return new Lane(
          { topic, partition: partitionIndex, value: Buffer.alloc(recordBytes, 'kavka '), from },
          writing,
          reading,
          onRead,
        )
      }),
    )
  } finally {
    client.close()
  }
}

async function handOver(
  { recordsPerSecond, seconds, warmupSeconds, recordBytes }: PacedLoadOptions,
  lanes: readonly Lane[],
): Promise<void> {
  const total = Math.floor(recordsPerSecond * (seconds + warmupSeconds))
  const recordsPerTurn = Math.max(1, Math.floor(BATCH_BYTES / recordBytes))
  const startedMs = performance.now()
  for (let index = 0; index < total;) {
    const due = Math.min(total, Math.floor(((performance.now() - startedMs) / 1000) * recordsPerSecond) + 1)
    for (; index < due; index++) lanes[Math.floor(index / recordsPerTurn) % lanes.length]!.hand(performance.now())
    for (const lane of lanes) {
      lane.assertAlive()
      lane.send()
    }
    await new Promise((resolve) => {
      setTimeout(resolve, TICK_MS)
    })
  }
}

async function drained(lanes: readonly Lane[]): Promise<void> {
  const deadlineMs = performance.now() + DRAIN_MS_MAX
  while (lanes.some((lane) => lane.unread > 0)) {
    for (const lane of lanes) lane.assertAlive()
    if (performance.now() > deadlineMs)
      throw new Error(
        `${lanes.reduce((sum, { unread }) => sum + unread, 0)} records were not read within ${DRAIN_MS_MAX} ms`,
      )
    await new Promise((resolve) => {
      setTimeout(resolve, 10)
    })
  }
}

interface LaneOptions {
  readonly topic: string
  readonly partition: number
  readonly value: Buffer
  /** The log end offset before the load starts. */
  readonly from: number
}

/** The writer and the reader of one partition. */
class Lane {
  readonly #options: LaneOptions
  readonly #batchRecordsMax: number
  readonly #writing: BrokerConnection
  readonly #reading: BrokerConnection
  readonly #onRead: (handedMs: number) => void
  /** The generation time of each unread record, in log order. Requests on one connection are appended in order. */
  readonly #handedMs: number[] = []
  #readCount = 0
  #sentCount = 0
  #inFlight = 0
  #failure: unknown = null

  constructor(
    options: LaneOptions,
    writing: BrokerConnection,
    reading: BrokerConnection,
    onRead: (handedMs: number) => void,
  ) {
    this.#options = options
    this.#batchRecordsMax = Math.max(1, Math.floor(BATCH_BYTES / options.value.length))
    this.#writing = writing
    this.#reading = reading
    this.#onRead = onRead
    this.#read().catch((error: unknown) => {
      this.#failure ??= error
    })
  }

  get unread(): number {
    return this.#handedMs.length - this.#readCount
  }

  hand(nowMs: number): void {
    this.#handedMs.push(nowMs)
  }

  /** Sends due records, up to the limit of requests in flight. */
  send(): void {
    while (this.#inFlight < IN_FLIGHT_MAX && this.#sentCount < this.#handedMs.length) {
      const count = Math.min(this.#batchRecordsMax, this.#handedMs.length - this.#sentCount)
      this.#sentCount += count
      this.#inFlight += 1
      this.#produce(count).then(
        () => {
          this.#inFlight -= 1
          this.send()
        },
        (error: unknown) => {
          this.#failure ??= error
        },
      )
    }
  }

  assertAlive(): void {
    if (this.#failure !== null) throw this.#failure
  }

  close(): void {
    this.#failure ??= new Error('closed')
    this.#writing.close()
    this.#reading.close()
  }

  async #produce(count: number): Promise<void> {
    const { topic, partition, value } = this.#options
    const timestamp = Date.now()
    const records = buildBatch(Array.from({ length: count }, () => ({ timestamp, key: null, value })))
    const { responses } = await this.#writing.requestInVersion('Produce', 9, {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    })
    const code = responses[0]!.partitionResponses[0]!.errorCode
    if (code !== 0) throw new Error(`produce: ${errorName(code)}`)
  }

  async #read(): Promise<void> {
    const { topic, partition, from } = this.#options
    while (this.#failure === null) {
      const { responses } = await this.#reading.requestInVersion('Fetch', 12, {
        replicaId: -1,
        maxWaitMs: 500,
        minBytes: 1,
        maxBytes: 2 ** 20,
        isolationLevel: 0,
        sessionId: 0,
        sessionEpoch: -1,
        topics: [
          { topic, partitions: [{ partition, fetchOffset: from + this.#readCount, partitionMaxBytes: 2 ** 20 }] },
        ],
      })
      const { errorCode, records } = responses[0]!.partitions[0]!
      if (errorCode !== 0) throw new Error(`fetch: ${errorName(errorCode)}`)
      this.#took((records as Buffer | null) ?? Buffer.alloc(0))
    }
  }

  #took(data: Buffer): void {
    for (const step of batchesIn(data)) {
      if (step.kind !== 'complete') break
      const end = batchLastOffset(data, step.at) + 1 - this.#options.from
      for (; this.#readCount < end; this.#readCount++) this.#onRead(this.#handedMs[this.#readCount]!)
    }
  }
}
