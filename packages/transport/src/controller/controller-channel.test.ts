import { connect } from 'node:http2'
import type { IncomingHttpHeaders } from 'node:http2'
import { status } from '@grpc/grpc-js'
import type { ServiceError } from '@grpc/grpc-js'
import { VoterDirectory } from '@kavka/controller'
import type { ControllerReply, ControllerRequest, ControllerService } from '@kavka/controller'
import { silentLogger, systemScheduler } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { LeaderEpoch, NodeId } from '@kavka/protocol'
import { ApiKey, apis } from '@kavka/protocol'
import { freePorts } from '@kavka/testkit'
import { headersFor } from '../call-headers.ts'
import { encodeControllerRequest as encodeWireRequest } from '../gen/controller.ts'
import { SILENCE_MS_MAX } from '../connection-watch.ts'
import { dial, plaintext } from '../grpc-client.ts'
import type { NodeAddress } from '../node-address.ts'
import { GrpcEndpoint } from '../grpc-endpoint.ts'
import type { AllowedServices } from '../grpc-endpoint.ts'
import { encodeProto } from '../proto-runtime.ts'
import { passThrough } from '../service-provider.ts'
import { listenOnLoopback } from '../testing/loopback-listener.ts'
import { CuttingProxy } from '../testing/cutting-proxy.ts'
import { StandingTime } from '../testing/standing-time.ts'
import { quiet, until } from '../testing/until.ts'
import { CONTROLLER_REQUESTS_MAX, ControllerChannelClient } from './controller-channel-client.ts'
import { REQUEST_PATH } from './controller-calls.ts'
import { ControllerServiceAdapter } from './controller-service-adapter.ts'

const ownId = 2 as NodeId
const controllerId = 1 as NodeId
const otherId = 3 as NodeId
const EPOCH = 7 as LeaderEpoch

class FakeController implements ControllerService {
  readonly requests: ControllerRequest[] = []
  readonly sessions: string[] = []
  reply: (request: ControllerRequest) => Promise<ControllerReply> = () => new Promise(() => {})

  handle(request: ControllerRequest): Promise<ControllerReply> {
    this.requests.push(request)
    return this.reply(request)
  }

  sessionOpened(brokerId: NodeId, brokerEpoch: number): void {
    this.sessions.push(`opened ${brokerId} ${brokerEpoch}`)
  }

  sessionLost(brokerId: NodeId, brokerEpoch: number): void {
    this.sessions.push(`lost ${brokerId} ${brokerEpoch}`)
  }
}

const running: { close(): void | Promise<void> }[] = []
afterEach(async () => {
  for (const each of running.splice(0)) await each.close()
})

async function startController(
  clusterId = 'cluster',
  allowed: AllowedServices = 'controller',
  nodeId = controllerId,
  proven: NodeId | null = null,
): Promise<{ service: FakeController; port: number; stop(): Promise<void> }> {
  const service = new FakeController()
  const adapter = new ControllerServiceAdapter({ clusterId, nodeId }, { service, logger: silentLogger })
  const listener = await listenOnLoopback(
    { allowed, proven },
    new GrpcEndpoint({ providers: [adapter] }, { scheduler: systemScheduler }),
  )
  running.push(listener)
  return { service, port: listener.port, stop: () => listener.close() }
}

function makeChannel(
  ports: readonly (readonly [NodeId, number])[],
  localService: ControllerService | null = null,
  scheduler: Scheduler = systemScheduler,
): ControllerChannelClient {
  const voters = new VoterDirectory(
    new Map<NodeId, NodeAddress>([
      [ownId, { host: '127.0.0.1', port: 0 }],
      ...ports.map(([id, port]) => [id, { host: '127.0.0.1', port }] as const),
    ]),
  )
  const channel = new ControllerChannelClient(
    { clusterId: 'cluster', nodeId: ownId, voters },
    { scheduler, logger: silentLogger, credentialsOf: plaintext, localService },
  )
  running.push(channel)
  return channel
}

