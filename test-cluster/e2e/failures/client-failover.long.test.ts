import { Consumer, Producer } from '@kavka/client'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

let cluster: ProcessCluster

beforeAll(async () => {
  cluster = await ProcessCluster.start()
}, 60_000)
afterAll(() => cluster.dispose())

test('records are written once and in order while the leader of their partition is killed', async () => {
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'batch.size': 500 })
  const count = 3_000
  await producer.send({ topic: 'ordered', value: Buffer.from('0') })
  const leaderId = producer.client.cluster.partition({ topic: 'ordered', partition: 0 })!.leaderId
  const sent = Array.from({ length: count - 1 }, (_, index) =>
    producer.send({ topic: 'ordered', value: Buffer.from(String(index + 1)) }),
  )
  await sent[100]
  await cluster.node(leaderId).signal('SIGKILL')
  await Promise.all(sent)
  await producer.close()

  const consumer = new Consumer({ 'bootstrap.servers': cluster.bootstrap, 'auto.offset.reset': 'earliest' })
  consumer.assign([{ topic: 'ordered', partition: 0 }])
  const values: number[] = []
  while (values.length < count) for (const { value } of await consumer.poll(10_000)) values.push(Number(value))
  expect(values).toEqual(Array.from({ length: count }, (_, index) => index))
  await consumer.close()
}, 60_000)

test.each(['range', 'cooperative-sticky'])(
  'group members share partitions with the %s assignor and rebalance when one leaves',
  async (strategy) => {
    const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap })
    await producer.client.toController('CreateTopics', {
      topics: [{ name: strategy, numPartitions: 4, replicationFactor: -1 }],
      timeoutMs: 10_000,
    })
    producer.abort()
    const lost: number[] = []
    const members = [0, 1].map((member) => {
      const consumer = new Consumer({
        'bootstrap.servers': cluster.bootstrap,
        'group.id': strategy,
        'partition.assignment.strategy': strategy,
        'heartbeat.interval.ms': 200,
      })
      consumer.subscribe([strategy], {
        revoked: (partitions) => void (lost[member] = (lost[member] ?? 0) + partitions.length),
      })
      return consumer
    })
    const [first, second] = members as [Consumer, Consumer]
    const shares = async (...polled: readonly Consumer[]): Promise<string> => {
      await Promise.all(polled.map((one) => one.poll(50)))
      return polled.map(({ assignment }) => assignment.length).join()
    }
    await eventually(async () => (await shares(first)) === '4', { what: 'the first has all partitions' })
    await eventually(async () => (await shares(first, second)) === '2,2', { what: 'both have two' })
    // A cooperative member revokes only the partitions that move.
    if (strategy === 'range') expect(lost[0]).toBeGreaterThanOrEqual(4)
    else expect(lost[0]).toBe(2)
    await first.close()
    await eventually(async () => (await shares(second)) === '4', { what: 'the second has all partitions' })
    await second.close()
  },
  60_000,
)
