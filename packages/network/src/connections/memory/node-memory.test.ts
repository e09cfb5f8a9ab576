import { EventEmitter } from 'node:events'
import { silentLogger } from '@kavka/kernel'
import type { ReplyMemory } from '@kavka/kernel'
import { VirtualScheduler } from '@kavka/testkit'
import { Session } from '../../authentication/session.ts'
import { ANONYMOUS } from '../../identity/principal.ts'
import type { ClientSocket } from '../../sockets/net.ts'
import { Connection } from '../connection.ts'
import { peerOf } from '../peer.ts'
import type { Peer } from '../peer.ts'
import type { PipelinedRequest, RequestOutcome } from '../pipeline.ts'
import { createMemoryPools, STALL_MS_MAX } from './memory-pool.ts'

/** The allowance of a connection is then 2,000 bytes. */
const LIMIT = 32_000
const SILENT: RequestOutcome = { kind: 'silent' }
const EVICTION_MS = STALL_MS_MAX + 1_100

/** Sends nothing until `flush` is called. */
class ManualSocket extends EventEmitter implements ClientSocket {
  readonly bytesRead = 0
  readonly bytesWritten = 0
  readonly writableLength = 0
  allowHalfOpen = false
  isClosed = false
  #isPaused = false
  readonly #input: Buffer[] = []
  readonly #writes: (() => void)[] = []
  remoteAddress = '10.0.0.1'
  partlySentBytes = 0

  flushedBytes(): number {
    return this.partlySentBytes
  }

  receive(bytes: Buffer): void {
    this.#input.push(bytes)
    this.#deliver()
  }

