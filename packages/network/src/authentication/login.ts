/**
 * The SASL state of one connection: its mechanism, progress and session lifetime (KIP-43, KIP-152, KIP-368).
 *
 * A handshake moves from `anonymous` to `exchange`, which ends in `known` on success. Another handshake then starts
 * re-authentication. A failure moves to `refused` and closes the connection.
 */
import { sleep } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { Principal } from '../identity/principal.ts'
import type { AuthThrottle } from './brute-force/auth-throttle.ts'
import type { Exchange, ExchangeStep, TokenSession, Mechanism } from './mechanisms/mechanism.ts'

export interface LoginOptions {
  /** Read on each authentication, because credentials may have been reloaded. */
  readonly mechanisms: ReadonlyMap<string, Mechanism>
  /** `sasl.server.max.receive.size`. Applies to each SASL message, even if larger requests are allowed. */
  readonly messageBytesMax: number
  /** `connections.max.reauth.ms`. With 0, the session lasts until its credentials expire. */
  readonly sessionMsMaxOf: (mechanism: string) => number
  /** `connection.failed.authentication.delay.ms` */
  readonly refusalDelayMs: number
  /** Serves unauthenticated clients as ANONYMOUS while security is being rolled out. */
  readonly isOptional: boolean
}

export interface LoginDeps {
  readonly scheduler: Scheduler
  readonly throttle: Pick<AuthThrottle, 'guess'>
  readonly events: LoginEvents
}

export interface LoginEvents {
  /** Also called on each re-authentication. */
  accepted(principal: Principal, occasion: Occasion): void
  /** Reports a failure for logs and metrics. */
  refused(reason: string, occasion: Occasion): void
  /** Called after the failure response was sent, so that the connection can be closed. */
  over(): void
}

export type Occasion = 'first' | 'again'

/** The fields of a SaslAuthenticate response. */
export interface LoginAnswer {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly authBytes: Buffer
  readonly sessionLifetimeMs: number
}

type Phase =
  | { readonly kind: 'anonymous' }
  | { readonly kind: 'exchange'; readonly mechanism: string; readonly exchange: Exchange; readonly isRaw: boolean }
  | { readonly kind: 'known' }
  | { readonly kind: 'refused' }

interface Known {
  readonly token: TokenSession | null
  readonly mechanism: string
  readonly user: string
  /** The session expiry on the monotonic clock, or Infinity. */
  readonly untilMs: number
}

/** The reason for closing a throttled connection without a response. */
export const TOO_MANY_ATTEMPTS = 'too many pending authentication attempts from this address; retry later'

const NO_BYTES = Buffer.alloc(0)
const TOO_LARGE = { kind: 'refused', reason: 'the SASL message is larger than sasl.server.max.receive.size' } as const

export class Login {
  readonly #options: LoginOptions
  readonly #scheduler: Scheduler
  readonly #throttle: LoginDeps['throttle']
  readonly #events: LoginEvents
  #phase: Phase = { kind: 'anonymous' }
  #known: Known | null = null
  #retryReason = TOO_MANY_ATTEMPTS

  constructor(options: LoginOptions, { scheduler, throttle, events }: LoginDeps) {
    this.#options = options
    this.#scheduler = scheduler
    this.#throttle = throttle
    this.#events = events
  }

  /** Whether the next frame is a raw SASL token without a Kafka header, as after SaslHandshake v0. */
  get expectsRawMessage(): boolean {
    return this.#phase.kind === 'exchange' && this.#phase.isRaw
  }

