/** Tells whether a replica can be rebuilt on another disk of its broker during a rolling upgrade. */
import type { NodeId } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import type { SupportedFeature } from '../records.ts'

export const REPLICA_REBUILD_FEATURE: SupportedFeature = { name: 'kavka.replica.rebuild', min: 0, max: 1 }

export function supportsReplicaRebuild({ brokers, controllers }: MetadataImage, brokerId: NodeId): boolean {
  return [brokers.get(brokerId), ...controllers.values()].every(
    (node) => node?.features.has(REPLICA_REBUILD_FEATURE.name) === true,
  )
}
