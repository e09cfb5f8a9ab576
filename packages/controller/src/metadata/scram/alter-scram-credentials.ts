/**
 * AlterUserScramCredentials (51). Sets and removes SCRAM credentials. If one alteration for a user is invalid, none of
 * that user's credentials change. Naming a user twice is an error, even with different mechanisms.
 * Removing a user's last credential also revokes its delegation tokens.
 */
import { ErrorCode } from '@kavka/protocol'
import type { AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse, Encodable } from '@kavka/protocol'
import type { ApiError, Decision, DecisionContext, PartOutcome } from '../decision.ts'
import { apiError, decided, distinct, failedPart, repeatedAmong } from '../decision.ts'
import type { DelegationTokens } from '../delegation-tokens/delegation-tokens-part.ts'
import { SCRAM_SHA_256, SCRAM_SHA_512 } from './scram-part.ts'

const ITERATIONS_MIN = 4096
const ITERATIONS_MAX = 16384

/**
 * Derives the keys that the server stores. The server does not store the salted password, because that would be enough
 * to authenticate (RFC 5802).
 */
export type ScramKeys = (
  mechanism: number,
  saltedPassword: Buffer,
) => { readonly storedKey: Buffer; readonly serverKey: Buffer }

type Upsertion = AlterUserScramCredentialsRequest['upsertions'][number]
type Deletion = AlterUserScramCredentialsRequest['deletions'][number]

export function decideAlterScramCredentials(
  context: DecisionContext,
  request: AlterUserScramCredentialsRequest,
  keysOf: ScramKeys,
): Decision<Encodable<AlterUserScramCredentialsResponse>> {
  const alterations = [...request.deletions, ...request.upsertions]
  const repeated = repeatedAmong(alterations.map(({ name }) => name))
  const outcomes = distinct(alterations, ({ name }) => name).map((alteration) => ({
    user: alteration.name,
    ...altered(alteration),
  }))
  const results = outcomes.map(({ user, error }) => ({ user, ...error }))
  return decided(
    outcomes.flatMap(({ records }) => records),
    { results },
  )

  function altered(alteration: Deletion | Upsertion): PartOutcome {
    if (repeated.has(alteration.name)) {
      return failedPart(
        apiError(ErrorCode.DUPLICATE_RESOURCE, 'A user credential cannot be altered twice in the same request'),
      )
    }
    const error = checkName(alteration)
    if (error !== null) return failedPart(error)
    return 'saltedPassword' in alteration ? upserted(alteration, keysOf) : deleted(context, alteration)
  }
}

/** For a credential of another cluster, whose keys are already derived. */
export function isUsableCredential(
  name: string,
  { mechanism, iterations }: Pick<Upsertion, 'mechanism' | 'iterations'>,
): boolean {
  return checkName({ name, mechanism }) === null && iterations >= ITERATIONS_MIN && iterations <= ITERATIONS_MAX
}

function checkName({ name, mechanism }: Deletion): ApiError | null {
  if (name === '') return apiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Username must not be empty')
  const isKnown = mechanism === SCRAM_SHA_256 || mechanism === SCRAM_SHA_512
  return isKnown ? null : apiError(ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism')
}

function deleted({ image }: DecisionContext, { name, mechanism }: Deletion): PartOutcome {
  const credentials = image.scram.get(name)
  if (credentials?.has(mechanism) !== true) {
    return failedPart(apiError(ErrorCode.RESOURCE_NOT_FOUND, 'Attempt to delete a user credential that does not exist'))
  }
  const revocations = credentials.size === 1 ? tokenRevocations(image.delegationTokens, `User:${name}`) : []
  return {
    records: [...revocations, { kind: 'remove-user-scram-credential', name, mechanism }],
    error: apiError(ErrorCode.NONE),
  }
}

/** The requester of a token knows its HMAC, and could keep authenticating as the token's owner. */
export function tokenRevocations(tokens: DelegationTokens, principal: string): PartOutcome['records'] {
  return [...tokens.values()]
    .filter(({ owner, requester }) => owner === principal || requester === principal)
    .map(({ tokenId }) => ({ kind: 'remove-delegation-token', tokenId }))
}

function upserted({ name, mechanism, iterations, salt, saltedPassword }: Upsertion, keysOf: ScramKeys): PartOutcome {
  const unacceptable = (message: string): PartOutcome =>
    failedPart(apiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, message))
  if (iterations < ITERATIONS_MIN) return unacceptable('Too few iterations')
  if (iterations > ITERATIONS_MAX) return unacceptable('Too many iterations')
  if (saltedPassword.length === 0) return unacceptable('Empty salted password')
  const record = {
    kind: 'user-scram-credential',
    name,
    mechanism,
    iterations,
    salt,
    ...keysOf(mechanism, saltedPassword),
  } as const
  return { records: [record], error: apiError(ErrorCode.NONE) }
}
