/** Encodes and decodes the Kafka wire protocol. This package performs no I/O. */
export {
  comparePartitions,
  DEBUGGING_REPLICA_ID,
  leaderEpoch,
  nodeId,
  offset,
  topicPartitionName,
  ZERO_UUID,
} from './ids.ts'
export type { BrokerEpoch, LeaderEpoch, NodeId, Offset, PartitionEpoch, TopicPartition, Uuid } from './ids.ts'
export { DecodeError, EncodeError } from './wire/errors.ts'
export { Reader, READER_ELEMENTS_MAX } from './wire/reader.ts'
export { ExactReader } from './wire/exact-reader.ts'
export { Writer } from './wire/writer.ts'
export type { Bytes } from './wire/writer.ts'
export type { Encodable, MessageCodec } from './wire/codec.ts'
export { UNKNOWN_TAGS_MAX, UNKNOWN_TAG_BYTES_MAX } from './wire/unknown-tags.ts'
export type { UnknownTag } from './wire/unknown-tags.ts'
export { isReservedUuid, parseUuid, uuidAt, uuidFromBytes, uuidToBytes, writeUuid } from './wire/uuid.ts'
export * from './gen/index.ts'
export {
  coordinatorKeyType,
  decodeCoordinatorKey,
  decodeVersioned,
  decodeVersionedLeniently,
  encodeCoordinatorKey,
  encodeMetadataRecord,
  encodeVersioned,
  readMetadataRecordHead,
} from './stored-messages.ts'
export { ClientRole } from './client-role.ts'
export { fromLegacyForm, legacyHostFeatures, splitLegacyHost } from './legacy-forms.ts'
export { ApiKey, apis, standardApis } from './apis.ts'
export type { ApiDescription, ApiMessages, ApiName, ExtensionApiName } from './apis.ts'
export { ErrorCode, errorMessage, errorName, errorRow, errorRows } from './error-codes.ts'
export type { ErrorName } from './error-codes.ts'
export {
  decodeBody,
  decodeRequestHeader,
  decodeResponse,
  encodeRequestFrame,
  encodeResponseFrame,
  FRAME_LENGTH_BYTES,
  requestHeaderVersion,
  responseHeaderVersion,
} from './frames.ts'
export type { RequestHead, RequestToEncode } from './frames.ts'
export { errorCodesIn } from './error-codes-in.ts'
export { FrameAssembler } from './frame-assembler.ts'
export type { FramingFailure } from './frame-assembler.ts'
export {
  batchAttributes,
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCodecId,
  batchCrc,
  batchDeleteHorizonMs,
  batchExactBaseTimestamp,
  batchExactProducerId,
  batchHasUnsafeInt64,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLastSequence,
  batchLeaderEpoch,
  batchMagic,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  batchSizeBytes,
  batchTimestampType,
  BATCH_HEADER_BYTES,
  BatchField,
  CODEC_MASK,
  CONTROL_BIT,
  TRANSACTIONAL_BIT,
  DELETE_HORIZON_BIT,
  int64At,
  isLossBatch,
  LOG_APPEND_TIME_BIT,
  LOG_OVERHEAD_BYTES,
  sequenceAfter,
  setAttributes,
  setBaseOffsetAndLeaderEpoch,
  setBaseTimestamp,
  setProducerId,
  writeInt64At,
} from './records/batch-layout.ts'
export type { TimestampType } from './records/batch-layout.ts'
export { readBatchHeader, writeBatchHeader } from './records/batch-header.ts'
export { batchFault, computeBatchCrc, sealBatchCrc, setMaxTimestamp, verifyBatchCrc } from './records/batch-crc.ts'
export { crc32c } from './records/crc32c.ts'
export { batchesIn, batchStep, nextBatchBytes } from './records/batch-walk.ts'
export type { BatchStep } from './records/batch-walk.ts'
export { BatchBuilder } from './records/batch-builder.ts'
export type { RecordRanges } from './records/batch-builder.ts'
export { buildBatch } from './records/build-batch.ts'
export type { BatchOptions, RecordToWrite } from './records/build-batch.ts'
export {
  buildEndTransactionMarker,
  buildRaftControlBatch,
  ControlRecordType,
  readControlRecord,
} from './records/control-records.ts'
export type { ControlRecord } from './records/control-records.ts'
export { readLegacyMessage } from './records/legacy-records.ts'
export { checkProduceRecords } from './records/produce-records.ts'
export { openDecompressedRecords, openRecords, recordsOf } from './records/read-records.ts'
export { RecordCursor } from './records/record-cursor.ts'
export type { LogRecord, RecordHeader } from './records/record.ts'
export type { RecordFault } from './records/record-fault.ts'
export { compress, decompress, verifyCompressed } from './records/compression/compression.ts'
export { codecId, codecOfId, COMPRESSION_CODECS, DECOMPRESSED_BYTES_MAX } from './records/compression/codec.ts'
export type { CompressionCodec } from './records/compression/codec.ts'
export { coordinatorPartitionFor, javaAbs, javaStringHash } from './names/partition-hash.ts'
export {
  CLUSTER_METADATA_TOPIC,
  GROUP_METADATA_TOPIC,
  REST_PROXY_STATE_TOPIC,
  isInternalTopic,
  SHARE_GROUP_STATE_TOPIC,
  isTopicName,
  topicNameProblem,
  TRANSACTION_STATE_TOPIC,
  unifiedTopicName,
} from './names/topic-name.ts'
export { ConfigResourceType } from './config-resource-type.ts'
export {
  TRASHED_PARTITIONS_MAX,
  TRASHED_TOPIC_PARTITIONS_MAX,
  TRASHED_TOPICS_MAX,
  updateTrashRequest,
} from './trash-messages.ts'
export type { TrashedTopicSummary, TrashNote } from './trash-messages.ts'
export { BACKOFF_FROM_COUNT, REDELIVERY_BACKOFF_MS_MAX, redeliveryBackoffMs } from './redelivery-backoff.ts'
export { DLQ_HEADER_PREFIX, redriveGroupOf } from './redrive-group.ts'
export { offsetBefore, offsetsBetween } from './offset-gaps.ts'
export type { OffsetGap } from './offset-gaps.ts'
export { GROUPS_PER_PAGE, LAG_CAUSES, pageWeightOf, reportIn, reportRequest } from './broker-reports.ts'
export type {
  ClientReport,
  FailingRecords,
  GroupDetailReport,
  GroupReport,
  LagCause,
  LagDiagnosis,
  LeaderPosition,
  PartitionReader,
  PositionQuery,
  PositionsReport,
  QueryOf,
  GroupPageQuery,
  ReportKind,
  ReportOf,
  TopicReport,
  TrafficReport,
} from './broker-reports.ts'
export {
  isPlacementIntent,
  isWellFormedCommand,
  minIsrFor,
  placementCommandIn,
  placementIntent,
  placementRequest,
} from './placement-commands.ts'
export type {
  BrokerMode,
  PlacementCommand,
  PlacementIntent,
  PlacementOperation,
  PlacementStep,
} from './placement-commands.ts'
export type {
  BackupReport,
  BrokerEvidence,
  BrokerSelfReport,
  ClusterEvidence,
  ControllerEvidence,
  ExpiryPause,
  PartitionEvidence,
  LinkStopEvidence,
  TieredDisk,
  TieringReport,
  TieringTrouble,
  TopicsEvidence,
  UpgradeEvidence,
  LostQuorum,
  StartupReport,
} from './health-reports.ts'
export * from './schema-id-reservation.ts'
export { FORMAT_LEVEL_FEATURE, releaseOfFormatLevel } from './format-levels.ts'
export { STALL_REASONS } from './placement-reports.ts'
export type {
  BrokerShare,
  PlacementPlanReport,
  PlacementProgress,
  PlacementStall,
  PlacementStatusReport,
} from './placement-reports.ts'
export * from './link-findings.ts'
export * from './link-reports.ts'
export * from './degradation.ts'
export * from './load-reports.ts'
export * from './overload.ts'
