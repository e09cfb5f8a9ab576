import { once } from 'node:events'
import { connect } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { backgroundScheduler } from '@kavka/kernel'
import { testCertificates } from '@kavka/testkit'
import { createHttpServer } from './http-server.ts'
import type { HttpServerDeps } from './http-server.ts'
import type { HttpRequest } from './net.ts'
import { terminateTls } from './tls-termination.ts'

let stop: () => void

afterEach(() => stop())

async function listen(
  hasTls: boolean,
  options: { readonly headersTimeoutMs?: number } = {},
  answer: HttpServerDeps['answer'] = () => Promise.resolve({ status: 200, type: 'text/plain', body: 'ok' }),
): Promise<{ host: string; port: number }> {
  const { key, certificate: cert } = testCertificates.node1
  const tls = hasTls ? terminateTls({ context: { key, cert }, clientAuth: 'none', protocol: 'http/1.1' }) : null
  const { bound, connections } = createHttpServer(
    { connectionsMax: 10, ...options },
    { tls: tls as HttpServerDeps['tls'], answer },
  )
  stop = () => (bound.close(), connections.cut())
  await once(bound.listen(0, '127.0.0.1'), 'listening')
  return { host: '127.0.0.1', port: (bound.address() as AddressInfo).port }
}

const closed = (socket: Socket): Promise<unknown> =>
  new Promise((resolve) =>
    socket
      .on('error', () => {})
      .on('close', resolve)
      .resume(),
  )

describe.each([false, true])('with TLS: %s', (hasTls) => {
  const open = (address: { host: string; port: number }): Socket =>
    hasTls ? connectTls({ ...address, rejectUnauthorized: false }) : connect(address)

  test('an idle connection is kept for two minutes', async () => {
    const socket = open(await listen(hasTls)).on('error', () => {})
    socket.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')
    expect(String(await once(socket, 'data'))).toContain('Keep-Alive: timeout=120')
  })

  test('a response that the client does not read can be closed after 30 s', async () => {
    const { promise, resolve } = Promise.withResolvers<HttpRequest>()
    const address = await listen(hasTls, {}, async (request) => {
      resolve(request)
      return { status: 200, type: 'text/plain', body: Buffer.alloc(32 * 1024 * 1024) }
    })
    const socket = open(address).on('error', () => {})
    socket.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')
    const [request] = await Promise.all([promise, once(socket, 'readable')])
    request.closeIfStalled!()
    expect(request.connection).toMatchObject({ destroyed: false })
    jest.spyOn(backgroundScheduler, 'monotonicMs').mockReturnValueOnce(backgroundScheduler.monotonicMs() + 30_000)
    request.closeIfStalled!()
    await once(request.signal, 'abort')
    socket.destroy()
  })

  test('a reset after the response is reported', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const address = await listen(hasTls, {}, async (request) => {
      request.onReset!(resolve)
      return { status: 200, type: 'text/plain', body: 'ok' }
    })
    const tcp = connect(address)
    const socket = (hasTls ? connectTls({ socket: tcp, rejectUnauthorized: false }) : tcp).on('error', () => {})
    socket.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')
    await once(socket, 'data')
    tcp.resetAndDestroy()
    await expect(promise).resolves.toBeUndefined()
  })

  test('headers that keep trickling in reach their deadline', async () => {
    const socket = open(await listen(hasTls, { headersTimeoutMs: 150 }))
    socket.write('GET / HTTP/1.1\r\nHost: localhost\r\nX-Slow: ')
    const timer = setInterval(() => socket.write('a'), 10)
    await closed(socket).finally(() => clearInterval(timer))
    expect(socket.destroyed).toBe(true)
  })
})

test('a TLS handshake has the same deadline', async () => {
  const socket = connect(await listen(true, { headersTimeoutMs: 20 }))
  await closed(socket)
  expect(socket.destroyed).toBe(true)
})
