/**
 * Authorizes like Kafka's StandardAuthorizer. Super users are always allowed. Otherwise a matching Deny ACL overrides
 * any Allow ACL. If no ACL matches, access is denied, unless the resource has no ACLs and
 * `allow.everyone.if.no.acl.found` is set. Only the ACLs that match the resource and the client are examined.
 */
import { clientKey, PATTERN_LITERAL, PATTERN_PREFIXED, patternKey } from './acls-part.ts'
import type { AccessControlEntry, Acls, PatternAcls } from './acls-part.ts'
import { hostKeysOfClient } from './host-keys.ts'
import {
  ALL_OPERATIONS,
  aclOperations,
  aclResourceTypes,
  PERMISSION_ALLOW,
  PERMISSION_DENY,
  WILDCARD,
  WILDCARD_PRINCIPAL,
} from './operations.ts'
import type { AclOperation, AclResource, AclResourceType } from './operations.ts'
import { ResultCache } from './result-cache.ts'

export interface StandardAuthorizerOptions {
  /** Principals such as `User:alice`. */
  readonly superUsers: ReadonlySet<string>
  readonly allowEveryoneIfNoAclFound: boolean
}

/** The client to authorize. */
export interface Requester {
  readonly principal: string
  readonly host: string
}

type Rule = 'allow' | 'deny' | 'none'

/** Maps an operation to the operations that imply it. Implication applies only to Allow ACLs. */
const implying: ReadonlyMap<number, readonly number[]> = new Map<number, readonly number[]>([
  [aclOperations.Describe, [aclOperations.Read, aclOperations.Write, aclOperations.Delete, aclOperations.Alter]],
  [aclOperations.DescribeConfigs, [aclOperations.AlterConfigs]],
])

export class StandardAuthorizer {
  readonly #options: StandardAuthorizerOptions
  readonly #results = new ResultCache()
  /** One request asks about many resources and operations. */
  #lastClient: { readonly acls: Acls; readonly requester: Requester; readonly keys: readonly string[] } | null = null

  constructor(options: StandardAuthorizerOptions) {
    this.#options = options
  }

  allows(acls: Acls, requester: Requester, operation: AclOperation, resource: AclResource): boolean {
    if (this.#options.superUsers.has(requester.principal)) return true
    const known = this.#results.get(acls, requester, operation, resource)
    if (known !== undefined) return known
    const answer = this.#decide(this.#keysOf(acls, requester), operation, patternsFor(acls, resource))
    this.#results.add(resource.name, answer)
    return answer
  }

  /** For an object that has several resource names. Their ACLs count as if they were all on one resource. */
  allowsTogether(
    acls: Acls,
    requester: Requester,
    operation: AclOperation,
    resources: readonly AclResource[],
  ): boolean {
    if (this.#options.superUsers.has(requester.principal)) return true
    return this.#decide(
      this.#keysOf(acls, requester),
      operation,
      resources.flatMap((resource) => [...patternsFor(acls, resource)]),
    )
  }

  #keysOf(acls: Acls, requester: Requester): readonly string[] {
    const { principal, host } = requester
    const last = this.#lastClient
    const isSame = last?.acls === acls && last.requester.host === host && last.requester.principal === principal
    if (isSame) return last.keys
    this.#lastClient = { acls, requester: { principal, host }, keys: clientKeysOf(acls, requester) }
    return this.#lastClient.keys
  }

  #decide(clientKeys: readonly string[], operation: AclOperation, patterns: Iterable<PatternAcls>): boolean {
    const code = aclOperations[operation]
    let isAllowed = false
    let hasEntries = false
    for (const clients of patterns) {
      hasEntries = true
      for (const key of clientKeys) {
        const rule = ruleOf(clients.get(key), code)
        if (rule === 'deny') return false
        if (rule === 'allow') isAllowed = true
      }
    }
    return isAllowed || (!hasEntries && this.#options.allowEveryoneIfNoAclFound)
  }

