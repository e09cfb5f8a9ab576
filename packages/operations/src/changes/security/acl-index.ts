/** Predicts the authorizer's decisions for a list of ACLs. */
import type { Acl, AclOperation } from '@kavka/client'
import { isInAddressRange } from '@kavka/kernel'
import type { AclResource } from './acl-input.ts'
import type { Caller } from './caller.ts'

/** The operations whose ALLOW ACL also allows another operation. */
const IMPLYING: Partial<Record<AclOperation, readonly AclOperation[]>> = {
  DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
  DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
}

export function resourceKey({ resourceType, patternType, resourceName }: AclResource): string {
  return `${resourceType} ${patternType} ${resourceName}`
}

export class AclIndex {
  /** By `resourceKey`, then by principal. */
  readonly #patterns = new Map<string, Map<string, Acl[]>>()
  readonly #prefixLengths = new Set<number>()
  readonly #allowsEveryone: boolean

  constructor(acls: readonly Acl[], allowsEveryone: boolean) {
    this.#allowsEveryone = allowsEveryone
    for (const [key, ofPattern] of Map.groupBy(acls, resourceKey))
      this.#patterns.set(
        key,
        Map.groupBy(ofPattern, ({ principal }) => principal),
      )
    for (const acl of acls) if (acl.patternType === 'PREFIXED') this.#prefixLengths.add(acl.resourceName.length)
  }

  /** Whether `allow.everyone.if.no.acl.found` applies to the resource. */
  isOpen(resource: AclResource): boolean {
    return this.#allowsEveryone && this.#covering(resource).length === 0
  }

  /** For a pattern, the result applies to those of its resources that have no narrower ACL. */
  allows({ principal, host }: Caller, operation: AclOperation, resource: AclResource): boolean {
    const acls = this.#covering(resource)
      .flatMap((byPrincipal) => [...(byPrincipal.get(principal) ?? []), ...(byPrincipal.get('User:*') ?? [])])
      .filter((acl) => host === undefined || acl.host === '*' || acl.host === host || isInAddressRange(host, acl.host))
    const has = (permission: Acl['permission'], operations: readonly AclOperation[]): boolean =>
      acls.some((acl) => acl.permission === permission && operations.includes(acl.operation))
    if (has('DENY', ['ALL', operation])) return false
    return has('ALLOW', ['ALL', operation, ...(IMPLYING[operation] ?? [])]) || this.isOpen(resource)
  }

  #covering(resource: AclResource): readonly ReadonlyMap<string, readonly Acl[]>[] {
    const { resourceType, resourceName } = resource
    const prefixes = Array.from(this.#prefixLengths, (length) => resourceName.slice(0, length))
    return [
      resource,
      { resourceType, patternType: 'LITERAL', resourceName: '*' },
      ...prefixes.map((prefix) => ({ resourceType, patternType: 'PREFIXED', resourceName: prefix })),
    ].flatMap((pattern) => this.#patterns.get(resourceKey(pattern)) ?? [])
  }
}
