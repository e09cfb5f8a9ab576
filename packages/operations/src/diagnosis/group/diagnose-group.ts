/** Turns the evidence about a group into the verdict that the console, `kavka group` and the alerts share. */
import { formatDuration } from '@kavka/kernel'
import type { LagDiagnosis } from '@kavka/protocol'
import { assess, diagnosis, named, observations } from './assessment.ts'
import type { AssessedGroup, AssessedPartition, Rule } from './assessment.ts'
import { blockedDeadLetters } from './blocked-dead-letters.ts'
import {
  awaitingRedrive,
  failingCommits,
  noMembers,
  notSubscribed,
  offsetOutOfRange,
  openTransaction,
  quota,
  unavailablePartition,
} from './blocker-rules.ts'
import {
  isCatchingUp,
  rebalanceLoop,
  repeatedRebalances,
  slowConsumers,
  stuckBeforeFirstCommit,
  stuckPartition,
} from './consumer-rules.ts'
import { failingRecords } from './failing-records.ts'
import type { GroupEvidence } from './lag-history.ts'
import { readerAtEnd } from './measurement.ts'

/** Returns the first cause that the evidence shows, or null if the group keeps up or is catching up. */
export function diagnoseGroup(
  evidence: GroupEvidence,
  transactionalIdOf: AssessedGroup['transactionalIdOf'],
): LagDiagnosis | null {
  const group = assess(evidence, transactionalIdOf)
  for (const rule of RULES) {
    const found = rule(group)
    if (found !== null) return found
  }
  return null
}

const unknownCause: Rule = (group) => {
  const { behind, nowMs } = group
  if (behind.length === 0 || isCatchingUp(group)) return null
  const worst = behind[0]!
  const rebalances = repeatedRebalances(group)
  const sinceMs = rebalances.at(-1)?.startedAtMs
  return diagnosis('unknown', behind, {
    summary: `The committed offset of ${named(behind)} is ${formatDuration(worst.behindMs)} behind. The cause is not known.`,
    advice: possibleCauses(worst, group),
    evidence: [
      ...observations(worst, group),
      ...(sinceMs === undefined
        ? []
        : [`The group rebalanced ${rebalances.length} times in the last ${formatDuration(nowMs - sinceMs)}.`]),
    ],
  })
}

const unknownLag: Rule = ({ partitions }) => {
  const unreported = partitions.filter(({ position, hasLeader }) => position === null && hasLeader)
  if (unreported.length === 0) return null
  return diagnosis('unknown', unreported, {
    summary: `The lag of ${named(unreported)} is not known.`,
    advice: 'Measure again. If this lasts, run `kavka cluster health`.',
    evidence: ["The partition's leader did not report its end offset in time."],
  })
}

function possibleCauses(partition: AssessedPartition, { memberCount }: AssessedGroup): string {
  if (partition.isAdvancing)
    return 'The consumers make progress. They may be at their limit, delay records on purpose, or have just started. Watch the trend.'
  if (memberCount === 0)
    return 'The group has no members, but clients fetch its topics. Consumers that assign partitions themselves are not members, so check whether they run.'
  if (partition.position?.inFlight != null)
    return 'The records may be delayed or take long to process, or the members may not poll. Check the members.'
  if (partition.progress.mayBePaused)
    return 'The member may have paused the partition, or it is busy or blocked. Check the assigned member.'
  if (readerAtEnd(partition) !== undefined)
    return 'The member may commit rarely or never, or it has buffered records that it has not processed. Check the assigned member.'
  return 'Further measurements can show the cause: keep the console open, or use `kavka group describe --watch`.'
}

const RULES: readonly Rule[] = [
  blockedDeadLetters,
  awaitingRedrive,
  noMembers,
  unavailablePartition,
  failingCommits,
  openTransaction,
  failingRecords,
  quota,
  rebalanceLoop,
  stuckPartition,
  stuckBeforeFirstCommit,
  offsetOutOfRange,
  slowConsumers,
  unknownCause,
  notSubscribed,
  unknownLag,
]
