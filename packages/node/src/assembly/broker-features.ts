/** The list of a broker's optional features. */
import { FrameMemory } from '@kavka/broker'
import type { DynamicConfig } from '@kavka/broker'
import { nodeId } from '@kavka/protocol'
import { backupFeature } from '../features/backup/backup-feature.ts'
import type { Feature, FeatureHost } from '../features/feature.ts'
import { linkFeature } from '../features/link/link-feature.ts'
import type { LinkDependencies } from '../features/link/link-feature.ts'
import { compactionFeature } from '../features/compaction-feature.ts'
import { scrubFeature } from '../features/scrub-feature.ts'
import { tieringFeature } from '../features/tiering/tiering-feature.ts'
import type { TieringDependencies } from '../features/tiering/tiering-feature.ts'
import { trashFeature } from '../features/trash-feature.ts'
import type { CoordinatorSide, CoordinatorSideDependencies } from './coordinator-side.ts'
import type { MetadataSide } from './metadata-side.ts'
import type { NodeSettings } from './node-settings.ts'

export type FeatureDependencies = CoordinatorSideDependencies & LinkDependencies & TieringDependencies
export type BrokerFeatures = ReturnType<typeof createFeatures>
type BrokerParts = CoordinatorSide & Pick<FeatureHost, 'logs' | 'replicas'> & { readonly dynamicConfig: DynamicConfig }

/** A link's full Fetch response has a little more than 8 MiB. */
const POOLED_BYTES_MAX = 16 * 2 ** 20

export function createFeatures(
  { config, overwritesReleasedMemory: overwritesReleased = false, clusterId, layout }: NodeSettings,
  { channel, loader }: MetadataSide,
  { logs, replicas, channels, transactions, dynamicConfig }: BrokerParts,
  deps: FeatureDependencies,
) {
  const { scheduler, calendar, random, loggers, incarnation } = deps
  const parts = { clusterId, scheduler, calendar, random, loggers, channels, logs, replicas }
  const host: FeatureHost = {
    ...parts,
    nodeId: nodeId(config.nodeId),
    controller: channel,
    buffers: new FrameMemory({ bytesMax: POOLED_BYTES_MAX, overwritesReleased }, deps),
    image: () => dynamicConfig.image,
    publishedImage: () => loader.publishedImage,
    config: () => dynamicConfig.current,
    topicConfig: (topic) => dynamicConfig.topicConfig(topic),
  }
  const tiering = tieringFeature(host, deps)
  const backup = backupFeature(host, tiering.service, transactions)
  const link = linkFeature(host, tiering.service, layout, deps)
  // The features receive each image in this order, and stop in the reverse order.
  const features: readonly Feature[] = [
    tiering,
    backup,
    link,
    trashFeature(host, incarnation),
    scrubFeature(host),
    compactionFeature(host),
  ]
  return { features, tiering: tiering.service, backup: backup.service }
}
