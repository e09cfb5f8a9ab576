import { freePorts } from '@kavka/testkit'
import kafkajs from 'kafkajs'
import type { Kafka, KafkaConfig, LogEntry, logLevel } from 'kafkajs'
import { collect, commits, filledTopic, reaches } from './consuming.ts'
import { masked, outcome } from './normalize.ts'
import type { Scenarios } from './scenario.ts'

const EXPORTS = Object.keys(kafkajs).toSorted()
const ERROR_CLASSES = EXPORTS.filter((name) => name.startsWith('KafkaJS'))

export const moduleScenarios: Scenarios = {
  'the module has every export of kafkajs, with the same constants': async ({ library }) => {
    const { roundRobin } = library.PartitionAssigners
    // This client has more assigners and codecs, and group settings.
    const compared = {
      ...library,
      PartitionAssigners: { roundRobin },
      ConfigResourceTypes: { ...library.ConfigResourceTypes, GROUP: 32 },
      ConfigSource: { ...library.ConfigSource, DYNAMIC_GROUP_CONFIG: 8 },
      CompressionCodecs: typeof library.CompressionCodecs,
    }
    return Object.fromEntries(EXPORTS.map((name) => [name, Reflect.get(compared, name)]))
  },

  'the error classes have the same hierarchy': async ({ library }) => {
    const classOf = (name: string) => Reflect.get(library, name) as ErrorConstructor
    const ancestors = (name: string) => ERROR_CLASSES.filter((one) => classOf(name).prototype instanceof classOf(one))
    return Object.fromEntries(ERROR_CLASSES.map((name) => [name, ancestors(name)]))
  },

  'an application can create errors': async ({ library }) =>
    [
      new library.KafkaJSError('text'),
      new library.KafkaJSError(new RangeError('text'), { retriable: false }),
      new library.KafkaJSNonRetriableError('text'),
      new library.KafkaJSNumberOfRetriesExceeded(new RangeError('text'), { retryCount: 1, retryTime: 2 }),
      new library.KafkaJSConnectionError('text', { broker: 'b:1', code: 'EPIPE' }),
      new library.KafkaJSAggregateError('text', [new RangeError('inner')]),
    ].map((error) => [error, error.message]),

  'the clients have every method of kafkajs': async (world) => {
    const create = (kafka: Kafka) => [kafka.producer(), kafka.consumer({ groupId: 'g' }), kafka.admin(), kafka.logger()]
    const clients = create(world.kafka())
    return create(world.witness.kafka).map((reference, index) =>
      Object.keys(reference).map((name) => `${name}: ${typeof Reflect.get(clients[index]!, name)}`),
    )
  },

  'events and log entries have the types that kafkajs declares, except for the numeric ID': async (world) => {
    const { entries, config } = capturedLog(world.library.logLevel.ERROR)
    const kafka = world.kafka(config)
    kafka.logger().error('text')
    const topic = await filledTopic(world, 1)
    const consumer = await world.consumer({}, kafka)
    const seen: Record<string, unknown> = { namespace: entries[0]!.namespace }
    consumer.on(consumer.events.STOP, ({ id, payload }) => Object.assign(seen, { id: typeof id, payload }))
    consumer.on(consumer.events.FETCH, ({ payload }) => (seen['nodeId'] = payload.nodeId))
    consumer.on(
      consumer.events.COMMIT_OFFSETS,
      ({ payload }) => (seen['partition'] = payload.topics[0]!.partitions[0]!.partition),
    )
    await consumer.subscribe({ topic, fromBeginning: true })
    await collect(consumer)
    await commits(world, topic, 1)
    await consumer.stop()
    world.differs(seen, {
      kafkajs: { id: 'number', nodeId: '1', partition: '0' },
      kavka: { id: 'number', nodeId: 1, partition: 0, payload: null, namespace: '' },
    })
  },

  'a logCreator gets the entries up to the log level': async (world) => {
    const seen: unknown[] = []
    const { NOTHING, ERROR, WARN, INFO, DEBUG } = kafkajs.logLevel
    for (const level of [undefined, NOTHING, ERROR, WARN, INFO, DEBUG]) {
      const { entries, config } = capturedLog(level)
      const logger = new world.library.Kafka({ brokers: world.witness.brokers, ...config }).logger()
      for (const method of ['error', 'warn', 'info', 'debug'] as const) logger[method](method, { order: 17 })
      seen.push(
        masked(
          entries.map(({ level, label, log }) => ({ level, label, log })),
          'timestamp',
        ),
      )
    }
    return seen
  },

  'a logger has namespaces and can change its level': async (world) => {
    const { entries, config } = capturedLog(world.library.logLevel.WARN)
    const kafka = world.kafka(config)
    const logger = kafka.logger()
    logger.namespace('Billing').warn('inherited')
    logger.namespace('Billing', world.library.logLevel.DEBUG).debug('own level')
    logger.info('hidden')
    logger.setLogLevel(world.library.logLevel.INFO)
    logger.info('shown')
    const createPartitioner = world.library.Partitioners.DefaultPartitioner
    for (const client of [kafka.producer({ createPartitioner }), kafka.consumer({ groupId: 'g' }), kafka.admin()])
      client.logger().error('from a client')
    const { timestamp } = entries[0]!.log
    return [
      entries.map(({ namespace, log }) => [namespace ?? '', log.message]),
      new Date(timestamp).toISOString() === timestamp,
    ]
  },

  'a failed connection and a failed handler are logged as errors': async (world) => {
    const [connection, handler] = [capturedLog(world.library.logLevel.ERROR), capturedLog(world.library.logLevel.ERROR)]
    const [port] = await freePorts(1)
    const brokers = [`127.0.0.1:${port}`]
    await outcome(() =>
      world.admin(world.kafka({ ...connection.config, brokers, retry: { retries: 1, initialRetryTime: 10 } })),
    )
    const consumer = await world.consumer({}, world.kafka(handler.config))
    await consumer.subscribe({ topic: await filledTopic(world, 1), fromBeginning: true })
    let failures = 1
    const eachMessage = async () => {
      if (failures-- > 0) await Promise.reject(new Error('no database'))
    }
    await reaches(await collect(consumer, { eachMessage }), 2)
    return [mentions(connection.entries, brokers[0]!), mentions(handler.entries, 'no database')]
  },
}

function capturedLog(logLevel?: logLevel): { entries: LogEntry[]; config: Partial<KafkaConfig> } {
  const entries: LogEntry[] = []
  const logCreator = () => (entry: LogEntry) => void entries.push(entry)
  return { entries, config: { logCreator, ...(logLevel !== undefined && { logLevel }) } }
}

function mentions(entries: readonly LogEntry[], text: string): boolean {
  return entries.some(({ log }) => Object.values(log).some((value) => String(value).includes(text)))
}
