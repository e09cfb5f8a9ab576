/** The interfaces between a broker and its optional features. */
import type { AnyApiHandler, BrokerChannels, BrokerServices, FeatureReports, LoggerLevels } from '@kavka/broker'
import type { ControllerChannel, MetadataImage, MetadataPublisher } from '@kavka/controller'
import type { BrokerConfig, BufferPool, Metrics, TopicConfig } from '@kavka/kernel'
import type { BrokerSelfReport, NodeId } from '@kavka/protocol'
import type { ReplicaManagerShell } from '@kavka/replication'
import type { LogManager } from '@kavka/storage'
import type { BrokerConnectorDeps } from '../http/broker-connector.ts'
import type { World } from '../world/world.ts'

export interface Feature extends FeatureReports {
  readonly handlers?: readonly AnyApiHandler<BrokerServices>[]
  /** Receives each image before the replicas do. */
  prepare?(image: MetadataImage): void
  /** Receives each image after the replicas and before the coordinators. */
  readonly publish?: MetadataPublisher['publish']
  /** Called once, before the first image. */
  useListeners?(listeners: Pick<BrokerConnectorDeps, 'connectLocally'>): void
  /** `self` returns this broker's report for the current scrape. */
  registerMetrics(metrics: Metrics, self: () => BrokerSelfReport | null): void
  /** The kinds of health verdict that get no metric, because the cluster does not use the feature. */
  unusedVerdicts?(self: BrokerSelfReport | null): readonly string[]
  stop?(): void
}

/** The parts of a broker that every feature receives. */
export interface FeatureHost extends Pick<World, 'scheduler' | 'calendar' | 'random'> {
  readonly nodeId: NodeId
  readonly clusterId: string
  readonly loggers: LoggerLevels
  readonly controller: ControllerChannel
  readonly channels: BrokerChannels
  readonly logs: LogManager
  /** For records from a bucket or from another cluster. */
  readonly buffers: BufferPool
  readonly replicas: ReplicaManagerShell
  /** The image that the replicas have applied. It is empty until the broker has registered. */
  readonly image: () => MetadataImage
  /** The newest image that the node has replayed. */
  readonly publishedImage: () => MetadataImage
  readonly config: () => BrokerConfig
  readonly topicConfig: (topic: string) => TopicConfig
}
