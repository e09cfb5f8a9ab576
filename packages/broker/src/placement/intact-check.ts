/**
 * The runner's view of the verification that precedes the removal of replicas. The controller enforces it
 * (`reassignment-verifier.ts`), and the runner only explains the wait.
 */
import { isActive, verificationIdOf, verifierOf } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import type { BrokerChannel } from '@kavka/coordinator'
import type { NodeId, PlacementStall, Uuid } from '@kavka/protocol'
import type { Copying } from './next-moves.ts'
import { nameOf } from './survey.ts'

interface Check {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  /** The brokers of the partition. */
  readonly from: readonly number[]
  readonly broker: NodeId
  readonly operationId: number
}

type Outcome = 'intact' | 'running' | PlacementStall

/** Returns one stall for each move in flight that copies nothing and cannot complete. */
export async function watchVerifications(
  channel: BrokerChannel,
  image: IndexedImage,
  moves: readonly Copying[],
  bytesPerSecond: number,
): Promise<{ readonly isVerifying: boolean; readonly stalls: readonly PlacementStall[] }> {
  const checks: Check[] = []
  const stalls: PlacementStall[] = []
  for (const copying of moves) {
    const { move, registration, receivers } = copying
    const broker = verifierOf(registration)
    if (broker !== null) {
      const operationId = verificationIdOf(registration)
      checks.push({ ...copying, topicId: move.topicId, from: registration.replicas, broker, operationId })
    } else if (receivers.length === 0) {
      const message = `${nameOf(copying)} keeps all its replicas until broker ${move.replicas.join(' or ')} is in sync. Start that broker, or wait for the repair of its replica.`
      stalls.push({
        reason: move.replicas.some((id) => isActive(image, id as NodeId)) ? 'no-progress' : 'broker-down',
        message,
      })
    }
  }
  const outcomes = [...(await verify(channel, checks, bytesPerSecond)).values()]
  return { isVerifying: outcomes.includes('running'), stalls: [...stalls, ...outcomes.filter(isStall)] }
}

async function verify(
  channel: BrokerChannel,
  checks: readonly Check[],
  bytesPerSecond: number,
): Promise<ReadonlyMap<Check, Outcome>> {
  const outcomes = new Map<Check, Outcome>()
  const ask = async (replicas: readonly Check[]): Promise<void> => {
    const { broker, operationId } = replicas[0]!
    const response = await channel.request(broker, 'VerifyReplicas', { operationId, bytesPerSecond, replicas })
    for (const [index, check] of replicas.entries()) {
      const verdict = response?.verdicts[index]
      outcomes.set(
        check,
        verdict === 'intact' || verdict === 'running' ? verdict : stallOf(check, verdict === 'corrupt'),
      )
    }
  }
  const keyOf = ({ broker, operationId }: Check): string => `${broker}/${operationId}`
  await Promise.all([...new Set(checks.map(keyOf))].map((key) => ask(checks.filter((one) => keyOf(one) === key))))
  return outcomes
}

function isStall(outcome: Outcome): outcome is PlacementStall {
  return typeof outcome !== 'string'
}

function stallOf(check: Check, isCorrupt: boolean): PlacementStall {
  const kept = `${nameOf(check)} keeps all its replicas`
  return isCorrupt
    ? {
        reason: 'no-progress',
        message: `${kept} until its corrupt replica on broker ${check.broker} is repaired. Start any of its brokers that are down (${check.from.join(', ')}).`,
      }
    : {
        reason: 'broker-down',
        message: `${kept} because broker ${check.broker} cannot verify its replica. Check the log, the disks and the network of that broker.`,
      }
}
