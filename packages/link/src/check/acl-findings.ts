/** Finds the ACLs that can have another effect here than in the source. */
import { listed } from '@kavka/client'
import type { Acl } from '@kavka/client'
import type { LinkFinding } from '@kavka/protocol'

export function aclFindings(acls: readonly Acl[] | null): LinkFinding[] {
  const ranges = (acls ?? [])
    .filter(({ host }) => host.includes('/'))
    .map(
      ({ permission, principal, host, resourceName }) => `${permission} ${principal} from ${host} on ${resourceName}`,
    )
  const message = `These ACLs have a CIDR range, which Kavka applies and Kafka 4.3 and earlier ignore: ${listed(ranges)}. If the source ignores them, check the access that they give or deny`
  return ranges.length === 0 ? [] : [{ level: 'warning', subject: 'acls', message }]
}
