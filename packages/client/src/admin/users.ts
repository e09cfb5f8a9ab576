/** SCRAM users. A password change or a deletion covers all mechanisms, and fails if the former password stays valid. */
import { ErrorCode } from '@kavka/protocol'
import { SCRAM_ITERATIONS_MIN, SCRAM_MECHANISMS } from '@kavka/security'
import type { ScramMechanism } from '@kavka/security'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError } from '../errors.ts'
import { alterCredentials, describeCredentials } from './scram-credentials.ts'

export interface ScramUser {
  readonly user: string
  readonly credentials: readonly { readonly mechanism: ScramMechanism; readonly iterations: number }[]
}

export interface PasswordChange {
  readonly password: string
  /** The user gets credentials for these mechanisms, in addition to those that it has. */
  readonly mechanisms?: readonly ScramMechanism[]
  readonly iterations?: number
}

/** A password in the JAAS settings of a broker. */
interface StaticCredential {
  readonly user: string
  readonly nodeId: number
  readonly mechanism: string
  readonly setting: string
  readonly matchesStored: boolean
}

/** A broker that has just failed stays in the metadata for some seconds. */
const BROKER_TIMEOUT = { timeoutMs: 3_000 }

/** Returns the users with stored credentials, in name order. */
export async function listUsers(client: KafkaClient): Promise<readonly ScramUser[]> {
  return (await describeCredentials(client, null))
    .map(({ user, credentials }) => ({ user, credentials }))
    .toSorted((a, b) => (a.user < b.user ? -1 : 1))
}

/** Returns the stored and the static SCRAM credentials of a user. The list is empty for an unknown user. */
export async function describeUser(client: KafkaClient, user: string): Promise<ScramUser> {
  return { user, credentials: (await describeUsers(client, [user])).users[0]!.credentials }
}

/** Like `describeUser`, with one request for each broker. `undeletable` is the error that `deleteUser` would return. */
export async function describeUsers(
  client: KafkaClient,
  names: readonly string[],
): Promise<{
  readonly users: readonly (ScramUser & { readonly undeletable: string | null })[]
  readonly unresponsiveBrokers: readonly number[]
}> {
  if (names.length === 0) return { users: [], unresponsiveBrokers: [] }
  const stored = new Map((await listUsers(client)).map(({ user, credentials }) => [user, credentials]))
  const { found, unresponsiveBrokers } = await staticCredentials(client, names)
  const users = names.map((user) => {
    const inSettings = found.filter((one) => one.user === user)
    const credentials = SCRAM_MECHANISMS.flatMap((mechanism) => {
      const isStatic = inSettings.some((one) => one.mechanism === mechanism)
      const fallback = isStatic ? [{ mechanism, iterations: SCRAM_ITERATIONS_MIN }] : []
      return stored.get(user)?.find((one) => one.mechanism === mechanism) ?? fallback
    })
    return { user, credentials, undeletable: inSettings.length === 0 ? null : problemOf(inSettings, notDeleted(user)) }
  })
  return { users, unresponsiveBrokers }
}

/** Sets the password for all mechanisms of the user. Only salted passwords are sent. */
export async function setUserPassword(
  client: KafkaClient,
  { user, credentials: before }: ScramUser,
  { password, mechanisms = [], iterations }: PasswordChange,
): Promise<ScramUser> {
  const credentials = SCRAM_MECHANISMS.flatMap((mechanism) => {
    const existing = before.find((one) => one.mechanism === mechanism)
    if (existing === undefined && !mechanisms.includes(mechanism)) return []
    return [{ mechanism, iterations: iterations ?? existing?.iterations ?? SCRAM_ITERATIONS_MIN }]
  })
  // SCRAM-SHA-512 is the default. It goes first, so that the new password works if the change is interrupted.
  for (const credential of credentials.toReversed())
    await alterCredentials(client, user, { set: [{ ...credential, password }] })
  const remaining = before.length === 0 ? [] : (await staticCredentials(client, [user])).found
  throwIfAny(
    remaining.filter(({ mechanism, matchesStored }) => !matchesStored && !mechanism.startsWith('SCRAM')),
    `The SCRAM password of user ${user} was changed, but another password is still valid`,
  )
  return { user, credentials }
}

/** Deletes the stored credentials of a user. Changes nothing if the user also has a static password. */
export async function deleteUser(client: KafkaClient, user: string): Promise<void> {
  throwIfAny((await staticCredentials(client, [user])).found, notDeleted(user))
  const stored = await storedCredentials(client, user)
  if (stored.length === 0) throw new BrokerError(ErrorCode.RESOURCE_NOT_FOUND, `User ${user} has no SCRAM credentials`)
  for (const { mechanism } of stored) await alterCredentials(client, user, { remove: [mechanism] })
}

async function storedCredentials(client: KafkaClient, user: string): Promise<ScramUser['credentials']> {
  return (await listUsers(client)).find((one) => one.user === user)?.credentials ?? []
}

/** Asks every broker that responds, because each has settings of its own. */
async function staticCredentials(
  client: KafkaClient,
  names: readonly string[],
): Promise<{ readonly found: readonly StaticCredential[]; readonly unresponsiveBrokers: readonly number[] }> {
  const { brokers } = await client.refresh()
  const request = { users: names.map((name) => ({ name })), includeStaticCredentials: true }
  const outcomes = await Promise.allSettled(
    brokers.map(async ({ nodeId }) => {
      const response = await client.toBroker(nodeId, 'DescribeUserScramCredentials', request, BROKER_TIMEOUT)
      return response.staticCredentials.map((credential) => ({ ...credential, nodeId }))
    }),
  )
  const [first] = outcomes
  if (first?.status === 'rejected' && outcomes.every(({ status }) => status === 'rejected')) throw first.reason
  return {
    found: outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : [])),
    unresponsiveBrokers: brokers
      .filter((_, index) => outcomes[index]!.status === 'rejected')
      .map(({ nodeId }) => nodeId),
  }
}

function notDeleted(user: string): string {
  return `User ${user} was not deleted, because a password would stay valid`
}

function throwIfAny(credentials: readonly StaticCredential[], summary: string): void {
  if (credentials.length > 0) throw new BrokerError(ErrorCode.POLICY_VIOLATION, problemOf(credentials, summary))
}

function problemOf(credentials: readonly StaticCredential[], summary: string): string {
  const places = Array.from(
    Map.groupBy(credentials, ({ setting }) => setting),
    ([setting, all]) => {
      const nodes = [...new Set(all.map(({ nodeId }) => nodeId))].toSorted((a, b) => a - b)
      return `${setting} of ${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')}`
    },
  )
  const advice = credentials.some(({ mechanism }) => mechanism === 'node')
    ? 'The nodes authenticate each other with that password: give them a kavka.cluster.secret (docs/operate/credentials.md)'
    : 'Change or remove the user there, and do a rolling restart'
  return `${summary}: it is defined in ${places.join(' and in ')}. ${advice}`
}
