/** Connects the broker reports to the parts of the node that they describe. */
import { BrokerReporter } from '@kavka/broker'
import type { DynamicConfig, RequestQuotas, TopicMeters } from '@kavka/broker'
import { minInsyncReplicas } from '@kavka/controller'
import { HEAP_SHARES } from '@kavka/kernel'
import type { Logger, Random, Scheduler } from '@kavka/kernel'
import type { Listener } from '@kavka/network'
import type { NodeId } from '@kavka/protocol'
import type { OverloadWatch } from '../vitals/overload-watch.ts'
import type { BrokerSide } from './broker-side.ts'
import { conditionReports } from './condition-reports.ts'
import { loadReports } from './load-reports.ts'
import type { MetadataSide } from './metadata-side.ts'
import { strayReports } from './stray-reports.ts'

interface ReporterDependencies {
  readonly process: { readonly lastingHeapBytesMax: number }
  readonly build: string
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly random: Random
  readonly metadata: MetadataSide
  readonly topicMeters: TopicMeters
  readonly overload: OverloadWatch
  readonly quotas: RequestQuotas
  readonly dynamicConfig: DynamicConfig
  readonly interBrokerListener: string
  readonly keptMetadataLogs: () => readonly string[]
  readonly listeners: () => readonly Listener[]
}

export function createReporter(nodeId: NodeId, broker: BrokerSide, deps: ReporterDependencies): BrokerReporter {
  const { scheduler, random, topicMeters, quotas, interBrokerListener } = deps
  const image = () => deps.metadata.loader.publishedImage
  return new BrokerReporter({
    nodeId,
    build: deps.build,
    scheduler,
    random,
    logger: deps.logger,
    lagHistoryBytesMax: deps.process.lastingHeapBytesMax * HEAP_SHARES.lagHistories,
    topicMeters,
    image,
    imageChanges: deps.metadata.imageChanges,
    brokerEpoch: () => broker.membership.brokerEpoch,
    interBrokerListener,
    replicationProblems: () => broker.replicationCheck?.problems ?? [],
    minIsr: (topic) => minInsyncReplicas(image(), { config: deps.dynamicConfig.current }, topic),
    currentConfig: () => deps.dynamicConfig.current,
    offlineDirectories: () =>
      broker.logs.directories.filter(({ state }) => state === 'offline').map(({ path }) => path),
    fullDirectories: () => broker.logs.directories.filter(({ isFull }) => isFull).map(({ path }) => path),
    isExhausted: () => broker.logs.directories.some(({ isExhausted }) => isExhausted),
    lostQuorum: () => deps.metadata.lostQuorum(),
    controller: broker.gateway,
    probes: broker.channels.channel('probes'),
    replicas: broker.replicas,
    features: [
      ...broker.features,
      conditionReports(broker, deps.metadata, deps.overload),
      loadReports(deps.overload.survey, scheduler),
      strayReports(broker.logs, deps.keptMetadataLogs),
    ],
    placement: broker.placement,
    groups: broker.groups,
    transactions: broker.transactions.coordinator,
    shareGroups: broker.share.groups,
    shareConsumption: broker.share.consumption,
    brokers: broker.channels.channel('reports'),
    peers: () => deps.listeners().flatMap((listener) => [...listener.peers()]),
    quotaShares: () => [...quotas.shares('consumer_byte_rate'), ...quotas.shares('request_percentage')],
  })
}
