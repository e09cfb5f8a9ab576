/** Unmodified environments from real Compose files: see `testdata/environments`. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readNodeSettings } from './node-settings.ts'

const directory = join(__dirname, '../../testdata/environments')

function start(name: string) {
  const lines = readFileSync(join(directory, `${name}.env`), 'utf8')
    .trim()
    .split('\n')
  const environment = Object.fromEntries(
    lines.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  )
  const { config, layout, clusterId, warnings } = readNodeSettings({
    file: null,
    environment: { ...environment, KAVKA_IMAGE: '1' },
    overrides: [],
  })
  return {
    node: `${config.nodeId} ${config.processRoles.toSorted().join('+')}`,
    listeners: layout.listeners.map(({ name: listener, bindHost, bindPort, advertisedHost, advertisedPort }) => {
      return `${listener} ${bindHost}:${bindPort} ${advertisedHost}:${advertisedPort}`
    }),
    voters: layout.voters.map(({ nodeId, host, port }) => `${nodeId}@${host}:${port}`).join(','),
    clusterId,
    warnings,
    config,
  }
}

const THREE = '1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093'
const CLUSTER_ID = '4L6g3nShT-eMCtK--X86sw'

test('Apache image: a single node, a dynamic quorum member and a broker', () => {
  expect(start('apache-single')).toMatchObject({
    node: '1 broker+controller',
    voters: '1@broker:29093',
    clusterId: CLUSTER_ID,
    listeners: [
      expect.stringMatching(/^CONTROLLER :29093 /),
      'PLAINTEXT_HOST :9092 localhost:9092',
      'PLAINTEXT :19092 broker:19092',
    ],
  })
  expect(start('apache-dynamic-quorum')).toMatchObject({
    node: '2 broker+controller',
    voters: THREE,
    clusterId: CLUSTER_ID,
    warnings: [],
  })
  expect(start('apache-broker')).toMatchObject({
    node: '4 broker',
    listeners: ['PLAINTEXT :19092 kafka-1:19092', 'PLAINTEXT_HOST :9092 localhost:29092'],
  })
})

test('Confluent image: KRaft with KAFKA_BROKER_ID, and a ZooKeeper configuration', () => {
  expect(start('confluent-kraft')).toMatchObject({
    node: '1 broker+controller',
    listeners: [
      'PLAINTEXT broker:29092 broker:29092',
      'CONTROLLER broker:29093 broker:29093',
      'PLAINTEXT_HOST 0.0.0.0:9092 localhost:9092',
    ],
  })
  const old = start('confluent-zookeeper')
  expect(old).toMatchObject({
    node: '1 broker+controller',
    listeners: ['PLAINTEXT 0.0.0.0:29092 broker:29092', 'PLAINTEXT_HOST 0.0.0.0:9092 localhost:9092'],
  })
  expect(old.warnings).toEqual([
    expect.stringMatching(/^Ignoring .*: KAFKA_JMX_PORT, KAFKA_HEAP_OPTS$/),
    expect.stringContaining('node 1 runs as a single-node cluster'),
    expect.stringContaining('zookeeper.connect'),
    expect.stringContaining('confluent.license.topic.replication.factor: unknown configuration key'),
  ])
})

test('Bitnami image: KAFKA_CFG_* variables with KRaft and with ZooKeeper', () => {
  expect(start('bitnami-kraft')).toMatchObject({
    node: '0 broker+controller',
    clusterId: 'abcdefghijklmnopqrstuv',
    warnings: [],
    listeners: [
      'PLAINTEXT :9092 kafka:9092',
      expect.stringMatching(/^CONTROLLER :9093 /),
      'EXTERNAL :9094 localhost:9094',
    ],
  })
  expect(start('bitnami-zookeeper')).toMatchObject({
    node: '1 broker+controller',
    listeners: [expect.stringMatching(/^PLAINTEXT :9092 /)],
  })
})

test('older images and Kubernetes: an advertised host name only, and service variables that are not settings', () => {
  expect(start('wurstmeister')).toMatchObject({
    node: '1 broker+controller',
    listeners: ['PLAINTEXT :9092 192.0.2.10:9092'],
  })
  const inPod = start('kubernetes-service')
  expect(inPod.node).toBe('3 broker+controller')
  expect(inPod.warnings).toHaveLength(1)
})

test.each([
  [{ NODE_ID: '2' }, '2 broker+controller'],
  [{ NODE_ID: '2', NODE_ROLE: 'controller', KAFKA_LISTENERS: 'CONTROLLER://:9093' }, '2 controller'],
  [{ NODE_ID: '4', NODE_ROLE: 'broker', KAFKA_LISTENERS: 'PLAINTEXT://:9092' }, '4 broker'],
  [{ NODE_ID: 'worker-7', NODE_ROLE: 'worker', KAFKA_BROKER_ID: '3' }, '3 broker+controller'],
])('Debezium image: %j starts node %s', (variables, expected) => {
  const shared = { KAFKA_CONTROLLER_QUORUM_VOTERS: THREE, KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093' }
  const environment = { KAVKA_IMAGE: '1', ...shared, ...variables }
  const { config } = readNodeSettings({ file: null, environment, overrides: [] })
  expect(`${config.nodeId} ${config.processRoles.toSorted().join('+')}`).toBe(expected)
})

test("ZooKeeper's authorizers enable authorization, and other classes are rejected", () => {
  const read = (name: string) =>
    readNodeSettings({ file: null, environment: { KAFKA_AUTHORIZER_CLASS_NAME: name }, overrides: [] })
  for (const name of ['kafka.security.authorizer.AclAuthorizer', 'kafka.security.auth.SimpleAclAuthorizer']) {
    const { config, warnings } = read(name)
    expect(config.authorizerClassName).toBe('org.apache.kafka.metadata.authorizer.StandardAuthorizer')
    expect(warnings).toContainEqual(expect.stringContaining('ACLs in ZooKeeper are not read'))
  }
  expect(() => read('com.example.AclAuthorizer')).toThrow('Custom authorizer classes are not supported')
})
