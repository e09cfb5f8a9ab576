/** Lists, creates and deletes ACLs. A cluster without an authorizer returns SECURITY_DISABLED. */
import { ErrorCode } from '@kavka/protocol'
import type { CreateAclsRequest, DeleteAclsRequest } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { Outcome } from '../errors.ts'
import { ACL_OPERATIONS, ACL_PATTERN_TYPES, ACL_PERMISSIONS, ACL_RESOURCE_TYPES } from './acl-names.ts'
import type { AclOperation, AclResourceType } from './acl-names.ts'
import type { AdminOptions } from './admin-options.ts'

export type Acl = {
  readonly principal: string
  readonly host: string
  readonly resourceType: AclResourceType
  readonly resourceName: string
  readonly patternType: string
  readonly operation: AclOperation
  readonly permission: 'ALLOW' | 'DENY'
}

/** An omitted field matches any value. */
export type AclFilter = Partial<Acl>

export async function listAcls(
  client: KafkaClient,
  filter: AclFilter = {},
  options: AdminOptions = {},
): Promise<Acl[]> {
  const { resources } = await client.toAnyBroker('DescribeAcls', encodedFilter(filter), options)
  return resources.flatMap(({ resourceType, resourceName, patternType, acls }) =>
    acls.map(({ principal, host, operation, permissionType }) => ({
      principal,
      host,
      resourceType: ACL_RESOURCE_TYPES[resourceType] ?? 'UNKNOWN',
      resourceName,
      patternType: ACL_PATTERN_TYPES[patternType] ?? 'UNKNOWN',
      operation: ACL_OPERATIONS[operation] ?? 'UNKNOWN',
      permission: ACL_PERMISSIONS[permissionType] === 'ALLOW' ? 'ALLOW' : 'DENY',
    })),
  )
}

/** Returns one outcome for each ACL. */
export async function createAcls(
  client: KafkaClient,
  acls: readonly Acl[],
  options: AdminOptions = {},
): Promise<readonly Outcome[]> {
  return (await client.toController('CreateAcls', createAclsRequest(acls), options)).results
}

export function createAclsRequest(acls: readonly Acl[]): CreateAclsRequest {
  const creations = acls.map(({ principal, host, resourceType, resourceName, patternType, operation, permission }) => ({
    principal,
    host,
    resourceType: ACL_RESOURCE_TYPES.indexOf(resourceType),
    resourceName,
    resourcePatternType: ACL_PATTERN_TYPES.indexOf(patternType),
    operation: ACL_OPERATIONS.indexOf(operation),
    permissionType: ACL_PERMISSIONS.indexOf(permission),
  }))
  return { creations }
}

/** Returns one outcome for each filter. A filter fails if one of its matches was not deleted. */
export async function deleteAcls(
  client: KafkaClient,
  filters: readonly AclFilter[],
  options: AdminOptions = {},
): Promise<readonly (Outcome & { readonly matches: number })[]> {
  const { filterResults } = await client.toController('DeleteAcls', deleteAclsRequest(filters), options)
  return filterResults.map(({ matchingAcls, ...result }) => {
    const { errorCode, errorMessage } = matchingAcls.find((one) => one.errorCode !== ErrorCode.NONE) ?? result
    return { errorCode, errorMessage, matches: matchingAcls.length }
  })
}

export function deleteAclsRequest(filters: readonly AclFilter[]): DeleteAclsRequest {
  return { filters: filters.map(encodedFilter) }
}

function encodedFilter(filter: AclFilter) {
  return {
    resourceTypeFilter: ACL_RESOURCE_TYPES.indexOf(filter.resourceType ?? 'ANY'),
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: ACL_PATTERN_TYPES.indexOf(filter.patternType ?? 'ANY'),
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: ACL_OPERATIONS.indexOf(filter.operation ?? 'ANY'),
    permissionType: ACL_PERMISSIONS.indexOf(filter.permission ?? 'ANY'),
  }
}
