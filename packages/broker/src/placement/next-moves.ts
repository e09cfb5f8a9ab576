/** Selects the reassignments to start and to abort, from the metadata alone. */
import { isActive, isDirectoryOffline, isReassigning, minInsyncReplicas, moveKey, stateOfMove } from '@kavka/controller'
import type { IndexedImage, PartitionRegistration, StartedMove } from '@kavka/controller'
import type { BrokerConfig } from '@kavka/kernel'
import type { NodeId, PlacementStall } from '@kavka/protocol'
import type { Roles } from './broker-roles.ts'
import type { QueuedMove } from './operation-plan.ts'
import { nameOf } from './survey.ts'

/** Small partitions take time for round trips, not for bytes, so more of them may move at once. */
const SMALL_BYTES = 2 ** 20
const SMALL_WEIGHT = 1 / 8
/** Keeps a step within one entry of the metadata log. */
const IN_FLIGHT_MAX = 500

export interface Copying {
  readonly move: StartedMove
  readonly topic: string
  readonly partition: number
  readonly registration: PartitionRegistration
  readonly receivers: readonly NodeId[]
}

export interface NextMoves {
  readonly start: readonly QueuedMove[]
  readonly abort: readonly StartedMove[]
  /** Set if no move can make progress. */
  readonly stall: PlacementStall | null
}

export function copyingIn(image: IndexedImage): Copying[] {
  return [...image.placement.moves.values()]
    .filter((move) => stateOfMove(image, move) === 'copying')
    .map((move) => {
      const { name: topic, partitions } = image.topics.byId.get(move.topicId)!
      const registration = partitions[move.partition]!
      const receivers = move.rebuiltOn === undefined ? registration.addingReplicas : [move.rebuiltOn]
      return { move, topic, partition: move.partition, registration, receivers }
    })
}

/** The brokers that must copy the partition. */
export function receiversOf({ from, to, rebuiltOn }: QueuedMove): NodeId[] {
  return (rebuiltOn === undefined ? to.filter((id) => !from.includes(id)) : [rebuiltOn]) as NodeId[]
}

/** False once the move has started, or the partition was deleted or reassigned by someone else. */
export function isPending(image: IndexedImage, { topicId, partition, from, rebuiltOn }: QueuedMove): boolean {
  const registration = image.topics.byId.get(topicId)?.partitions[partition]
  if (registration === undefined || isReassigning(registration)) return false
  if (rebuiltOn !== undefined && !isDirectoryOffline(image, registration, rebuiltOn as NodeId)) return false
  return registration.replicas.length === from.length && registration.replicas.every((id, i) => id === from[i])
}

/** Every move in `queue` must be pending. */
export function nextMoves(
  image: IndexedImage,
  queue: readonly QueuedMove[],
  roles: Roles,
  config: BrokerConfig,
): NextMoves {
  const busy = new Map<NodeId, number>()
  const occupy = (brokers: readonly NodeId[], bytes: number): void => {
    for (const id of brokers) busy.set(id, (busy.get(id) ?? 0) + (bytes < SMALL_BYTES ? SMALL_WEIGHT : 1))
  }
  const isHopeless = (id: NodeId): boolean =>
    roles.get(id) !== 'target' && (roles.get(id) === 'evicted' || !isActive(image, id))
  const start: QueuedMove[] = []
  const abort: StartedMove[] = []
  let stall: PlacementStall | null = null
  for (const copying of copyingIn(image)) {
    const { move, registration, receivers } = copying
    const blocker = blockerOf(image, copying, registration, receivers)
    if (receivers.some((id) => isHopeless(id) || isDirectoryOffline(image, registration, id))) abort.push(move)
    else if (blocker === null) occupy([registration.leader!, ...receivers], move.bytes)
    else stall ??= blocker
  }
  for (const move of queue) {
    if (image.placement.moves.size + start.length >= IN_FLIGHT_MAX) break
    const registration = image.topics.byId.get(move.topicId)!.partitions[move.partition]!
    const added = receiversOf(move)
    const involved = registration.leader === null ? added : [registration.leader, ...added]
    if (involved.some((id) => (busy.get(id) ?? 0) >= config.kavkaRebalanceMaxConcurrentMoves)) continue
    if (image.placement.moves.has(moveKey(move.topicId, move.partition))) continue
    const blocker = blockerOf(image, move, registration, added) ?? isrLoss(image, config, move, registration, added)
    stall ??= blocker
    if (blocker !== null) continue
    occupy(involved, move.bytes)
    start.push(move)
  }
  return { start, abort, stall: busy.size === 0 ? stall : null }
}

function blockerOf(
  image: IndexedImage,
  partition: { readonly topic: string; readonly partition: number },
  { leader, replicas }: PartitionRegistration,
  added: readonly NodeId[],
): PlacementStall | null {
  const down = added.find((id) => !isActive(image, id))
  if (down !== undefined) {
    const message = `Broker ${down} is down and cannot receive ${nameOf(partition)}. Start it, or the operation continues without it after kavka.rebalance.broker.down.ms.`
    return { reason: 'broker-down', message }
  }
  if (leader !== null) return null
  const message = `${nameOf(partition)} has no leader to copy from. Start one of its brokers (${replicas.join(', ')}).`
  return { reason: 'partition-offline', message }
}

/** A move never drops in-sync replicas that `min.insync.replicas` needs. */
function isrLoss(
  image: IndexedImage,
  config: BrokerConfig,
  move: QueuedMove,
  { isr }: PartitionRegistration,
  added: readonly NodeId[],
): PlacementStall | null {
  const lagging = (move.to as readonly NodeId[]).filter((id) => !isr.includes(id) && !added.includes(id))
  const needed = Math.min(minInsyncReplicas(image, { config }, move.topic), move.to.length, isr.length)
  if (move.to.length - lagging.length >= needed) return null
  const message = `Moving ${nameOf(move)} would put it under min ISR until broker ${lagging.join(', ')} is in sync.`
  return { reason: 'broker-down', message }
}
