/**
 * Cuts a node off from the other nodes, but not from clients, for about the time that early fencing takes. The node
 * may return just before, during or after its fencing.
 */
import { sleep } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import type { PlannedFault } from './fault-plan.ts'

const SILENCE_MS = [1_000, 2_500] as const
/** L4: the time within which a healthy cluster fences a silent broker. */
const FENCED_WITHIN_MS = 2_000
const FAST_LINK_MS = 5

/** `isFirst` means that no other fault has disturbed the cluster. */
export async function silenceHost(cluster: Cluster, { dice }: PlannedFault, isFirst: boolean): Promise<void> {
  const { world, network, nodeIds } = cluster
  const anyId = nodeIds[Math.floor(dice[0]! * nodeIds.length)]!
  const id = dice[1]! < 0.4 ? (cluster.activeController?.id ?? anyId) : anyId
  const others = nodeIds.filter((other) => other !== id)
  const isTimed = isFirst && isHealthy(cluster)
  if (isTimed) cluster.undisturbedUntilMs = cluster.quietUntilMs = world.nowMs + FENCED_WITHIN_MS + 1
  for (const other of others) cut(cluster, id, other)
  await sleep(world.scheduler, isTimed ? FENCED_WITHIN_MS : SILENCE_MS[0] + dice[2]! * (SILENCE_MS[1] - SILENCE_MS[0]))
  if (isTimed && !cluster.isHealing)
    world.judge('L4 SilentHostIsFenced', cluster.image.brokers.get(id)?.fenced === true, { id })
  for (const other of others) {
    network.unblock(id, other)
    network.unblock(other, id)
  }
}

/** Whether the cluster must meet the time limit. */
export function isHealthy({ swarm, image, nodeIds }: Cluster): boolean {
  const { dropProbability, delayMsMax } = swarm.network
  if (swarm.voterCount < 3 || swarm.changesVoters || dropProbability > 0 || delayMsMax > FAST_LINK_MS) return false
  return nodeIds.every((id) => image.brokers.get(id)?.fenced === false)
}

function cut({ network }: Cluster, first: NodeId, second: NodeId): void {
  network.block(first, second, 'cut')
  network.block(second, first, 'cut')
}
