import { once } from 'node:events'
import { connect } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import { testCertificates } from '@kavka/testkit'
import { machineNet } from './machine-net.ts'
import type { ClientSocket } from './net.ts'

/** More than the kernel's socket buffers hold. */
const WRITE_BYTES = 32 * 1024 * 1024

test.each(['TCP', 'TLS'])('a %s socket reports the progress of an unfinished write', async (transport) => {
  const { key, certificate: cert } = testCertificates.node1
  const tls = machineNet.terminateTls!({ context: { key, cert }, clientAuth: 'none', protocol: 'h2' })
  let secured: (socket: ClientSocket) => void = () => {}
  const accepted = new Promise<ClientSocket>((resolve) => (secured = resolve))
  const server = machineNet.createServer((socket) =>
    transport === 'TLS' ? tls.secure(socket, { secured, failed: () => {} }) : secured(socket),
  )
  await server.listen({ host: '127.0.0.1', port: 0 }, () => {})
  const address = { host: '127.0.0.1', port: server.port }
  const client = transport === 'TLS' ? connectTls({ ...address, rejectUnauthorized: false }) : connect(address)
  const socket = await accepted
  try {
    socket.write(Buffer.alloc(WRITE_BYTES))
    await once(client, 'readable')
    const before = socket.flushedBytes!()
    while (socket.flushedBytes!() < before + 256 * 1024 && socket.writableLength > 0) {
      client.read()
      await setImmediate()
    }
    expect(socket.writableLength).toBe(WRITE_BYTES)
  } finally {
    socket.destroy()
    client.destroy()
    await server.close()
  }
  expect(socket.flushedBytes!()).toBe(0)
})
