/** Logins by bearer token and by client certificate, and the expiry of a session. */
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import type { RequestOptions } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { systemScheduler } from '@kavka/kernel'
import { testCaCertificate, testCertificates } from '@kavka/testkit'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'
import type { CryptoKey } from 'jose'
import { eventually } from '../../testing/console-client.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const SHORT_MS = 4_000
const SECURED = {
  'kavka.console.enable': 'true',
  'kavka.http.tls': 'true',
  'kavka.cluster.secret': 'the nodes know it, and nobody else',
  'ssl.keystore.key': testCertificates.node1.key,
  'ssl.keystore.certificate.chain': testCertificates.node1.certificate,
  'ssl.truststore.certificates': testCaCertificate,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'connection.failed.authentication.delay.ms': '1',
}

async function open(nodes: TestNodes, path: string, options: RequestOptions, body?: object): Promise<IncomingMessage> {
  const sent = request({
    host: '127.0.0.1',
    port: nodes.nodes.get(1)!.node.httpPort,
    path: `/api/v1${path}`,
    method: body === undefined ? 'GET' : 'POST',
    ca: testCaCertificate,
    agent: false,
    ...options,
  })
  sent.setHeader('content-type', 'application/json').end(JSON.stringify(body))
  return ((await once(sent, 'response')) as [IncomingMessage])[0]
}

async function call(...parameters: Parameters<typeof open>) {
  const response = await open(...parameters)
  const body = JSON.parse((await response.toArray()).join('')) as Record<string, unknown>
  return { status: response.statusCode, cookie: response.headers['set-cookie']?.[0], body }
}

describe('a listener with OAUTHBEARER', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-console-test-'))
  const keysFile = join(directory, 'keys.json')
  const nodes = new TestNodes({
    ...SECURED,
    'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SSL',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keysFile).href,
    'sasl.oauthbearer.expected.audience': 'kavka',
    'sasl.oauthbearer.clock.skew.seconds': '0',
    'super.users': 'User:admin',
  })
  let signingKey: CryptoKey

  beforeAll(async () => {
    const { publicKey, privateKey } = await generateKeyPair('ES256')
    signingKey = privateKey
    writeFileSync(keysFile, JSON.stringify({ keys: [await exportJWK(publicKey)] }))
    await nodes.startAll(1)
  }, 60_000)

  afterAll(async () => {
    await nodes.clear()
    rmSync(directory, { recursive: true })
  }, 30_000)

  function tokenOf(
    user: string,
    { lifetimeMs = 3_600_000, audience = 'kavka', key = signingKey } = {},
  ): Promise<string> {
    const claims = new SignJWT({}).setProtectedHeader({ alg: 'ES256' }).setSubject(user).setAudience(audience)
    return claims.setExpirationTime(new Date(systemScheduler.wallMs() + lifetimeMs)).sign(key)
  }

  async function logIn(token: string): Promise<{ headers: Record<string, string> }> {
    const { cookie, body } = await call(nodes, '/session', {}, { token })
    expect(body).toMatchObject({ method: 'token' })
    expect(cookie).toMatch(/; HttpOnly; Secure; SameSite=Strict/)
    return { headers: { cookie: cookie!.split(';')[0]!, 'x-csrf-token': body['csrfToken'] as string } }
  }

  test("a token starts a session with its subject's ACLs, which ends at the logout", async () => {
    const [admin, tom] = [await logIn(await tokenOf('admin')), await logIn(await tokenOf('tom'))]
    expect(await call(nodes, '/session', tom)).toMatchObject({ body: { principal: 'User:tom' } })
    expect(await call(nodes, '/topics', tom, { name: 'orders' })).toMatchObject({ status: 403 })
    const withoutCsrfToken = { headers: { cookie: admin.headers['cookie']! } }
    expect(await call(nodes, '/topics', withoutCsrfToken, { name: 'orders' })).toMatchObject({ status: 403 })
    expect(await call(nodes, '/topics', admin, { name: 'orders' })).toMatchObject({ status: 201 })
    expect((await call(nodes, '/topics', tom)).body).toEqual({ topics: [], unresponsiveBrokers: [] })
    await call(nodes, '/session', { ...admin, method: 'DELETE' })
    expect(await call(nodes, '/topics', admin)).toMatchObject({ status: 401 })
  })

  test('a token that is expired, forged or for another audience starts no session', async () => {
    const { privateKey: key } = await generateKeyPair('ES256')
    for (const options of [{ lifetimeMs: -60_000 }, { key }, { audience: 'other' }]) {
      const token = await tokenOf('admin', options)
      expect(await call(nodes, '/session', {}, { token })).toMatchObject({ status: 401, cookie: undefined })
    }
  })

  test('a session ends when its token expires', async () => {
    const session = await logIn(await tokenOf('tom', { lifetimeMs: SHORT_MS }))
    expect(await call(nodes, '/topics', session)).toMatchObject({ status: 200 })
    await eventually(async () => expect(await call(nodes, '/topics', session)).toMatchObject({ status: 401 }))
    expect(await call(nodes, '/session', session)).toMatchObject({ body: { principal: null } })
  }, 30_000)

  test('a session and its open stream end at kavka.console.session.timeout.ms, although the token is valid', async () => {
    await nodes.restartWith(1, { 'kavka.console.session.timeout.ms': String(SHORT_MS) })
    const token = await tokenOf('admin')
    await call(nodes, '/topics', { headers: { authorization: `Bearer ${token}` } }, { name: 'tailed' })
    const startedMs = systemScheduler.monotonicMs()
    const session = await logIn(token)
    const tail = await open(nodes, '/topics/tailed/records/tail', session)
    expect(tail.statusCode).toBe(200)
    expect((await tail.toArray()).join('')).toContain('The session has ended')
    expect(systemScheduler.monotonicMs() - startedMs).toBeGreaterThanOrEqual(SHORT_MS)
    expect(await call(nodes, '/topics', session)).toMatchObject({ status: 401 })
    expect(await call(nodes, '/topics', await logIn(token))).toMatchObject({ status: 200 })
  }, 60_000)
})

