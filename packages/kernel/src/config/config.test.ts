import {
  brokerConfigKeys,
  describeConfigError,
  layoutOf,
  listenerConfig,
  listenersBehind,
  loadBrokerConfig,
  LONG_MAX,
  parseProperties,
  propertiesOfEnvironment,
  propertyNameOfVariable,
  resolveTopicConfig,
  rowsOf,
  topicConfigKeys,
  validateTopicConfig,
} from './index.ts'
import type { BrokerConfig } from './index.ts'

const combined: ReadonlyArray<readonly [string, string]> = [
  ['process.roles', 'broker,controller'],
  ['node.id', '1'],
  ['controller.quorum.voters', '1@127.0.0.1:9192'],
  ['listeners', 'PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9192'],
  ['controller.listener.names', 'CONTROLLER'],
]

function load(...changes: ReadonlyArray<readonly [string, string]>): BrokerConfig {
  const loaded = loadBrokerConfig(new Map([...combined, ...changes]))
  if (!loaded.ok) throw new Error(loaded.error.map(describeConfigError).join('\n'))
  return loaded.value.config
}

function problems(...changes: ReadonlyArray<readonly [string, string]>): string[] {
  const loaded = loadBrokerConfig(new Map([...combined, ...changes]))
  if (!loaded.ok) return loaded.error.map(describeConfigError)
  const layout = layoutOf(loaded.value.config, 'here')
  return layout.ok ? [] : layout.error.map(describeConfigError)
}

test('the property name of every declaration is its key in camel case', () => {
  for (const table of [brokerConfigKeys, topicConfigKeys]) {
    for (const [property, row] of rowsOf(table))
      expect(property).toBe(row.name.replaceAll(/\.(\w)/g, (_, letter: string) => letter.toUpperCase()))
  }
})

test('every default is a valid value', () => {
  for (const table of [brokerConfigKeys, topicConfigKeys]) {
    for (const [, row] of rowsOf(table)) {
      if (row.default === undefined || row.default === null) continue
      const text = row.format(row.default)
      if (text === '' || text === null) continue
      expect([row.name, row.parse(text)]).toEqual([row.name, { ok: true, value: row.default }])
    }
  }
})

test('the error for an invalid value names the key, the value and the valid range', () => {
  expect(problems(['log.segment.bytes', '12'])).toEqual([
    'log.segment.bytes=12 is not allowed: Value must be at least 1048576 (allowed: at least 1048576)',
  ])
  expect(problems(['num.partitions', 'many'])).toEqual([
    'num.partitions=many is not allowed: Not a number of type INT (allowed: at least 1)',
  ])
  expect(problems(['auto.create.topics.enable', 'yes'])).toEqual([
    'auto.create.topics.enable=yes is not allowed: Expected value to be either true or false (allowed: true or false)',
  ])
  expect(problems(['log.cleanup.policy', 'shred'])).toEqual([
    'log.cleanup.policy=shred is not allowed: String must be one of: compact, delete (allowed: a list of compact, delete)',
  ])
})

test('rejects an empty log.dirs', () => {
  expect(problems(['log.dirs', ''])).toEqual(['log.dirs= is not allowed: Configuration must not be empty'])
})

describe('with only controller.quorum.bootstrap.servers set', () => {
  const unnamed = new Map([...combined].filter(([key]) => key !== 'controller.quorum.voters'))
  const layoutWith = (server: string) => {
    const loaded = loadBrokerConfig(new Map([...unnamed, ['controller.quorum.bootstrap.servers', server]]))
    if (!loaded.ok) throw new Error('the keys are fine')
    return layoutOf(loaded.value.config, 'here')
  }

  test.each(['localhost', '127.0.0.1', 'here'])(
    'a node that lists only itself (%s) is the sole controller, as in the server.properties of Kafka 4',
    (host) => {
      expect(layoutWith(`${host}:9192`)).toMatchObject({
        ok: true,
        value: { voters: [{ nodeId: 1, host, port: 9192 }] },
      })
    },
  )

  test.each(['elsewhere:9192', 'localhost:9999', 'localhost:9192,elsewhere:9192'])(
    'joins the cluster of other servers (%s) and is no voter',
    (servers) => {
      const layout = layoutWith(servers)
      expect(layout.ok && layout.value.voters).toEqual([])
      expect(layout.ok && layout.value.bootstrapServers.map(({ host, port }) => `${host}:${port}`).join()).toBe(servers)
    },
  )

  test('rejects a server without a port', () => {
    const layout = layoutWith('elsewhere')
    expect(layout.ok ? [] : layout.error.map(describeConfigError)).toEqual([expect.stringContaining('HOST:PORT')])
  })
})

