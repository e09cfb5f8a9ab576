import { MemoryNet } from '../testing/memory-net.ts'
import type { MemorySocket } from '../testing/memory-net.ts'
import { framed, testListener } from '../testing/test-listener.ts'
import { TickScheduler } from '../testing/tick-scheduler.ts'
import { FLOOD_SLICES, PRODUCE_BURST_MS, PRODUCE_WINDOW, REQUESTS_PER_TICK_MAX, TIME_SLICE_MS } from './fair-shares.ts'
import type { Overlap } from './pipeline.ts'

/** A listener whose event-loop ticks the test ends, and whose requests each take `requestMs`. */
function harness(overlap: Overlap, requestMs: number) {
  const scheduler = new TickScheduler()
  const { timers, endTicks } = scheduler
  const net = new MemoryNet()
  const started: string[] = []
  const run = (frame: Buffer) => {
    scheduler.nowMs += requestMs
    started.push(String(frame))
    return { kind: 'silent' } as const
  }
  const listener = testListener({
    net,
    scheduler,
    requestOf: (frame) => ({ overlap, sizeBytes: frame.length, run: () => run(frame), replied: () => {} }),
  })
  return { listener, started, timers, endTicks, connect: () => net.connect('127.0.0.1') }
}

function send(socket: MemorySocket, name: string, count: number): string[] {
  const names = Array.from({ length: count }, (_, index) => `${name}${index}`)
  socket.say(Buffer.concat(names.map((one) => framed(Buffer.from(one)))))
  return names
}

test.each(['fetch', 'alone'] as const)('another client overtakes a backlog of %s requests', (overlap) => {
  const { started, connect, endTicks } = harness(overlap, TIME_SLICE_MS / 8)
  const greedy = connect()
  const backlog = send(greedy, 'greedy', 30)
  expect(greedy.isPaused()).toBe(true)
  send(connect(), 'other', 1)
  endTicks(3)
  expect(started).toEqual(backlog.toSpliced(8, 0, 'other0'))
  expect(greedy.isPaused()).toBe(false)
})

test('a producer gets a long slice for a burst, and short slices for its backlog', () => {
  const requestMs = TIME_SLICE_MS / 6 + 1e-9
  const { started, connect, endTicks } = harness('produce', requestMs)
  send(connect(), 'a', 1_000)
  expect(started.splice(0)).toHaveLength(Math.ceil(PRODUCE_BURST_MS / requestMs))
  endTicks(2)
  expect(started).toHaveLength(12)
})

test('cheap requests are limited by their number', () => {
  const { started, connect } = harness('produce', 0)
  send(connect(), 'a', 1_000)
  expect(started).toHaveLength(REQUESTS_PER_TICK_MAX)
})

test('a producer starts a whole window of slow requests in every tick, and is never muted', () => {
  const { started, connect, endTicks } = harness('produce', 2)
  send(connect(), 'a', 1_000)
  endTicks(19)
  expect(started).toHaveLength(20 * PRODUCE_WINDOW)
})

test('a flood of slow fetches is muted in proportion to its work', () => {
  const { started, connect, endTicks, timers } = harness('fetch', 2)
  send(connect(), 'a', 100)
  endTicks(20)
  expect([started.length, timers.at(-1)?.delayMs]).toEqual([FLOOD_SLICES, 6])
  timers.at(-1)!.callback()
  expect(started).toHaveLength(FLOOD_SLICES + 1)
})

test('a flood of quick requests is muted only beside another client', () => {
  const { started, connect, endTicks } = harness('alone', TIME_SLICE_MS)
  send(connect(), 'a', 100)
  endTicks(19)
  expect(started).toHaveLength(20)
  send(connect(), 'b', 1)
  endTicks(19)
  expect(started).toHaveLength(22)
})

test('repeated short bursts are not muted', () => {
  const { started, connect, endTicks } = harness('alone', 2)
  const socket = connect()
  for (let burst = 0; burst < 20; burst++) {
    send(socket, 'a', 3)
    endTicks(3)
  }
  expect(started).toHaveLength(60)
})

test('connections with a backlog divide one time slice', () => {
  const { started, connect, endTicks } = harness('alone', TIME_SLICE_MS / 8)
  for (const name of 'abcd') send(connect(), name, 100)
  started.length = 0
  endTicks(1)
  expect(started).toEqual(['a8', 'a9', 'b8', 'b9', 'c8', 'c9', 'd8', 'd9'])
})

test('deferred requests still run after the client has disconnected', () => {
  const { listener, started, connect, endTicks } = harness('produce', 1)
  const socket = connect()
  const backlog = send(socket, 'a', 20)
  socket.destroy()
  endTicks(4)
  expect([started, listener.connectionCount]).toEqual([backlog, 0])
})

test('requests of another broker are never deferred', () => {
  const { listener, started, connect } = harness('alone', 1)
  const socket = connect()
  for (const peer of listener.peers()) peer.isBroker = true
  expect(send(socket, 'a', 100)).toEqual(started)
})