  /** Returns the reason for rejecting a request in the current state, or null if it is allowed. */
  refusalOf(apiKey: number): string | null {
    const { kind } = this.#phase
    if (kind === 'refused') return 'unexpected request after failed authentication'
    if (apiKey === ApiKey.SaslHandshake || apiKey === ApiKey.SaslAuthenticate) return null
    if (kind === 'known') return this.#endOf(this.#known!)
    if (apiKey === ApiKey.ApiVersions || (kind === 'anonymous' && this.#options.isOptional)) return null
    return 'unexpected request before SASL authentication'
  }

  #endOf({ untilMs }: Known): string | null {
    if (this.#scheduler.monotonicMs() > untilMs) return 'the SASL session has expired'
    return this.revocation
  }

  /** The reason why the session's credentials no longer exist, or null. A password change keeps the session. */
  get revocation(): string | null {
    if (this.#known === null) return null
    const { token, mechanism, user } = this.#known
    if (token !== null) return token.isOver ? 'the delegation token was revoked' : null
    return this.#options.mechanisms.get(mechanism)?.passwords?.has(user) === false ? `user ${user} was deleted` : null
  }

  /** Whether the client authenticated with a delegation token. */
  get isByToken(): boolean {
    return (this.#known?.token ?? null) !== null
  }

  get mechanisms(): readonly string[] {
    return [...this.#options.mechanisms.keys()]
  }

  /** Selects a mechanism. Returns NONE if the SASL exchange can start. */
  handshake(mechanism: string, apiVersion: number): number {
    if (this.#phase.kind === 'exchange')
      return this.#refuse('unexpected SaslHandshake during authentication', ErrorCode.ILLEGAL_SASL_STATE)
    const chosen = this.#options.mechanisms.get(mechanism)
    if (chosen === undefined)
      return this.#refuse(
        'the requested SASL mechanism is not in sasl.enabled.mechanisms',
        ErrorCode.UNSUPPORTED_SASL_MECHANISM,
      )
    if (this.#known !== null && this.#known.mechanism !== mechanism)
      return this.#refuse('the SASL mechanism cannot change during re-authentication', ErrorCode.ILLEGAL_SASL_STATE)
    this.#phase = { kind: 'exchange', mechanism, exchange: chosen.begin(), isRaw: apiVersion === 0 }
    return ErrorCode.NONE
  }

  /** Why `authenticate` returned null. */
  get retryReason(): string {
    return this.#retryReason
  }

  /**
   * Handles the next SASL message. Returns null if too many attempts are pending or the credentials cannot be verified
   * now, in which case the client must reconnect.
   */
  async authenticate(message: Buffer): Promise<LoginAnswer | null> {
    const phase = this.#phase
    if (phase.kind !== 'exchange')
      return refusal(
        this.#refuse('unexpected SaslAuthenticate before SaslHandshake', ErrorCode.ILLEGAL_SASL_STATE),
        'SaslAuthenticate has to follow SaslHandshake.',
      )
    if (message.length > this.#options.messageBytesMax) return this.#failAfterDelay(phase.mechanism, TOO_LARGE)
    const name = this.#nameGuessed(phase.exchange, message)
    const look = (): ExchangeStep | Promise<ExchangeStep> => phase.exchange.step(message)
    const step =
      name === null
        ? await look()
        : await this.#throttle.guess(name, { look, isRight: (found) => this.#isSameUser(found) })
    if (step?.kind === 'unavailable') this.#retryReason = step.reason
    if (step === null || step.kind === 'unavailable') return null
    if (step.kind === 'challenge')
      return { errorCode: ErrorCode.NONE, errorMessage: null, authBytes: step.reply, sessionLifetimeMs: 0 }
    if (this.#isSameUser(step)) return this.#accept(phase.mechanism, step)
    return this.#failAfterDelay(
      phase.mechanism,
      step.kind === 'refused'
        ? step
        : { kind: 'refused', reason: 'the principal cannot change during re-authentication' },
    )
  }

  #isSameUser(step: ExchangeStep): step is ExchangeStep & { readonly kind: 'accepted' } {
    return step.kind === 'accepted' && (this.#known === null || this.#known.user === step.user)
  }

  /** Call after a response was sent. Closes the connection if authentication failed. */
  end(): void {
    if (this.#phase.kind === 'refused') this.#events.over()
  }

  /**
   * Returns the user name to throttle, or null. Re-authentication as the same user is not throttled, because the client
   * already knew the password and a failure closes its connection. This exemption does not apply if the session used a
   * token.
   */
  #nameGuessed(exchange: Exchange, message: Buffer): string | null {
    const name = exchange.nameTried?.(message) ?? null
    return name === this.#known?.user && !this.isByToken ? null : name
  }

  async #failAfterDelay(
    mechanism: string,
    { reason, clientMessage }: ExchangeStep & { readonly kind: 'refused' },
  ): Promise<LoginAnswer> {
    const errorCode = this.#refuse(reason, ErrorCode.SASL_AUTHENTICATION_FAILED)
    await sleep(this.#scheduler, this.#options.refusalDelayMs)
    const usual = this.#options.mechanisms.get(mechanism)?.refusal
    return refusal(
      errorCode,
      clientMessage ??
        usual ??
        `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism}`,
    )
  }

  #accept(
    mechanism: string,
    { user, reply, expiresMs, token }: ExchangeStep & { readonly kind: 'accepted' },
  ): LoginAnswer {
    const sessionMsMax = this.#options.sessionMsMaxOf(mechanism)
    const limits = [
      ...(sessionMsMax > 0 ? [sessionMsMax] : []),
      ...(expiresMs === null ? [] : [Math.max(0, expiresMs - this.#scheduler.wallMs())]),
    ]
    const lifetimeMs = limits.length === 0 ? null : Math.min(...limits)
    const occasion = this.#occasion
    this.#known = {
      token: token ?? null,
      mechanism,
      user,
      untilMs: lifetimeMs === null ? Infinity : this.#scheduler.monotonicMs() + lifetimeMs,
    }
    this.#phase = { kind: 'known' }
    this.#events.accepted({ type: 'User', name: user }, occasion)
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      authBytes: reply,
      sessionLifetimeMs: Math.floor(lifetimeMs ?? 0),
    }
  }

  #refuse(reason: string, errorCode: number): number {
    this.#events.refused(reason, this.#occasion)
    this.#phase = { kind: 'refused' }
    return errorCode
  }

  get #occasion(): Occasion {
    return this.#known === null ? 'first' : 'again'
  }
}

function refusal(errorCode: number, errorMessage: string): LoginAnswer {
  return { errorCode, errorMessage, authBytes: NO_BYTES, sessionLifetimeMs: 0 }
}
