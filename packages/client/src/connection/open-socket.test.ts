import dns from 'node:dns'
import { once } from 'node:events'
import { connect } from 'node:net'
import { Worker } from 'node:worker_threads'
import { systemScheduler } from '@kavka/kernel'
import { openSocket } from './open-socket.ts'
import { UNSECURED } from './security/connection-security.ts'

/** Accepts nothing until it is notified. Once its backlog is full, the kernel drops a SYN and resends it after 1 s. */
const STALLED_SERVER = `
  const { parentPort, workerData } = require('node:worker_threads')
  const server = require('node:net').createServer((socket) => socket.on('error', () => {}))
  server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    parentPort.postMessage(server.address().port)
    Atomics.wait(workerData, 0, 0)
  })`

test('a slow address is not abandoned for a second one that does not work', async () => {
  const gate = new Int32Array(new SharedArrayBuffer(4))
  await using server = new Worker(STALLED_SERVER, { eval: true, workerData: gate })
  const [port] = (await once(server, 'message')) as [number]
  const backlog = [connect(port, '127.0.0.1'), connect(port, '127.0.0.1')]
  await Promise.all(backlog.map((socket) => once(socket, 'connect')))
  const addresses = [
    { address: '127.0.0.1', family: 4 },
    { address: '::1', family: 6 },
  ]
  const lookUp = (_host: string, _options: object, found: (error: null, all: typeof addresses) => void): void =>
    process.nextTick(() => {
      found(null, addresses)
      Atomics.store(gate, 0, 1)
      Atomics.notify(gate, 0)
    })
  const lookup = jest.spyOn(dns, 'lookup').mockImplementation(lookUp as unknown as typeof dns.lookup)
  try {
    const options = { setupTimeoutMs: 10_000, security: UNSECURED }
    const socket = await openSocket({ host: 'distant.test', port }, options, systemScheduler)
    expect(socket).toHaveProperty('remoteAddress', '127.0.0.1')
    socket.destroy()
  } finally {
    lookup.mockRestore()
    for (const socket of backlog) socket.destroy()
  }
})