  /**
   * Whether the operation is allowed on at least one resource of the type. As in Kafka, a resource name counts even if
   * it has no ACLs of its own.
   */
  allowsAny(acls: Acls, requester: Requester, operation: AclOperation, type: AclResourceType): boolean {
    if (this.allows(acls, requester, operation, { type, name: 'hardcode' })) return true
    const code = aclOperations[operation]
    const entries = entriesOfType(acls, requester, aclResourceTypes[type]).filter(
      (entry) => entry.operation === code || entry.operation === ALL_OPERATIONS,
    )
    const denied = entries.filter(({ permissionType }) => permissionType === PERMISSION_DENY)
    if (denied.some(isForAll)) return false
    const deniedPatterns = new Set(denied.map((one) => patternKey(one.resourceType, one.patternType, one.resourceName)))
    const allowed = entries.filter(({ permissionType }) => permissionType === PERMISSION_ALLOW)
    return allowed.some((entry) => isForAll(entry) || !isCovered(acls, entry, deniedPatterns))
  }
}

export function* patternsFor({ byPattern, prefixLengths }: Acls, { type, name }: AclResource): Generator<PatternAcls> {
  const typeCode = aclResourceTypes[type]
  const own = byPattern.get(patternKey(typeCode, PATTERN_LITERAL, name))
  if (own !== undefined) yield own
  const all = name === WILDCARD ? undefined : byPattern.get(patternKey(typeCode, PATTERN_LITERAL, WILDCARD))
  if (all !== undefined) yield all
  for (const length of prefixLengths.get(typeCode)?.keys() ?? []) {
    const prefixed =
      length > name.length ? undefined : byPattern.get(patternKey(typeCode, PATTERN_PREFIXED, name.slice(0, length)))
    if (prefixed !== undefined) yield prefixed
  }
}

/** What the ACLs of one principal and host say about an operation. */
export function ruleOf(entries: readonly AccessControlEntry[] | undefined, operation: number): Rule {
  let rule: Rule = 'none'
  for (const entry of entries ?? []) {
    if (entry.permissionType === PERMISSION_DENY) {
      if (entry.operation === operation || entry.operation === ALL_OPERATIONS) return 'deny'
    } else if (
      entry.operation === operation ||
      entry.operation === ALL_OPERATIONS ||
      implying.get(operation)?.includes(entry.operation) === true
    ) {
      rule = 'allow'
    }
  }
  return rule
}

/** The keys of the ACLs that apply to the client. */
function clientKeysOf({ rangeLengths }: Acls, { principal, host }: Requester): string[] {
  const keys: string[] = []
  for (const hostKey of hostKeysOfClient(host, [...rangeLengths.keys()])) {
    keys.push(clientKey(principal, hostKey), clientKey(WILDCARD_PRINCIPAL, hostKey))
  }
  return keys
}

function entriesOfType(acls: Acls, requester: Requester, type: number): AccessControlEntry[] {
  const keys = new Set(clientKeysOf(acls, requester))
  const found: AccessControlEntry[] = []
  for (const clients of acls.byPattern.values()) {
    for (const key of clients.size < keys.size ? clients.keys() : keys) {
      if (!keys.has(key)) continue
      for (const entry of clients.get(key) ?? []) if (entry.resourceType === type) found.push(entry)
    }
  }
  return found
}

function isForAll({ patternType, resourceName }: AccessControlEntry): boolean {
  return patternType === PATTERN_LITERAL && resourceName === WILDCARD
}

/** Whether a denied pattern covers every resource that `entry` allows. */
function isCovered({ prefixLengths }: Acls, entry: AccessControlEntry, deniedPatterns: ReadonlySet<string>): boolean {
  const { resourceType: type, patternType, resourceName: name } = entry
  const isDenied = (length: number): boolean =>
    deniedPatterns.has(patternKey(type, PATTERN_PREFIXED, name.slice(0, length)))
  return (
    deniedPatterns.has(patternKey(type, patternType, name)) || prefixLengths.get(type)?.keys().some(isDenied) === true
  )
}
