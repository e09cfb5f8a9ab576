/** Finds the principal of a request: by session cookie, `Authorization` header or client certificate, in that order. */
import { hash } from 'node:crypto'
import type { X509Certificate } from 'node:crypto'
import { assert } from '@kavka/kernel'
import type { Clock } from '@kavka/kernel'
import { ANONYMOUS } from '@kavka/network'
import type { AuthenticatedUser, HttpRequest, Principal, UserAuthentication, UserAuthenticator } from '@kavka/network'
import { parse, serialize } from 'hono/utils/cookie'
import { HttpError, tooManyRequests, unauthenticated } from '../http-error.ts'
import { Sessions } from './sessions.ts'

export interface SessionOptions {
  /** Browsers do not separate cookies by port, so nodes on the same host need different cookie names. */
  readonly cookieName: string
  readonly sessionTimeoutMs: number
}

export interface AuthenticationOptions {
  /** Null if the API does not accept session cookies. */
  readonly sessions: SessionOptions | null
  /** Every request acts as User:ANONYMOUS. */
  readonly isAnonymous: boolean
}

export interface AuthenticationDeps {
  readonly scheduler: Clock
  readonly users: Pick<UserAuthenticator, 'acceptsPasswords' | 'acceptsTokens' | 'byPassword' | 'byToken'>
  /** Null if client certificates do not identify users. */
  readonly userOfCertificate: ((certificate: X509Certificate) => Principal | null) | null
}

export type LoginMethod = 'password' | 'token' | 'certificate'
export type Credentials = { readonly username: string; readonly password: string } | { readonly token: string }

export interface Caller extends AuthenticatedUser {
  readonly method: LoginMethod | 'anonymous'
  /** Null without a session. */
  readonly csrfToken: string | null
}

const ANONYMOUS_CALLER: Caller = { principal: ANONYMOUS, method: 'anonymous', csrfToken: null, isValid: () => true }
const THROTTLED_RETRY_MS = 5_000

export class Authentication {
  readonly #options: AuthenticationOptions
  readonly #deps: AuthenticationDeps
  readonly #sessions: Sessions

  constructor(options: AuthenticationOptions, deps: AuthenticationDeps) {
    this.#options = options
    this.#deps = deps
    this.#sessions = new Sessions({ timeoutMs: options.sessions?.sessionTimeoutMs ?? 0 }, deps.scheduler)
  }

  get methods(): LoginMethod[] {
    const { users, userOfCertificate } = this.#deps
    return [
      ...(users.acceptsPasswords ? (['password'] as const) : []),
      ...(users.acceptsTokens ? (['token'] as const) : []),
      ...(userOfCertificate === null ? [] : (['certificate'] as const)),
    ]
  }

  /**
   * Returns null if the request has no credentials. Throws a 401 or 429 error if the `Authorization` header is not
   * accepted.
   */
  async callerOf(request: HttpRequest): Promise<Caller | null> {
    if (this.#options.isAnonymous) return ANONYMOUS_CALLER
    const session = this.sessionOf(request)
    if (session !== null) return session
    if (request.authorization === null) return this.implicitCallerOf(request)
    const credentials = credentialsIn(request.authorization)
    return { ...(await this.#check(credentials, request.address)), method: methodOf(credentials), csrfToken: null }
  }

  sessionOf(request: HttpRequest): Caller | null {
    const id = this.#sessionIdOf(request)
    return id === undefined ? null : this.#sessions.find(id)
  }

  /** Returns the caller that is identified by the connection alone. */
  implicitCallerOf({ certificate }: HttpRequest): Caller | null {
    if (this.#options.isAnonymous) return ANONYMOUS_CALLER
    const principal = certificate === null ? null : (this.#deps.userOfCertificate?.(certificate) ?? null)
    if (certificate === null || principal === null) return null
    const expiresMs = Date.parse(certificate.validTo)
    const isValid = (): boolean => this.#deps.scheduler.wallMs() < expiresMs
    return { principal, method: 'certificate', csrfToken: null, isValid }
  }

  /** `cookie` is the value of `Set-Cookie`. */
  async logIn(request: HttpRequest, credentials: Credentials): Promise<{ caller: Caller; cookie: string }> {
    const user = await this.#check(credentials, request.address)
    this.logOut(request)
    const { id, session } = this.#sessions.open(user, methodOf(credentials))
    return { caller: session, cookie: this.#cookie(request, id, {}) }
  }

  /**
   * Returns the value of `Set-Cookie` that removes the cookie. A request without the cookie gets none, because the
   * cookie's name contains the cluster ID.
   */
  logOut(request: HttpRequest): string | undefined {
    const id = this.#sessionIdOf(request)
    if (id === undefined) return undefined
    this.#sessions.close(id)
    return this.#cookie(request, '', { maxAge: 0 })
  }

  async #check(credentials: Credentials, address: string): Promise<AuthenticatedUser> {
    const { users } = this.#deps
    const result: UserAuthentication = await ('token' in credentials
      ? users.byToken(credentials.token, address)
      : users.byPassword(credentials.username, credentials.password, address))
    if (result.ok) return result.value
    if (result.error === 'throttled') {
      const message = `Too many pending authentication attempts from ${address}`
      throw tooManyRequests('TOO_MANY_ATTEMPTS', message, THROTTLED_RETRY_MS)
    }
    if (result.error === 'unavailable')
      throw new HttpError(503, 'UNAVAILABLE', "Failed to load the identity provider's keys; see the node's log")
    throw unauthenticated(`Authentication failed: invalid ${'token' in credentials ? 'token' : 'username or password'}`)
  }

  #sessionIdOf(request: HttpRequest): string | undefined {
    const cookieName = this.#options.sessions?.cookieName
    return cookieName === undefined ? undefined : parse(request.header('cookie') ?? '', cookieName)[cookieName]
  }

  #cookie(request: HttpRequest, value: string, lifetime: { readonly maxAge?: number }): string {
    const { sessions } = this.#options
    assert(sessions !== null, 'only an API with sessions sets cookies')
    // The `Origin` header reveals HTTPS even when TLS is terminated at a reverse proxy.
    const secure = request.isEncrypted || request.header('origin')?.startsWith('https:') === true
    // Without `Path`, the cookie applies to the directory of the login URL, which includes a proxy's path prefix.
    const attributes = { httpOnly: true, sameSite: 'Strict', secure, ...lifetime } as const
    return serialize(sessions.cookieName, value, attributes)
  }
}

export function checkCsrfToken(request: HttpRequest, { csrfToken }: Caller): void {
  if (csrfToken === null || request.method === 'GET' || request.method === 'HEAD') return
  if (hash('sha256', request.header('x-csrf-token') ?? '') === hash('sha256', csrfToken)) return
  throw new HttpError(403, 'CSRF_TOKEN_INVALID', 'Send the csrfToken of GET /api/v1/session in the X-CSRF-Token header')
}

function methodOf(credentials: Credentials): 'password' | 'token' {
  return 'token' in credentials ? 'token' : 'password'
}

function credentialsIn(authorization: string): Credentials {
  const [, scheme, value] = /^(Basic|Bearer) +([\w.~+/-]+=*)$/i.exec(authorization) ?? []
  if (scheme === undefined || value === undefined)
    throw unauthenticated('The Authorization header must use the Basic or Bearer scheme')
  if (scheme.toLowerCase() === 'bearer') return { token: value }
  const [username = '', ...password] = Buffer.from(value, 'base64').toString().split(':')
  return { username, password: password.join(':') }
}
