import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { greet, NodeGreeter } from '@kavka/security'
import type { GreetingSocket } from '@kavka/security'
import { VirtualScheduler } from '@kavka/testkit'
import { withoutSecurity } from '../authentication/endpoint-security.ts'
import { KafkaTestClient } from '../testing/kafka-test-client.ts'
import { ARRIVAL_MS_MAX } from './idle-connections.ts'
import type { Listener } from './listener.ts'
import { LOGIN_MS_MAX } from './pending-logins.ts'
import type { PipelinedRequest, RequestOutcome } from './pipeline.ts'
import { memoryBytes } from '../testing/memory-bytes.ts'
import { answer, framed, replyOf, testListener } from '../testing/test-listener.ts'
import type { TestListenerOptions } from '../testing/test-listener.ts'
import type { ClientSocket } from '../sockets/net.ts'

const open: Listener[] = []

async function listen(overrides: TestListenerOptions = {}): Promise<Listener> {
  const listener = testListener(overrides)
  await listener.listen()
  open.push(listener)
  return listener
}

afterEach(async () => {
  await Promise.all(open.splice(0).map((listener) => listener.close(0)))
})

test('pipelined requests get responses in order regardless of chunking', async () => {
  const listener = await listen()
  const client = await KafkaTestClient.connect(listener.port)
  const bytes = Buffer.concat(Array.from({ length: 200 }, (_, index) => framed(Buffer.from(`request ${index}`))))
  for (const byte of bytes.subarray(0, 40)) client.raw(Buffer.from([byte]))
  client.raw(bytes.subarray(40))
  for (let index = 0; index < 200; index++) expect(String(await client.frame())).toBe(`request ${index}`)
  await client.close()
})

test('a peer that does not read its replies stops being served until it does', async () => {
  const large = Buffer.alloc(256 * 1024, 1)
  let started = 0
  const listener = await listen({
    requestOf: () =>
      answer(() => {
        started++
        return replyOf(large)
      }),
  })
  const client = await KafkaTestClient.connect(listener.port)
  client.socket.pause()
  const requests = 400
  client.raw(Buffer.concat(Array.from({ length: requests }, () => framed(Buffer.from('more')))))
  await new Promise((resolve) => setTimeout(resolve, 300))
  expect(started).toBeLessThan(requests)
  expect(listener.replyBytesWaiting).toBeLessThan((1 << 20) + 2 * large.length)
  client.socket.resume()
  for (let index = 0; index < requests; index++) expect((await client.frame()).length).toBe(large.length)
  await client.close()
})

test('100,000 pipelined requests all get responses', async () => {
  const listener = await listen()
  const client = await KafkaTestClient.connect(listener.port)
  client.raw(Buffer.concat(Array.from({ length: 100_000 }, () => framed(Buffer.from('x')))))
  for (let index = 0; index < 100_000; index++) await client.frame()
  await client.close()
})

test('idle connections are closed, busy ones are not', async () => {
  const listener = await listen({ idleMsMax: 100, requestOf: () => answer(() => new Promise(() => {})) })
  const [silent, partial, waiting] = await Promise.all([1, 2, 3].map(() => KafkaTestClient.connect(listener.port)))
  partial!.raw(Buffer.from([0, 0]))
  waiting!.raw(framed(Buffer.from('answer me')))
  await Promise.all([silent!.closedByServer(), partial!.closedByServer()])
  await new Promise((resolve) => setTimeout(resolve, 20))
  expect(listener.connectionCount).toBe(1)
  expect(listener.totals.idleClosed).toBe(2)
  await waiting!.close()
})

test('hundreds of idle clients use little memory and leak nothing', async () => {
  const scheduler = new VirtualScheduler()
  const listener = await listen({ idleMsMax: 600_000, connectionsMax: 1_000, perIpMax: 1_000, scheduler })
  const dial = async (): Promise<Socket> => {
    const socket = connect(listener.port, '127.0.0.1').on('error', () => {})
    socket.write(framed(Buffer.from('x')))
    await new Promise((resolve) => socket.once('data', resolve))
    return socket
  }
  const idle: Socket[] = []
  const dialUntil = async (count: number): Promise<void> => {
    // Connect in batches that fit the listen backlog.
    while (idle.length < count) {
      idle.push(...(await Promise.all(Array.from({ length: 40 }, dial))))
      scheduler.advanceSync(1_000)
    }
  }
  await dialUntil(80)
  const before = memoryBytes()
  await dialUntil(480)
  expect((memoryBytes() - before) / 400).toBeLessThan(BOTH_ENDS_BYTES_MAX)
  await scheduler.advance(660_000)
  await until(() => listener.connectionCount === 0 && idle.every(({ destroyed }) => destroyed))
  expect(listener.totals.idleClosed).toBe(480)
})

