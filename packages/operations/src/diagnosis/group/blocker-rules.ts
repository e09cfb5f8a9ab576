/** The causes of lag that the brokers observe directly. */
import { formatDuration } from '@kavka/kernel'
import { GROUP_METADATA_TOPIC, redriveGroupOf, topicPartitionName } from '@kavka/protocol'
import { counted } from '../wording.ts'
import { behindMsOf, diagnosis, named, observations, UNKNOWN_INTERVAL_MS } from './assessment.ts'
import type { AssessedGroup, Rule } from './assessment.ts'
import type { ObservedPartition } from './lag-history.ts'
import { rebalanceLoop } from './consumer-rules.ts'
import { isBlockedByTransaction } from './measurement.ts'
import { BEHIND_MS, toleranceMsOf } from './partition-progress.ts'

/** Consumers that assign partitions themselves count as stopped after this time without a commit. */
const MANUAL_COMMIT_AGE_MS_MAX = 60 * 60_000
const HEALTH_ADVICE = 'Run `kavka cluster health` for the cause.'

export const awaitingRedrive: Rule = ({ id, lagging, memberCount }) => {
  const queues = lagging.filter(({ topic }) => redriveGroupOf(topic) === id)
  if (queues.length === 0 || memberCount > 0) return null
  const { topic } = queues[0]!
  const records = queues.reduce((sum, { lag }) => sum + lag, 0)
  return diagnosis('awaiting-redrive', queues, {
    summary: `${counted(records, 'dead-letter record')} of ${topic} ${records === 1 ? 'has' : 'have'} not been redriven.`,
    advice: `Run \`kavka queue redrive ${topic}\` when the jobs can succeed. Keep this group: without its offsets, the next redrive sends all records again.`,
    evidence: [`\`kavka queue redrive\` stores its progress in the group ${id}.`],
  })
}

/** Consumers that assign partitions themselves are not members. Only their commits and fetches reveal them. */
function mayHaveManualConsumers({ partitions, rebalances, nowMs }: AssessedGroup): boolean {
  const emptySinceMs = rebalances[0]?.startedAtMs ?? -Infinity
  const commits = partitions.filter(({ commitMs }) => commitMs !== null && commitMs > emptySinceMs)
  // A single move can be an offset reset.
  const keepsCommitting = commits.some(
    ({ progress: { moves, advancedMs, rhythm } }) => moves > 1 && nowMs - advancedMs < toleranceMsOf(rhythm.mostMs),
  )
  const isRead = partitions.some(({ readers }) => readers.length > 0)
  return keepsCommitting || (isRead && commits.some(({ commitMs }) => nowMs - commitMs! < MANUAL_COMMIT_AGE_MS_MAX))
}

export const noMembers: Rule = (group) => {
  const { memberCount, lagging, partitions, nowMs } = group
  if (memberCount > 0 || lagging.length === 0 || mayHaveManualConsumers(group)) return null
  // Members that keep leaving and joining are absent for a part of each round.
  if (rebalanceLoop(group) !== null) return null
  const commitMs = partitions.reduce((latest, one) => Math.max(latest, one.commitMs ?? -Infinity), -Infinity)
  return diagnosis('no-members', lagging, {
    summary: `The group has no members${commitMs === -Infinity ? '' : `, and its last commit was ${formatDuration(Math.max(0, nowMs - commitMs))} ago`}.`,
    advice: 'Start the consumers if they should be running. For a scheduled job, this is normal between runs.',
    evidence: observations(lagging[0]!, group),
  })
}

export const unavailablePartition: Rule = ({ partitions, behind }) => {
  const offline = partitions.filter(({ hasLeader, isSubscribed }) => !hasLeader && isSubscribed)
  if (offline.length > 0)
    return diagnosis('partition-unavailable', offline, {
      summary: `The group cannot read ${named(offline)}, which is offline.`,
      advice: HEALTH_ADVICE,
      evidence: [`${topicPartitionName(offline[0]!)} has no leader.`],
    })
  const corrupt = behind.filter(
    ({ position, offset, isAdvancing }) => !isAdvancing && (position?.corruptOffset ?? -1) >= offset,
  )
  if (corrupt.length === 0) return null
  return diagnosis('partition-unavailable', corrupt, {
    summary: `The group cannot read past offset ${corrupt[0]!.position!.corruptOffset} of ${named(corrupt)}, where the log is corrupt.`,
    advice: HEALTH_ADVICE,
    evidence: ['The leader has found corruption and has not repaired it yet.'],
  })
}

