import { StreamsBuilder } from '../dsl/streams-builder.ts'
import { JoinWindows, SessionWindows, TimeWindows } from '../dsl/windows.ts'
import { Serdes } from '../serdes/serdes.ts'
import { KeyValueView } from '../state/key-value-store.ts'
import { MemoryDisk } from '../state/memory-disk.ts'
import { CellCache } from '../state/cell-cache.ts'
import { TaskState } from '../state/task-state.ts'
import { timePlanOf } from '../time/time-plan.ts'
import { compile } from '../topology/compile.ts'
import type { Subtopology } from '../topology/topology.ts'
import type { KStream } from '../types/dsl.ts'
import { decodeCommitMetadata, encodeCommitMetadata } from './commit-metadata.ts'
import type { OutputRecord } from './task-ports.ts'
import { Task } from './task.ts'

const text = { key: Serdes.string, value: Serdes.string }

function open(define: (builder: StreamsBuilder) => void, committed = new Map<string, string>()) {
  const builder = new StreamsBuilder()
  define(builder)
  const topology = compile(builder.build(), 'app')
  const subtopology = topology.subtopologies.at(-1) as Subtopology
  const time = {
    plan: timePlanOf(topology),
    topics: subtopology.sources.map(({ topic }) => topic),
    closedRetentionMs: 0,
    pagesOf: () => ({ bytesMax: Infinity, load: () => {} }),
    reportFutureTime: () => {},
  }
  const state = new TaskState('0_3', subtopology.stores, new MemoryDisk(), new CellCache(1024))
  const sent: OutputRecord[] = []
  const world = { lagging: new Set<string>(), nowMs: 0 }
  const ports = {
    prepare: (record: OutputRecord) => record,
    send: (record: OutputRecord) => sent.push(record),
    hasLag: (topic: string) => world.lagging.has(topic),
    dropped: () => {},
    joinCounts: () => ({ matches: 0, misses: 0 }),
    globalStore: (name: string) => state.store(name, KeyValueView),
    checkOutputTopic: () => {},
    deadLettered: () => {},
    now: () => world.nowMs,
  }
  const task = new Task({ subtopology, partition: 3, state, ports, committed, time })
  let offset = 0
  const add = (topic: string, ...times: number[]) => {
    const common = { topic, partition: 3, leaderEpoch: 4, key: Buffer.from('k'), headers: [] }
    const records = times.map((time) => ({
      ...common,
      offset: offset++,
      timestamp: time,
      value: Buffer.from(topic + time),
    }))
    task.add(topic, records)
  }
  return { task, state, sent, add, world, values: () => sent.map(({ value }) => String(value)).join(' ') }
}

/** An asynchronous callback whose calls the test completes. */
function manualCalls() {
  const calls = new Map<string | null, () => void>()
  const call = (value: string | null) => new Promise<string | null>((resolve) => calls.set(value, () => resolve(value)))
  return { calls, call }
}

describe("a task's input", () => {
  it('takes the oldest first record, and waits only for an input that has lag', () => {
    const { task, add, world, values } = open((builder) => builder.stream(['a', 'b'], text).to('out'))
    world.lagging.add('b')
    add('a', 5, 1, 9)
    expect(task.process(10)).toBe(0)
    add('b', 3, 7)
    expect(task.process(10)).toBe(4)
    world.lagging.clear()
    expect(task.process(10)).toBe(1)
    expect(values()).toBe('b3 a5 a1 b7 a9')
  })

  it('commits only processed records, and passes a marker after the last one', () => {
    const { task, add } = open((builder) => builder.stream('a', text).to('out'))
    add('a', 7, 3)
    task.advance('a', 3)
    expect([task.needsCommit, task.takeOffsets()]).toEqual([false, []])
    task.process(1)
    expect(task.takeOffsets()).toEqual([{ topic: 'a', offset: 1, leaderEpoch: 4, metadata: 'AgAAAAAAAAAH' }])
    expect([task.needsCommit, task.buffered('a')]).toEqual([false, 1])
    task.process(1)
    expect(task.takeOffsets()).toMatchObject([{ offset: 3, metadata: 'AgAAAAAAAAAH' }])
    task.advance('a', 4)
    expect(task.needsCommit).toBe(true)
  })

  it('restores stream time and processor metadata from the committed offset', () => {
    const metadata = encodeCommitMetadata({ partitionTime: 50, entries: new Map([['s', 40]]) })
    const { task, add, values, world } = open(
      (builder) =>
        builder
          .stream('a', text)
          .process((context) => () => context.forward(null, `${context.streamTime}`))
          .to('out', text),
      new Map([['a', metadata]]),
    )
    world.nowMs = 100
    add('a', 7)
    task.process(1)
    expect([values(), task.takeOffsets()[0]?.metadata]).toEqual(['50', metadata])
  })

  it.each(['', 'reset by a tool', 'AgAAAAAAAAAHAAAAAQ=='])('ignores the foreign commit metadata %j', (metadata) => {
    expect(decodeCommitMetadata(metadata).partitionTime).toBe(-1)
  })

  it('waits while a serde loads a schema', async () => {
    let isLoaded = false
    const prepareFor = () => (isLoaded ? undefined : Promise.resolve().then(() => void (isLoaded = true)))
    const value = { ...Serdes.string, prepareFor }
    const { task, add } = open((builder) => builder.stream('a', { ...text, value }).to('out'))
    add('a', 1, 2)
    expect(task.process(10)).toBe(0)
    await task.pending
    expect(task.process(10)).toBe(2)
  })
})

