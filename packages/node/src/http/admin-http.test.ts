import { once } from 'node:events'
import { createServer, get as getPlain } from 'node:http'
import type { IncomingMessage } from 'node:http'
import { get as getSecurely } from 'node:https'
import type { RequestOptions } from 'node:https'
import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { Readable } from 'node:stream'
import { gunzipSync } from 'node:zlib'
import { silentLogger, systemScheduler } from '@kavka/kernel'
import type { UserPassword } from '@kavka/kernel'
import { freePorts, testCaCertificate, testCertificates } from '@kavka/testkit'
import { acceptingPlaintext, httpConnectionsMax, HttpLogins, machineNet, FailedAttempts } from '@kavka/network'
import type { TlsTermination } from '@kavka/network'
import { AdminHttp } from './admin-http.ts'
import { MetricsRoute } from './metrics-route.ts'
import { bindListener } from '../assembly/bind-listener.ts'

const METRICS = `kafka_server_thing{topic="orders"} 1\n`.repeat(200)

function loginsOf(users: readonly UserPassword[]): HttpLogins {
  return new HttpLogins(
    { users, refusalDelayMs: 1 },
    { scheduler: systemScheduler, guesses: new FailedAttempts(), logger: silentLogger },
  )
}

function httpAt(
  port: number,
  isChosen: boolean,
  logins: Pick<HttpLogins, 'judge'> = loginsOf([]),
  tls: TlsTermination | null = null,
  requiresCertificate = false,
  reasons: readonly string[] = [],
): AdminHttp {
  const metrics = new MetricsRoute(
    { chunks: () => Readable.from([METRICS]), contentType: 'text/plain' },
    systemScheduler,
  )
  return new AdminHttp(
    {
      host: '127.0.0.1',
      port,
      isChosen,
      version: 'test',
      nodeId: 1,
      clusterId: 'c',
      ownHosts: ['node.example'],
      allowedHosts: ['*.lb.example'],
    },
    {
      net: machineNet,
      tls,
      logins,
      logger: silentLogger,
      metrics,
      health: { check: () => true },
      readiness: () => ({ ready: reasons.length === 0, reasons }),
      requiresCertificate: () => requiresCertificate,
    },
  )
}

/** A client listener, as a node would bind it. */
function listenerAt(port: number) {
  const server = createServer()
  const listen = (): Promise<void> =>
    new Promise((resolve, reject) => void server.once('error', reject).listen(port, '127.0.0.1', () => resolve()))
  return { name: 'PLAINTEXT', address: { host: '127.0.0.1', port }, listen, close: () => server.close() }
}

test.each([
  ['gzip, deflate', true],
  ['*', true],
  ['x-gzip;q=0.5', true],
  ['gzip;q=0', false],
  ['identity', false],
  ['br', false],
])('metrics for a client that accepts %s', async (accepted, isCompressed) => {
  const http = httpAt(0, true)
  await http.listen()
  // `fetch` would decompress the body transparently.
  const { get } = await import('node:http')
  const [encoding, body] = await new Promise<readonly [string | undefined, Buffer]>((resolve) => {
    get(`http://127.0.0.1:${http.port}/metrics`, { headers: { 'accept-encoding': accepted } }, (response) => {
      const chunks: Buffer[] = []
      response
        .on('data', (chunk: Buffer) => chunks.push(chunk))
        .on('end', () => resolve([response.headers['content-encoding'], Buffer.concat(chunks)]))
    })
  })
  await http.close()
  expect(encoding).toBe(isCompressed ? 'gzip' : undefined)
  expect((isCompressed ? gunzipSync(body) : body).toString()).toBe(METRICS)
})

test('a default port falls back if it is in use, and is released for the listener of another node', async () => {
  const [port] = (await freePorts(1)) as [number]
  const first = httpAt(port, false)
  const second = httpAt(port, false)
  await first.listen()
  await second.listen()
  expect([first.port === port, second.port === port]).toEqual([true, false])
  const clients = listenerAt(port)
  await bindListener(clients, machineNet)
  expect((await fetch(`http://127.0.0.1:${first.port}/readyz`)).status).toBe(200)
  await Promise.all([first.close(), second.close()])
  clients.close()
})

async function silentAt(port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1')
    .on('error', () => {})
    .resume()
  await new Promise((resolve) => socket.once('connect', resolve))
  return socket
}

test('idle connections are evicted to make room for others', async () => {
  const http = httpAt(0, true)
  await http.listen()
  const first = await silentAt(http.port)
  const gone = new Promise((resolve) => first.once('close', resolve))
  const others = await Promise.all(Array.from({ length: httpConnectionsMax() }, () => silentAt(http.port)))
  await gone
  expect(others.every(({ destroyed }) => !destroyed)).toBe(true)
  expect((await fetch(`http://127.0.0.1:${http.port}/healthz`)).status).toBe(200)
  await http.close()
})

test('shutdown does not wait for a stalled TLS handshake', async () => {
  const { key, certificate: cert } = testCertificates.node1
  const http = httpAt(
    0,
    true,
    loginsOf([]),
    machineNet.terminateTls!({ context: { key, cert }, clientAuth: 'none', protocol: 'http/1.1' }),
  )
  await http.listen()
  const socket = await silentAt(http.port)
  await http.close()
  await new Promise((resolve) => (socket.destroyed ? resolve(null) : socket.once('close', resolve)))
})

