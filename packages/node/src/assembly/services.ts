/** Builds the services and API tables of this node's handlers. */
import { dirname } from 'node:path'
import { authorizerOf, supportedFeatures } from '@kavka/controller'
import type { AuditTrail, MetadataImage, VoterDirectory } from '@kavka/controller'
import type { Metrics } from '@kavka/kernel'
import { staticCredentialsOf } from '@kavka/network'
import type { NodeAddress } from '@kavka/transport'
import { nodeId as brandedNodeId, topicPartitionName } from '@kavka/protocol'
import {
  aclAuthorizer,
  brokerHandlers,
  ClientTelemetry,
  controllerHandlers,
  createApiTable,
  LocalGateway,
  MetadataCatchUp,
  RecentBrokers,
  RecordChecks,
  SchemaValidation,
  ProduceGate,
} from '@kavka/broker'
import type {
  ApiTable,
  Authorizer,
  BrokerReporter,
  BrokerServices,
  ControllerGateway,
  DynamicConfig,
  LogDirectories,
  LogDirectoryView,
  NodeServices,
  PeerServices,
  TopicMeters,
} from '@kavka/broker'
import type { BatchWorkers } from '@kavka/storage'
import { registerClientTelemetryMetrics } from '../metrics/client-telemetry-metrics.ts'
import { spaceOf } from '../metrics/disk-metrics.ts'
import type { BrokerSide } from './broker-side.ts'
import type { MetadataSide } from './metadata-side.ts'
import type { World } from '../world/world.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'
import { credentialSourcesOf } from './secure-node.ts'
import type { SchemaRegistrySlot } from './registry-slot.ts'

interface ServicesDependencies extends PartDependencies, Pick<World, 'random' | 'net' | 'fs' | 'calendar'> {
  readonly batchWorkers: BatchWorkers
  readonly metrics: Metrics
  readonly schemaRegistry: SchemaRegistrySlot
  readonly dynamicConfig: DynamicConfig
  readonly voters: VoterDirectory<NodeAddress>
  readonly audit: AuditTrail
  readonly reporter: BrokerReporter | null
  readonly peerServices: PeerServices
}

/** A table is null if the node lacks that role. */
export interface HandlerTables {
  readonly broker: ApiTable | null
  readonly controller: ApiTable | null
}

export function createTables(
  settings: NodeSettings,
  metadata: MetadataSide,
  broker: BrokerSide | null,
  topicMeters: TopicMeters | null,
  deps: ServicesDependencies,
): HandlerTables {
  const activeControllerId = (): ReturnType<ControllerGateway['activeControllerId']> => metadata.quorumState().leaderId
  const { controller, loader, imageChanges } = metadata
  const authorizer = createAuthorizer(settings, metadata, deps)
  const tables: { broker: ApiTable | null; controller: ApiTable | null } = { broker: null, controller: null }
  if (controller !== null) {
    const gateway = new LocalGateway({ service: controller, activeControllerId })
    const catchUp = new MetadataCatchUp(settings.layout.interBrokerListener, {
      controller: gateway,
      scheduler: deps.scheduler,
      image: () => loader.publishedImage,
      imageChanges,
    })
    const services = nodeServices(settings, metadata, { gateway, catchUp }, () => tables.controller!, deps)
    tables.controller = createApiTable('controller', controllerHandlers, services, authorizer)
  }
  if (broker !== null && topicMeters !== null) {
    const services = nodeServices(settings, metadata, broker, () => tables.broker!, deps)
    const recentBrokers = new RecentBrokers(deps.scheduler)
    metadata.loader.addPublisher(recentBrokers)
    const schemaValidation = new SchemaValidation({
      ...deps,
      schemas: () => deps.schemaRegistry.recordSchemas ?? null,
      replicas: broker.replicas,
      image: () => services.image(),
      logger: services.logger,
    })
    metadata.loader.addPublisher(schemaValidation)
    const telemetry = createTelemetry(services, metadata, deps)
    tables.broker = createApiTable(
      'broker',
      [...brokerHandlers, ...broker.features.flatMap(({ handlers = [] }) => handlers)],
      brokerServices(settings, services, broker, { topicMeters, recentBrokers, schemaValidation, telemetry }, deps),
      authorizer,
    )
  }
  return tables
}

function createTelemetry(
  services: NodeServices,
  { loader }: MetadataSide,
  { metrics }: ServicesDependencies,
): ClientTelemetry {
  const { scheduler: clock, random, logger } = services
  const telemetry = new ClientTelemetry({ clock, random, logger, config: () => services.config })
  loader.addPublisher(telemetry)
  registerClientTelemetryMetrics(metrics, telemetry)
  return telemetry
}

