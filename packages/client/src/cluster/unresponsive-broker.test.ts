import { systemScheduler } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { metadataOf, MockBroker } from '../testing/mock-broker.ts'
import { KafkaClient } from './kafka-client.ts'

/** Shortens the waits of up to a second. The timeouts outlast the test. */
const scheduler: Scheduler = {
  ...systemScheduler,
  after: (delayMs, callback) => systemScheduler.after(delayMs <= 1_000 ? delayMs / 20 : 3_600_000, callback),
}

let frozen: MockBroker
let healthy: MockBroker
let client: KafkaClient

beforeEach(async () => {
  frozen = await MockBroker.start({ ApiVersions: () => 'silence' })
  healthy = await MockBroker.start({
    Metadata: () => metadata(frozen, healthy),
    CreateTopics: () => ({}),
    ListOffsets: () => ({}),
  })
})
afterEach(async () => {
  client.close()
  await Promise.all([frozen.stop(), healthy.stop()])
})

/** The first broker is the controller and the leader. */
function metadata(...brokers: MockBroker[]): object {
  return metadataOf(
    brokers.map(({ port }) => ({ nodeId: port, port })),
    [{ name: 't', leaders: [brokers[0]!.port] }],
  )
}

test('a frozen bootstrap server does not cost the setup timeout', async () => {
  client = new KafkaClient({ 'bootstrap.servers': `${frozen.address},${healthy.address}` }, { scheduler })
  expect((await client.refresh()).brokers).toHaveLength(2)
})

test('another broker forwards the request if the one named as the controller is frozen', async () => {
  client = new KafkaClient({ 'bootstrap.servers': healthy.address }, { scheduler })
  await client.toController('CreateTopics', {})
  expect(healthy.asked).toContain('CreateTopics')
})

test('the client stops connecting to a frozen leader once that is fenced', async () => {
  client = new KafkaClient({ 'bootstrap.servers': healthy.address }, { scheduler })
  await client.refresh(['t'])
  healthy.handlers = { ...healthy.handlers, Metadata: () => metadata(healthy) }
  await client.toLeader({ topic: 't', partition: 0 }, 'ListOffsets', {})
  expect(healthy.asked).toContain('ListOffsets')
})

test.each(['fetch', 'coordinator'] as const)(
  'after a timeout in the %s lane, another broker supplies the metadata',
  async (lane) => {
    frozen.handlers = { Metadata: () => metadata(frozen, healthy) }
    // Only the request's timeout fires. The client tries the frozen broker too if the other one is slow to connect.
    const after: Scheduler['after'] = (delayMs, callback) => scheduler.after(delayMs <= 1 ? 1 : Infinity, callback)
    client = new KafkaClient({ 'bootstrap.servers': frozen.address }, { scheduler: { ...scheduler, after } })
    await client.refresh()
    await client.connectTo(frozen.port)
    const connection = await client.connectTo(frozen.port, { lane })
    frozen.handlers = { Metadata: () => 'silence' }
    await expect(connection.request('Metadata', {}, { timeoutMs: 1 })).rejects.toThrow('no response')
    await client.refresh()
    expect(healthy.asked).toContain('Metadata')
  },
)
