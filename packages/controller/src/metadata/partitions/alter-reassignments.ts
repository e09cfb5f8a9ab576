/**
 * AlterPartitionReassignments (45) v0–1 (KIP-455). Starts or cancels reassignments. The new replicas are added to the
 * existing replicas. Once all new replicas are in the ISR, the unwanted replicas are removed (`election.ts`). A new
 * reassignment replaces a reassignment in progress. The new reassignment starts from the original replicas. Previously
 * added replicas that are no longer needed are dropped immediately, unless they have all committed records.
 */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsRequestReassignablePartition,
  AlterPartitionReassignmentsResponse,
  Encodable,
  NodeId,
} from '@kavka/protocol'
import type { ApiError, Decision, DecisionContext, PartOutcome } from '../decision.ts'
import { apiError, decidedInParts, failedPart } from '../decision.ts'
import { directoriesFor } from '../directories.ts'
import type { PartitionRegistration } from '../image.ts'
import type { LocatedPartition } from '../partition-index.ts'
import type { MetadataRecord } from '../records.ts'
import { allowsUncleanElection } from '../effective-configs.ts'
import { chosenFactorRecords } from '../replication-defaults/wanted-replicas.ts'
import { targetReplicas } from '../started-moves.ts'
import { problemOfReplicas } from './replica-assignment.ts'
import type { Assignment } from './election.ts'
import { decidePartition } from './election.ts'
import { partitionDecision } from './partition-changes.ts'

type Wanted = AlterPartitionReassignmentsRequestReassignablePartition

export function decideAlterReassignments(
  context: DecisionContext,
  { topics, allowReplicationFactorChange }: AlterPartitionReassignmentsRequest,
): Decision<Encodable<AlterPartitionReassignmentsResponse>> {
  const records: MetadataRecord[] = []
  const altered = new Set<string>()
  const responses = topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((wanted) => {
      const { records: own, error } = alterOne(name, wanted)
      records.push(...own)
      return { partitionIndex: wanted.partitionIndex, ...error }
    }),
  }))
  return decidedInParts(records, {
    allowReplicationFactorChange,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    responses,
  })

  function alterOne(name: string, wanted: Wanted): PartOutcome {
    const topic = context.image.topics.byName.get(name)
    if (topic === undefined) return failedPart(unknown(`Unable to find a topic named ${name}.`))
    const registration = topic.partitions[wanted.partitionIndex]
    if (registration === undefined)
      return failedPart(unknown(`Unable to find partition ${name}:${wanted.partitionIndex}.`))
    const key = `${topic.id}:${registration.partition}`
    if (altered.has(key))
      return failedPart(apiError(ErrorCode.INVALID_REQUEST, 'The partition is in the request twice.'))
    altered.add(key)
    const { replicas } = wanted
    const outcome = reassign(context, { topic, registration }, replicas, allowReplicationFactorChange ? 'any' : 'kept')
    const isLowered =
      outcome.records.length > 0 && replicas !== null && replicas.length < targetReplicas(registration).length
    if (!isLowered) return outcome
    return { ...outcome, records: [...chosenFactorRecords(context, topic, replicas.length), ...outcome.records] }
  }
}

export function isReassigning({ addingReplicas, removingReplicas }: PartitionRegistration): boolean {
  return addingReplicas.length + removingReplicas.length > 0
}

/** Null `replicas` cancels the reassignment. */
export function reassign(
  context: DecisionContext,
  located: LocatedPartition,
  replicas: readonly number[] | null,
  replicationFactor: 'any' | 'kept',
): PartOutcome {
  const { topic, registration } = located
  const assignment =
    replicas === null
      ? cancellationOf(registration)
      : assignmentOf(context, registration, replicas as readonly NodeId[], replicationFactor)
  if (!assignment.ok) return failedPart(assignment.error)
  const holders = holdersOf(registration)
  const losesAll = holders.length > 0 && !holders.some((id) => assignment.value.replicas.includes(id))
  if (losesAll && !allowsUncleanElection(context.image, context.settings, topic.name)) {
    const where = `${topic.name}:${registration.partition}`
    const message = `Unable to revert partition assignment for ${where} because it would require an unclean leader election.`
    return failedPart(apiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message))
  }
  const target = losesAll ? assignment.value : withFilledReplicas(assignment.value, registration)
  const record = decidePartition({
    ...partitionDecision(context, located),
    assignment: target,
    directories: directoriesFor(context.image, target.replicas, registration),
  })
  return { records: record === null ? [] : [record], error: apiError(ErrorCode.NONE) }
}

/**
 * Returns the replicas that have all committed records. This is the ISR, or the ELR if the ISR is empty. If both are
 * empty, the last known ELR is the best guess (KIP-966).
 */
function holdersOf({ isr, elr, lastKnownElr }: PartitionRegistration): readonly NodeId[] {
  if (isr.length > 0) return isr
  return elr.length > 0 ? elr : lastKnownElr
}

/** An added replica that has caught up may be the only intact one by now, so it stays until the completion. */
function withFilledReplicas({ replicas, adding, removing }: Assignment, before: PartitionRegistration): Assignment {
  const complete = [...before.isr, ...before.elr, ...before.lastKnownElr]
  const filled = before.addingReplicas.filter((id) => !replicas.includes(id) && complete.includes(id))
  return { replicas: [...replicas, ...filled], adding: [...adding, ...filled], removing: [...removing, ...filled] }
}

/** Restores the assignment from before the reassignment. */
function cancellationOf(registration: PartitionRegistration): Result<Assignment, ApiError> {
  if (!isReassigning(registration)) {
    return failure(apiError(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, 'No partition reassignment is in progress.'))
  }
  return success({ replicas: originalReplicas(registration), adding: [], removing: [] })
}

function assignmentOf(
  { image }: DecisionContext,
  registration: PartitionRegistration,
  wanted: readonly NodeId[],
  replicationFactor: 'any' | 'kept',
): Result<Assignment, ApiError> {
  const problem = problemOfReplicas(image, wanted, registration.replicas)
  if (problem !== null) return failure(apiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem))
  const { replicas, removingReplicas } = registration
  const factor = replicas.filter((id) => !removingReplicas.includes(id)).length
  if (replicationFactor === 'kept' && wanted.length !== factor) {
    const message = `The replication factor is changed from ${factor} to ${wanted.length}`
    return failure(apiError(ErrorCode.INVALID_REPLICATION_FACTOR, message))
  }
  const original = originalReplicas(registration)
  const removing = original.filter((id) => !wanted.includes(id))
  return success({
    replicas: [...wanted, ...removing],
    adding: wanted.filter((id) => !original.includes(id)),
    removing,
  })
}

function originalReplicas({ replicas, addingReplicas }: PartitionRegistration): readonly NodeId[] {
  return replicas.filter((id) => !addingReplicas.includes(id))
}

function unknown(message: string): ApiError {
  return apiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message)
}
