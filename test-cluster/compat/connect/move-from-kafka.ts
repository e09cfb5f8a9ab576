import { readFileSync } from 'node:fs'
import kafkajs, { Kafka, logLevel } from 'kafkajs'
import { KafkaCluster } from '../../support/apache-kafka/kafka-cluster.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { same } from '../check.ts'
import { MirrorMaker } from './mirror-maker.ts'

const TOPIC = 'orders'
const GROUP = 'shop'
const RETENTION_MS = '123456789'
const RECORDS = 900
const PARTITIONS = 3
/** The group's committed offsets at migration time. Two partitions are fully consumed. */
const READ = [300, 300, 100]
const unread = Array.from({ length: RECORDS }, (_, number) => number).filter(isUnread)

/**
 * Follows `docs/start/moving-from-kafka.md`. After the migration, the group must miss no record and must not reread
 * fully consumed partitions.
 */
export async function moveFromKafka(): Promise<void> {
  const old = await KafkaCluster.start({ nodes: 1 })
  const cluster = await ProcessCluster.start()
  const mirrorMaker = new MirrorMaker()
  try {
    await fill(clientOf(old.bootstrap))
    await mirrorMaker.start(documentedSettings(), { old: old.bootstrap, new: cluster.bootstrap })
    const kafka = clientOf(cluster.bootstrap)
    await offsetsHaveArrived(kafka)
    const numbers = await readOn(kafka)
    same([...new Set(numbers)].filter(isUnread), unread, 'what the group has not read at Kafka')
    same(
      numbers.filter((number) => READ[number % PARTITIONS] === RECORDS / PARTITIONS),
      [],
      'what it reads again of partitions that it had read',
    )
    await topicIsTheSame(kafka)
  } catch (error) {
    throw new Error(`${String(error)}\n--- MirrorMaker\n${mirrorMaker.outputTail}`, { cause: error })
  } finally {
    await mirrorMaker.dispose()
    await Promise.all([old.dispose(), cluster.dispose()])
  }
}

function isUnread(number: number): boolean {
  return Math.floor(number / PARTITIONS) >= READ[number % PARTITIONS]!
}

function documentedSettings(): string {
  return readFileSync(new URL('../../../docs/examples/moving/mirror-maker.properties', import.meta.url), 'utf8')
}

function clientOf(bootstrap: string): Kafka {
  return new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
}

async function fill(kafka: Kafka): Promise<void> {
  const admin = kafka.admin()
  const producer = kafka.producer()
  await Promise.all([admin.connect(), producer.connect()])
  const configEntries = [{ name: 'retention.ms', value: RETENTION_MS }]
  await admin.createTopics({
    waitForLeaders: true,
    topics: [{ topic: TOPIC, numPartitions: PARTITIONS, replicationFactor: 1, configEntries }],
  })
  const messages = Array.from({ length: RECORDS }, (_, number) => ({
    value: String(number),
    partition: number % PARTITIONS,
  }))
  await producer.send({ topic: TOPIC, messages })
  await admin.setOffsets({
    groupId: GROUP,
    topic: TOPIC,
    partitions: READ.map((offset, partition) => ({ partition, offset: String(offset) })),
  })
  await Promise.all([admin.disconnect(), producer.disconnect()])
}

async function offsetsHaveArrived(kafka: Kafka): Promise<void> {
  const admin = kafka.admin()
  await admin.connect()
  await eventually(
    async () => {
      const [committed] = await admin.fetchOffsets({ groupId: GROUP, topics: [TOPIC] })
      return [0, 1].every((partition) =>
        committed?.partitions.some((one) => one.partition === partition && Number(one.offset) >= READ[partition]!),
      )
    },
    { what: 'the offsets of the group are known at Kavka', withinMs: 180_000, everyMs: 500 },
  )
  await admin.disconnect()
}

async function readOn(kafka: Kafka): Promise<readonly number[]> {
  const consumer = kafka.consumer({ groupId: GROUP })
  const numbers: number[] = []
  await consumer.connect()
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
  await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void numbers.push(Number(message.value))) })
  await eventually(() => unread.every((number) => numbers.includes(number)), {
    what: 'the group reads what it has not read at Kafka',
    withinMs: 60_000,
  })
  await consumer.disconnect()
  return numbers.toSorted((one, other) => one - other)
}

async function topicIsTheSame(kafka: Kafka): Promise<void> {
  const admin = kafka.admin()
  await admin.connect()
  const {
    topics: [topic],
  } = await admin.fetchTopicMetadata({ topics: [TOPIC] })
  const {
    resources: [resource],
  } = await admin.describeConfigs({
    includeSynonyms: false,
    resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: TOPIC, configNames: ['retention.ms'] }],
  })
  same(
    [topic?.partitions.length, resource?.configEntries[0]?.configValue],
    [PARTITIONS, RETENTION_MS],
    'partitions and retention of the topic',
  )
  await admin.disconnect()
}