test('short-lived clients release their slots regardless of how they disconnect', async () => {
  const listener = await listen({ perIpMax: 41, connectionsMax: 41 })
  const ways: readonly ((socket: Socket) => unknown)[] = [
    (socket) => socket.destroy(),
    (socket) => socket.resetAndDestroy(),
    (socket) => socket.resume().end(framed(Buffer.from('x'))),
    (socket) => socket.resume().write('GET / HTTP/1.1\r\n\r\n'),
    (socket) => socket.resume().end('PRI '),
  ]
  for (let gone = 40; gone <= 240; gone += 40) {
    await Promise.all(
      Array.from({ length: 40 }, async (_, index) => {
        const socket = connect(listener.port, '127.0.0.1').on('error', () => {})
        await new Promise((resolve) => socket.once('connect', resolve))
        ways[index % ways.length]!(socket)
        if (!socket.closed) await new Promise((resolve) => socket.once('close', resolve))
      }),
    )
    await until(() => listener.totals.closed === gone)
  }
  expect(listener.totals).toMatchObject({ accepted: 240, closed: 240 })
})

/**
 * The limit includes the client's end of the connection, which is in this process. It is three times the measured
 * value.
 */
const BOTH_ENDS_BYTES_MAX = 20_000

test.each([-1, 600_000])(
  'a request that trickles in times out although the connection is never idle (%i)',
  async (idleMsMax) => {
    const scheduler = new VirtualScheduler()
    const listener = await listen({ idleMsMax, scheduler })
    const [slow, busy] = await Promise.all([1, 2].map(() => KafkaTestClient.connect(listener.port)))
    slow!.raw(framed(Buffer.alloc(1_000)).subarray(0, 100))
    for (let spentMs = 0; spentMs < ARRIVAL_MS_MAX; spentMs += 100_000) {
      slow!.raw(Buffer.alloc(1))
      const request = framed(Buffer.from('half of this comes later'))
      busy!.raw(request.subarray(0, 9))
      const received = 100 + (spentMs / 100_000) * (1 + request.length) + 1 + 9
      await until(() => listener.totals.bytesReceived === received)
      await scheduler.advance(100_000)
      busy!.raw(request.subarray(9))
      await busy!.frame()
    }
    await scheduler.advance(20_000)
    await slow!.closedByServer()
    expect(listener.totals.idleClosed).toBe(1)
    await busy!.close()
  },
)

test('connections over the limit are closed immediately, and others are unaffected', async () => {
  const listener = await listen({ perIpMax: 2 })
  const first = await KafkaTestClient.connect(listener.port)
  const second = await KafkaTestClient.connect(listener.port)
  const third = await KafkaTestClient.connect(listener.port)
  await third.closedByServer()
  first.raw(framed(Buffer.from('still here')))
  expect(String(await first.frame())).toBe('still here')
  await first.close()
  await second.close()
  await new Promise((resolve) => setTimeout(resolve, 20))
  const fourth = await KafkaTestClient.connect(listener.port)
  fourth.raw(framed(Buffer.from('room again')))
  expect(String(await fourth.frame())).toBe('room again')
  await fourth.close()
})

