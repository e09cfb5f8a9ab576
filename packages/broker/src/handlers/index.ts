/** Lists every API that Kavka serves, by listener role. The ApiVersions response is computed from these lists. */
import { controllerApiKeys } from '@kavka/controller'
import { apis, ErrorCode } from '@kavka/protocol'
import { alterClientQuotasHandler } from './security/alter-client-quotas.ts'
import { alterConfigsHandler } from './configs/alter-configs.ts'
import { alterReplicaLogDirsHandler } from './cluster/alter-replica-log-dirs.ts'
import { alterPartitionReassignmentsHandler } from './forwarded/alter-partition-reassignments.ts'
import { alterUserScramCredentialsHandler } from './security/alter-user-scram-credentials.ts'
import type { AnyApiHandler } from './api-table.ts'
import { apiVersionsHandler } from './cluster/api-versions.ts'
import { topicsOfCommit } from './groups/committed-topics.ts'
import { consumerGroupDescribeHandler } from './groups/consumer-group-describe.ts'
import { consumerGroupHeartbeatHandler } from './groups/consumer-group-heartbeat.ts'
import { createAclsHandler } from './security/create-acls.ts'
import { createPartitionsHandler } from './forwarded/create-partitions.ts'
import { createTopicsHandler } from './forwarded/create-topics.ts'
import { deleteAclsHandler } from './security/delete-acls.ts'
import { deleteGroupsHandler } from './groups/delete-groups.ts'
import { deleteRecordsHandler } from './records/delete-records.ts'
import { deleteTopicsHandler } from './forwarded/delete-topics.ts'
import { describeAclsHandler } from './security/describe-acls.ts'
import { describeClientQuotasHandler } from './security/describe-client-quotas.ts'
import { describeClusterHandler } from './cluster/describe-cluster.ts'
import { describeConfigsHandler } from './configs/describe-configs.ts'
import { describeGroupsHandler } from './groups/describe-groups.ts'
import { describeLogDirsHandler } from './cluster/describe-log-dirs.ts'
import { describeProducersHandler } from './records/describe-producers.ts'
import { describeQuorumHandler } from './forwarded/describe-quorum.ts'
import { describeTopicPartitionsHandler } from './cluster/describe-topic-partitions.ts'
import { describeUserScramCredentialsHandler } from './security/describe-user-scram-credentials.ts'
import { electLeadersHandler } from './forwarded/elect-leaders.ts'
import { brokerExtensionHandlers, forwardedExtensionHandlers } from './extensions.ts'
import { fetchHandler } from './records/fetch.ts'
import { findCoordinatorHandler } from './groups/find-coordinator.ts'
import { heartbeatHandler } from './groups/heartbeat.ts'
import { incrementalAlterConfigsHandler } from './configs/incremental-alter-configs.ts'
import { initProducerIdHandler } from './records/init-producer-id.ts'
import { joinGroupHandler } from './groups/join-group.ts'
import { leaveGroupHandler } from './groups/leave-group.ts'
import { listConfigResourcesHandler } from './configs/list-config-resources.ts'
import { listGroupsHandler } from './groups/list-groups.ts'
import { listOffsetsHandler } from './records/list-offsets.ts'
import { listPartitionReassignmentsHandler } from './forwarded/list-partition-reassignments.ts'
import { metadataHandler } from './cluster/metadata.ts'
import { offsetCommitHandler } from './groups/offset-commit.ts'
import { offsetDeleteHandler } from './groups/offset-delete.ts'
import { offsetFetchHandler } from './groups/offset-fetch.ts'
import { offsetForLeaderEpochHandler } from './records/offset-for-leader-epoch.ts'
import { produceHandler } from './records/produce.ts'
import { createDelegationTokenHandler } from './authentication/create-delegation-token.ts'
import { describeDelegationTokenHandler } from './authentication/describe-delegation-token.ts'
import { expireDelegationTokenHandler, renewDelegationTokenHandler } from './authentication/token-expiry.ts'
import { saslAuthenticateHandler } from './authentication/sasl-authenticate.ts'
import { saslHandshakeHandler } from './authentication/sasl-handshake.ts'
import { shareGroupHeartbeatHandler } from './share-groups/share-group-heartbeat.ts'
import { shareGroupDescribeHandler } from './share-groups/share-group-describe.ts'
import { describeShareGroupOffsetsHandler } from './share-groups/describe-share-group-offsets.ts'
import { alterShareGroupOffsetsHandler } from './share-groups/alter-share-group-offsets.ts'
import { deleteShareGroupOffsetsHandler } from './share-groups/delete-share-group-offsets.ts'
import { initializeShareGroupStateHandler } from './share-state/initialize-share-group-state.ts'
import { readShareGroupStateHandler } from './share-state/read-share-group-state.ts'
import { writeShareGroupStateHandler } from './share-state/write-share-group-state.ts'
import { deleteShareGroupStateHandler } from './share-state/delete-share-group-state.ts'
import { readShareGroupStateSummaryHandler } from './share-state/read-share-group-state-summary.ts'
import type { BrokerServices, NodeServices } from './services.ts'
import { afterMetadataCatchUp, withMetadataCatchUp } from './unknown-topics.ts'
import { streamsGroupDescribeHandler } from './groups/streams-group-describe.ts'
import { streamsGroupHeartbeatHandler } from './groups/streams-group-heartbeat.ts'
import { streamsGroupTopologyDescriptionUpdateHandler } from './groups/streams-group-topology-description-update.ts'
import { shareAcknowledgeHandler } from './share/share-acknowledge.ts'
import { shareFetchHandler } from './share/share-fetch.ts'
import { getTelemetrySubscriptionsHandler, pushTelemetryHandler } from './cluster/telemetry.ts'
import { syncGroupHandler } from './groups/sync-group.ts'
import { addOffsetsToTxnHandler } from './transactions/add-offsets-to-txn.ts'
import { addPartitionsToTxnHandler } from './transactions/add-partitions-to-txn.ts'
import { describeTransactionsHandler } from './transactions/describe-transactions.ts'
import { endTxnHandler } from './transactions/end-txn.ts'
import { listTransactionsHandler } from './transactions/list-transactions.ts'
import { txnOffsetCommitHandler } from './transactions/txn-offset-commit.ts'
import { writeTxnMarkersHandler } from './transactions/write-txn-markers.ts'
import { addRaftVoterHandler, removeRaftVoterHandler, unregisterControllerHandler } from './forwarded/quorum-changes.ts'
import { unregisterBrokerHandler } from './forwarded/unregister-broker.ts'
import { updateFeaturesHandler } from './forwarded/update-features.ts'