/** Returns null if no authorizer is configured, which allows everything. */
function createAuthorizer(
  { config }: NodeSettings,
  { loader }: MetadataSide,
  { audit }: ServicesDependencies,
): Authorizer | null {
  const standard = authorizerOf(config)
  return standard === null ? null : aclAuthorizer(standard, () => loader.publishedImage, audit)
}

function nodeServices(
  settings: NodeSettings,
  metadata: MetadataSide,
  { gateway, catchUp }: Pick<BrokerSide, 'gateway' | 'catchUp'>,
  apiTable: () => ApiTable,
  { scheduler, random, loggers, audit, dynamicConfig, voters, net }: ServicesDependencies,
): NodeServices {
  const image = (): MetadataImage => metadata.loader.publishedImage
  return {
    nodeId: brandedNodeId(settings.config.nodeId),
    clusterId: settings.clusterId,
    get config() {
      return dynamicConfig.current
    },
    explicitConfig: settings.explicit,
    scheduler,
    random,
    logger: loggers.get('kafka.server.KafkaApis'),
    image,
    imageChanges: metadata.imageChanges,
    metadata: catchUp,
    controller: gateway,
    loggers,
    audit,
    supportedFeatures,
    apiTable,
    voters,
    lookUp: (host) => net.lookUp(host),
    staticCredentialsOf: (user) => staticCredentialsOf(user, settings.layout, credentialSourcesOf(dynamicConfig)),
  }
}

function brokerServices(
  { layout }: NodeSettings,
  services: NodeServices,
  broker: BrokerSide,
  {
    topicMeters,
    recentBrokers,
    schemaValidation,
    telemetry,
  }: Pick<BrokerServices, 'topicMeters' | 'recentBrokers' | 'schemaValidation' | 'telemetry'>,
  { fs, reporter, peerServices, batchWorkers, scheduler, calendar }: ServicesDependencies,
): BrokerServices {
  const { replicas, fetchSessions, groups, producerIds, topicCreation } = broker
  const { coordinator: transactions, admission: transactionAdmission } = broker.transactions
  const { coordinator: shareCoordinator, groups: shareGroups, endOffsets, consumption: shareConsumption } = broker.share
  const own = {
    replicas,
    fetchSessions,
    readers: reporter!.readers,
    groups,
    transactions,
    transactionAdmission,
    producerIds,
    topicCreation,
    topicMeters,
    recentBrokers,
    schemaValidation,
    logDirectories: logDirectories(broker, layout.metadataDirectory, fs),
    shareCoordinator,
    shareGroups,
    shareConsumption,
    endOffsets,
    telemetry,
    produceGate: new ProduceGate(),
    recordChecks: new RecordChecks({ replicas, batchWorkers, scheduler, calendar }),
    reports: reporter!,
    peerServices,
    readReplicaBatches: replicas.readBatches.bind(replicas),
  }
  // Spreading would evaluate the `config` getter only once.
  return Object.defineProperties(own, Object.getOwnPropertyDescriptors(services)) as typeof own & NodeServices
}

function logDirectories({ logs, share }: BrokerSide, metadataDirectory: string, fs: World['fs']): LogDirectories {
  return {
    move: (topicPartition, path) => logs.moves.request(topicPartition, path),
    metadata: () => ({ path: metadataDirectory, device: spaceOf(fs, metadataDirectory)?.device }),
    list: () => {
      const moving = logs.moves.futures
      const all = [...logs.logs()]
      const blocked = share.deadLetters.blocked.reasonsByPartition()
      return logs.directories.map(({ path, directoryId, state, uncleanable }): LogDirectoryView => {
        const problems = new Map(
          uncleanable.map(({ topicPartition, problem }) => [topicPartitionName(topicPartition), problem]),
        )
        const here = all.filter(({ directory }) => dirname(directory) === path)
        const replicas = here.map((log) => ({
          topicPartition: log.topicPartition,
          sizeBytes: log.sizeBytes,
          offsetLag: Math.max(0, log.highWatermark - log.logEndOffset),
          uncleanable: problems.get(topicPartitionName(log.topicPartition)) ?? null,
          blockedDeadLetters: blocked.get(topicPartitionName(log.topicPartition)) ?? [],
        }))
        const space = state === 'online' ? spaceOf(fs, path) : null
        const futures = moving
          .filter(({ target }) => target === path)
          .map(({ topicPartition, copiedBytes, offsetLag }) => ({ topicPartition, sizeBytes: copiedBytes, offsetLag }))
        const reclaimableBytes = logs.trash.evictor.reclaimableBytes(path)
        const view = { path, directoryId, isCordoned: logs.isCordoned(path), reclaimableBytes, replicas, futures }
        return space === null ? { ...view, state: 'offline', ...NO_SPACE } : { ...view, state, ...space }
      })
    },
  }
}

const NO_SPACE = { totalBytes: -1, usableBytes: -1 }
