/** Creates and deletes SCRAM users, and changes their passwords. */
import { ClientError, deleteUser, describeUsers, listAcls, setUserPassword } from '@kavka/client'
import type { KafkaClient, ScramMechanism, ScramUser } from '@kavka/client'
import { counted, numbered } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal, Target } from '../plan.ts'
import { READ_TIMEOUT } from '../topics/existing-topics.ts'
import { clientFailure } from './acl-evidence.ts'
import { batchesOf } from './batches.ts'
import { callerOf } from './caller.ts'
import type { CallerInput } from './caller.ts'

const USERS_IN_FLIGHT = 16
/** The range that brokers accept. */
const ITERATIONS = { min: 4_096, max: 16_384 } as const

export interface UserPassword {
  readonly name: string
  /** `create` refuses an existing user, and `update` an unknown one. */
  readonly mode: 'create' | 'update' | 'upsert'
  /** A function is called only when the plan is applied. */
  readonly password: string | (() => Promise<string>)
  /** Added to the mechanisms that the user has. Default for a new user: SCRAM-SHA-512. */
  readonly mechanisms?: readonly ScramMechanism[] | undefined
  readonly iterations?: number | undefined
}

export interface UsersInput extends CallerInput {
  readonly users: readonly UserPassword[]
}

export interface UserDeletion extends CallerInput {
  readonly names: readonly string[]
}

export interface UserEvidence {
  /** One for each distinct name of the input. An unknown user has no credentials. */
  readonly users: readonly FoundUser[]
  readonly principal: string | null
  readonly unknown: readonly string[]
}

interface FoundUser extends ScramUser {
  /** Why a deletion would leave a valid password. */
  readonly undeletable?: string | null
  readonly aclCount?: number
}

interface PasswordStep {
  readonly before: ScramUser
  readonly mechanisms: readonly ScramMechanism[]
  readonly iterations?: number
}

export const setUsersChange: Change<UsersInput, UserEvidence, readonly PasswordStep[], readonly ScramUser[]> = {
  read: (client, input) =>
    userEvidence(
      client,
      input,
      input.users.map(({ name }) => name),
    ),

  plan(input, { users, principal, unknown }) {
    const wanted = Map.groupBy(input.users, ({ name }) => name)
    const refusals = users.flatMap((user) => passwordRefusal(wanted.get(user.user)!, user) ?? [])
    const steps = users.map(({ user, credentials }): PasswordStep => {
      const { mechanisms = [], iterations } = wanted.get(user)![0]!
      const all = new Set([...credentials.map(({ mechanism }) => mechanism), ...mechanisms])
      return {
        before: { user, credentials },
        mechanisms: all.size === 0 ? ['SCRAM-SHA-512'] : [...all].toSorted(),
        ...(iterations === undefined ? {} : { iterations }),
      }
    })
    const isCreation = input.users.every(({ mode }) => mode === 'create')
    return {
      summary: `${isCreation ? 'Create' : 'Set the password of'} ${usersText(users)}`,
      targets: users.map(userTarget),
      effects: refusals.length > 0 ? [] : steps.flatMap((step) => [...passwordEffects(step, principal)]),
      unknown,
      refusals,
      steps,
    }
  },

  async apply(client, steps, input) {
    const passwords = new Map<string, string>()
    for (const { name, password } of input.users)
      passwords.set(name, typeof password === 'string' ? password : await password())
    return forEachUser(
      steps,
      ({ before }) => isCaller(client, input, before.user),
      ({ before, ...step }) => setUserPassword(client, before, { ...step, password: passwords.get(before.user)! }),
    )
  },
}

export const deleteUsersChange: Change<UserDeletion, UserEvidence, readonly string[], void> = {
  async read(client, input, isShown) {
    const evidence = await userEvidence(client, input, input.names)
    const acls = isShown ? await listAcls(client, {}, READ_TIMEOUT).catch(clientFailure) : []
    const byPrincipal = Map.groupBy(acls instanceof ClientError ? [] : acls, ({ principal }) => principal)
    const users = evidence.users.map((one) => ({ ...one, aclCount: byPrincipal.get(`User:${one.user}`)?.length ?? 0 }))
    return { ...evidence, users }
  },

  plan(_, { users, principal, unknown }) {
    const refusals = users.flatMap(({ user, credentials, undeletable }): Refusal[] => {
      if (undeletable) return [{ code: 'POLICY_VIOLATION', text: `${undeletable}.` }]
      return credentials.length === 0 ? [unknownUser(user)] : []
    })
    return {
      summary: `Delete ${usersText(users)}`,
      targets: users.map(userTarget),
      effects: refusals.length > 0 ? [] : users.flatMap((user) => [...deletionEffects(user, principal)]),
      unknown,
      refusals,
      steps: users.map(({ user }) => user),
    }
  },

  async apply(client, steps, input) {
    await forEachUser(
      steps,
      (name) => isCaller(client, input, name),
      (name) => deleteUser(client, name),
    )
  },
}

