/** Applies metadata updates in order: settings, then replicas and optional features, then coordinators. */
import type { MetadataChanges, MetadataImage, MetadataLoader } from '@kavka/controller'
import type { NodeSecurity } from '@kavka/network'
import type { DynamicConfig, TopicMeters } from '@kavka/broker'
import type { BrokerSide } from './broker-side.ts'
import type { NodeListeners } from './listeners.ts'

interface Followers {
  readonly dynamicConfig: DynamicConfig
  readonly listeners: Pick<NodeListeners, 'settingsChanged' | 'listeners'>
  readonly nodeSecurity: NodeSecurity
  /** Null without the broker role. */
  readonly topicMeters: TopicMeters | null
}

/** A broker applies metadata starting from its own registration. A dedicated controller applies all metadata. */
export function followMetadata(
  loader: MetadataLoader,
  broker: BrokerSide | null,
  { dynamicConfig, listeners, nodeSecurity, topicMeters }: Followers,
): void {
  const events = {
    brokerChanged: () => {
      listeners.settingsChanged()
      nodeSecurity.look()
      broker?.logs.cleaner.settingsChanged()
      broker?.membership.settingsChanged()
    },
  }
  const update = (image: MetadataImage, changes: MetadataChanges): void => {
    const { scram, delegationTokens } = dynamicConfig.image
    dynamicConfig.update(image, changes, events)
    if (image.scram === scram && image.delegationTokens === delegationTokens) return
    for (const listener of listeners.listeners) listener.credentialsChanged()
  }
  if (broker === null) {
    loader.addPublisher({ publish: update })
    return
  }
  broker.membership.follow({
    publish: (image, changes, previous) => {
      update(image, changes)
      for (const feature of broker.features) feature.prepare?.(image)
      broker.replicas.publish(image, changes, previous)
      for (const feature of broker.features) feature.publish?.(image, changes, previous)
      broker.groups.publish(image, changes, previous)
      broker.share.coordinator.publish(image, changes, previous)
      for (const { name } of changes.topicsDeleted.values())
        if (!image.topics.byName.has(name)) topicMeters?.remove(name)
    },
  })
}
