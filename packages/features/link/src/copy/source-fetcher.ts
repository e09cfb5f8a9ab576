/** Fetches the partitions that one source broker leads, with one request in flight. It ends when none is left. */
import { epochEnds, throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import type { BrokerConnection } from '@kavka/client'
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { FetchResponse, Uuid } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { Source } from '../source/source.ts'
import { appendFetched } from './append-fetched.ts'
import type { CopyRate } from './copy-rate.ts'
import type { FullDisks } from './full-disks.ts'
import type { LedPartition } from './led-partition.ts'
import type { Route } from './route.ts'
import { checkEpoch, checkError, checkRange, epochToCheck } from './source-checks.ts'

type Routed = readonly [LedPartition, Route]

const RESPONSE_BYTES_MAX = 8 << 20
const RESPONSE_BYTES_MIN = 16 << 10
const PARTITION_BYTES_MAX = 4 << 20
const WAIT_MS = 250
/** Applies while a partition is about to rejoin the request, and between small responses. */
const SHORT_WAIT_MS = 10
const SMALL_RESPONSE_BYTES = 256 << 10
const REPLICATION_MS = 1_000
/** Longer than two fetches that wait. */
const INTERRUPTION_MS = 1_000
/** Longer than Kafka's default quota window, so that ordinary throttling is not reported. */
const STARVED_MS = 15_000
const STARVED = `The source has throttled every fetch for more than ${STARVED_MS / 1_000} s. A batch may be too large for its quota. Raise consumer_byte_rate for the link's user in the source`
const THROTTLE_SHOWN_MS = 2_000
const BY_NAME_VERSION = 12
const BY_ID_VERSION = 13

export class SourceFetcher {
  /** A partition that has returned or withheld records moves to the end, so that the size limit starves none. */
  readonly partitions = new Map<LedPartition, Route>()
  isDone = false
  readonly #ports: LinkPorts
  readonly #source: Source
  readonly #rate: CopyRate
  readonly #disks: FullDisks
  /** On the monotonic clock: the end of the source's last throttle time. */
  #throttledUntilMs = -Infinity
  #responseBytes = RESPONSE_BYTES_MAX
  /** On the monotonic clock: since when the source has answered every fetch only with a throttle time. */
  #starvedSinceMs: number | null = null

  constructor(ports: LinkPorts, source: Source, rate: CopyRate, disks: FullDisks) {
    this.#ports = ports
    this.#source = source
    this.#rate = rate
    this.#disks = disks
  }

  get isThrottled(): boolean {
    return this.#ports.scheduler.monotonicMs() < this.#throttledUntilMs + THROTTLE_SHOWN_MS
  }

  /** Uses one connection, because the checks of a route say nothing about the process behind the next one. */
  async run(brokerId: number): Promise<void> {
    const result = await attempt(async () => {
      const connection = await this.#source.client.connectTo(brokerId, { lane: 'fetch' })
      while (this.partitions.size > 0) await this.#round(connection)
    })
    this.isDone = true
    for (const [led, route] of this.partitions) {
      if (led.route !== route) continue
      if (result.ok) led.reroute(null)
      else led.fail(`Failed to fetch from the source: ${result.error.message}`)
    }
  }

  async #round(connection: BrokerConnection): Promise<void> {
    const { client } = this.#source
    const nowMs = this.#ports.scheduler.monotonicMs()
    const ready: Routed[] = []
    let waitMs = WAIT_MS
    for (const routed of this.partitions) {
      const [led, route] = routed
      if (!isCurrent(routed)) {
        this.partitions.delete(led)
        if (led.route === route) led.reroute(null)
      } else if (led.isIdle && led.view.highWatermark >= led.lastAppend.offset) ready.push(routed)
      else if (!led.isIdle || nowMs - led.lastAppend.timeMs < REPLICATION_MS) waitMs = SHORT_WAIT_MS
    }
    const pauseMs = ready.length === 0 ? waitMs / 4 : Math.min(WAIT_MS, this.#rate.waitMs())
    if (pauseMs > 0) return client.pause(Math.ceil(pauseMs))
    const unchecked = ready.filter((routed) => epochToCheck(...routed) !== null)
    if (unchecked.length > 0) await checkEpochs(this.#source, connection, unchecked)
    const checked =
      unchecked.length === 0 ? ready : ready.filter((routed) => isCurrent(routed) && epochToCheck(...routed) === null)
    await client.pause(checked.length === 0 ? SHORT_WAIT_MS : await this.#fetch(connection, checked, waitMs))
  }

  /** Returns how long to wait before the next fetch. */
  async #fetch(connection: BrokerConnection, routes: readonly Routed[], maxWaitMs: number): Promise<number> {
    const { scheduler, calendar } = this.#ports
    const isKavka = connection.versions.hasExtensions
    const sent = {
      client: this.#source.client,
      isKavka,
      sentMs: scheduler.monotonicMs(),
      sentWallMs: calendar.wallMs(),
    }
    const versionMax = routes.some(([, { topicId }]) => topicId === ZERO_UUID) ? BY_NAME_VERSION : BY_ID_VERSION
    const request = {
      maxWaitMs,
      minBytes: 1,
      maxBytes: Math.min(this.#responseBytes, this.#rate.burstBytes),
      topics: fetchTopicsOf(routes, this.#disks),
    }
    const response = await connection.request('Fetch', request, { versionMax })
    throwUnlessNone(response.errorCode)
    // A topic's name can equal the text of an ID, so the two are never mixed. Version 13 has no names.
    const isByName = response.responses.some(({ topic }) => topic !== '')
    const results = resultsOf(response, isByName)
    const receivedMs = scheduler.monotonicMs()
    if (response.throttleTimeMs > 0) this.#throttledUntilMs = receivedMs + response.throttleTimeMs
    let sizeBytes = 0
    const appends: Promise<void>[] = []
    const append: typeof appendFetched = (...parameters) => {
      appends.push(appendFetched(...parameters))
      return appends.at(-1)!
    }
    /** The first partition that has returned nothing below its high watermark. */
    let withheld: Routed | null = null
    for (const routed of routes) {
      const [led, route] = routed
      const { topic, partition } = led.view.topicPartition
      const data = results.get(isByName ? topic : route.topicId)?.get(partition)
      if (data === undefined) continue
      // Kavka also returns nothing while it lacks response memory, but its cleaner keeps the last batch.
      // Kafka counts a pending read from tiered storage against the limits of the later partitions.
      const isExhaustive = sizeBytes === 0 && withheld === null && response.throttleTimeMs === 0 && !isKavka
      sizeBytes += data.records?.length ?? 0
      if (sizeBytes === 0 && isCurrent(routed) && led.fetchOffset < data.highWatermark) withheld ??= routed
      if (!isCurrent(routed)) continue
      if (isByName && receivedMs - (led.fetchedMs ?? receivedMs) > INTERRUPTION_MS) route.wasInterrupted = true
      if ((data.records?.length ?? 0) > 0 && this.partitions.delete(led)) this.partitions.set(led, route)
      const fetched = { ...sent, data, isExhaustive, fullDirectory: this.#disks.directoryOf(led) }
      if (data.errorCode === ErrorCode.NONE) led.run(() => append(led, route, fetched))
      else if (data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) led.run(() => checkRange(led, route, this.#source))
      else led.run(() => checkError(led, route, data.errorCode))
    }
    void Promise.allSettled(appends).then(() => this.#release(response))
    if (withheld !== null && this.partitions.get(withheld[0]) === withheld[1]) {
      this.partitions.delete(withheld[0])
      this.partitions.set(...withheld)
    }
    this.#rate.take(sizeBytes)
    // Kafka always returns a whole batch, and withholds the response if that exceeds the window of a quota.
    this.#starvedSinceMs =
      results.size === 0 && response.throttleTimeMs > 0 ? (this.#starvedSinceMs ?? receivedMs) : null
    if (receivedMs - (this.#starvedSinceMs ?? receivedMs) > STARVED_MS)
      for (const [led] of routes.filter(isCurrent)) led.report(STARVED)
    // Old versions of Kafka never serve a response that exceeds the whole window of a quota.
    this.#responseBytes =
      sizeBytes === 0 && response.throttleTimeMs > 0
        ? Math.max(RESPONSE_BYTES_MIN, this.#responseBytes >> 1)
        : Math.min(RESPONSE_BYTES_MAX, this.#responseBytes + (sizeBytes >> 2))
    return Math.max(response.throttleTimeMs, sizeBytes < SMALL_RESPONSE_BYTES ? SHORT_WAIT_MS : 0)
  }

  /** The partitions of a response share one buffer. */
  #release({ responses }: FetchResponse): void {
    for (const { partitions } of responses)
      for (const { records } of partitions)
        if (records !== null && records.length > 0) this.#ports.buffers.release(records)
  }
}

function isCurrent([led, route]: Routed): boolean {
  return led.route === route && led.isCopying
}

async function checkEpochs(source: Source, connection: BrokerConnection, routes: readonly Routed[]): Promise<void> {
  const queries = routes.map(([led, route]) => ({
    ...led.view.topicPartition,
    currentLeaderEpoch: route.leaderEpoch,
    leaderEpoch: epochToCheck(led, route)!,
  }))
  const ends = await attempt(() => epochEnds(connection, queries))
  if (!ends.ok && !(ends.error instanceof UnsupportedVersionError)) throw ends.error
  for (const [led, route] of routes.filter(isCurrent))
    led.run(() => checkEpoch(led, route, source, ends.ok ? ends.value.get(led.name) : undefined))
}

/** Keeps the order of the partitions, so a topic can appear more than once. */
function fetchTopicsOf(routes: readonly Routed[], disks: FullDisks) {
  const topics: { topic: string; topicId: Uuid; partitions: object[] }[] = []
  for (const [led, { topicId, leaderEpoch }] of routes) {
    const { topic, partition } = led.view.topicPartition
    if (topics.at(-1)?.topic !== topic) topics.push({ topic, topicId, partitions: [] })
    topics
      .at(-1)!
      .partitions.push({
        partition,
        fetchOffset: led.fetchOffset,
        currentLeaderEpoch: leaderEpoch,
        partitionMaxBytes: disks.directoryOf(led) === null ? PARTITION_BYTES_MAX : RESPONSE_BYTES_MIN,
      })
  }
  return topics
}

function resultsOf({ responses }: FetchResponse, isByName: boolean) {
  const results = new Map<string, Map<number, (typeof responses)[number]['partitions'][number]>>()
  for (const { topic, topicId, partitions } of responses) {
    const key = isByName ? topic : topicId
    if (!results.has(key)) results.set(key, new Map())
    for (const data of partitions) results.get(key)!.set(data.partitionIndex, data)
  }
  return results
}
