import { silentLogger } from '@kavka/kernel'
import type { ControllerChannel, ControllerReply, ControllerRequest } from '@kavka/controller'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { BrokerHeartbeatRequest, NodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { BrokerLifecycle } from './broker-lifecycle.ts'

type Script = (request: ControllerRequest) => ControllerReply

class FakeController implements ControllerChannel {
  readonly asked: ControllerRequest[] = []
  script: Script
  sessions: { closed: boolean; onClosed: () => void }[] = []

  constructor(script: Script) {
    this.script = script
  }

  request(request: ControllerRequest): Promise<ControllerReply> {
    this.asked.push(request)
    return Promise.resolve(this.script(request))
  }

  openSession(_session: object, onClosed: () => void): { close(): void } {
    const session = { closed: false, onClosed }
    this.sessions.push(session)
    return { close: () => void (session.closed = true) }
  }

  heartbeats(): Partial<BrokerHeartbeatRequest>[] {
    return this.asked
      .filter(({ apiKey }) => apiKey === ApiKey.BrokerHeartbeat)
      .map(({ body }) => body as BrokerHeartbeatRequest)
  }

  registrations(): number {
    return this.asked.filter(({ apiKey }) => apiKey === ApiKey.BrokerRegistration).length
  }
}

function answered(body: object): ControllerReply {
  return { kind: 'answered', body }
}

function setUp(script: Script, replicaLagMsMax = 30_000) {
  const scheduler = new VirtualScheduler()
  const channel = new FakeController(script)
  const world: { offset: number; currentAsOfMs?: number; backlog?: number } = { offset: 0 }
  const currency = {
    get asOfMs() {
      return world.currentAsOfMs ?? scheduler.monotonicMs()
    },
    note: () => {},
  }
  const lifecycle = new BrokerLifecycle(
    {
      nodeId: 1 as NodeId,
      heartbeatIntervalMs: 2000,
      sessionTimeoutMs: 9000,
      replicaLagMsMax,
      requestTimeoutMs: 4000,
      registrationTimeoutMs: 60_000,
      addressChangeDelayMs: 35_000,
      controlledShutdownMsMax: 30_000,
      registration: () => ({ brokerId: 1 }),
    },
    {
      channel,
      scheduler,
      logger: silentLogger,
      metadataOffset: () => world.offset,
      currency,
      voterLease: { holds: () => true, allowsEarlyFencing: false },
      peers: () => null,
      offlineLogDirs: () => [],
      fullLogDirs: () => [],
      readyHandovers: () => [],
      handoverBacklog: () => world.backlog ?? -1,
      isNearlyFull: () => false,
      cordonedLogDirs: () => [],
      registered: () => {},
    },
  )
  return { scheduler, channel, world, lifecycle }
}

const unfencesWhenCaughtUp: Script = ({ apiKey, body }) => {
  if (apiKey === ApiKey.BrokerRegistration) return answered({ brokerEpoch: 7 })
  const { currentMetadataOffset } = body as BrokerHeartbeatRequest
  return answered({ isCaughtUp: currentMetadataOffset >= 7, isFenced: currentMetadataOffset < 7 })
}

async function turns(count = 20): Promise<void> {
  for (let turn = 0; turn < count; turn++) await Promise.resolve()
}

test('registers, sends a heartbeat immediately and starts serving once unfenced', async () => {
  const { channel, world, lifecycle } = setUp(unfencesWhenCaughtUp)
  const started = lifecycle.start()
  await turns()
  expect(channel.heartbeats()).toHaveLength(1)
  expect([lifecycle.state, lifecycle.isFenced, lifecycle.brokerEpoch]).toEqual(['starting', true, 7])
  expect(channel.sessions).toHaveLength(1)
  world.offset = 7
  lifecycle.metadataAdvanced('routine')
  await expect(started).resolves.toEqual({ ok: true, value: undefined })
  expect([lifecycle.state, lifecycle.isFenced]).toEqual(['running', false])
})

test('a cluster ID mismatch is fatal', async () => {
  const { lifecycle } = setUp(() => answered({ errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID }))
  await expect(lifecycle.start()).resolves.toMatchObject({ ok: false })
})

test('a stale epoch leads to a new registration', async () => {
  let epoch = 7
  let stale = false
  const { scheduler, channel, world, lifecycle } = setUp(({ apiKey }) => {
    if (apiKey === ApiKey.BrokerRegistration) return answered({ brokerEpoch: epoch })
    return answered(stale ? { errorCode: ErrorCode.STALE_BROKER_EPOCH } : { isFenced: false })
  })
  world.offset = 7
  await lifecycle.start()
  epoch = 9
  stale = true
  await scheduler.advance(2000)
  stale = false
  await scheduler.advance(20)
  await turns()
  expect(channel.registrations()).toBe(2)
  expect(lifecycle.brokerEpoch).toBe(9)
})

test('a broker whose ID is held by another process retries at a steady rate despite metadata updates', async () => {
  let isDisplaced = false
  const { scheduler, channel, world, lifecycle } = setUp(({ apiKey }) => {
    if (apiKey === ApiKey.BrokerRegistration)
      return answered(isDisplaced ? { errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION } : { brokerEpoch: 7 })
    return answered(isDisplaced ? { errorCode: ErrorCode.STALE_BROKER_EPOCH } : { isFenced: false })
  })
  world.offset = 7
  await lifecycle.start()
  isDisplaced = true
  await scheduler.advance(2_000)
  const before = channel.registrations()
  for (let step = 0; step < 100; step++) {
    lifecycle.metadataAdvanced('routine')
    await scheduler.advance(100)
  }
  expect(channel.registrations() - before).toBeLessThanOrEqual(100)
  isDisplaced = false
  await scheduler.advance(200)
  expect([lifecycle.isFenced, lifecycle.brokerEpoch]).toEqual([false, 7])
})

test('a broken session is reopened and a heartbeat is sent immediately', async () => {
  const { scheduler, channel, world, lifecycle } = setUp(unfencesWhenCaughtUp)
  world.offset = 7
  await lifecycle.start()
  const before = channel.heartbeats().length
  channel.sessions[0]!.onClosed()
  await scheduler.advance(20)
  await turns()
  expect(channel.sessions).toHaveLength(2)
  expect(channel.heartbeats().length).toBe(before + 1)
})

test('controlled shutdown sends heartbeats until the controller allows it', async () => {
  let allowed = false
  const { scheduler, channel, world, lifecycle } = setUp((request) => {
    if (request.apiKey === ApiKey.BrokerRegistration) return answered({ brokerEpoch: 7 })
    return answered({ isFenced: false, shouldShutDown: allowed })
  })
  world.offset = 7
  await lifecycle.start()
  let done = false
  void lifecycle.controlledShutdown().then(() => void (done = true))
  await turns()
  expect(channel.heartbeats().at(-1)).toMatchObject({ wantShutDown: true })
  expect([done, lifecycle.state]).toEqual([false, 'pending-controlled-shutdown'])
  allowed = true
  await scheduler.advance(25)
  await turns()
  expect(done).toBe(true)
})

test('controlled shutdown times out only when its handovers make no progress', async () => {
  const { scheduler, world, lifecycle } = setUp(unfencesWhenCaughtUp)
  world.offset = 7
  await lifecycle.start()
  const shutdown = lifecycle.controlledShutdown().then(() => scheduler.monotonicMs())
  for (let second = 0; second < 80; second++) {
    world.backlog = Math.max(1, 41 - second)
    await scheduler.advance(1_000)
    await turns()
  }
  expect(Math.floor((await shutdown) / 1_000)).toBe(70)
})

test('controlled shutdown gives up when the controller is unreachable', async () => {
  const { scheduler, channel, world, lifecycle } = setUp(unfencesWhenCaughtUp)
  world.offset = 7
  await lifecycle.start()
  channel.script = () => ({ kind: 'unreachable' })
  const shutdown = lifecycle.controlledShutdown().then(() => scheduler.monotonicMs())
  for (let step = 0; step < 40; step++) {
    await scheduler.advance(100)
    await turns()
  }
  expect(await shutdown).toBeLessThan(3_000)
})

test("another broker's shutdown is acknowledged immediately, other changes at the next heartbeat", async () => {
  const { channel, world, lifecycle } = setUp(unfencesWhenCaughtUp)
  world.offset = 7
  await lifecycle.start()
  const before = channel.heartbeats().length
  world.offset = 8
  lifecycle.metadataAdvanced('routine')
  expect(channel.heartbeats().length).toBe(before)
  lifecycle.metadataAdvanced('broker-leaving')
  expect(channel.heartbeats().slice(before)).toMatchObject([{ currentMetadataOffset: 8 }])
})

test("another broker's shutdown is acknowledged right after a heartbeat that is in flight", async () => {
  const { scheduler, channel, world, lifecycle } = setUp(unfencesWhenCaughtUp)
  world.offset = 7
  await lifecycle.start()
  const before = channel.heartbeats().length
  const { request } = channel
  jest.spyOn(channel, 'request').mockImplementation(async (asked) => {
    await new Promise<void>((resolve) => void scheduler.after(5, resolve))
    return request.call(channel, asked)
  })
  await scheduler.advance(2_001)
  world.offset = 8
  lifecycle.metadataAdvanced('broker-leaving')
  await scheduler.advance(20)
  expect(
    channel
      .heartbeats()
      .slice(before)
      .map(({ currentMetadataOffset }) => currentMetadataOffset),
  ).toEqual([7, 8])
})

test('the lease lasts half a session from sending the heartbeat, and a fenced broker has none', async () => {
  const { scheduler, channel, world, lifecycle } = setUp(unfencesWhenCaughtUp)
  expect(lifecycle.isCurrentBroker).toBe(false)
  const started = lifecycle.start()
  await turns()
  expect(lifecycle.isCurrentBroker).toBe(false)
  world.offset = 7
  lifecycle.metadataAdvanced('routine')
  await started
  expect(lifecycle.isCurrentBroker).toBe(true)
  channel.script = () => ({ kind: 'unreachable' })
  await scheduler.advance(4_499)
  expect(lifecycle.isCurrentBroker).toBe(true)
  await scheduler.advance(1)
  expect(lifecycle.isCurrentBroker).toBe(false)
  channel.script = unfencesWhenCaughtUp
  await scheduler.advance(100)
  await turns()
  expect(lifecycle.isCurrentBroker).toBe(true)
  channel.script = () => answered({ isFenced: true })
  await scheduler.advance(2_000)
  await turns()
  expect(lifecycle.isCurrentBroker).toBe(false)
})

test('the lease is lost when the host is suspended, until the next heartbeat', async () => {
  const { scheduler, world, lifecycle } = setUp(unfencesWhenCaughtUp)
  world.offset = 7
  await lifecycle.start()
  expect(lifecycle.isCurrentBroker).toBe(true)
  const wallMs = scheduler.wallMs.bind(scheduler)
  jest.spyOn(scheduler, 'wallMs').mockImplementation(() => wallMs() + 3_600_000)
  expect(lifecycle.isCurrentBroker).toBe(false)
  await scheduler.advance(2_000)
  await turns()
  expect(lifecycle.isCurrentBroker).toBe(true)
})

test('the lease ends when controlled shutdown begins', async () => {
  const { world, lifecycle } = setUp(unfencesWhenCaughtUp)
  const started = lifecycle.start()
  await turns()
  world.offset = 7
  lifecycle.metadataAdvanced('routine')
  await started
  expect(lifecycle.isCurrentBroker).toBe(true)
  void lifecycle.controlledShutdown()
  expect(lifecycle.isCurrentBroker).toBe(false)
  lifecycle.stop()
})

test('the lease is limited to half of replica.lag.time.max.ms', async () => {
  const { scheduler, channel, world, lifecycle } = setUp(unfencesWhenCaughtUp, 1_500)
  world.offset = 7
  await lifecycle.start()
  channel.script = () => ({ kind: 'unreachable' })
  await scheduler.advance(749)
  expect(lifecycle.isCurrentBroker).toBe(true)
  await scheduler.advance(1)
  expect(lifecycle.isCurrentBroker).toBe(false)
})

test('the lease expires when the metadata is stale', async () => {
  const { scheduler, world, lifecycle } = setUp(unfencesWhenCaughtUp, 3_000)
  world.offset = 7
  await lifecycle.start()
  world.currentAsOfMs = scheduler.monotonicMs()
  await scheduler.advance(1_499)
  expect(lifecycle.isCurrentBroker).toBe(true)
  await scheduler.advance(1)
  expect(lifecycle.isCurrentBroker).toBe(false)
})
