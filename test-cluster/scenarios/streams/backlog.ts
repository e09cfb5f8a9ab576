// `npm run scenario -- streams-backlog [--broker kavka|kafka] [--nodes N] [--orders N]`: starts two instances on a week
// of orders, and replaces one. The hourly counts and the join with the payments must equal a batch computation.
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Producer } from '@kavka/client'
import { logLevel } from '@kavka/client-api'
import { JoinWindows, KafkaStreams, StreamsBuilder, TimeWindows } from '@kavka/streams'
import { startBrokers } from '../../streams/brokers.ts'
import { EventTopics, HOUR, latestValues, MINUTE, NUMBERS } from '../../streams/event-topics.ts'
import { eventually } from '../../support/process/eventually.ts'

const WEEK = 168 * HOUR
const GRACE = { grace: 10 * MINUTE }
const WITHIN_MS = 180_000

const { values } = parseArgs({
  options: {
    broker: { type: 'string', default: 'kavka' },
    nodes: { type: 'string', default: '3' },
    orders: { type: 'string', default: '30000' },
  },
})
assert(values.broker === 'kavka' || values.broker === 'kafka', '--broker must be kavka or kafka')
const count = Number(values.orders)
assert(Number.isInteger(count) && count > 0, '--orders must be a positive integer')
const nowMs = Date.now()
/** The value of an order is its product, and that of a payment is its order. */
const orders = Array.from({ length: count }, (_, index) => ({
  key: String(index),
  value: index % 23,
  time: nowMs - 3 * HOUR - WEEK + Math.floor((WEEK * index) / count),
}))
const isPaid = (order: string): boolean => Number(order) % 10 > 0
const payments = orders
  .filter(({ key }) => isPaid(key))
  .map(({ key, time }) => ({ key: `payment-${key}`, value: Number(key), time: time + (Number(key) % 9) * MINUTE }))
const sales = Map.groupBy(orders, ({ value, time }) => `${value}@${time - (time % HOUR)}`)

const brokers = await startBrokers(values.broker, Number(values.nodes))
const home = mkdtempSync(join(tmpdir(), 'kavka-streams-backlog-'))
const producer = new Producer({ 'bootstrap.servers': brokers.bootstrap })
const topics = new EventTopics(producer)
const instances: KafkaStreams[] = []
try {
  await topics.create(['orders', 'payments', 'sales', 'checked', 'late'], 6)
  // The last order closes all windows of the week.
  await topics.write('orders', [...orders, { key: 'last', value: 0, time: nowMs }])
  await topics.write('payments', payments)
  await Promise.all([launch(), launch()])
  await untilResults('checked', 1)
  await instances[0]!.close()
  await launch()
  await check(
    'sales',
    Array.from(sales, ([window, { length }]) => [window, length]),
  )
  await check(
    'checked',
    orders.map(({ key }) => [key, Number(isPaid(key))]),
  )
  assert.deepEqual(await topics.read('late'), [])
  console.log(`All results are exact: ${count} orders, ${payments.length} payments, ${sales.size} windows.`)
} finally {
  await Promise.allSettled([producer.close(), ...instances.map((streams) => streams.close())])
  await brokers.dispose()
  rmSync(home, { recursive: true, force: true })
}

function launch(): Promise<void> {
  const builder = new StreamsBuilder()
  const placed = builder.stream('orders', NUMBERS)
  const paid = builder.stream('payments', NUMBERS).selectKey((_, order): string | null => String(order))
  placed
    .groupBy((_, product) => String(product), NUMBERS)
    .windowedBy(TimeWindows.of(HOUR, GRACE), { emit: 'close' })
    .count({ store: 'sales' })
    .toStream()
    .selectKey(({ key, window }) => `${key}@${window.start}`)
    .to('sales', NUMBERS)
  placed
    .leftJoin(paid, (_, payment) => Number(payment !== null), JoinWindows.of(HOUR, GRACE), { name: 'paid' })
    .to('checked', NUMBERS)
  const streams = new KafkaStreams(builder.build(), {
    applicationId: 'week',
    brokers: brokers.bootstrap.split(','),
    stateDir: join(home, String(instances.length)),
    lateRecordTopic: 'late',
    logLevel: logLevel.WARN,
  })
  // The instance logs its failure. An unhandled rejection would leave the brokers running.
  streams.stopped.catch(() => (process.exitCode = 1))
  instances.push(streams)
  return streams.start()
}

async function untilResults(topic: string, length: number): Promise<void> {
  await eventually(async () => (await topics.read(topic)).length >= length, {
    what: `${topic} has ${length} results`,
    withinMs: WITHIN_MS,
  })
}

async function check(topic: string, expected: readonly (readonly [string, number])[]): Promise<void> {
  await untilResults(topic, expected.length)
  const results = await topics.read(topic)
  assert.equal(results.length, expected.length, `${topic} has too many results`)
  assert.deepEqual(latestValues(results), Object.fromEntries(expected))
}
