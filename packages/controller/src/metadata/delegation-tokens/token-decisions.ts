/**
 * CreateDelegationToken (38), RenewDelegationToken (39) and ExpireDelegationToken (40), from KIP-48. A token lets other
 * processes act as a user for a limited time without the user's password.
 */
import { ErrorCode } from '@kavka/protocol'
import type {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
  Encodable,
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from '@kavka/protocol'
import type { Decision, DecisionContext } from '../decision.ts'
import { decided } from '../decision.ts'
import type { MetadataRecord } from '../records.ts'
import type { DelegationTokens } from './delegation-tokens-part.ts'

export interface TokenContext extends DecisionContext {
  /** The requesting principal, such as `User:alice`. */
  readonly principal: string
  readonly apiVersion: number
  readonly nowMs: number
  /** The time by which expired tokens are removed. Defaults to `nowMs`. */
  readonly expiryTimeMs?: number
  /** Null if `delegation.token.secret.key` is not set. */
  readonly keys: TokenKeys | null
  /** Whether the requester may create tokens for the given owner. */
  mayCreateFor(owner: string): boolean
}

export interface TokenKeys {
  newId(): string
  /** The secret that the token holder authenticates with. */
  hmacOf(tokenId: string): Buffer
  /** Compares in constant time. */
  isHmacOf(tokenId: string, shown: Buffer): boolean
}

type Token =
  DelegationTokens extends ReadonlyMap<string, infer One> ? One : NonNullable<ReturnType<DelegationTokens['get']>>

const USER = 'User'
/** Timestamps for error responses. */
const NO_TIMES = { issueTimestampMs: -1, expiryTimestampMs: -1, maxTimestampMs: -1 }
/** The first CreateDelegationToken version whose response includes the requester. */
const REQUESTER_FROM = 3

export function decideCreateDelegationToken(
  context: TokenContext,
  request: CreateDelegationTokenRequest,
): Decision<Encodable<CreateDelegationTokenResponse>> {
  const { principal: requester, apiVersion, nowMs, keys } = context
  const { config } = context.settings
  const owner = request.ownerPrincipalName
    ? `${request.ownerPrincipalType ?? USER}:${request.ownerPrincipalName}`
    : requester
  const names = {
    ...named('principal', owner),
    ...(apiVersion < REQUESTER_FROM ? {} : named('tokenRequesterPrincipal', requester)),
  }
  const refused = (errorCode: number): Decision<Encodable<CreateDelegationTokenResponse>> =>
    decided([], { ...names, errorCode, ...NO_TIMES })
  // A client that authenticates with the token gets a `User` principal.
  if (!owner.startsWith(`${USER}:`)) return refused(ErrorCode.INVALID_PRINCIPAL_TYPE)
  if (owner !== requester && !context.mayCreateFor(owner))
    return refused(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED)
  if (request.renewers.some(({ principalType }) => principalType !== USER))
    return refused(ErrorCode.INVALID_PRINCIPAL_TYPE)
  if (keys === null) return refused(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED)
  const tokenId = keys.newId()
  const maxTimestamp = nowMs + shorter(config.delegationTokenMaxLifetimeMs, request.maxLifetimeMs)
  const expirationTimestamp = Math.min(maxTimestamp, nowMs + config.delegationTokenExpiryTimeMs)
  const renewers = request.renewers.map(({ principalType, principalName }) => `${principalType}:${principalName}`)
  const record = {
    kind: 'delegation-token',
    tokenId,
    owner,
    requester,
    renewers,
    issueTimestamp: nowMs,
    maxTimestamp,
    expirationTimestamp,
  } as const
  return decided([...removalsOfExpired(context), record], {
    ...names,
    errorCode: ErrorCode.NONE,
    tokenId,
    hmac: keys.hmacOf(tokenId),
    issueTimestampMs: nowMs,
    expiryTimestampMs: expirationTimestamp,
    maxTimestampMs: maxTimestamp,
  })
}

export function decideRenewDelegationToken(
  context: TokenContext,
  request: RenewDelegationTokenRequest,
): Decision<Encodable<RenewDelegationTokenResponse>> {
  const token = tokenFor(context, request.hmac)
  if (typeof token === 'number') return refusal(token)
  if (isExpired(token, context.nowMs)) return refusal(ErrorCode.DELEGATION_TOKEN_EXPIRED)
  return endingAt(
    token,
    context.nowMs + shorter(context.settings.config.delegationTokenExpiryTimeMs, request.renewPeriodMs),
  )
}

/** A negative period deletes the token immediately. */
export function decideExpireDelegationToken(
  context: TokenContext,
  request: ExpireDelegationTokenRequest,
): Decision<Encodable<ExpireDelegationTokenResponse>> {
  const { nowMs } = context
  const token = tokenFor(context, request.hmac)
  if (typeof token === 'number') return refusal(token)
  if (request.expiryTimePeriodMs < 0) {
    return decided([{ kind: 'remove-delegation-token', tokenId: token.tokenId }], {
      errorCode: ErrorCode.NONE,
      expiryTimestampMs: nowMs,
    })
  }
  if (isExpired(token, nowMs)) return refusal(ErrorCode.DELEGATION_TOKEN_EXPIRED)
  return endingAt(token, nowMs + request.expiryTimePeriodMs)
}

function refusal(errorCode: number): Decision<{ readonly errorCode: number; readonly expiryTimestampMs: number }> {
  return decided([], { errorCode, expiryTimestampMs: 0 })
}

/** Returns the token with this HMAC, or an error code if it is unknown or the requester may not change it. */
function tokenFor({ image, keys, principal }: TokenContext, hmac: Buffer): Token | number {
  if (keys === null) return ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED
  const token = image.delegationTokens.values().find(({ tokenId }) => keys.isHmacOf(tokenId, hmac))
  if (token === undefined) return ErrorCode.DELEGATION_TOKEN_NOT_FOUND
  return token.owner === principal || token.renewers.includes(principal)
    ? token
    : ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH
}

function endingAt(
  token: Token,
  wantedMs: number,
): Decision<{ readonly errorCode: number; readonly expiryTimestampMs: number }> {
  const expirationTimestamp = Math.min(token.maxTimestamp, wantedMs)
  return decided([{ kind: 'delegation-token', ...token, expirationTimestamp }], {
    errorCode: ErrorCode.NONE,
    expiryTimestampMs: expirationTimestamp,
  })
}

/** Expired tokens cannot authenticate. They are removed when the next token is created. */
function removalsOfExpired({ image, nowMs, expiryTimeMs = nowMs }: TokenContext): MetadataRecord[] {
  return [...image.delegationTokens.values()]
    .filter((token) => isExpired(token, expiryTimeMs))
    .map(({ tokenId }) => ({ kind: 'remove-delegation-token', tokenId }))
}

function isExpired({ expirationTimestamp, maxTimestamp }: Token, nowMs: number): boolean {
  return Math.min(expirationTimestamp, maxTimestamp) < nowMs
}

/** Returns the requested duration, capped at the configured maximum, or the maximum if none was requested. */
function shorter(allowedMs: number, wantedMs: number): number {
  return wantedMs > 0 ? Math.min(allowedMs, wantedMs) : allowedMs
}

function named<Prefix extends string>(
  prefix: Prefix,
  principal: string,
): { readonly [Key in `${Prefix}${'Type' | 'Name'}`]: string } {
  const at = principal.indexOf(':')
  return { [`${prefix}Type`]: principal.slice(0, at), [`${prefix}Name`]: principal.slice(at + 1) } as {
    readonly [Key in `${Prefix}${'Type' | 'Name'}`]: string
  }
}