test('reports all errors together, including missing keys', () => {
  const loaded = loadBrokerConfig(
    new Map([
      ['process.roles', 'broker'],
      ['num.partitions', '0'],
    ]),
  )
  expect(loaded.ok ? [] : loaded.error.map((error) => error.key)).toEqual(['node.id', 'num.partitions'])
})

test('rejects 0.0.0.0 as an advertised address and suggests a fix', () => {
  const [problem] = problems(
    ['listeners', 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://127.0.0.1:9192'],
    ['advertised.listeners', 'PLAINTEXT://0.0.0.0:9092'],
  )
  expect(problem).toContain('clients cannot connect to 0.0.0.0; use the host name or address')
  expect(problem).toContain('for example PLAINTEXT://broker1.example.com:9092')
})

test('a wildcard listener advertises the host name', () => {
  const layout = layoutOf(load(['listeners', 'PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9192']), 'here')
  expect(layout.ok && layout.value.listeners[0]).toMatchObject({
    bindHost: '',
    advertisedHost: 'here',
    advertisedPort: 9092,
  })
})

test('the HTTP port defaults to the port of the first listener minus 1000', () => {
  const http = (config: BrokerConfig): unknown => {
    const layout = layoutOf(config, 'here')
    return layout.ok && layout.value.http
  }
  expect(http(load())).toEqual({ host: '127.0.0.1', port: 8092, isChosen: false })
  expect(http(load(['kavka.http.port', '0']))).toEqual({ host: '127.0.0.1', port: 0, isChosen: true })
  const below = 'PLAINTEXT://127.0.0.1:9092,INSIDE://127.0.0.1:8092,CONTROLLER://127.0.0.1:9192'
  expect(http(load(['listeners', below]))).toEqual({ host: '127.0.0.1', port: 8091, isChosen: false })
})

test.each([
  [['node.id', '2'], 'it must include this controller, node 2'],
  [['process.roles', 'broker'], 'must have the role controller'],
  [['listeners', 'CONTROLLER://127.0.0.1:9192'], 'a broker needs a listener for clients'],
  [['inter.broker.listener.name', 'INTERNAL'], 'it must be one of the listeners of this broker'],
  [['listeners', 'PLAINTEXT//127.0.0.1:9092'], 'must look like NAME://HOST:PORT'],
  [['controller.quorum.voters', '1@localhost'], 'must look like ID@HOST:PORT'],
  [['controller.quorum.voters', '1@localhost:0,2@localhost:9093'], "'1@localhost:0' needs a fixed port"],
  [
    ['listener.security.protocol.map', 'PLAINTEXT:TLS'],
    'must look like NAME:PROTOCOL with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL',
  ],
  [
    ['listener.name.plaintext.ssl.client.auth', 'maybe'],
    'listener.name.plaintext.ssl.client.auth=maybe is not allowed',
  ],
  [['broker.id', '7'], 'it must equal node.id=1'],
  [['log.retention.ms', '0'], 'Value must be unlimited (-1) or at least 1'],
  [['log.retention.minutes', '0'], 'all records would be deleted'],
  [['log.retention.hours', '0'], 'log.retention.hours=0'],
  [
    ['max.connections.per.ip', '0'],
    'no client could connect; allow at least one host in max.connections.per.ip.overrides',
  ],
  [['max.connections.per.ip.overrides', 'a.example:5,nonsense'], "'nonsense' must look like HOST:COUNT"],
] as const)('rejects %j', (change, expected) => {
  expect(problems(change).join('\n')).toContain(expected)
})

test('a multi-node quorum requires a controller listener, and a broker requires the voter list', () => {
  const several = ['controller.quorum.voters', '1@127.0.0.1:9192,2@127.0.0.1:9193'] as const
  expect(problems(several, ['listeners', 'PLAINTEXT://127.0.0.1:9092'])[0]).toContain(
    'a controller needs a listener named in controller.listener.names',
  )
  expect(
    problems(
      ['process.roles', 'broker'],
      ['controller.quorum.voters', ''],
      ['listeners', 'PLAINTEXT://127.0.0.1:9092'],
    )[0],
  ).toContain('must be set')
})

test('parses per-host connection limits by host name and by address', () => {
  const read = (text: string): unknown => brokerConfigKeys.maxConnectionsPerIpOverrides.parse(text)
  const expected = [
    { host: 'a.example', count: 5 },
    { host: '10.0.0.2', count: 0 },
    { host: '::1', count: 7 },
    { host: 'fe80::1', count: 8 },
  ]
  expect(read('a.example:5, 10.0.0.2:0,::1:7,[fe80::1]:8,')).toEqual({ ok: true, value: expected })
  for (const entry of ['a.example', 'a.example:-1', ':5', 'a.example:many', 'a b:5'])
    expect(read(entry)).toMatchObject({ ok: false })
})

test('max.connections.per.ip=0 requires an override above 0', () => {
  const nobody: readonly [string, string] = ['max.connections.per.ip', '0']
  expect(problems(nobody, ['max.connections.per.ip.overrides', '10.0.0.2:0'])).toHaveLength(1)
  expect(problems(nobody, ['max.connections.per.ip.overrides', '10.0.0.2:5'])).toEqual([])
})

test('treats numbers near the largest LONG as unlimited', () => {
  expect(load(['log.message.timestamp.after.max.ms', '9223372036854775806']).logMessageTimestampAfterMaxMs).toBe(
    LONG_MAX,
  )
  expect(problems(['log.retention.ms', '9223372036854775808'])[0]).toContain('Not a number of type LONG')
})

test('accepts a retention of 0 if another key overrides it', () => {
  expect(problems(['log.retention.ms', '60000'], ['log.retention.hours', '0'])).toEqual([])
  expect(problems(['log.retention.minutes', '5'], ['log.retention.hours', '0'])).toEqual([])
})

test('logs one warning per category of ignored keys', () => {
  const keys = [
    'num.io.threads',
    'lgo.dirs',
    'zookeeper.connect',
    '-Xmx1G',
    'num.network.threads',
    'zookeeper.connection.timeout.ms',
    'inter.broker.protocol.version',
  ]
  const loaded = loadBrokerConfig(new Map([...combined, ...keys.map((key) => [key, 'x'] as const)]))
  expect(loaded.ok && loaded.value.warnings).toEqual([
    'zookeeper.connect, zookeeper.connection.timeout.ms, inter.broker.protocol.version: ignored because Kavka does not use ZooKeeper',
    'num.io.threads, num.network.threads: accepted for compatibility, without effect in Kavka',
    expect.stringMatching(/^-Xmx1G: ignored because Kavka runs on Node.js, .* NODE_OPTIONS=--max-old-space-size/),
    'lgo.dirs: unknown configuration key; ignored',
  ])
})

test('listener-prefixed and mechanism-prefixed settings override the node settings', () => {
  const given = new Map([
    ...combined,
    ['ssl.keystore.location', '/all'],
    ['listener.name.sasl_ssl.ssl.keystore.location', '/one'],
    ['sasl.jaas.config', 'a'],
    ['listener.name.sasl_ssl.plain.sasl.jaas.config', 'b #'],
  ])
  const loaded = loadBrokerConfig(given)
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  const { config, explicit, warnings } = loaded.value
  const of = (listener: string, mechanism: string | null = null): unknown => {
    const { sslKeystoreLocation, saslJaasConfig } = listenerConfig(config, explicit, listener, mechanism)
    return [sslKeystoreLocation, saslJaasConfig]
  }
  expect([of('SASL_SSL'), of('SASL_SSL', 'PLAIN'), of('SSL')]).toEqual([
    ['/one', 'a'],
    ['/one', 'b #'],
    ['/all', 'a'],
  ])
  expect(warnings).toEqual([])
})

test.each([
  ['KAFKA_LOG_DIRS', 'log.dirs'],
  ['KAFKA_ABC__DEF', 'abc_def'],
  ['KAFKA_ABC___DEF', 'abc-def'],
  [
    'KAFKA_LISTENER_NAME_SASL__PLAINTEXT_SCRAM___SHA___256_SASL_JAAS_CONFIG',
    'listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config',
  ],
  ['KAFKA_LISTENER_NAME_PLAIN_KAFKA_X', 'listener.name.plain.kafka.x'],
  ['KAFKA_CFG_NODE_ID', 'node.id'],
])('%s sets %s', (variable, property) => {
  expect(propertyNameOfVariable(variable)).toBe(property)
})

test('ignores the Kubernetes variables for a service named kafka', () => {
  const ofService = {
    KAFKA_PORT: 'tcp://10.0.0.1:9092',
    KAFKA_SERVICE_HOST: '10.0.0.1',
    KAFKA_SERVICE_PORT_CLIENT: '9092',
    KAFKA_PORT_9092_TCP_ADDR: '10.0.0.1',
  }
  expect([...propertiesOfEnvironment({ ...ofService, KAFKA_NODE_ID: '1' })]).toEqual([['node.id', '1']])
})

test('reads properties and CLUSTER_ID from the environment', () => {
  const properties = propertiesOfEnvironment({
    KAFKA_ADVERTISED_LISTENERS: 'A://b1:19092,B://localhost:9092',
    HOME: '/',
    CLUSTER_ID: 'x',
  })
  expect(Object.fromEntries(properties)).toEqual({
    'advertised.listeners': 'A://b1:19092,B://localhost:9092',
    'kavka.cluster.id': 'x',
  })
})

test('derives wildcard listeners from the advertised addresses', () => {
  expect(listenersBehind('A://b1:19092,B://localhost:9092,C://[fd00::7]:9093')).toBe(
    'A://0.0.0.0:19092,B://0.0.0.0:9092,C://[::]:9093',
  )
})

test('parses the Java properties syntax', () => {
  const properties = parseProperties('# c\n! d\na = 1\nb:2\nc 3\nlist=x,\\\n  y\nu=\\u00e9\n')
  expect(Object.fromEntries(properties)).toEqual({ a: '1', b: '2', c: '3', list: 'x,y', u: 'é' })
  expect(Object.fromEntries(parseProperties('\uFEFFlog.dirs=/data\n'))).toEqual({ 'log.dirs': '/data' })
})

test('topic setting precedence: override, dynamic default, static setting, built-in default', () => {
  const broker = load(['log.retention.hours', '2'], ['min.insync.replicas', '2'])
  expect(resolveTopicConfig(broker, new Map(), new Map())).toMatchObject({
    retentionMs: 7_200_000,
    minInsyncReplicas: 2,
    flushMessages: 1,
    flushMs: LONG_MAX,
    segmentMs: 604_800_000,
  })
  const dynamic = new Map([
    ['log.retention.ms', '5000'],
    ['min.insync.replicas', '1'],
  ])
  expect(resolveTopicConfig(broker, dynamic, new Map([['min.insync.replicas', '3']]))).toMatchObject({
    retentionMs: 5000,
    minInsyncReplicas: 3,
  })
  expect(resolveTopicConfig(load(['log.retention.minutes', '-1']), new Map(), new Map()).retentionMs).toBe(-1)
})

test('returns an error message for an invalid topic setting', () => {
  expect(validateTopicConfig('retention.ms', '-1')).toBeNull()
  expect(validateTopicConfig('retention.ms', '-2')).toBe(
    'Invalid value -2 for configuration retention.ms: Value must be at least -1',
  )
  expect(validateTopicConfig('retention', '1')).toBe('Unknown topic config name: retention')
  expect(validateTopicConfig('cleanup.policy', 'compact,delete')).toBeNull()
  expect(validateTopicConfig('flush.messages', '9223372036854775807')).toBeNull()
})

test.each([
  ['message.timestamp.type', 'logappendtime', 'LogAppendTime'],
  ['compression.type', 'GZIP', 'gzip'],
  ['compression.gzip.level', '0', '1'],
  ['cleanup.policy', 'compact,', 'compact,compact'],
  ['leader.replication.throttled.replicas', 'none', '0:1,0:1'],
  ['follower.replication.throttled.replicas', '*,0:1', '*'],
  ['min.cleanable.dirty.ratio', '0x1', '1e-1'],
])('%s rejects %s and accepts %s', (name, refused, taken) => {
  expect(validateTopicConfig(name, refused)).toContain(`Invalid value ${refused} for configuration ${name}`)
  expect(validateTopicConfig(name, taken)).toBeNull()
})

test('a stored topic setting still applies if it would be rejected as a new value', () => {
  const given = new Map([
    ['message.timestamp.type', 'logappendtime'],
    ['cleanup.policy', 'compact,'],
  ])
  expect(resolveTopicConfig(load(), new Map(), given)).toMatchObject({
    messageTimestampType: 'LogAppendTime',
    cleanupPolicy: ['compact'],
  })
})
