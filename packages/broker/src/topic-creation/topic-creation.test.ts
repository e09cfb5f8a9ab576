import { loadBrokerConfig, Signal, silentLogger, validateTopicConfig } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import type { CreateTopicsRequest } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import type { ControllerGateway, GatewayResult } from '../controller-gateway/controller-gateway.ts'
import { LoneBroker } from './single-broker.ts'
import { TopicCreator } from './topic-creation.ts'

function setUp(
  answer: (names: readonly string[]) => Promise<GatewayResult>,
  config = { numPartitions: 1 } as BrokerConfig,
) {
  const asked: string[][] = []
  const topics: CreateTopicsRequest['topics'][number][] = []
  const known = new Map<string, unknown>()
  const scheduler = new VirtualScheduler()
  const changes = new Signal()
  const request = ({ body }: { readonly body: Partial<CreateTopicsRequest> }) => {
    const names = body.topics!.map(({ name }) => name)
    asked.push(names)
    topics.push(...body.topics!)
    return answer(names)
  }
  const creator = new TopicCreator(
    { config, explicitConfig: new Map<string, string>(), listener: 'PLAINTEXT' },
    {
      gateway: { request } as unknown as ControllerGateway,
      logger: silentLogger,
      scheduler,
      changes,
      isServed: (name) => known.has(name),
      audit: { changed: () => {} },
      replicasMax: () => 2,
      loneBroker: { replicationFactorOf: (_, wanted) => wanted },
    },
  )
  return { creator, scheduler, asked, topics, known, changes }
}

const never = () => new Promise<never>(() => {})
const answered =
  (errorCode: number) =>
  async (names: readonly string[]): Promise<GatewayResult> => ({
    kind: 'answered',
    body: { topics: names.map((name) => ({ name, errorCode, errorMessage: null })) },
  })

test.each([
  [1, 50],
  [499, 20],
  [20_000, 1],
])(
  "missing topics with %i partitions are created once each, in requests within the controller's limit",
  (numPartitions, count) => {
    const { creator, asked } = setUp(never, { numPartitions } as BrokerConfig)
    const names = Array.from({ length: 820 }, (_, index) => `t${index}`)
    void creator.create(names)
    void creator.create([...names, 'late'])
    expect(Math.max(...asked.map((one) => one.length))).toBe(count)
    expect(asked.flat()).toEqual([...names, 'late'])
  },
)

test.each([
  ['until this broker serves the topic', answered(0), 40, 40],
  ['no longer than a second', never, Infinity, 1000],
  ['not for a topic that cannot be made', answered(38), Infinity, 0],
])('the caller waits %s', async (_, answer, knownAfterMs, waitedMs) => {
  const { creator, scheduler, known, changes } = setUp(answer)
  let doneAtMs = -1
  const startedMs = scheduler.monotonicMs()
  if (knownAfterMs < Infinity)
    scheduler.after(knownAfterMs, () => {
      known.set('t', {})
      changes.notify()
    })
  void creator.create(['t']).then(() => (doneAtMs = scheduler.monotonicMs() - startedMs))
  await scheduler.advance(3000)
  expect(doneAtMs).toBeGreaterThanOrEqual(waitedMs)
  expect(doneAtMs).toBeLessThanOrEqual(waitedMs + 10)
})

test('a single broker falls back to replication factor 1 after a wait, unless other brokers may exist', () => {
  const scheduler = new VirtualScheduler()
  const brokers = new Map([[1, { features: new Map() }]])
  const image = () => ({ brokers }) as never
  const lone = new LoneBroker({ clock: scheduler, logger: silentLogger, image, isOnlyController: () => true })
  const oneOfThree = new LoneBroker({ clock: scheduler, logger: silentLogger, image, isOnlyController: () => false })
  expect(lone.replicationFactorOf('t', 3)).toBe(3)
  scheduler.advanceSync(3_000)
  expect([
    lone.replicationFactorOf('t', 3),
    lone.replicationFactorOf('t', -1),
    oneOfThree.replicationFactorOf('t', 3),
  ]).toEqual([1, -1, 3])
  const further = { features: new Map(), hostId: 1 }
  brokers.set(1001, further)
  expect(lone.replicationFactorOf('t', 3)).toBe(1)
  brokers.set(2, { features: new Map() })
  expect(lone.replicationFactorOf('t', 3)).toBe(3)
})

test.each(['__consumer_offsets', '__transaction_state', '__share_group_state'])(
  '%s can be created with any segment size that the broker setting accepts',
  (name) => {
    const loaded = loadBrokerConfig(
      new Map([
        ['node.id', '1'],
        ['process.roles', 'broker'],
        ['controller.quorum.voters', '2@there:9093'],
        ['controller.listener.names', 'CONTROLLER'],
        ['offsets.topic.segment.bytes', '1'],
        ['transaction.state.log.segment.bytes', '1000'],
        ['share.coordinator.state.topic.segment.bytes', '1048575'],
      ]),
    )
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
    const { creator, topics } = setUp(never, loaded.value.config)
    void creator.create([name])
    const { configs, replicationFactor } = topics[0]!
    expect(replicationFactor).toBe(2)
    expect(configs.map((config) => validateTopicConfig(config.name, config.value!))).toEqual(configs.map(() => null))
    expect(configs).toContainEqual({ name: 'segment.bytes', value: '1048576' })
  },
)
