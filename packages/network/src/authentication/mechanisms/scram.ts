/** SCRAM: the password is never sent, and the stored credential is not enough to authenticate. */
import { randomBytes } from 'node:crypto'
import {
  credentialOf,
  dummyCredentialOf,
  isPasswordOf,
  saltOf,
  SCRAM_ITERATIONS_MIN,
  SCRAM_MECHANISMS,
  ScramServer,
} from '@kavka/security'
import type { ScramCredential, ScramMechanism } from '@kavka/security'
import type { ExchangeStep, Mechanism } from './mechanism.ts'

const NONCE_BYTES = 24
const TOKENS_MADE_MAX = 10_000

/** Returns a user's credential from the metadata, or null. */
export type StoredCredentials = (user: string, mechanism: ScramMechanism) => ScramCredential | null

/** Returns the credentials of a delegation token, or null if it is expired or unknown. */
export type TokenLogins = (
  tokenId: string,
) => { readonly password: string; readonly owner: string; readonly expiresMs: number } | null

export interface ScramUsers {
  /** Passwords from the JAAS config. One is valid until its user gets another password in the metadata. */
  readonly passwords: ReadonlyMap<string, string>
  /** Must be equal on all nodes, or the salts would reveal which users are in the metadata. */
  readonly saltKey: Buffer
}

/** Each comparison derives a key, which takes milliseconds. Only passwords from the settings are compared. */
const comparisons = new WeakMap<ScramCredential, Map<string, boolean>>()

/** Whether all stored credentials of the user, for any mechanism, have this password. */
export function matchesStored(user: string, password: string, stored: StoredCredentials): boolean {
  return SCRAM_MECHANISMS.every((mechanism) => {
    const credential = stored(user, mechanism)
    if (credential === null) return true
    const known = comparisons.getOrInsertComputed(credential, () => new Map())
    return known.getOrInsertComputed(password, () =>
      credentialOf(mechanism, password, credential).storedKey.equals(credential.storedKey),
    )
  })
}

export function scramMechanism(
  mechanism: ScramMechanism,
  { stored, tokens }: { readonly stored: StoredCredentials; readonly tokens: TokenLogins },
  { passwords, saltKey }: ScramUsers,
): Mechanism {
  const iterations = SCRAM_ITERATIONS_MIN
  // The credentials are derived in advance. Each derivation takes milliseconds, and such a delay on first use would
  // reveal that the user exists.
  const inSettings = new Map(
    Array.from(passwords, ([user, password]) => {
      return [user, credentialOf(mechanism, password, { salt: saltOf(mechanism, user, saltKey), iterations })]
    }),
  )
  const ofTokens = new Map<string, ScramCredential>()
  const credentialOfToken = (tokenId: string, password: string): ScramCredential => {
    const known = ofTokens.get(password)
    if (known !== undefined) return known
    if (ofTokens.size >= TOKENS_MADE_MAX) ofTokens.clear()
    const made = credentialOf(mechanism, password, { salt: saltOf(mechanism, tokenId, saltKey), iterations })
    ofTokens.set(password, made)
    return made
  }
  const credentialOfUser = (user: string): ScramCredential | undefined => {
    const password = passwords.get(user)
    const isStaticValid = password !== undefined && matchesStored(user, password, stored)
    return stored(user, mechanism) ?? (isStaticValid ? inSettings.get(user) : undefined)
  }
  const credentialFor = (name: string, kind: 'user' | 'token'): ScramCredential => {
    const token = kind === 'token' ? tokens(name) : null
    if (token !== null) return credentialOfToken(name, token.password)
    const known = kind === 'user' ? credentialOfUser(name) : undefined
    return known ?? dummyCredentialOf(mechanism, name, saltKey)
  }
  return {
    begin: () => {
      const server = new ScramServer(mechanism, {
        credentialOf: credentialFor,
        nonce: randomBytes(NONCE_BYTES).toString('base64url'),
      })
      return { nameTried: () => server.nameChallenged, step: (message) => stepOf(server, message) }
    },
    passwords: {
      has: (user) => passwords.has(user) || SCRAM_MECHANISMS.some((one) => stored(user, one) !== null),
      matches: (user, password) => isPasswordOf(mechanism, password, credentialFor(user, 'user')),
      fingerprintOf: (user) => credentialOfUser(user)?.storedKey.toString('base64') ?? null,
    },
  }

  /**
   * Checks the credential again at the end of the SASL exchange, because it may have been revoked since the challenge.
   */
  function stepOf(server: ScramServer, message: Buffer): ExchangeStep {
    const outcome = server.step(message)
    if (outcome.kind !== 'accepted') return outcome
    const { reply, user, isToken, credential } = outcome
    if (isToken) return acceptToken(user, reply)
    const isSame = credentialFor(user, 'user').storedKey.equals(credential.storedKey)
    return isSame
      ? { kind: 'accepted', reply, user, expiresMs: null }
      : { kind: 'refused', reason: 'the password changed during authentication' }
  }

  function acceptToken(tokenId: string, reply: Buffer): ExchangeStep {
    const token = tokens(tokenId)
    if (token === null) return { kind: 'refused', reason: 'the delegation token has expired' }
    const lent = {
      get isOver() {
        return tokens(tokenId) === null
      },
    }
    return { kind: 'accepted', reply, user: token.owner, expiresMs: token.expiresMs, token: lent }
  }
}
