/** Event time after a repartition. Partition 1 of the input is slow, so partition 0 runs hours ahead of it. */
import { Producer } from '@kavka/client'
import { JoinWindows, StreamsBuilder, TimeWindows } from '@kavka/streams'
import { compile, topologyField } from '@kavka/streams/testing'
import { EventTopics, HOUR, latestValues, NUMBERS } from '../../streams/event-topics.ts'
import type { Event } from '../../streams/event-topics.ts'
import { clientDepsOf } from '../clients/client-deps.ts'
import type { Numbers } from './random-topology.ts'
import type { Define } from './scripted-application.ts'
import { withSimulatedApplication } from './simulated-application.ts'
import type { SimulatedApplication } from './simulated-application.ts'

const HOURS = [0, 1, 2, 3, 4, 5]
const CLOSED_HOURS = { 0: 2, 1: 2, 2: 2, 3: 2, 4: 2 }
const SHORT_IDLE = { partitionIdleTimeout: 1_000 }

interface Script {
  readonly world: SimulatedApplication
  /** One record for each hour, with the hour as its value. */
  readonly events: (key: string, hours: readonly number[]) => Event[]
  readonly hourOf: (time: number) => string
  readonly hourlyCounts: (stream: Numbers) => void
  readonly expectResults: (results: Record<string, number>, withinMs?: number) => Promise<void>
}

function input(...[builder, host]: Parameters<Define>): Numbers {
  const delay = (value: number, key: string) => host.process.sleep(key === 'slow' ? 400 : 0).then(() => value)
  return (builder.stream('in', NUMBERS) as Numbers).mapValuesAsync(delay, { concurrency: 1 })
}

/** Partition 2 stays empty. */
function withBacklog(scenario: (script: Script) => Promise<void>): Promise<void> {
  return withSimulatedApplication(async (world) => {
    const startMs = (Math.floor(world.client.process.wallMs() / HOUR) - 12) * HOUR
    const hourOf = (time: number): string => String(Math.floor((time - startMs) / HOUR))
    const events: Script['events'] = (key, hours) =>
      hours.map((value) => ({ key, value, time: startMs + value * HOUR }))
    await world.topics.create(['in', 'other'], 3)
    await world.topics.create(['out', 'late'], 1)
    await world.topics.write('in', events('fast', HOURS), { partition: 0 })
    await world.topics.write('in', events('slow', HOURS), { partition: 1 })
    await scenario({
      world,
      events,
      hourOf,
      hourlyCounts: (stream) =>
        stream
          .groupBy(() => 'all', NUMBERS)
          .windowedBy(TimeWindows.of(HOUR, { grace: 0 }), { emit: 'close' })
          .count({ store: 'counts' })
          .toStream()
          .selectKey(({ window }) => hourOf(window.start))
          .to('out', NUMBERS),
      expectResults: (results, withinMs) =>
        world.eventually(async () => expect(latestValues(await world.topics.read('out'))).toEqual(results), withinMs),
    })
  })
}

test('windows wait for a slow partition but not for an empty one, and a late record goes to its topic', () =>
  withBacklog(async ({ world, events, hourlyCounts, expectResults }) => {
    world.spawn((...parts) => hourlyCounts(input(...parts)), { ...SHORT_IDLE, lateRecordTopic: 'late' })
    await expectResults(CLOSED_HOURS, 7_000)
    await world.topics.write('in', events('fast', [2, 6]), { partition: 0 })
    await expectResults({ ...CLOSED_HOURS, 5: 2 }, 3_000)
    expect(await world.topics.read('late')).toMatchObject([{ key: 'all', value: 2 }])
  }))

test('a store that is restored in the middle of a backlog has all open windows', () =>
  withBacklog(async ({ world, hourlyCounts, expectResults }) => {
    const define: Define = (...parts) => hourlyCounts(input(...parts))
    const { application } = world.spawn(define)
    await world.until(() => application.counters.processed >= 18)
    await application.close()
    world.spawn(define)
    await expectResults(CLOSED_HOURS)
  }))

test('a left join waits for its repartitioned side', () =>
  withBacklog(async ({ world, events, expectResults }) => {
    await world.topics.write('other', [...events('slow', HOURS), ...events('none', [6, 8])])
    world.spawn((builder, host) => {
      const right = input(builder, host).selectKey((key) => key)
      builder
        .stream('other', NUMBERS)
        .leftJoin(right, (hour, match) => `${hour} ${match}`, JoinWindows.of(1, { grace: 0 }), {
          name: 'j',
          otherValue: NUMBERS.value,
        })
        .map((_, name): [string, number] => [name, 1])
        .to('out', NUMBERS)
    })
    await expectResults({ ...Object.fromEntries(HOURS.map((hour) => [`${hour} ${hour}`, 1])), '6 null': 1 })
  }))

test('a stream waits for the backlog of a repartitioned table', () =>
  withBacklog(async ({ world, events, expectResults }) => {
    await world.topics.write('other', events('all', [6]))
    world.spawn((builder, host) => {
      const counts = input(builder, host)
        .groupBy(() => 'all', NUMBERS)
        .count({ store: 'counts' })
      builder
        .stream('other', NUMBERS)
        .join(counts, (_, count) => count)
        .to('out', NUMBERS)
    })
    await expectResults({ all: 12 })
  }))

