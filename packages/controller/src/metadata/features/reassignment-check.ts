/** Tells which nodes take part in the verification before a reassignment removes replicas, during a rolling upgrade. */
import type { NodeId } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import type { SupportedFeature } from '../records.ts'

/** Registered by a broker that verifies its replica, and by a controller that waits for the result. */
export const REASSIGNMENT_CHECK_FEATURE: SupportedFeature = { name: 'kavka.reassignment.check', min: 0, max: 1 }

export function verifiesForReassignments({ brokers }: MetadataImage, brokerId: NodeId): boolean {
  return brokers.get(brokerId)?.features.has(REASSIGNMENT_CHECK_FEATURE.name) === true
}

export function controllersAwaitVerification({ controllers }: MetadataImage): boolean {
  return controllers.values().every(({ features }) => features.has(REASSIGNMENT_CHECK_FEATURE.name))
}
