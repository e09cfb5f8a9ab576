import type { Command } from 'commander'
import { SCRAM_ITERATIONS_MIN, SCRAM_MECHANISMS } from '@kavka/security'
import type { ScramMechanism } from '@kavka/security'
import { deleteUser, describeUser, listUsers, setUserPassword } from '@kavka/client'
import type { KafkaClient, ScramUser } from '@kavka/client'
import { confirm } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { objectTable, table } from '../../output/table.ts'
import { clientCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { readPassword } from './password.ts'

interface PasswordOptions extends ClientOptions {
  readonly passwordFile?: string
  readonly mechanism?: readonly ScramMechanism[]
  readonly iterations?: number
}

export function addUserCommands(program: Command): void {
  const user = program.command('user').description('manage SASL/SCRAM users and their passwords')
  clientCommand(user, 'list', 'list SCRAM users, except those defined in sasl.jaas.config').action(
    (options: ClientOptions) =>
      runAndPrint(options, async (client) => {
        const users = await listUsers(client)
        return {
          json: users,
          text:
            users.length === 0 ? 'There are no SCRAM users yet: kavka user create NAME creates one.\n' : textOf(users),
        }
      }),
  )
  passwordCommand(
    user,
    'create <user>',
    'create a SCRAM user; the password is read from a prompt, a file or standard input',
  )
    .option('-m, --mechanism <name>', 'SCRAM-SHA-512 (default) or SCRAM-SHA-256; may be repeated', appendedMechanism)
    .action((name: string, options: PasswordOptions) =>
      runAndPrint(options, async (client) => {
        if ((await listUsers(client)).some((one) => one.user === name))
          throw new UsageError(
            `kavka: user ${name} already exists; \`kavka user set-password\` changes its password, and adds a mechanism with --mechanism`,
          )
        return setPassword(client, await describeUser(client, name), { mechanism: ['SCRAM-SHA-512'], ...options })
      }),
    )
  passwordCommand(user, 'set-password <user>', "change a user's password for all of its mechanisms")
    .option('-m, --mechanism <name>', 'also add a credential for this mechanism', appendedMechanism)
    .action((name: string, options: PasswordOptions) =>
      runAndPrint(options, async (client) => setPassword(client, await existingUser(client, name), options)),
    )
  clientCommand(
    user,
    'delete <users...>',
    'delete SCRAM users, close their connections and revoke their tokens; their ACLs and quotas remain',
  )
    .option('-y, --yes', 'skip the confirmation prompt')
    .action((names: readonly string[], options: ClientOptions & ConfirmOptions) =>
      runAndPrint(options, async (client) => {
        const users = [...new Set(names)]
        for (const name of users) await existingUser(client, name)
        await confirm(`Delete the credentials of ${names.join(', ')}?`, options)
        for (const name of users) await deleteUser(client, name)
        const rows = users.map((name) => ({ user: name, status: 'deleted' }))
        return { json: rows, text: objectTable(['USER', 'STATUS'], rows) }
      }),
    )
}

function passwordCommand(user: Command, nameAndArguments: string, description: string): Command {
  return clientCommand(user, nameAndArguments, description)
    .option('--password-file <file>', 'read the password from this file')
    .option(
      '--iterations <count>',
      `SCRAM iteration count (default for new credentials: ${SCRAM_ITERATIONS_MIN})`,
      wholeNumber('--iterations', SCRAM_ITERATIONS_MIN),
    )
}

function appendedMechanism(text: string, before: readonly ScramMechanism[] = []): readonly ScramMechanism[] {
  const mechanism = SCRAM_MECHANISMS.find((one) => one === text.toUpperCase())
  if (mechanism === undefined)
    throw new UsageError(`kavka: invalid mechanism '${text}': expected ${SCRAM_MECHANISMS.join(' or ')}`)
  return [...before, mechanism]
}

async function existingUser(client: KafkaClient, name: string): Promise<ScramUser> {
  const user = await describeUser(client, name)
  if (user.credentials.length === 0)
    throw new UsageError(`kavka: user ${name} has no SCRAM credentials; \`kavka user list\` shows the users`)
  return user
}

async function setPassword(client: KafkaClient, before: ScramUser, options: PasswordOptions): Promise<CommandResult> {
  const password = await readPassword(options.passwordFile)
  const after = await setUserPassword(client, before, { ...options, password, mechanisms: options.mechanism ?? [] })
  return { json: after, text: textOf([after]) }
}

function textOf(users: readonly ScramUser[]): string {
  return table(
    ['USER', 'MECHANISM', 'ITERATIONS'],
    users.flatMap(({ user, credentials }) =>
      credentials.map(({ mechanism, iterations }) => [user, mechanism, iterations]),
    ),
  )
}
