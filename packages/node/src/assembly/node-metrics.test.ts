import { ApiKey, ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { CreateTopicsResponse } from '@kavka/protocol'
import { KafkaTestClient } from '@kavka/network/testing'
import { batchOf } from '@kavka/coordinator/testing'
import { TestNodes } from '../testing/test-nodes.ts'

async function scrape(nodes: TestNodes): Promise<string> {
  return (await fetch(`http://127.0.0.1:${nodes.nodes.get(1)!.node.httpPort}/metrics`)).text()
}

describe('a broker', () => {
  const nodes = new TestNodes()
  let client: KafkaTestClient

  beforeAll(async () => {
    await nodes.startAll(1)
    client = await KafkaTestClient.connect(nodes.nodes.get(1)!.port)
  }, 30_000)

  afterAll(async () => {
    await client?.close()
    await nodes.clear()
  }, 30_000)

  test('a parked fetch does not count as queued, but a request behind it does', async () => {
    const topics = [{ name: 'quiet', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
    const created = await client.ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
    const { topicId, errorCode } = created.topics[0]!
    expect(errorCode).toBe(ErrorCode.NONE)
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }]
    client.send(ApiKey.Fetch, 18, {
      maxWaitMs: 60_000,
      minBytes: 1,
      maxBytes: 1 << 20,
      topics: [{ topicId, partitions }],
      rackId: '',
    })
    const queueSize = async () => /\nkafka_network_requestchannel_requestqueuesize (\d+)/.exec(await scrape(nodes))![1]
    while (!(await scrape(nodes)).includes('purgatorysize{delayedOperation="Fetch",delayed_operation="Fetch"} 1'));
    expect(await queueSize()).toBe('0')
    client.send(ApiKey.ListGroups, 5, {})
    while ((await queueSize()) === '0');
    expect(await queueSize()).toBe('1')
    const writer = await KafkaTestClient.connect(nodes.nodes.get(1)!.port)
    const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf('a') }] }]
    await writer.ask(ApiKey.Produce, 13, { acks: -1, timeoutMs: 5_000, topicData })
    await writer.close()
    await client.frame()
    await client.frame()
    expect(await queueSize()).toBe('0')
  })

  test('request times include sending the response', async () => {
    const text = await scrape(nodes)
    for (const time of ['total', 'requestqueue', 'local', 'remote', 'responsequeue', 'responsesend']) {
      expect(text).toMatch(
        new RegExp(`\\nkafka_network_requestmetrics_${time}timems_count\\{request="CreateTopics"\\} 1\\n`),
      )
    }
  })

  test('kavka.metrics.per.partition.enable=false omits the per-partition series without a restart', async () => {
    const topics = [{ name: 'counted', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
    await client.ask(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
    while (!(await scrape(nodes)).includes('kafka_log_log_size{topic="counted",partition="0"}'));
    const configs = [{ name: 'kavka.metrics.per.partition.enable', configOperation: 0, value: 'false' }]
    await client.ask(ApiKey.IncrementalAlterConfigs, 1, {
      resources: [{ resourceType: ConfigResourceType.BROKER, resourceName: '', configs }],
    })
    while ((await scrape(nodes)).includes('partition="'));
    expect(await scrape(nodes)).toContain('kafka_topic_partitions{topic="counted"} 1')
  })
})

describe('a dedicated controller', () => {
  const nodes = new TestNodes({}, () => 'controller')

  beforeAll(() => nodes.startAll(1), 30_000)
  afterAll(() => nodes.clear(), 30_000)

  test('reports cluster metrics when it is active', async () => {
    let text = ''
    while (!text.includes('\nkafka_controller_kafkacontroller_activecontrollercount 1')) text = await scrape(nodes)
    expect(text).toContain('\nkafka_brokers 0')
    expect(text).toContain('\nkafka_server_raftmetrics_current_vote 1')
  })
})
