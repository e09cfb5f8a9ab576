/** `kavka rotate`: replaces the credentials that `kavka secure` generated, while the cluster runs. */
import { join } from 'node:path'
import type { Command } from 'commander'
import { AuthenticationError } from '@kavka/client'
import { commandName } from '../command-name.ts'
import { print } from '../output/print.ts'
import { AUTHORITY_FILE, AUTHORITY_KEY_FILE } from '../secure/certificates.ts'
import { rotateAdministratorPassword } from '../secure/rotation/administrator-password.ts'
import {
  distrustOldAuthority,
  NEXT_KEY_FILE,
  switchToNewAuthority,
  trustNewAuthority,
} from '../secure/rotation/authority.ts'
import { finishSecretRotation, startSecretRotation } from '../secure/rotation/cluster-secret.ts'
import {
  ADMINISTRATOR_FILE,
  administratorOptions,
  readSecuredDirectory,
  SECURITY_DIRECTORY,
} from '../secure/secured-directory.ts'
import { clientPropertiesOf } from '../session/client-properties.ts'
import { asUsageError } from '../session/failures.ts'
import { clientOf } from '../session/session.ts'
import { UsageError } from '../usage-error.ts'

interface Steps {
  readonly switch?: true
  readonly finish?: true
}

const DIRECTORY = ['<directory>', 'the directory that `kavka secure` wrote'] as const

export function addRotateCommands(program: Command): void {
  const rotate = program.command('rotate').description('replace the credentials of `kavka secure` without downtime')
  rotate
    .command('admin-password')
    .argument(...DIRECTORY)
    .option('-b, --brokers <addresses>', 'bootstrap servers (default: those in admin.properties)')
    .description('generate a new password for the first administrator; no restart is needed')
    .action(async (directory: string, options: { readonly brokers?: string }) => {
      await print(await rotatePassword(directory, options))
    })
  rotate
    .command('secret')
    .argument(...DIRECTORY)
    .option('--finish', 'step 2: make the new secret the only one')
    .description('replace kavka.cluster.secret in two steps, each followed by a rolling restart')
    .action(async (directory: string, steps: Steps) => {
      await print(await rotateSecret(directory, steps))
    })
  rotate
    .command('ca')
    .argument(...DIRECTORY)
    .option('--switch', 'step 2: issue the node certificates with the new CA')
    .option('--finish', 'step 3: remove the old CA from the trust store')
    .description('replace the certificate authority (CA) in three steps; no restart is needed')
    .action(async (directory: string, steps: Steps) => {
      await print(await rotateAuthority(directory, steps))
    })
}

async function rotatePassword(directory: string, options: { readonly brokers?: string }): Promise<string> {
  const secured = readSecuredDirectory(directory)
  const { name } = await rotateAdministratorPassword(secured, (commandConfig) =>
    clientOf(clientPropertiesOf({ ...administratorOptions(directory), ...options, commandConfig }, {})),
  ).catch((error: unknown) => {
    const file = join(directory, SECURITY_DIRECTORY, ADMINISTRATOR_FILE)
    throw asUsageError(
      error,
      error instanceof AuthenticationError ? `cannot log in with the password in ${file}` : null,
    )
  })
  return `Changed the password of ${name}. The new password is in ${join(directory, SECURITY_DIRECTORY, ADMINISTRATOR_FILE)}.
The old password is rejected from now on, without a restart. Open connections stay open.
`
}

async function rotateSecret(directory: string, { finish }: Steps): Promise<string> {
  const secured = readSecuredDirectory(directory)
  if (finish !== true) {
    startSecretRotation(secured)
    return `Step 1 of 2: the properties files now have the old and the new secret.
Copy each file to its host, and do a rolling restart. Then run: ${commandName()} rotate secret ${directory} --finish
`
  }
  const warning = await finishSecretRotation(secured)
  const usesSecretForTokens = secured.members.some(({ settings }) => settings.config.delegationTokenSecretKey === null)
  return `${warning}Step 2 of 2: the properties files now have only the new secret.
Copy each file to its host, and do a rolling restart. The old secret is valid until the last node has restarted.
${usesSecretForTokens ? 'Delegation tokens are derived from the secret, so create new ones after the restart.\n' : ''}`
}

async function rotateAuthority(directory: string, steps: Steps): Promise<string> {
  if (steps.switch === true && steps.finish === true)
    throw new UsageError('kavka: --switch and --finish are separate steps: distribute the certificates between them')
  const secured = readSecuredDirectory(directory)
  const pathOf = (name: string): string => join(directory, SECURITY_DIRECTORY, name)
  const command = `${commandName()} rotate ca ${directory}`
  if (steps.finish === true) {
    return `${await distrustOldAuthority(secured)}Step 3 of 3: ${pathOf(AUTHORITY_FILE)} now trusts only the new CA.
Copy it to every node and every client. Move ${AUTHORITY_KEY_FILE} to a safe place.
`
  }
  if (steps.switch === true) {
    await switchToNewAuthority(secured)
    return `Step 2 of 3: the new CA has issued ${pathOf('node-*.pem')}.
Copy each certificate to its node, which reloads it within five seconds. Then run: ${command} --finish
`
  }
  await trustNewAuthority(secured)
  return `Step 1 of 3: ${pathOf(AUTHORITY_FILE)} now trusts the old and the new CA. The new CA's key is in ${NEXT_KEY_FILE}.
Copy ${AUTHORITY_FILE} to every node and every client. Nodes reload it within five seconds, but most clients need a restart.
A node or client without it cannot connect after the next step. Then run: ${command} --switch
`
}
