/**
 * Rotates `kavka.cluster.secret` in two rolling restarts. After the first, every node accepts both secrets. After the
 * second, every node accepts only the new one. Each step can be repeated.
 */

import { join } from 'node:path'
import { readPemText } from '@kavka/kernel'
import { greet, GreetingError } from '@kavka/security'
import { written } from '../../session/local-change.ts'
import type { LocalChange } from '../../session/local-change.ts'
import { UsageError } from '../../usage-error.ts'
import { AUTHORITY_FILE } from '../certificates.ts'
import { newSecret } from '../secret-files.ts'
import { changeSecuredValues } from '../secured-directory.ts'
import type { SecuredDirectory } from '../secured-directory.ts'
import { ALTERNATE_SECRET, SECRET } from '../secured-lines.ts'
import { requireOfRunningNodes } from './running-nodes.ts'
import type { NodeCheck } from './running-nodes.ts'

export function startSecretRotation(directory: SecuredDirectory): LocalChange<void> {
  const next = nextSecretOf(directory) ?? newSecret()
  return {
    files: directory.members.map(({ file }) => written(file, `the new secret in ${ALTERNATE_SECRET}`)),
    apply() {
      for (const member of directory.members) changeSecuredValues(member, new Map([[ALTERNATE_SECRET, next]]))
    },
  }
}

/** The result is a warning, or an empty string. */
export async function finishSecretRotation(directory: SecuredDirectory): Promise<LocalChange<string>> {
  const secret = nextSecretOf(directory)
  if (secret === null)
    throw new UsageError(
      'kavka: no rotation of the cluster secret is in progress. If you have just finished one, only its rolling restart remains',
    )
  const check: NodeCheck = async (socket, nodeId) => {
    // A proof of the secret would let another server guess the secret offline.
    if (!socket.authorized) throw new Error('untrusted certificate')
    try {
      await greet(socket, { nodeId, secret })
      return true
    } catch (error) {
      if (error instanceof GreetingError) return false
      throw error
    }
  }
  const warning = await requireOfRunningNodes(directory.members, {
    trusted: readPemText(join(directory.security, AUTHORITY_FILE)),
    check,
    problem: 'does not accept the new secret yet. Copy its properties file to its host and restart it',
  })
  const values = new Map([
    [SECRET, secret],
    [ALTERNATE_SECRET, null],
  ])
  const text =
    'After the nodes restart, they reject the old secret and the delegation tokens that were derived from it.'
  return {
    files: directory.members.map(({ file }) => written(file, `the new secret in ${SECRET}, without the old one`)),
    effects: [{ kind: 'revokes', text }],
    unknown: warning === '' ? [] : [warning.trim()],
    apply() {
      for (const member of directory.members) changeSecuredValues(member, values)
      return warning
    },
  }
}

function nextSecretOf({ members }: SecuredDirectory): string | null {
  return members.flatMap(({ settings }) => settings.config.kavkaClusterAlternateSecret ?? [])[0] ?? null
}
