/** Validates the options of `KafkaStreams` and fills in their defaults. */
import { resolve } from 'node:path'
import { parseBrokerAddress } from '@kavka/client'
import { CONNECTION_OPTIONS } from '@kavka/client-api/connection'
import { similarNames } from '@kavka/kernel'
import { COMPRESSION_CODECS } from '@kavka/protocol'
import type { HostInfo, StreamsConfig } from '../../types/application.ts'
import { StreamsError } from '../../types/errors.ts'
import { defaultStateDir } from './default-state-dir.ts'

const MIB = 1_048_576
/** The longest delay of a Node.js timer. */
export const UNLIMITED_MS = 2 ** 31 - 1
const TOPIC_NAME = /^(?!\.{1,2}$)[\w.-]{1,249}$/

const OPTIONS: readonly (keyof StreamsConfig)[] = [
  ...CONNECTION_OPTIONS,
  'applicationId',
  'stateDir',
  'processingGuarantee',
  'commitInterval',
  'transactionTimeout',
  'autoOffsetReset',
  'deadLetterTopic',
  'lateRecordTopic',
  'partitionIdleTimeout',
  'closedWindowRetention',
  'tableJoinDelay',
  'partitionerMismatch',
  'emptyStores',
  'replicationFactor',
  'applicationServer',
  'compression',
  'maxRequestSize',
  'maxTimestampAhead',
  'cacheMaxBytes',
  'uncommittedMaxBytes',
  'stateCleanupDelay',
  'repartitionPurgeInterval',
  'registry',
  'signal',
]

export type Settings = ReturnType<typeof settingsOf>

export function settingsOf(config: StreamsConfig) {
  checkNames(config)
  const { stateDir, deadLetterTopic, lateRecordTopic, registry, signal, emptyStores = [] } = config
  if (stateDir !== undefined && (typeof stateDir !== 'string' || stateDir === ''))
    throw invalid('stateDir', 'a path', stateDir)
  if (registry !== undefined && typeof registry?.registerMetric !== 'function')
    throw invalid('registry', 'a Registry of prom-client', registry)
  if (signal !== undefined && typeof signal?.addEventListener !== 'function')
    throw invalid('signal', 'an AbortSignal', signal)
  if (!Array.isArray(emptyStores) || emptyStores.some((name) => typeof name !== 'string'))
    throw invalid('emptyStores', 'an array of store names', emptyStores)
  const applicationId = topicName('applicationId', config.applicationId)
  const state = stateDir === undefined ? defaultStateDir(applicationId) : { path: stateDir, warning: null }
  const isExactlyOnce = oneOf(config, 'processingGuarantee', ['exactly_once', 'at_least_once']) === 'exactly_once'
  const integer = (name: keyof StreamsConfig, fallback: number, min = 0): number =>
    integerOf(name, config[name], fallback, min)
  return {
    applicationId,
    stateDirectory: resolve(state.path, applicationId),
    stateWarning: state.warning,
    isExactlyOnce,
    commitIntervalMs: integer('commitInterval', isExactlyOnce ? 100 : 1_000),
    transactionTimeoutMs: integer('transactionTimeout', 10_000, 1),
    autoOffsetReset: oneOf(config, 'autoOffsetReset', ['earliest', 'latest'] as const),
    deadLetterTopic: deadLetterTopic === undefined ? undefined : topicName('deadLetterTopic', deadLetterTopic),
    lateRecordTopic: lateRecordTopic === undefined ? undefined : topicName('lateRecordTopic', lateRecordTopic),
    partitionIdleMs: integer('partitionIdleTimeout', 120_000),
    closedRetentionMs: integer('closedWindowRetention', 3_600_000),
    tableJoinDelayMs: integer('tableJoinDelay', 1_000),
    partitionerMismatch: oneOf(config, 'partitionerMismatch', ['stop', 'log'] as const),
    emptyStores: new Set<string>(emptyStores),
    replicationFactor: config.replicationFactor === -1 ? -1 : integer('replicationFactor', -1, 1),
    endpoint: endpointOf(config.applicationServer),
    compression: oneOf(config, 'compression', COMPRESSION_CODECS),
    recordBytesMax: integer('maxRequestSize', MIB, 1),
    timestampAheadMsMax: config.maxTimestampAhead === Infinity ? Infinity : integer('maxTimestampAhead', 3_600_000),
    cacheBytesMax: integer('cacheMaxBytes', 16 * MIB),
    uncommittedBytesMax: integer('uncommittedMaxBytes', 16 * MIB, 1),
    cleanupDelayMs: integer('stateCleanupDelay', 600_000),
    purgeIntervalMs: integer('repartitionPurgeInterval', 30_000, 1),
  } as const
}

/** A number from the environment is text. */
export function integerOf(name: string, value: unknown, fallback: number, min = 0): number {
  if (value === undefined) return fallback
  const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value
  if (typeof number !== 'number' || !Number.isInteger(number) || number < min || number > UNLIMITED_MS)
    throw invalid(name, `an integer from ${min} to ${UNLIMITED_MS}`, value)
  return number
}

function checkNames(config: StreamsConfig): void {
  if (typeof config !== 'object' || config === null) throw invalid('config', 'an object', config)
  const unknown = Object.keys(config).find((name) => !OPTIONS.some((option) => option === name))
  if (unknown !== undefined) {
    const [meant] = similarNames(unknown, OPTIONS)
    const advice = meant === undefined ? `Its options are ${OPTIONS.join(', ')}` : `Did you mean "${meant}"?`
    throw new StreamsError(`Unknown option "${unknown}" of KafkaStreams. ${advice}`)
  }
  if (config.retry?.retries !== undefined || config.retry?.restartOnFailure !== undefined)
    throw new StreamsError('KafkaStreams retries without a limit. Remove retry.retries and retry.restartOnFailure')
}

/** The first choice is the default. */
function oneOf<Choice>(config: StreamsConfig, name: keyof StreamsConfig, choices: readonly Choice[]): Choice {
  const choice = choices.find((one) => one === (config[name] ?? choices[0]))
  if (choice === undefined) throw invalid(name, `one of ${choices.join(', ')}`, config[name])
  return choice
}

function topicName(name: string, value: unknown): string {
  if (typeof value === 'string' && TOPIC_NAME.test(value)) return value
  throw invalid(name, 'a name of letters, digits, ".", "_" and "-"', value)
}

function endpointOf(server: unknown): HostInfo | null {
  if (server === undefined) return null
  const address = typeof server === 'string' ? parseBrokerAddress(server) : null
  if (address === null) throw invalid('applicationServer', '"host:port"', server)
  return address
}

function invalid(name: string, expected: string, value: unknown): StreamsError {
  const found = typeof value === 'string' ? JSON.stringify(value) : String(value)
  return new StreamsError(`Invalid ${name}: expected ${expected}, but received ${found}`)
}
