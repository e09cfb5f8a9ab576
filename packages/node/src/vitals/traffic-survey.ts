/** Measures the traffic of each client and partition, but only while a request reads the result. */
import type { RequestMeters, TopicMeters } from '@kavka/broker'
import { clipped, inSlices } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { ClientLoad, PartitionLoad, TopicPartition } from '@kavka/protocol'

/** The meters stop this long after the last read. */
const IDLE_MS = 10_000

interface Replica {
  readonly topicPartition: TopicPartition
  readonly log: { readonly sizeBytes: number }
}

interface Window {
  readonly startMs: number
  readonly sizes: Promise<ReadonlyMap<Replica, number>>
}

export interface Traffic {
  readonly clients: readonly ClientLoad[]
  /** `growthPerSecond` is that of the local log, so it also covers replication and reassignments. */
  readonly partitions: readonly (PartitionLoad & { readonly growthPerSecond: number })[]
}

export interface TrafficSurveyDependencies {
  readonly scheduler: Scheduler
  readonly requestMeters: Pick<RequestMeters, 'byPeer'>
  readonly topicMeters: Pick<TopicMeters, 'byPartition'>
  replicas(): Iterable<Replica>
}

export class TrafficSurvey {
  readonly #deps: TrafficSurveyDependencies
  /** Set exactly while the meters count. */
  #window: Window | null = null
  /** The result of the window before `#window`. */
  #last: Promise<Traffic> | null = null
  #readAtMs = -Infinity

  constructor(dependencies: TrafficSurveyDependencies) {
    this.#deps = dependencies
  }

  /** Ends the open window if it has lasted `windowMs`, and returns the last result, or the time until the first one. */
  read(windowMs: number): Promise<Traffic> | number {
    const { scheduler, requestMeters, topicMeters } = this.#deps
    this.stopIfIdle()
    const nowMs = (this.#readAtMs = scheduler.monotonicMs())
    const open = this.#window
    if (open !== null && nowMs - open.startMs < windowMs) return this.#last ?? windowMs - (nowMs - open.startMs)
    this.#window = { startMs: nowMs, sizes: inSlices(scheduler, sizesOf([...this.#deps.replicas()])) }
    this.#last = open && this.#evaluate(open, this.#window)
    requestMeters.byPeer = new Map()
    topicMeters.byPartition = new Map()
    return this.#last ?? windowMs
  }

  /** Must be called regularly. */
  stopIfIdle(): void {
    const { scheduler, requestMeters, topicMeters } = this.#deps
    if (scheduler.monotonicMs() - this.#readAtMs < IDLE_MS) return
    this.#window = this.#last = requestMeters.byPeer = topicMeters.byPartition = null
  }

  async #evaluate(ended: Window, next: Window): Promise<Traffic> {
    const { scheduler, requestMeters, topicMeters } = this.#deps
    const [byPeer, byPartition] = [requestMeters.byPeer!, topicMeters.byPartition!]
    const seconds = (next.startMs - ended.startMs) / 1000
    const [before, after] = [await ended.sizes, await next.sizes]
    return {
      clients: await inSlices(scheduler, clientsOf(byPeer, seconds)),
      partitions: await inSlices(scheduler, partitionsOf(before, after, byPartition, seconds)),
    }
  }
}

function* sizesOf(replicas: readonly Replica[]): Generator<void, Map<Replica, number>> {
  const sizes = new Map<Replica, number>()
  for (const replica of replicas) {
    sizes.set(replica, replica.log.sizeBytes)
    yield
  }
  return sizes
}

function* partitionsOf(
  before: ReadonlyMap<Replica, number>,
  after: ReadonlyMap<Replica, number>,
  byPartition: NonNullable<TopicMeters['byPartition']>,
  seconds: number,
): Generator<void, Traffic['partitions']> {
  const used = []
  for (const [replica, sizeBytes] of after) {
    const { topic, partition } = replica.topicPartition
    const growth = Math.max(0, sizeBytes - (before.get(replica) ?? sizeBytes))
    const { recordsIn = 0, bytesIn = 0, bytesOut = 0 } = byPartition.get(topicPartitionName({ topic, partition })) ?? {}
    if (growth + bytesIn + bytesOut > 0)
      used.push({
        topic,
        partition,
        recordsInPerSecond: recordsIn / seconds,
        bytesInPerSecond: bytesIn / seconds,
        bytesOutPerSecond: bytesOut / seconds,
        growthPerSecond: growth / seconds,
      })
    yield
  }
  return used
}

function* clientsOf(byPeer: NonNullable<RequestMeters['byPeer']>, seconds: number): Generator<void, ClientLoad[]> {
  const clients = new Map<string, ClientLoad>()
  for (const [{ clientId = '', host, session, isBroker }, { requests, bytesIn, bytesOut }] of byPeer) {
    if (isBroker === true || session.nodeId !== null) continue
    const client = { clientId: clipped(clientId), host, user: session.principal.name }
    const key = JSON.stringify(client)
    const { requestsPerSecond = 0, bytesInPerSecond = 0, bytesOutPerSecond = 0 } = clients.get(key) ?? {}
    clients.set(key, {
      ...client,
      requestsPerSecond: requestsPerSecond + requests / seconds,
      bytesInPerSecond: bytesInPerSecond + bytesIn / seconds,
      bytesOutPerSecond: bytesOutPerSecond + bytesOut / seconds,
    })
    yield
  }
  return [...clients.values()]
}
