import { BrokerError, listAcls } from '@kavka/client'
import type { Acl, KafkaClient, Outcome } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { UsageError } from '../../usage-error.ts'

export async function sortedAcls(client: KafkaClient): Promise<readonly Acl[]> {
  const acls = await listAcls(client).catch((error: unknown) => {
    throw error instanceof BrokerError && error.code === ErrorCode.SECURITY_DISABLED ? noAuthorizerError() : error
  })
  return acls.toSorted((a, b) => (Object.values(a).join(' ') < Object.values(b).join(' ') ? -1 : 1))
}

/** `results` has one outcome for each ACL. */
export function checkAcls(acls: readonly Acl[], results: readonly Outcome[], done: string): void {
  if (results.some(({ errorCode }) => errorCode === ErrorCode.SECURITY_DISABLED)) throw noAuthorizerError()
  const about = ({ principal, operation, resourceType, resourceName }: Acl): string =>
    `${principal} ${operation} on ${resourceType} ${resourceName}`
  throwIfAnyFailed(
    results.map((result, index) => ({ ...result, about: about(acls[index]!) })),
    done,
  )
}

function noAuthorizerError(): UsageError {
  return new UsageError(
    'kavka: ACLs are disabled (SECURITY_DISABLED): set authorizer.class.name on every node, or run `kavka secure DIRECTORY --acls` (for `kavka cluster --secure`, the directory is data/secured)',
  )
}
