/**
 * Under `allow.everyone.if.no.acl.found=true`, every ACL also closes its resources to all other users. A placeholder
 * has only that effect, and stands for a source's ACL that the link withholds or fails to create. Pure.
 */
import type { Acl } from '@kavka/client'

/** No client has this address. */
const PLACEHOLDER_ACCESS = {
  principal: 'User:kavka-link-placeholder',
  host: '0.0.0.0',
  operation: 'DESCRIBE',
  permission: 'ALLOW',
} as const

export function placeholdersFor(uncopied: readonly Acl[]): Acl[] {
  const placeholders = uncopied.map((acl) => ({ ...acl, ...PLACEHOLDER_ACCESS }))
  return [...new Map(placeholders.map((acl) => [JSON.stringify(acl), acl])).values()]
}

export function without(acls: readonly Acl[], others: readonly Acl[]): Acl[] {
  const keys = new Set(acls.length === 0 ? [] : others.map((acl) => JSON.stringify(acl)))
  return acls.filter((acl) => !keys.has(JSON.stringify(acl)))
}
