/** The request pipeline of every `HttpService`: site checks, authentication, read-only mode, limits, the route. */
import { isFromBrowser } from '@kavka/network'
import type { FairShares, HttpAnswer, HttpRequest, SiteOptions } from '@kavka/network'
import { ClientRole } from '@kavka/protocol'
import { Authentication, checkCsrfToken } from '../access/authentication.ts'
import type { AuthenticationDeps, Caller, SessionOptions } from '../access/authentication.ts'
import { corsHeadersOf, preflightAnswer } from '../access/cors.ts'
import { checkHost, checkOrigin } from '../access/site-check.ts'
import { HttpError, unauthenticated } from '../http-error.ts'
import { PrincipalClients } from '../kafka/principal-clients.ts'
import type { PrincipalClientsDeps } from '../kafka/principal-clients.ts'
import { parseJson, readBytes } from '../routes/request-input.ts'
import { RouteTable } from '../routes/route-table.ts'
import { isWrite } from '../routes/route.ts'
import type { Method } from '../routes/route.ts'
import { Admission } from '../serving/admission.ts'
import type { AdmissionDeps } from '../serving/admission.ts'
import { HttpShares } from '../serving/http-shares.ts'
import type { ReadBudget } from '../serving/read-budget.ts'
import type { HttpService, ServiceContext, ServiceRoute } from './http-service.ts'

export interface ServiceApiOptions extends SiteOptions {
  /** As in "the schema registry". */
  readonly title: string
  /** The prefix of the service's settings, for error messages. With dashes, it is also the Kafka client ID. */
  readonly settingsPrefix: string
  readonly isAnonymous: boolean
  readonly readOnly: boolean
  readonly requestBytesMax: number
  readonly streamsMax: number
  /** The origins whose pages may call the service. */
  readonly corsOrigins: readonly string[]
  /** Precedes the path of every route. */
  readonly root?: string
  /** Present for a service with a web app, whose users log in. */
  readonly sessions?: SessionOptions
}

export interface ServiceApiDeps extends AuthenticationDeps, PrincipalClientsDeps, AdmissionDeps {
  readonly scheduler: AdmissionDeps['scheduler']
  readonly shares: FairShares
  readonly readBudget: ReadBudget
}

/** The most that a `RecordScan` reserves. */
const SCAN_BYTES = 17 * 1024 * 1024
const SECURITY_HEADERS = { 'cross-origin-resource-policy': 'same-origin', 'x-content-type-options': 'nosniff' }
const FOR_APPLICATIONS = {
  // One application often sends all its requests as one user.
  requestsPerUserMax: 1_024,
  // DNS rebinding needs a browser. Other clients may use any name, such as that of a load balancer.
  checksHost: isFromBrowser,
  // Some HTTP libraries send a password only after a Basic challenge.
  challenge: { 'www-authenticate': 'Basic realm="kavka"' },
  headers: { ...SECURITY_HEADERS, 'content-security-policy': "default-src 'none'; frame-ancestors 'none'" },
}
const FOR_WEB_APP = {
  requestsPerUserMax: 64,
  checksHost: () => true,
  challenge: {},
  headers: {
    ...SECURITY_HEADERS,
    'content-security-policy':
      "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'self'; form-action 'self'; frame-ancestors 'none'",
    'cross-origin-opener-policy': 'same-origin',
    'referrer-policy': 'same-origin',
  },
}

export interface RoutePath {
  readonly method: Method
  /** The whole path, with parameters as in `/subjects/:subject`. */
  readonly path: string
}

export class ServiceApi {
  readonly #service: HttpService
  readonly #options: ServiceApiOptions
  readonly #deps: ServiceApiDeps
  readonly #policy: typeof FOR_APPLICATIONS | typeof FOR_WEB_APP
  readonly #authentication: Authentication
  readonly #table: RouteTable<HttpService['routes'][number]>
  readonly #firstSegments: ReadonlySet<string>
  readonly #clients: PrincipalClients
  readonly #admission: Admission
  readonly #shares: HttpShares

