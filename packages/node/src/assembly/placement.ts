/** Connects placement operations to the parts of a broker. */
import { PlacementService } from '@kavka/broker'
import type { BrokerChannels, DynamicConfig } from '@kavka/broker'
import { nodeId } from '@kavka/protocol'
import type { MetadataSide } from './metadata-side.ts'
import type { PartDependencies } from './node-settings.ts'

interface BrokerParts {
  readonly channels: BrokerChannels
  readonly dynamicConfig: DynamicConfig
  readonly isCurrentBroker: () => boolean
}

export function createPlacement(
  metadata: MetadataSide,
  { channels, dynamicConfig, isCurrentBroker }: BrokerParts,
  { scheduler, loggers }: PartDependencies,
): PlacementService {
  return new PlacementService({
    nodeId: nodeId(dynamicConfig.current.nodeId),
    scheduler,
    logger: loggers.get('kavka.Placement'),
    brokers: channels.channel('placement'),
    controller: metadata.channel,
    imageChanges: metadata.imageChanges,
    image: () => metadata.loader.image,
    config: () => dynamicConfig.current,
    isCurrentBroker,
    voterIds: () => metadata.quorumState().voterIds,
  })
}
