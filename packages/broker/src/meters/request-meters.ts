/** `kafka_network_requestmetrics_*`: rate, errors and times of requests by API. */
import type { Counter, CounterFamily, Metrics, Summary, SummaryFamily } from '@kavka/kernel'
import type { Peer } from '@kavka/network'
import { ApiKey, errorName } from '@kavka/protocol'
import type { ApiDescription } from '@kavka/protocol'

const QUANTILES = [0.5, 0.75, 0.95, 0.98, 0.99, 0.999]
const VERSIONS_MAX = 64

/** Timestamps of a request's stages, in monotonic milliseconds. 0 until the stage is reached. */
export interface RequestMoments {
  /** The request was read from the socket. */
  readonly acceptedMs: number
  /** The request was passed to its handler. */
  startedMs: number
  /** The time at which the handler returned a promise. Stays 0 if the handler completed synchronously. */
  localDoneMs: number
  /** The time at which the response was ready. Earlier responses may still be pending at that time. */
  answeredMs: number
  /** The response was written to the socket. */
  repliedMs: number
}

/** The cached metric series of one API version. */
export interface ApiMeter {
  countRequest(): void
  /** `sentMs` is when the kernel had accepted the whole response. */
  observe(moments: RequestMoments, sentMs: number): void
  /** `codes` lists the error codes other than NONE. An empty list is counted as one NONE. */
  countErrors(codes: readonly number[]): void
}

interface Times {
  readonly total: Summary
  readonly requestQueue: Summary
  readonly local: Summary
  readonly remote: Summary
  readonly responseQueue: Summary
  readonly responseSend: Summary
}

export class RequestMeters {
  readonly #requests: CounterFamily
  readonly #errors: CounterFamily
  readonly #families: Readonly<Record<keyof Times, SummaryFamily>>
  /** By API and version. */
  readonly #meters = new Map<number, ApiMeter>()
  /** The traffic of each connection. Null unless a traffic survey is running. */
  byPeer: Map<Peer, { requests: number; bytesIn: number; bytesOut: number }> | null = null

  constructor(metrics: Metrics) {
    const prefix = 'kafka_network_requestmetrics'
    const time = (name: string, help: string): SummaryFamily =>
      metrics.summary({ name: `${prefix}_${name}`, help, labels: ['request'], quantiles: QUANTILES })
    this.#requests = metrics.counter({
      name: `${prefix}_requests_total`,
      help: 'Requests by API and version.',
      labels: ['request', 'version'],
    })
    this.#errors = metrics.counter({
      name: `${prefix}_errors_total`,
      help: 'Error codes in responses; NONE for a response without any.',
      labels: ['request', 'error'],
    })
    this.#families = {
      total: time('totaltimems', 'Time from receiving a request to sending its response, in milliseconds.'),
      requestQueue: time('requestqueuetimems', 'Time a request waits in the request queue, in milliseconds.'),
      local: time('localtimems', 'Time the handler runs before it first waits, in milliseconds.'),
      remote: time('remotetimems', 'Time a request waits in purgatory or for other nodes, in milliseconds.'),
      responseQueue: time('responsequeuetimems', 'Time a response waits behind earlier responses, in milliseconds.'),
      responseSend: time('responsesendtimems', 'Time to write a response to the socket, in milliseconds.'),
    }
  }

  of(api: ApiDescription, version: number): ApiMeter {
    const index = api.key * VERSIONS_MAX + Math.min(VERSIONS_MAX - 1, Math.max(0, version))
    let meter = this.#meters.get(index)
    if (meter === undefined) this.#meters.set(index, (meter = this.#create(api, version)))
    return meter
  }

  /** Fetch is also counted as FetchConsumer, because followers do not use this API. */
  #create(api: ApiDescription, version: number): ApiMeter {
    const names = api.key === ApiKey.Fetch ? [api.name, 'FetchConsumer'] : [api.name]
    const requests = names.map((name) => this.#requests.child(name, String(version)))
    const times = names.map((name) => this.#timesOf(name))
    const none = names.map((name) => this.#errors.child(name, 'NONE'))
    return {
      countRequest: () => {
        for (const counter of requests) counter.add()
      },
      observe: (moments, sentMs) => {
        for (const time of times) observeAll(time, moments, sentMs)
      },
      countErrors: (codes) => {
        if (codes.length === 0) for (const counter of none) counter.add()
        else for (const code of codes) this.#countError(names, code)
      },
    }
  }

  #countError(names: readonly string[], code: number): void {
    for (const name of names) (this.#errors.child(name, errorName(code)) satisfies Counter).add()
  }

  #timesOf(name: string): Times {
    const { total, requestQueue, local, remote, responseQueue, responseSend } = this.#families
    return {
      total: total.child(name),
      requestQueue: requestQueue.child(name),
      local: local.child(name),
      remote: remote.child(name),
      responseQueue: responseQueue.child(name),
      responseSend: responseSend.child(name),
    }
  }

  countTraffic(peer: Peer, requestBytes: number, reply?: readonly Buffer[]): void {
    if (this.byPeer === null) return
    const traffic = this.byPeer.get(peer) ?? { requests: 0, bytesIn: 0, bytesOut: 0 }
    this.byPeer.set(peer, traffic)
    traffic.requests++
    traffic.bytesIn += requestBytes
    traffic.bytesOut += reply?.reduce((sum, { length }) => sum + length, 0) ?? 0
  }
}

function observeAll(
  times: Times,
  { acceptedMs, startedMs, localDoneMs, answeredMs, repliedMs }: RequestMoments,
  sentMs: number,
): void {
  const localEndMs = localDoneMs === 0 ? answeredMs : localDoneMs
  times.total.observe(sentMs - acceptedMs, sentMs)
  times.requestQueue.observe(startedMs - acceptedMs, sentMs)
  times.local.observe(localEndMs - startedMs, sentMs)
  times.remote.observe(answeredMs - localEndMs, sentMs)
  times.responseQueue.observe(repliedMs - answeredMs, sentMs)
  times.responseSend.observe(sentMs - repliedMs, sentMs)
}
