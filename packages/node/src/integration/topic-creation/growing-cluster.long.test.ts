/** Brokers that join a single node, with no setting for the factor of topics or for `min.insync.replicas`. */
import { createTopics, KafkaClient, Producer } from '@kavka/client'
import { eventually } from '../../testing/console-client.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const TOPIC = 2

test.each([
  ['the default factor', {}],
  ['a configured factor', { 'default.replication.factor': '3' }],
])(
  'topics of a single node reach %s when brokers join',
  async (_, properties) => {
    const nodes = new TestNodes(properties, (nodeId) => (nodeId === 1 ? 'broker,controller' : 'broker'))
    await nodes.startAll(3, [1])
    const connection = { 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}` }
    const [kafka, producer] = [new KafkaClient(connection), new Producer(connection)]
    const inSync = async (name: string): Promise<number[]> =>
      (await kafka.refresh([name])).topics[0]!.partitions.map(({ isrNodes }) => isrNodes.length)
    try {
      await createTopics(kafka, [{ name: 'created' }, { name: 'single', replicationFactor: 1 }])
      await producer.send({ topic: 'automatic', value: Buffer.from('first') })
      await kafka.toCoordinator({ type: 'group', key: 'billing' }, 'DescribeGroups', { groups: ['billing'] })
      await Promise.all([nodes.start(2), nodes.start(3)])
      await eventually(async () => {
        const names = ['created', 'automatic', '__consumer_offsets', 'single']
        expect(await Promise.all(names.map(inSync))).toEqual([[3], [3], [3, 3, 3], [1]])
        const resources = [
          { resourceType: TOPIC, resourceName: 'automatic', configurationKeys: ['min.insync.replicas'] },
        ]
        expect((await kafka.toAnyBroker('DescribeConfigs', { resources })).results[0]!.configs[0]!.value).toBe('2')
      })
      await producer.send({ topic: 'single', value: Buffer.from('still writable') })
    } finally {
      await producer.close()
      kafka.close()
      await nodes.clear()
    }
  },
  30_000,
)
