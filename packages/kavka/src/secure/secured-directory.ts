/** A directory that `kavka secure` has written: the nodes' properties files and `security/`. */

import { join, resolve } from 'node:path'
import { readPropertiesText } from '@kavka/kernel'
import { readClusterDirectory } from '../cluster/cluster-directory.ts'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import type { ClientOptions } from '../session/client-options.ts'
import { UsageError } from '../usage-error.ts'
import { AUTHORITY_FILE } from './certificates.ts'
import { hasSecuredLines, withSecuredValues } from './properties-text.ts'
import { accessOfNode, writeSecret } from './secret-files.ts'

export const SECURITY_DIRECTORY = 'security'
export const ADMINISTRATOR_FILE = 'admin.properties'

export interface SecuredDirectory {
  readonly members: readonly ClusterMember[]
  /** The absolute path of `security/`. */
  readonly security: string
}

export function securityDirectoryIn(directory: string): string {
  return join(resolve(directory), SECURITY_DIRECTORY)
}

/** Throws a UsageError unless `kavka secure` has written the file of every node. */
export function readSecuredDirectory(directory: string): SecuredDirectory {
  const members = readClusterDirectory(directory)
  const other = members.find((member) => !hasSecuredLines(readPropertiesText(member.file)))
  if (other !== undefined) {
    throw new UsageError(
      `kavka: \`kavka secure\` has not written ${other.file}, so this command cannot change its credentials. ` +
        'docs/operate/credentials.md describes the manual procedure; nothing was changed',
    )
  }
  return { members, security: securityDirectoryIn(directory) }
}

/** The options with which a command acts as the first administrator, also after the directory was moved. */
export function administratorOptions(directory: string): ClientOptions {
  const security = securityDirectoryIn(directory)
  return {
    commandConfig: join(security, ADMINISTRATOR_FILE),
    property: [`ssl.truststore.location=${join(security, AUTHORITY_FILE)}`],
  }
}

/** Changes settings that `kavka secure` wrote. Null removes a setting. */
export function changeSecuredValues(member: ClusterMember, values: ReadonlyMap<string, string | null>): void {
  const access = accessOfNode(member.file, member.settings.layout.dataDirectories)
  writeSecret(member.file, withSecuredValues(readPropertiesText(member.file), values), access)
}
