import { listUsers } from '@kavka/client'
import type { ScramUser } from '@kavka/client'
import { deleteUsersChange, planChange, setUsersChange } from '@kavka/operations'
import type { UserPassword } from '@kavka/operations'
import { SCRAM_ITERATIONS_MIN, SCRAM_MECHANISMS } from '@kavka/security'
import type { ScramMechanism } from '@kavka/security'
import type { Command } from 'commander'
import { table } from '../../output/table.ts'
import { clientCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { changeAndPrint, changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint, tableResult } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { readPassword } from './password.ts'

interface PasswordOptions extends ChangeOptions {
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
    .action((name: string, options: PasswordOptions) => setPassword(name, 'create', options))
  passwordCommand(user, 'set-password <user>', "change a user's password for all of its mechanisms")
    .option('-m, --mechanism <name>', 'also add a credential for this mechanism', appendedMechanism)
    .action((name: string, options: PasswordOptions) => setPassword(name, 'update', options))
  changeCommand(
    user,
    'delete <users...>',
    'delete SCRAM users, close their connections and revoke their tokens; their ACLs and quotas remain',
  ).action((names: readonly string[], options: ChangeOptions) =>
    changeAndPrint(options, deleteUsersChange, { names }, (_, { steps }) => {
      const rows = steps.map((name) => ({ user: name, status: 'deleted' }))
      return tableResult(['USER', 'STATUS'], rows)
    }),
  )
}

function passwordCommand(user: Command, nameAndArguments: string, description: string): Command {
  return changeCommand(user, nameAndArguments, description)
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

function setPassword(name: string, mode: UserPassword['mode'], options: PasswordOptions): Promise<void> {
  const { mechanism: mechanisms, iterations, passwordFile } = options
  let entered: Promise<string> | undefined
  const password = (): Promise<string> => (entered ??= readPassword(passwordFile))
  const input = { users: [{ name, mode, mechanisms, iterations, password }] }
  return runAndPrint(options, async (client) => {
    // The prompt comes before the plan that is applied, because the user can be created while the prompt is open.
    if (options.dryRun !== true && (await planChange(client, setUsersChange, input)).refusals.length === 0)
      await password()
    return runChange(client, options, setUsersChange, input, (after) => ({ json: after[0], text: textOf(after) }))
  })
}

function textOf(users: readonly ScramUser[]): string {
  return table(
    ['USER', 'MECHANISM', 'ITERATIONS'],
    users.flatMap(({ user, credentials }) =>
      credentials.map(({ mechanism, iterations }) => [user, mechanism, iterations]),
    ),
  )
}
