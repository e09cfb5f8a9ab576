import { systemScheduler } from '@kavka/kernel'
import { freePorts } from '@kavka/testkit'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { KernelProbe } from './host-probe.ts'

const probe = new KernelProbe({ scheduler: systemScheduler })

test('a host is up whether it accepts or refuses the connection', async () => {
  const [port] = await freePorts(1)
  expect(await probe.probeHost({ host: '127.0.0.1', port: port! })).toBe('up')
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1')
  await once(server, 'listening')
  expect(await probe.probeHost({ host: '127.0.0.1', port: port! })).toBe('up')
  await once(server.close(), 'close')
})
