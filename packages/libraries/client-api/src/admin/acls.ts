/** Creates, describes and deletes ACLs. */
import { throwFirstError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { invalid } from '../base/arguments.ts'
import { ACL_FIELDS, checkObject } from '../base/options.ts'
import type { AclEntry, AclFilter, DeleteAclResponse, DescribeAclResponse } from '../types/admin-acls.ts'
import { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from '../types/admin-enums.ts'
import { enumOf, nonEmptyListOf, textOf } from './admin-arguments.ts'

export async function createAcls(client: KafkaClient, options: { acl: AclEntry[] }): Promise<boolean> {
  checkObject('createAcls', options)
  const creations = nonEmptyListOf('acl', options.acl, (path, acl) => ({
    ...enumsOf(path, acl),
    resourceName: textOf(`${path}.resourceName`, acl.resourceName),
    principal: textOf(`${path}.principal`, acl.principal),
    host: textOf(`${path}.host`, acl.host),
  }))
  throwFirstError((await client.toController('CreateAcls', { creations })).results)
  return true
}

export async function describeAcls(client: KafkaClient, filter: AclFilter): Promise<DescribeAclResponse> {
  checkObject('describeAcls', filter)
  const { throttleTimeMs, errorCode, resources } = await client.toAnyBroker('DescribeAcls', filterOf('filter', filter))
  const described = resources.map(withPatternType)
  return { throttleTime: throttleTimeMs, errorCode, resources: described } as DescribeAclResponse
}

export async function deleteAcls(client: KafkaClient, options: { filters: AclFilter[] }): Promise<DeleteAclResponse> {
  checkObject('deleteAcls', options)
  const filters = nonEmptyListOf('filters', options.filters, (path, filter) => {
    // An ignored field would widen the filter, and delete more ACLs than intended.
    const unknown = Object.keys(filter).find((key) => ![...ACL_FIELDS, 'errorCode', 'errorMessage'].includes(key))
    if (unknown !== undefined)
      throw invalid(`Unknown field "${unknown}" of ${path}. Its fields are ${ACL_FIELDS.join(', ')}`)
    return filterOf(path, filter)
  })
  const { throttleTimeMs, filterResults } = await client.toController('DeleteAcls', { filters })
  throwFirstError(filterResults.flatMap((result) => [result, ...result.matchingAcls]))
  const filterResponses = filterResults.map((one) => ({ ...one, matchingAcls: one.matchingAcls.map(withPatternType) }))
  return { throttleTime: throttleTimeMs, filterResponses } as DeleteAclResponse
}

function enumsOf(path: string, acl: AclFilter) {
  return {
    resourceType: enumOf(`${path}.resourceType`, acl.resourceType, AclResourceTypes),
    resourcePatternType: enumOf(`${path}.resourcePatternType`, acl.resourcePatternType, ResourcePatternTypes),
    operation: enumOf(`${path}.operation`, acl.operation, AclOperationTypes),
    permissionType: enumOf(`${path}.permissionType`, acl.permissionType, AclPermissionTypes),
  }
}

function filterOf(path: string, filter: AclFilter) {
  const { resourceType, resourcePatternType, operation, permissionType } = enumsOf(path, filter)
  const optional = (key: 'resourceName' | 'principal' | 'host'): string | null =>
    (filter[key] ?? null) === null ? null : textOf(`${path}.${key}`, filter[key])
  return {
    resourceTypeFilter: resourceType,
    resourceNameFilter: optional('resourceName'),
    patternTypeFilter: resourcePatternType,
    principalFilter: optional('principal'),
    hostFilter: optional('host'),
    operation,
    permissionType,
  }
}

function withPatternType<Found extends { readonly patternType: number }>({ patternType, ...rest }: Found) {
  return { ...rest, resourcePatternType: patternType }
}
