/**
 * Authenticates a listener's users outside a SASL exchange, for HTTP. Failed passwords count toward the same
 * brute-force protection as those on Kafka connections.
 */
import { failure, RejectionLog, sleep, success } from '@kavka/kernel'
import type { Logger, Result } from '@kavka/kernel'
import type { Principal } from '../identity/principal.ts'
import { networkOf } from '../sockets/network-of.ts'
import { AuthThrottle } from './brute-force/auth-throttle.ts'
import type { AuthThrottleDeps } from './brute-force/auth-throttle.ts'
import type { Mechanism } from './mechanisms/mechanism.ts'
import { HTTP_ENDPOINT } from './secured-endpoint.ts'

export interface AuthenticatedUser {
  readonly principal: Principal
  /** False once the credentials have been removed or replaced, or have expired. */
  isValid(): boolean
}

/**
 * The credentials were not checked if too many attempts are pending (`throttled`), or if the keys of the token issuer
 * cannot be loaded (`unavailable`).
 */
export type UserAuthentication = Result<AuthenticatedUser, 'rejected' | 'throttled' | 'unavailable'>

export interface UserAuthenticatorDeps extends AuthThrottleDeps {
  readonly logger: Logger
  /** The listener's current mechanisms, which change when credentials are reloaded. */
  readonly mechanisms: () => ReadonlyMap<string, Mechanism>
  /** The authentication counters to add to. */
  readonly totals: Readonly<Record<'loggedIn' | 'loginsRefused', { first: number }>>
}

const PENDING_PER_NETWORK_MAX = 64

export class UserAuthenticator {
  readonly #failureDelayMs: number
  readonly #deps: UserAuthenticatorDeps
  readonly #refusals: RejectionLog
  readonly #pendingByNetwork = new Map<string, number>()
  /** Key derivations run one at a time, because they share the thread pool with the log's disk I/O. */
  #lastCheck: Promise<unknown> = Promise.resolve()

  /** `failureDelayMs`: `connection.failed.authentication.delay.ms`. */
  constructor({ failureDelayMs }: { readonly failureDelayMs: number }, deps: UserAuthenticatorDeps) {
    this.#failureDelayMs = failureDelayMs
    this.#deps = deps
    this.#refusals = new RejectionLog({ logger: deps.logger, clock: deps.scheduler })
  }

  get acceptsPasswords(): boolean {
    return [...this.#deps.mechanisms().values()].some(({ passwords }) => passwords !== undefined)
  }

  get acceptsTokens(): boolean {
    return this.#checkToken !== undefined
  }

  async byPassword(user: string, password: string, address: string): Promise<UserAuthentication> {
    const network = networkOf(address)
    const pending = this.#pendingByNetwork.get(network) ?? 0
    if (pending >= PENDING_PER_NETWORK_MAX) return failure('throttled')
    this.#pendingByNetwork.set(network, pending + 1)
    const check = this.#lastCheck.then(() => this.#match(user, password))
    this.#lastCheck = check.catch(() => {})
    const match = await check.finally(() => this.#leave(network))
    // The password is verified before throttling, because parallel attempts would not be counted during an asynchronous
    // check.
    const throttle = new AuthThrottle({ address, unitMs: this.#failureDelayMs }, this.#deps)
    const isRight = await throttle.guess(user, { look: () => match?.isValid() === true, isRight: (found) => found })
    if (isRight === null) return failure('throttled')
    return isRight && match !== null ? this.#accept(match) : this.#reject(address, 'unknown user or wrong password')
  }

  async byToken(token: string, address: string): Promise<UserAuthentication> {
    const verdict = await this.#checkToken?.(token)
    if (verdict === undefined) return this.#reject(address, 'the listener does not enable OAUTHBEARER')
    if (verdict.kind === 'unavailable') return failure('unavailable')
    if (verdict.kind === 'invalid') return this.#reject(address, `invalid token: ${verdict.reason}`)
    return this.#accept({
      principal: { type: 'User', name: verdict.user },
      isValid: () => this.acceptsTokens && this.#deps.scheduler.wallMs() < (verdict.expiresMs ?? Infinity),
    })
  }

  get #checkToken(): Mechanism['checkToken'] {
    return this.#deps.mechanisms().get('OAUTHBEARER')?.checkToken
  }

  async #match(user: string, password: string): Promise<AuthenticatedUser | null> {
    const { mechanisms } = this.#deps
    for (const [name, { passwords }] of mechanisms()) {
      if (passwords === undefined) continue
      const fingerprint = passwords.fingerprintOf(user)
      if (!(await passwords.matches(user, password)) || fingerprint === null) continue
      return {
        principal: { type: 'User', name: user },
        isValid: () => mechanisms().get(name)?.passwords?.fingerprintOf(user) === fingerprint,
      }
    }
    return null
  }

  #leave(network: string): void {
    const pending = this.#pendingByNetwork.get(network)! - 1
    if (pending === 0) this.#pendingByNetwork.delete(network)
    else this.#pendingByNetwork.set(network, pending)
  }

  #accept(user: AuthenticatedUser): UserAuthentication {
    this.#deps.totals.loggedIn.first++
    return success(user)
  }

  async #reject(peer: string, reason: string): Promise<UserAuthentication> {
    this.#deps.totals.loginsRefused.first++
    this.#refusals.write(
      { event: 'authentication-failed', listener: HTTP_ENDPOINT, peer },
      `Failed authentication with ${peer} on listener ${HTTP_ENDPOINT}: ${reason}`,
    )
    await sleep(this.#deps.scheduler, this.#failureDelayMs)
    return failure('rejected')
  }
}
