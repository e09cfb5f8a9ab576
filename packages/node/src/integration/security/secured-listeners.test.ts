/** Tests clients on PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL listeners. */
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect as tlsConnect } from 'node:tls'
import { Consumer, KafkaClient, Producer } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { testCaCertificate, testCertificates } from '@kavka/testkit'
import type { TestCertificate } from '@kavka/testkit'
import { ApiKey } from '@kavka/protocol'
import { KafkaTestClient } from '@kavka/network/testing'
import type { RunningNode } from '../../assembly/node-settings.ts'
import type { NodeParts } from '../../assembly/node-parts.ts'
import { startNode } from '../../start-node.ts'
import { nodeDependencies, TestNodes } from '../../testing/test-nodes.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-security-'))
const keystore = join(directory, 'node.pem')
const host = '127.0.0.1'
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'

const nodes = new TestNodes({
  'offsets.topic.replication.factor': '1',
  listeners: ['PLAINTEXT', 'TLS', 'LOGIN', 'BOTH', 'CONTROLLER'].map((name) => `${name}://${host}:0`).join(','),
  'controller.quorum.voters': `1@${host}:0`,
  'listener.security.protocol.map':
    'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TLS:SSL,LOGIN:SASL_PLAINTEXT,BOTH:SASL_SSL',
  'ssl.keystore.location': keystore,
  'listener.name.tls.ssl.client.auth': 'requested',
  'ssl.truststore.certificates': testCaCertificate,
  'ssl.principal.mapping.rules': 'RULE:^CN=(.*),O=Kavka$/$1/,RULE:.*/nobody/',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
  'listener.name.login.plain.sasl.jaas.config': `${PLAIN} user_ada="pencil";`,
  'listener.name.both.plain.sasl.jaas.config': `${PLAIN} user_ada="pencil";`,
  'sasl.jaas.config': `${SCRAM} username="ada" password="pencil";`,
  'connection.failed.authentication.delay.ms': '0',
  'connections.max.reauth.ms': '2000',
})
let node: RunningNode
let parts: NodeParts

function show({ key, certificate }: TestCertificate): void {
  writeFileSync(keystore, `${key}\n${certificate}\n`)
}

beforeAll(async () => {
  show(testCertificates.node1)
  const started = await startNode(nodes.settings(1), {
    ...nodeDependencies(),
    assembled: (assembled) => (parts = assembled),
  })
  if (!started.ok) throw new Error(started.error)
  node = started.value
}, 30_000)

afterAll(async () => {
  await node.stop()
  await nodes.clear()
  rmSync(directory, { recursive: true })
})

const TRUST = { 'ssl.truststore.certificates': testCaCertificate }
const login = (mechanism: string, password = 'pencil'): ClientProperties => ({
  'sasl.mechanism': mechanism,
  'sasl.jaas.config': `${mechanism === 'PLAIN' ? PLAIN : SCRAM} username="ada" password="${password}";`,
})

function at(listener: string, properties: ClientProperties): ClientProperties {
  return { 'bootstrap.servers': `${host}:${node.ports.get(listener)}`, 'default.api.timeout.ms': 5_000, ...properties }
}

/** Returns the client's principal name, or the reason why it was rejected. */
async function nameAt(listener: string, properties: ClientProperties): Promise<string> {
  const client = new KafkaClient(at(listener, properties))
  try {
    await client.refresh([])
    const [peer] = parts.listeners.find(({ name }) => name === listener)!.peers()
    return peer!.session.principal.name
  } catch (error) {
    return (error as Error).message.replace(/^[\d.:]+: /, '')
  } finally {
    client.close()
  }
}

test.each(['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'])(
  'records round-trip over TLS after authenticating with %s',
  async (mechanism) => {
    const properties = at('BOTH', { 'security.protocol': 'SASL_SSL', ...TRUST, ...login(mechanism) })
    const topic = `by-${mechanism.toLowerCase()}`
    const producer = new Producer(properties)
    const value = Buffer.alloc(300_000, 'x')
    await producer.send({ topic, key: null, value })
    await producer.close()
    const consumer = new Consumer({ ...properties, 'auto.offset.reset': 'earliest' })
    consumer.assign([{ topic, partition: 0 }])
    const [record] = await consumer.poll(5_000)
    expect(record?.value?.equals(value)).toBe(true)
    await consumer.close()
  },
)

