/** ACL filters for DescribeAcls and DeleteAcls. */
import { PATTERN_LITERAL, PATTERN_PREFIXED } from './acls-part.ts'
import type { AccessControlEntry } from './acls-part.ts'
import { aclOperations, aclResourceTypes, ANY, PERMISSION_ALLOW, WILDCARD } from './operations.ts'

/** A null field matches any value. */
export interface AclFilter {
  readonly resourceTypeFilter: number
  readonly resourceNameFilter: string | null
  readonly patternTypeFilter: number
  readonly principalFilter: string | null
  readonly hostFilter: string | null
  readonly operation: number
  readonly permissionType: number
}

/** Matches every pattern that applies to the resource name. */
export const PATTERN_MATCH = 2

/** Whether all enum codes in the filter are valid. */
export function isKnownFilter({
  resourceTypeFilter,
  patternTypeFilter,
  operation,
  permissionType,
}: AclFilter): boolean {
  return (
    isWithin(resourceTypeFilter, aclResourceTypes.User) &&
    isWithin(patternTypeFilter, PATTERN_PREFIXED) &&
    isWithin(operation, aclOperations.TwoPhaseCommit) &&
    isWithin(permissionType, PERMISSION_ALLOW)
  )
}

export function filterMatches(filter: AclFilter, entry: AccessControlEntry): boolean {
  return (
    isAnyOr(filter.resourceTypeFilter, entry.resourceType) &&
    isAnyOr(filter.operation, entry.operation) &&
    isAnyOr(filter.permissionType, entry.permissionType) &&
    (filter.principalFilter ?? entry.principal) === entry.principal &&
    (filter.hostFilter ?? entry.host) === entry.host &&
    matchesPattern(filter, entry)
  )
}

function matchesPattern(
  { patternTypeFilter: type, resourceNameFilter: name }: AclFilter,
  { patternType, resourceName }: AccessControlEntry,
): boolean {
  if (type !== ANY && type !== PATTERN_MATCH && type !== patternType) return false
  if (name === null) return true
  if (type !== PATTERN_MATCH) return name === resourceName
  return patternType === PATTERN_LITERAL
    ? resourceName === name || resourceName === WILDCARD
    : name.startsWith(resourceName)
}

function isWithin(code: number, last: number): boolean {
  return code >= ANY && code <= last
}

function isAnyOr(code: number, actual: number): boolean {
  return code === ANY || code === actual
}