const heartbeat: ControllerRequest = {
  apiKey: ApiKey.BrokerHeartbeat,
  apiVersion: 1,
  body: {
    ...(apis.get(ApiKey.BrokerHeartbeat)!.requestCodec.defaults() as object),
    brokerId: 2,
    brokerEpoch: 2 ** 40,
    currentMetadataOffset: 17,
    wantFence: false,
    wantShutDown: true,
  },
  principal: 'User:břízka',
  clientId: 'client',
  clientHost: '/10.0.0.1',
  listener: 'INTERNAL',
}

const heartbeatResponse = {
  ...(apis.get(ApiKey.BrokerHeartbeat)!.responseCodec.defaults() as object),
  throttleTimeMs: 3,
  errorCode: 0,
  isCaughtUp: true,
  isFenced: false,
  shouldShutDown: true,
}

test('a request and its response are transmitted unchanged', async () => {
  const { service, port } = await startController()
  service.reply = () => Promise.resolve({ kind: 'answered', body: heartbeatResponse })
  const channel = makeChannel([[controllerId, port]])
  channel.setLeader(controllerId, EPOCH)
  expect(await channel.request(heartbeat, 1_000)).toEqual({ kind: 'answered', body: heartbeatResponse })
  expect(service.requests).toEqual([{ ...heartbeat, leaderEpoch: EPOCH }])
})

test.each([null, otherId])('an inactive controller names %s as the leader', async (leaderId) => {
  const { service, port } = await startController()
  service.reply = () => Promise.resolve({ kind: 'not-controller', leaderId })
  const channel = makeChannel([[controllerId, port]])
  channel.setLeader(controllerId, EPOCH)
  expect(await channel.request(heartbeat, 1_000)).toEqual({ kind: 'not-controller', leaderId })
})

test('without a leader, a request returns not-controller', async () => {
  expect(await makeChannel([]).request(heartbeat, 1_000)).toEqual({ kind: 'not-controller', leaderId: null })
})

test('a timeout, a refused connection and a wrong listener are unreachable; another cluster is not-controller; only the timeout waits', async () => {
  // Shorter than the timeout of a silent connection.
  const TIMEOUT_MS = 1_000
  const time = new StandingTime()
  async function ask(port: number) {
    const channel = makeChannel([[controllerId, port]], null, time.scheduler)
    channel.setLeader(controllerId, EPOCH)
    const asked: { reply: ControllerReply | null } = { reply: null }
    void channel.request(heartbeat, TIMEOUT_MS).then((reply) => (asked.reply = reply))
    return { asked }
  }
  const silent = await startController()
  const foreign = await startController('other')
  const wrong = await startController('cluster', 'replication')
  const gone = await startController()
  await gone.stop()
  for (const { port } of [foreign, wrong, gone]) {
    const { asked } = await ask(port)
    await time.until(() => asked.reply !== null)
    expect(asked.reply).toMatchObject({ kind: port === foreign.port ? 'not-controller' : 'unreachable' })
  }
  const { asked } = await ask(silent.port)
  await time.until(() => silent.service.requests.length === 1)
  await time.pass(TIMEOUT_MS - 1)
  expect(asked.reply).toBeNull()
  await time.pass(1)
  await time.until(() => asked.reply !== null)
  expect(asked.reply).toEqual({ kind: 'unreachable' })
  expect(foreign.service.requests).toEqual([])
  expect(wrong.service.requests).toEqual([])
})

test('a response that cannot be encoded fails the call but does not crash the controller', async () => {
  const { service, port } = await startController()
  service.reply = () =>
    Promise.resolve({ kind: 'answered', body: { errorCode: 0, topics: [], nodes: [{ nodeId: 1, listeners: [] }] } })
  const channel = makeChannel([[controllerId, port]])
  channel.setLeader(controllerId, EPOCH)
  const describeQuorum = { ...heartbeat, apiKey: ApiKey.DescribeQuorum, apiVersion: 0, body: { topics: [] } }
  expect(await channel.request(describeQuorum, 1_000)).toEqual({ kind: 'unreachable' })
  service.reply = () => Promise.resolve({ kind: 'answered', body: heartbeatResponse })
  expect((await channel.request(heartbeat, 1_000)).kind).toBe('answered')
})

