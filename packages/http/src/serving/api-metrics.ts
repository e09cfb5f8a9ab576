import type { CounterFamily, GaugeSample, Metrics } from '@kavka/kernel'

/** The metrics that all HTTP APIs of a node share. */
export class ApiMetrics {
  readonly #requests: CounterFamily
  readonly #streams: { readonly total: number }[] = []

  constructor(metrics: Metrics) {
    this.#requests = metrics.counter({
      name: 'kavka_http_requests_total',
      help: 'Requests to the HTTP APIs, by route and status.',
      labels: ['route', 'status'],
    })
    metrics.gauge({
      name: 'kavka_http_open_streams',
      help: 'Open event streams and downloads of the HTTP APIs.',
      collect: (): GaugeSample[] => [[this.#streams.reduce((sum, { total }) => sum + total, 0)]],
    })
  }

  addStreams(streams: { readonly total: number }): void {
    this.#streams.push(streams)
  }

  /** `route` is the declared path, so the number of series is bounded. */
  count(route: string, status: number): void {
    this.#requests.child(route, String(status)).add()
  }
}
