export { assert, assertNever, assertPresent, AssertionError } from './assert.ts'
export { KAVKA_VERSION } from './gen/version.ts'
export { ADDRESS_ATTEMPTS } from './address-attempts.ts'
export { lookupBy, resolveHost } from './system-resolver.ts'
export { BinaryHeap } from './binary-heap.ts'
export { HEAP_SHARES, HeapBudget } from './heap-budget.ts'
export type { HeapLimit } from './heap-budget.ts'
export type { Brand } from './brand.ts'
export { success, failure } from './result.ts'
export type { Result } from './result.ts'
export { dropIdle } from './drop-idle.ts'
export { QuotaShare } from './quota-share.ts'
export type { QuotaSharers } from './quota-share.ts'
export { SlidingMean } from './sliding-mean.ts'
export { SlidingRate } from './sliding-rate.ts'
export type { SlidingRateOptions } from './sliding-rate.ts'
export { allowanceOf, TokenBucket } from './token-bucket.ts'
export type { Allowance } from './token-bucket.ts'
export { visibleLine, visibleText } from './visible-text.ts'
export { similarNames } from './similar-names.ts'
export { maxOf, minOf, pushAll } from './long-lists.ts'
export { LineCursor, linesOf } from './line-splitter.ts'
export { Signal } from './signal.ts'
export { forEachInSlices, inNextSlice, runInline, inSlices, SlicedJob, TimeSlicer } from './time-slices.ts'
export { startInSlices } from './start-in-slices.ts'
export { checkedDuration, checkedSize, expandUnit } from './config/setting-units.ts'
export { withRetentionGrace } from './config/topic-config.ts'
export { parseDate } from './parse-date.ts'
export { every, expiryTimeMs, sleep } from './time.ts'
export type { Clock, Scheduler, TimerHandle } from './time.ts'
export { backgroundScheduler, systemScheduler } from './system-scheduler.ts'
export { seededRandom } from './random.ts'
export type { Random } from './random.ts'
export { systemRandom } from './system-random.ts'
export {
  isDiskError,
  isOutOfSpace,
  isResourceShortage,
  isSharingError,
  makeDirectoryDurably,
  replaceFileDurably,
} from './file-system.ts'
export type { DirectFile, DirectReads, File, FileMode, FileSystem, FileSystemSpace, RenameMode } from './file-system.ts'
export { isNearlyFull, roomForCopies } from './disk-space.ts'
export type { DiskSpace } from './disk-space.ts'
export { PRIVATE_DIRECTORY_MODE, PRIVATE_FILE_MODE, restrictDirectory, restrictUmask } from './file-modes.ts'
export { makeDirectory } from './make-directory.ts'
export { checkDirectorySync } from './directory-sync.ts'
export { nodeFileSystem } from './node-file-system.ts'
export type { BufferPool } from './buffer-pool.ts'
export type { KeyValueStore, KeyValueWrite } from './key-value-store.ts'
export type { ObjectPage, ObjectRange, ObjectStore, StoredObject, StoreError, StoreErrorKind } from './object-store.ts'
export { bucketSettingsOf, defaultLogDir, userDirectoryOf } from './config/index.ts'
export type { BucketLocation, BucketSettings } from './config/index.ts'
export { isObjectKey, OBJECT_BYTES_MAX, problemOfObjects } from './object-limits.ts'
export { EventRateLimit } from './event-rate-limit.ts'
export { clipped, logEvent, silentLogger } from './logging.ts'
export type { LogEvent, Logger } from './logging.ts'
export { RejectionLog, withBoundedWarnings } from './rejection-log.ts'
export {
  FIRST_USERS_FILE,
  LONG_MAX,
  PROCESS_ID_STEP,
  PROCESSES_MAX,
  isLogDirectoryIn,
  processDirectoryName,
  addressText,
  ANY_HOSTS,
  SEGMENT_BYTES_MIN,
  brokerConfigKeys,
  brokerSynonymsOf,
  configKey,
  contradictionInSchemaValidation,
  contradictionInTopicConfig,
  contradictionsOf,
  commaList,
  describeConfigError,
  formatFirstUsers,
  brokerKeysOfGroupKey,
  contradictionInGroupConfig,
  groupConfigKeys,
  groupConfigValue,
  validateGroupConfig,
  keysWithoutEffect,
  layoutOf,
  servesHttps,
  listenerConfig,
  listenerKeyName,
  listenerKeyOf,
  loadBrokerConfig,
  misspelledKeys,
  parseFirstUsers,
  decodeText,
  readFailureOf,
  readPemText,
  readPropertiesText,
  readTextFile,
  recordTextOf,
  TextEncodingError,
  withoutJavaComments,
  withoutPemComments,
  listenersBehind,
  mistakeInPath,
  isLoopbackHost,
  parseListener,
  parseProperties,
  parseProtocolMap,
  propertiesOfEnvironment,
  propertyNameOfVariable,
  quorumVotersOf,
  formatQuorumFile,
  parseInitialControllers,
  parseQuorumFile,
  QUORUM_FILE,
  UNKNOWN_CLUSTER_ID,
  resolveTopicConfig,
  topicDefaults,
  rowsOf,
  schemaRulesOf,
  swallowedLinesOf,
  tlsKeys,
  topicConfigKey,
  topicConfigKeys,
  validateTopicConfig,
  variablesOfProperties,
  variablesWithoutEffect,
  withProvidedValues,
} from './config/index.ts'
export {
  ALL_LOG_DIRS,
  dataDirectoriesOf,
  isCordonedPath,
  problemOfCordons,
  withoutTrailingSlash,
} from './config/index.ts'
export type {
  AnyConfigKey,
  BrokerConfig,
  ConfigError,
  ConfigType,
  ConfigValues,
  FirstUser,
  GroupConfig,
  GroupConfigDefaults,
  HostLimit,
  ListenerAddress,
  ListenerLayout,
  LoadedBrokerConfig,
  NodeLayout,
  SchemaRule,
  SchemaRules,
  InitialController,
  QuorumFile,
  SecurityProtocol,
  TopicConfig,
  UserPassword,
} from './config/index.ts'
export { parseInSteps, stringifyInSteps } from './json-steps.ts'
export { createMetrics } from './metrics/metrics.ts'
export type { Counter, CounterFamily, GaugeSample, Metrics, Summary, SummaryFamily } from './metrics/metrics.ts'
export { exponentialBackoffMs } from './backoff.ts'
export { formatAsSeconds, formatBytes, formatDuration, parseDuration, parseIsoDuration, UNIT_MS } from './units.ts'
export { DeadlineTimer } from './deadline-timer.ts'
export { isAddressRange, isInAddressRange, networkOf, networksOf, problemOfAddressRange } from './address-ranges.ts'
export { unlimitedReplyMemory } from './reply-memory.ts'
export type { ReplyMemory } from './reply-memory.ts'
export { parseBucketUrl } from './config/bucket-location.ts'
export { ForwardingFile, ForwardingFileSystem } from './forwarding-file-system.ts'
export { SCRUB_BYTES_PER_SECOND_MIN } from './config/log-keys.ts'
export { rangeOf } from './buffer-range.ts'
export { loadFfi } from './system-ffi.ts'
