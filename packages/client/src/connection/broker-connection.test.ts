import { systemScheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { ConnectionLostError, NotConnectedError, RequestTimeoutError, UnsupportedVersionError } from '../errors.ts'
import { allVersions, MockBroker } from '../testing/mock-broker.ts'
import { BrokerConnection } from './broker-connection.ts'

let broker: MockBroker

beforeEach(async () => {
  broker = await MockBroker.start()
})
afterEach(() => broker.stop())

function open(): Promise<BrokerConnection> {
  return BrokerConnection.open(
    { host: '127.0.0.1', port: broker.port },
    { clientId: 'test', requestTimeoutMs: 30_000, setupTimeoutMs: 10_000 },
    systemScheduler,
  )
}

async function failureOf(doing: Promise<unknown>): Promise<Error> {
  return doing.then(
    () => new Error('nothing failed'),
    (error: Error) => error,
  )
}

test('the bytes of a response stay intact while later responses arrive', async () => {
  broker.handlers = { SaslAuthenticate: ({ authBytes }) => ({ authBytes }) }
  const connections = [await open(), await open()]
  const sent = [10, 2_000, 40_000, 700_000, 10].map((size, index) => Buffer.alloc(size, index + 1))
  const received: Buffer[] = []
  for (const [index, authBytes] of sent.entries())
    received.push((await connections[index % 2]!.request('SaslAuthenticate', { authBytes })).authBytes)
  expect(received.map((bytes, index) => bytes.equals(sent[index]!))).toEqual(sent.map(() => true))
  for (const connection of connections) connection.close()
})

test('uses the highest common version', async () => {
  const versions: number[] = []
  broker.handlers = {
    ApiVersions: () => ({
      apiKeys: [
        { apiKey: 16, minVersion: 1, maxVersion: 3 },
        { apiKey: 15, minVersion: 90, maxVersion: 99 },
      ],
    }),
    ListGroups: (_, { version }) => {
      versions.push(version)
      return { groups: [] }
    },
  }
  const connection = await open()
  await connection.request('ListGroups', {})
  await connection.request('ListGroups', {}, { versionMax: 2 })
  expect(versions).toEqual([3, 2])
  expect(await failureOf(connection.request('DescribeGroups', {}))).toBeInstanceOf(UnsupportedVersionError)
  expect((await failureOf(connection.request('Fetch', {}))).message).toBe(
    `127.0.0.1:${broker.port} does not support Fetch`,
  )
  expect((await failureOf(connection.request('Metadata', {}))).message).toBe(
    `127.0.0.1:${broker.port} is a controller listener: use the port of a client listener`,
  )
  connection.close()
})

test('falls back to the ApiVersions version of an older broker', async () => {
  const asked: number[] = []
  broker.handlers = {
    ApiVersions: (_, { version }) => {
      asked.push(version)
      return version > 1
        ? { errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 1 }] }
        : allVersions()
    },
  }
  const connection = await open()
  expect(asked.at(-1)).toBe(1)
  connection.close()
})

test('a timeout closes the connection and fails later requests', async () => {
  broker.handlers = { ListGroups: () => 'silence' }
  const connection = await open()
  const [late, behind] = await Promise.all([
    failureOf(connection.request('ListGroups', {}, { timeoutMs: 20 })),
    failureOf(connection.request('ListGroups', {})),
  ])
  expect(late).toBeInstanceOf(RequestTimeoutError)
  expect(late.message).toBe(`127.0.0.1:${broker.port}: no response to ListGroups within 20 ms`)
  expect(behind).toBe(late)
  expect(connection.isOpen).toBe(false)
})

test.each([
  ['HTTP', Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n'), 'responded with HTTP: this is not a Kafka listener'],
  [
    'a TLS alert',
    Buffer.from([0x15, 3, 1, 0, 2, 2, 10]),
    'responded with TLS: this listener requires security.protocol=SSL or SASL_SSL',
  ],
  ['for another request', Buffer.from([0, 0, 0, 4, 0, 0, 0, 77]), 'received correlation ID 77, expected 1'],
  ['a truncated response', Buffer.from([0, 0, 0, 5, 0, 0, 0, 1, 0]), 'cannot decode the ApiVersions response'],
  ['a frame without a header', Buffer.from([0, 0, 0, 1, 0]), 'the response is too short to contain a correlation ID'],
])('reports the cause if the response is %s', async (_name, bytes, message) => {
  broker.handlers = { ApiVersions: () => bytes }
  const error = await failureOf(open())
  expect(error).toBeInstanceOf(ConnectionLostError)
  expect(error.message).toContain(`127.0.0.1:${broker.port}: ${message}`)
})

test('reports a refused connection as NotConnectedError', async () => {
  await broker.stop()
  const error = await failureOf(open())
  expect(error).toBeInstanceOf(NotConnectedError)
  expect(error.message).toBe(`127.0.0.1:${broker.port}: connection refused (nothing is listening)`)
})

test('the throttle time does not count against the timeout of an in-flight request', async () => {
  const scheduler = new VirtualScheduler()
  broker.handlers = { ListGroups: () => ({ throttleTimeMs: 60_000 }), DescribeGroups: () => 'silence' }
  const options = { clientId: 'test', requestTimeoutMs: 30_000, setupTimeoutMs: 10_000, waitsWhenThrottled: true }
  const connection = await BrokerConnection.open({ host: '127.0.0.1', port: broker.port }, options, scheduler)
  const throttled = connection.request('ListGroups', {})
  const muted = failureOf(connection.request('DescribeGroups', {}))
  await throttled
  await scheduler.advance(89_000)
  expect(connection.isOpen).toBe(true)
  await scheduler.advance(1_000)
  expect(await muted).toBeInstanceOf(RequestTimeoutError)
})
