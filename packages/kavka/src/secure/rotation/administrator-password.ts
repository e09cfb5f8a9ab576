/** Gives the first administrator a new password, in the running cluster and in the directory's files. */
import { existsSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { AuthenticationError, BrokerError, describeUser, setUserPassword } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { readPropertiesText } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { SCRAM_MECHANISMS } from '@kavka/security'
import { written } from '../../session/local-change.ts'
import type { LocalChange } from '../../session/local-change.ts'
import { UsageError } from '../../usage-error.ts'
import { userInFile } from '../earlier-choices.ts'
import { withSecuredValues } from '../properties-text.ts'
import { accessOf, newSecret, writeSecret } from '../secret-files.ts'
import { ADMINISTRATOR_FILE, changeSecuredValues } from '../secured-directory.ts'
import type { SecuredDirectory } from '../secured-directory.ts'
import { jaasOf } from '../secured-lines.ts'
import type { User } from '../secured-lines.ts'

/** Creates a client from a client properties file. */
export type OpenClient = (file: string) => KafkaClient

/**
 * The new password is stored in a file before the cluster learns it. An interrupted run therefore cannot lose it, and
 * the next run completes the change.
 */
export function rotateAdministratorPassword(
  { members, security }: SecuredDirectory,
  open: OpenClient,
): LocalChange<User> {
  const file = join(security, ADMINISTRATOR_FILE)
  const nextFile = `${file}.next`
  const current = userInFile(file)
  if (current === null)
    throw new UsageError(`kavka: ${file} is missing or has no user name and password; nothing was changed`)
  const wasInterrupted = existsSync(nextFile)
  const next = userInFile(nextFile) ?? { name: current.name, password: newSecret() }
  const values = new Map([['sasl.jaas.config', jaasOf(next)]])
  const change = async (loginFile: string): Promise<void> => {
    const client = open(loginFile)
    try {
      const before = await describeUser(client, next.name)
      writeSecret(nextFile, withSecuredValues(readPropertiesText(file), values), accessOf(file))
      await setUserPassword(client, before, { password: next.password, mechanisms: SCRAM_MECHANISMS })
    } finally {
      client.close()
    }
  }
  const updateFiles = (): void => {
    for (const member of members) changeSecuredValues(member, values)
    renameSync(nextFile, file)
  }
  const content = `the new password of ${next.name}`
  const text = `Sets a new password for user ${next.name} in the running cluster, which then rejects the old one.`
  return {
    files: [...members.map((member) => written(member.file, content)), written(file, content)],
    effects: [{ kind: 'revokes', text }],
    async apply() {
      try {
        await change(file).catch((error: unknown) => {
          if (wasInterrupted && error instanceof AuthenticationError) return change(nextFile)
          throw error
        })
      } catch (error) {
        // This error follows the change. It reports a PLAIN password that the operator added to a node's settings.
        if (error instanceof BrokerError && error.code === ErrorCode.POLICY_VIOLATION) updateFiles()
        throw error
      }
      updateFiles()
      return next
    },
  }
}
