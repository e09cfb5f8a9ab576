/** The degraded brokers, and what a demotion means for leaderships and ISRs. */
import { brokerDegradationRecordCodec } from '@kavka/protocol'
import type { BrokerDegradationRecord, Degradation, DegradationCause, NodeId } from '@kavka/protocol'
import type { ImagePart } from './image-part.ts'
import { modeOf } from './placement-part.ts'
import type { Placement } from './placement-part.ts'

/** With a single replica in the ISR, one more failure would lose acknowledged records. */
const ISR_SIZE_MIN = 2

type Degraded = ReadonlyMap<NodeId, Degradation & { readonly brokerEpoch: number }>

export interface WithDegraded {
  readonly degraded: Degraded
  readonly brokers: ReadonlyMap<NodeId, { readonly epoch: number }>
}

export const degradationPart: ImagePart<Degraded, { 'broker-degradation': BrokerDegradationRecord }> = {
  empty: new Map(),
  records: {
    'broker-degradation': {
      codec: brokerDegradationRecordCodec,
      replay(before, { brokerId, brokerEpoch, cause, value, peers, isDemoted }) {
        const after = new Map(before)
        if (cause === null) after.delete(brokerId as NodeId)
        else after.set(brokerId as NodeId, { brokerEpoch, cause: cause as DegradationCause, value, peers, isDemoted })
        return after
      },
    },
  },
  snapshot: (degraded) => Array.from(degraded, ([brokerId, one]) => ({ kind: 'broker-degradation', brokerId, ...one })),
}

/** A degradation ends with the broker's registration. */
export function degradationOf({ degraded, brokers }: WithDegraded, id: NodeId): Degradation | null {
  const found = degraded.get(id)
  return found !== undefined && found.brokerEpoch === brokers.get(id)?.epoch ? found : null
}

export function isDemoted(image: WithDegraded, id: NodeId): boolean {
  return degradationOf(image, id)?.isDemoted === true
}

/** Whether the broker is demoted or in maintenance. It then leads only if no other replica can. */
export function isAvoided(image: WithDegraded & { readonly placement: Placement }, id: NodeId): boolean {
  return isDemoted(image, id) || modeOf(image, id) === 'maintenance'
}

/** Whether the ISR can do without this follower. A reassignment needs its new replicas there to complete. */
export function canSpare(
  partition: Readonly<Record<'isr' | 'addingReplicas' | 'removingReplicas', readonly NodeId[]>>,
  minIsr: number,
  id: NodeId,
): boolean {
  const others = partition.isr.filter((other) => other !== id && !partition.removingReplicas.includes(other))
  return others.length >= Math.max(ISR_SIZE_MIN, minIsr) && !partition.addingReplicas.includes(id)
}
