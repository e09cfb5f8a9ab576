/** The settings that all producers, consumers and admin clients of one `Kafka` instance share. */
import { setImmediate } from 'node:timers'
import {
  addressText,
  AuthenticationError,
  BrokerConnection,
  BrokerError,
  ClientError,
  NotConnectedError,
  parseBrokerAddress,
} from '@kavka/client'
import type { BrokerAddress, ClientDeps, ClientProperties, Connect } from '@kavka/client'
import { backgroundScheduler, systemScheduler } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { KafkaJSConnectionError } from '../errors/kafkajs-errors.ts'
import { translateError } from '../errors/translate-error.ts'
import type { KafkaConfig, RetryOptions } from '../types/kafka.ts'
import type { Logger } from '../types/logger.ts'
import { invalid, numberOf } from './arguments.ts'
import { dialOf } from './dial.ts'
import type { Emitter } from './emitter.ts'
import { createLogger } from './logger.ts'
import { checkObject, OptionNames } from './options.ts'
import { requestEvents } from './request-events.ts'
import { retryPolicyOf } from './retry-policy.ts'
import { loginOf } from './sasl.ts'

/** The longest delay of a Node.js timer. */
const UNLIMITED_MS = 2 ** 31 - 1
/** Jest's fake timers replace the global `setImmediate`, and a send would then wait for the test to advance them. */
const scheduler: Scheduler = { ...systemScheduler, soon: (callback) => void setImmediate(callback) }
const KAFKA_PORT = 9092

export interface OpenOptions {
  /** Overrides single fields of the instance's `retry`. */
  readonly retry?: RetryOptions | undefined
  readonly metadataMaxAge?: number | undefined
}

export interface ClientContext {
  readonly clientId: string
  readonly logger: Logger
  readonly options: OptionNames
  readonly retry: RetryOptions
  readonly requestTimeoutMs: number
  /** Resolves the brokers, and returns the arguments of a core client. */
  open(emitter: Emitter, options?: OpenOptions): Promise<{ properties: ClientProperties; deps: ClientDeps }>
}

export function createContext(config: KafkaConfig, loggerName?: string): ClientContext {
  checkObject('Kafka', config)
  const logger = createLogger(config.logLevel, config.logCreator ?? undefined, loggerName)
  const optionNames = new OptionNames(logger)
  optionNames.check('Kafka', config)
  const clientId = config.clientId ?? 'kafkajs'
  const retry = config.retry || {}
  // kafkajs works with a timeout of 0, which is also the value of `Number('')`.
  const millis = (name: keyof KafkaConfig, fallback: number): number =>
    Math.min(UNLIMITED_MS, Math.ceil(numberOf(name, config[name], fallback)) || fallback)
  const requestTimeoutMs = millis('requestTimeout', 30_000)
  const setupTimeoutMs = millis('connectionTimeout', 10_000)
  const loginTimeoutMs = config.sasl ? millis('authenticationTimeout', 10_000) : 0
  const connectWith = connector(config, logger, Math.min(UNLIMITED_MS, 2 * setupTimeoutMs + loginTimeoutMs))
  const resolveBootstrap = (): Promise<BrokerAddress[]> =>
    bootstrapOf(config.brokers, Math.max(requestTimeoutMs, setupTimeoutMs))
  const connectionLogger = logger.namespace('Connection')
  retryPolicyOf(retry)
  return {
    clientId,
    logger,
    options: optionNames,
    retry,
    requestTimeoutMs,
    open: async (emitter, options = {}) => ({
      properties: {
        'bootstrap.servers': [...new Set((await resolveBootstrap()).map(addressText))].join(','),
        'client.id': clientId,
        'request.timeout.ms': requestTimeoutMs,
        'socket.connection.setup.timeout.ms': setupTimeoutMs,
        'metadata.max.age.ms': Math.min(UNLIMITED_MS, numberOf('metadataMaxAge', options.metadataMaxAge, 300_000)),
        // The number of retries limits a call.
        'default.api.timeout.ms': UNLIMITED_MS,
      },
      deps: {
        scheduler,
        connect: connectWith(emitter),
        retryPolicy: retryPolicyOf({ ...retry, ...options.retry }),
        warn: (message) => connectionLogger.error(`Retrying after an error: ${message}`, { clientId }),
        ...(typeof config.brokers === 'function' ? { resolveBootstrap } : {}),
      },
    }),
  }
}

