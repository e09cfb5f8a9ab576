/** Continuous rebalancing: finds the operation that the cluster should start by itself. */
import { isActive, modeOf } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import { inSlices } from '@kavka/kernel'
import { placementIntent } from '@kavka/protocol'
import type { NodeId, PlacementIntent } from '@kavka/protocol'
import { brokerIdsOf, rolesOf } from './broker-roles.ts'
import type { Downtimes } from './broker-roles.ts'
import type { PlacementDependencies } from './dependencies.ts'
import { planDirectoryMoves } from './directory-plan.ts'
import { failedReplicasIn } from './failed-disks.ts'
import { planReassignments } from './operation-plan.ts'
import type { PlanInput } from './operation-plan.ts'
import { takeSurvey } from './survey.ts'

/** Returns null if no candidate would move anything. */
export async function automaticIntent(
  deps: PlacementDependencies,
  downtimes: Downtimes,
): Promise<PlacementIntent | null> {
  const image = deps.image()
  const survey = await takeSurvey(deps.brokers, image.brokers.keys(), null)
  if (image.brokers.keys().some((id) => isActive(image, id) && !survey.has(id))) return null
  const downMs = deps.config().kavkaRebalanceBrokerDownMs
  const withFailedDisk = [...new Set([...failedReplicasIn(image, survey).values()].flat().map(({ broker }) => broker))]
  downtimes.updateDisks(withFailedDisk)
  const isLost = (id: NodeId): boolean => downtimes.isDownFor(id, downMs) || downtimes.hasFailedDiskFor(id, downMs)
  for (const intent of candidatesOf(image, isLost, withFailedDisk)) {
    const goal = { ...intent, isAutomatic: true }
    const scope = intent.type === 'rebalance' ? 'balance' : 'required'
    const input: PlanInput = { image, goal, roles: rolesOf(image, goal, () => false), survey, scope }
    if ((await inSlices(deps.scheduler, planReassignments(input))).moves.length > 0) return intent
    if ((await inSlices(deps.scheduler, planDirectoryMoves(input))).moves.length > 0) return intent
  }
  return null
}

/** Most urgent first. */
export function candidatesOf(
  image: IndexedImage,
  isLost: (id: NodeId) => boolean,
  withFailedDisk: readonly NodeId[] = [],
): PlacementIntent[] {
  const ids = brokerIdsOf(image).filter((id) => isActive(image, id) || image.index.byReplica.has(id))
  const down = ids.filter((id) => !isActive(image, id))
  // An outage of this size is probably the network's, and the other brokers could not take the data anyway.
  if (down.length * 2 >= ids.length) return []
  const impaired = [...down, ...withFailedDisk].toSorted((a, b) => a - b)
  const lost = impaired.filter((id) => isLost(id) && modeOf(image, id) === null)
  const isSettled = impaired.length === lost.length && ids.every((id) => modeOf(image, id) === null)
  return [
    // A replica in a crowded rack is better than none. A later rebalance restores the spread.
    ...(lost.length > 0 ? [placementIntent({ type: 'rebuild', brokers: lost, mayLoseRacks: true })] : []),
    ...(isSettled ? [placementIntent({ type: 'rebalance' })] : []),
  ]
}
