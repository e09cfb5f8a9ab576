/**
 * Keeps a move from removing the only intact replica. A move that adds a replica needs no check: it completes only when
 * that replica has received every batch with a valid checksum. Any other move waits until an in-sync replica that stays
 * has verified its log. If that log is corrupt, the replicas that would leave are still there for its repair.
 */
import { FORMAT_FEATURE, FormatLevel } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import type { BrokerChannel } from '@kavka/coordinator'
import type { NodeId, PlacementStall } from '@kavka/protocol'
import type { QueuedMove } from './operation-plan.ts'
import { nameOf } from './survey.ts'

export interface CheckedMoves {
  readonly safe: readonly QueuedMove[]
  readonly isVerifying: boolean
  readonly stall: PlacementStall | null
}

export async function checkIntact(
  channel: BrokerChannel,
  image: IndexedImage,
  moves: readonly QueuedMove[],
  request: { readonly operationId: number; readonly bytesPerSecond: number },
): Promise<CheckedMoves> {
  const verifiers = moves.map((move) => verifierOf(image, move))
  const held = new Set<QueuedMove>()
  const found = { isVerifying: false, stall: null as PlacementStall | null }
  const ask = async (broker: NodeId): Promise<void> => {
    const replicas = moves.filter((_, index) => verifiers[index] === broker)
    const response = await channel.request(broker, 'VerifyReplicas', { ...request, replicas })
    for (const [index, move] of replicas.entries()) {
      const verdict = response?.verdicts[index]
      if (verdict === 'intact') continue
      held.add(move)
      if (verdict === 'running') found.isVerifying = true
      else found.stall ??= stallOf(move, broker, verdict === 'corrupt')
    }
  }
  await Promise.all([...new Set(verifiers)].filter((broker) => broker !== null).map(ask))
  const safe = moves.filter((move) => !held.has(move))
  return { safe, isVerifying: found.isVerifying, stall: found.isVerifying || safe.length > 0 ? null : found.stall }
}

/** Null if the move needs no check, or if the brokers that stay run a release without VerifyReplicas. */
function verifierOf(image: IndexedImage, { topicId, partition, from, to }: QueuedMove): NodeId | null {
  if (to.length >= from.length || to.some((id) => !from.includes(id))) return null
  const { isr } = image.topics.byId.get(topicId)!.partitions[partition]!
  const canVerify = (id: NodeId): boolean =>
    (image.brokers.get(id)?.features.get(FORMAT_FEATURE.name)?.max ?? 0) >= FormatLevel.V0_5
  return (to as readonly NodeId[]).find((id) => isr.includes(id) && canVerify(id)) ?? null
}

function stallOf(move: QueuedMove, broker: NodeId, isCorrupt: boolean): PlacementStall {
  const kept = `${nameOf(move)} keeps all its replicas`
  return isCorrupt
    ? {
        reason: 'no-progress',
        message: `${kept} until its corrupt replica on broker ${broker} is repaired. Start any of its brokers that are down (${move.from.join(', ')}).`,
      }
    : {
        reason: 'broker-down',
        message: `${kept} because broker ${broker} cannot verify its replica. Check the log, the disks and the network of that broker.`,
      }
}
