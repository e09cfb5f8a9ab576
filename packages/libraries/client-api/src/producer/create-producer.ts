/** The object that `kafka.producer()` returns. */
import { Producer as CoreProducer } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { abortable } from '../base/abortable.ts'
import { invalid } from '../base/arguments.ts'
import { clusterIdProperty } from '../base/cluster-id.ts'
import type { ClientContext } from '../base/context.ts'
import { Emitter } from '../base/emitter.ts'
import { within } from '../base/within.ts'
import type { Logger } from '../types/logger.ts'
import type { Producer, ProducerConfig, ProducerEvents } from '../types/producer.ts'
import { disconnectedError, LazyCore } from './lazy-core.ts'
import { Partitioners } from './partitioners.ts'
import { Partitioning } from './partitioning.ts'
import { PendingConnects } from './pending-connects.ts'
import { senderOf } from './sending.ts'
import { settingsOf } from './settings.ts'
import type { ProducerSettings } from './settings.ts'
import { TransactionSeries } from './transaction-series.ts'

const EVENTS: ProducerEvents = {
  CONNECT: 'producer.connect',
  DISCONNECT: 'producer.disconnect',
  REQUEST: 'producer.network.request',
  REQUEST_TIMEOUT: 'producer.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'producer.network.request_queue_size',
}

const NOT_IDEMPOTENT =
  'Sending without idempotence, so a retry can write a record twice. Grant the IdempotentWrite permission, or set idempotent: false. The cluster rejected an idempotent write'

/** The core's options for sends outside transactions. */
function plainOptionsOf({ idempotence, plainRetries: retries }: ProducerSettings, logger: Logger) {
  let hasWarned = false
  const onRejected = ({ message }: Error): void => {
    if (!hasWarned) logger.warn(`${NOT_IDEMPOTENT}: ${message}`)
    hasWarned = true
  }
  return { keepsCallsWhole: true, ...(idempotence === 'preferred' && { plainFallback: { retries, onRejected } }) }
}

export function createProducer(context: ClientContext, config: ProducerConfig): Producer {
  const settings = settingsOf(context, config)
  const { idempotence, createsTopics, pendingLimits, recordBytesMax, plain, transactional } = settings
  const logger = context.logger.namespace('Producer')
  const emitter = new Emitter('producer', EVENTS, logger)
  const partitioning = new Partitioning(config.createPartitioner ?? Partitioners.DefaultPartitioner)
  const rules = { partitioning, recordBytesMax, optionNames: context.options }
  const plainOptions = plainOptionsOf(settings, logger)
  const creator = (own: ClientProperties) => async (): Promise<CoreProducer> => {
    const { properties, deps } = await context.open(emitter, config)
    const options = { createsTopics, pendingLimits, keepsOrder: true, ...(own === plain && plainOptions) }
    return new CoreProducer({ ...properties, ...own }, { ...deps, ...options })
  }
  const main = new LazyCore(creator(plain), (core) => core.client.refresh())
  const timeoutMs = context.requestTimeoutMs
  const connects = new PendingConnects()
  let transactions: TransactionSeries | null = null
  let closed: Promise<unknown> = Promise.resolve()

  function connectedCore(): CoreProducer {
    if (main.ready === null) throw disconnectedError()
    return main.ready
  }

  function closeTransactions(): Promise<void> | undefined {
    const series = transactions
    transactions = null
    return series?.close(timeoutMs)
  }

  /** The last call decides the state, so a later `connect` keeps the producer open. */
  async function close(): Promise<unknown> {
    const { continued, count } = connects
    if (continued !== null) await within(timeoutMs, continued)
    if (connects.count !== count) return within(timeoutMs, main.ready?.flush())
    return Promise.all([main.close(timeoutMs), closeTransactions()])
  }

  async function disconnect(): Promise<void> {
    // An earlier call may still be flushing.
    closed = Promise.all([closed, close(), closeTransactions()]).then(() => {})
    await closed
    emitter.emit(EVENTS.DISCONNECT)
  }

  return {
    ...senderOf({ ...rules, isIdempotent: idempotence === 'required', core: connectedCore }),
    connect: async (options) => {
      const signal = options?.signal
      signal?.throwIfAborted()
      try {
        await connects.track(abortable(main.open(), signal))
      } finally {
        if (signal?.aborted === true && connects.areSettled) main.cancelOpening()
      }
      emitter.emit(EVENTS.CONNECT)
    },
    disconnect,
    transaction: async (options) => {
      if (transactional === null) throw invalid('Must provide transactional id for transactional producer')
      const create = creator(transactional)
      transactions ??= new TransactionSeries({ create, rules, checkConnected: connectedCore, logger })
      return await transactions.begin(options?.signal)
    },
    isIdempotent: () => idempotence !== 'off',
    events: { ...EVENTS },
    on: emitter.on,
    logger: () => logger,
    ...clusterIdProperty(() => main.ready?.client.cluster.clusterId),
    [Symbol.asyncDispose]: disconnect,
  }
}
