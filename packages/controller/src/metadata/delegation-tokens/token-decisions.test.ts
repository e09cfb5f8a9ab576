/** Authorization and lifetime limits for creating, renewing and expiring delegation tokens. */
import { ErrorCode, errorName } from '@kavka/protocol'
import { tokenKeysOf } from '../../quorum-controller/token-keys.ts'
import { TestCluster } from '../../testing/test-cluster.ts'
import type { Decision } from '../decision.ts'
import {
  decideCreateDelegationToken,
  decideExpireDelegationToken,
  decideRenewDelegationToken,
} from './token-decisions.ts'
import type { TokenContext } from './token-decisions.ts'

const HOUR_MS = 3_600_000
const settings = {
  'delegation.token.max.lifetime.ms': String(10 * HOUR_MS),
  'delegation.token.expiry.time.ms': String(HOUR_MS),
}
let cluster: TestCluster

beforeEach(() => {
  cluster = new TestCluster({ properties: { ...settings, 'kavka.cluster.secret': 'nobody guesses it' } })
})

function ask<Response>(decide: (context: TokenContext) => Decision<Response>, as: Partial<TokenContext>): Response {
  const keys = tokenKeysOf(cluster.settings.config)
  return cluster.apply(
    decide({
      ...cluster.context,
      principal: 'User:ada',
      apiVersion: 3,
      nowMs: 0,
      keys,
      mayCreateFor: () => false,
      ...as,
    }),
  )
}

function create(as: Partial<TokenContext> = {}, more: object = {}) {
  const renewers = [{ principalType: 'User', principalName: 'bob', unknownTags: [] }]
  const request = {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers,
    maxLifetimeMs: -1,
    unknownTags: [],
    ...more,
  }
  return ask((context) => decideCreateDelegationToken(context, request), as)
}

const renew = (hmac: Buffer, as: Partial<TokenContext> = {}, renewPeriodMs = -1) =>
  ask((context) => decideRenewDelegationToken(context, { hmac, renewPeriodMs, unknownTags: [] }), as)
const expire = (hmac: Buffer, as: Partial<TokenContext> = {}, expiryTimePeriodMs = -1) =>
  ask((context) => decideExpireDelegationToken(context, { hmac, expiryTimePeriodMs, unknownTags: [] }), as)
const errorOf = ({ errorCode = ErrorCode.NONE }: { readonly errorCode?: number | undefined }): string =>
  errorName(errorCode)

test('only the owner and the renewers can renew or expire a token', () => {
  const hmac = create().hmac as Buffer
  const outcomes = ['User:ada', 'User:bob', 'User:eve'].map((principal) => errorOf(renew(hmac, { principal })))
  expect(outcomes).toEqual(['NONE', 'NONE', 'DELEGATION_TOKEN_OWNER_MISMATCH'])
  expect(errorOf(expire(hmac, { principal: 'User:eve' }))).toBe('DELEGATION_TOKEN_OWNER_MISMATCH')
  expect([errorOf(expire(hmac)), errorOf(expire(hmac))]).toEqual(['NONE', 'DELEGATION_TOKEN_NOT_FOUND'])
})

test('renewal is capped at the maximum lifetime, and an expired token cannot be renewed', () => {
  const hmac = create().hmac as Buffer
  expect(renew(hmac, { nowMs: HOUR_MS / 2 }, 100 * HOUR_MS).expiryTimestampMs).toBe(1.5 * HOUR_MS)
  expect(errorOf(renew(hmac, { nowMs: 1.5 * HOUR_MS + 1 }))).toBe('DELEGATION_TOKEN_EXPIRED')
  const short = create({}, { maxLifetimeMs: HOUR_MS / 4 }).hmac as Buffer
  expect(renew(short, {}, HOUR_MS).expiryTimestampMs).toBe(HOUR_MS / 4)
  expect(create({}, { maxLifetimeMs: 1_000 * HOUR_MS }).maxTimestampMs).toBe(10 * HOUR_MS)
})

test('a wrong HMAC of any length matches no token', () => {
  const hmac = create().hmac as Buffer
  const close = Buffer.from(hmac)
  close[63]! ^= 1
  for (const guess of [close, hmac.subarray(0, 63), Buffer.concat([hmac, Buffer.alloc(1)]), Buffer.alloc(0)]) {
    expect(errorOf(renew(guess))).toBe('DELEGATION_TOKEN_NOT_FOUND')
  }
})

test('creating a token for another user requires permission', () => {
  const forRoot = { ownerPrincipalType: 'User', ownerPrincipalName: 'root' }
  expect(errorOf(create({}, forRoot))).toBe('DELEGATION_TOKEN_AUTHORIZATION_FAILED')
  const made = create({ mayCreateFor: (owner) => owner === 'User:root' }, forRoot)
  expect(made).toMatchObject({ errorCode: ErrorCode.NONE, principalName: 'root', tokenRequesterPrincipalName: 'ada' })
})

test('expired tokens are removed when the next token is created', () => {
  create()
  create({ nowMs: 2 * HOUR_MS })
  expect([...cluster.image.delegationTokens.values()]).toHaveLength(1)
})

test('no token is removed while the clock is unconfirmed', () => {
  create()
  create({ nowMs: 2 * HOUR_MS, expiryTimeMs: -Infinity })
  expect([...cluster.image.delegationTokens.values()]).toHaveLength(2)
})
