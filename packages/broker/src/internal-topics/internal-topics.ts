/**
 * The topics in which coordinators store their state. This list is used by FindCoordinator, by topic creation, by the
 * readiness check for new topics and by the coordinator metrics.
 */
import { sharePartitionOf } from '@kavka/coordinator'
import type { GroupCoordinator, ShareCoordinator, TransactionCoordinator } from '@kavka/coordinator'
import { brokerConfigKeys, SEGMENT_BYTES_MIN } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import { ErrorCode, GROUP_METADATA_TOPIC, SHARE_GROUP_STATE_TOPIC, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import { CLUSTER } from '../security/authorizer.ts'
import type { May } from '../security/permission.ts'

/** As in Kafka's metric names. */
export type CoordinatorName = 'group' | 'transaction' | 'share'

export type CoordinatorPermission = 'Describe Group' | 'Describe TransactionalId' | 'ClusterAction Cluster'

export interface KeyOwners {
  readonly groups: Pick<GroupCoordinator, 'partitionOf'>
  readonly transactions: Pick<TransactionCoordinator, 'partitionOf'>
  readonly shareCoordinator: Pick<ShareCoordinator, 'partitionOf'>
}

export interface KeyRejection {
  readonly errorCode: number
  readonly errorMessage: string | null
}

interface KeyLookup {
  readonly apiVersion: number
  readonly may: May<CoordinatorPermission>
}

interface TopicSettings {
  readonly numPartitions: number
  readonly replicationFactor: number
  readonly replicationFactorKey: string
  readonly configs: Readonly<Record<string, string | number>>
}

export interface InternalTopic {
  readonly name: string
  readonly coordinator: CoordinatorName
  /** The key type of FindCoordinator. */
  readonly keyType: number
  settings(config: BrokerConfig): TopicSettings
  /** Null if the client may look up the key. A rejected lookup does not create the topic. */
  rejectionOf(key: string, lookup: KeyLookup): KeyRejection | null
  partitionOf(key: string, owners: KeyOwners): number | KeyRejection
}

const SHARE_KEYS_FROM_VERSION = 6

export const INTERNAL_TOPICS: readonly InternalTopic[] = [
  {
    name: GROUP_METADATA_TOPIC,
    coordinator: 'group',
    keyType: 0,
    settings: (config) => ({
      numPartitions: config.offsetsTopicNumPartitions,
      replicationFactor: config.offsetsTopicReplicationFactor,
      replicationFactorKey: brokerConfigKeys.offsetsTopicReplicationFactor.name,
      configs: {
        'cleanup.policy': 'compact',
        'compression.type': 'producer',
        'segment.bytes': segmentBytes(config.offsetsTopicSegmentBytes),
      },
    }),
    rejectionOf: (key, { may }) => (may('Describe Group', key) ? null : rejected(ErrorCode.GROUP_AUTHORIZATION_FAILED)),
    partitionOf: (key, { groups }) => groups.partitionOf(key),
  },
  {
    name: TRANSACTION_STATE_TOPIC,
    coordinator: 'transaction',
    keyType: 1,
    settings: (config) => ({
      numPartitions: config.transactionStateLogNumPartitions,
      replicationFactor: config.transactionStateLogReplicationFactor,
      replicationFactorKey: brokerConfigKeys.transactionStateLogReplicationFactor.name,
      configs: {
        'cleanup.policy': 'compact',
        'compression.type': 'uncompressed',
        'min.insync.replicas': config.transactionStateLogMinIsr,
        'segment.bytes': segmentBytes(config.transactionStateLogSegmentBytes),
        'unclean.leader.election.enable': 'false',
      },
    }),
    rejectionOf: (key, { may }) =>
      may('Describe TransactionalId', key) ? null : rejected(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
    partitionOf: (key, { transactions }) => transactions.partitionOf(key),
  },
  {
    name: SHARE_GROUP_STATE_TOPIC,
    coordinator: 'share',
    keyType: 2,
    settings: (config) => ({
      numPartitions: config.shareCoordinatorStateTopicNumPartitions,
      replicationFactor: config.shareCoordinatorStateTopicReplicationFactor,
      replicationFactorKey: brokerConfigKeys.shareCoordinatorStateTopicReplicationFactor.name,
      configs: {
        // The share coordinator deletes superseded records itself.
        'cleanup.policy': 'delete',
        'compression.type': 'producer',
        'min.insync.replicas': config.shareCoordinatorStateTopicMinIsr,
        'retention.ms': -1,
        'segment.bytes': segmentBytes(config.shareCoordinatorStateTopicSegmentBytes),
      },
    }),
    rejectionOf: (_key, { may, apiVersion }) => {
      if (apiVersion < SHARE_KEYS_FROM_VERSION)
        return rejected(
          ErrorCode.INVALID_REQUEST,
          'Finding a share coordinator requires FindCoordinator version 6 or later.',
        )
      if (may('ClusterAction Cluster', CLUSTER)) return null
      return rejected(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'Cluster authorization failed.')
    },
    partitionOf: (key, { shareCoordinator }) => {
      const sharePartition = sharePartitionOf(key)
      return sharePartition === null
        ? rejected(ErrorCode.INVALID_REQUEST, 'The key of a share coordinator is groupId:topicId:partition.')
        : shareCoordinator.partitionOf(sharePartition)
    },
  },
]

export function internalTopicNamed(name: string): InternalTopic | undefined {
  return INTERNAL_TOPICS.find((topic) => topic.name === name)
}

function rejected(errorCode: number, errorMessage: string | null = null): KeyRejection {
  return { errorCode, errorMessage }
}

/** The broker setting accepts sizes below the minimum of the topic setting. */
function segmentBytes(configured: number): number {
  return Math.max(SEGMENT_BYTES_MIN, configured)
}
