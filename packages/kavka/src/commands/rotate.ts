/** `kavka rotate`: replaces the credentials that `kavka secure` generated, while the cluster runs. */
import { join } from 'node:path'
import type { Command } from 'commander'
import { AuthenticationError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { commandName } from '../command-name.ts'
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
import type { SecuredDirectory } from '../secure/secured-directory.ts'
import { clientPropertiesOf } from '../session/client-properties.ts'
import { asUsageError } from '../session/failures.ts'
import { runLocalChange, withPlanOptions } from '../session/local-change.ts'
import type { LocalOptions } from '../session/local-change.ts'
import { clientOf } from '../session/session.ts'
import { UsageError } from '../usage-error.ts'

interface Steps extends LocalOptions {
  readonly switch?: true
  readonly finish?: true
}

const DIRECTORY = ['<directory>', 'the directory that `kavka secure` wrote'] as const

export function addRotateCommands(program: Command): void {
  const rotate = program.command('rotate').description('replace the credentials of `kavka secure` without downtime')
  withPlanOptions(rotate.command('admin-password'))
    .argument(...DIRECTORY)
    .option('-b, --brokers <addresses>', 'bootstrap servers (default: those in admin.properties)')
    .description('generate a new password for the first administrator; no restart is needed')
    .action(rotatePassword)
  withPlanOptions(rotate.command('secret'))
    .argument(...DIRECTORY)
    .option('--finish', 'step 2: make the new secret the only one')
    .description('replace kavka.cluster.secret in two steps, each followed by a rolling restart')
    .action(rotateSecret)
  withPlanOptions(rotate.command('ca'))
    .argument(...DIRECTORY)
    .option('--switch', 'step 2: issue the node certificates with the new CA')
    .option('--finish', 'step 3: remove the old CA from the trust store')
    .description('replace the certificate authority (CA) in three steps; no restart is needed')
    .action(rotateAuthority)
}

async function rotatePassword(directory: string, options: LocalOptions & { readonly brokers?: string }): Promise<void> {
  const file = join(directory, SECURITY_DIRECTORY, ADMINISTRATOR_FILE)
  const open = (commandConfig: string): KafkaClient =>
    clientOf(clientPropertiesOf({ ...administratorOptions(directory), ...options, commandConfig }, {}))
  await runLocalChange(
    options,
    "Rotate the first administrator's password",
    () => rotateAdministratorPassword(readSecuredDirectory(directory), open),
    ({ name }) => `Changed the password of ${name}. The new password is in ${file}.
The old password is rejected from now on, without a restart. Open connections stay open.
`,
  ).catch((error: unknown) => {
    throw asUsageError(
      error,
      error instanceof AuthenticationError ? `cannot log in with the password in ${file}` : null,
    )
  })
}

function rotateSecret(directory: string, steps: Steps): Promise<void> {
  const secured = (): SecuredDirectory => readSecuredDirectory(directory)
  if (steps.finish !== true) {
    const text = `Step 1 of 2: the properties files now have the old and the new secret.
Copy each file to its host, and do a rolling restart. Then run: ${commandName()} rotate secret ${directory} --finish
`
    return runLocalChange(steps, 'Add a new cluster secret', () => startSecretRotation(secured()), text)
  }
  const textOf = (warning: string): string => {
    const usesSecretForTokens = secured().members.some(
      ({ settings }) => settings.config.delegationTokenSecretKey === null,
    )
    return `${warning}Step 2 of 2: the properties files now have only the new secret.
Copy each file to its host, and do a rolling restart. The old secret is valid until the last node has restarted.
${usesSecretForTokens ? 'Delegation tokens are derived from the secret, so create new ones after the restart.\n' : ''}`
  }
  return runLocalChange(steps, 'Remove the old cluster secret', () => finishSecretRotation(secured()), textOf)
}

function rotateAuthority(directory: string, steps: Steps): Promise<void> {
  if (steps.switch === true && steps.finish === true)
    throw new UsageError('kavka: --switch and --finish are separate steps: distribute the certificates between them')
  const secured = (): SecuredDirectory => readSecuredDirectory(directory)
  const pathOf = (name: string): string => join(directory, SECURITY_DIRECTORY, name)
  const command = `${commandName()} rotate ca ${directory}`
  if (steps.finish === true) {
    const text = `Step 3 of 3: ${pathOf(AUTHORITY_FILE)} now trusts only the new CA.
Copy it to every node and every client. Move ${AUTHORITY_KEY_FILE} to a safe place.
`
    return runLocalChange(
      steps,
      'Distrust the old CA',
      () => distrustOldAuthority(secured()),
      (warning) => warning + text,
    )
  }
  if (steps.switch === true) {
    const text = `Step 2 of 3: the new CA has issued ${pathOf('node-*.pem')}.
Copy each certificate to its node, which reloads it within five seconds. Then run: ${command} --finish
`
    return runLocalChange(steps, 'Switch to the new CA', () => switchToNewAuthority(secured()), text)
  }
  const text = `Step 1 of 3: ${pathOf(AUTHORITY_FILE)} now trusts the old and the new CA. The new CA's key is in ${NEXT_KEY_FILE}.
Copy ${AUTHORITY_FILE} to every node and every client. Nodes reload it within five seconds, but most clients need a restart.
A node or client without it cannot connect after the next step. Then run: ${command} --switch
`
  return runLocalChange(steps, 'Create and trust a new CA', () => trustNewAuthority(secured()), text)
}
