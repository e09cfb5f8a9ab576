/** Creates the data and runs the clients that the browser tests inspect. */
import { setTimeout as sleep } from 'node:timers/promises'
import { AcknowledgeType, commitOffsets, Consumer, Producer, ShareConsumer } from '@kavka/client'
import type { ClientProperties, ProducerRecord } from '@kavka/client'
import { eventually } from '../support/process/eventually.ts'
import type { ConsoleCluster } from './console-cluster.ts'

export const MARKUP = '<img src=x onerror=alert(1)>'
export const FORMULA = '=1+2'
/** A double cannot hold this number. */
export const BIG_ID = '9007199254740993'
export const PAYMENT_SCHEMA = JSON.stringify({
  type: 'record',
  name: 'Payment',
  fields: [
    { name: 'amount', type: { type: 'bytes', logicalType: 'decimal', precision: 10, scale: 2 } },
    { name: 'paidAt', type: { type: 'long', logicalType: 'timestamp-millis' } },
  ],
})

const ORDER_COUNT = 3000
const CUSTOMERS = ['alice', 'bob', 'carol', 'dave', 'erin', 'frank', 'grace']
const TOPICS = { orders: 6, payments: 3, clicks: 6, oddities: 1, jobs: 1 }
const ODDITIES = [
  [MARKUP, Buffer.from(MARKUP)],
  [FORMULA, Buffer.from(FORMULA)],
  ['tombstone', null],
  ['blank', Buffer.alloc(0)],
  ['bytes', Buffer.from([0xff, 0x00, 0x41])],
] as const

function order(index: number): ProducerRecord {
  const customer = CUSTOMERS[index % CUSTOMERS.length]!
  const value = `{"order":"A-${index}","id":${index === 1042 ? BIG_ID : index},"customer":"${customer}","items":[{"sku":"pear","qty":${1 + (index % 4)}}]}`
  return {
    topic: 'orders',
    key: Buffer.from(customer),
    value: Buffer.from(value),
    headers: [{ key: 'trace-id', value: Buffer.from(`t${index}`) }],
  }
}

/** Returns the function that stops the clients. */
export async function openShop(cluster: ConsoleCluster): Promise<() => Promise<void>> {
  const properties = { 'bootstrap.servers': cluster.bootstrap, 'client.id': 'shop' }
  await Promise.all(
    Object.entries(TOPICS).map(([name, partitions]) => cluster.api('POST', '/topics', { name, partitions })),
  )
  const producer = new Producer(properties)
  const transactional = new Producer({
    ...properties,
    'transactional.id': 'checkout',
    'transaction.timeout.ms': '600000',
  })
  const consumer = new Consumer({ ...properties, 'group.id': 'analytics' })
  const closing = new AbortController()
  const abort = () => {
    closing.abort()
    for (const client of [producer, transactional, consumer]) client.abort()
  }
  try {
    consumer.subscribe(['clicks'])
    await Promise.all([
      writeHistory(producer),
      leaveTransactionOpen(transactional),
      rejectJob(cluster, producer, properties),
      grantInternAcls(cluster),
    ])
  } catch (error) {
    abort()
    throw error
  }

  const traffic = (async () => {
    while (!closing.signal.aborted) {
      await producer.send({ topic: 'clicks', value: Buffer.from('{"page":"/products/pear"}') })
      await consumer.poll(100)
      await sleep(250)
    }
  })().catch((error: unknown) => {
    if (!closing.signal.aborted) throw error
  })
  return () => {
    abort()
    return traffic
  }
}

/** Two groups have committed the start of `orders` and have no members. */
async function writeHistory(producer: Producer): Promise<void> {
  const orders = Array.from({ length: ORDER_COUNT }, (_, index) => order(index))
  const oddities = ODDITIES.map(([key, value]) => ({ topic: 'oddities', key: Buffer.from(key), value }))
  await Promise.all([...orders, ...oddities].map((record) => producer.send(record)))
  const offsets = Array.from({ length: TOPICS.orders }, (_, partition) => ({ topic: 'orders', partition, offset: 0 }))
  for (const group of ['billing', `${MARKUP}/%`]) await commitOffsets(producer.client, group, offsets)
}

async function leaveTransactionOpen(producer: Producer): Promise<void> {
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.send({ topic: 'payments', value: Buffer.from('pending') })
}

/** Creates one dead-letter record for the share group `workers` in the topic `dlq.jobs`. */
async function rejectJob(cluster: ConsoleCluster, producer: Producer, properties: ClientProperties): Promise<void> {
  await cluster.api('POST', '/topics', { name: 'dlq.jobs', configs: { 'errors.deadletterqueue.group.enable': 'true' } })
  const configs = {
    'share.auto.offset.reset': 'earliest',
    'errors.deadletterqueue.topic.name': 'dlq.jobs',
    'errors.deadletterqueue.copy.record.enable': 'true',
  }
  await eventually(() => cluster.api('PATCH', '/groups/workers/configs', { configs }), { what: 'the DLQ is set' })
  await producer.send({ topic: 'jobs', value: Buffer.from('resize photo 7') })
  const worker = new ShareConsumer({ ...properties, 'group.id': 'workers', 'share.acknowledgement.mode': 'explicit' }, [
    'jobs',
  ])
  try {
    const job = await eventually(async () => (await worker.poll(500))[0], { what: 'the job is delivered' })
    worker.acknowledge(job, AcknowledgeType.REJECT)
    await worker.commit()
  } finally {
    await worker.close()
  }
}

async function grantInternAcls(cluster: ConsoleCluster): Promise<void> {
  const read = { principal: 'User:intern', host: '*', patternType: 'LITERAL', operation: 'READ', permission: 'ALLOW' }
  await cluster.api('POST', '/acls', { ...read, resourceType: 'TOPIC', resourceName: 'orders' })
  await cluster.api('POST', '/acls', { ...read, resourceType: 'GROUP', resourceName: 'billing' })
}
