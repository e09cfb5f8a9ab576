/** Builds ACLs from their short forms, and finds ACLs that can never match a request. */
import { isIP } from 'node:net'
import { ACL_SUPPORTED_OPERATIONS } from '@kavka/client'
import type { Acl, AclOperation, AclResourceType } from '@kavka/client'
import { isAddressRange, problemOfAddressRange } from '@kavka/kernel'

export type AclResource = Pick<Acl, 'resourceType' | 'resourceName' | 'patternType'>
type AclRole = 'producer' | 'consumer'

/** The same operations as `kafka-acls --producer` and `--consumer`. */
export const ACL_ROLES: Readonly<Record<AclRole, Partial<Record<AclResourceType, readonly AclOperation[]>>>> = {
  producer: { TOPIC: ['WRITE', 'DESCRIBE', 'CREATE'], TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE'] },
  consumer: { TOPIC: ['READ', 'DESCRIBE'], GROUP: ['READ'] },
}

/** A name without a principal type is a user. */
export function aclPrincipalOf(text: string): string {
  return /^\s*[A-Za-z]+:/.test(text) ? text : `User:${text}`
}

/** Equal ACLs have the same key. */
export function aclKey(acl: Acl): string {
  const { principal, host, resourceType, resourceName, patternType, operation, permission } = acl
  return JSON.stringify([principal, host, resourceType, resourceName, patternType, operation, permission])
}

/** Returns a sentence, or null for a usable ACL. Like Kafka, the controller stores most of the unusable ones. */
export function aclProblem(acl: Acl): string | null {
  return principalProblem(acl.principal) ?? hostProblem(acl.host) ?? resourceProblem(acl) ?? operationProblem(acl)
}

function principalProblem(principal: string): string | null {
  const invalid = (reason: string): string => `Invalid principal '${principal}': ${reason}.`
  const [, type, name] = /^([^:]+):(.+)$/s.exec(principal) ?? []
  if (type === undefined || name === undefined) return invalid('expected a type and a name, such as User:alice')
  if (type !== type.trim() || name !== name.trim()) return invalid('remove the spaces around its type and its name')
  if (type !== 'User' && type.toLowerCase() === 'user') return invalid(`the type is case-sensitive; use User:${name}`)
  return null
}

function hostProblem(host: string): string | null {
  if (host === '*' || isIP(host) !== 0) return null
  if (host !== host.trim()) return `Invalid host '${host}': remove the surrounding spaces.`
  if (!isAddressRange(host))
    return `Invalid host '${host}': expected *, an IP address or a CIDR range, such as 10.0.0.0/8; ACLs do not match host names.`
  const problem = problemOfAddressRange(host)
  return problem === null ? null : `${problem}.`
}

function resourceProblem({ resourceType, resourceName: name, patternType }: AclResource): string | null {
  const invalid = (reason: string): string => `Invalid resource name '${name}': ${reason}.`
  if (name === '') return invalid('it is empty')
  if (name !== name.trim()) return invalid('remove the surrounding spaces')
  if (resourceType === 'CLUSTER' && name !== 'kafka-cluster') return invalid('the cluster is named kafka-cluster')
  if (name === '*')
    return patternType === 'PREFIXED' ? invalid('a prefix has no wildcard; the literal name * matches all names') : null
  if (resourceType === 'TOPIC' && name.includes('*'))
    return invalid(`* is a wildcard only as the whole name; use the prefix '${name.split('*')[0]}'`)
  return null
}

/** Delete on the cluster allows deleting any topic, although `kafka-acls` does not offer it. */
export function effectiveOperations(type: AclResourceType): readonly AclOperation[] {
  return [...(ACL_SUPPORTED_OPERATIONS[type] ?? []), ...(type === 'CLUSTER' ? (['DELETE'] as const) : [])]
}

function operationProblem({ resourceType, operation }: Acl): string | null {
  const supported = effectiveOperations(resourceType)
  if (supported.includes(operation)) return null
  return `${operation} does not apply to resource type ${resourceType}, which supports ${supported.join(', ')}.`
}
