/** Notices that a broker is overloaded, and only then finds its busiest partitions and clients. */
import type { RequestMeters, TopicMeters } from '@kavka/broker'
import { isOverloaded, LATE_LOOP, SLOW_DISK } from '@kavka/controller'
import type { Vitals } from '@kavka/controller'
import { clipped, inSlices } from '@kavka/kernel'
import type { Logger, Scheduler } from '@kavka/kernel'
import { describeStrain, topicPartitionName } from '@kavka/protocol'
import type { OverloadReport, Strain, TopicPartition } from '@kavka/protocol'
import { SATURATED_PERCENT } from './loop-meter.ts'

/** An overload is reported when it has lasted for one survey of this length. */
const SURVEY_MS = 4_000
/** Hysteresis: a symptom ends below this share of its threshold, so that a load near the threshold does not flap. */
const RECOVERY_SHARE = 0.75
/** Under a CPU quota the delay jumps between levels, so an event loop that stays busy counts as late for this long. */
const LATE_HOLD_MS = 30_000
const BUSIEST_COUNT = 3
/** A request costs about as much as this many bytes. */
const REQUEST_BYTES = 4_096

type Busiest = Pick<OverloadReport, 'partitions' | 'clients'>

interface Replica {
  readonly topicPartition: TopicPartition
  readonly log: { readonly sizeBytes: number }
}

interface Survey {
  readonly startMs: number
  readonly sizes: Promise<ReadonlyMap<Replica, number>>
}

export interface OverloadWatchDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly requestMeters: Pick<RequestMeters, 'byPeer'>
  readonly topicMeters: Pick<TopicMeters, 'fetchedBytes'>
  replicas(): Iterable<Replica>
}

export class OverloadWatch {
  readonly #deps: OverloadWatchDependencies
  #strain: Strain | null = null
  /** The last time at which the event loop was late in the current overload. */
  #lateAtMs = -Infinity
  /** Set exactly while `#strain` is. */
  #survey: Survey | null = null
  /** The result of the last survey of the current overload. */
  #busiest: Busiest | null = null

  constructor(dependencies: OverloadWatchDependencies) {
    this.#deps = dependencies
  }

  get report(): OverloadReport | undefined {
    return this.#strain === null || this.#busiest === null ? undefined : { ...this.#strain, ...this.#busiest }
  }

