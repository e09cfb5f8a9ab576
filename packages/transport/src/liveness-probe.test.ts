import { success, systemScheduler } from '@kavka/kernel'
import { freePorts } from '@kavka/testkit'
import { TcpLivenessProbe } from './liveness-probe.ts'

test.each([
  [Infinity, 'refused'],
  [60_000, 'refused'],
  [1_000, 'unknown'],
])('a refusal at an address from 30 s ago, with an age limit of %d ms, is %s', async (ageMsMax, expected) => {
  const [port] = await freePorts(1)
  const resolve = () => Promise.resolve(success({ addresses: [{ address: '127.0.0.1', family: 4 }], ageMs: 30_000 }))
  const probe = new TcpLivenessProbe({}, { scheduler: systemScheduler, resolve })
  expect(await probe.probe({ host: 'kafka.test', port: port! }, ageMsMax)).toBe(expected)
})
