/** Derives ACLs, or a filter for ACLs, from a command line. */
import { ACL_OPERATIONS, ACL_SUPPORTED_OPERATIONS } from '@kavka/client'
import type { Acl, AclOperation, AclResourceType } from '@kavka/client'
import { isInAddressRange } from '@kavka/kernel'
import { ACL_ROLES, aclPrincipalOf } from '@kavka/operations'
import type { AclResource } from '@kavka/operations'
import { UsageError } from '../../usage-error.ts'

export interface Selection {
  readonly topic?: readonly string[]
  readonly group?: readonly string[]
  readonly transactionalId?: readonly string[]
  readonly delegationToken?: readonly string[]
  readonly tokenOwner?: readonly string[]
  readonly cluster?: true
  readonly prefix?: true
  readonly operation?: readonly string[]
  readonly producer?: true
  readonly consumer?: true
  readonly host?: readonly string[]
  readonly deny?: true
}

const OPERATIONS = ACL_OPERATIONS.filter((name) => name !== 'UNKNOWN' && name !== 'ANY')

export function aclsToCreate(principals: readonly string[], selection: Selection): readonly Acl[] {
  const resources = resourcesOf(selection)
  if (resources.length === 0)
    throw new UsageError('kavka: specify a resource, such as --topic, --group, --transactional-id or --cluster')
  if (!hasOperations(selection)) throw new UsageError('kavka: specify --operation, --producer or --consumer')
  const permission = selection.deny === true ? 'DENY' : 'ALLOW'
  return resources.flatMap((resource) => {
    const operations = operationsOn(resource.resourceType, selection)
    const supported = ACL_SUPPORTED_OPERATIONS[resource.resourceType] ?? []
    if (operations.length === 0) {
      throw new UsageError(
        `kavka: ${selection.producer === true ? '--producer' : '--consumer'} does not apply to resource type ${resource.resourceType}, which supports ${supported.join(', ')}`,
      )
    }
    return principals
      .map(aclPrincipalOf)
      .flatMap((principal) =>
        (selection.host ?? ['*']).flatMap((host) =>
          operations.map((operation): Acl => ({ principal, host, ...resource, operation, permission })),
        ),
      )
  })
}

/** Selects the ACLs that affect the principals and resources, including wildcards, prefixes and address ranges. */
export function listFilter(principals: readonly string[], selection: Selection): (acl: Acl) => boolean {
  const [names, resources] = [principals.map(aclPrincipalOf), resourcesOf(selection)]
  const hasOperation = operationFilter(selection)
  return (acl) =>
    matchesAny(names, (name) => acl.principal === name || acl.principal === 'User:*') &&
    matchesAny(resources, (resource) =>
      selection.prefix === true ? isSameResource(acl, resource) : covers(acl, resource),
    ) &&
    matchesAny(selection.host, (host) => acl.host === host || acl.host === '*' || isInAddressRange(host, acl.host)) &&
    (acl.operation === 'ALL' || hasOperation(acl)) &&
    (selection.deny !== true || acl.permission === 'DENY')
}

/** Selects exact matches only. Deleting a DENY ACL can grant access, so that requires `--deny`. */
export function deleteFilter(principals: readonly string[], selection: Selection): (acl: Acl) => boolean {
  const [names, resources] = [principals.map(aclPrincipalOf), resourcesOf(selection)]
  if (names.length === 0 && resources.length === 0)
    throw new UsageError('kavka: specify a principal or a resource whose ACLs to delete')
  const hasOperation = operationFilter(selection)
  return (acl) =>
    matchesAny(names, (name) => acl.principal === name) &&
    matchesAny(resources, (resource) => isSameResource(acl, resource)) &&
    matchesAny(selection.host, (host) => acl.host === host) &&
    (selection.prefix !== true || resources.length > 0 || acl.patternType === 'PREFIXED') &&
    hasOperation(acl) &&
    acl.permission === (selection.deny === true ? 'DENY' : 'ALLOW')
}

function matchesAny<Item>(items: readonly Item[] | undefined, matches: (item: Item) => boolean): boolean {
  return items === undefined || items.length === 0 || items.some(matches)
}

function isSameResource(a: AclResource, b: AclResource): boolean {
  return a.resourceType === b.resourceType && a.resourceName === b.resourceName && a.patternType === b.patternType
}

function covers({ resourceType, resourceName, patternType }: Acl, resource: AclResource): boolean {
  if (resourceType !== resource.resourceType) return false
  return patternType === 'PREFIXED'
    ? resource.resourceName.startsWith(resourceName)
    : resourceName === '*' || resourceName === resource.resourceName
}

function resourcesOf(selection: Selection): readonly AclResource[] {
  const patternType = selection.prefix === true ? 'PREFIXED' : 'LITERAL'
  const named = (resourceType: AclResourceType, names: readonly string[] = []): AclResource[] =>
    names.map((resourceName) => ({ resourceType, resourceName, patternType }))
  return [
    ...named('TOPIC', selection.topic),
    ...named('GROUP', selection.group),
    ...named('TRANSACTIONAL_ID', selection.transactionalId),
    ...named('DELEGATION_TOKEN', selection.delegationToken),
    ...named('USER', selection.tokenOwner?.map(aclPrincipalOf)),
    ...(selection.cluster === true
      ? [{ resourceType: 'CLUSTER', resourceName: 'kafka-cluster', patternType: 'LITERAL' } as const]
      : []),
  ]
}

function hasOperations({ operation, producer, consumer }: Selection): boolean {
  return operation !== undefined || producer === true || consumer === true
}

function operationFilter(selection: Selection): (acl: Acl) => boolean {
  // Report an unknown operation even if there are no ACLs to compare.
  namedOperations(selection)
  return (acl) => !hasOperations(selection) || operationsOn(acl.resourceType, selection).includes(acl.operation)
}

function operationsOn(type: AclResourceType, selection: Selection): readonly AclOperation[] {
  const roles = [
    selection.producer === true ? ACL_ROLES.producer : {},
    selection.consumer === true ? ACL_ROLES.consumer : {},
  ]
  return [...new Set([...namedOperations(selection), ...roles.flatMap((role) => role[type] ?? [])])]
}

function namedOperations({ operation = [] }: Selection): readonly AclOperation[] {
  const plain = (text: string): string => text.replaceAll(/[-_ ]/g, '').toUpperCase()
  return operation
    .flatMap((list) => list.split(','))
    .map((text) => {
      const found = OPERATIONS.find((name) => plain(name) === plain(text))
      if (found === undefined)
        throw new UsageError(`kavka: unknown operation '${text}': expected ${OPERATIONS.join(', ')}`)
      return found
    })
}
