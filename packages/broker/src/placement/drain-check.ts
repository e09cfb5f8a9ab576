/**
 * Checks that a drain has reached its goal. An empty plan does not prove that, because the planner sees only the
 * replicas that a broker reports, and a failed disk reports none.
 */
import { CORDONED_LOG_DIRS, partitionsOn, resourceKey } from '@kavka/controller'
import { isCordonedPath } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import type { IndexedImage } from '@kavka/controller'
import type { NodeId, PlacementStall } from '@kavka/protocol'
import type { PlacementDependencies } from './dependencies.ts'
import { describeDirectories, nameOf } from './survey.ts'

/** Returns why the drain of the broker is not complete, or null. */
export async function drainObstacle(
  { brokers, image }: Pick<PlacementDependencies, 'brokers' | 'image'>,
  broker: NodeId,
): Promise<PlacementStall | null> {
  const assigned = Array.from(partitionsOn(image(), broker), ({ topic, registration: { partition } }) =>
    nameOf({ topic: topic.name, partition }),
  )
  if (assigned.length === 0) return null
  const directories = await describeDirectories(brokers, broker, null)
  if (directories === null) {
    const message = `Broker ${broker} does not respond, so the directory of ${assigned[0]} is unknown. Start it, or cancel the operation.`
    return { reason: 'broker-down', message }
  }
  const setting = image()
    .configs.get(resourceKey(ConfigResourceType.BROKER, String(broker)))
    ?.get(CORDONED_LOG_DIRS)
  const cordons = setting?.split(',').map((entry) => entry.trim()) ?? []
  const late = directories.find(({ path, isCordoned }) => !isCordoned && isCordonedPath(cordons, path))
  if (late !== undefined) {
    const message = `Broker ${broker} has not applied the cordon of ${late.path} yet. Check its connection to the controller.`
    return { reason: 'broker-down', message }
  }
  const drained = directories.filter(({ isCordoned }) => isCordoned)
  if (drained.length === 0) {
    const message = `No log directory of broker ${broker} is cordoned any more, so replicas such as ${assigned[0]} may still be on the drained disk. Run \`kavka broker drain-disk\` again, or cancel the operation.`
    return { reason: 'rejected', message }
  }
  const failed = drained.find(({ isOnline }) => !isOnline)
  if (failed === undefined) {
    // A move that began before the cordon still ends in the directory, so its future replica counts too.
    const present = new Set(drained.flatMap(({ replicas }) => replicas.map(nameOf)))
    const left = assigned.find((name) => present.has(name))
    if (left === undefined) return null
    const message = `${left} is still in a cordoned log directory of broker ${broker}. See the log of that broker.`
    return { reason: 'no-progress', message }
  }
  const kept = directories.filter(({ isCordoned }) => !isCordoned)
  const moved = new Set(kept.flatMap(({ replicas }) => replicas.filter(({ isFuture }) => !isFuture).map(nameOf)))
  const left = assigned.filter((name) => !moved.has(name))
  if (left.length === 0) return unfinishedRebuild(image(), broker, failed.path)
  const message =
    `Log directory ${failed.path} of broker ${broker} is offline, and ${left.length} partition(s), such as ${left[0]}, have not left it. ` +
    'Keep the disk until they have been rebuilt from their leaders, or repair it and restart the broker.'
  return { reason: 'partition-offline', message }
}

/** A rebuild outlives a cancelled operation, and it then looks like any other lagging replica. */
function unfinishedRebuild(image: IndexedImage, broker: NodeId, path: string): PlacementStall | null {
  for (const { topic, registration } of partitionsOn(image, broker)) {
    const { partition, leader, isr, elr, lastKnownElr } = registration
    if ([...isr, ...elr, ...lastKnownElr].includes(broker)) continue
    const remedy = leader === null ? 'The partition has no leader, so start its other brokers' : 'Wait until it is'
    const message =
      `The replica of ${nameOf({ topic: topic.name, partition })} on broker ${broker} is not in sync. ${remedy}. ` +
      `Keep the disk of ${path} until then, because it may hold a more complete log.`
    return { reason: leader === null ? 'partition-offline' : 'no-progress', message }
  }
  return null
}