test('a request after a failure reconnects immediately', async () => {
  const [port] = (await freePorts(1)) as [number]
  const channel = makeChannel([[controllerId, port]])
  channel.setLeader(controllerId, EPOCH)
  expect(await channel.request(heartbeat, 1_000)).toEqual({ kind: 'unreachable' })
  const service = new FakeController()
  service.reply = () => Promise.resolve({ kind: 'answered', body: heartbeatResponse })
  const adapter = new ControllerServiceAdapter(
    { clusterId: 'cluster', nodeId: controllerId },
    { service, logger: silentLogger },
  )
  running.push(
    await listenOnLoopback(
      { allowed: 'controller', port },
      new GrpcEndpoint({ providers: [adapter] }, { scheduler: systemScheduler }),
    ),
  )
  expect((await channel.request(heartbeat, 1_000)).kind).toBe('answered')
})

test("a different node at the controller's address rejects requests and sessions", async () => {
  const { service, port } = await startController('cluster', 'controller', 7 as NodeId)
  const channel = makeChannel([[controllerId, port]])
  channel.setLeader(controllerId, EPOCH)
  expect(await channel.request(heartbeat, 1_000)).toEqual({ kind: 'not-controller', leaderId: null })
  await new Promise<void>((resolve) => {
    channel.openSession({ brokerId: ownId, brokerEpoch: 1 }, resolve)
  })
  expect([service.requests, service.sessions]).toEqual([[], []])
})

test.each([
  [ownId, 1],
  [otherId, 0],
])('a broker must claim the node ID that it authenticated with (%i)', async (proven, requestCount) => {
  const { service, port } = await startController('cluster', 'controller', controllerId, proven)
  service.reply = () => Promise.resolve({ kind: 'answered', body: heartbeatResponse })
  const channel = makeChannel([[controllerId, port]])
  channel.setLeader(controllerId, EPOCH)
  await channel.request(heartbeat, 5_000)
  expect(service.requests).toHaveLength(requestCount)
})

test('the controller of this process is called directly', async () => {
  const local = new FakeController()
  local.reply = () => Promise.resolve({ kind: 'answered', body: heartbeatResponse })
  const channel = makeChannel([], local)
  channel.setLeader(ownId, EPOCH)
  expect(await channel.request(heartbeat, 1_000)).toEqual({ kind: 'answered', body: heartbeatResponse })
  expect(local.requests[0]).toBe(heartbeat)
  local.reply = () => new Promise(() => {})
  expect(await channel.request(heartbeat, 20)).toEqual({ kind: 'unreachable' })
})

test("a flood of client requests does not block the broker's heartbeats", async () => {
  const { service, port } = await startController()
  service.reply = ({ principal }) =>
    principal === 'Node:2' ? Promise.resolve({ kind: 'answered', body: heartbeatResponse }) : new Promise(() => {})
  const channel = makeChannel([[controllerId, port]])
  channel.setLeader(controllerId, EPOCH)
  const crowd = Array.from({ length: CONTROLLER_REQUESTS_MAX }, () => channel.request(heartbeat, 30_000))
  expect(await channel.request(heartbeat, 30_000)).toEqual({ kind: 'unreachable' })
  expect(await channel.request({ ...heartbeat, principal: 'Node:2' }, 30_000)).toMatchObject({ kind: 'answered' })
  channel.close()
  expect(new Set((await Promise.all(crowd)).map(({ kind }) => kind))).toEqual(new Set(['unreachable']))
})

