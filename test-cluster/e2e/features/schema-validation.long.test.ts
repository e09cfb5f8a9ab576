/** Schema validation on three real nodes, with the built-in registry. */
import { appendFileSync } from 'node:fs'
import { CompressionTypes, Kafka, logLevel, Partitioners } from 'kafkajs'
import { buildBatch, errorName } from '@kavka/protocol'
import type { RecordHeader } from '@kavka/protocol'
import { writeFramed, writeGuidHeader } from '@kavka/schemas'
import type { SchemaType } from '@kavka/schemas'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { registerSchema } from '../../support/client/register-schema.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const ID = { 'confluent.value.schema.validation': 'true' }
const PAYLOAD = { 'kavka.value.schema.payload.validation': 'true' }
const avro = (name: string, doc = ''): string =>
  JSON.stringify({ type: 'record', name, doc, fields: [{ name: 'id', type: 'string' }] })
const hex = (text: string): Buffer => Buffer.from(text, 'hex')

let cluster: ProcessCluster
let client: ClusterClient

beforeAll(async () => {
  const properties = { 'kavka.schema.registry.enable': 'true', 'kavka.schema.registry.allow.anonymous': 'true' }
  cluster = await ProcessCluster.start({ properties })
  client = new ClusterClient(cluster.bootstrap)
}, 60_000)

afterAll(async () => {
  client.close()
  await cluster.dispose()
})

const create = (topic: string, configs: Record<string, string>, partitions = 1): Promise<void> =>
  client.createTopic(topic, { partitions, replicationFactor: 3, configs })
const register = (subject: string, type: SchemaType, text: string, nodeId = 1): ReturnType<typeof registerSchema> =>
  registerSchema(cluster.httpAddress(nodeId), subject, type, text)

interface Sent {
  readonly key?: Buffer
  readonly value: Buffer | null
  readonly headers?: RecordHeader[]
}

/** Returns the name of the error, followed by the index and the reason of each invalid record. */
function produce(topic: string, sent: readonly Sent[], index = 0): Promise<string> {
  const records = buildBatch(
    sent.map((record) => ({ timestamp: Date.now(), key: null, ...record })),
    { compression: 'lz4' },
  )
  return eventually(
    async () => {
      const leader = await client.leader(topic, index)
      const topicData = [{ name: topic, partitionData: [{ index, records }] }]
      const { responses } = await leader!.connection.requestInVersion('Produce', 9, {
        acks: -1,
        timeoutMs: 10_000,
        topicData,
      })
      const { errorCode, recordErrors } = responses[0]!.partitionResponses[0]!
      const reasons = recordErrors.map((error) => ` ${error.batchIndex}: ${error.batchIndexErrorMessage}`)
      return errorName(errorCode) === 'NOT_LEADER_OR_FOLLOWER' ? null : `${errorName(errorCode)}${reasons.join('')}`
    },
    { what: `the leader of ${topic} responds` },
  )
}

test('an ID must be registered under the subject, and is usable on every broker at once', async () => {
  await create('orders', ID, 3)
  expect(await produce('orders', [{ value: writeFramed(1, 'AVRO', hex('00')) }])).toContain(
    'Schema ID 1 of the value is not registered under subject orders-value',
  )
  const foreign = await register('other-value', 'AVRO', avro('Other'))
  expect(
    await produce('orders', [
      { value: null },
      { value: writeFramed(foreign.id, 'AVRO', hex('00')) },
      { value: Buffer.from('{}') },
    ]),
  ).toMatch(/^INVALID_RECORD 1: Schema ID .* 2: .*Unknown magic byte/)
  for (let round = 0; round < 9; round++) {
    const { id, guid } = await register('orders-value', 'AVRO', avro('Order', `${round}`), 1 + (round % 3))
    const records = [
      { value: writeFramed(id, 'AVRO', hex('ff')) },
      { value: hex('ff'), headers: [writeGuidHeader('value', guid, 'AVRO')] },
    ]
    expect(await Promise.all([0, 1, 2].map((index) => produce('orders', records, index)))).toEqual([
      'NONE',
      'NONE',
      'NONE',
    ])
  }
}, 60_000)

