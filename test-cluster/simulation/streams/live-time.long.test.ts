/** Event time while the input is being written: pausing producers, wrong clocks and joins with tables. */
import { commitOffsets, fetchCommitted, leaderSource, readRecords } from '@kavka/client'
import { JoinWindows, SessionWindows, TimeWindows } from '@kavka/streams'
import type { StreamsBuilder } from '@kavka/streams'
import { MemoryDisk } from '@kavka/streams/testing'
import { HOUR, latestValues, MINUTE, NUMBERS } from '../../streams/event-topics.ts'
import type { Numbers } from './random-topology.ts'
import type { Define } from './scripted-application.ts'
import { withSimulatedApplication } from './simulated-application.ts'
import type { SimulatedApplication } from './simulated-application.ts'

const SECOND = 1_000
const GUESSING = { partitionIdleTimeout: 500, lateRecordTopic: 'late' }

interface Script {
  readonly world: SimulatedApplication
  /** A whole second shortly before the start. */
  readonly startMs: number
  /** The value is also the key of the record's result. */
  readonly put: (partition: number, value: number, time: number, topic?: string) => Promise<void>
  readonly now: () => number
  readonly expectResults: (results: Record<string, number>, withinMs?: number) => Promise<void>
  readonly expectLate: (values: readonly number[]) => Promise<void>
}

function withLiveInput(scenario: (script: Script) => Promise<void>): Promise<void> {
  return withSimulatedApplication(async (world) => {
    const { topics } = world
    const now = (): number => Math.floor(world.client.process.wallMs())
    await topics.create(['a', 'b'], 2)
    await topics.create(['out', 'late'], 1)
    await scenario({
      world,
      startMs: Math.floor(now() / SECOND) * SECOND,
      now,
      put: (partition, value, time, topic = 'a') => topics.write(topic, [{ key: 'k', value, time }], { partition }),
      expectResults: (results, withinMs = 10_000) =>
        world.eventually(async () => expect(latestValues(await topics.read('out'))).toEqual(results), withinMs),
      expectLate: (values) =>
        world.eventually(
          async () => expect((await topics.read('late')).map(({ value }) => value)).toEqual(values),
          5_000,
        ),
    })
  })
}

const source = (builder: StreamsBuilder, topic = 'a'): Numbers => builder.stream(topic, NUMBERS) as Numbers
const rekeyed = (builder: StreamsBuilder, topic = 'a'): Numbers =>
  source(builder, topic).selectKey((_, value) => String(value))
const KEYINGS = [
  ['groupByKey', (builder: StreamsBuilder) => source(builder)],
  ['groupBy', (builder: StreamsBuilder) => source(builder).selectKey(() => 'k')],
] as const

/** Each result has the sum of its window as its key, and 1 as its value. */
function sums(stream: Numbers, emit: 'update' | 'close'): void {
  stream
    .groupByKey(NUMBERS)
    .windowedBy(TimeWindows.of(SECOND, { grace: 0 }), { emit })
    .reduce((sum, value) => sum + value, { store: 'sums' })
    .toStream()
    .map((_, sum): [string, number] => [String(sum), 1])
    .to('out', NUMBERS)
}

const counts =
  (windows: TimeWindows | SessionWindows): Define =>
  (builder) =>
    rekeyed(builder)
      .groupByKey(NUMBERS)
      .windowedBy(windows as TimeWindows)
      .count({ store: 'counts' })
      .toStream()
      .selectKey(({ key }) => key)
      .to('out', NUMBERS)

const UPDATING: readonly (readonly [string, Define])[] = [
  ['time window', counts(TimeWindows.of(SECOND, { grace: 0 }))],
  ['session', counts(SessionWindows.of(SECOND, { grace: 0 }))],
  [
    'join',
    (builder) => {
      const stream = rekeyed(builder).repartition({ name: 'r', ...NUMBERS })
      const matches = new Map<number, number>()
      // In a self-join, n records of one time have n * n matches.
      const count = (value: number): number => Math.sqrt(matches.set(value, (matches.get(value) ?? 0) + 1).get(value)!)
      stream.join(stream, count, JoinWindows.of(SECOND, { grace: 0 }), { name: 'j' }).to('out', NUMBERS)
    },
  ],
]

