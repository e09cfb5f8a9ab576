/** Periodic leader elections run by the active controller. */
import type { NodeId } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import { directoryOf } from '../directories.ts'
import type { MetadataImage, PartitionRegistration } from '../image.ts'
import type { IndexedImage } from '../partition-index.ts'
import { partitionsIn, partitionsOn } from '../partition-index.ts'
import { isAvoided } from '../degradation-part.ts'
import type { PartitionChangeRecord } from '../records.ts'
import { canServe, electionRecords, isOnFullDisk } from './partition-changes.ts'

/** The maximum number of elections per pass. If more are needed, the next pass follows immediately. */
export const ELECTIONS_PER_PASS_MAX = 1000

/** Moves leadership to each preferred replica that is in the ISR, active, reachable and accepted by `mayHave`. */
export function preferredElections(
  context: DecisionContext,
  mayHave: (brokerId: NodeId) => boolean,
): PartitionChangeRecord[] {
  const { image, reachability } = context
  const ready = partitionsIn(image, image.index.imbalanced).filter(({ registration }) => {
    const preferred = registration.replicas[0]!
    if (!awaitsPreferred(image, registration) || !mayHave(preferred)) return false
    if (registration.handover?.successor === preferred) return false
    if (isOnFullDisk(context, preferred, directoryOf(registration, preferred))) return false
    return (reachability?.holdOn(image, preferred, registration.isr) ?? null) === null
  })
  return electionRecords(context, ready.take(ELECTIONS_PER_PASS_MAX), 'preferred')
}

/** Moves the leaderships that avoided brokers have kept while no successor was reachable. */
export function maintenanceElections(context: DecisionContext): PartitionChangeRecord[] {
  const { image } = context
  const led = avoidedLeaders(image).flatMap((id) =>
    [...partitionsOn(image, id)].filter(({ registration }) => registration.leader === id),
  )
  return electionRecords(context, led, 'online').slice(0, ELECTIONS_PER_PASS_MAX)
}

/** Moves the leaderships in the broker's full log directories to in-sync replicas that have space. */
export function fullDiskElections(context: DecisionContext, brokerId: NodeId): PartitionChangeRecord[] {
  const led = [...partitionsOn(context.image, brokerId)].filter(
    ({ registration }) =>
      registration.leader === brokerId && isOnFullDisk(context, brokerId, directoryOf(registration, brokerId)),
  )
  return electionRecords(context, led, 'online').slice(0, ELECTIONS_PER_PASS_MAX)
}

export function avoidedLeaders(image: IndexedImage): NodeId[] {
  return [...image.brokers.keys()].filter((id) => isAvoided(image, id) && image.index.leaderCounts.has(id))
}

/** Whether another replica leads although the preferred replica is in the ISR, active and not avoided. */
export function awaitsPreferred(image: MetadataImage, partition: PartitionRegistration): boolean {
  const { leader, replicas, isr } = partition
  const preferred = replicas[0]!
  if (isAvoided(image, preferred)) return false
  return leader !== null && leader !== preferred && isr.includes(preferred) && canServe(image, partition, preferred)
}

/** The preferred replicas of the partitions for which `awaitsPreferred` holds. */
export function awaitingLeadership(image: IndexedImage): ReadonlySet<NodeId> {
  const brokers = new Set<NodeId>()
  for (const { registration } of partitionsIn(image, image.index.imbalanced))
    if (awaitsPreferred(image, registration)) brokers.add(registration.replicas[0]!)
  return brokers
}

/**
 * Elects leaders for leaderless partitions that have a candidate. Such partitions remain if a controller crashes in the
 * middle of unfencing a broker and the unfencing spans several log entries, or if the candidate's broker was
 * unconfirmed or has waited for the last leader.
 */
export function overdueElections(context: DecisionContext): PartitionChangeRecord[] {
  const { image } = context
  const electable = partitionsIn(image, image.index.leaderless).filter(({ registration }) => {
    const { isr, elr } = registration
    return [...isr, ...elr].some((id) => canServe(image, registration, id) && context.isUnconfirmed?.(id) !== true)
  })
  return electionRecords(context, electable.take(ELECTIONS_PER_PASS_MAX), 'online')
}