/** `timeoutMs` covers the whole setup, because a token provider of the application may never respond. */
function connector(config: KafkaConfig, logger: Logger, timeoutMs: number): (emitter: Emitter) => Connect {
  const dial = dialOf(config)
  const loginAt = loginOf(config.sasl, logger.namespace('SaslAuthenticator'))
  // Before the first connection, a failure probably means wrong options, so it is reported at once.
  let hasConnected = false
  return (emitter) => (address, options) =>
    new Promise((resolve, reject) => {
      // Node.js keeps the listeners of an `AbortSignal.any` until it aborts, which would leak each closed connection.
      const abandon = new AbortController()
      const abandoned = abandon.signal
      options.abandoned?.addEventListener('abort', () => abandon.abort(options.abandoned!.reason))
      const security = { tls: null, greet: null, login: loginAt(address) }
      const observe = requestEvents(emitter, { broker: addressText(address), clientId: options.clientId })
      const timer = systemScheduler.after(timeoutMs, () =>
        abandon.abort(new NotConnectedError(address, `connection and authentication timed out after ${timeoutMs} ms`)),
      )
      abandoned.addEventListener('abort', () => {
        timer.cancel()
        reject(abandoned.reason as Error)
      })
      void BrokerConnection.open(
        address,
        { ...options, abandoned, security, observe, waitsWhenThrottled: true },
        systemScheduler,
        dial,
      )
        .then(
          (connection) => {
            hasConnected = true
            resolve(connection)
          },
          (error: Error) =>
            reject(
              hasConnected && mayBeTransient(error, config.sasl)
                ? NotConnectedError.after(address, 'connection setup failed', error)
                : error,
            ),
        )
        .finally(() => timer.cancel())
    })
}

/**
 * True for a failure of TLS or of the application's callbacks. Credentials that the broker has rejected are final,
 * unless a callback supplies new ones for each attempt.
 */
function mayBeTransient(error: unknown, sasl: KafkaConfig['sasl']): boolean {
  if (!(error instanceof AuthenticationError)) return !(error instanceof ClientError)
  const hasCallback = !!sasl && ('oauthBearerProvider' in sasl || 'authenticationProvider' in sasl)
  return hasCallback || !(error.cause instanceof BrokerError)
}

async function bootstrapOf(brokers: KafkaConfig['brokers'], timeoutMs: number): Promise<BrokerAddress[]> {
  let list: unknown = brokers
  const late = Promise.withResolvers<never>()
  const timer = backgroundScheduler.after(timeoutMs, () => late.reject(new Error(`no result within ${timeoutMs} ms`)))
  try {
    if (typeof brokers === 'function') list = await Promise.race([brokers(), late.promise])
  } catch (error) {
    const cause = translateError(error)
    throw new KafkaJSConnectionError(`Failed to connect: the brokers function failed: ${cause.message}`, { cause })
  } finally {
    timer.cancel()
  }
  if (!Array.isArray(list) || list.length === 0)
    throw invalid('Failed to connect: brokers must be a non-empty array of "host:port" strings')
  return list.map((entry: unknown, index) => {
    const text = typeof entry === 'string' ? entry.trim() : ''
    const address = parseBrokerAddress(text) ?? (/^[\w.-]+$/.test(text) ? { host: text, port: KAFKA_PORT } : null)
    if (address === null)
      throw invalid(`Failed to connect: brokers[${index}] is ${JSON.stringify(entry)}, but must be "host:port"`)
    return address
  })
}
