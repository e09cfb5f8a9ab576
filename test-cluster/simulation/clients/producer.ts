/**
 * An acks=all producer, idempotent or not, that retries indefinitely. It keeps up to five batches in flight per
 * partition.
 */
import { buildBatch, batchCrc, ErrorCode } from '@kavka/protocol'
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import { compressionOf } from './compression.ts'
import type { Cluster } from '../cluster.ts'
import { newProducerId } from './ask.ts'
import { BatchesForNodes } from './batches-for-nodes.ts'
import { Client } from './client.ts'
import { produce } from './produce.ts'
import type { Produced, ProducedBatch } from './produce.ts'
import { isFirst } from './producer-target.ts'
import type { Batch, Target } from './producer-target.ts'
import { judgeRejection } from './refused-batch.ts'

const IN_FLIGHT_MAX = 5
const BURST_MAX = 4
const REQUEST_TIMEOUT_MS = 1_500
/**
 * The probability of an epoch bump while a partition is idle. The second value applies after a batch was sent twice.
 */
const EPOCH_BUMP_PROBABILITY = 0.02
const EPOCH_BUMP_PROBABILITY_WITH_COPIES = 0.5
/** The probability that a request is delayed beyond its timeout. */
const HELD_PROBABILITY = 0.002
const HELD_MS_MAX = 4_000
/** Record padding, at its maximum length. */
const FILLER = 'x'.repeat(120)

export class Producer {
  readonly client: Client
  readonly #batches: BatchesForNodes
  readonly #isIdempotent: boolean
  readonly #paceMs: number
  readonly #targets = new Map<string, Target>()
  #made = 0
  isStopping = false

  constructor(name: string, address: number, cluster: Cluster) {
    this.client = new Client(name, address, cluster)
    this.#batches = new BatchesForNodes(this.client, { timeoutMs: REQUEST_TIMEOUT_MS })
    const { random } = this.client
    this.#isIdempotent = random.unit() < 0.8
    this.#paceMs = [20, 60, 200][random.below(3)]!
    void this.#loop()
  }

  get isIdle(): boolean {
    return [...this.#targets.values()].every(
      (target) => target.isOver || (target.queue.length === 0 && target.inFlight.size === 0),
    )
  }

  describe(): string {
    return [...this.#targets.values()]
      .filter((one) => !one.isOver && one.queue.length + one.inFlight.size > 0)
      .map(
        (one) =>
          `${this.client.name} ${one.topicPartition.topic}-${one.topicPartition.partition}: ${one.queue.length} queued, ${one.inFlight.size} under way`,
      )
      .join('; ')
  }

  async #loop(): Promise<void> {
    const { client } = this
    for (;;) {
      await client.pause(this.#paceMs * (0.5 + client.random.unit()))
      if (this.isStopping) continue
      if (client.partitions.size === 0 || client.random.unit() < 0.05) await client.refresh()
      const targets = await this.#chooseTargets()
      for (const target of targets) this.#maybeStartEpoch(target)
      const count = targets.length === 0 ? 0 : Math.max(targets.length, this.#burst())
      for (let at = 0; at < count; at++) this.#make(targets[at % targets.length]!)
      for (const target of targets) this.#pump(target)
    }
  }

  /** Sometimes picks two partitions, whose batches share a request if they have the same leader. */
  async #chooseTargets(): Promise<Target[]> {
    const targets = new Set<Target>()
    for (let names = this.client.random.unit() < 0.9 ? 1 : 2; names > 0; names--) {
      const name = this.#anyName()
      const target = name === null ? null : await this.#targetOf(name)
      if (target !== null && target.queue.length < IN_FLIGHT_MAX * 2) targets.add(target)
    }
    return [...targets]
  }

  /**
   * In low-intensity runs, send batches in bursts, so that sequence handling is still tested with several batches in
   * flight.
   */
  #burst(): number {
    const { random, cluster } = this.client
    return cluster.swarm.tempo.paceFactor === 1 || random.unit() < 0.7 ? 1 : 2 + random.below(BURST_MAX - 1)
  }

