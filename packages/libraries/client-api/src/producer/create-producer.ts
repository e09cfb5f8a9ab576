/** The object that `kafka.producer()` returns. */
import { Producer as CoreProducer } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { abortable } from '../base/abortable.ts'
import { invalid } from '../base/arguments.ts'
import { clusterIdProperty } from '../base/cluster-id.ts'
import type { ClientContext } from '../base/context.ts'
import { Emitter } from '../base/emitter.ts'
import type { Producer, ProducerConfig, ProducerEvents } from '../types/producer.ts'
import { disconnectedError, LazyCore } from './lazy-core.ts'
import { Partitioners } from './partitioners.ts'
import { Partitioning } from './partitioning.ts'
import { senderOf } from './sending.ts'
import { settingsOf } from './settings.ts'
import { TransactionSeries } from './transaction-series.ts'

const EVENTS: ProducerEvents = {
  CONNECT: 'producer.connect',
  DISCONNECT: 'producer.disconnect',
  REQUEST: 'producer.network.request',
  REQUEST_TIMEOUT: 'producer.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'producer.network.request_queue_size',
}

export function createProducer(context: ClientContext, config: ProducerConfig): Producer {
  const { isIdempotent, createsTopics, pendingLimits, recordBytesMax, plain, transactional } = settingsOf(
    context,
    config,
  )
  const logger = context.logger.namespace('Producer')
  const emitter = new Emitter('producer', EVENTS, logger)
  const partitioning = new Partitioning(config.createPartitioner ?? Partitioners.DefaultPartitioner)
  const rules = { partitioning, recordBytesMax, optionNames: context.options }
  const creator = (own: ClientProperties) => async (): Promise<CoreProducer> => {
    const { properties, deps } = await context.open(emitter, config)
    return new CoreProducer(
      { ...properties, ...own },
      { ...deps, createsTopics, pendingLimits, keepsOrder: true, keepsCallsWhole: own === plain },
    )
  }
  const main = new LazyCore(creator(plain), (core) => core.client.refresh())
  let transactions: TransactionSeries | null = null
  let closed: Promise<unknown> = Promise.resolve()

  function connectedCore(): CoreProducer {
    if (main.ready === null) throw disconnectedError()
    return main.ready
  }

  async function disconnect(): Promise<void> {
    const timeoutMs = context.requestTimeoutMs
    // An earlier call may still be flushing.
    closed = Promise.all([closed, main.close(timeoutMs), transactions?.close(timeoutMs)]).then(() => {})
    transactions = null
    await closed
    emitter.emit(EVENTS.DISCONNECT)
  }

  return {
    ...senderOf({ ...rules, isIdempotent, core: connectedCore }),
    connect: async (options) => {
      const signal = options?.signal
      signal?.throwIfAborted()
      try {
        await abortable(main.open(), signal)
      } finally {
        if (signal?.aborted === true) main.cancelOpening()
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
    isIdempotent: () => isIdempotent,
    events: { ...EVENTS },
    on: emitter.on,
    logger: () => logger,
    ...clusterIdProperty(() => main.ready?.client.cluster.clusterId),
    [Symbol.asyncDispose]: disconnect,
  }
}