describe('a listener with mTLS', () => {
  const nodes = new TestNodes({
    ...SECURED,
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL',
    'ssl.client.auth': 'required',
    'ssl.principal.mapping.rules': 'RULE:^.*CN=([^,]*).*$/$1/',
    'super.users': 'User:ada',
  })
  const showing = ({ key, certificate: cert }: { key: string; certificate: string }) => ({ key, cert })

  beforeAll(() => nodes.startAll(1), 60_000)
  afterAll(() => nodes.clear(), 30_000)

  test("a certificate logs in without a cookie, with its principal's ACLs", async () => {
    const [ada, other] = [showing(testCertificates.ada), showing(testCertificates.elsewhere)]
    expect(await call(nodes, '/session', ada)).toMatchObject({
      cookie: undefined,
      body: { principal: 'User:ada', method: 'certificate', methods: ['certificate'] },
    })
    expect(await call(nodes, '/topics', other, { name: 'orders' })).toMatchObject({ status: 403 })
    expect(await call(nodes, '/topics', ada, { name: 'orders' })).toMatchObject({ status: 201 })
    expect(await call(nodes, '/topics', ada)).toMatchObject({ body: { topics: [{ name: 'orders' }] } })
    expect((await call(nodes, '/topics', other)).body).toEqual({ topics: [], unresponsiveBrokers: [] })
  })

  test('a missing, untrusted or expired certificate does not log in', async () => {
    expect((await open(nodes, '/topics', {})).resume().statusCode).toBe(403)
    for (const certificate of [testCertificates.impostor, testCertificates.expired])
      await expect(open(nodes, '/topics', showing(certificate))).rejects.toMatchObject({ code: 'ECONNRESET' })
  })
})
