import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { systemScheduler } from '@kavka/kernel'
import { VirtualScheduler } from '@kavka/testkit'
import { targetOf } from './grpc-resolver.ts'
import { GrpcEndpoint } from './grpc-endpoint.ts'
import { ANNOUNCEMENT_MS_MAX } from './http2/read-announcement.ts'
import { listenOnLoopback } from './testing/loopback-listener.ts'
import { until } from './testing/until.ts'

async function dialRaw(port: number, bytes: string): Promise<Socket> {
  const socket = connect(port, '127.0.0.1')
  socket.on('error', () => {})
  socket.resume()
  socket.write(bytes)
  await new Promise((resolve) => {
    socket.once('connect', resolve)
  })
  return socket
}

test('connections that send garbage after the HTTP/2 preface are dropped safely', async () => {
  const endpoint = new GrpcEndpoint({ providers: [] }, { scheduler: systemScheduler })
  const listener = await listenOnLoopback({ allowed: 'replication-and-controller' }, endpoint)
  const sockets = [
    await dialRaw(listener.port, 'PRI * HTTP/1.1\r\n\r\nhello'),
    await dialRaw(listener.port, `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${'\xff'.repeat(100)}`),
  ]
  await until(() => sockets.every((socket) => socket.destroyed))
  expect(endpoint.connectionCount).toBe(0)
  await listener.close()
})

test('a connection that stalls in the HTTP/2 preface is closed', async () => {
  const scheduler = new VirtualScheduler()
  const endpoint = new GrpcEndpoint({ providers: [] }, { scheduler })
  const listener = await listenOnLoopback({ allowed: 'controller' }, endpoint)
  const socket = await dialRaw(listener.port, 'PRI * HTTP/2.0\r\n')
  await until(() => endpoint.connectionCount === 1)
  await scheduler.advance(ANNOUNCEMENT_MS_MAX - 1)
  socket.write('\r\n')
  expect(endpoint.connectionCount).toBe(1)
  await scheduler.advance(1)
  await until(() => socket.destroyed)
  await listener.close()
})

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const [HEADERS, RST_STREAM, SETTINGS, PING, CONTINUATION] = [1, 3, 4, 6, 9]
const END_STREAM = 1
const END_HEADERS = 4
/** `GET http /` in HPACK, one byte per field. */
const GET = Buffer.from([0x82, 0x86, 0x84])

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(9)
  head.writeUIntBE(payload.length, 0, 3)
  head.writeUInt8(type, 3)
  head.writeUInt8(flags, 4)
  head.writeUInt32BE(stream, 5)
  return Buffer.concat([head, payload])
}

const times = (count: number, frameAt: (index: number) => Buffer): Buffer =>
  Buffer.concat(Array.from({ length: count }, (_, index) => frameAt(index)))

test.each([
  [
    'cancels every call that it starts',
    times(3_000, (index) => {
      const stream = 2 * index + 1
      return Buffer.concat([
        frame(HEADERS, END_STREAM | END_HEADERS, stream, GET),
        frame(RST_STREAM, 0, stream, Buffer.from([0, 0, 0, 8])),
      ])
    }),
  ],
  [
    'never completes the headers of a call',
    Buffer.concat([frame(HEADERS, END_STREAM, 1, GET), times(3_000, () => frame(CONTINUATION, 0, 1, Buffer.alloc(0)))]),
  ],
  ['floods the server with PING frames', times(5_000, () => frame(PING, 0, 0, Buffer.alloc(8)))],
  ['floods the server with SETTINGS frames', times(5_000, () => frame(SETTINGS, 0, 0, Buffer.alloc(0)))],
])('a peer that %s is disconnected without affecting others', async (_, bytes) => {
  const endpoint = new GrpcEndpoint({ providers: [] }, { scheduler: systemScheduler })
  const listener = await listenOnLoopback({ allowed: 'controller' }, endpoint)
  const begin = `${PREFACE}${frame(SETTINGS, 0, 0, Buffer.alloc(0)).toString('latin1')}`
  const [other, busy] = [await dialRaw(listener.port, begin), await dialRaw(listener.port, begin)]
  await until(() => endpoint.connectionCount === 2)
  busy.write(bytes)
  await until(() => busy.destroyed)
  expect([endpoint.connectionCount, other.destroyed]).toEqual([1, false])
  endpoint.close()
  await listener.close()
})

test('a call whose compressed headers expand to 30 MB is rejected', async () => {
  const endpoint = new GrpcEndpoint({ providers: [] }, { scheduler: systemScheduler })
  const listener = await listenOnLoopback({ allowed: 'controller' }, endpoint)
  const socket = await dialRaw(listener.port, `${PREFACE}${frame(SETTINGS, 0, 0, Buffer.alloc(0)).toString('latin1')}`)
  const heard: Buffer[] = []
  socket.on('data', (bytes: Buffer) => heard.push(bytes))
  // A 3,000-character field for the dynamic table, followed by 10,000 one-byte references to it.
  const fields = Buffer.concat([
    GET,
    Buffer.from([0x40, 1, 0x61, 0x7f, 0xb9, 0x16]),
    Buffer.alloc(3_000, 0x62),
    Buffer.alloc(10_000, 0xbe),
  ])
  socket.write(frame(HEADERS, END_STREAM | END_HEADERS, 1, fields))
  const enhanceYourCalm = frame(RST_STREAM, 0, 1, Buffer.from([0, 0, 0, 11]))
  await until(() => Buffer.concat(heard).includes(enhanceYourCalm))
  endpoint.close()
  await listener.close()
})

test('close drops existing connections and rejects new ones', async () => {
  const endpoint = new GrpcEndpoint({ providers: [] }, { scheduler: systemScheduler })
  const listener = await listenOnLoopback({ allowed: 'controller' }, endpoint)
  const early = await dialRaw(listener.port, 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
  await until(() => endpoint.connectionCount === 1)
  endpoint.close()
  await until(() => early.destroyed)
  const late = await dialRaw(listener.port, 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
  await until(() => late.destroyed)
  expect(endpoint.connectionCount).toBe(0)
  await listener.close()
})

test('addresses are converted to unambiguous gRPC targets', () => {
  expect(targetOf({ host: '10.0.0.1', port: 9093 })).toBe('dns:10.0.0.1:9093')
  expect(targetOf({ host: '::1', port: 9093 })).toBe('dns:[::1]:9093')
  expect(targetOf({ host: 'broker-1', port: 9093 })).toBe('kavka:broker-1:9093')
})