test('closing the channel completes all pending local and remote requests', async () => {
  const { service, port } = await startController()
  const time = new StandingTime()
  const local = new FakeController()
  const channel = makeChannel([[controllerId, port]], local, time.scheduler)
  channel.setLeader(controllerId, EPOCH)
  const replies = [channel.request(heartbeat, 30_000)]
  await time.until(() => service.requests.length === 1)
  channel.setLeader(ownId, EPOCH)
  replies.push(channel.request(heartbeat, 30_000))
  channel.close()
  const ended = Promise.all(replies)
  let isOver = false
  void ended.then(() => (isOver = true))
  await time.until(() => isOver)
  expect(await ended).toEqual([{ kind: 'unreachable' }, { kind: 'unreachable' }])
})

test('malformed requests and unknown APIs are rejected', async () => {
  const { service, port } = await startController()
  const { client, close } = dial(
    { host: '127.0.0.1', port },
    { scheduler: systemScheduler, credentialsOf: plaintext },
    () => {},
  )
  const headers = headersFor({ clusterId: 'cluster', nodeId: ownId })
  const wrongApi = encodeProto(encodeWireRequest, {
    apiKey: 9_999,
    apiVersion: 0,
    payload: Buffer.alloc(0),
    principal: '',
    clientId: '',
    clientHost: '',
    listener: '',
    topicIds: [],
    leaderEpoch: null,
    canonicalPrincipal: '',
  })
  for (const bytes of [Buffer.from('garbage'), wrongApi]) {
    const error = await new Promise<ServiceError | null>((resolve) => {
      client.makeUnaryRequest<Buffer, Buffer>(REQUEST_PATH, passThrough, passThrough, bytes, headers, resolve)
    })
    expect(error?.code).toBe(status.INVALID_ARGUMENT)
  }
  close()
  expect(service.requests).toEqual([])
})

test('an oversized message is rejected by its length prefix, before its body arrives', async () => {
  const { service, port } = await startController()
  const connection = connect(`http://127.0.0.1:${port}`)
  const identity = headersFor({ clusterId: 'cluster', nodeId: ownId }).toHttp2Headers()
  const call = connection.request({
    ':method': 'POST',
    ':path': REQUEST_PATH,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...identity,
  })
  const code = new Promise((resolve) => {
    const look = (fields: IncomingHttpHeaders): void => {
      if (fields['grpc-status'] !== undefined) resolve(Number(fields['grpc-status']))
    }
    call
      .on('response', look)
      .on('trailers', look)
      .on('error', () => {})
      .resume()
  })
  call.write(Buffer.from([0, 0x7f, 0xff, 0xff, 0xff]))
  expect(await code).toBe(status.RESOURCE_EXHAUSTED)
  connection.destroy()
  expect(service.requests).toEqual([])
})

