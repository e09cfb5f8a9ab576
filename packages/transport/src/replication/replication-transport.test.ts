import { createServer } from 'node:net'
import type { AddressInfo, Server } from 'node:net'
import { silentLogger, systemScheduler } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, Uuid } from '@kavka/protocol'
import { ZERO_UUID } from '@kavka/protocol'
import type {
  FollowerFrame,
  FollowerHello,
  FollowerStream,
  LeaderAddress,
  LeaderEndpoint,
  LeaderFrame,
  LeaderStream,
  LeaderStreamEvents,
} from '@kavka/replication'
import { SILENCE_MS_MAX } from '../connection-watch.ts'
import { plaintext } from '../grpc-client.ts'
import { GrpcEndpoint } from '../grpc-endpoint.ts'
import type { AllowedServices } from '../grpc-endpoint.ts'
import { listenOnLoopback } from '../testing/loopback-listener.ts'
import type { LoopbackListener } from '../testing/loopback-listener.ts'
import { CuttingProxy } from '../testing/cutting-proxy.ts'
import { StandingTime } from '../testing/standing-time.ts'
import { quiet, until } from '../testing/until.ts'
import { GrpcReplicationTransport } from './grpc-replication-transport.ts'
import { LEADER_STREAM_UNSENT_BYTES_MAX } from './leader-stream.ts'

const deps = { scheduler: systemScheduler, logger: silentLogger, credentialsOf: plaintext }
const leaderId = 1 as NodeId
const hello: FollowerHello = { clusterId: 'cluster', followerId: 2 as NodeId, followerBrokerEpoch: 77, leaderId }

interface Accepted {
  readonly hello: FollowerHello
  readonly stream: LeaderStream
  readonly frames: FollowerFrame[]
  drained: number
  closed: number
}

interface Opened {
  readonly stream: FollowerStream
  readonly frames: LeaderFrame[]
  readonly closed: string[]
}

const listeners: LoopbackListener[] = []
const clientListeners: Server[] = []
afterEach(async () => {
  for (const listener of listeners.splice(0)) await listener.close()
  for (const server of clientListeners.splice(0)) server.close()
})

async function startLeader(
  allowed: AllowedServices = 'replication',
  clusterId = 'cluster',
  proven: NodeId | null = null,
): Promise<{ port: number; accepted: Accepted[] }> {
  const leader = new GrpcReplicationTransport({ clusterId, nodeId: leaderId }, deps)
  const accepted: Accepted[] = []
  leader.onFollower((from, stream): LeaderStreamEvents => {
    const follower: Accepted = { hello: from, stream, frames: [], drained: 0, closed: 0 }
    accepted.push(follower)
    return {
      frame: (frame) => void follower.frames.push(frame),
      drained: () => {
        follower.drained++
      },
      closed: () => {
        follower.closed++
      },
    }
  })
  const listener = await listenOnLoopback(
    { allowed, proven },
    new GrpcEndpoint({ providers: [leader] }, { scheduler: systemScheduler }),
  )
  listeners.push(listener)
  return { port: listener.port, accepted }
}

/** Starts a client-only listener, which disconnects nodes. */
async function listenForClients(): Promise<number> {
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', () => socket.destroy())
  })
  clientListeners.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}

async function portOfNobody(): Promise<number> {
  const { port } = await startLeader()
  await listeners.pop()?.close()
  return port
}

const endpointAt = (port: number): LeaderEndpoint => ({ host: '127.0.0.1', port })

function openStream(port: number, greeting: FollowerHello = hello, scheduler: Scheduler = systemScheduler): Opened {
  return openStreamTo({ id: greeting.leaderId, expected: endpointAt(port), others: [] }, greeting, scheduler)
}

function openStreamTo(
  leader: LeaderAddress,
  greeting: FollowerHello = hello,
  scheduler: Scheduler = systemScheduler,
): Opened {
  const follower = new GrpcReplicationTransport(
    { clusterId: greeting.clusterId, nodeId: greeting.followerId },
    { ...deps, scheduler },
  )
  const frames: LeaderFrame[] = []
  const closed: string[] = []
  const stream = follower.openStream(leader, greeting, {
    frame: (frame) => void frames.push(kept(frame)),
    closed: (reason) => void closed.push(reason),
  })
  return { stream, frames, closed }
}

/** Copies the records, which are valid only for the current tick. */
function kept({ partitions }: LeaderFrame): LeaderFrame {
  return {
    partitions: partitions.map((entry) => ({ ...entry, records: entry.records.map((piece) => Buffer.from(piece)) })),
  }
}

function leaderFrame(...records: Buffer[]): LeaderFrame {
  return {
    partitions: [
      {
        topicId: ZERO_UUID,
        partition: 3,
        leaderEpoch: 4 as LeaderEpoch,
        errorCode: 0,
        baseOffset: 5,
        highWatermark: 6,
        logStartOffset: 0,
        logEndOffset: 9,
        divergingEpoch: null,
        records,
      },
    ],
  }
}

