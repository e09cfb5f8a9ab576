/** The HTTP server for metrics, liveness and readiness checks. */
import type { HttpApi, RoutePath, ServiceApi } from '@kavka/http'
import type { Logger } from '@kavka/kernel'
import { hostRejectionOf, isFromBrowser, pathPrefixOf } from '@kavka/network'
import type { HttpAnswer, HttpLogins, HttpRequest, Net, PortServer, SiteOptions, TlsTermination } from '@kavka/network'
import type { Readiness } from '@kavka/broker'
import type { ContainerHealth } from './container-health.ts'
import type { MetricsRoute } from './metrics-route.ts'

export interface AdminHttpOptions extends SiteOptions {
  readonly host: string
  readonly port: number
  /** Whether the port was configured explicitly. Otherwise a free port may be used instead. */
  readonly isChosen: boolean
  readonly version: string
  readonly nodeId: number
  readonly clusterId: string
}

export interface AdminHttpDeps {
  readonly net: Pick<Net, 'createHttpServer' | 'offerPort'>
  /** Null for plain HTTP. */
  readonly tls: TlsTermination | null
  readonly logins: Pick<HttpLogins, 'judge'>
  /** `ssl.client.auth=required`, which does not apply to the health checks. */
  readonly requiresCertificate: () => boolean
  readonly onAccept?: () => void
  readonly logger: Logger
  readonly metrics: Pick<MetricsRoute, 'respond' | 'close'>
  readiness(): Readiness | Promise<Readiness>
  readonly health: Pick<ContainerHealth, 'check'>
}

type MountedConsole = Pick<HttpApi, 'routes' | 'answer' | 'close'>
type MountedService = Pick<ServiceApi, 'routes' | 'claims' | 'answer'>

const MONITORING_PATHS: readonly string[] = ['/metrics', '/healthz', '/readyz']
const JSON_TYPE = 'application/json; charset=utf-8'
const HIDDEN_REASONS = 'the reasons need the credentials for /metrics'
const REFUSALS = {
  refused: {
    ...json(401, { error: 'Authentication required: use a user from kavka.http.users' }),
    headers: { 'www-authenticate': 'Basic realm="kavka"' },
  },
  throttled: {
    ...json(429, { error: 'Too many pending authentication attempts from this address; retry later' }),
    headers: { 'retry-after': '5' },
  },
} as const

export class AdminHttp {
  readonly #options: AdminHttpOptions
  readonly #deps: AdminHttpDeps
  readonly #server: PortServer
  #offer: { close(): void } | null = null
  #console: MountedConsole | null = null
  readonly #services: MountedService[] = []
  #isClosed = false