test.each(UPDATING)('an ordered record updates a closed %s until closedWindowRetention ends', (_, define) =>
  withLiveInput(async ({ world, startMs, put, expectResults, expectLate }) => {
    world.spawn(define, GUESSING)
    await put(0, 1, startMs - 30 * MINUTE)
    await put(0, 2, startMs)
    await world.sleep(5_000)
    await put(1, 1, startMs - 2 * HOUR)
    await put(1, 1, startMs - 30 * MINUTE)
    await expectResults({ 1: 2, 2: 1 })
    await expectLate([1])
  }),
)

test.each(UPDATING)(
  'a record that is out of order in its partition is late for a %s, without any watermark',
  (_, define) =>
    withLiveInput(async ({ world, startMs, put, expectResults, expectLate }) => {
      world.spawn(define, { partitionIdleTimeout: HOUR, lateRecordTopic: 'late' })
      await put(0, 1, startMs)
      await put(0, 2, startMs - MINUTE)
      await put(1, 3, startMs - MINUTE)
      await expectResults({ 1: 1, 3: 1 })
      await expectLate([2])
      const { records } = await readRecords(leaderSource(world.admin, { topic: 'late', partition: 0 }), 0, {
        isolation: 'read_committed',
        bytesMax: 1 << 20,
      })
      expect(records[0]!.headers.filter(({ key }) => key.startsWith('kavka.'))).toEqual([])
    }),
)

test.each(KEYINGS)(
  'after %s, a final result waits one idle timeout for a partition that has long been quiet',
  (_, keyed) =>
    withLiveInput(async ({ world, now, put, expectResults, expectLate }) => {
      world.spawn((builder) => sums(keyed(builder), 'close'), { partitionIdleTimeout: 8_000, lateRecordTopic: 'late' })
      await world.sleep(10_000)
      const delayedMs = now() - SECOND
      await put(0, 0, now())
      await world.sleep(6_000)
      await put(1, 5, delayedMs)
      await expectResults({ 5: 1 }, 12_000)
      await put(1, 6, delayedMs)
      await expectLate([6])
    }),
)

test('a record whose partner was emitted without a match is late', () =>
  withLiveInput(async ({ world, startMs, put, expectResults, expectLate }) => {
    const define: Define = (builder) =>
      source(builder)
        .leftJoin(source(builder, 'b'), (left, right) => `${left} ${right}`, JoinWindows.of(SECOND, { grace: 0 }), {
          name: 'j',
        })
        .map((_, name): [string, number] => [name, 1])
        .to('out', NUMBERS)
    world.spawn(define, GUESSING)
    await put(0, 1, startMs - MINUTE)
    await put(0, 2, startMs)
    await expectResults({ '1 null': 1 })
    await put(0, 3, startMs - MINUTE, 'b')
    await expectResults({ '1 null': 1, '1 3': 1 })
    await expectLate([3])
  }))

test.each(KEYINGS)('after %s, a time from the future closes no window, even on a backlog', (_, keyed) =>
  withLiveInput(async ({ world, startMs, put, expectResults }) => {
    const pastMs = startMs - 5 * HOUR
    for (const [value, time] of [
      [1, pastMs],
      [100, startMs + 30 * MINUTE],
      [2, pastMs],
      [0, pastMs + SECOND],
    ] as const)
      await put(0, value, time)
    world.spawn((builder) => sums(keyed(builder), 'close'))
    await expectResults({ 3: 1 })
    expect(world.log).toMatch(/offset 1 of a-0 is 1\d{3} s in the future/)
  }),
)

test('the windows of a producer whose clock is always fast close when their time has come', () =>
  withLiveInput(async ({ world, startMs, put, expectResults }) => {
    world.spawn((builder) => sums(source(builder), 'close'))
    await put(0, 1, startMs + 8 * SECOND)
    await put(0, 2, startMs + 9 * SECOND)
    await world.sleep(6_000)
    await expectResults({}, 0)
    await expectResults({ 1: 1 })
  }))