  measured(vitals: Vitals, utilizationPercent: number): void {
    const { scheduler, requestMeters, topicMeters } = this.#deps
    this.#strain = strainOf(vitals, utilizationPercent, this.#strain)
    if (this.#strain === null) return this.#end()
    const nowMs = scheduler.monotonicMs()
    if (this.#strain.resource === 'cpu') {
      if (this.#strain.isSlow) this.#lateAtMs = nowMs
      else if (nowMs - this.#lateAtMs < LATE_HOLD_MS) this.#strain = { ...this.#strain, isSlow: true }
    }
    const before = this.#survey
    if (before !== null && nowMs - before.startMs < SURVEY_MS) return
    this.#survey = { startMs: nowMs, sizes: inSlices(scheduler, sizesOf([...this.#deps.replicas()])) }
    if (before !== null) void this.#evaluate(before, this.#survey)
    requestMeters.byPeer = new Map()
    topicMeters.fetchedBytes = new Map()
  }

  async #evaluate(ended: Survey, next: Survey): Promise<void> {
    const { scheduler, logger, requestMeters, topicMeters } = this.#deps
    const [byPeer, fetched] = [requestMeters.byPeer!, topicMeters.fetchedBytes!]
    const seconds = (next.startMs - ended.startMs) / 1000
    const clients = await inSlices(scheduler, busiestClients(byPeer, seconds))
    const partitions = await inSlices(
      scheduler,
      busiestPartitions(await ended.sizes, await next.sizes, fetched, seconds),
    )
    if (this.#strain === null) return
    if (this.#busiest === null)
      logger.info(
        { event: 'broker-overloaded', reason: this.#strain.resource },
        `This broker is overloaded: ${describeStrain(this.#strain)}. kavka cluster health names the busiest partitions and clients`,
      )
    this.#busiest = { partitions, clients }
  }

  #end(): void {
    const { logger, requestMeters, topicMeters } = this.#deps
    if (this.#busiest !== null) logger.info({ event: 'broker-overload-ended' }, 'This broker is no longer overloaded')
    this.#lateAtMs = -Infinity
    this.#survey = this.#busiest = requestMeters.byPeer = topicMeters.fetchedBytes = null
  }
}

function strainOf(vitals: Vitals, utilizationPercent: number, before: Strain | null): Strain | null {
  const { diskDelayMs, loopDelayMs, cpuMsPerSecond, work } = vitals
  const isSlowAt = (resource: Strain['resource'], measure: typeof SLOW_DISK): boolean => {
    const share = before?.resource === resource && before.isSlow ? RECOVERY_SHARE : 1
    return isOverloaded(vitals, { ...measure, threshold: share * measure.threshold })
  }
  if (isSlowAt('disk', SLOW_DISK)) {
    const { diskBytesPerSecond: bytesPerSecond, syncsPerSecond } = work!
    return { resource: 'disk', isSlow: true, delayMs: diskDelayMs, bytesPerSecond, syncsPerSecond }
  }
  const isSlow = isSlowAt('cpu', LATE_LOOP)
  if (!isSlow && utilizationPercent < SATURATED_PERCENT * (before?.resource === 'cpu' ? RECOVERY_SHARE : 1)) return null
  return { resource: 'cpu', isSlow, delayMs: Math.max(0, loopDelayMs), utilizationPercent, cpuMsPerSecond }
}

function* sizesOf(replicas: readonly Replica[]): Generator<void, Map<Replica, number>> {
  const sizes = new Map<Replica, number>()
  for (const replica of replicas) {
    sizes.set(replica, replica.log.sizeBytes)
    yield
  }
  return sizes
}

/** The growth of a log also covers replication and reassignments. */
function* busiestPartitions(
  before: ReadonlyMap<Replica, number>,
  after: ReadonlyMap<Replica, number>,
  fetched: ReadonlyMap<string, number>,
  seconds: number,
): Generator<void, Busiest['partitions']> {
  const used = []
  for (const [replica, sizeBytes] of after) {
    const { topic, partition } = replica.topicPartition
    const written = Math.max(0, sizeBytes - (before.get(replica) ?? sizeBytes))
    const bytes = written + (fetched.get(topicPartitionName(replica.topicPartition)) ?? 0)
    if (bytes > 0) used.push({ topic, partition, bytesPerSecond: bytes / seconds })
    yield
  }
  return busiest(used, ({ bytesPerSecond }) => bytesPerSecond)
}

function* busiestClients(
  byPeer: NonNullable<RequestMeters['byPeer']>,
  seconds: number,
): Generator<void, Busiest['clients']> {
  const clients = new Map<string, Busiest['clients'][number]>()
  for (const [{ clientId = '', host, session, isBroker }, { requests, bytes }] of byPeer) {
    if (isBroker === true || session.nodeId !== null) continue
    const client = { clientId: clipped(clientId), host, user: session.principal.name }
    const key = JSON.stringify(client)
    const { requestsPerSecond = 0, bytesPerSecond = 0 } = clients.get(key) ?? {}
    clients.set(key, {
      ...client,
      requestsPerSecond: requestsPerSecond + requests / seconds,
      bytesPerSecond: bytesPerSecond + bytes / seconds,
    })
    yield
  }
  return busiest([...clients.values()], (one) => one.bytesPerSecond + REQUEST_BYTES * one.requestsPerSecond)
}

function busiest<Item>(items: readonly Item[], loadOf: (item: Item) => number): Item[] {
  return items.toSorted((a, b) => loadOf(b) - loadOf(a)).slice(0, BUSIEST_COUNT)
}