test('on a shared listener, nodes may exceed max.connections while clients wait', async () => {
  let acceptGrpc: (socket: ClientSocket) => void = () => {}
  const accepted = new Promise<ClientSocket>((resolve) => (acceptGrpc = resolve))
  const listener = await listen({ connectionsMax: 1, beyondLimit: 'nodes', acceptGrpc })
  const ask = async (client: KafkaTestClient) => {
    client.raw(framed(Buffer.from('hello')))
    return String(await client.frame())
  }
  const first = await KafkaTestClient.connect(listener.port)
  expect(await ask(first)).toBe('hello')
  const second = await KafkaTestClient.connect(listener.port)
  const answered = ask(second)
  const node = await KafkaTestClient.connect(listener.port)
  node.raw(Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'))
  const taken = await accepted
  expect(await ask(first)).toBe('hello')
  const early = await Promise.race([answered, new Promise((resolve) => setTimeout(resolve, 50, 'waits'))])
  taken.destroy()
  await Promise.all([first.close(), node.close()])
  expect([early, await answered]).toEqual(['waits', 'hello'])
  await second.close()
})

test('an authenticated node that sends Kafka requests may exceed max.connections', async () => {
  const listener = await listen({ connectionsMax: 1, beyondLimit: 'nodes', greeter: new NodeGreeter('secret') })
  const client = await KafkaTestClient.connect(listener.port)
  client.raw(framed(Buffer.from('hello')))
  await client.frame()
  const node = connect(listener.port, '127.0.0.1')
  await greet(node, { nodeId: 7, secret: 'secret' })
  node.resume().write(framed(Buffer.from('from a node')))
  expect(String(await new Promise((resolve) => node.once('data', resolve)))).toContain('from a node')
  node.destroy()
  await client.close()
  await until(() => listener.totals.closed === 2)
})

test('shutdown does not wait for queued clients', async () => {
  const listener = await listen({ connectionsMax: 0 })
  const client = await KafkaTestClient.connect(listener.port)
  client.raw(framed(Buffer.from('hello')))
  await new Promise((resolve) => setTimeout(resolve, 20))
  const closed = client.closedByServer()
  await listener.close(60_000)
  expect(await closed).toEqual([])
})

test('shutdown does not wait for nodes that are authenticating', async () => {
  let isGreeting = false
  const answer = (socket: GreetingSocket): Promise<number> => {
    isGreeting = true
    return new Promise((_, reject) => socket.on('close', () => reject(new Error('closed'))))
  }
  const listener = await listen({ greeter: { answer } })
  const node = await KafkaTestClient.connect(listener.port)
  node.raw(Buffer.from('KVKN'))
  await until(() => isGreeting)
  const closed = node.closedByServer()
  await listener.close(60_000)
  expect(await closed).toEqual([])
})

test('a node authentication timeout is reported', async () => {
  const scheduler = new VirtualScheduler()
  const listener = await listen({ scheduler, greeter: new NodeGreeter('secret') })
  const node = await KafkaTestClient.connect(listener.port)
  node.raw(Buffer.from('KVKN'))
  await until(() => listener.totals.bytesReceived === 4)
  await scheduler.advance(LOGIN_MS_MAX)
  await node.closedByServer()
  expect(listener.totals.refused).toBe(1)
})

test('a node with a node certificate needs no SASL authentication', async () => {
  const scheduler = new VirtualScheduler()
  const listener = await listen({ scheduler, security: { ...withoutSecurity(), loginFrameBytesMax: 10 } })
  const client = await KafkaTestClient.connect(listener.port)
  const request = framed(Buffer.from('longer than a login'))
  client.raw(request)
  await client.frame()
  await scheduler.advance(LOGIN_MS_MAX)
  client.raw(request)
  await client.frame()
  await client.close()
})

test('a closed listener cannot be bound', async () => {
  const listener = await listen()
  await listener.close(0)
  await expect(listener.listen()).rejects.toThrow('closed')
})

test('gRPC is rejected on a listener that does not serve it', async () => {
  const listener = await listen()
  const client = await KafkaTestClient.connect(listener.port)
  client.raw(Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'))
  await client.closedByServer()
  expect(listener.totals.refused).toBe(1)
})

test('closing completes requests in flight', async () => {
  let release: (outcome: RequestOutcome) => void = () => {}
  const listener = await listen({ requestOf: () => answer(() => new Promise((resolve) => (release = resolve))) })
  const client = await KafkaTestClient.connect(listener.port)
  client.raw(framed(Buffer.from('slow')))
  await new Promise((resolve) => setTimeout(resolve, 20))
  const closed = listener.close(5_000)
  release(replyOf(Buffer.from('done')))
  expect(String(await client.frame())).toBe('done')
  await closed
  await client.closedByServer()
})

/** Echoes each request when the test releases it. */
class Desk {
  readonly begun: string[] = []
  readonly #answers: (() => void)[] = []

  readonly requestOf = (frame: Buffer): PipelinedRequest =>
    answer(() => {
      this.begun.push(String(frame))
      return new Promise((resolve) => this.#answers.push(() => resolve(replyOf(frame))))
    })

  answerNext(): void {
    this.#answers.shift()!()
  }
}

function framedAll(...payloads: string[]): Buffer {
  return Buffer.concat(payloads.map((payload) => framed(Buffer.from(payload))))
}

test('a half-closed client receives all responses before the connection closes', async () => {
  const listener = await listen({ requestOf: (frame) => answer(async () => replyOf(frame)) })
  const client = await KafkaTestClient.connect(listener.port)
  const payloads = Array.from({ length: 100 }, (_, index) => `request ${index}`)
  client.raw(Buffer.concat([framedAll(...payloads), Buffer.from([0, 0, 0, 9, 1])]))
  client.socket.end()
  expect((await client.closedByServer()).map(String)).toEqual(payloads)
})

test.each(['end', 'reset'])('requests sent before a disconnect are executed in order (%s)', async (how) => {
  const desk = new Desk()
  const listener = await listen({ requestOf: desk.requestOf })
  const client = await KafkaTestClient.connect(listener.port)
  client.raw(framedAll('commit', 'commit again', 'leave'))
  await until(() => desk.begun.length === 1)
  if (how === 'end') client.socket.destroy()
  else client.socket.resetAndDestroy()
  desk.answerNext()
  await until(() => desk.begun.length === 2)
  desk.answerNext()
  await until(() => desk.begun.length === 3)
  expect(desk.begun).toEqual(['commit', 'commit again', 'leave'])
  if (how === 'end') desk.answerNext()
  await until(() => listener.connectionCount === 0)
  expect(listener.totals.closed).toBe(1)
})

test.each(['end', 'reset'])(
  'a hanging request does not retain a disconnected client or block its later requests forever (%s)',
  async (how) => {
    const desk = new Desk()
    const listener = await listen({ idleMsMax: 100, requestOf: desk.requestOf })
    const client = await KafkaTestClient.connect(listener.port)
    client.raw(framedAll('join', 'leave'))
    await until(() => desk.begun.length === 1)
    if (how === 'end') client.socket.destroy()
    else client.socket.resetAndDestroy()
    await until(() => listener.connectionCount === 0)
    expect(desk.begun).toEqual(['join', 'leave'])
  },
)

test('disconnected clients are cleaned up even without an idle timeout', async () => {
  const scheduler = new VirtualScheduler()
  const desk = new Desk()
  const listener = await listen({ idleMsMax: -1, scheduler, requestOf: desk.requestOf })
  const client = await KafkaTestClient.connect(listener.port)
  client.raw(framedAll('join'))
  await until(() => desk.begun.length === 1)
  await scheduler.advance(3_600_000)
  expect(listener.connectionCount).toBe(1)
  client.socket.end()
  await until(() => {
    scheduler.advanceSync(10_000)
    return listener.connectionCount === 0
  })
})

test('closing waits only the grace period for disconnected clients and starts none of their requests', async () => {
  const desk = new Desk()
  const listener = await listen({ requestOf: desk.requestOf })
  const clients = await Promise.all([1, 2].map(() => KafkaTestClient.connect(listener.port)))
  for (const client of clients) client.raw(framedAll('join', 'leave'))
  await until(() => desk.begun.length === 2)
  clients[0]!.socket.destroy()
  clients[1]!.socket.resetAndDestroy()
  await listener.close(50)
  await until(() => listener.connectionCount === 0)
  expect(desk.begun).toEqual(['join', 'join'])
})

test('HTTP/2 connections are not half-open, as the gRPC server expects', async () => {
  let acceptGrpc: (socket: ClientSocket) => void = () => {}
  const accepted = new Promise<ClientSocket>((resolve) => (acceptGrpc = resolve))
  const listener = await listen({ acceptGrpc })
  const node = await KafkaTestClient.connect(listener.port)
  node.raw(Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'))
  const socket = await accepted
  expect(socket.allowHalfOpen).toBe(false)
  socket.resume()
  node.socket.end()
  await node.closedByServer()
  await until(() => listener.totals.closed === 1)
})

/** Sets up a client that does not read and a response larger than the socket buffer. */
async function replyThatWaits() {
  const large = Buffer.alloc(32 * 1024 * 1024, 1)
  let sent = 0
  const listener = await listen({
    requestOf: () =>
      answer(() => ({
        ...replyOf(large),
        sent: () => {
          sent++
        },
      })),
  })
  const client = await KafkaTestClient.connect(listener.port)
  client.socket.pause()
  client.raw(framed(Buffer.from('ask')))
  await until(() => listener.replyBytesWaiting > 0)
  return { listener, client, sentCount: () => sent }
}

test('a client that does not read is eventually closed, and its requests are executed', async () => {
  const begun: string[] = []
  const listener = await listen({
    idleMsMax: 100,
    requestOf: (frame) =>
      answer(() => {
        begun.push(String(frame))
        return replyOf(Buffer.alloc(32 * 1024 * 1024))
      }),
  })
  const client = await KafkaTestClient.connect(listener.port)
  client.socket.pause()
  client.raw(framedAll('fetch', 'commit', 'leave'))
  await until(() => listener.totals.closed === 1)
  expect(begun).toEqual(['fetch', 'commit', 'leave'])
  await client.close()
})

test('the sent callback runs only after the kernel has accepted the response', async () => {
  const { client, sentCount } = await replyThatWaits()
  await new Promise((resolve) => setTimeout(resolve, 50))
  expect(sentCount()).toBe(0)
  client.socket.resume()
  await client.frame()
  await until(() => sentCount() === 1)
  await client.close()
})

test('the sent callback does not run for a failed write, which may still reference the buffers', async () => {
  const { listener, client, sentCount } = await replyThatWaits()
  client.socket.destroy()
  await until(() => listener.connectionCount === 0)
  await new Promise((resolve) => setTimeout(resolve, 20))
  expect(sentCount()).toBe(0)
})

async function until(condition: () => boolean): Promise<void> {
  for (let waits = 0; !condition(); waits++) {
    if (waits > 500) throw new Error('waited in vain')
    await new Promise((resolve) => setTimeout(resolve, 10))
  }
}
