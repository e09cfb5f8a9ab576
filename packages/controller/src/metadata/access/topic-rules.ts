/** The effect of the ACLs on one operation on one topic, in a form that can be stored and compared. */
import { isAddressRange, networkOf } from '@kavka/kernel'
import type { Acls } from '../acls/acls-part.ts'
import { hostKey, hostKeysOfClient } from '../acls/host-keys.ts'
import { aclOperations, WILDCARD, WILDCARD_PRINCIPAL } from '../acls/operations.ts'
import type { AclOperation } from '../acls/operations.ts'
import { patternsFor, ruleOf } from '../acls/standard-authorizer.ts'
import type { Requester } from '../acls/standard-authorizer.ts'
import { topicOf } from './api-access.ts'
import type { AccessConfig } from './permissions.ts'

/** Allows or denies the operation. */
export interface TopicRule {
  readonly principal: string
  readonly host: string
  readonly isDenied: boolean
}

const EVERYONE: readonly TopicRule[] = [{ principal: WILDCARD_PRINCIPAL, host: WILDCARD, isDenied: false }]
const DENY_ALL: readonly TopicRule[] = [{ principal: WILDCARD_PRINCIPAL, host: WILDCARD, isDenied: true }]

/**
 * Returns the rules that decide which principals, besides the super users, may perform the operation. There is at least
 * one, because an empty list in the trash means that the rules are unknown.
 */
export function* topicRulesOf(
  acls: Acls,
  operation: AclOperation,
  topic: string,
  config: AccessConfig,
): Iterable<TopicRule> {
  if (config.authorizerClassName === '') return yield* EVERYONE
  const patterns = [...patternsFor(acls, topicOf(topic))]
  if (patterns.length === 0 && config.allowEveryoneIfNoAclFound) return yield* EVERYONE
  let hasRule = false
  for (const clients of patterns) {
    for (const entries of clients.values()) {
      const { principal, host } = entries[0]!
      const rule = config.superUsers.includes(principal) ? 'none' : ruleOf(entries, aclOperations[operation])
      if (rule === 'none') continue
      hasRule = true
      yield { principal, host, isDenied: rule === 'deny' }
    }
  }
  if (!hasRule) yield* DENY_ALL
}

export function rulesAllow(rules: readonly TopicRule[], { principal, host }: Requester): boolean {
  const own = rules.filter((rule) => [principal, WILDCARD_PRINCIPAL].includes(rule.principal))
  const prefixLengths = own.flatMap((rule) =>
    isAddressRange(rule.host) ? (networkOf(rule.host)?.prefixLength ?? []) : [],
  )
  const hostKeys = hostKeysOfClient(host, prefixLengths)
  const matching = own.filter((rule) => hostKeys.includes(hostKey(rule.host)))
  return matching.length > 0 && !matching.some(({ isDenied }) => isDenied)
}
