/**
 * Assembles a broker's share group support: the share coordinator, the client for remote coordinators, and the local
 * share partitions.
 */
import type { MetadataImage } from '@kavka/controller'
import { brokerConfigKeys } from '@kavka/kernel'
import { nodeId as brandedNodeId, SHARE_GROUP_STATE_TOPIC } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import { EndOffsets } from '@kavka/broker'
import type { BrokerChannels, TopicCreation } from '@kavka/broker'
import { DeadLetterWriter, ShareConsumption, ShareGroups, ShareLosses, ShareStateClient } from '@kavka/coordinator'
import type { DeadLetterDefaults, GroupCoordinator, ShareCoordinator, ShareGroupDefaults } from '@kavka/coordinator'
import type { CoordinatorMeters } from '../metrics/coordinator-meters.ts'
import type { World } from '../world/world.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'

export interface ShareSide {
  readonly coordinator: ShareCoordinator
  readonly state: ShareStateClient
  readonly groups: ShareGroups
  readonly endOffsets: EndOffsets
  readonly consumption: ShareConsumption
  readonly deadLetters: DeadLetterWriter
  readonly losses: ShareLosses
  stop(): void
}

interface ShareSideDependencies extends PartDependencies, Pick<World, 'calendar'> {
  readonly channels: Pick<BrokerChannels, 'channel'>
  readonly coordinator: ShareCoordinator
  readonly topicCreation: TopicCreation
  readonly meters: Pick<CoordinatorMeters, 'sharePartitionLoaded' | 'shareFetches'>
  readonly replicas: ReplicaManager
  readonly groups: GroupCoordinator
  readonly image: () => MetadataImage
  readonly shareDefaults: () => ShareGroupDefaults & DeadLetterDefaults
}

/** The maximum number of parked share fetches. */
const PARKED_MAX = 100_000

export function createShareSide({ config, explicit }: NodeSettings, deps: ShareSideDependencies): ShareSide {
  const { scheduler, calendar, replicas, groups, image, coordinator, topicCreation, meters } = deps
  const nodeId = brandedNodeId(config.nodeId)
  const brokers = deps.channels.channel('share-state')
  const logger = deps.loggers.get('org.apache.kafka.coordinator.share.ShareCoordinatorService')
  const state = new ShareStateClient({
    nodeId,
    brokers,
    coordinator,
    scheduler,
    image,
    createStateTopic: () => topicCreation.create([SHARE_GROUP_STATE_TOPIC]),
  })
  const losses = new ShareLosses(deps.loggers.get('kafka.server.share.SharePartition'), image)
  const deadLetters = new DeadLetterWriter({
    nodeId,
    brokers: deps.channels.channel('dead-letters'),
    replicas,
    scheduler,
    calendar,
    image,
    defaults: deps.shareDefaults,
    logger: deps.loggers.get('org.apache.kafka.server.share.dlq.ShareGroupDLQManager'),
    createTopic: (name) =>
      topicCreation.create([name], { configs: [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }] }),
  })
  const consumption = new ShareConsumption(
    { sessionsMax: config.groupShareMaxShareSessions, parkedMax: PARKED_MAX },
    {
      store: state,
      replicas,
      scheduler,
      calendar,
      deadLetters,
      losses,
      image,
      defaults: deps.shareDefaults,
      hasBrokerDeliveryLimit: explicit.has(brokerConfigKeys.groupShareDeliveryCountLimit.name),
      onLoaded: meters.sharePartitionLoaded,
      observer: meters.shareFetches,
    },
  )
  return {
    coordinator,
    state,
    consumption,
    deadLetters,
    losses,
    groups: new ShareGroups({ groups, state, scheduler, logger }),
    endOffsets: new EndOffsets({ nodeId, scheduler, brokers, replicas, image }),
    stop: () => {
      consumption.stop()
      deadLetters.stop()
      state.close()
      coordinator.stop()
    },
  }
}
