/** Tells which nodes take part in a handover, during a rolling upgrade. */
import type { NodeId } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import type { SupportedFeature } from '../records.ts'

/** Registered by a broker that prepares a handover, and by a controller that completes one. */
export const HANDOVER_FEATURE: SupportedFeature = { name: 'kavka.handover', min: 0, max: 1 }

export function preparesHandovers({ brokers }: MetadataImage, brokerId: NodeId): boolean {
  const broker = brokers.get(brokerId)
  return broker !== undefined && !broker.fenced && broker.features.has(HANDOVER_FEATURE.name)
}

/** Any controller can become active while a handover is pending. */
export function controllersCompleteHandovers({ controllers }: MetadataImage): boolean {
  return controllers.values().every(({ features }) => features.has(HANDOVER_FEATURE.name))
}
