import { BrokerError } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { withRemedy } from './denials.ts'
import { asUsageError, throwIfAnyFailed } from './failures.ts'

const { GROUP_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED } = ErrorCode
const ALICE = {
  securityProtocol: 'SASL_SSL',
  saslMechanism: 'SCRAM-SHA-512',
  saslJaasConfig: 'ScramLoginModule required username="alice" password="secret";',
} as const

const messageOf = (error: unknown, more: Partial<Parameters<typeof withRemedy>[1]> = {}): string =>
  (withRemedy(error, { ...ALICE, ...more }) as Error).message

test('a denial on a group names the principal, the group and the remedy', () => {
  expect(messageOf(asUsageError(new BrokerError(GROUP_AUTHORIZATION_FAILED), 'billing'))).toMatch(
    /Group authorization failed.*\nUser:alice lacks a permission on group billing; .*acl create User:alice --group billing/,
  )
})

test('a denial on the cluster is explained, also in a list of outcomes', async () => {
  const outcome = { name: 'bob', errorCode: CLUSTER_AUTHORIZATION_FAILED, errorMessage: null }
  const error = await Promise.try(() => throwIfAnyFailed([outcome], 'created')).catch((thrown: unknown) => thrown)
  expect(messageOf(error)).toMatch(/User:alice lacks a permission on the cluster; .*acl create User:alice --cluster/)
})

test.each([
  [{ securityProtocol: 'PLAINTEXT' }, 'User:ANONYMOUS lacks'],
  [{ securityProtocol: 'SSL' }, 'The principal of your connection lacks'],
  [{ saslMechanism: 'OAUTHBEARER' }, 'The principal of your token lacks'],
  [{ saslJaasConfig: 'ScramLoginModule required username="id" tokenauth="true";' }, 'of your token lacks'],
] as const)('the principal is never guessed: %j', (credentials, text) => {
  expect(messageOf(asUsageError(new BrokerError(CLUSTER_AUTHORIZATION_FAILED)), credentials)).toContain(text)
})

test('other errors stay as they are', () => {
  const error = asUsageError(new BrokerError(ErrorCode.GROUP_ID_NOT_FOUND), 'billing')
  expect(messageOf(error)).toBe('kavka: billing: the group does not exist')
})
