/** Starts, settles and reverts the reassignments of a placement operation. Other reassignments are never touched. */
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, PlacementOperation, PlacementStep } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import type { LocatedPartition } from '../partition-index.ts'
import { isReassigning, reassign } from '../partitions/alter-reassignments.ts'
import { electionRecords } from '../partitions/partition-changes.ts'
import { moveKey, moveRecord, operationRecord } from '../placement-part.ts'
import type { StartedMove } from '../placement-part.ts'
import type { MetadataRecord } from '../records.ts'
import { stateOfMove } from '../started-moves.ts'
import { rebuildRecord } from './lost-replicas.ts'

/** Each partition changes at most once, because a partition with a recorded move cannot start another one. */
export function stepRecords(
  context: DecisionContext,
  operation: PlacementOperation,
  step: PlacementStep,
): MetadataRecord[] {
  const aborted = new Set(step.abort.map(({ topicId, partition }) => moveKey(topicId, partition)))
  const { records, counted } = endMoves(context, operation, (move) =>
    aborted.has(moveKey(move.topicId, move.partition)),
  )
  const movesDone = counted.movesDone + step.diskMovesDone
  const bytesDone = counted.bytesDone + step.diskBytesDone
  return [
    ...records,
    ...step.start.flatMap((move) => startMove(context, move)),
    ...(movesDone === operation.movesDone ? [] : [operationRecord({ ...operation, movesDone, bytesDone })]),
  ]
}

/** Reverts the moves in flight. Completed moves stay, and a rebuild continues as ordinary replication. */
export function cancellationRecords(
  context: DecisionContext,
  operation: PlacementOperation,
  nowMs: number,
): MetadataRecord[] {
  const { records, counted } = endMoves(context, operation, () => true)
  return [...records, operationRecord({ ...counted, state: 'cancelled', endedAtMs: nowMs })]
}

function endMoves(
  context: DecisionContext,
  operation: PlacementOperation,
  isAborted: (move: StartedMove) => boolean,
): { readonly records: MetadataRecord[]; readonly counted: PlacementOperation } {
  const records: MetadataRecord[] = []
  let { movesDone, bytesDone } = operation
  for (const move of context.image.placement.moves.values()) {
    const state = stateOfMove(context.image, move)
    if (state === 'copying' && !isAborted(move)) continue
    // If only new replicas are in sync, the revert is refused, and the reassignment continues as an ordinary one.
    if (state === 'copying' && move.rebuiltOn === undefined)
      records.push(...reassign(context, locate(context, move)!, null, 'any').records)
    if (state === 'done') {
      records.push(...electionRecords(context, [locate(context, move)!], 'preferred'))
      movesDone++
      bytesDone += move.bytes
    }
    records.push(moveRecord(move, true))
  }
  return { records, counted: { ...operation, movesDone, bytesDone } }
}

function startMove(context: DecisionContext, move: PlacementStep['start'][number]): MetadataRecord[] {
  const located = locate(context, move)
  if (located === null || context.image.placement.moves.has(moveKey(move.topicId, move.partition))) return []
  if (isReassigning(located.registration) || located.registration.replicas.join() !== move.from.join()) return []
  if (move.rebuild) {
    const record = rebuildRecord(context, located, move.rebuild)
    const rebuiltOn = move.rebuild.broker as NodeId
    return record === null ? [] : [record, moveRecord({ ...move, replicas: move.from, rebuiltOn })]
  }
  const { records, error } = reassign(context, located, move.to, 'any')
  return error.errorCode === ErrorCode.NONE ? [...records, moveRecord({ ...move, replicas: move.to })] : []
}

function locate(
  { image }: DecisionContext,
  { topicId, partition }: Pick<StartedMove, 'topicId' | 'partition'>,
): LocatedPartition | null {
  const topic = image.topics.byId.get(topicId)
  const registration = topic?.partitions[partition]
  return topic === undefined || registration === undefined ? null : { topic, registration }
}
