/** Checks a producer's options and converts them to the settings of the core producer. */
import type { ClientProperties } from '@kavka/client'
import { checkOptions, invalid, numberOf } from '../base/arguments.ts'
import type { ClientContext } from '../base/context.ts'
import { retryPolicyOf } from '../base/retry-policy.ts'
import type { ProducerConfig } from '../types/producer.ts'

const OPTIONS: readonly (keyof ProducerConfig)[] = [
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
]

export const INT32_MAX = 2 ** 31 - 1
/** Just below the default `message.max.bytes` of brokers. A batch that a broker rejects as too large is split. */
const BATCH_BYTES = 1_000_000
const DELIVERY_TIMEOUT_MS_MIN = 120_000
/** The backoffs of further retries are assumed to be as long as this one. */
const SUMMED_RETRIES_MAX = 100

export interface ProducerSettings {
  readonly isIdempotent: boolean
  readonly createsTopics: boolean
  /** For sends outside transactions, which a producer with a transactional ID can make too. */
  readonly plain: ClientProperties
  /** Null without a transactional ID. */
  readonly transactional: ClientProperties | null
}

export function settingsOf(context: ClientContext, config: ProducerConfig): ProducerSettings {
  checkOptions('producer', config, OPTIONS)
  const integer = (name: keyof ProducerConfig, fallback: number, { min = 0, max = INT32_MAX } = {}): number => {
    const value = Math.ceil(numberOf(name, config[name], fallback))
    if (value < min) throw invalid(`Invalid ${name}: expected a number of at least ${min}, but received ${value}`)
    return Math.min(max, value)
  }
  const isIdempotent = flagOf('idempotent', config.idempotent ?? false)
  const transactionalId = config.transactionalId ?? ''
  if (typeof transactionalId !== 'string') throw invalid('Invalid transactionalId: expected a string')
  const retry = { ...context.retry, ...config.retry }
  const policy = retryPolicyOf(retry)
  if (isIdempotent && policy.retriesMax < 1)
    throw invalid('Idempotent producer must allow retries to protect against transient errors')
  const retries = Math.min(INT32_MAX, Math.floor(policy.retriesMax))
  // The timeout must not end the retries that the policy allows.
  let policyMs = (retries + 1) * context.requestTimeoutMs
  for (let attempts = 1; attempts <= Math.min(retries, SUMMED_RETRIES_MAX); attempts++)
    policyMs += policy.backoffMs(attempts) * (attempts < SUMMED_RETRIES_MAX ? 1 : retries - attempts + 1)
  const common = {
    'linger.ms': 0,
    'batch.size': BATCH_BYTES,
    'buffer.memory': integer('bufferMemory', 32 * 1024 * 1024, { max: Number.MAX_SAFE_INTEGER }),
    'max.block.ms': integer('maxBlockTime', 60_000),
    // kafkajs reads 0 as no limit.
    'max.in.flight.requests.per.connection': integer('maxInFlightRequests', 0) || 5,
    'delivery.timeout.ms': Math.min(INT32_MAX, Math.max(DELIVERY_TIMEOUT_MS_MIN, Math.ceil(policyMs))),
    'transaction.timeout.ms': integer('transactionTimeout', 60_000, { min: 1 }),
  }
  // An application that repeats a failed send can write a duplicate, so by default only the timeout ends these retries.
  const idempotent = { ...common, retries: retry.retries === undefined ? INT32_MAX : retries }
  return {
    isIdempotent,
    createsTopics: flagOf('allowAutoTopicCreation', config.allowAutoTopicCreation ?? true),
    plain: isIdempotent ? idempotent : { ...common, retries, 'enable.idempotence': false },
    transactional: transactionalId === '' ? null : { ...idempotent, 'transactional.id': transactionalId },
  }
}

function flagOf(name: string, value: unknown): boolean {
  if (typeof value !== 'boolean') throw invalid(`Invalid ${name}: expected a boolean, but received a ${typeof value}`)
  return value
}
