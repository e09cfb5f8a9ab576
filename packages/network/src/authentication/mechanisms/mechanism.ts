import type { PublicKeys } from '../tokens/public-keys.ts'
import type { CheckToken } from '../tokens/token-check.ts'

/** A SASL mechanism (RFC 4422). */
export interface Mechanism {
  /** The error message for clients, regardless of the cause. Defaults to Kafka's invalid credentials message. */
  readonly refusal?: string
  /** Starts a new exchange. */
  begin(): Exchange
  /** Checks passwords for HTTP requests, which have no SASL exchange. */
  readonly passwords?: PasswordStore
  /** Checks bearer tokens for HTTP requests, which have no SASL exchange. */
  readonly checkToken?: CheckToken
  /** The issuer's keys, which the node refreshes in the background. */
  readonly keys?: PublicKeys
}

export interface PasswordStore {
  /** Whether the user exists. This is called for each request of an authenticated client. */
  has(user: string): boolean
  /** Takes the same time for an unknown user. */
  matches(user: string, password: string): Promise<boolean>
  /** Returns a value that changes when the user's password changes. Returns null for an unknown user. */
  fingerprintOf(user: string): string | null
}

export interface TokenSession {
  readonly isOver: boolean
}

export interface Exchange {
  /**
   * Returns the user or token ID whose password is verified by the next message. Returns null if the message verifies
   * no password.
   */
  nameTried?(message: Buffer): string | null
  step(message: Buffer): ExchangeStep | Promise<ExchangeStep>
}

export type ExchangeStep =
  | { readonly kind: 'challenge'; readonly reply: Buffer }
  | {
      readonly kind: 'accepted'
      readonly reply: Buffer
      readonly user: string
      /** The wall-clock expiry of the credentials, or null if they do not expire. */
      readonly expiresMs: number | null
      /**
       * The delegation token that was used. Such a session cannot create tokens, and ends when the token is revoked.
       */
      readonly token?: TokenSession
    }
  /** `reason` is only logged. The client receives `clientMessage`, or else the mechanism's `refusal`. */
  | { readonly kind: 'refused'; readonly reason: string; readonly clientMessage?: string }
  /** The credentials cannot be verified now. Clients retry after a closed connection, but not after a refusal. */
  | { readonly kind: 'unavailable'; readonly reason: string }