describe('the asynchronous map', () => {
  it('bounds the calls in flight and keeps the order', async () => {
    const { calls, call } = manualCalls()
    const forwarded: unknown[] = []
    const values = () => forwarded.join(' ')
    const { task, add } = open((builder) =>
      builder
        .stream('a', text)
        .flatMapValues((value) => [`${value}x`, `${value}y`, `${value}z`])
        .mapValuesAsync(call, { concurrency: 2 })
        .peek((_, value) => void forwarded.push(value)),
    )
    const complete = async (value: string) => {
      calls.get(value)?.()
      await task.pending
      task.process(10)
    }
    add('a', 1, 2)
    expect(task.process(10)).toBe(1)
    await complete('a1y')
    expect([values(), calls.size]).toEqual(['', 2])
    await complete('a1x')
    expect([values(), [...calls.keys()].join(' ')]).toEqual(['a1x a1y', 'a1x a1y a1z a2x'])
    expect(() => task.takeOffsets()).toThrow('a commit waits for pending work')
  })

  it('drains for a commit without taking new input', async () => {
    const { task, add, values } = open((builder) =>
      builder
        .stream('a', text)
        .mapValuesAsync(async (value) => value, { concurrency: 2 })
        .to('out', text),
    )
    add('a', 1, 2, 3)
    task.process(10)
    await task.drain()
    expect([values(), task.takeOffsets()[0]?.offset]).toEqual(['a1 a2', 2])
  })

  it('does not let a table update or a timer overtake a pending record', async () => {
    const { task, add, values, world } = open((builder) =>
      builder
        .stream('a', text)
        .mapValuesAsync(async (value) => value)
        .join(builder.table('b', { store: 'b', ...text }), (left, right) => left + right)
        .process<null, string>((context) => {
          context.schedule(10, 'stream-time', (time) => context.forward(null, `timer${time}`))
          return ({ value }) => context.forward(null, value)
        })
        .to('out', text),
    )
    add('a', 2, 10, 11)
    world.nowMs = 100
    task.addWatermark('b', 'arrival', { offset: 0, time: 100 })
    task.advance('b', 0)
    add('b', 1, 3)
    while (task.process(10) > 0 || task.pending !== null) await task.pending
    expect(values()).toBe('timer1 a2b1 a10b3 timer10 a11b3')
  })

  it('sends nothing after the task is closed', async () => {
    const { calls, call } = manualCalls()
    const { task, add, values } = open((builder) => builder.stream('a', text).mapValuesAsync(call).to('out', text))
    add('a', 1)
    task.process(1)
    const drained = task.drain()
    task.close()
    calls.get('a1')?.()
    await drained
    expect([values(), task.pending]).toEqual(['', null])
  })
})

describe('a record that stops the task', () => {
  const check = (value: string | null) => {
    if (value === 'a3') throw new Error('bad value')
    return value
  }

  it.each<[string, (stream: KStream<string | null, string | null>) => unknown]>([
    ['a later operator', (stream) => stream.mapValues(check)],
    ['an asynchronous call', (stream) => stream.mapValuesAsync(async (value) => check(value))],
    ['an operator after an asynchronous map', (stream) => stream.mapValuesAsync(async (it) => it).mapValues(check)],
    [
      'an operator while calls are pending',
      (stream) => [stream.mapValuesAsync(async (it) => it), stream.peek((_, it) => void check(it))],
    ],
  ])('in %s leaves exactly the records before it to commit', async (_, addFailure) => {
    const { task, add, values, state } = open((builder) => {
      const stream = builder.stream('a', text)
      stream
        .groupByKey()
        .reduce((all, value) => all + value, { store: 'all' })
        .toStream()
        .to('out')
      addFailure(stream)
    })
    add('a', 1, 2, 3, 4)
    const run = async () => {
      while (task.process(10) > 0 || task.pending !== null) await task.pending
    }
    await expect(run()).rejects.toMatchObject({ offset: 2 })
    await task.drain()
    expect(task.takeOffsets()).toMatchObject([{ offset: 2, metadata: 'AgAAAAAAAAAC' }])
    expect([values(), String(state.takeChangelog().get('all')?.[0]?.value)]).toEqual(['a1 a1a2', 'a1a2'])
  })
})

