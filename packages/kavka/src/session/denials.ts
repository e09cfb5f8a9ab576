/** Adds the principal and the remedy to a denial on a group or on the cluster, which the broker's response omits. */
import { principalOfCredentials } from '@kavka/operations'
import type { Credentials } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import { commandName, shellWord } from '../command-name.ts'
import { UsageError } from '../usage-error.ts'

class DeniedError extends UsageError {
  /** `group` is null if its name is unknown. */
  readonly resource: 'cluster' | { readonly group: string | null }

  constructor(message: string, resource: DeniedError['resource']) {
    super(message)
    this.resource = resource
  }
}

/** The error of a failed request. If a group is denied, `about` is its name. */
export function requestError(message: string, code: number | null, about: string | null): UsageError {
  if (code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return new DeniedError(message, 'cluster')
  if (code !== ErrorCode.GROUP_AUTHORIZATION_FAILED) return new UsageError(message)
  return new DeniedError(message, { group: about })
}

/** Returns other errors unchanged. */
export function withRemedy(error: unknown, credentials: Credentials): unknown {
  if (!(error instanceof DeniedError)) return error
  const { resource } = error
  const [target, option] =
    resource === 'cluster'
      ? ['the cluster', '--cluster']
      : [
          resource.group === null ? 'the group' : `group ${resource.group}`,
          `--group ${shellWord(resource.group ?? 'GROUP')}`,
        ]
  const principal = principalOfCredentials(credentials)
  const subject =
    principal ?? `The principal of your ${credentials.securityProtocol === 'SSL' ? 'connection' : 'token'}`
  const grant = `${commandName()} acl create ${shellWord(principal ?? 'PRINCIPAL')} ${option} --operation OPERATION`
  return new UsageError(
    `${error.message.replace(/\.$/, '')}.\n${subject} lacks a permission on ${target}; grant access with \`${grant}\`. The audit log names the operation.`,
  )
}
