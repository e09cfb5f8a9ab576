/** ACL equality, ignoring IDs. */
import { clientKey, patternKey } from './acls-part.ts'
import type { AccessControlEntry, Acls } from './acls-part.ts'
import { hostKey } from './host-keys.ts'

type AclBinding = Omit<AccessControlEntry, 'id'>

/** Uses the index, so the cost does not depend on the number of ACLs. */
export function hasEntry({ byPattern }: Acls, entry: AclBinding): boolean {
  const clients = byPattern.get(patternKey(entry.resourceType, entry.patternType, entry.resourceName))
  const isSame = ({ host, operation, permissionType }: AclBinding): boolean =>
    host === entry.host && operation === entry.operation && permissionType === entry.permissionType
  return clients?.get(clientKey(entry.principal, hostKey(entry.host)))?.some(isSame) === true
}

/** Returns the same key for ACLs that differ only in ID. */
export function entryKey({
  resourceType,
  resourceName,
  patternType,
  principal,
  host,
  operation,
  permissionType,
}: AclBinding): string {
  return JSON.stringify([resourceType, resourceName, patternType, principal, host, operation, permissionType])
}
