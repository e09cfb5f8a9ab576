import { once } from 'node:events'
import { connect } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { testCertificates } from '@kavka/testkit'
import { createHttpServer } from './http-server.ts'
import type { HttpServerDeps } from './http-server.ts'
import { terminateTls } from './tls-termination.ts'

let stop: () => void

afterEach(() => stop())

async function listen(
  hasTls: boolean,
  options: { readonly headersTimeoutMs?: number } = {},
): Promise<{ host: string; port: number }> {
  const { key, certificate: cert } = testCertificates.node1
  const tls = hasTls ? terminateTls({ context: { key, cert }, clientAuth: 'none', protocol: 'http/1.1' }) : null
  const { bound, connections } = createHttpServer(
    { connectionsMax: 10, ...options },
    {
      tls: tls as HttpServerDeps['tls'],
      answer: () => Promise.resolve({ status: 200, type: 'text/plain', body: 'ok' }),
    },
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
