/** Checks the options of `consumer()` and `run()`, and applies kafkajs's defaults. */
import type { ClientProperties } from '@kavka/client'
import { flagOf, invalid, isUnset, numberOf } from '../base/arguments.ts'
import { HANDLER_TIMEOUT_MS, HandlerTimeout } from '../base/handler-timeout.ts'
import type { ConsumerConfig, ConsumerRunConfig, EachBatchHandler, EachMessageHandler } from '../types/consumer.ts'

/** The protocol's and the timers' limit, less the margin that the core adds to a request's timeout. */
const NUMBER_MAX = 2 ** 31 - 10_000
const SESSION_MS = 30_000

export interface RunSettings {
  readonly autoCommit: boolean
  /** This field and the next one are infinite if they are not set. */
  readonly commitIntervalMs: number
  readonly commitThreshold: number
  readonly autoResolve: boolean
  readonly concurrency: number
  readonly eachMessage: EachMessageHandler | null
  readonly eachBatch: EachBatchHandler | null
}

export function propertiesOf(config: ConsumerConfig): ClientProperties {
  if (typeof config.groupId !== 'string' || config.groupId === '')
    throw invalid('Consumer groupId must be a non-empty string.')
  const number = (name: keyof ConsumerConfig, fallback: number): number =>
    Math.min(NUMBER_MAX, Math.ceil(numberOf(name, config[name], fallback)))
  const text = (name: keyof ConsumerConfig, property: string): ClientProperties => {
    const value = config[name] ?? ''
    if (typeof value !== 'string') throw invalid(`Invalid ${name}: expected a string`)
    return value === '' ? {} : { [property]: value }
  }
  const [sessionMs, heartbeatMs] = [number('sessionTimeout', SESSION_MS), number('heartbeatInterval', 3_000)]
  if (heartbeatMs >= sessionMs)
    throw invalid(`Consumer heartbeatInterval (${heartbeatMs}) must be lower than sessionTimeout (${sessionMs}).`)
  checkProtocol(config)
  return {
    'group.id': config.groupId,
    'session.timeout.ms': sessionMs,
    'heartbeat.interval.ms': heartbeatMs,
    'max.poll.interval.ms': Math.max(1, number('rebalanceTimeout', 60_000)),
    'max.partition.fetch.bytes': number('maxBytesPerPartition', 1_048_576),
    'fetch.min.bytes': number('minBytes', 1),
    'fetch.max.bytes': number('maxBytes', 10_485_760),
    'fetch.max.wait.ms': number('maxWaitTimeInMs', 5_000),
    'allow.auto.create.topics': String(flagOf('allowAutoTopicCreation', config.allowAutoTopicCreation, true)),
    'isolation.level': flagOf('readUncommitted', config.readUncommitted, false) ? 'read_uncommitted' : 'read_committed',
    'enable.auto.commit': 'false',
    // A partition is fetched only when its buffer is empty, which limits the buffer to one response.
    'max.poll.records': 1,
    ...text('rackId', 'client.rack'),
    ...text('groupInstanceId', 'group.instance.id'),
    ...text('groupProtocol', 'group.protocol'),
    ...text('groupRemoteAssignor', 'group.remote.assignor'),
  }
}

function checkProtocol(config: ConsumerConfig): void {
  const { groupRemoteAssignor, partitionAssigners } = config
  const groupProtocol = isUnset(config.groupProtocol) ? 'classic' : config.groupProtocol
  if (groupProtocol !== 'classic' && groupProtocol !== 'consumer')
    throw invalid(`Invalid groupProtocol ${JSON.stringify(groupProtocol)}: use "classic" or "consumer"`)
  if (groupProtocol === 'classic' && !isUnset(groupRemoteAssignor))
    throw invalid('groupRemoteAssignor requires groupProtocol "consumer". A classic group uses partitionAssigners')
  if (partitionAssigners === undefined) return
  if (groupProtocol === 'consumer')
    throw invalid('partitionAssigners cannot be used with groupProtocol "consumer". Use groupRemoteAssignor')
  const isList = Array.isArray(partitionAssigners) && partitionAssigners.length > 0
  if (!isList || partitionAssigners.some((one) => typeof one !== 'function'))
    throw invalid('Invalid partitionAssigners: expected a non-empty array of functions')
}

export function runSettingsOf(config: ConsumerRunConfig): RunSettings {
  for (const name of ['eachMessage', 'eachBatch'] as const)
    if (typeof (config[name] ?? Function) !== 'function') throw invalid(`Invalid ${name}: expected a function`)
  const concurrency = numberOf('partitionsConsumedConcurrently', config.partitionsConsumedConcurrently, 1)
  if (concurrency < 1) throw invalid('Invalid partitionsConsumedConcurrently: expected a number of at least 1')
  return {
    autoCommit: flagOf('autoCommit', config.autoCommit, true),
    commitIntervalMs: numberOf('autoCommitInterval', config.autoCommitInterval, Infinity),
    commitThreshold: numberOf('autoCommitThreshold', config.autoCommitThreshold, Infinity),
    autoResolve: flagOf('eachBatchAutoResolve', config.eachBatchAutoResolve, true),
    concurrency: Math.floor(concurrency),
    eachMessage: config.eachMessage ?? null,
    eachBatch: config.eachBatch ?? null,
  }
}

/** kafkajs gives a handler `sessionTimeout`, so the default is never shorter. */
export function handlerTimeoutOf({ handlerTimeout, rebalanceTimeout, sessionTimeout }: ConsumerConfig): HandlerTimeout {
  const rebalanceMs = numberOf('rebalanceTimeout', rebalanceTimeout, HANDLER_TIMEOUT_MS)
  return new HandlerTimeout(
    handlerTimeout,
    Math.max(rebalanceMs, numberOf('sessionTimeout', sessionTimeout, SESSION_MS)),
  )
}