test('a windowed table keeps its windows for a join with a slower one', () =>
  withBacklog(async ({ world, events, hourOf, expectResults }) => {
    await world.topics.write('other', events('slow', HOURS))
    world.spawn((builder, host) => {
      const count = (stream: Numbers, store: string) =>
        stream
          .groupByKey(NUMBERS)
          .windowedBy(TimeWindows.of(HOUR, { grace: 0 }))
          .count({ store })
      count(builder.stream('other', NUMBERS) as Numbers, 'left')
        .join(
          count(
            input(builder, host).selectKey((key) => key),
            'right',
          ),
          (left, right) => left + right,
        )
        .toStream()
        .selectKey(({ window }) => hourOf(window.start))
        .to('out', NUMBERS)
    })
    await expectResults({ ...CLOSED_HOURS, 5: 2 })
  }))

test('a stream-time timer fires after the older records of all partitions', () =>
  withBacklog(async ({ world, hourOf }) => {
    world.spawn((...parts) =>
      input(...parts)
        .selectKey(() => 'all')
        .repartition({ name: 'all', ...NUMBERS })
        .process<string, number>((context) => {
          const times: number[] = []
          context.schedule(HOUR, 'stream-time', (now) =>
            context.forward(hourOf(now), times.filter((time) => time < now).length),
          )
          return ({ timestamp }) => void times.push(timestamp)
        })
        .to('out', NUMBERS),
    )
    await world.eventually(async () => expect(latestValues(await world.topics.read('out'))).toMatchObject({ 5: 10 }))
  }))

test('a record from a wall-clock timer closes windows while there is no input', () =>
  withBacklog(async ({ world, hourlyCounts, expectResults }) => {
    world.spawn((...parts) =>
      hourlyCounts(
        input(...parts).process<string, number>((context) => {
          context.schedule(4_000, 'wall-clock', () => context.forward('tick', 0))
          return ({ key, value }) => context.forward(key, value)
        }),
      ),
    )
    await expectResults({ ...CLOSED_HOURS, 5: 2 })
  }))

test('with a Java member in the group, the newest record closes windows', () =>
  withBacklog(async ({ world, hourlyCounts, expectResults }) => {
    const { client } = world.producer
    const { application } = world.spawn((...parts) => hourlyCounts(input(...parts)), {
      partitionIdleTimeout: 24 * HOUR,
    })
    await world.until(() => application.counters.processed === 24)
    const builder = new StreamsBuilder()
    hourlyCounts(input(builder, world.client))
    const topology = topologyField(compile(builder.build(), 'app'), -1)
    await expectResults({})
    await client.toCoordinator({ type: 'group', key: 'app' }, 'StreamsGroupHeartbeat', {
      groupId: 'app',
      memberId: 'java',
      memberEpoch: 0,
      processId: 'jvm',
      rebalanceTimeoutMs: 1_000,
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
      topology,
    })
    await expectResults(CLOSED_HOURS, 7_000)
    expect(world.log).toContain('Watermarks are disabled')
  }))

test('a wall-clock timer after a repartition closes windows only after the upstream backlog', () =>
  withBacklog(async ({ world, hourlyCounts, expectResults }) => {
    world.spawn((...parts) =>
      hourlyCounts(
        input(...parts)
          .repartition({ name: 'keyed', ...NUMBERS })
          .process<string, number>((context) => {
            context.schedule(500, 'wall-clock', () => context.forward('tick', 0))
            return ({ key, value }) => context.forward(key, value)
          }),
      ),
    )
    await expectResults({ ...CLOSED_HOURS, 5: 2 }, 15_000)
  }))

test('a partition with an open transaction is not idle', () =>
  withBacklog(async ({ world, events, hourlyCounts, expectResults }) => {
    const properties = { 'bootstrap.servers': world.cluster.bootstrapServers, 'transactional.id': 'import' }
    const producer = new Producer(properties, clientDepsOf(world.client))
    const write = (hours: number[]) => new EventTopics(producer).write('in', events('slow', hours), { partition: 2 })
    await producer.initTransactions()
    producer.beginTransaction()
    await write([0])
    world.spawn((...parts) => hourlyCounts(input(...parts)), SHORT_IDLE)
    await world.sleep(6_000)
    await write([1, 2, 3, 4])
    await producer.commitTransaction()
    await expectResults({ 0: 3, 1: 3, 2: 3, 3: 3, 4: 3 }, 10_000)
  }))

test('the idle partitions of a topic that is being written do not follow a newer topic', () =>
  withBacklog(async ({ world, events, hourlyCounts, expectResults }) => {
    world.spawn(
      (builder) => hourlyCounts(builder.stream('in', NUMBERS).merge(builder.stream('other', NUMBERS)) as Numbers),
      SHORT_IDLE,
    )
    for (const hour of HOURS) {
      for (let count = 0; count < 8; count++) {
        await world.topics.write('other', events('delayed', [hour]), { partition: hour % 3 })
        await world.sleep(250)
      }
    }
    await expectResults({ 0: 10, 1: 10, 2: 10, 3: 10, 4: 10 }, 5_000)
  }))
