/** The HTTP API on a cluster with TLS, SASL, mTLS, ACLs and quotas. */
import { pbkdf2Sync, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import type { RequestOptions } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { delegationRequest } from '@kavka/broker'
import { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { testCaCertificate, testCertificates } from '@kavka/testkit'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'
import { probeRoutes } from '../../testing/probe-routes.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-console-test-'))
const keysFile = join(directory, 'keys.json')
const ADMIN = { auth: 'admin:first-password' }
const nodes = new TestNodes({
  'kavka.console.enable': 'true',
  // This setting has no effect, because the listener requires authentication.
  'kavka.console.allow.anonymous': 'true',
  'kavka.http.tls': 'true',
  'kavka.http.users': 'prometheus:scrape-password',
  'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SSL',
  'kavka.cluster.secret': 'the nodes know it, and nobody else',
  'ssl.keystore.key': testCertificates.node1.key,
  'ssl.keystore.certificate.chain': testCertificates.node1.certificate,
  'ssl.truststore.certificates': testCaCertificate,
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256,PLAIN,OAUTHBEARER',
  'listener.name.plaintext.scram-sha-256.sasl.jaas.config':
    'ScramLoginModule required username="admin" password="first-password";',
  'listener.name.plaintext.plain.sasl.jaas.config': 'PlainLoginModule required user_paul="plain-password";',
  'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keysFile).href,
  'sasl.oauthbearer.expected.audience': 'kavka',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
  'connection.failed.authentication.delay.ms': '1',
})
nodes.extraRoutes = probeRoutes
let admin: KafkaClient
let signingKey: Awaited<ReturnType<typeof generateKeyPair>>['privateKey']

beforeAll(async () => {
  const { publicKey, privateKey } = await generateKeyPair('ES256')
  signingKey = privateKey
  writeFileSync(keysFile, JSON.stringify({ keys: [await exportJWK(publicKey)] }))
  await nodes.startAll(2)
  admin = new KafkaClient({
    'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`,
    'security.protocol': 'SASL_SSL',
    'ssl.truststore.certificates': testCaCertificate,
    'sasl.mechanism': 'SCRAM-SHA-256',
    'sasl.jaas.config': 'ScramLoginModule required username="admin" password="first-password";',
  })
}, 60_000)

afterAll(async () => {
  admin.close()
  await nodes.clear()
  rmSync(directory, { recursive: true })
}, 30_000)

interface Reply {
  readonly status: number
  readonly headers: IncomingMessage['headers']
  readonly text: string
}

async function call(path: string, options: RequestOptions, body?: object): Promise<Reply> {
  const sent = request({
    host: '127.0.0.1',
    port: nodes.nodes.get(1)!.node.httpPort,
    path: path === '/metrics' ? path : `/api/v1${path}`,
    method: body === undefined ? 'GET' : 'POST',
    ca: testCaCertificate,
    agent: false,
    ...options,
  })
  sent.setHeader('content-type', 'application/json').end(JSON.stringify(body))
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  return { status: response.statusCode!, headers: response.headers, text: (await response.toArray()).join('').trim() }
}

/** Metadata changes reach the brokers shortly after the controller's response. */
async function eventually(status: number, attempt: () => Promise<Reply>): Promise<Reply> {
  for (;;) {
    const reply = await attempt()
    if (reply.status === status) return reply
  }
}

test('the ACLs of the user apply on this broker and on the others', async () => {
  for (const id of [1, 2]) {
    expect((await call(`/probe/brokers/${id}`, ADMIN)).text).toBe('0')
    const { text } = await call(`/probe/brokers/${id}`, { auth: 'paul:plain-password' })
    expect(Number(text)).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
  }
  expect((await call('/probe/topics/denied', { auth: 'paul:plain-password' }, { brokers: [1] })).status).toBe(403)
})

test('anonymous clients, wrong passwords and the users of the metrics are rejected and counted', async () => {
  for (const auth of [null, 'admin:wrong', 'nobody:nobody has this password', 'prometheus:scrape-password'])
    expect((await call('/node', { auth })).status).toBe(401)
  const { text } = await call('/metrics', { auth: 'prometheus:scrape-password' })
  expect(text).toContain('failed_authentication_total{listener="kavka.http"} 3')
  expect((await call('/metrics', ADMIN)).status).toBe(401)
})

