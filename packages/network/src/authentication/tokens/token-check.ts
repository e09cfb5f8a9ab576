/** Validates a JWT: its signature, issuer, audience and expiry. */
import type { BrokerConfig, Clock } from '@kavka/kernel'
import type { JSONWebKeySet, JWTPayload, JWTVerifyOptions } from 'jose'
import type { PublicKeys } from './public-keys.ts'

export type TokenVerdict =
  | { readonly kind: 'valid'; readonly user: string; readonly expiresMs: number }
  | { readonly kind: 'invalid'; readonly reason: string }
  /** The issuer's keys cannot be loaded, so the token may be valid. */
  | { readonly kind: 'unavailable'; readonly reason: string }

export type CheckToken = (token: string) => Promise<TokenVerdict>

/**
 * Only asymmetric algorithms are allowed, because a shared key would let any verifier issue tokens. `none` is never
 * allowed.
 */
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'Ed25519']

interface Expected {
  readonly issuer: string | null
  readonly audience: readonly string[]
  /** Applies only if `audience` is empty. */
  readonly allowsAnyAudience: boolean
  readonly clockSkewSeconds: number
  readonly nameClaim: string
}

/** Returns an error message if the settings leave a claim unverified without allowing that. */
export function unverifiedClaimProblem(config: BrokerConfig): string | null {
  const unverified = [
    ...(config.saslOauthbearerExpectedAudience.length === 0 ? (['audience'] as const) : []),
    ...(config.saslOauthbearerExpectedIssuer === null ? (['issuer'] as const) : []),
  ]
  const isAllowed = {
    audience: config.saslOauthbearerAllowUnverifiedAudience,
    issuer: config.saslOauthbearerAllowUnverifiedIssuer,
  }
  const required = unverified.find((claim) => isAllowed[claim] === false)
  if (required !== undefined)
    return `OAUTHBEARER needs sasl.oauthbearer.expected.${required}, because sasl.oauthbearer.allow.unverified.${required} is false`
  if (unverified.length < 2 || unverified.every((claim) => isAllowed[claim] === true)) return null
  return 'OAUTHBEARER needs sasl.oauthbearer.expected.audience or sasl.oauthbearer.expected.issuer: otherwise tokens issued for other services would be accepted'
}

export function tokenCheckOf(keys: PublicKeys, config: BrokerConfig, clock: Clock): CheckToken {
  const expected: Expected = {
    issuer: config.saslOauthbearerExpectedIssuer,
    audience: config.saslOauthbearerExpectedAudience,
    allowsAnyAudience: config.saslOauthbearerAllowUnverifiedAudience === true,
    clockSkewSeconds: config.saslOauthbearerClockSkewSeconds,
    nameClaim: config.saslOauthbearerSubClaimName,
  }
  return (token) => check(token, keys, expected, clock)
}

async function check(token: string, keys: PublicKeys, expected: Expected, clock: Clock): Promise<TokenVerdict> {
  // Loaded lazily, because most nodes never receive a token.
  const { errors } = await import('jose')
  const set = await keys.current()
  if (set === null) return { kind: 'unavailable', reason: keys.problem! }
  try {
    const payload = await payloadOf(token, set, optionsOf(expected, clock)).catch(async (error: unknown) => {
      const mayHaveRotated =
        error instanceof errors.JWKSNoMatchingKey || error instanceof errors.JWSSignatureVerificationFailed
      const newest = mayHaveRotated ? await keys.newest() : null
      if (newest === null || newest === set) throw error
      return payloadOf(token, newest, optionsOf(expected, clock))
    })
    return verdictOf(payload, expected)
  } catch (error) {
    return error instanceof errors.JWKSNoMatchingKey && keys.problem !== null
      ? { kind: 'unavailable', reason: keys.problem }
      : { kind: 'invalid', reason: (error as Error).message }
  }
}

function optionsOf(expected: Expected, clock: Clock): JWTVerifyOptions {
  return {
    algorithms: ALGORITHMS,
    clockTolerance: expected.clockSkewSeconds,
    currentDate: new Date(clock.wallMs()),
    requiredClaims: ['exp', expected.nameClaim],
    ...(expected.issuer === null ? {} : { issuer: expected.issuer }),
    ...(expected.audience.length === 0 ? {} : { audience: [...expected.audience] }),
  }
}

/** Tries each key that matches the token's header, because a key ID is optional and need not be unique (RFC 7517). */
async function payloadOf(token: string, set: JSONWebKeySet, options: JWTVerifyOptions): Promise<JWTPayload> {
  const { createLocalJWKSet, errors, jwtVerify } = await import('jose')
  try {
    return (await jwtVerify(token, createLocalJWKSet(set), options)).payload
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error
    for await (const key of error) {
      try {
        return (await jwtVerify(token, key, options)).payload
      } catch (failure) {
        // A TypeError means that the key is unusable, for example too short.
        if (!(failure instanceof errors.JWSSignatureVerificationFailed || failure instanceof TypeError)) throw failure
      }
    }
    throw new errors.JWSSignatureVerificationFailed()
  }
}

function verdictOf(payload: JWTPayload, expected: Expected): TokenVerdict {
  const { audience, allowsAnyAudience, nameClaim, clockSkewSeconds } = expected
  // RFC 7519, 4.1.3: a recipient that does not identify itself with the audience must reject the token.
  if (audience.length === 0 && !allowsAnyAudience && payload.aud !== undefined) {
    return {
      kind: 'invalid',
      reason: `it is for the audience ${JSON.stringify(payload.aud)}, but sasl.oauthbearer.expected.audience is not set`,
    }
  }
  const name = payload[nameClaim]
  if (typeof name !== 'string' || name === '')
    return { kind: 'invalid', reason: `the claim ${nameClaim} must be a non-empty string` }
  // The expiry time includes the allowed clock skew. Otherwise a token that was accepted within that tolerance would
  // expire immediately.
  return { kind: 'valid', user: name, expiresMs: (payload.exp! + clockSkewSeconds) * 1_000 }
}
