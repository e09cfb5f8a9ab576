/** The option names of each call. An unknown option has no effect, as in kafkajs, but is logged. */
import type { ConsumerConfig, ConsumerRunConfig } from '../types/consumer.ts'
import type { KafkaConfig } from '../types/kafka.ts'
import type { Logger } from '../types/logger.ts'
import type { ProducerConfig } from '../types/producer.ts'
import { invalid } from './arguments.ts'

export const CONNECTION_OPTIONS: readonly (keyof KafkaConfig)[] = [
  'brokers',
  'ssl',
  'sasl',
  'clientId',
  'connectionTimeout',
  'authenticationTimeout',
  'reauthenticationThreshold',
  'requestTimeout',
  'enforceRequestTimeout',
  'retry',
  'socketFactory',
  'logLevel',
  'logCreator',
]

export const ACL_FIELDS = [
  'resourceType',
  'resourceName',
  'resourcePatternType',
  'principal',
  'host',
  'operation',
  'permissionType',
]

const OPTIONS = {
  Kafka: CONNECTION_OPTIONS,
  retry: ['retries', 'initialRetryTime', 'maxRetryTime', 'multiplier', 'factor', 'restartOnFailure'],
  producer: [
    'createPartitioner',
    'retry',
    'metadataMaxAge',
    'allowAutoTopicCreation',
    'idempotent',
    'transactionalId',
    'transactionTimeout',
    'maxInFlightRequests',
    'bufferMemory',
    'maxBlockTime',
    'maxPendingBytes',
    'maxRequestSize',
  ] satisfies (keyof ProducerConfig)[],
  send: ['topic', 'messages', 'acks', 'timeout', 'compression', 'signal'],
  sendBatch: ['topicMessages', 'acks', 'timeout', 'compression', 'signal'],
  sendOffsets: ['consumerGroupId', 'consumer', 'topics', 'signal'],
  'a message': ['key', 'value', 'partition', 'headers', 'timestamp'],
  consumer: [
    'groupId',
    'partitionAssigners',
    'metadataMaxAge',
    'sessionTimeout',
    'rebalanceTimeout',
    'heartbeatInterval',
    'maxBytesPerPartition',
    'minBytes',
    'maxBytes',
    'maxWaitTimeInMs',
    'retry',
    'allowAutoTopicCreation',
    'maxInFlightRequests',
    'readUncommitted',
    'rackId',
    'groupInstanceId',
    'groupProtocol',
    'groupRemoteAssignor',
    'handlerTimeout',
  ] satisfies (keyof ConsumerConfig)[],
  subscribe: ['topics', 'topic', 'fromBeginning', 'signal'],
  run: [
    'autoCommit',
    'autoCommitInterval',
    'autoCommitThreshold',
    'eachBatchAutoResolve',
    'partitionsConsumedConcurrently',
    'eachBatch',
    'eachMessage',
    'signal',
  ] satisfies (keyof ConsumerRunConfig)[],
  shareConsumer: [
    'groupId',
    'maxPrefetch',
    'failureBackoff',
    'maxBytes',
    'rackId',
    'metadataMaxAge',
    'retry',
    'handlerTimeout',
  ],
  'shareConsumer.run': ['eachMessage', 'concurrency', 'signal'],
  'shareConsumer.messages': ['signal'],
  admin: ['retry'],
  createAcls: ['acl', 'signal'],
  describeAcls: [...ACL_FIELDS, 'signal'],
  deleteAcls: ['filters', 'signal'],
  describeConfigs: ['resources', 'includeSynonyms', 'signal'],
  alterConfigs: ['resources', 'validateOnly', 'replace', 'signal'],
  incrementalAlterConfigs: ['resources', 'validateOnly', 'signal'],
  fetchOffsets: ['groupId', 'topics', 'resolveOffsets', 'signal'],
  setOffsets: ['groupId', 'topic', 'partitions', 'signal'],
  resetOffsets: ['groupId', 'topic', 'earliest', 'signal'],
  fetchTopicMetadata: ['topics', 'signal'],
  alterPartitionReassignments: ['topics', 'timeout', 'signal'],
  listPartitionReassignments: ['topics', 'timeout', 'signal'],
  deleteTopicRecords: ['topic', 'partitions', 'signal'],
  createTopics: ['topics', 'validateOnly', 'waitForLeaders', 'timeout', 'signal'],
  createPartitions: ['topicPartitions', 'validateOnly', 'timeout', 'signal'],
  deleteTopics: ['topics', 'timeout', 'signal'],
  'createTopics.topics': ['topic', 'numPartitions', 'replicationFactor', 'replicaAssignment', 'configEntries'],
  'createPartitions.topicPartitions': ['topic', 'count', 'assignments'],
  'describeConfigs.resources': ['type', 'name', 'configNames'],
}

