/** What to do about a failed check. A history shows no cause, so each fix lists what to look at. */

/** Most serious first. Lost records also fail many other checks, whose fixes would then mislead. */
const FIXES = [
  {
    checkers: ['unseen', 'lost-write', 'inconsistent-offsets', 'K-DIRTY-LEADER', 'K-HW'],
    fix: 'Check that topics have replication factor 3, min.insync.replicas=2 and unclean.leader.election.enable=false, and that each node keeps its log.dirs across a restart.',
  },
  {
    checkers: ['K-CLEAN'],
    fix: "Find the first error in the node's log. If the log ends without one, check whether the host ran out of memory.",
  },
  {
    checkers: ['K-OFFSET'],
    fix: 'Check that __consumer_offsets has replication factor 3, min.insync.replicas=2 and unclean.leader.election.enable=false.',
  },
  {
    checkers: ['K-AVAIL', 'realtime-lag'],
    fix: "Check that the cluster has at least three controllers, and that topics have more replicas than min.insync.replicas. Then read the nodes' logs at the time of the pause. A failover can take broker.session.timeout.ms, so --max-pause must allow for that.",
  },
  {
    checkers: ['K-TXN-READ-BLOCK'],
    fix: 'Check that transaction.partition.verification.enable is true, and that __transaction_state has replication factor 3.',
  },
]
const OTHER_FIX = "This may be a bug in the broker. Report it with the seed, history.jsonl and the nodes' logs."

/** Returns the most serious violation and its fix, or null if there is no violation. */
export function mainFailureOf<Violation extends { readonly checker: string }>(
  violations: readonly Violation[],
): { readonly violation: Violation; readonly fix: string } | null {
  for (const { checkers, fix } of FIXES) {
    const [violation] = checkers.flatMap((name) => violations.filter(({ checker }) => checker === name))
    if (violation !== undefined) return { violation, fix }
  }
  return violations[0] === undefined ? null : { violation: violations[0], fix: OTHER_FIX }
}