test('a required client certificate protects the metrics, but not the health checks', async () => {
  const { node1, ada } = testCertificates
  const context = { key: node1.key, cert: node1.certificate, ca: testCaCertificate }
  const http = httpAt(
    0,
    true,
    loginsOf([]),
    machineNet.terminateTls!({ context, clientAuth: 'requested', protocol: 'http/1.1' }),
    true,
  )
  await http.listen()
  const { get } = await import('node:https')
  const statusOf = (path: string, identity = {}): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const options = { port: http.port, path, ca: testCaCertificate, agent: false as const, ...identity }
      get(options, (response) => response.resume().on('end', () => resolve(response.statusCode))).on('error', reject)
    })
  const asked = [
    statusOf('/healthz'),
    statusOf('/readyz'),
    statusOf('/metrics'),
    statusOf('/metrics', { key: ada.key, cert: ada.certificate }),
  ]
  expect(await Promise.all(asked)).toEqual([200, 200, 403, 200])
  await http.close()
})

test('port -1 disables the server', async () => {
  const http = httpAt(-1, true)
  await http.listen()
  expect(http.port).toBe(-1)
  await http.close()
})

test('a configured port that is in use fails with an error that names the setting', async () => {
  const http = httpAt(0, true)
  await http.listen()
  await expect(httpAt(http.port, true).listen()).rejects.toThrow('kavka.http.port')
  await expect(bindListener(listenerAt(http.port), machineNet)).rejects.toThrow(
    `PLAINTEXT://127.0.0.1:${http.port} of listeners cannot be bound (EADDRINUSE): another process uses port ${http.port}: stop it, or change`,
  )
  await http.close()
})

test('binding the address of another host fails with advice', async () => {
  const listen = (): Promise<void> => Promise.reject(Object.assign(new Error('no'), { code: 'EADDRNOTAVAIL' }))
  const listener = { name: 'PLAINTEXT', address: { host: '203.0.113.9', port: 9092 }, listen }
  await expect(bindListener(listener, machineNet)).rejects.toThrow(
    'set listeners=PLAINTEXT://:9092, and put the address for clients in advertised.listeners',
  )
})

test('over TLS, metrics require authentication and health checks do not', async () => {
  const { key, certificate } = testCertificates.node1
  const tls = machineNet.terminateTls!({
    context: { key, cert: certificate },
    clientAuth: 'none',
    protocol: 'http/1.1',
  })
  const http = httpAt(0, true, loginsOf([{ name: 'prometheus', password: 'a:b' }]), tls)
  await http.listen()
  const { get } = await import('node:https')
  const statusOf = (path: string, auth?: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const options = {
        port: http.port,
        path,
        ca: testCaCertificate,
        agent: false as const,
        ...(auth === undefined ? {} : { auth }),
      }
      get(options, (response) => response.resume().on('end', () => resolve(response.statusCode))).on('error', reject)
    })
  const asked = [
    statusOf('/metrics'),
    statusOf('/metrics', 'prometheus:a'),
    statusOf('/metrics', 'prometheus:a:b'),
    statusOf('/healthz'),
    statusOf('/'),
  ]
  expect(await Promise.all(asked)).toEqual([401, 401, 200, 200, 401])
  await http.close()
})

test('a throttled client gets 429 with Retry-After', async () => {
  const http = httpAt(0, true, { judge: async ({ address }) => (address === '127.0.0.1' ? 'throttled' : 'accepted') })
  await http.listen()
  const { status, headers } = await fetch(`http://127.0.0.1:${http.port}/metrics`)
  expect([status, headers.get('retry-after'), (await fetch(`http://127.0.0.1:${http.port}/healthz`)).status]).toEqual([
    429,
    '5',
    200,
  ])
  await http.close()
})

async function ask({ port }: AdminHttp, options: RequestOptions, get = getPlain): Promise<readonly [number, string]> {
  const request = get({ host: '127.0.0.1', port, agent: false, ...options })
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  return [response.statusCode!, (await response.toArray()).join('')]
}

test.each(['/', '/metrics', '/healthz', '/readyz'])(
  '%s checks the Host of a browser, but of no scraper',
  async (path) => {
    const http = httpAt(0, true)
    await http.listen()
    const statusOf = async (host: string, agent: string): Promise<number> =>
      (await ask(http, { path, headers: { host, 'user-agent': agent } }))[0]
    const hosts = ['pages.example', 'node.example:8092', 'a.lb.example', 'localhost', '10.0.0.1']
    const ofBrowser = await Promise.all(hosts.map((host) => statusOf(host, 'Mozilla/5.0')))
    const ofScraper = await statusOf('pages.example', 'Prometheus/3.0.0')
    await http.close()
    expect([ofBrowser, ofScraper]).toEqual([[403, 200, 200, 200, 200], 200])
  },
)

test('only a client that may read the metrics learns why a node is not ready', async () => {
  const reasons = ['the disk of /data/orders-0 hangs']
  const http = httpAt(0, true, loginsOf([{ name: 'prometheus', password: 'right' }]), null, false, reasons)
  await http.listen()
  const answers = await Promise.all(
    [null, 'prometheus:wrong', 'prometheus:right'].map((auth) => ask(http, { path: '/readyz', auth })),
  )
  await http.close()
  expect(answers.map(([status, text]) => [status, text.includes('orders')])).toEqual([
    [503, false],
    [503, false],
    [503, true],
  ])
})

test('during the transition to HTTPS, one port serves both schemes', async () => {
  const { key, certificate: cert } = testCertificates.node1
  const tls = machineNet.terminateTls!({ context: { key, cert }, clientAuth: 'none', protocol: 'http/1.1' })
  const http = httpAt(0, true, loginsOf([]), acceptingPlaintext(tls))
  await http.listen()
  const silent = await silentAt(http.port)
  const answers = [
    await ask(http, { path: '/metrics' }),
    await ask(http, { path: '/metrics', ca: testCaCertificate }, getSecurely),
  ]
  await Promise.all([http.close(), once(silent, 'close')])
  expect(answers).toEqual([
    [200, METRICS],
    [200, METRICS],
  ])
})
