/**
 * Tests that dynamic client quotas are reported in responses and enforced by muting the connection (KIP-13, KIP-219).
 */
import { randomBytes } from 'node:crypto'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  AlterClientQuotasResponse,
  CreateTopicsResponse,
  FetchResponse,
  IncrementalAlterConfigsResponse,
  ProduceResponse,
} from '@kavka/protocol'
import { KafkaTestClient } from '@kavka/network/testing'
import { batchOf, valuesIn } from '@kavka/coordinator/testing'
import { TestNodes } from '../testing/test-nodes.ts'

const LIMIT = 50_000
const VALUE = randomBytes(30_000).toString('hex')

async function limit(client: KafkaTestClient, limits: Readonly<Record<string, number | null>>): Promise<void> {
  const ops = Object.entries(limits).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null }))
  const entries = [{ entity: [{ entityType: 'client-id', entityName: 'test' }], ops }]
  const answer = await client.ask<AlterClientQuotasResponse>(ApiKey.AlterClientQuotas, 1, {
    entries,
    validateOnly: false,
  })
  expect(answer.entries[0]!.errorCode).toBe(ErrorCode.NONE)
}

function produce(client: KafkaTestClient, acks = -1): Promise<ProduceResponse> {
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batchOf(VALUE) }] }]
  return client.ask<ProduceResponse>(ApiKey.Produce, 9, { acks, timeoutMs: 5_000, topicData })
}

async function fetch(client: KafkaTestClient): Promise<FetchResponse> {
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }] }]
  return client.ask<FetchResponse>(ApiKey.Fetch, 12, { maxWaitMs: 100, minBytes: 1, maxBytes: 1 << 30, topics })
}

test('a client over its quota gets a throttle time and is muted until it ends', async () => {
  const cluster = new TestNodes({ 'quota.window.num': '2' })
  await cluster.startAll(1)
  const client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  try {
    const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
    await client.ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
    expect((await produce(client)).throttleTimeMs).toBe(0)

    await limit(client, { producer_byte_rate: LIMIT })
    // The broker mutes the connection before the response arrives.
    const sentMs = performance.now()
    const written = await produce(client)
    expect(written.responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE)
    expect(written.throttleTimeMs).toBeGreaterThan(150)
    await limit(client, { producer_byte_rate: null, consumer_byte_rate: LIMIT })
    expect(performance.now() - sentMs).toBeGreaterThan(written.throttleTimeMs - 1)
    expect((await produce(client)).throttleTimeMs).toBe(0)

    // The response is capped at the burst quota, and its records are returned despite the throttling.
    const read = await fetch(client)
    expect(valuesIn(read.responses[0]!.partitions[0]!.records)).toEqual([VALUE])
    expect(read.throttleTimeMs).toBeGreaterThan(150)
    await limit(client, { consumer_byte_rate: null })
    const all = await fetch(client)
    expect([all.throttleTimeMs, valuesIn(all.responses[0]!.partitions[0]!.records).length]).toEqual([0, 3])

    await limit(client, { controller_mutation_rate: 1 })
    const create = async (
      from: KafkaTestClient,
      name: string,
    ): Promise<readonly [errorCode: number, throttleTimeMs: number]> => {
      const topic = { name, numPartitions: 60, replicationFactor: 1, assignments: [], configs: [] }
      const answer = await from.ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics: [topic], timeoutMs: 5_000 })
      return [answer.topics[0]!.errorCode, answer.throttleTimeMs]
    }
    expect(await create(client, 'many')).toEqual([ErrorCode.NONE, 50_000])
    // The quota applies per client, not per connection.
    const another = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
    const [errorCode, throttleTimeMs] = await create(another, 'more')
    expect([errorCode, throttleTimeMs > 40_000]).toEqual([ErrorCode.THROTTLING_QUOTA_EXCEEDED, true])
    await another.close()
  } finally {
    await client.close()
    await cluster.clear()
  }
})

test('a long throttle ends when its quota is removed', async () => {
  const cluster = new TestNodes()
  await cluster.startAll(1)
  const { port } = cluster.nodes.get(1)!
  const [client, admin] = [await KafkaTestClient.connect(port), await KafkaTestClient.connect(port, 'admin')]
  try {
    const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
    await admin.ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
    await limit(admin, { producer_byte_rate: 1 })
    expect((await produce(client)).throttleTimeMs).toBeGreaterThan(3_600_000)
    const next = produce(client)
    await limit(admin, { producer_byte_rate: null })
    expect((await next).throttleTimeMs).toBe(0)
  } finally {
    await Promise.all([client.close(), admin.close()])
    await cluster.clear()
  }
}, 20_000)

test('a dynamic listener connection limit delays clients until it is lifted, and appears in the metrics', async () => {
  const cluster = new TestNodes()
  await cluster.startAll(1)
  const { port, node } = cluster.nodes.get(1)!
  const first = await KafkaTestClient.connect(port)
  const alter = async (value: string): Promise<number> => {
    const resources = [
      {
        resourceType: 4,
        resourceName: '',
        configs: [{ name: 'listener.name.plaintext.max.connections', configOperation: 0, value }],
      },
    ]
    return (
      await first.ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, {
        resources,
        validateOnly: false,
      })
    ).responses[0]!.errorCode
  }
  try {
    expect(await alter('1')).toBe(ErrorCode.NONE)
    // Clients are admitted until the setting has propagated through the metadata.
    let second = await KafkaTestClient.connect(port)
    let answered = second.ask(ApiKey.ApiVersions, 0, {})
    const soon = (): Promise<'late'> => new Promise((resolve) => setTimeout(() => resolve('late'), 200))
    while ((await Promise.race([answered, soon()])) !== 'late') {
      await second.close()
      second = await KafkaTestClient.connect(port)
      answered = second.ask(ApiKey.ApiVersions, 0, {})
    }
    expect(await alter('2')).toBe(ErrorCode.NONE)
    await answered
    const metrics = await fetchText(`http://127.0.0.1:${node.httpPort}/metrics`)
    expect(metrics).toMatch(
      /^kafka_server_socket_server_metrics_connection_accept_rate\{listener="PLAINTEXT",ip=""\} 0\.\d+$/m,
    )
    await second.close()
  } finally {
    await first.close()
    await cluster.clear()
  }
}, 30_000)

async function fetchText(url: string): Promise<string> {
  return (await globalThis.fetch(url)).text()
}