test('a client gets the principal that it authenticated as', async () => {
  expect(await nameAt('PLAINTEXT', {})).toBe('ANONYMOUS')
  expect(await nameAt('LOGIN', { 'security.protocol': 'SASL_PLAINTEXT', ...login('PLAIN') })).toBe('ada')
  const ssl = { 'security.protocol': 'SSL', ...TRUST }
  expect(await nameAt('TLS', ssl)).toBe('ANONYMOUS')
  const { key, certificate } = testCertificates.ada
  expect(await nameAt('TLS', { ...ssl, 'ssl.keystore.key': key, 'ssl.keystore.certificate.chain': certificate })).toBe(
    'ada',
  )
})

test('a rejected client gets the reason', async () => {
  const both = { 'security.protocol': 'SASL_SSL', ...TRUST }
  expect(await nameAt('BOTH', { ...both, ...login('SCRAM-SHA-512', 'pen') })).toMatch(
    /invalid credentials with SASL mechanism SCRAM-SHA-512/,
  )
  expect(await nameAt('BOTH', { ...both, ...login('PLAIN', 'pen') })).toBe(
    'Authentication failed: Invalid username or password',
  )
  expect(await nameAt('BOTH', { 'security.protocol': 'SASL_SSL', ...login('PLAIN') })).toMatch(
    /not in ssl.truststore.location/,
  )
  expect(await nameAt('TLS', { 'security.protocol': 'SASL_SSL', ...TRUST, ...login('PLAIN') })).toBe(
    'this listener does not use SASL: set security.protocol to PLAINTEXT or SSL',
  )
  expect(await nameAt('PLAINTEXT', { 'security.protocol': 'SSL', ...TRUST, 'default.api.timeout.ms': 500 })).toMatch(
    /TLS/,
  )
  expect(await nameAt('TLS', { 'default.api.timeout.ms': 500 })).toMatch(/security.protocol=SSL|closed the connection/)
})

test.each(['expired', 'impostor'] as const)('an untrusted client certificate (%s) is rejected', async (which) => {
  const { key, certificate } = testCertificates[which]
  const shown = { 'ssl.keystore.key': key, 'ssl.keystore.certificate.chain': certificate }
  expect(
    await nameAt('TLS', { 'security.protocol': 'SSL', ...TRUST, ...shown, 'default.api.timeout.ms': 1_000 }),
  ).not.toMatch(/^(ANONYMOUS|node-1|expired)$/)
})

test('old TLS versions are rejected', async () => {
  const socket = tlsConnect({
    host,
    port: node.ports.get('TLS')!,
    ca: testCaCertificate,
    minVersion: 'TLSv1',
    maxVersion: 'TLSv1.1',
    ciphers: 'DEFAULT@SECLEVEL=0',
  })
  const end = await new Promise((resolve) =>
    socket.on('error', () => resolve('refused')).on('secureConnect', () => resolve(socket.getProtocol())),
  )
  socket.destroy()
  expect(end).toBe('refused')
})

test('raw SASL tokens from before Kafka 1.0 are supported', async () => {
  const client = await KafkaTestClient.connect(node.ports.get('LOGIN')!)
  await client.ask(ApiKey.SaslHandshake, 0, { mechanism: 'PLAIN' })
  const token = Buffer.from('\0ada\0pencil')
  client.raw(Buffer.concat([Buffer.from([0, 0, 0, token.length]), token]))
  expect(await client.frame()).toHaveLength(0)
  expect(await client.ask(ApiKey.Metadata, 12, { topics: [] })).toHaveProperty('brokers')
  await client.close()
})

test('request size is limited before authentication', async () => {
  const client = await KafkaTestClient.connect(node.ports.get('LOGIN')!)
  const length = Buffer.alloc(4)
  length.writeInt32BE(600_000)
  client.raw(length)
  expect(await client.closedByServer()).toEqual([])
})

test('other requests are rejected before authentication', async () => {
  const client = await KafkaTestClient.connect(node.ports.get('LOGIN')!)
  await client.ask(ApiKey.ApiVersions, 3, { clientSoftwareName: 'test', clientSoftwareVersion: '1' })
  await expect(client.ask(ApiKey.Metadata, 12, { topics: [] })).rejects.toThrow('the connection is closed')
  await client.close()
})

