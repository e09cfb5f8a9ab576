/**
 * A Kafka client: connections, cluster metadata, producer, consumers and admin requests, with Kafka's retry behavior.
 */
export { KafkaClient } from './cluster/kafka-client.ts'
export type { ClientDeps } from './cluster/kafka-client.ts'
export type { CallOptions, RetryPolicy } from './cluster/request-with-retries.ts'
export type { BrokerView, ClusterView, PartitionView, TopicView } from './cluster/cluster-view.ts'
export { isRetriable } from './cluster/retriable.ts'
export { BrokerConnection } from './connection/broker-connection.ts'
export type { ConnectionOptions, RequestOptions } from './connection/broker-connection.ts'
export type { Dial } from './connection/open-socket.ts'
export { connectPlain } from './connection/plain-socket.ts'
export type { ConnectionSocket } from './connection/connection-socket.ts'
export { ClientTls } from './connection/security/client-tls.ts'
export { securityOf, UNSECURED } from './connection/security/connection-security.ts'
export type { ConnectionSecurity } from './connection/security/connection-security.ts'
export { credentialOf, credentialOfSalted, parseLoginModules } from '@kavka/security'
export type { ScramMechanism } from '@kavka/security'
export { bearer, plain, scram } from './connection/security/login-methods.ts'
export type { ClientExchange, LoginMethod } from './connection/security/login-methods.ts'
export type { RequestObserver, SentRequest } from './connection/request-observer.ts'
export { tokenSourceOf } from './connection/security/token-source.ts'
export type { ApiVersions } from './connection/api-versions.ts'
export type { RequestBody, RequestOf, ResponseOf } from './connection/api.ts'
export { addressText, parseBrokerAddress } from './connection/broker-address.ts'
export type { BrokerAddress } from './connection/broker-address.ts'
export { clientKeys } from './config/client-keys.ts'
export type { ClientConfig } from './config/client-keys.ts'
export { loadClientConfig } from './config/load-config.ts'
export type { ClientProperties } from './config/load-config.ts'
export { readPropertiesFile } from './config/read-properties-file.ts'
export { checkedCredentials } from './credentials/checked-credentials.ts'
export { hasCredentials, withoutCredentials } from './credentials/credential-keys.ts'
export { loginOptionsOf, withoutStoreFiles } from './config/login-options.ts'
export { mergedProperties } from './credentials/merged-properties.ts'
export { checkPrivateHostName } from '@kavka/security'
export { misspellingWarnings } from './settings-check/unknown-settings.ts'
export {
  AuthenticationError,
  BrokerError,
  ClientClosedError,
  ClientConfigError,
  ClientError,
  ConnectionLostError,
  DeadlineError,
  noneIfFailed,
  NotConnectedError,
  nullIfFailed,
  RequestTimeoutError,
  throwFirstError,
  throwUnlessNone,
  UnsupportedVersionError,
} from './errors.ts'
export type { Outcome } from './errors.ts'
export { Producer } from './producer/producer.ts'
export type { ProducerRecord } from './producer/producer-record.ts'
export { recordBytes } from './producer/record-batch.ts'
export type { RecordMetadata } from './producer/single-record.ts'
export { RecordSlice } from './producer/record-slice.ts'
export type { RecordStream, StreamBatch } from './producer/record-stream.ts'
export type { PendingLimits } from './producer/pending-memory.ts'
export type { SendOptions } from './producer/producer-options.ts'
export type { PartitionResult, TopicRecords } from './producer/record-sets.ts'
export type { GroupMetadata } from './producer/transactions.ts'
export { partitionOfKey } from './producer/murmur2.ts'
export { Consumer } from './consumer/consumer.ts'
export type { RebalanceListener, Restart, SubscribeOptions } from './consumer/subscribe-options.ts'
export type { PartitionProgress, TakenRecords } from './consumer/assigned-partition.ts'
export { assignorOf } from './group/assignors.ts'
export { joinProtocolOf } from './group/join-protocol.ts'
export type { JoinProtocol } from './group/join-protocol.ts'
export type { ConsumerRecord } from './consumer/consumer-record.ts'
export type { Obstacle } from './consumer/obstacles.ts'
export { ShareConsumer } from './share-consumer/share-consumer.ts'
export type { ShareRecord } from './share-consumer/acquired-records.ts'
export { AcquiredRecords } from './share-consumer/acquired-records.ts'
export { ShareMembership } from './share-consumer/share-membership.ts'
export { ShareSession } from './share-consumer/share-session.ts'
export type { SharePartition } from './share-consumer/share-session.ts'
export { AcknowledgeType } from './share-consumer/acknowledge-type.ts'
export { commitOffsets, fetchCommitted, NON_MEMBER, REBALANCE_CODES } from './group/committed-offsets.ts'
export type { CommittedOffset, OffsetToCommit } from './group/committed-offsets.ts'
export { deleteGroup } from './admin/delete-group.ts'
export { deleteGroupOffsets } from './admin/delete-group-offsets.ts'
export { deleteRecords } from './admin/delete-records.ts'
export type { RecordsToDelete } from './admin/delete-records.ts'
export { describeConsumerGroup, requestClassicGroup } from './admin/describe-consumer-group.ts'
export type { DescribedGroup, DescribedMember } from './admin/describe-consumer-group.ts'
export { listGroups } from './admin/list-groups.ts'
export type { ListOptions } from './admin/coordinator-requests.ts'
export type { ListedGroup } from './admin/list-groups.ts'
export { requestFromLeaders } from './admin/leader-requests.ts'
export type { LeaderResult } from './admin/leader-requests.ts'
export { listedOffsetsAt, listOffsets, offsetsAt, OffsetTime } from './admin/list-offsets.ts'
export type { ListedOffset, OffsetQuery } from './admin/list-offsets.ts'
export {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  describeShareGroup,
  describeShareGroupOffsets,
} from './admin/share-groups.ts'
export type { DescribedShareGroup, ShareGroupOffset } from './admin/share-groups.ts'
export type { Connect } from './cluster/connection-pool.ts'
export {
  activeController,
  controllerIdOf,
  controllerIn,
  DESCRIBE_QUORUM_REQUEST,
  requestQuorum,
} from './admin/active-controller.ts'
export { addVoter, describeQuorum, QuorumChangeError, removeVoter, unregisterController } from './admin/quorum.ts'
export type { QuorumDescription } from './admin/quorum.ts'
export type { ActiveController } from './admin/active-controller.ts'
export { bootstrapAddresses } from './cluster/bootstrap.ts'
export { describeCluster, fencedBrokers } from './admin/describe-cluster.ts'
export { positionIn, resolvePosition } from './admin/positions.ts'
export type { Position, ResolvedPosition } from './admin/positions.ts'
export { epochEnds } from './consumer/epoch-ends.ts'
export type { EpochEnd } from './consumer/epoch-ends.ts'
export { AbortedTransactions } from './consumer/fetched-records.ts'
export type { FetchedBatch } from './consumer/fetched-records.ts'
export { detached, memoryOf, readFetched } from './consumer/record-queue.ts'
export type { DecodeLimit, FetchedRecords, RecordQueue } from './consumer/record-queue.ts'
export { ACL_OPERATIONS, ACL_SUPPORTED_OPERATIONS } from './admin/acl-names.ts'
export {
  abortedTransactionsAt,
  followerSource,
  leaderSource,
  readBatches,
  readRecordQueue,
  readRecords,
} from './consumer/partition-reader.ts'
export type { PartitionSource } from './consumer/partition-reader.ts'
export type { AclOperation, AclResourceType } from './admin/acl-names.ts'
export { createAcls, createAclsRequest, deleteAcls, deleteAclsRequest, listAcls } from './admin/acls.ts'
export type { Acl } from './admin/acls.ts'
export {
  alterConfigs,
  alterManyConfigs,
  describeConfigs,
  describeManyConfigs,
  describeTopicSetting,
} from './admin/configs.ts'
export type { ConfigChange, ConfigEntry, ConfigResource } from './admin/configs.ts'
export { describeStreamsGroup } from './admin/describe-streams-group.ts'
export { describeLogDirs } from './admin/log-dirs.ts'
export type { LogDir } from './admin/log-dirs.ts'
export { alterQuotas, alterQuotasRequest, describeQuotas } from './admin/quotas.ts'
export type { Quota, QuotaEntity } from './admin/quotas.ts'
export { alterReassignments, electLeaders, listReassignments } from './admin/reassignments.ts'
export type { ElectionType, Reassignment } from './admin/reassignments.ts'
export { alterCredentials, describeCredentials } from './admin/scram-credentials.ts'
export { createPartitions, createTopics, deleteTopics, deleteTopicsRequest } from './admin/topics.ts'
export type { NewTopic } from './admin/topics.ts'
export { writeAbortMarker } from './admin/abort-marker.ts'
export type { OpenTransaction } from './admin/abort-marker.ts'
export { describeProducers, producersFromLeaders } from './admin/describe-producers.ts'
export type { ProducerState } from './admin/describe-producers.ts'
export {
  describeTransaction,
  describeTransactionsOn,
  findTransaction,
  listTransactions,
  terminateTransaction,
} from './admin/transactions.ts'
export { findHangingTransactions, transactionAt } from './admin/hanging-transactions.ts'
export type { PartitionTransaction } from './admin/hanging-transactions.ts'
export type { DescribedTransaction } from './admin/transactions.ts'
export { deleteUser, describeUser, describeUsers, listUsers, setUserPassword } from './admin/users.ts'
export type { ScramUser } from './admin/users.ts'
export { requestRegistry } from './registry-request.ts'
export type { RegistryResponse } from './registry-request.ts'
export { codecsOf } from './connection/api.ts'
