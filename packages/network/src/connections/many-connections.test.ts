/** Tests a listener with more connections than the test host may have file descriptors. */
import { VirtualScheduler } from '@kavka/testkit'
import { memoryBytes } from '../testing/memory-bytes.ts'
import { MemoryNet } from '../testing/memory-net.ts'
import type { MemorySocket } from '../testing/memory-net.ts'
import { framed, testListener } from '../testing/test-listener.ts'
import { READS_PER_TICK } from './arrival-pacer.ts'

const CLIENTS = 50_000
/** Three quarters of them are for clients. */
const DESCRIPTORS = 66_666
const PER_ADDRESS_MAX = 500
const IDLE_MS_MAX = 60_000
/** Twice the measured value, including the fake socket. */
const CONNECTION_BYTES_MAX = 7_000
const REQUEST = framed(Buffer.from('hello'))

/** Connects a client that immediately sends a request, as real clients do. */
const scheduler = new VirtualScheduler()

function come(net: MemoryNet, address: string): MemorySocket {
  const socket = net.connect(address)
  if (socket.isOpen) socket.say(REQUEST)
  // The first requests of new connections may be deferred to the end of the tick.
  scheduler.advanceSync(0)
  return socket
}

function isAnswered(socket: MemorySocket): boolean {
  const before = socket.bytesWritten
  socket.say(REQUEST)
  // The first requests of new connections may be deferred to the end of the tick.
  scheduler.advanceSync(0)
  return socket.bytesWritten === before + REQUEST.length
}

test(`${CLIENTS} clients fit in bounded memory; active ones get responses and idle ones time out`, async () => {
  const net = new MemoryNet()
  let nodes = 0
  const listener = testListener({
    net,
    scheduler,
    idleMsMax: IDLE_MS_MAX,
    connectionsMax: Infinity,
    perIpMax: PER_ADDRESS_MAX,
    descriptorsMax: DESCRIPTORS,
    beyondLimit: 'nodes',
    acceptGrpc: () => {
      nodes++
    },
  })
  await listener.listen()
  const before = memoryBytes()
  const greedy = Array.from({ length: 2 * PER_ADDRESS_MAX }, () => come(net, '10.0.0.0')).filter(({ isOpen }) => isOpen)
  expect(greedy).toHaveLength(PER_ADDRESS_MAX)
  const clients = [...greedy]
  while (clients.length < CLIENTS) clients.push(come(net, `10.0.0.${Math.floor(clients.length / PER_ADDRESS_MAX)}`))
  expect((memoryBytes() - before) / CLIENTS).toBeLessThan(CONNECTION_BYTES_MAX)
  expect([listener.connectionCount, come(net, '10.0.1.0').isOpen]).toEqual([CLIENTS, false])

  for (let node = 0; node < 1_000; node++) net.connect(`10.0.2.${node % 250}`).say(Buffer.from('PRI * HTTP/2.0'))
  expect(nodes).toBe(1_000)

  const active = clients.filter((_, client) => client % 100 === 0)
  for (let halves = 0; halves < 3; halves++) {
    expect(active.every(isAnswered)).toBe(true)
    scheduler.advanceSync(IDLE_MS_MAX / 2)
  }
  expect([listener.connectionCount, listener.totals.idleClosed]).toEqual([active.length, CLIENTS - active.length])
  expect(active.every(isAnswered)).toBe(true)
  expect(isAnswered(come(net, '10.0.1.0'))).toBe(true)
  await listener.close(0)
}, 60_000)

test('a mass disconnect closes a limited number of connections per tick', async () => {
  const net = new MemoryNet()
  const listener = testListener({ net, scheduler, connectionsMax: Infinity, idleMsMax: IDLE_MS_MAX })
  await listener.listen()
  const clients = Array.from({ length: 3 * READS_PER_TICK }, (_, index) => come(net, `10.0.0.${index}`))
  scheduler.advanceSync(1_000)
  for (const client of clients) client.emit('end')
  expect(listener.connectionCount).toBe(2 * READS_PER_TICK)
  // A reset can overtake the deferred close.
  clients.at(-1)!.destroy()
  scheduler.runNextSync()
  expect(listener.connectionCount).toBe(READS_PER_TICK - 1)
  scheduler.runNextSync()
  expect([listener.connectionCount, listener.totals.closed]).toEqual([0, clients.length])
  await listener.close(0)
})