describe('event time', () => {
  const DAY = 86_400_000
  const topic = 'app-r-repartition'
  const close = { emit: 'close' } as const

  it.each<[string, (stream: KStream<string | null, string | null>) => void]>([
    [
      'time windows',
      (stream) =>
        stream
          .groupByKey()
          .windowedBy(TimeWindows.of(10, { grace: 0 }), close)
          .count({ store: 's' })
          .toStream()
          .to('out'),
    ],
    [
      'sessions',
      (stream) =>
        stream
          .groupByKey()
          .windowedBy(SessionWindows.of(10, { grace: 0 }), close)
          .count({ store: 's' })
          .toStream()
          .to('out'),
    ],
    [
      'a left join',
      (stream) =>
        stream
          .leftJoin(
            stream.filter(() => false),
            String,
            JoinWindows.of(10, { grace: 0 }),
            { name: 'j' },
          )
          .to('out', text),
    ],
  ])('a watermark that passes a backlog closes %s in steps, and is committed after the last', (_, define) => {
    const { task, add, sent, world } = open((builder) => define(builder.stream('a', text).repartition({ name: 'r' })))
    world.nowMs = 20_001 * DAY
    add(topic, 20_000 * DAY, 0, 300 * DAY, DAY)
    task.addWatermark(topic, 'watermark', { offset: 4, time: 20_001 * DAY })
    expect([task.process(3), task.process(1), sent]).toEqual([3, 1, []])
    const steps = Array.from({ length: 5 }, () => {
      task.process(1)
      const { entries } = decodeCommitMetadata(task.takeOffsets()[0]!.metadata)
      return `${sent.length} ${entries.has(`${topic}:watermark`)}`
    })
    expect(steps).toEqual(['0 false', '1 false', '2 false', '3 false', '4 true'])
  })

  it('a join waits for an input whose lag is not yet known', () => {
    const { task, add, values } = open((builder) =>
      builder
        .stream('a', text)
        .join(builder.stream('b', text), (left, right) => left + right, JoinWindows.of(1, { grace: 0 }), { name: 'j' })
        .to('out', text),
    )
    add('a', 10, 40)
    task.process(10)
    add('b', 10)
    while (task.process(10) > 0 || task.time?.isBehind) continue
    expect(values()).toBe('a10b10')
  })

  it('a join waits for the asynchronous branch of its only input', async () => {
    const { task, add, values } = open((builder) => {
      const stream = builder.stream('a', text)
      stream
        .mapValuesAsync(async (value) => value)
        .join(stream, (left, right) => left + right, JoinWindows.of(1, { grace: 0 }), { name: 'j', ...text })
        .to('out', text)
    })
    add('a', 10, 40)
    while (task.process(10) > 0 || task.pending !== null) await task.pending
    expect(values()).toBe('a10a10 a40a40')
  })

  it('a left record that is out of order waits for its match during the grace period', () => {
    const { task, add, values } = open((builder) =>
      builder
        .stream('a', text)
        .leftJoin(builder.stream('b', text), (left, right) => `${left}${right}`, JoinWindows.of(1, { grace: 50 }), {
          name: 'j',
        })
        .to('out', text),
    )
    add('a', 40)
    add('b', 45)
    task.process(10)
    add('a', 10)
    add('b', 10)
    while (task.process(10) > 0 || task.time?.isBehind) continue
    expect(values()).toBe('a10b10')
  })
})

describe('a wall-clock timer', () => {
  it('takes turns with input even if it is always due and the map is always busy', async () => {
    const { task, add, world, values } = open((builder) =>
      builder
        .stream('a', text)
        .mapValuesAsync(async (value) => value, { concurrency: 1 })
        .process((context) => {
          context.schedule(1, 'wall-clock', async () => context.forward(null, 'timer'))
          return ({ value }) => context.forward(null, value)
        })
        .to('out', text),
    )
    add('a', 1, 2, 3)
    for (; !values().includes('a3') && world.nowMs < 20; await task.pending) {
      world.nowMs++
      task.process(10)
    }
    expect(values()).toBe('a1 timer a2 timer a3 timer')
  })
})