test('a client re-authenticates on the same connection', async () => {
  const client = new KafkaClient(at('LOGIN', { 'security.protocol': 'SASL_PLAINTEXT', ...login('SCRAM-SHA-256') }))
  const listener = parts.listeners.find(({ name }) => name === 'LOGIN')!
  const before = { ...listener.totals.loggedIn }
  const startMs = performance.now()
  while (listener.totals.loggedIn.again === before.again) {
    await client.toAnyBroker('Metadata', { topics: [] })
    if (performance.now() - startMs > 10_000) throw new Error('it never logged in again')
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
  expect(listener.totals.loggedIn.first).toBe(before.first + 1)
  client.close()
}, 15_000)

test('a certificate is reloaded without closing connections', async () => {
  const ssl = { 'security.protocol': 'SSL', ...TRUST }
  const client = new KafkaClient(at('TLS', ssl))
  await client.refresh([])
  show(testCertificates.elsewhere)
  utimesSync(keystore, 1, 1)
  parts.nodeSecurity.look()
  await parts.nodeSecurity.settled
  expect(await nameAt('TLS', ssl)).toBe('its certificate is for DNS:elsewhere.example, not for 127.0.0.1')
  expect(await nameAt('TLS', { ...ssl, 'ssl.endpoint.identification.algorithm': '' })).toBe('ANONYMOUS')
  writeFileSync(keystore, 'half a fi')
  parts.nodeSecurity.look()
  await parts.nodeSecurity.settled
  expect(await nameAt('TLS', { ...ssl, 'ssl.endpoint.identification.algorithm': '' })).toBe('ANONYMOUS')
  const { brokers } = await client.toAnyBroker('Metadata', { topics: [] })
  expect(brokers).toHaveLength(1)
  expect(parts.listeners.find(({ name }) => name === 'TLS')!.totals.accepted).toBeGreaterThan(3)
  client.close()
})

test("a dynamic setting replaces a listener's certificate without closing connections", async () => {
  const other = join(directory, 'other.pem')
  const { key, certificate } = testCertificates.elsewhere
  writeFileSync(other, `${key}\n${certificate}\n`)
  const user = { 'security.protocol': 'SASL_SSL', ...TRUST, ...login('PLAIN') }
  const taken = async (): Promise<void> => {
    parts.nodeSecurity.look()
    await parts.nodeSecurity.settled
  }
  show(testCertificates.node1)
  await taken()
  const client = new KafkaClient(at('BOTH', user))
  const alter = async (value: string | null): Promise<void> => {
    const configs = [
      { name: 'listener.name.both.ssl.keystore.location', configOperation: value === null ? 1 : 0, value },
    ]
    const { responses } = await client.toAnyBroker('IncrementalAlterConfigs', {
      resources: [{ resourceType: 4, resourceName: '1', configs }],
    })
    expect(responses[0]).toMatchObject({ errorCode: 0 })
    await taken()
  }
  await alter(other)
  expect(await nameAt('BOTH', user)).toBe('its certificate is for DNS:elsewhere.example, not for 127.0.0.1')
  await alter(null)
  expect(await nameAt('BOTH', user)).toBe('ada')
  client.close()
})

const CLOSED = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
}

test.each([
  [
    { 'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT' },
    /^PLAINTEXT:SSL of listener.security.protocol.map requires TLS.*set ssl.keystore.location, or listener.name.plaintext.ssl.keystore.location/,
  ],
  [
    { 'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT' },
    /^sasl.enabled.mechanisms=GSSAPI, but Kavka does not support Kerberos/,
  ],
  [CLOSED, /^listener.name.plaintext.plain.sasl.jaas.config defines no users/],
  [
    { 'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT', 'ssl.keystore.location': '/nowhere.jks' },
    /ssl.keystore.location=\/nowhere.jks cannot be read: ENOENT/,
  ],
  [
    { ...CLOSED, 'principal.builder.class': 'com.example.Names' },
    /^principal.builder.class=com.example.Names secures listener PLAINTEXT, but Kavka cannot load Java classes/,
  ],
  [
    { ...CLOSED, 'listener.name.plaintext.plain.sasl.server.callback.handler.class': 'com.example.Ldap' },
    /^sasl.server.callback.handler.class=com.example.Ldap secures/,
  ],
  [
    {
      ...CLOSED,
      'principal.builder.class': 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
    },
    /defines no users/,
  ],
])('an unsatisfiable listener configuration fails startup: %j', async (settings, problem) => {
  const lone = new TestNodes({
    'offsets.topic.replication.factor': '1',
    listeners: `PLAINTEXT://${host}:0,CONTROLLER://${host}:0`,
    'controller.quorum.voters': `1@${host}:0`,
    ...settings,
  })
  const started = await startNode(lone.settings(1), nodeDependencies())
  await lone.clear()
  expect(started.ok ? 'started' : started.error).toMatch(problem)
})
