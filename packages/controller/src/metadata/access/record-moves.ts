/**
 * The rule for the features in which brokers move records with their own permissions: a move may give records an
 * additional reader only if the principal that requested it may read them.
 */
import { isAddressRange, networkOf } from '@kavka/kernel'
import type { Acls } from '../acls/acls-part.ts'
import { hostKey, hostKeysOfClient } from '../acls/host-keys.ts'
import {
  aclOperations,
  ALL_OPERATIONS,
  CLUSTER_RESOURCE,
  PERMISSION_DENY,
  WILDCARD,
  WILDCARD_PRINCIPAL,
} from '../acls/operations.ts'
import { patternsFor } from '../acls/standard-authorizer.ts'
import type { Requester } from '../acls/standard-authorizer.ts'
import { topicOf } from './api-access.ts'
import type { AccessConfig, Permissions } from './permissions.ts'

/** An ACL that allows or denies Read on a topic. */
export interface ReadRule {
  readonly principal: string
  readonly host: string
  readonly isDenied: boolean
}

const EVERYONE: readonly ReadRule[] = [{ principal: WILDCARD_PRINCIPAL, host: WILDCARD, isDenied: false }]
const NOBODY: readonly ReadRule[] = [{ principal: WILDCARD_PRINCIPAL, host: WILDCARD, isDenied: true }]

/**
 * Returns the rules that decide which principals, besides the super users, may read the topic. There is at least one,
 * because an empty list in the trash means that the readers are unknown.
 */
export function readRulesOf(acls: Acls, topic: string, config: AccessConfig): Iterable<ReadRule> {
  if (config.authorizerClassName === '') return EVERYONE
  const patterns = [...patternsFor(acls, topicOf(topic))]
  if (patterns.length === 0 && config.allowEveryoneIfNoAclFound) return EVERYONE
  const rules = patterns
    .values()
    .flatMap((clients) => clients.values())
    .flatMap((entries) => entries)
    .filter(({ operation }) => operation === aclOperations.Read || operation === ALL_OPERATIONS)
    .filter(({ principal }) => !config.superUsers.includes(principal))
    .map(({ principal, host, permissionType }) => ({ principal, host, isDenied: permissionType === PERMISSION_DENY }))
  const first = rules.next()
  return first.done ? NOBODY : [[first.value], rules].values().flatMap((part) => part)
}

/** `mover` is null if the principal that requested the move is unknown. */
export function mayMoveRecords(from: readonly ReadRule[], to: readonly ReadRule[], mover: Permissions | null): boolean {
  return addsNoReader(from, to) || (mover !== null && mayAddReaders(from, mover))
}

/** A name that has lost a reader can have a new owner, who gets Read only after the restore. */
export function mayRestoreRecords(from: readonly ReadRule[], to: readonly ReadRule[], mover: Permissions): boolean {
  return (addsNoReader(from, to) && readersOf(from).every(coverageOf(to))) || mayAddReaders(from, mover)
}

function mayAddReaders(from: readonly ReadRule[], mover: Permissions): boolean {
  // A principal with Alter on the cluster can grant itself Read. It comes last, because a failed check is audited.
  return allowsRead(from, mover.requester) || mover.may('Alter', CLUSTER_RESOURCE)
}

function readersOf(rules: readonly ReadRule[]): ReadRule[] {
  return rules.filter(({ isDenied }) => !isDenied)
}

function allowsRead(rules: readonly ReadRule[], { principal, legacyPrincipal, host }: Requester): boolean {
  const own = rules.filter((rule) => [principal, legacyPrincipal, WILDCARD_PRINCIPAL].includes(rule.principal))
  const prefixLengths = own.flatMap((rule) =>
    isAddressRange(rule.host) ? (networkOf(rule.host)?.prefixLength ?? []) : [],
  )
  const hostKeys = hostKeysOfClient(host, prefixLengths)
  const matching = own.filter((rule) => hostKeys.includes(hostKey(rule.host)))
  return matching.length > 0 && !matching.some(({ isDenied }) => isDenied)
}

/** Errs on the safe side: it does not compare address ranges, and requires every DENY of `from` in `to`. */
function addsNoReader(from: readonly ReadRule[], to: readonly ReadRule[]): boolean {
  const [isInSource, isInTarget] = [coverageOf(from), coverageOf(to)]
  const readers = readersOf(to)
  // The readers of such a target are still to come, so the source must be known to have none either.
  if (readers.length === 0) return from.length > 0 && readersOf(from).length === 0
  return readers.every(isInSource) && from.filter(({ isDenied }) => isDenied).every(isInTarget)
}

/** Returns a test of whether the rules contain a given rule, or the same rule with wildcards. */
function coverageOf(rules: readonly ReadRule[]): (rule: ReadRule) => boolean {
  const keyOf = (rule: ReadRule): string => JSON.stringify([rule.principal, hostKey(rule.host), rule.isDenied])
  const keys = new Set(rules.map(keyOf))
  return ({ isDenied, ...rule }) =>
    [rule.principal, WILDCARD_PRINCIPAL].some((principal) =>
      [rule.host, WILDCARD].some((host) => keys.has(keyOf({ principal, host, isDenied }))),
    )
}
