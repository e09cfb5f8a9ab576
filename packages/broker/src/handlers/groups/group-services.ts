/** The node services that the group and offset handlers need. */
import { GROUP_VERSION, STREAMS_VERSION } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { GroupCoordinator } from '@kavka/coordinator'
import type { Scheduler } from '@kavka/kernel'

export interface GroupServices {
  readonly scheduler: Scheduler
  readonly groups: GroupCoordinator
  /** The newest metadata image that this node has replayed. */
  image(): MetadataImage
}

export interface ConsumerProtocolServices extends GroupServices {
  readonly config: { readonly groupCoordinatorRebalanceProtocols: readonly string[] }
}

/** Whether the cluster's feature level and this broker's settings allow the consumer protocol. */
export function isConsumerProtocolOn(services: ConsumerProtocolServices): boolean {
  return (
    (services.image().features.get(GROUP_VERSION) ?? 0) >= 1 &&
    services.config.groupCoordinatorRebalanceProtocols.includes('consumer')
  )
}

/** Whether the cluster's feature level and this broker's settings allow the streams protocol. */
export function isStreamsProtocolOn(services: ConsumerProtocolServices): boolean {
  return (
    (services.image().features.get(STREAMS_VERSION) ?? 0) >= 1 &&
    services.config.groupCoordinatorRebalanceProtocols.includes('streams')
  )
}