  #anyName(): string | null {
    const { partitions, random } = this.client
    let count = 0
    for (const name of partitions.keys()) if (!name.startsWith('__')) count++
    if (count === 0) return null
    let at = random.below(count)
    for (const name of partitions.keys()) if (!name.startsWith('__') && at-- === 0) return name
    return null
  }

  async #targetOf(name: string): Promise<Target | null> {
    const info = this.client.partitions.get(name)
    if (info === undefined) return null
    const key = `${name}/${info.topicId}`
    const known = this.#targets.get(key)
    if (known !== undefined) return known.isOver ? null : known
    const producerId = this.#isIdempotent ? await this.#producerId() : -1
    if (producerId === null || this.#targets.has(key)) return this.#targets.get(key) ?? null
    const at = name.lastIndexOf('-')
    const topicPartition = { topic: name.slice(0, at), partition: Number(name.slice(at + 1)) }
    const target: Target = {
      topicPartition,
      topicId: info.topicId,
      producerId,
      producerEpoch: 0,
      nextSequence: 0,
      nextIndex: 0,
      queue: [],
      inFlight: new Set(),
      isKnown: false,
      offsets: new Map(),
      isOver: false,
      isPausing: false,
      hasCopies: false,
    }
    this.#targets.set(key, target)
    return target
  }

  async #producerId(): Promise<number | null> {
    return await newProducerId(this.client, REQUEST_TIMEOUT_MS)
  }

  /**
   * Bumps the epoch like a client that lost its sequence state (KIP-360). All batches are complete, but duplicates of
   * old requests may still arrive.
   */
  #maybeStartEpoch(target: Target): void {
    const isSettled =
      target.producerId >= 0 &&
      target.isKnown &&
      target.nextSequence > 0 &&
      target.queue.length + target.inFlight.size === 0
    const probability = target.hasCopies ? EPOCH_BUMP_PROBABILITY_WITH_COPIES : EPOCH_BUMP_PROBABILITY
    if (!isSettled || this.client.random.unit() >= probability) return
    target.hasCopies = false
    this.client.cluster.world.probes.hit('producer epoch bumped')
    target.producerEpoch++
    target.nextSequence = 0
  }

  #make(target: Target): void {
    const { random, name, process } = this.client
    const count = 1 + random.below(3)
    const timestamp = process.wallMs()
    const value = (): Buffer =>
      Buffer.from(`${name}:${this.#made++}:${FILLER.slice(0, random.below(FILLER.length))}`, 'latin1')
    const records = Array.from({ length: count }, () => ({ timestamp, key: null, value: value() }))
    const { producerId, producerEpoch, nextSequence: sequence } = target
    const producer = producerId < 0 ? {} : { producerId, producerEpoch, baseSequence: sequence }
    const bytes = buildBatch(records, { ...producer, compression: compressionOf(this.client) })
    target.queue.push({
      index: target.nextIndex++,
      producerEpoch,
      sequence,
      count,
      records: bytes,
      crc: batchCrc(bytes, 0),
      attempts: 0,
    })
    target.nextSequence += count
  }

  #pump(target: Target): void {
    // Without sequence checks a retry could be reordered, so send one batch at a time.
    const inFlightMax = target.producerId < 0 || !target.isKnown ? 1 : IN_FLIGHT_MAX
    while (!target.isOver && !target.isPausing && target.queue.length > 0 && target.inFlight.size < inFlightMax) {
      // As in Kafka clients, a retry waits until no other batch is in flight.
      if (target.queue[0]!.attempts > 0 && target.inFlight.size > 0) return
      // The oldest unacknowledged batch must stay within the broker's deduplication window.
      let oldest = target.queue[0]!.index
      for (const { index } of target.inFlight) oldest = Math.min(oldest, index)
      if (target.queue[0]!.index - oldest >= inFlightMax) return
      const batch = target.queue.shift()!
      target.inFlight.add(batch)
      void this.#send(target, batch)
    }
  }

  async #send(target: Target, batch: Batch): Promise<void> {
    const { client } = this
    const { probes } = client.cluster.world
    if (batch.attempts++ > 0) probes.hit('batch retried')
    const { topicPartition, topicId } = target
    const info = await client.infoOf(topicPartition)
    if (info !== null && info.topicId !== topicId) return this.#giveUp(target)
    if (info === null || info.leader === null) {
      // A topic ID that has left the latest metadata never returns.
      if (!client.cluster.image.topics.byId.has(topicId) && this.#hasBeenKnown(topicId)) return this.#giveUp(target)
      return this.#again(target, batch, topicPartition)
    }
    const wasFirst = isFirst(batch, target)
    const { leader } = info
    const isHeld = this.#isIdempotent && !client.cluster.isHealing && client.random.unit() < HELD_PROBABILITY
    const answer = isHeld ? await this.#hold(target, batch, leader) : await this.#deliver(target, batch, leader)
    if (answer?.errorCode === ErrorCode.NONE) {
      target.inFlight.delete(batch)
      target.isKnown = true
      target.offsets.set(batch.index, answer.baseOffset)
      target.offsets.delete(batch.index - IN_FLIGHT_MAX * 2)
      return this.#pump(target)
    }
    if (answer === null) target.hasCopies = true
    if (answer === null || answer.errorCode === ErrorCode.REQUEST_TIMED_OUT) probes.hit('produce timed out')
    else if (
      judgeRejection(client.cluster, leader, target, batch, { errorCode: answer.errorCode, wasFirst }) === 'gives-up'
    )
      this.#giveUp(target)
    if (!target.isOver) this.#again(target, batch, topicPartition)
  }

  /** Delays a request until long after the sender has timed out and resent it on a new connection. */
  async #hold(target: Target, batch: Batch, leader: NodeId): Promise<null> {
    const { process, random } = this.client
    process.after(
      REQUEST_TIMEOUT_MS * 2 + HELD_MS_MAX * random.unit(),
      () => void this.#arriveLate(target, batch, leader),
    )
    await process.sleep(REQUEST_TIMEOUT_MS)
    return null
  }

  async #arriveLate(
    { topicPartition, topicId }: Target,
    { records, crc, count }: Batch,
    leader: NodeId,
  ): Promise<void> {
    const { cluster, connections } = this.client
    const late: ProducedBatch = { topicPartition, topicId, records, crc, count }
    const produced = await produce(cluster, connections.idleTo(leader), [late], {
      acks: -1,
      timeoutMs: REQUEST_TIMEOUT_MS,
    })
    if (produced?.[0]?.errorCode === ErrorCode.INVALID_PRODUCER_EPOCH)
      cluster.world.probes.hit('old producer epoch refused')
  }

  #deliver(
    { topicPartition, topicId }: Target,
    { records, crc, count }: Batch,
    leader: NodeId,
  ): Promise<Produced | null> {
    return this.#batches.send(leader, { topicPartition, topicId, records, crc, count })
  }

  /** Requeues a batch for retry in sequence order. */
  #again(target: Target, batch: Batch, topicPartition: TopicPartition): void {
    this.client.stale(topicPartition)
    target.inFlight.delete(batch)
    target.queue.push(batch)
    target.queue.sort((a, b) => a.sequence - b.sequence)
    target.isPausing = true
    this.client.process.after(this.client.inTempoMs(20 + 100 * this.client.random.unit()), () => {
      target.isPausing = false
      this.#pump(target)
    })
  }

  #hasBeenKnown(topicId: Uuid): boolean {
    return this.client.cluster.metadata.isGone(topicId)
  }

  #giveUp(target: Target): void {
    target.isOver = true
    target.queue.length = 0
    target.inFlight.clear()
  }
}
