import { PassThrough } from 'node:stream'
import { VirtualScheduler } from '@kavka/testkit'
import type { ClientSocket } from '../sockets/net.ts'
import { CHECK_INTERVAL_MS, CONCURRENT_LOGINS, LoginQueue } from './login-queue.ts'
import { PENDING_LOGINS_MAX, PendingLogins } from './pending-logins.ts'
import type { PendingLogin } from './pending-logins.ts'

function testQueue() {
  const scheduler = new VirtualScheduler()
  const pendingLogins = new PendingLogins({ scheduler })
  const queue = new LoginQueue({ scheduler, pendingLogins })
  const started: { readonly address: string; readonly login: PendingLogin }[] = []
  const counts = { evicted: 0, left: 0 }
  function arrive(count: number, address = '10.0.0.1', socket?: PassThrough): void {
    for (let index = 0; index < count; index++)
      queue.enter((socket ?? new PassThrough()) as unknown as ClientSocket, address, {
        start: () => started.push({ address, login: pendingLogins.enter(address, () => counts.evicted++) }),
        left: () => counts.left++,
      })
  }
  async function authenticateAll(): Promise<void> {
    for (const { login } of started.splice(0)) {
      queue.succeeded()
      login.leave()
    }
    await scheduler.advance(CHECK_INTERVAL_MS / 2)
  }
  return { scheduler, queue, started, counts, arrive, authenticateAll }
}

test('a burst of slow clients waits instead of being evicted, and another host does not wait behind it', async () => {
  const { started, counts, arrive, authenticateAll } = testQueue()
  arrive(PENDING_LOGINS_MAX + 200)
  arrive(1, '10.0.0.2')
  expect(started.at(-1)!.address).toBe('10.0.0.2')
  await authenticateAll()
  let served = CONCURRENT_LOGINS + 1
  for (; started.length > 0; await authenticateAll()) {
    expect(started.length).toBeLessThanOrEqual(CONCURRENT_LOGINS)
    served += started.length
  }
  expect([served, counts.evicted]).toEqual([PENDING_LOGINS_MAX + 201, 0])
})

test('connections that do not authenticate are evicted only after eight intervals, and then delay no other client', async () => {
  const { scheduler, started, counts, arrive } = testQueue()
  arrive(PENDING_LOGINS_MAX + 10)
  await scheduler.advance(8 * CHECK_INTERVAL_MS - 1)
  expect([started.length, counts.evicted]).toEqual([PENDING_LOGINS_MAX, 0])
  await scheduler.advance(2)
  arrive(1)
  expect([started.length, counts.evicted]).toEqual([PENDING_LOGINS_MAX + 11, 11])
})

test.each(['address', 'listener'])('a node that is known by its %s does not wait behind many hosts', async (how) => {
  const { queue, started, arrive, authenticateAll } = testQueue()
  for (let host = 0; host < 3 * CONCURRENT_LOGINS; host++) arrive(1, `10.1.${host >> 8}.${host & 255}`)
  if (how === 'address') queue.nodeAuthenticated(2, '10.0.0.2')
  let clientsBefore = Infinity
  const turn = { start: () => (clientsBefore = started.length), left: () => {} }
  queue.enter(new PassThrough() as unknown as ClientSocket, '10.0.0.2', turn, how === 'listener')
  await authenticateAll()
  expect(clientsBefore).toBe(0)
})

test('a waiting connection keeps its first message, but may not send much', async () => {
  const { started, counts, arrive, authenticateAll } = testQueue()
  const [patient, noisy] = [new PassThrough(), new PassThrough()]
  arrive(CONCURRENT_LOGINS)
  arrive(1, '10.0.0.1', patient)
  arrive(1, '10.0.0.1', noisy)
  patient.write('hello')
  noisy.write(Buffer.alloc(10_000))
  await new Promise((resolve) => noisy.once('close', resolve))
  await authenticateAll()
  expect([started.length, counts.left, String(patient.read())]).toEqual([1, 1, 'hello'])
})