test.each(
  KEYINGS.flatMap(([name, keyed]) => (['update', 'close'] as const).map((emit) => [name, emit, keyed] as const)),
)('after %s with emit %s, times that were committed in the future return to the present', (_, emit, keyed) =>
  withLiveInput(async ({ world, now, put }) => {
    const define: Define = (builder) => sums(keyed(builder), emit)
    const config = { ...GUESSING, closedWindowRetention: MINUTE }
    const first = world.spawn(define, config)
    // Like a release before 0.7.0, this instance believes a timestamp from the future.
    first.host.process.clock.wallSkewMs = 40 * MINUTE
    await put(0, 100, now() + 30 * MINUTE)
    await world.sleep(5_000)
    await first.application.close()
    const second = world.spawn(define, config, first.disk)
    await world.sleep(3_000)
    const time = now()
    await put(0, 1, time)
    await world.sleep(2_000)
    await second.application.close()
    world.spawn(define, config, new MemoryDisk())
    await put(0, 2, time)
    await put(0, 0, now())
    await world.eventually(async () => expect(latestValues(await world.topics.read('out'))).toHaveProperty('3'), 10_000)
    expect(await world.topics.read('late')).toEqual([])
  }),
)

const TABLE_JOINS: readonly (readonly [string, (builder: StreamsBuilder) => readonly [Numbers, Numbers]])[] = [
  ['neither side', (builder) => [source(builder), source(builder, 'b')]],
  ['the stream', (builder) => [source(builder).selectKey(() => 'k'), source(builder, 'b')]],
  ['both sides', (builder) => [source(builder).selectKey(() => 'k'), source(builder, 'b').selectKey(() => 'k')]],
]

function priced([orders, prices]: readonly [Numbers, Numbers], check = (_order: number) => {}): void {
  orders
    .join(prices.toTable({ store: 'prices', ...NUMBERS }), (order, price) => [order, price], { name: 'j', ...NUMBERS })
    .peek((_, [order]) => check(order!))
    .map((_, [order, price]): [string, number] => [String(order), price!])
    .to('out', NUMBERS)
}

test.each(TABLE_JOINS)('with a repartition of %s, a live join sees the row of its time within 2.5 s', (_, sidesOf) =>
  withLiveInput(async ({ world, now, expectResults }) => {
    const write = (topic: string, value: number, time: number) => world.topics.write(topic, [{ key: 'k', value, time }])
    world.spawn((builder) => priced(sidesOf(builder)))
    await world.sleep(3_000)
    const time = now()
    await write('a', 1, time)
    await world.sleep(300)
    await write('b', 10, time)
    await write('b', 20, time + 2)
    await world.sleep(300)
    await write('a', 2, time + 1)
    await write('a', 3, time + 2)
    await world.sleep(time + 2_500 - now())
    await expectResults({ 1: 10, 2: 10, 3: 20 }, 0)
  }),
)

test('a failed record of a sorted input can be skipped, and no other record is lost or repeated', () =>
  withLiveInput(async ({ world, startMs, put, expectResults }) => {
    const define: Define = (builder) => priced(TABLE_JOINS[1]![1](builder), (order) => expect(order).not.toBe(2))
    await world.topics.write('b', [{ key: 'k', value: 10, time: startMs - HOUR }])
    await put(0, 3, startMs - 3 * SECOND)
    await put(1, 1, startMs - 5 * SECOND)
    await put(1, 2, startMs - 4 * SECOND)
    const failed = await world
      .launch(define)
      .then(({ stopped }) => stopped)
      .catch((error: unknown) => error)
    const { topic, partition, offset } = failed as { topic: string; partition: number; offset: number }
    const [committed] = await fetchCommitted(world.admin, 'app', [{ topic, partition }])
    expect(committed!.offset).toBe(offset)
    await commitOffsets(world.admin, 'app', [{ topic, partition, offset: offset + 1, metadata: committed!.metadata }])
    world.spawn(define)
    await expectResults({ 1: 10, 3: 10 })
    expect(await world.topics.read('out')).toHaveLength(2)
  }))