test.each([
  ['AVRO', avro('Order'), hex('0241'), hex('0441'), 'at Order.id'],
  [
    'PROTOBUF',
    'syntax = "proto3"; message Order { string id = 1; }',
    hex('0a0141'),
    hex('0a0241'),
    'not valid for schema',
  ],
  ['JSON', '{"required":["id"]}', Buffer.from('{"id":1}'), Buffer.from('{}'), '"id" is missing'],
] as const)(
  'the payload check decodes %s',
  async (type, text, valid, invalid, reason) => {
    await create(type, PAYLOAD)
    const { id } = await register(`${type}-value`, type, text)
    expect(await produce(type, [{ value: writeFramed(id, type, valid) }])).toBe('NONE')
    expect(await produce(type, [{ value: writeFramed(id, type, invalid) }])).toContain(reason)
  },
  60_000,
)

test("keys are validated with Redpanda's settings, and each Protobuf message has its own subject", async () => {
  await create('keyed', {
    'redpanda.key.schema.id.validation': 'true',
    'redpanda.key.subject.name.strategy': 'TopicRecordNameStrategy',
  })
  const { id } = await register(
    'keyed-shop.B',
    'PROTOBUF',
    'syntax = "proto3"; package shop; message A {} message B {}',
  )
  const keyed = (index: number): Sent => ({
    key: writeFramed(id, 'PROTOBUF', hex(''), [index]),
    value: Buffer.from('text'),
  })
  expect(await produce('keyed', [keyed(1)])).toBe('NONE')
  expect(await produce('keyed', [keyed(1), keyed(0), keyed(2)])).toMatch(
    /^INVALID_RECORD 1: .*TopicRecordNameStrategy.* 2: /,
  )
}, 60_000)

test('a transaction with an invalid record is aborted, and the next one commits', async () => {
  await create('payments', PAYLOAD)
  const { id } = await register('payments-value', 'AVRO', avro('Payment'))
  const kafka = new Kafka({ brokers: cluster.bootstrap.split(','), logLevel: logLevel.NOTHING })
  const producer = kafka.producer({
    transactionalId: 'payments',
    idempotent: true,
    createPartitioner: Partitioners.DefaultPartitioner,
  })
  const batch = (payload: string) => ({
    topic: 'payments',
    compression: CompressionTypes.GZIP,
    messages: [{ value: writeFramed(id, 'AVRO', hex(payload)) }],
  })
  await producer.connect()
  try {
    const failing = await producer.transaction()
    await failing.send(batch('0241'))
    await expect(failing.send(batch('04'))).rejects.toMatchObject({ code: 87 })
    await failing.abort()
    const passing = await producer.transaction()
    // The aborted record and its marker precede this record.
    expect(await passing.send(batch('0242'))).toMatchObject([{ baseOffset: '2' }])
    await passing.commit()
  } finally {
    await producer.disconnect()
  }
}, 60_000)

test('validation survives a failover, and a broker without the registry rejects writes', async () => {
  await create('failover', ID, 3)
  const { id } = await register('failover-value', 'AVRO', avro('Order'))
  const valid = [{ value: writeFramed(id, 'AVRO', hex('00')) }]
  const { nodeId } = (await client.leader('failover', 0))!
  const node = cluster.node(nodeId)
  await node.signal('SIGKILL')
  await eventually(async () => (await produce('failover', valid)) === 'NONE', {
    what: 'the new leader accepts a valid record',
  })
  expect(await produce('failover', [{ value: hex('00') }])).toContain('INVALID_RECORD')

  appendFileSync(node.propertiesFile, 'kavka.schema.registry.enable=false\n')
  node.launch()
  await node.serving()
  const connection = await client.connection({ host: '127.0.0.1', port: cluster.ports[nodeId - 1]!.client })
  const records = buildBatch([{ timestamp: Date.now(), key: null, ...valid[0]! }])
  const topicData = [{ name: 'failover', partitionData: [{ index: 0, records }] }]
  const { responses } = await connection.requestInVersion('Produce', 9, { acks: -1, timeoutMs: 10_000, topicData })
  expect(errorName(responses[0]!.partitionResponses[0]!.errorCode)).toBe('POLICY_VIOLATION')
  const configs = Object.entries(ID).map(([name, value]) => ({ name, value }))
  const { topics } = await connection.requestInVersion('CreateTopics', 7, {
    topics: [{ name: 'late', numPartitions: 1, replicationFactor: 1, configs }],
    timeoutMs: 10_000,
  })
  expect(topics[0]!.errorMessage).toContain(`broker ${nodeId} does not run the built-in schema registry`)
}, 60_000)
