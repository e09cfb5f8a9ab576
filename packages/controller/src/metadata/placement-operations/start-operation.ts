/** Starts a placement operation. One operation runs at a time, and repeating a request joins the running one. */
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, PlacementIntent, PlacementOperation } from '@kavka/protocol'
import type { IndexedImage } from '../partition-index.ts'
import { isActive } from '../partitions/partition-changes.ts'
import { modeOf, modeRecord, operationRecord, runningOperation } from '../placement-part.ts'
import { chosenFactorRecords } from '../replication-defaults/wanted-replicas.ts'
import { accepted, rejected } from './outcome.ts'
import type { Outcome, PlacementContext } from './outcome.ts'

export function startOperation(
  { image, settings, nowMs }: PlacementContext,
  intent: PlacementIntent,
  { throttleBytesPerSecond, isAutomatic }: Pick<PlacementOperation, 'throttleBytesPerSecond' | 'isAutomatic'>,
): Outcome {
  const problem = problemOfIntent(image, intent)
  if (problem !== null) return rejected(problem)
  const running = runningOperation(image)
  // An automatic operation gives way to a user's. The new operation inherits its moves in flight.
  const continued = running !== null && (isAutomatic || !running.isAutomatic) ? running : null
  if (continued !== null && (isAutomatic || !isSameKind(continued, intent)))
    return rejected(conflictWith(continued), ErrorCode.REASSIGNMENT_IN_PROGRESS)
  const brokers = [...new Set([...(continued?.brokers ?? []), ...intent.brokers])].toSorted((a, b) => a - b)
  const operation: PlacementOperation = {
    ...intent,
    id: image.offset + 1,
    state: 'running',
    isAutomatic,
    brokersDownAtStart: [...image.brokers.keys()].filter((id) => !isActive(image, id)),
    startedAtMs: nowMs,
    endedAtMs: -1,
    movesDone: 0,
    bytesDone: 0,
    ...continued,
    brokers,
    mayLoseRacks: intent.mayLoseRacks || continued?.mayLoseRacks === true,
    keepsController: intent.keepsController || continued?.keepsController === true,
    throttleBytesPerSecond: throttleBytesPerSecond || (continued?.throttleBytesPerSecond ?? 0),
  }
  const cordoned = intent.type === 'decommission' ? brokers.filter((id) => modeOf(image, id) !== 'decommissioning') : []
  const named = intent.type === 'replication-factor' && !isAutomatic ? (intent.topics ?? []) : []
  const chosen = named.flatMap((name) =>
    chosenFactorRecords({ image, settings }, image.topics.byName.get(name)!, intent.replicationFactor),
  )
  return accepted(
    [...cordoned.map((id) => modeRecord(id, 'decommissioning')), ...chosen, operationRecord(operation)],
    operation.id,
  )
}

/** Returns why the intent is invalid in this cluster, or null. */
export function problemOfIntent(image: IndexedImage, { type, brokers, topics }: PlacementIntent): string | null {
  const unknownTopic = topics?.find((name) => !image.topics.byName.has(name))
  if (unknownTopic !== undefined) return `Topic ${unknownTopic} does not exist.`
  // A broker that was unregistered too early still has replicas assigned.
  const unknown = brokers.find((id) => !image.brokers.has(id as NodeId) && !image.index.byReplica.has(id as NodeId))
  if (unknown !== undefined)
    return image.controllers.has(unknown as NodeId)
      ? `Node ${unknown} is a controller and not a registered broker. To remove a controller, run \`kavka quorum remove ${unknown}\`.`
      : `Broker ${unknown} is not registered and has no replicas.`
  if (type !== 'decommission') return null
  if (brokers.length === 0) return 'A decommission needs at least one broker.'
  const stays = (id: NodeId): boolean => !brokers.includes(id) && modeOf(image, id) !== 'decommissioning'
  return image.brokers.keys().some(stays) ? null : 'The last broker of a cluster cannot be decommissioned.'
}

export function isSameKind(running: PlacementIntent, asked: PlacementIntent): boolean {
  const keyOf = ({ type, replicationFactor, topics }: PlacementIntent): string =>
    JSON.stringify([type, replicationFactor, topics?.toSorted()])
  return keyOf(running) === keyOf(asked)
}

export function conflictWith({ type }: PlacementOperation): string {
  return `Another operation (${type}) is running. Wait for it with \`kavka cluster rebalance --status --wait\`, or cancel it with \`kavka cluster rebalance --cancel\`.`
}