  flush(): void {
    for (const sent of this.#writes.splice(0)) sent()
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    queueMicrotask(() => this.#deliver())
  }

  isPaused(): boolean {
    return this.#isPaused
  }

  gather(): void {}

  write(_bytes: Buffer, sent?: () => void): boolean {
    if (sent !== undefined) this.#writes.push(sent)
    return true
  }

  unshift(): void {}

  destroy(): void {
    if (!this.isClosed) queueMicrotask(() => this.emit('close'))
    this.isClosed = true
  }

  destroySoon(): void {
    this.destroy()
  }

  #deliver(): void {
    while (!this.#isPaused && !this.isClosed && this.#input.length > 0) this.emit('data', this.#input.shift())
  }
}

interface Client {
  readonly connection: Connection
  readonly socket: ManualSocket
  readonly started: { readonly memory: ReplyMemory; readonly finish: (outcome: RequestOutcome) => void }[]
  /** Sends the first `sentBytes` of a frame. */
  send(frameBytes: number, sentBytes?: number): Client
}

function testNode(limit = LIMIT) {
  const scheduler = new VirtualScheduler()
  const warnings: unknown[] = []
  const logger = { ...silentLogger, warn: (fields: unknown) => void warnings.push(fields) }
  const pools = createMemoryPools({ requestBytes: limit, responseBytes: limit }, { scheduler, logger })
  const options = {
    frameBytesMax: 1e6,
    requestsInFlightMax: 64,
    requestBytesInFlightMax: 1e6,
    replyBytesWaitingMax: 1e6,
  }
  function connect(kind: Partial<PipelinedRequest> = {}, own: Partial<Peer> = {}): Client {
    const socket = new ManualSocket()
    const started: Client['started'] = []
    const listener = { name: 'PLAINTEXT', role: 'broker', securityProtocol: 'PLAINTEXT' } as const
    const peer = { ...peerOf(socket, listener, new Session(ANONYMOUS, null), 0), ...own }
    const ignore = (): void => {}
    const requestOf = ({ length }: Buffer): PipelinedRequest => ({
      overlap: 'produce',
      sizeBytes: length,
      run: (memory) => new Promise((finish) => started.push({ memory, finish })),
      replied: ignore,
      ...kind,
    })
    const events = {
      clientDetected: (begin: () => void) => (begin(), null),
      requestOf,
      http2: () => null,
      greeted: () => Promise.resolve(null),
      received: ignore,
      sent: ignore,
      refused: ignore,
      closed: ignore,
    }
    const connection = new Connection(options, { socket, peer, scheduler, pools, events })
    const client: Client = {
      connection,
      socket,
      started,
      send: (frameBytes, sentBytes = frameBytes) => {
        const bytes = Buffer.alloc(4 + sentBytes)
        bytes.writeInt32BE(frameBytes)
        socket.receive(bytes)
        return client
      },
    }
    return client
  }
  const used = (): number[] => [pools.requests.totals.usedBytes, pools.responses.totals.usedBytes]
  return { scheduler, pools, warnings, connect, used }
}

const FETCH = { overlap: 'fetch', replyLane: 'bulk' } as const

function replyOf(bytes: number): RequestOutcome {
  return { kind: 'reply', buffers: [Buffer.alloc(bytes)] }
}

test('a request above the limit proceeds, and the next one waits however long it runs', async () => {
  const { scheduler, connect, used, warnings } = testNode()
  const [first, second] = [connect().send(3 * LIMIT), connect().send(3 * LIMIT)]
  await scheduler.advance(2 * EVICTION_MS)
  expect([first.started.length, second.started.length, second.socket.isPaused()]).toEqual([1, 0, true])
  expect([first.socket.isClosed, second.socket.isClosed]).toEqual([false, false])
  expect(warnings).toEqual([expect.objectContaining({ event: 'memory-pool-depleted', pool: 'request', waiting: 1 })])
  first.started[0]!.finish(SILENT)
  await scheduler.advance(1)
  second.started[0]!.finish(SILENT)
  await scheduler.advance(1)
  expect(used()).toEqual([0, 0])
})

test('small requests, other nodes and authenticating clients do not wait', () => {
  const { connect } = testNode()
  connect().send(3 * LIMIT)
  const clients = [
    connect().send(2_000),
    connect({}, { isBroker: true }).send(LIMIT),
    connect({}, { role: 'controller' }).send(LIMIT),
    connect({}, { isAuthenticating: true }).send(LIMIT),
  ]
  expect(clients.map(({ started }) => started.length)).toEqual([1, 1, 1, 1])
})

test('announcing a frame reserves nothing', () => {
  const { connect, used } = testNode()
  connect().send(3 * LIMIT, 10)
  expect(used()).toEqual([0, 0])
})

test('a client that stalls within a frame is closed only when others wait, and other hosts go first', async () => {
  const { scheduler, connect, pools } = testNode()
  const first = connect().send(LIMIT, 5_000)
  await scheduler.advance(10 * EVICTION_MS)
  expect(first.socket.isClosed).toBe(false)
  for (let count = 0; count < 20; count++) connect().send(LIMIT, 5_000)
  const other = connect({}, { host: '10.0.0.2' }).send(LIMIT)
  await scheduler.advance(2 * EVICTION_MS)
  expect([first.socket.isClosed, other.started.length, pools.requests.totals.evictions]).toEqual([true, 1, 2])
})

test('new connections that stall do not delay an established producer', async () => {
  const { scheduler, connect, pools } = testNode(3_200_000)
  const established = connect().send(100_000)
  established.started[0]!.finish(SILENT)
  await scheduler.advance(1)
  for (let count = 0; count < 40; count++) connect().send(count % 2 === 0 ? 100_000 : 1e6, 40_000)
  established.send(100_000)
  expect([established.started.length, pools.requests.waiting > 0]).toEqual([2, true])
})

test('requests that wait for each other, as JoinGroup requests do, are all read', async () => {
  const { scheduler, connect } = testNode()
  const members = Array.from({ length: 5 }, () => connect({ overlap: 'alone' }).send(LIMIT))
  await scheduler.advance(1)
  expect(members.map(({ started }) => started.length)).toEqual([1, 1, 1, 1, 1])
})

test('a throttled client finishes its reserved frame when others wait, and stays throttled', async () => {
  const { scheduler, connect } = testNode()
  const throttled = connect().send(10).send(LIMIT, 5_000)
  throttled.started[0]!.finish({ kind: 'silent', pause: { lengthMs: 60_000, isSettled: () => false } })
  await scheduler.advance(1)
  throttled.socket.receive(Buffer.alloc(LIMIT - 5_000))
  throttled.send(10)
  const other = connect().send(LIMIT)
  await scheduler.advance(1_000)
  throttled.started[1]!.finish(SILENT)
  await scheduler.advance(EVICTION_MS)
  expect([throttled.started.length, throttled.socket.isClosed, other.started.length]).toEqual([2, false, 1])
})

test('the queued requests of a throttled client run when others wait, and it stays throttled', async () => {
  const { scheduler, connect } = testNode()
  const overlaps = ['produce', 'alone', 'produce', 'produce'] as const
  let count = 0
  const throttled = connect({
    get overlap() {
      return overlaps[count++]!
    },
  })
  throttled.send(10).send(10).send(LIMIT)
  throttled.started[0]!.finish({ kind: 'silent', pause: { lengthMs: 60_000, isSettled: () => false } })
  await scheduler.advance(1)
  throttled.send(10)
  const other = connect().send(LIMIT)
  for (const index of [1, 2]) {
    await scheduler.advance(1_000)
    throttled.started[index]?.finish(SILENT)
  }
  await scheduler.advance(EVICTION_MS)
  expect([throttled.started.length, throttled.socket.isClosed, other.started.length]).toEqual([3, false, 1])
})

test.each([
  { bytesPerSecond: 300_000, isClosed: false },
  { bytesPerSecond: 100_000, isClosed: true },
])('a client reads 4 MB at $bytesPerSecond B/s while others wait: closed is $isClosed', async (reader) => {
  const { scheduler, connect } = testNode()
  const { socket, started } = connect(FETCH).send(10)
  void started[0]!.memory.reserve(1)
  started[0]!.finish(replyOf(4e6))
  await scheduler.advance(1)
  expect(connect(FETCH).send(10).started[0]!.memory.reserve(1)).toBeInstanceOf(Promise)
  for (let second = 0; second < 13; second++) {
    socket.partlySentBytes += reader.bytesPerSecond
    await scheduler.advance(1_000)
  }
  expect(socket.isClosed).toBe(reader.isClosed)
})

test('a disconnect releases everything except the frame of a running produce request', async () => {
  const { scheduler, connect, used } = testNode()
  const producer = connect().send(3_000).send(3_000).send(3_000).send(5_000, 4_000)
  producer.started[0]!.finish(replyOf(500))
  producer.started[2]!.finish(replyOf(200))
  const consumer = connect(FETCH).send(3_000)
  const waiting = connect().send(LIMIT).send(LIMIT, 5_000)
  await scheduler.advance(1)
  expect(used()[1]).toBe(700)
  waiting.started[0]!.finish({ kind: 'close', reason: 'invalid' })
  for (const { socket } of [producer, consumer]) socket.destroy()
  await scheduler.advance(1)
  expect(used()).toEqual([3_000, 0])
  producer.started[1]!.finish(replyOf(100))
  await scheduler.advance(1)
  producer.socket.flush()
  expect(used()).toEqual([0, 0])
})

test('fetches shrink and then wait behind clients that do not read, until those are closed', async () => {
  const { scheduler, connect, used } = testNode()
  const stalled = Array.from({ length: 4 }, () => connect(FETCH).send(10))
  for (const { started } of stalled) {
    expect(started[0]!.memory.reserve(1e6)).toBe(8_000)
    started[0]!.finish(replyOf(7_000))
    await scheduler.advance(1)
  }
  const reader = connect(FETCH).send(10)
  const granted = reader.started[0]!.memory.reserve(1e6)
  expect(granted).toBeInstanceOf(Promise)
  const listing = connect({ overlap: 'alone', replyLane: 'ordinary' }).send(10)
  expect(listing.started[0]!.memory.reserve(100)).toBe(100)
  listing.started[0]!.finish(SILENT)
  await scheduler.advance(EVICTION_MS)
  expect([await granted, stalled.every(({ socket }) => socket.isClosed)]).toEqual([8_000, true])
  reader.started[0]!.finish(replyOf(5_000))
  await scheduler.advance(1)
  expect(used()).toEqual([0, 5_000])
  reader.socket.flush()
  reader.started[0]!.memory.adjust(-5_000)
  expect(used()).toEqual([0, 0])
})

test('while response memory is depleted, a client must read before its next request starts', async () => {
  const { scheduler, connect } = testNode()
  const client = connect(FETCH).send(10)
  void client.started[0]!.memory.reserve(1)
  client.started[0]!.finish(replyOf(LIMIT))
  await scheduler.advance(1)
  client.send(10)
  expect(client.started.length).toBe(1)
  client.socket.flush()
  await scheduler.advance(1)
  expect(client.started.length).toBe(2)
})
