/** Operators deny Write to all principals in the source before a promotion. A copy would lock this cluster. */
import type { Acl } from '@kavka/client'
import { listed } from '@kavka/operations'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding } from '@kavka/protocol'

/** A DENY for one principal or host, or for the subjects of the schema registry, is an ordinary rule. */
export function isWriteLock({ permission, operation, principal, host, resourceType, resourceName }: Acl): boolean {
  const isForAll = principal === 'User:*' && host === '*'
  const isOnTopics = resourceType === 'TOPIC' && !resourceName.startsWith('/')
  return permission === 'DENY' && operation === 'WRITE' && isForAll && isOnTopics
}

export function writeLockFindings(acls: readonly Acl[]): LinkFinding[] {
  const names = acls
    .filter(isWriteLock)
    .map(({ resourceName, patternType }) => (patternType === 'PREFIXED' ? `${resourceName}*` : resourceName))
  const message = `The source denies Write to User:* on ${listed(names)}. The link treats this DENY as the lock for a cutover, and does not copy it. If it is a permanent rule, create it in this cluster yourself`
  return names.length === 0 ? [] : [linkFinding('write-lock', 'acls', message)]
}