  constructor(options: AdminHttpOptions, deps: AdminHttpDeps) {
    this.#options = options
    this.#deps = deps
    this.#server = deps.net.createHttpServer(
      (request) => this.#answer(request).catch((error: unknown) => this.#broken(error)),
      deps.tls,
      'node',
      deps.onAccept,
    )
  }

  /** The bound port, or -1 if the server is disabled. Valid after `listen`. */
  get port(): number {
    return this.#isOff ? -1 : this.#server.port
  }

  /** Every route on this port, without the files of the web app. */
  get routes(): readonly RoutePath[] {
    const own = ['/', ...MONITORING_PATHS].map((path) => ({ method: 'GET', path }) as const)
    return [...own, ...(this.#console?.routes ?? []), ...this.#services.flatMap(({ routes }) => routes)]
  }

  get #isOff(): boolean {
    return this.#options.port < 0
  }

  /**
   * Rejects with a message for the operator if a configured port cannot be bound. If the default port is in use, a free
   * port is bound instead.
   */
  async listen(): Promise<void> {
    if (this.#isOff) return
    const { port, isChosen } = this.#options
    try {
      await this.#bind(port)
    } catch (error) {
      const { message } = error as Error
      if (isChosen || port === 0)
        throw new Error(`the metrics and health port (kavka.http.port) cannot be bound: ${message}`, { cause: error })
      await this.#bind(0)
      this.#deps.logger.warn(
        { port: this.port },
        `Metrics and health are at port ${this.port}: ${message}. Set kavka.http.port to choose one`,
      )
    }
    if (!isChosen && this.port === port) this.#offer = this.#deps.net.offerPort(port, () => this.#leavePort())
  }

  /** Serves the web console and the HTTP API too. They are closed with the port. */
  mount(api: MountedConsole): void {
    this.#console = api
  }

  /** Serves the paths of a service too, such as those of the schema registry. */
  mountService(service: MountedService): void {
    this.#services.push(service)
  }

  #bind(port: number): Promise<void> {
    return this.#server.listen({ host: this.#options.host, port }, (error) =>
      this.#deps.logger.warn({ err: error }, 'HTTP server error'),
    )
  }

  /** Moves to a free port, because another node on this host needs this one for a listener. */
  async #leavePort(): Promise<void> {
    const left = this.port
    this.#offer?.close()
    await this.#server.close()
    if (this.#isClosed) return
    await this.#bind(0)
    this.#deps.logger.warn(
      { port: this.port },
      `Metrics and health have moved from port ${left}, which another node needs for its listeners, to ${this.port}. Set kavka.http.port to choose one`,
    )
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#deps.metrics.close()
    this.#offer?.close()
    if (!this.#isOff) await this.#server.close()
    await this.#console?.close()
  }

  async #answer(request: HttpRequest): Promise<HttpAnswer> {
    const { method, url } = request
    const path = url.split('?', 1)[0]!
    const lacksCertificate = request.certificate === null && this.#deps.requiresCertificate()
    const ofApi = lacksCertificate || MONITORING_PATHS.includes(path) ? null : await this.#apiAnswer(request, path)
    if (ofApi !== null) return ofApi
    // Scrapers and probes may use any name, such as that of a load balancer.
    const rejection = isFromBrowser(request) ? hostRejectionOf(request, this.#options) : null
    if (rejection !== null) return json(rejection.status, { error: rejection.message })
    if (method !== 'GET' && method !== 'HEAD')
      return { ...json(405, { error: 'only GET and HEAD are served' }), headers: { allow: 'GET, HEAD' } }
    // Container health probes have no credentials, and these responses reveal no cluster data.
    if (path === '/healthz') return json(200, { status: 'alive' })
    if (path === '/readyz') return this.#ready(request, lacksCertificate)
    if (lacksCertificate) return json(403, { error: 'a client certificate is required (ssl.client.auth)' })
    const verdict = await this.#deps.logins.judge(request)
    if (verdict !== 'accepted') return REFUSALS[verdict]
    request.reserve('monitoring')
    if (path === '/metrics') return this.#deps.metrics.respond(request.header('accept-encoding'))
    if (path === '/') return json(200, this.#index(pathPrefixOf(request)))
    return json(404, { error: 'not found' })
  }

  /** A path such as `/topics` is both a page of the console and a route of the REST Proxy. */
  async #apiAnswer(request: HttpRequest, path: string): Promise<HttpAnswer | null> {
    const service = this.#services.find((one) => one.claims(path))
    const ofConsole = service === undefined || wantsPage(request) ? await this.#console?.answer(request) : null
    return ofConsole ?? service?.answer(request) ?? null
  }

  /**
   * The reasons name hosts, directories and partitions, so they need the same credentials as the metrics. With
   * `?scope=node`, the status code is the health of the container.
   */
  async #ready(request: HttpRequest, lacksCertificate: boolean): Promise<HttpAnswer> {
    const { ready, reasons } = await this.#deps.readiness()
    const isHealthy = request.url.endsWith('?scope=node') && this.#deps.health.check(ready)
    if (ready) return json(200, { status: 'ready', reasons })
    const isTrusted = !lacksCertificate && (await this.#deps.logins.judge(request)) === 'accepted'
    return json(isHealthy ? 200 : 503, { status: 'not ready', reasons: isTrusted ? reasons : [HIDDEN_REASONS] })
  }

  #index(prefix: string): object {
    const { version, nodeId, clusterId } = this.#options
    return { product: 'kavka', version, nodeId, clusterId, paths: MONITORING_PATHS.map((path) => prefix + path) }
  }

  #broken(error: unknown): HttpAnswer {
    this.#deps.logger.error({ err: error }, 'Unexpected error while handling an HTTP request')
    return json(500, { error: 'internal error' })
  }
}

/** By default, Java's HttpURLConnection sends `Accept: text/html, image/gif, …` with every request. */
function wantsPage(request: HttpRequest): boolean {
  return /^text\/html(?!, image\/gif)/.test(request.header('accept') ?? '')
}

function json(status: number, value: object): HttpAnswer {
  return { status, type: JSON_TYPE, body: `${JSON.stringify(value)}\n` }
}