const KNOWN = new Map<string, readonly string[]>(Object.entries(OPTIONS))
/** The options whose value has options of its own, or is a list of such values. */
const NESTED = new Set(['retry', 'topics', 'topicPartitions', 'resources'])
/** In a shorter name, two other letters make another word. */
const TWO_LETTER_TYPO_LENGTH_MIN = 7
/** Option names can come from data, so the memory for reported names is limited. */
const WARNINGS_MAX = 100

export function checkObject(owner: string, options: unknown): void {
  if (typeof options !== 'object' || options === null)
    throw invalid(`The options of ${owner} must be an object, not ${String(options)}`)
}

/** Warns once about each unknown option of one `Kafka` instance. */
export class OptionNames {
  readonly #logger: Logger
  readonly #reported = new Set<string>()

  constructor(logger: Logger) {
    this.#logger = logger
  }

  check(owner: keyof typeof OPTIONS, options: unknown): void {
    checkObject(owner, options)
    this.warn(owner, options)
  }

  /** Ignores a call that has no options. */
  warn(owner: string, options: unknown): void {
    const known = KNOWN.get(owner)
    if (known === undefined || typeof options !== 'object' || options === null) return
    const names = Object.keys(options)
    // Every `send` comes here, and this loop is much cheaper than an iterator until V8 has optimized it.
    for (let index = 0; index < names.length; index++) {
      const name = names[index]!
      const value = (options as Record<string, unknown>)[name]
      if (value === undefined) continue
      if (!known.includes(name)) this.#report(owner, name, known)
      else if (NESTED.has(name))
        for (const item of [value].flat()) this.warn(name === 'retry' ? name : `${owner}.${name}`, item)
    }
  }

  #report(owner: string, name: string, known: readonly string[]): void {
    const problem = `Ignoring the unknown option "${name}" of ${owner}`
    if (this.#reported.has(problem) || this.#reported.size >= WARNINGS_MAX) return
    this.#reported.add(problem)
    this.#logger.warn(`${problem}. ${adviceFor(name, known)}`)
  }
}

function adviceFor(name: string, known: readonly string[]): string {
  const meant = known.find((one) => isMisspelling(name, one))
  if (meant !== undefined) return `Did you mean "${meant}"?`
  const owners = [...KNOWN].filter(([, names]) => names.includes(name)).map(([owner]) => owner)
  return owners.length > 0 ? `It is an option of ${owners.join(', ')}` : `Its options are ${known.join(', ')}`
}

function isMisspelling(name: string, option: string): boolean {
  const [given, known] = [name.replaceAll(/[._-]/g, '').toLowerCase(), option.toLowerCase()]
  const shorter = Math.min(given.length, known.length)
  let [prefix, suffix] = [0, 0]
  while (prefix < shorter && given[prefix] === known[prefix]) prefix++
  while (prefix + suffix < shorter && given.at(-1 - suffix) === known.at(-1 - suffix)) suffix++
  const differing = Math.max(given.length, known.length) - prefix - suffix
  return differing <= (known.length >= TWO_LETTER_TYPO_LENGTH_MIN ? 2 : 1)
}
