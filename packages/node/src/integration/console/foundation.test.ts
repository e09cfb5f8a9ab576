/** The HTTP API on a cluster without authentication. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { delegationRequest } from '@kavka/broker'
import { KafkaClient } from '@kavka/client'
import { ApiKey } from '@kavka/protocol'
import { httpConnectionsMax } from '@kavka/network'
import { probeRoutes } from '../../testing/probe-routes.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const nodes = new TestNodes({ 'kavka.console.enable': 'true', 'kavka.console.allow.anonymous': 'true' })
nodes.extraRoutes = probeRoutes

beforeAll(() => nodes.startAll(3), 60_000)
afterAll(() => nodes.clear(), 30_000)

const httpPort = (): number => nodes.nodes.get(1)!.node.httpPort
const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${httpPort()}${path}`)
const post = (path: string, body: object): Promise<Response> =>
  fetch(`http://127.0.0.1:${httpPort()}/api/v1${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })

test('a route reaches every broker, and Kafka errors get an HTTP status', async () => {
  expect((await post('/probe/topics/orders', { brokers: [1, 2, 3] })).status).toBe(201)
  const value = 'x'.repeat(300_000)
  for (const partition of [0, 1, 2])
    expect(await (await post('/probe/topics/orders/records', { partition, value })).json()).toEqual({ offset: 0 })
  const again = await post('/probe/topics/orders', { brokers: [1] })
  expect([again.status, await again.json()]).toMatchObject([409, { error: { code: 'TOPIC_ALREADY_EXISTS' } }])
})

test('the monitoring paths are unchanged, and count API requests', async () => {
  expect(await (await get('/api/v1/node')).json()).toMatchObject({ nodeId: 1 })
  expect(await (await get('/')).json()).toMatchObject({ product: 'kavka', paths: ['/metrics', '/healthz', '/readyz'] })
  expect(await (await get('/nothing')).json()).toEqual({ error: 'not found' })
  expect(await (await get('/metrics')).text()).toContain('kavka_http_requests_total{route="GET /node",status="200"} 1')
})

test('every route is in the OpenAPI document', async () => {
  const { paths } = (await (await get('/api/v1/openapi.json')).json()) as { paths: object }
  expect(Object.keys(paths)).toEqual(expect.arrayContaining(['/session', '/node', '/probe/topics/{topic}']))
})

test("ApiVersions lists Kavka's own APIs only on request", async () => {
  const client = new KafkaClient({ 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(2)!.port}` })
  const keysOf = async (includeExtensions: boolean): Promise<number[]> => {
    const request = { clientSoftwareName: 'test', clientSoftwareVersion: '1', includeExtensions }
    return (await client.toAnyBroker('ApiVersions', request)).apiKeys.map(({ apiKey }) => apiKey)
  }
  expect(Math.max(...(await keysOf(false)))).toBeLessThan(ApiKey.DescribeReport)
  expect(await keysOf(true)).toEqual(expect.arrayContaining([ApiKey.DescribeReport, ApiKey.RestoreTopic]))
  client.close()
})

test('a Kafka client cannot act for another principal', async () => {
  const client = new KafkaClient({ 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(2)!.port}` })
  const principal = { type: 'User', name: 'admin' } as const
  const request = delegationRequest({
    principal,
    host: '127.0.0.1',
    listener: 'PLAINTEXT',
    securityProtocol: 'PLAINTEXT',
  })
  const connection = await client.connectTo(2)
  await expect(connection.request('DelegateConnection', request)).rejects.toThrow('closed the connection')
  client.close()
})

test('idle connections displace neither a stream nor a probe', async () => {
  const stream = (await get('/api/v1/probe/events')).body!.getReader()
  await stream.read()
  const idle = Array.from({ length: httpConnectionsMax() + 1 }, () =>
    connect(httpPort(), '127.0.0.1').on('error', () => {}),
  )
  await Promise.any(idle.map((socket) => once(socket, 'close')))
  const scrape = connect(httpPort(), '127.0.0.1')
  scrape.write('GET /metrics HTTP/1.0\r\n\r\n')
  expect((await scrape.toArray()).join('')).toContain('kavka_http_open_streams 1')
  await stream.cancel()
  for (const socket of idle) socket.destroy()
})

test('a node without authentication does not start the console without the second setting', async () => {
  const other = new TestNodes({ 'kavka.console.enable': 'true' })
  await expect(other.startAll(1)).rejects.toThrow('set kavka.console.allow.anonymous=true')
  await other.clear()
})

test('the API is off by default', async () => {
  const other = new TestNodes()
  await other.startAll(1)
  const response = await fetch(`http://127.0.0.1:${other.nodes.get(1)!.node.httpPort}/api/v1/session`)
  expect([response.status, await response.json()]).toEqual([404, { error: 'not found' }])
  await other.clear()
})