test('a bearer token authenticates until it expires', async () => {
  const withToken = async (expires: string): Promise<RequestOptions> => {
    const claims = new SignJWT({}).setProtectedHeader({ alg: 'ES256' }).setSubject('tom').setAudience('kavka')
    return { headers: { authorization: `Bearer ${await claims.setExpirationTime(expires).sign(signingKey)}` } }
  }
  expect(JSON.parse((await call('/session', await withToken('1h'))).text)).toMatchObject({
    principal: 'User:tom',
    methods: ['password', 'token'],
  })
  expect((await call('/node', await withToken('-1h'))).status).toBe(401)
})

test('deleting a SCRAM user ends its session', async () => {
  const salt = randomBytes(16)
  const saltedPassword = pbkdf2Sync('sam-password', salt, 4096, 32, 'sha256')
  const upsertions = [{ name: 'sam', mechanism: 1, iterations: 4096, salt, saltedPassword }]
  await admin.toController('AlterUserScramCredentials', { upsertions })
  const login = await eventually(200, () => call('/session', {}, { username: 'sam', password: 'sam-password' }))
  const [cookie = ''] = login.headers['set-cookie']!
  expect(cookie).toContain('; Secure')
  const session = { headers: { cookie: cookie.split(';')[0]! } }
  expect((await call('/node', session)).status).toBe(200)
  await admin.toController('AlterUserScramCredentials', { deletions: [{ name: 'sam', mechanism: 1 }] })
  await eventually(401, () => call('/node', session))
})

test('not even a super user can act for another principal', async () => {
  const principal = { type: 'User', name: 'paul' } as const
  const request = delegationRequest({
    principal,
    host: '127.0.0.1',
    listener: 'PLAINTEXT',
    securityProtocol: 'SASL_SSL',
  })
  const connection = await admin.connectTo(2)
  await expect(connection.request('DelegateConnection', request)).rejects.toThrow('closed the connection')
})

test('a user over the produce quota of another broker gets 429, and can still administer', async () => {
  const entity = [{ entityType: 'user', entityName: 'admin' }]
  const ops = [{ key: 'producer_byte_rate', value: 1_000, remove: false }]
  await admin.toController('AlterClientQuotas', { entries: [{ entity, ops }] })
  expect((await call('/probe/topics/limited', ADMIN, { brokers: [2] })).status).toBe(201)
  const record = { partition: 0, value: 'x'.repeat(100_000) }
  const { headers } = await eventually(429, () => call('/probe/topics/limited/records', ADMIN, record))
  expect(Number(headers['retry-after'])).toBeGreaterThan(1)
  expect((await call('/probe/brokers/2', ADMIN)).status).toBe(200)
})

describe('client certificates', () => {
  const settings = {
    'kavka.console.enable': 'true',
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.key': testCertificates.node1.key,
    'ssl.keystore.certificate.chain': testCertificates.node1.certificate,
    'ssl.truststore.certificates': testCaCertificate,
    'ssl.client.auth': 'required',
    'listener.name.plaintext.ssl.principal.mapping.rules': 'RULE:^.*CN=([^,]*).*$/$1/',
  }

  test("a certificate authenticates by the listener's mapping rules", async () => {
    const single = new TestNodes({ ...settings, 'kavka.http.tls': 'true' })
    await single.startAll(1)
    const port = single.nodes.get(1)!.node.httpPort
    const { key, certificate: cert } = testCertificates.ada
    const [identified, anonymous] = [await call('/session', { port, key, cert }), await call('/node', { port })]
    await single.clear()
    expect(JSON.parse(identified.text)).toMatchObject({ principal: 'User:ada', method: 'certificate' })
    expect(anonymous.status).toBe(403)
  })

  test('kavka.http.tls.auto enables HTTPS on an address that other hosts can reach', async () => {
    const single = new TestNodes({ ...settings, 'kavka.http.tls.auto': 'true', 'kavka.http.host': '0.0.0.0' })
    await single.startAll(1)
    const port = single.nodes.get(1)!.node.httpPort
    const { key, certificate: cert } = testCertificates.ada
    const secured = await call('/session', { port, key, cert })
    const plain = await fetch(`http://127.0.0.1:${port}/healthz`).catch(() => null)
    await single.clear()
    expect([secured.status, plain?.ok ?? false]).toEqual([200, false])
  })

  test.each([
    ['without HTTPS', {}],
    ['with automatic HTTPS on the loopback', { 'kavka.http.tls.auto': 'true' }],
    [
      'with another truststore',
      {
        'kavka.http.tls': 'true',
        'listener.name.kavka.http.ssl.truststore.certificates': testCertificates.impostor.certificate,
      },
    ],
  ])('the node does not start %s', async (_name, more) => {
    const single = new TestNodes({ ...settings, ...more })
    await expect(single.startAll(1)).rejects.toThrow('by client certificate')
    await single.clear()
  })
})
