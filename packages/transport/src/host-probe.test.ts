import { systemScheduler } from '@kavka/kernel'
import { freePorts } from '@kavka/testkit'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { KernelProbe, stateWithoutAnswer } from './host-probe.ts'

const probe = new KernelProbe({ scheduler: systemScheduler })

test('a host is up whether it accepts or refuses the connection', async () => {
  const [port] = await freePorts(1)
  expect(await probe.probeHost({ host: '127.0.0.1', port: port! })).toBe('up')
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1')
  await once(server, 'listening')
  expect(await probe.probeHost({ host: '127.0.0.1', port: port! })).toBe('up')
  await once(server.close(), 'close')
})

test.each([
  ['no response', null, true, 'silent'],
  ['a rejection from behind a router', 'ECONNREFUSED', true, 'refused'],
  ['"host unreachable" from a router', 'EHOSTUNREACH', true, 'silent'],
  ['"network unreachable" from a router', 'ENETUNREACH', true, 'silent'],
  ['"administratively prohibited" from an IPv6 router', 'EACCES', true, 'silent'],
  ['a missing route on this host', 'ENETUNREACH', false, 'inconclusive'],
  ['a lack of file descriptors', 'EMFILE', true, 'inconclusive'],
])('%s (%s) is judged correctly', (_, tcpError, hasRoute, expected) => {
  expect(stateWithoutAnswer(tcpError, { hasRoute })).toBe(expected)
})
