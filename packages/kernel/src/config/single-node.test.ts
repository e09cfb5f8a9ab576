import { layoutOf, loadBrokerConfig } from './index.ts'
import type { LoadedBrokerConfig, NodeLayout } from './index.ts'

function start(properties: Readonly<Record<string, string>>): LoadedBrokerConfig & { readonly layout: NodeLayout } {
  const loaded = loadBrokerConfig(new Map(Object.entries(properties)))
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  const layout = layoutOf(loaded.value.config, 'here')
  if (!layout.ok) throw new Error(JSON.stringify(layout.error))
  return { ...loaded.value, layout: layout.value }
}

const addresses = ({ listeners }: NodeLayout): string[] =>
  listeners.map(({ name, bindHost, bindPort }) => `${name}://${bindHost}:${bindPort}`)

test('a pre-KRaft file starts a single-node cluster and keeps its replication factors', () => {
  const { config, layout, warnings } = start({
    'broker.id': '0',
    listeners: 'PLAINTEXT://localhost:9092',
    'zookeeper.connect': 'localhost:2181',
    'default.replication.factor': '2',
  })
  expect(config).toMatchObject({
    nodeId: 0,
    processRoles: ['broker', 'controller'],
    defaultReplicationFactor: 2,
    offsetsTopicReplicationFactor: 3,
    kavkaSchemaRegistryTopicReplicationFactor: 3,
    kavkaDefaultReplicationFactor: null,
  })
  expect(addresses(layout)).toEqual(['PLAINTEXT://localhost:9092'])
  expect(layout.voters).toEqual([{ nodeId: 0, host: 'localhost', port: 0 }])
  expect(warnings).toEqual([
    expect.stringContaining('node 0 runs as a single-node cluster'),
    expect.stringContaining('zookeeper.connect: ignored'),
  ])
})

test('explicit settings override derived ones', () => {
  const { layout, config } = start({
    'node.id': '7',
    listeners: 'INSIDE://:9092,RAFT://10.0.0.1:9093',
    'controller.listener.names': 'RAFT',
  })
  expect(layout.voters).toEqual([{ nodeId: 7, host: '10.0.0.1', port: 9093 }])
  expect(layout.interBrokerListener).toBe('INSIDE')
  expect(start({}).layout.listeners[0]).toMatchObject({ name: 'PLAINTEXT', bindPort: 9092 })
  // Loading the resulting settings again gives the same result.
  expect(start(Object.fromEntries(start({ 'broker.id': '3' }).explicit)).config.nodeId).toBe(3)
  expect(config.processRoles).toEqual(['broker', 'controller'])
})

test('a single controller with a voter address listens on it and keeps the configured replication factors', () => {
  const { config, layout, warnings } = start({ 'broker.id': '1', 'controller.quorum.voters': '1@kafka:9093' })
  expect(addresses(layout)).toEqual(['PLAINTEXT://127.0.0.1:9092', 'CONTROLLER://127.0.0.1:9093'])
  expect(
    addresses(
      start({ 'broker.id': '1', 'controller.quorum.voters': '1@kafka:9093', listeners: 'PLAINTEXT://:9092' }).layout,
    ),
  ).toEqual(['PLAINTEXT://:9092', 'CONTROLLER://:9093'])
  expect([config.offsetsTopicReplicationFactor, warnings]).toEqual([3, []])
  expect(addresses(start({ 'broker.id': '1', 'controller.quorum.voters': '1@localhost:9093' }).layout)).toEqual([
    'PLAINTEXT://127.0.0.1:9092',
    'CONTROLLER://localhost:9093',
  ])
})

test.each([
  ['1', 'PLAINTEXT://:9092,CONTROLLER://:9093', ['broker', 'controller']],
  ['1', 'CONTROLLER://:9093', ['controller']],
  ['4', 'PLAINTEXT://:9092', ['broker']],
])('derives the roles from the voters and listeners: node %s with %s', (id, listeners, roles) => {
  expect(
    start({ 'node.id': id, listeners, 'controller.quorum.voters': '1@a:9093,2@b:9093' }).config.processRoles,
  ).toEqual(roles)
})

test('translates keys of older Kafka versions, and the current name takes precedence', () => {
  expect(addresses(start({ port: '9999', 'host.name': 'localhost' }).layout)[0]).toBe('PLAINTEXT://localhost:9999')
  expect(start({ 'advertised.host.name': 'kafka.example' }).layout.listeners[0]).toMatchObject({
    bindHost: '127.0.0.1',
    advertisedHost: 'kafka.example',
    advertisedPort: 9092,
  })
  expect(start({ port: '9999', listeners: 'PLAINTEXT://:9092' }).warnings).toContain(
    'port: removed in Kafka 3; ignored because listeners is set',
  )
  const { config } = start({
    'log.message.timestamp.difference.max.ms': '5000',
    'log.message.timestamp.after.max.ms': '7',
    'broker.id': '-1',
  })
  expect(config).toMatchObject({
    logMessageTimestampBeforeMaxMs: 5000,
    logMessageTimestampAfterMaxMs: 7,
    nodeId: 1,
    brokerId: null,
  })
})