async function userEvidence(client: KafkaClient, input: CallerInput, names: readonly string[]): Promise<UserEvidence> {
  const { users, unresponsiveBrokers: ids } = await describeUsers(client, [...new Set(names)])
  const unknown =
    ids.length === 0 ? [] : [`Failed to read the users in sasl.jaas.config of ${numbered('broker', ids)}.`]
  return { users, principal: callerOf(client, input)?.principal ?? null, unknown }
}

function isCaller(client: KafkaClient, input: CallerInput, name: string): boolean {
  return callerOf(client, input)?.principal === `User:${name}`
}

/** The caller's own user goes last, because the change ends its access. */
async function forEachUser<Item, Result>(
  items: readonly Item[],
  isLast: (item: Item) => boolean,
  work: (item: Item) => Promise<Result>,
): Promise<readonly Result[]> {
  const results = new Map<Item, Result>()
  for (const batch of [
    ...batchesOf(
      items.filter((item) => !isLast(item)),
      USERS_IN_FLIGHT,
    ),
    items.filter(isLast),
  ])
    await Promise.all(batch.map(async (item) => results.set(item, await work(item))))
  return items.map((item) => results.get(item)!)
}

function passwordRefusal(wanted: readonly UserPassword[], { user, credentials }: ScramUser): Refusal | null {
  const { mode, password, iterations = ITERATIONS.min } = wanted[0]!
  const unacceptable = (text: string): Refusal => ({ code: 'UNACCEPTABLE_CREDENTIAL', text })
  if (wanted.length > 1) return { code: 'DUPLICATE_RESOURCE', text: `User ${user} is listed more than once.` }
  if (mode === 'create' && credentials.length > 0) {
    const text = `User ${user} already exists. To replace its password or add a mechanism, change the password (kavka user set-password).`
    return { code: 'DUPLICATE_RESOURCE', text }
  }
  if (mode === 'update' && credentials.length === 0) return unknownUser(user)
  if (credentials.length === 0 && (user === '' || user !== user.trim()))
    return unacceptable(`Invalid user name '${user}': it must not be empty, or start or end with a space.`)
  if (password === '') return unacceptable(`The password of user ${user} is empty.`)
  if (iterations < ITERATIONS.min || iterations > ITERATIONS.max)
    return unacceptable(
      `Too ${iterations < ITERATIONS.min ? 'few' : 'many'} iterations for user ${user}: use ${ITERATIONS.min} to ${ITERATIONS.max}.`,
    )
  return null
}

function unknownUser(user: string): Refusal {
  return {
    code: 'RESOURCE_NOT_FOUND',
    text: `User ${user} has no SCRAM credentials; \`kavka user list\` shows the users.`,
  }
}

function* passwordEffects({ before, mechanisms }: PasswordStep, principal: string | null): Iterable<Effect> {
  const [{ user }, names] = [before, mechanisms.join(' and ')]
  if (before.credentials.length === 0) return yield { kind: 'creates', text: `Creates user ${user} for ${names}.` }
  const text = `Sets the password of user ${user} for ${names}. Clients can no longer authenticate with the old password.`
  yield { kind: 'revokes', text }
  if (principal === `User:${user}`)
    yield { kind: 'affects', text: `You are authenticated as ${user}, so you need the new password too.` }
}

function* deletionEffects({ user, aclCount = 0 }: FoundUser, principal: string | null): Iterable<Effect> {
  if (principal === `User:${user}`)
    yield { kind: 'revokes', text: `You are authenticated as ${user}. You lose access, and cannot undo this change.` }
  const text = `Deletes user ${user}. Its clients are disconnected and can no longer authenticate, and its delegation tokens are revoked.`
  yield { kind: 'revokes', text }
  if (aclCount > 0)
    yield {
      kind: 'affects',
      text: `Keeps ${counted(aclCount, 'ACL')} of User:${user}. A new user with this name gets that access.`,
    }
}

function userTarget({ user, credentials }: ScramUser): Target {
  const id = credentials.map(({ mechanism, iterations }) => `${mechanism}:${iterations}`).join(',')
  return { type: 'user', name: user, id }
}

function usersText(users: readonly ScramUser[]): string {
  return users.length === 1 ? `user ${users[0]!.user}` : counted(users.length, 'user')
}