  constructor(service: HttpService, options: ServiceApiOptions, deps: ServiceApiDeps) {
    this.#service = service
    this.#options = options
    this.#deps = deps
    const { requestsPerUserMax } = (this.#policy = options.sessions === undefined ? FOR_APPLICATIONS : FOR_WEB_APP)
    this.#authentication = new Authentication({ ...options, sessions: options.sessions ?? null }, deps)
    this.#table = new RouteTable(service.routes, options.root ?? '')
    this.#firstSegments = new Set(service.routes.map(({ path }) => firstSegmentOf(path)).filter((one) => one !== ''))
    const role = this.#policy === FOR_WEB_APP ? ClientRole.CONSOLE : ClientRole.APPLICATION
    this.#clients = new PrincipalClients(deps, options.settingsPrefix.replaceAll('.', '-'), role)
    const streamsSetting = `${options.settingsPrefix}.max.streams`
    this.#admission = new Admission({ ...options, streamsSetting, requestsPerUserMax }, deps)
    this.#shares = new HttpShares(deps.shares)
  }

  get routes(): readonly RoutePath[] {
    return this.#service.routes.map(({ method, path }) => ({ method, path: (this.#options.root ?? '') + path }))
  }

  /** Whether the path belongs to this service on a port that it shares. */
  claims(path: string): boolean {
    return this.#firstSegments.has(firstSegmentOf(path))
  }

  /** `page` is a public file of the web app. It is served instead of a route, and other sites may link to it. */
  async answer(request: HttpRequest, page?: HttpAnswer): Promise<HttpAnswer> {
    const cors = corsHeadersOf(request, this.#options.corsOrigins)
    const secured = (answer: HttpAnswer): HttpAnswer => ({
      ...answer,
      headers: { ...this.#policy.headers, ...cors, ...answer.headers },
    })
    let name = 'unmatched'
    let answer: HttpAnswer
    try {
      if (this.#policy.checksHost(request)) checkHost(request, this.#options)
      if (page !== undefined) return secured(page)
      if (cors === null) checkOrigin(request, this.#options)
      else if (request.method === 'OPTIONS') return preflightAnswer(cors)
      const path = request.url.split('?', 1)[0]!.replace(/(?<=.)\/$/, '')
      const { route, params } = this.#table.match(request.method, path)
      name = `${route.method} ${route.path}`
      answer = await ('isPublic' in route
        ? route.respond(request, this.#authentication)
        : this.#run(route, params, request))
    } catch (error) {
      answer = this.#failure(this.#admission.errorOf(error, request), request)
    }
    this.#deps.apiMetrics.count(name, answer.status)
    return secured(answer)
  }

  async close(): Promise<void> {
    await this.#service.close?.()
    this.#clients.close()
  }

  async #run(route: ServiceRoute, params: ServiceContext['params'], request: HttpRequest): Promise<HttpAnswer> {
    const { title, settingsPrefix, readOnly, requestBytesMax } = this.#options
    const query = new URLSearchParams(request.url.replace(/^[^?]*/, ''))
    const caller = await this.#callerOf(request, route.acceptsQueryToken === true ? query.get('access_token') : null)
    if (readOnly && isWrite(route)) {
      const settings = [...new Set([`${settingsPrefix}.read.only`, 'kavka.console.read.only'])].join(' or ')
      throw new HttpError(403, 'READ_ONLY', `The ${title} is in read-only mode (${settings})`)
    }
    const isStream = typeof route.isStream === 'function' ? route.isStream(request) : route.isStream === true
    const signal = this.#admission.admit(request, caller, isStream)
    const limit = { bytesMax: requestBytesMax, name: `${settingsPrefix}.max.request.bytes` }
    const memory = this.#deps.readBudget.open(() => request.closeIfStalled?.())
    request.signal.addEventListener('abort', () => memory.close())
    try {
      const admitted = await this.#shares.admit(request)
      signal.throwIfAborted()
      const readBody = (): Promise<Buffer> => readBytes(admitted, limit, this.#deps.scheduler)
      if (route.scansRecords === true) await memory.reserve(SCAN_BYTES, signal)
      const answer = await route.handle({
        ...this.#clients.accessFor({ principal: caller.principal, host: request.address }, signal),
        params,
        query,
        request: admitted,
        principal: caller.principal,
        clientHost: request.address,
        signal,
        memory,
        readBody,
        readJson: async () => parseJson(await readBody()),
        errorOf: (error) => this.#admission.errorOf(signal.aborted ? signal.reason : error, request),
      })
      if (typeof answer.body === 'string' || Buffer.isBuffer(answer.body)) memory.resize(answer.body.length)
      return answer
    } catch (error) {
      throw signal.aborted ? signal.reason : error
    }
  }

  async #callerOf(request: HttpRequest, token: string | null): Promise<Caller> {
    const authentication = this.#authentication
    const caller = await authentication.callerOf(
      token === null ? request : { ...request, authorization: `Bearer ${token}` },
    )
    if (caller === null) throw unauthenticated(`Authentication is required (${authentication.methods.join(' or ')})`)
    checkCsrfToken(request, caller)
    return caller
  }

  #failure(error: HttpError, request: HttpRequest): HttpAnswer {
    const answer = this.#service.errorAnswer(error, request)
    const challenge = error.status === 401 && this.#deps.users.acceptsPasswords ? this.#policy.challenge : {}
    return { ...answer, headers: { ...error.headers, ...challenge, ...answer.headers } }
  }
}

function firstSegmentOf(path: string): string {
  return path.split('/', 2)[1] ?? ''
}
