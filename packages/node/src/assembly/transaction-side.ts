/**
 * Assembles a broker's transaction support: the coordinator, the marker sender, and verification for the partitions
 * that it leads.
 */
import { HEAP_SHARES } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { BrokerChannels, DynamicConfig, MetadataCatchUp, SendTrashNotes } from '@kavka/broker'
import {
  PartitionVerifier,
  LogBackedTransactionCoordinator,
  markerChannel,
  MarkerSender,
  TransactionAdmission,
} from '@kavka/coordinator'
import type { GroupCoordinator, ProducerIds } from '@kavka/coordinator'
import type { CoordinatorMeters } from '../metrics/coordinator-meters.ts'
import type { World } from '../world/world.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'

export interface TransactionSide {
  readonly coordinator: LogBackedTransactionCoordinator
  readonly admission: TransactionAdmission
  readonly markers: MarkerSender
  stop(): void
}

interface TransactionSideDependencies extends PartDependencies, Pick<World, 'calendar' | 'process'> {
  readonly channels: Pick<BrokerChannels, 'channel'>
  readonly catchUp: MetadataCatchUp
  readonly createTransactionLog: () => void
  readonly storeOutcomes: SendTrashNotes
  readonly meters: Pick<CoordinatorMeters, 'partitionLoaded' | 'partitionVerified'>
  readonly replicas: ReplicaManager
  readonly groups: GroupCoordinator
  readonly producerIds: ProducerIds
  readonly dynamicConfig: DynamicConfig
  readonly image: () => MetadataImage
  readonly isCurrentBroker: () => boolean
}

/** The memory of one transactional ID. */
const ID_BYTES = 441

export function createTransactionSide({ config }: NodeSettings, deps: TransactionSideDependencies): TransactionSide {
  const { scheduler, replicas, groups, producerIds, dynamicConfig, image } = deps
  const nodeId = brandedNodeId(config.nodeId)
  const brokers = deps.channels.channel('transactions')
  const logger = deps.loggers.get('kafka.coordinator.transaction.TransactionCoordinator')
  const writerServices = {
    replicas,
    groups,
    scheduler: deps.calendar,
    image,
    config,
    get transactionAdmission() {
      return admission
    },
  }
  const markers = new MarkerSender({
    scheduler,
    logger,
    image,
    metadata: deps.catchUp,
    storeOutcomes: deps.storeOutcomes,
    channel: markerChannel(nodeId, brokers, writerServices),
  })
  const transactionalIdsMax = Math.floor((deps.process.heapBytesMax * HEAP_SHARES.transactionalIds) / ID_BYTES)
  const coordinator = new LogBackedTransactionCoordinator(
    { ...config, transactionalIdsMax },
    {
      replicas,
      scheduler,
      calendar: deps.calendar,
      logger,
      producerIds,
      markers,
      image,
      isCurrentBroker: deps.isCurrentBroker,
      onLoaded: (elapsedMs) => deps.meters.partitionLoaded('transaction', elapsedMs),
    },
  )
  const questions = new PartitionVerifier({
    nodeId,
    brokers,
    coordinator,
    image,
    scheduler,
    createTransactionLog: deps.createTransactionLog,
    onAnswered: deps.meters.partitionVerified,
  })
  const admission: TransactionAdmission = new TransactionAdmission(
    {
      verifies: () => dynamicConfig.current.transactionPartitionVerificationEnable,
      retryMs: config.addPartitionsToTxnRetryBackoffMs,
      retryMsMax: config.addPartitionsToTxnRetryBackoffMaxMs,
    },
    { questions, replicas, scheduler },
  )
  return {
    coordinator,
    admission,
    markers,
    stop: () => {
      markers.stop()
      coordinator.stop()
    },
  }
}
