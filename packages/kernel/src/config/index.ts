export { brokerConfigKeys } from './broker-keys.ts'
export type { BrokerConfig } from './broker-keys.ts'
export { bucketSettingsOf } from './bucket-keys.ts'
export type { BucketSettings } from './bucket-keys.ts'
export type { BucketLocation } from './bucket-location.ts'
export { commaList } from './comma-list.ts'
export { describeConfigError } from './config-error.ts'
export type { ConfigError } from './config-error.ts'
export * as configKey from './config-key.ts'
export { LONG_MAX } from './config-key.ts'
export type { ConfigImportance, ConfigKey, ConfigScope, ConfigType } from './config-key.ts'
export { rowsOf } from './config-table.ts'
export type { AnyConfigKey, ConfigValues } from './config-table.ts'
export { withProvidedValues } from './config-providers.ts'
export { contradictionsOf } from './contradictions.ts'
export type { HostLimit } from './host-limits.ts'
export type { UserPassword } from './user-passwords.ts'
export { listenerConfig, listenerKeyName, listenerKeyOf } from './listener-keys.ts'
export { defaultLogDir, userDirectoryOf } from './user-directories.ts'
export { tlsKeys } from './tls-keys.ts'
export { keysWithoutEffect } from './keys-without-effect.ts'
export {
  listenersBehind,
  propertiesOfEnvironment,
  propertyNameOfVariable,
  variablesOfProperties,
  variablesWithoutEffect,
} from './environment.ts'
export { addressText, ANY_HOSTS, isLoopbackHost, parseListener, parseProtocolMap, parseVoter } from './listeners.ts'
export type { ListenerAddress, QuorumVoter, SecurityProtocol } from './listeners.ts'
export { loadBrokerConfig } from './load-broker-config.ts'
export { misspelledKeys } from './misspelled-keys.ts'
export type { LoadedBrokerConfig } from './load-broker-config.ts'
export { servesHttps } from './http-tls.ts'
export { layoutOf, quorumVotersOf, UNKNOWN_CLUSTER_ID } from './node-layout.ts'
export type { ListenerLayout, NodeLayout } from './node-layout.ts'
export { FIRST_USERS_FILE, formatFirstUsers, parseFirstUsers } from './first-users.ts'
export type { FirstUser } from './first-users.ts'
export { isLogDirectoryIn, PROCESS_ID_STEP, processDirectoryName, PROCESSES_MAX } from './process-keys.ts'
export { parseProperties } from './properties-file.ts'
export { swallowedLinesOf } from './swallowed-lines.ts'
export type { SwallowedLine } from './swallowed-lines.ts'
export { recordTextOf } from './record-text.ts'
export {
  decodeText,
  readFailureOf,
  readPemText,
  readPropertiesText,
  readTextFile,
  TextEncodingError,
  withoutJavaComments,
  withoutPemComments,
} from './text-encoding.ts'
export { mistakeInPath } from './value-mistakes.ts'
export {
  brokerSynonymsOf,
  contradictionInTopicConfig,
  resolveTopicConfig,
  topicDefaults,
  topicConfigKey,
  validateTopicConfig,
} from './topic-config.ts'
export type { TopicConfig } from './topic-config.ts'
export { SEGMENT_BYTES_MIN, topicConfigKeys } from './topic-keys.ts'
export {
  brokerKeysOfGroupKey,
  contradictionInGroupConfig,
  groupConfigValue,
  validateGroupConfig,
} from './group-config.ts'
export type { GroupConfig, GroupConfigDefaults } from './group-config.ts'
export { groupConfigKeys } from './group-config-keys.ts'
export { ALL_LOG_DIRS, dataDirectoriesOf, isCordonedPath, problemOfCordons, withoutTrailingSlash } from './log-dirs.ts'
export { contradictionInSchemaValidation, schemaRulesOf } from './schema-validation-keys.ts'
export type { SchemaRule, SchemaRules } from './schema-validation-keys.ts'
export { formatQuorumFile, parseInitialControllers, parseQuorumFile, QUORUM_FILE } from './quorum-file.ts'
export type { InitialController, QuorumFile } from './quorum-file.ts'
