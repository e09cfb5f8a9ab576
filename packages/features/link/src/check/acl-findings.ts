/** Finds the ACLs that can have another effect here than in the source. */
import type { Acl } from '@kavka/client'
import { isOpenSslSubject } from '@kavka/controller'
import { isAddressRange, problemOfAddressRange } from '@kavka/kernel'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding } from '@kavka/protocol'

/** Eight groups in lower case, without leading zeros. */
const JAVA_IPV6 = /^(?:(?:0|[1-9a-f][\da-f]{0,3}):){7}(?:0|[1-9a-f][\da-f]{0,3})(?:%.+)?$/

export function aclFindings(acls: readonly Acl[]): LinkFinding[] {
  return [...rangeFindings(acls), ...hostFindings(acls), ...principalFindings(acls)]
}

function principalFindings(acls: readonly Acl[]): LinkFinding[] {
  const others = [...new Set(acls.map(({ principal }) => principal))].filter(isOpenSslSubject)
  const message = `These principals of ACLs are certificate subjects in OpenSSL's spelling, which match no client here: ${others.join(', ')}. Create these ACLs in Java's spelling`
  return others.length === 0 ? [] : [linkFinding('acls-differ', 'acls', message)]
}

function rangeFindings(acls: readonly Acl[]): LinkFinding[] {
  const invalid = [...new Set(acls.map(({ host }) => host))].filter(isInvalidRange)
  const message = `This cluster rejects the ACLs for these hosts, which are invalid CIDR ranges: ${invalid.join(', ')}. Correct or delete them in the source, because they prevent a promotion`
  return invalid.length === 0 ? [] : [linkFinding('acls-differ', 'acls', message)]
}

function isInvalidRange(host: string): boolean {
  return isAddressRange(host) && problemOfAddressRange(host) !== null
}

function hostFindings(acls: readonly Acl[]): LinkFinding[] {
  const ignored = acls
    .filter(({ host }) => isIgnoredByKafka(host) && !isInvalidRange(host))
    .map(
      ({ permission, principal, host, resourceName }) => `${permission} ${principal} from ${host} on ${resourceName}`,
    )
  const message = `These ACLs have a CIDR range or an IPv6 address in another form than Java's, which Kavka applies and Kafka 4.3 and earlier ignore: ${ignored.join(', ')}. If the source ignores them, check the access that they give or deny`
  return ignored.length === 0 ? [] : [linkFinding('acls-differ', 'acls', message)]
}

/** Kafka compares the host with the client's address as text. */
function isIgnoredByKafka(host: string): boolean {
  return isAddressRange(host) || (host.includes(':') && !JAVA_IPV6.test(host))
}
