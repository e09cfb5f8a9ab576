/** The coordinators of a broker, with their connections to other brokers and to the controller. */
import {
  BrokerChannels,
  ForwardingGateway,
  LoneBroker,
  MetadataCatchUp,
  servedTopics,
  TopicCreator,
  trashNoteSender,
} from '@kavka/broker'
import { placeableHostCount } from '@kavka/controller'
import type { ClientGate, ControllerGateway, DynamicConfig, Incarnation, TopicCreation } from '@kavka/broker'
import { PRODUCER_ID_GAP } from '@kavka/controller'
import type { AuditTrail, MetadataImage, VoterDirectory } from '@kavka/controller'
import { LogBackedGroupCoordinator, ProducerIdManager, ShareCoordinator } from '@kavka/coordinator'
import type { LogBackedTransactionCoordinator } from '@kavka/coordinator'
import type { HeapBudget, Metrics, Signal } from '@kavka/kernel'
import type { NodeTrust } from '@kavka/network'
import { nodeId as brandedNodeId, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { LogManager } from '@kavka/storage'
import { createCoordinatorMeters } from '../metrics/coordinator-meters.ts'
import type { CoordinatorMeters } from '../metrics/coordinator-meters.ts'
import type { World } from '../world/world.ts'
import type { MetadataSide } from './metadata-side.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'
import { createShareSide } from './share-side.ts'
import type { ShareSide } from './share-side.ts'
import { createTransactionSide } from './transaction-side.ts'
import type { TransactionSide } from './transaction-side.ts'

/** Keyed by the coordinator names in `INTERNAL_TOPICS`. */
interface Coordinators {
  readonly group: LogBackedGroupCoordinator
  readonly transaction: LogBackedTransactionCoordinator
  readonly share: ShareCoordinator
}

export interface CoordinatorSide {
  readonly coordinators: Coordinators
  readonly groups: LogBackedGroupCoordinator
  readonly transactions: TransactionSide
  readonly share: ShareSide
  readonly producerIds: ProducerIdManager
  readonly channels: BrokerChannels
  readonly gateway: ControllerGateway
  readonly catchUp: MetadataCatchUp
  readonly topicCreation: TopicCreation
  stop(): void
}

export interface CoordinatorSideDependencies
  extends PartDependencies, Pick<World, 'calendar' | 'random' | 'net' | 'process'> {
  readonly metrics: Metrics
  readonly trust: NodeTrust
  readonly audit: AuditTrail
  readonly voters: VoterDirectory<unknown>
  readonly incarnation: Incarnation
  readonly clients: ClientGate
  readonly heapBudget: HeapBudget
}

interface BrokerParts {
  readonly logs: Pick<LogManager, 'logs'>
  readonly replicas: ReplicaManager
  readonly dynamicConfig: DynamicConfig
  readonly isCurrentBroker: () => boolean
  /** Notified when a partition may have become ready to serve. */
  readonly servingChanges: Signal
}

interface SharedParts extends BrokerParts, Pick<CoordinatorSide, 'channels' | 'gateway' | 'catchUp'> {
  readonly image: () => MetadataImage
  readonly meters: CoordinatorMeters
}

export function createCoordinatorSide(
  settings: NodeSettings,
  metadata: MetadataSide,
  broker: BrokerParts,
  deps: CoordinatorSideDependencies,
): CoordinatorSide {
  const { scheduler, calendar, loggers, process, incarnation } = deps
  const parts = createSharedParts(settings, metadata, broker, deps)
  const { channels, gateway, catchUp, dynamicConfig } = parts
  const groups = createGroupCoordinator(settings, parts, deps)
  deps.heapBudget.track('groups', () => groups.countBytes())
  const producerIds = new ProducerIdManager(
    { nodeId: brandedNodeId(settings.config.nodeId) },
    {
      channel: metadata.channel,
      scheduler,
      logger: loggers.get('org.apache.kafka.coordinator.transaction.RPCProducerIdManager'),
      brokerEpoch: () => incarnation.brokerEpoch,
      idMin: () => (parts.image().nextProducerId >= PRODUCER_ID_GAP ? PRODUCER_ID_GAP : 0),
      idsInLogs: () => [...broker.logs.logs()].flatMap((log) => log.activeProducers.map((one) => one.producerId)),
    },
  )
  const shared = { ...parts, scheduler, calendar, loggers, groups }
  const storeOutcomes = trashNoteSender(brandedNodeId(settings.config.nodeId), metadata.channel)
  const createTransactionLog = (): void => void topicCreation.create([TRANSACTION_STATE_TOPIC])
  const transactions = createTransactionSide(settings, {
    ...shared,
    process,
    producerIds,
    storeOutcomes,
    createTransactionLog,
  })
  const coordinators = {
    group: groups,
    transaction: transactions.coordinator,
    share: createShareCoordinator(settings, parts, deps),
  }
  const topicCreation = createTopicCreator(settings, coordinators, parts, deps)
  const share = createShareSide(settings, {
    ...shared,
    coordinator: coordinators.share,
    topicCreation,
    shareDefaults: () => dynamicConfig.current,
  })
  const stop = (): void => {
    groups.stop()
    transactions.stop()
    share.stop()
    channels.close()
  }
  return { coordinators, groups, transactions, share, producerIds, channels, gateway, catchUp, topicCreation, stop }
}

function createSharedParts(
  { config, layout: { interBrokerListener } }: NodeSettings,
  metadata: MetadataSide,
  broker: BrokerParts,
  { scheduler, net, trust, metrics, clients }: CoordinatorSideDependencies,
): SharedParts {
  const { loader, channel, imageChanges } = metadata
  const image = (): MetadataImage => loader.publishedImage
  const channels = new BrokerChannels(
    { nodeId: brandedNodeId(config.nodeId), interBrokerListener, requestTimeoutMs: config.requestTimeoutMs },
    { scheduler, net, trust, image, imageChanges },
  )
  const gateway = new ForwardingGateway({
    channel,
    scheduler,
    activeControllerId: () => metadata.quorumState().leaderId,
    isStopping: () => clients.isStopped,
  })
  const catchUp = new MetadataCatchUp(interBrokerListener, { controller: gateway, scheduler, image, imageChanges })
  const measured = createCoordinatorMeters(metrics, scheduler, image)
  const meters: CoordinatorMeters = {
    ...measured,
    partitionLoaded: (coordinator, elapsedMs) => {
      measured.partitionLoaded(coordinator, elapsedMs)
      broker.servingChanges.notify()
    },
  }
  return { ...broker, image, channels, gateway, catchUp, meters }
}

function createGroupCoordinator(
  { config }: NodeSettings,
  { replicas, image, dynamicConfig, isCurrentBroker, meters }: SharedParts,
  { scheduler, calendar, random, loggers, heapBudget }: CoordinatorSideDependencies,
): LogBackedGroupCoordinator {
  return new LogBackedGroupCoordinator(
    { ...config, groupBytesMax: heapBudget.limitOf('groups') },
    {
      replicas,
      scheduler,
      calendar,
      random,
      logger: loggers.get('org.apache.kafka.coordinator.group.GroupCoordinatorService'),
      image,
      groupDefaults: () => dynamicConfig.current,
      isCurrentBroker,
      onLoaded: (elapsedMs) => meters.partitionLoaded('group', elapsedMs),
      onShareGroupRebalanced: meters.shareGroupRebalanced,
    },
  )
}

function createShareCoordinator(
  { config }: NodeSettings,
  { replicas, image, isCurrentBroker, meters }: SharedParts,
  { scheduler, loggers }: PartDependencies,
): ShareCoordinator {
  return new ShareCoordinator(config, {
    replicas,
    scheduler,
    logger: loggers.get('org.apache.kafka.coordinator.share.ShareCoordinatorService'),
    image,
    isCurrentBroker,
    onLoaded: (elapsedMs) => meters.partitionLoaded('share', elapsedMs),
    onWritten: meters.shareStateWritten,
  })
}

function createTopicCreator(
  { config, explicit, layout }: NodeSettings,
  coordinators: Coordinators,
  { replicas, image, gateway, servingChanges, dynamicConfig }: SharedParts,
  { scheduler, loggers, audit, voters }: CoordinatorSideDependencies,
): TopicCreator {
  const nodeId = brandedNodeId(config.nodeId)
  const logger = loggers.get('kafka.server.DefaultAutoTopicCreationManager')
  const loneBroker = new LoneBroker({
    clock: scheduler,
    logger,
    image,
    isOnlyController: () => voters.set.isOnly(nodeId),
  })
  const isServed = servedTopics({ nodeId, replicas, coordinators, image })
  return new TopicCreator(
    { config, explicitConfig: explicit, listener: layout.interBrokerListener },
    {
      gateway,
      scheduler,
      isServed,
      changes: servingChanges,
      logger,
      audit,
      loneBroker,
      replicasMax: () => placeableHostCount(image()),
      replicationFactorOverride: () => dynamicConfig.current.kavkaDefaultReplicationFactor,
    },
  )
}
