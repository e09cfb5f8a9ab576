/** Checks a producer's options and converts them to the settings of the core producer. */
import type { ClientProperties, PendingLimits } from '@kavka/client'
import { flagOf, invalid, isUnset, numberOf } from '../base/arguments.ts'
import type { ClientContext } from '../base/context.ts'
import { retryPolicyOf } from '../base/retry-policy.ts'
import type { ProducerConfig } from '../types/producer.ts'

export const INT32_MAX = 2 ** 31 - 1
/** Just below the default `message.max.bytes` of brokers. A batch that a broker rejects as too large is split. */
const BATCH_BYTES = 1_000_000
/** Azure Event Hubs closes the connection after a larger request. */
const REQUEST_BYTES = 1_046_528
/** Leaves room for the headers of the request and the batch. */
const REQUEST_OVERHEAD_BYTES = 1_024
const PENDING_BYTES = 512 * 1024 * 1024
const BURST_FACTOR = 4
const DELIVERY_TIMEOUT_MS_MIN = 120_000
/** The backoffs of further retries are assumed to be as long as this one. */
const SUMMED_RETRIES_MAX = 100

export interface ProducerSettings {
  /** With `preferred`, a send is idempotent unless its `acks` or the cluster exclude that. */
  readonly idempotence: 'required' | 'preferred' | 'off'
  /** The retries of a send that is not idempotent. */
  readonly plainRetries: number
  readonly createsTopics: boolean
  readonly pendingLimits: PendingLimits
  /** Infinite by default, because a topic may accept a record that is larger than the default request size. */
  readonly recordBytesMax: number
  /** For sends outside transactions, which a producer with a transactional ID can make too. */
  readonly plain: ClientProperties
  /** Null without a transactional ID. */
  readonly transactional: ClientProperties | null
}

export function settingsOf(context: ClientContext, config: ProducerConfig): ProducerSettings {
  context.options.check('producer', config)
  const integer = (name: keyof ProducerConfig, fallback: number, { min = 0, max = INT32_MAX } = {}): number => {
    const value = Math.ceil(numberOf(name, config[name], fallback))
    if (value < min) throw invalid(`Invalid ${name}: expected a number of at least ${min}, but received ${value}`)
    return Math.min(max, value)
  }
  const isRequired = flagOf('idempotent', config.idempotent, false)
  const transactionalId = config.transactionalId || ''
  if (typeof transactionalId !== 'string') throw invalid('Invalid transactionalId: expected a string')
  const retry = { ...context.retry, ...config.retry }
  const policy = retryPolicyOf(retry)
  if (isRequired && policy.retriesMax < 1)
    throw invalid('Idempotent producer must allow retries to protect against transient errors')
  const retries = Math.min(INT32_MAX, Math.floor(policy.retriesMax))
  const isPreferred = isUnset(config.idempotent) && retries > 0
  // The timeout must not end the retries that the policy allows.
  let policyMs = (retries + 1) * context.requestTimeoutMs
  for (let attempts = 1; attempts <= Math.min(retries, SUMMED_RETRIES_MAX); attempts++)
    policyMs += policy.backoffMs(attempts) * (attempts < SUMMED_RETRIES_MAX ? 1 : retries - attempts + 1)
  const bufferBytes = integer('bufferMemory', 32 * 1024 * 1024, { max: Number.MAX_SAFE_INTEGER })
  const pendingBytes = integer('maxPendingBytes', Math.max(PENDING_BYTES, 2 * bufferBytes), { min: 1, max: Infinity })
  const requestBytes = integer('maxRequestSize', REQUEST_BYTES, { min: 2 * REQUEST_OVERHEAD_BYTES })
  const common = {
    'linger.ms': 0,
    'batch.size': BATCH_BYTES,
    'buffer.memory': bufferBytes,
    'max.request.size': requestBytes,
    'max.block.ms': integer('maxBlockTime', 60_000),
    // kafkajs reads 0 as no limit.
    'max.in.flight.requests.per.connection': integer('maxInFlightRequests', 0) || 5,
    'delivery.timeout.ms': Math.min(INT32_MAX, Math.max(DELIVERY_TIMEOUT_MS_MIN, Math.ceil(policyMs))),
    'transaction.timeout.ms': integer('transactionTimeout', 60_000, { min: 1 }),
  }
  // An application that repeats a failed send can write a duplicate, so by default only the timeout ends these retries.
  const idempotent = { ...common, retries: isUnset(retry.retries) ? INT32_MAX : retries }
  return {
    idempotence: isRequired ? 'required' : isPreferred ? 'preferred' : 'off',
    plainRetries: retries,
    createsTopics: flagOf('allowAutoTopicCreation', config.allowAutoTopicCreation, true),
    pendingLimits: {
      bytesMax: pendingBytes,
      burstBytesMax: isUnset(config.maxPendingBytes) ? BURST_FACTOR * pendingBytes : pendingBytes,
    },
    recordBytesMax: isUnset(config.maxRequestSize) ? Infinity : requestBytes - REQUEST_OVERHEAD_BYTES,
    plain: isRequired || isPreferred ? idempotent : { ...common, retries, 'enable.idempotence': false },
    transactional: transactionalId === '' ? null : { ...idempotent, 'transactional.id': transactionalId },
  }
}