describe('a session', () => {
  test('exists at the controller from opening to closing', async () => {
    const { service, port } = await startController()
    const channel = makeChannel([[controllerId, port]])
    channel.setLeader(controllerId, EPOCH)
    let closed = 0
    const session = channel.openSession({ brokerId: ownId, brokerEpoch: 42 }, () => closed++)
    await until(() => service.sessions.length === 1)
    session.close()
    await until(() => service.sessions.length === 2)
    expect(service.sessions).toEqual(['opened 2 42', 'lost 2 42'])
    await quiet(30)
    expect(closed).toBe(0)
  })

  test('reports closing when the controller stops, is unreachable or is unknown', async () => {
    const { service, port, stop } = await startController()
    const time = new StandingTime()
    const channel = makeChannel([[controllerId, port]], null, time.scheduler)
    let closed = 0
    channel.openSession({ brokerId: ownId, brokerEpoch: 1 }, () => closed++)
    await time.until(() => closed === 1)
    channel.setLeader(controllerId, EPOCH)
    channel.openSession({ brokerId: ownId, brokerEpoch: 1 }, () => closed++)
    await time.until(() => service.sessions.length === 1)
    await stop()
    await time.until(() => closed === 2)
    channel.openSession({ brokerId: ownId, brokerEpoch: 1 }, () => closed++)
    await time.until(() => closed === 3)
  })

  test('is closed when a new leader is elected, but not during the election', async () => {
    const old = await startController()
    const next = await startController()
    const channel = makeChannel([
      [controllerId, old.port],
      [otherId, next.port],
    ])
    channel.setLeader(controllerId, EPOCH)
    let closed = 0
    channel.openSession({ brokerId: ownId, brokerEpoch: 5 }, () => closed++)
    await until(() => old.service.sessions.length === 1)
    channel.setLeader(null, EPOCH)
    await quiet(30)
    expect(closed).toBe(0)
    channel.setLeader(otherId, EPOCH)
    expect(closed).toBe(1)
    await until(() => old.service.sessions.length === 2)
  })

  test('behaves the same with a controller in this process', () => {
    const local = new FakeController()
    const channel = makeChannel([], local)
    channel.setLeader(ownId, EPOCH)
    let closed = 0
    channel.openSession({ brokerId: ownId, brokerEpoch: 5 }, () => closed++).close()
    channel.openSession({ brokerId: ownId, brokerEpoch: 6 }, () => closed++)
    channel.setLeader(otherId, EPOCH)
    expect(local.sessions).toEqual(['opened 2 5', 'lost 2 5', 'opened 2 6', 'lost 2 6'])
    expect(closed).toBe(1)
  })
})

describe('a silently dropped connection', () => {
  test('fails its requests and session promptly, and later requests reconnect', async () => {
    const { service, port } = await startController()
    const proxy = await CuttingProxy.to(port)
    running.push(proxy)
    const channel = makeChannel([[controllerId, proxy.port]])
    channel.setLeader(controllerId, EPOCH)
    let closed = 0
    channel.openSession({ brokerId: ownId, brokerEpoch: 42 }, () => closed++)
    const unanswered = channel.request(heartbeat, 60_000)
    await until(() => service.requests.length === 1 && service.sessions.length === 1)
    proxy.cut()
    expect(await until(() => closed === 1)).toBeLessThan(SILENCE_MS_MAX + 1_000)
    expect(await unanswered).toEqual({ kind: 'unreachable' })
    service.reply = () => Promise.resolve({ kind: 'answered', body: heartbeatResponse })
    expect(await channel.request(heartbeat, 1_000)).toEqual({ kind: 'answered', body: heartbeatResponse })
  }, 20_000)

  test('has no effect when its delayed requests arrive later', async () => {
    const { service, port } = await startController()
    service.reply = () => Promise.resolve({ kind: 'answered', body: heartbeatResponse })
    const proxy = await CuttingProxy.to(port)
    running.push(proxy)
    const channel = makeChannel([[controllerId, proxy.port]])
    channel.setLeader(controllerId, EPOCH)
    await channel.request(heartbeat, 1_000)
    proxy.cut()
    expect(await channel.request({ ...heartbeat, clientId: 'held up' }, 60_000)).toEqual({ kind: 'unreachable' })
    await channel.request({ ...heartbeat, clientId: 'asked again' }, 1_000)
    proxy.plugIn()
    await quiet(200)
    expect(service.requests.map(({ clientId }) => clientId)).toEqual(['client', 'asked again'])
  }, 20_000)

  test('has its session ended when the broker opens a new one', async () => {
    const { service, port } = await startController()
    const proxy = await CuttingProxy.to(port)
    running.push(proxy)
    const session = { brokerId: ownId, brokerEpoch: 42 }
    const channel = makeChannel([[controllerId, proxy.port]])
    channel.setLeader(controllerId, EPOCH)
    channel.openSession(session, () => {})
    await until(() => service.sessions.length === 1)
    proxy.cut()
    channel.openSession(session, () => {})
    await until(() => service.sessions.length === 3)
    expect(service.sessions).toEqual(['opened 2 42', 'opened 2 42', 'lost 2 42'])
  })
})
