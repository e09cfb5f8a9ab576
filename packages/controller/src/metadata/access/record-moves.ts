/**
 * The rule for the features in which brokers move records with their own permissions: a move may give records an
 * additional reader only if the principal that requested it may read them.
 */
import { hostKey } from '../acls/host-keys.ts'
import { CLUSTER_RESOURCE, WILDCARD, WILDCARD_PRINCIPAL } from '../acls/operations.ts'
import type { Permissions } from './permissions.ts'
import { rulesAllow } from './topic-rules.ts'
import type { TopicRule } from './topic-rules.ts'

/** `mover` is null if the principal that requested the move is unknown. */
export function mayMoveRecords(
  from: readonly TopicRule[],
  to: readonly TopicRule[],
  mover: Permissions | null,
): boolean {
  return addsNoReader(from, to) || (mover !== null && mayAddReaders(from, mover))
}

/** A name that has lost a reader can have a new owner, who gets Read only after the restore. */
export function mayRestoreRecords(from: readonly TopicRule[], to: readonly TopicRule[], mover: Permissions): boolean {
  return (addsNoReader(from, to) && readersOf(from).every(coverageOf(to))) || mayAddReaders(from, mover)
}

function mayAddReaders(from: readonly TopicRule[], mover: Permissions): boolean {
  // A principal with Alter on the cluster can grant itself Read. It comes last, because a failed check is audited.
  return rulesAllow(from, mover.requester) || mover.may('Alter', CLUSTER_RESOURCE)
}

function readersOf(rules: readonly TopicRule[]): TopicRule[] {
  return rules.filter(({ isDenied }) => !isDenied)
}

/** Errs on the safe side: it does not compare address ranges, and requires every DENY of `from` in `to`. */
function addsNoReader(from: readonly TopicRule[], to: readonly TopicRule[]): boolean {
  const [isInSource, isInTarget] = [coverageOf(from), coverageOf(to)]
  const readers = readersOf(to)
  // The readers of such a target are still to come, so the source must be known to have none either.
  if (readers.length === 0) return from.length > 0 && readersOf(from).length === 0
  return readers.every(isInSource) && from.filter(({ isDenied }) => isDenied).every(isInTarget)
}

/** Returns a test of whether the rules contain a given rule, or the same rule with wildcards. */
function coverageOf(rules: readonly TopicRule[]): (rule: TopicRule) => boolean {
  const keyOf = (rule: TopicRule): string => JSON.stringify([rule.principal, hostKey(rule.host), rule.isDenied])
  const keys = new Set(rules.map(keyOf))
  return ({ isDenied, ...rule }) =>
    [rule.principal, WILDCARD_PRINCIPAL].some((principal) =>
      [rule.host, WILDCARD].some((host) => keys.has(keyOf({ principal, host, isDenied }))),
    )
}