const followerFrame: FollowerFrame = {
  creditFrames: 2,
  positions: [],
  removed: [{ topicId: 'AAECAwQFBgcICQoLDA0ODw' as Uuid, partition: 1 }],
}

async function connect(): Promise<{ follower: Opened; leader: Accepted }> {
  const { port, accepted } = await startLeader()
  const follower = openStream(port)
  follower.stream.send(followerFrame)
  await until(() => accepted[0]?.frames.length === 1)
  return { follower, leader: accepted[0]! }
}

test("the leader receives the follower's identity, and frames arrive in order in both directions", async () => {
  const { follower, leader } = await connect()
  expect(leader.hello).toEqual(hello)
  expect(leader.frames).toEqual([followerFrame])
  for (let i = 0; i < 100; i++) leader.stream.send(leaderFrame(Buffer.from(`batch ${i}`)))
  await until(() => follower.frames.length === 100)
  expect(follower.frames.map((frame) => String(frame.partitions[0]?.records[0]))).toEqual(
    Array.from({ length: 100 }, (_, i) => `batch ${i}`),
  )
  follower.stream.close()
  await until(() => leader.closed === 1)
  await quiet(30)
  expect(follower.closed).toEqual([])
  expect(leader.closed).toBe(1)
})

test('large frames made of many pieces arrive whole', async () => {
  const { follower, leader } = await connect()
  const pieces = Array.from({ length: 64 }, (_, i) => Buffer.alloc(64 * 1024, i))
  leader.stream.send(leaderFrame(...pieces))
  await until(() => follower.frames.length === 1)
  expect(follower.frames[0]?.partitions[0]?.records[0]?.equals(Buffer.concat(pieces))).toBe(true)
  follower.stream.close()
})

test('send signals backpressure, and drained signals that it has ended', async () => {
  const { follower, leader } = await connect()
  const frame = leaderFrame(Buffer.alloc(1024 * 1024))
  let sent = 1
  while (leader.stream.send(frame)) sent++
  expect(sent * 1024 * 1024).toBeGreaterThanOrEqual(LEADER_STREAM_UNSENT_BYTES_MAX)
  expect(sent * 1024 * 1024).toBeLessThan(2 * LEADER_STREAM_UNSENT_BYTES_MAX)
  expect(leader.drained).toBe(0)
  await until(() => leader.drained === 1)
  expect(leader.stream.send(leaderFrame(Buffer.alloc(1)))).toBe(true)
  await until(() => follower.frames.length === sent + 1)
  follower.stream.close()
})

test('records before the unsent bytes can be overwritten, also behind a backlog', async () => {
  const { follower, leader } = await connect()
  const pieceBytes = 1024 * 1024
  const pieces = Array.from({ length: 24 }, (_, index) => Buffer.alloc(pieceBytes, index))
  for (const piece of pieces) leader.stream.send(leaderFrame(piece))
  expect(leader.stream.unsentBytes).toBeGreaterThan(0)
  await until(() => {
    const sentCount = Math.floor(pieces.length - leader.stream.unsentBytes / pieceBytes)
    for (const piece of pieces.slice(0, Math.max(0, sentCount))) piece.fill(0xdd)
    return follower.frames.length === pieces.length && sentCount === pieces.length
  })
  const received = follower.frames.map(({ partitions }) => partitions[0]!.records[0]!)
  expect(received.filter((records, index) => !records.equals(Buffer.alloc(pieceBytes, index)))).toHaveLength(0)
  follower.stream.close()
})

test('the leader closes with a reason', async () => {
  const { follower, leader } = await connect()
  leader.stream.close('stale broker epoch')
  await until(() => follower.closed.length === 1)
  expect(follower.closed[0]).toContain('stale broker epoch')
  expect(leader.closed).toBe(1)
  expect(leader.stream.send(leaderFrame())).toBe(false)
  follower.stream.send(followerFrame)
  follower.stream.close()
})

test('an idle stream counts the responses to its pings', async () => {
  const { follower } = await connect()
  await quiet(50)
  const before = follower.stream.receivedCount
  await until(() => follower.stream.receivedCount > before)
  expect([follower.frames, follower.closed]).toEqual([[], []])
  follower.stream.close()
})

test('stopping the leader closes the stream, and reconnecting is refused immediately', async () => {
  const { port } = await startLeader()
  const time = new StandingTime()
  const follower = openStream(port, hello, time.scheduler)
  await quiet(50)
  await listeners.pop()?.close()
  await time.until(() => follower.closed.length === 1)
  const again = openStream(port, hello, time.scheduler)
  await time.until(() => again.closed.length === 1)
  expect(again.closed[0]).toContain('ECONNREFUSED')
})

