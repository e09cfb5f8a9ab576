/** Converts ACL fields from their command-line names and to Kafka's output. */
import { ACL_OPERATIONS, ACL_SUPPORTED_OPERATIONS } from '@kavka/client'
import type { Acl, AclOperation } from '@kavka/client'

export type Pattern = Pick<Acl, 'resourceType' | 'resourceName' | 'patternType'>
export type Entry = Omit<Acl, keyof Pattern>

/** Parses an operation such as `DescribeConfigs`, ignoring case and underscores. */
export function readOperation(text: string): AclOperation {
  const wanted = text.trim().replaceAll('_', '').toUpperCase()
  return ACL_OPERATIONS.find((name) => name.replaceAll('_', '') === wanted) ?? 'UNKNOWN'
}

/** Returns an error message, or null if the resource type supports all of the operations. */
export function problemOfOperations({ resourceType }: Pattern, operations: readonly AclOperation[]): string | null {
  const supported = ACL_SUPPORTED_OPERATIONS[resourceType] ?? []
  if (operations.every((operation) => supported.includes(operation))) return null
  return `ResourceType ${resourceType} only supports operations [${supported.join(', ')}]`
}

export function describePattern({ resourceType, resourceName, patternType }: Pattern): string {
  return `ResourcePattern(resourceType=${resourceType}, name=${resourceName}, patternType=${patternType})`
}

export function describeEntry({ principal, host, operation, permission }: Entry): string {
  return `(principal=${principal}, host=${host}, operation=${operation}, permissionType=${permission})`
}