/** Drops forwarded APIs that the controller does not implement, so that they are not advertised. */
function answerable(handlers: readonly AnyApiHandler<NodeServices>[]): readonly AnyApiHandler<NodeServices>[] {
  return handlers.filter(
    ({ apiKey }) => apis.get(apiKey)?.forwardedToController !== true || controllerApiKeys.includes(apiKey),
  )
}

/** Served on both listener roles. Brokers forward admin requests, and controllers handle them (KIP-919). */
const sharedHandlers: readonly AnyApiHandler<NodeServices>[] = [
  ...answerable([
    apiVersionsHandler,
    createTopicsHandler,
    deleteTopicsHandler,
    createPartitionsHandler,
    withMetadataCatchUp(describeConfigsHandler, ErrorCode.LEADER_NOT_AVAILABLE),
    alterConfigsHandler,
    incrementalAlterConfigsHandler,
    electLeadersHandler,
    alterPartitionReassignmentsHandler,
    listPartitionReassignmentsHandler,
    describeQuorumHandler,
    updateFeaturesHandler,
    describeClusterHandler,
    unregisterBrokerHandler,
    addRaftVoterHandler,
    removeRaftVoterHandler,
    unregisterControllerHandler,
    alterClientQuotasHandler,
    alterUserScramCredentialsHandler,
    describeUserScramCredentialsHandler,
    createAclsHandler,
    deleteAclsHandler,
    describeAclsHandler,
    createDelegationTokenHandler,
    renewDelegationTokenHandler,
    expireDelegationTokenHandler,
    describeDelegationTokenHandler,
    ...forwardedExtensionHandlers,
  ]),
  // On a listener without SASL, these handlers return Kafka's error. Clients report that error more clearly than they
  // report a missing API.
  saslHandshakeHandler,
  saslAuthenticateHandler,
]

export const controllerHandlers: readonly AnyApiHandler<NodeServices>[] = sharedHandlers

export const brokerHandlers: readonly AnyApiHandler<BrokerServices>[] = [
  ...sharedHandlers,
  ...brokerExtensionHandlers,
  produceHandler,
  fetchHandler,
  withMetadataCatchUp(listOffsetsHandler),
  metadataHandler,
  withMetadataCatchUp(offsetForLeaderEpochHandler),
  withMetadataCatchUp(deleteRecordsHandler),
  alterReplicaLogDirsHandler,
  describeLogDirsHandler,
  withMetadataCatchUp(describeProducersHandler),
  withMetadataCatchUp(describeTopicPartitionsHandler, ErrorCode.LEADER_NOT_AVAILABLE),
  describeClientQuotasHandler,
  listConfigResourcesHandler,
  getTelemetrySubscriptionsHandler,
  pushTelemetryHandler,
  deleteGroupsHandler,
  describeGroupsHandler,
  findCoordinatorHandler,
  heartbeatHandler,
  initProducerIdHandler,
  joinGroupHandler,
  leaveGroupHandler,
  listGroupsHandler,
  afterMetadataCatchUp(offsetCommitHandler, 'Read Topic', topicsOfCommit),
  offsetDeleteHandler,
  offsetFetchHandler,
  syncGroupHandler,
  consumerGroupDescribeHandler,
  consumerGroupHeartbeatHandler,
  streamsGroupDescribeHandler,
  streamsGroupHeartbeatHandler,
  streamsGroupTopologyDescriptionUpdateHandler,
  shareAcknowledgeHandler,
  shareFetchHandler,
  shareGroupHeartbeatHandler,
  shareGroupDescribeHandler,
  describeShareGroupOffsetsHandler,
  alterShareGroupOffsetsHandler,
  deleteShareGroupOffsetsHandler,
  initializeShareGroupStateHandler,
  readShareGroupStateHandler,
  writeShareGroupStateHandler,
  deleteShareGroupStateHandler,
  readShareGroupStateSummaryHandler,
  addOffsetsToTxnHandler,
  afterMetadataCatchUp(addPartitionsToTxnHandler, 'Write Topic', ({ v3AndBelowTopics }) => v3AndBelowTopics),
  describeTransactionsHandler,
  endTxnHandler,
  listTransactionsHandler,
  afterMetadataCatchUp(txnOffsetCommitHandler, 'Read Topic', topicsOfCommit),
  writeTxnMarkersHandler,
]