test.each([
  ['another cluster', { ...hello, clusterId: 'other' }, 'cluster id other does not match cluster'],
  ['another leader', { ...hello, leaderId: 9 as NodeId }, 'this is node 1, not 9'],
])('a follower that expects %s is rejected', async (_case, greeting, reason) => {
  const { port, accepted } = await startLeader()
  const follower = openStream(port, greeting)
  await until(() => follower.closed.length + accepted.length > 0)
  expect(accepted).toEqual([])
  expect(follower.closed).toEqual([expect.stringContaining(reason)])
})

test('a follower must claim the node ID that it authenticated with', async () => {
  const { port, accepted } = await startLeader('replication', 'cluster', hello.followerId)
  const other = openStream(port, { ...hello, followerId: 3 as NodeId })
  await until(() => other.closed.length + accepted.length > 0)
  expect(other.closed).toEqual([expect.stringContaining('authenticated with a different node ID')])
  openStream(port)
  await until(() => accepted.length > 0)
  expect(accepted.map((follower) => follower.hello.followerId)).toEqual([hello.followerId])
})

test('a cluster id may be any text', async () => {
  const { port, accepted } = await startLeader('replication', 'čáp %\n"')
  openStream(port, { ...hello, clusterId: 'čáp %\n"' }).stream.send(followerFrame)
  await until(() => accepted[0]?.frames.length === 1)
  expect(accepted[0]?.hello.clusterId).toBe('čáp %\n"')
})

test('a controller listener does not replicate', async () => {
  const { port, accepted } = await startLeader('controller')
  const follower = openStream(port)
  await until(() => follower.closed.length === 1)
  expect(follower.closed[0]).toContain('UNIMPLEMENTED')
  expect(accepted).toEqual([])
})

test.each([
  ['little', 1],
  ['more than the listener reads before it hangs up', 100_000],
])('a leader is found on another listener and receives every frame once: %s', async (_amount, count) => {
  const stranger = await startLeader('replication', 'other')
  const { port, accepted } = await startLeader()
  const others = [endpointAt(stranger.port), endpointAt(port)]
  const follower = openStreamTo({ id: leaderId, expected: endpointAt(await listenForClients()), others })
  const removed = Array.from({ length: count }, (_, partition) => ({ topicId: ZERO_UUID, partition }))
  follower.stream.send({ ...followerFrame, removed })
  follower.stream.send(followerFrame)
  await until(() => accepted[0]?.frames.length === 2)
  accepted[0]?.stream.send(leaderFrame(Buffer.from('found')))
  follower.stream.send(followerFrame)
  await until(() => follower.frames.length === 1 && accepted[0]?.frames.length === 3)
  expect(accepted[0]?.frames.map((frame) => frame.removed.length)).toEqual([count, 1, 1])
  expect(accepted).toHaveLength(1)
  accepted[0]?.stream.close('enough')
  await until(() => follower.closed.length === 1)
  expect(follower.closed[0]).toContain('enough')
})

test('the stream closes if every listener disconnects the follower', async () => {
  const [expected, other] = [endpointAt(await listenForClients()), endpointAt(await listenForClients())]
  const follower = openStreamTo({ id: leaderId, expected, others: [other] })
  await until(() => follower.closed.length === 1)
  expect(follower.frames).toEqual([])
})

test('a leader without the expected listener is found even if its first listener is down', async () => {
  const { port, accepted } = await startLeader()
  openStreamTo({ id: leaderId, expected: null, others: [endpointAt(await portOfNobody()), endpointAt(port)] })
  await until(() => accepted.length === 1)
})

test('other listeners are not tried if the expected one refuses connections', async () => {
  const { port, accepted } = await startLeader()
  const follower = openStreamTo({
    id: leaderId,
    expected: endpointAt(await portOfNobody()),
    others: [endpointAt(port)],
  })
  await until(() => follower.closed.length === 1)
  expect(follower.closed[0]).toContain('ECONNREFUSED')
  expect(accepted).toEqual([])
})

test('the follower promptly detects a silently dropped stream', async () => {
  const { port } = await startLeader()
  const proxy = await CuttingProxy.to(port)
  try {
    const { stream, closed } = openStream(proxy.port)
    await quiet(SILENCE_MS_MAX + 1_000)
    expect(closed).toEqual([])
    proxy.cut()
    expect(await until(() => closed.length === 1)).toBeLessThan(SILENCE_MS_MAX + 1_000)
    expect(closed).toEqual([`no data received for ${SILENCE_MS_MAX} ms`])
    stream.close()
  } finally {
    proxy.close()
  }
}, 20_000)

test('a follower announces that it reads cleaned offsets, and the leader sends them', async () => {
  const { follower, leader } = await connect()
  const frame = { partitions: [{ ...leaderFrame().partitions[0]!, cleanedByAllOffset: 4 }] }
  leader.stream.send(frame)
  await until(() => follower.frames.length === 1)
  expect(follower.frames).toEqual([frame])
})