export const failingCommits: Rule = ({ acceptsCommits, behind }) => {
  if (acceptsCommits || behind.length === 0) return null
  return diagnosis('commits-failing', behind, {
    summary: 'The coordinator cannot store commits, so the committed offsets do not advance.',
    advice: HEALTH_ADVICE,
    evidence: [`The group's partition of ${GROUP_METADATA_TOPIC} is under min ISR.`],
  })
}

export function isWaitingForTransaction(partition: ObservedPartition, nowMs: number): boolean {
  return isBlockedByTransaction(partition) && behindMsOf(partition, nowMs) >= BEHIND_MS
}

export const openTransaction: Rule = (group) => {
  const blocked = group.lagging.filter((one) => isWaitingForTransaction(one, group.nowMs))
  if (blocked.length === 0) return null
  const { lastStableOffset, transactionProducerId: producerId = null } = blocked[0]!.position!
  const transactionalId = producerId === null ? null : group.transactionalIdOf(producerId)
  const producer = producerId === null ? '' : ` of producer ID ${producerId}`
  const owner = transactionalId === null ? producer : ` of transactional ID ${transactionalId}`
  const found = diagnosis('open-transaction', blocked, {
    summary: `An open transaction${owner} holds the last stable offset (LSO) of ${named(blocked)} at ${lastStableOffset}; read_committed consumers cannot read past it.`,
    advice:
      transactionalId === null
        ? 'Wait until the transaction ends. `kavka txn list --open` lists open transactions, and `kafka-transactions find-hanging` lists hanging ones.'
        : 'Wait until the producer ends the transaction or transaction.timeout.ms expires. `kavka txn terminate` aborts it now and fences the producer.',
    evidence: ['The group has consumed every committed record before the LSO.'],
  })
  return { ...found, transactionalId }
}

export const quota: Rule = (group) => {
  const throttled = group.behind.filter(({ progress }) => progress.throttle !== null)
  if (throttled.length === 0) return null
  return diagnosis('quota', throttled, {
    summary: `Client ${throttled[0]!.progress.throttle!.clientId} is throttled because it exceeds its quota.`,
    advice: 'Raise consumer_byte_rate or request_percentage for its user or client ID.',
    evidence: observations(throttled[0]!, group),
  })
}

/** A consumer resets such an offset by itself, and then commits a valid one. This rule waits for that commit. */
export const offsetOutOfRange: Rule = ({ partitions, nowMs }) => {
  const overdue = partitions.filter(({ isCommitted, isSubscribed, commitMs, progress }) => {
    const waitMs = Math.max(UNKNOWN_INTERVAL_MS, toleranceMsOf(progress.rhythm.mostMs))
    return isCommitted && isSubscribed && commitMs !== null && nowMs - progress.advancedMs > waitMs
  })
  const beyond = overdue.filter(({ offset, position }) => offset > (position?.highWatermark ?? Infinity))
  if (beyond.length > 0)
    return diagnosis('offset-out-of-range', beyond, {
      summary: `The committed offset of ${named(beyond)} is ${beyond[0]!.offset}, which is beyond the end of the partition.`,
      advice:
        'A consumer that starts there follows auto.offset.reset, and so fails, skips records or repeats them. Set a valid offset with `kavka group seek`.',
      evidence: [`The high watermark is ${beyond[0]!.position!.highWatermark}, so the lag is not known.`],
    })
  // On a quiet topic, the offset is old although the next commit is about to come.
  const deleted = overdue.filter(
    ({ offset, position, progress: { waitingSinceMs } }) =>
      offset < (position?.logStartOffset ?? 0) && nowMs - (waitingSinceMs ?? nowMs) > UNKNOWN_INTERVAL_MS,
  )
  if (deleted.length === 0) return null
  const { offset, position } = deleted[0]!
  return diagnosis('offset-out-of-range', deleted, {
    summary: `The committed offset of ${named(deleted)} does not advance, and the ${counted(position!.logStartOffset! - offset, 'offset')} after it have been deleted.`,
    advice:
      'Check whether the assigned member still consumes. If it does not, it misses records: raise retention.ms until it does.',
    evidence: [`The committed offset is ${offset}, and the log start offset is ${position!.logStartOffset}.`],
  })
}

export const notSubscribed: Rule = ({ partitions }) => {
  const left = partitions.filter(({ isSubscribed, lag }) => !isSubscribed && lag > 0)
  if (left.length === 0) return null
  return diagnosis('not-subscribed', left, {
    summary: `The group has a committed offset for ${named(left)}, but no member subscribes to that topic.`,
    advice:
      'Subscribe to the topic if the group should consume it. Otherwise this lag is harmless, and the offsets expire after offsets.retention.minutes.',
    evidence: [`The subscriptions of the members do not include ${left[0]!.topic}.`],
  })
}
