import {
  JoinWindows,
  type KStream,
  SessionWindows,
  ProcessingError,
  Serdes,
  StreamsBuilder,
  TimeWindows,
  TopologyTestDriver,
} from '../index.ts'

const text = { key: Serdes.string, value: Serdes.string }
const numbers = { key: Serdes.string, value: Serdes.json<number>() }

type Numbers = KStream<string | null, number | null>

function open(define: (stream: Numbers) => void, deadLetterTopic?: string) {
  const builder = new StreamsBuilder()
  define(builder.stream('in', numbers))
  const driver = new TopologyTestDriver(builder.build(), deadLetterTopic === undefined ? {} : { deadLetterTopic })
  const values = (topic: string) => driver.takeRecords(topic).map(({ value }) => String(value))
  return { driver, input: driver.input('in', text), values }
}

function rejectTwo(value: number | null): number | null {
  if (value === 2) throw new RangeError('two is not allowed')
  return value
}

describe('without a dead-letter topic', () => {
  it.each([
    ['{', 1, 'the value serde'],
    ['2', 1, 'mapValues: two is not allowed'],
    ['3', -1, 'the timestamp check: Invalid timestamp -1'],
  ])('the value %s at time %i stops the task with its position', (value, timestamp, cause) => {
    const { input } = open((stream) => stream.mapValues(rejectTwo).to('out', numbers))
    input.pipe('k', '1')
    expect(() => input.pipe('k', value, timestamp)).toThrow(`topic in, partition 0, offset 1 in ${cause}`)
    expect(() => input.pipe('k', '4')).toThrow(ProcessingError)
  })

  it.each([
    ['a plain', (stream: Numbers) => stream.groupByKey()],
    ['a windowed', (stream: Numbers) => stream.groupByKey().windowedBy(TimeWindows.of(60_000, { grace: 0 }))],
  ])('%s aggregate whose callback returns nothing stops the task instead of losing its value', (_, group) => {
    const { input } = open((stream) => void group(stream).reduce((() => {}) as never, { store: 'sums' }))
    input.pipe('k', '1', 1)
    expect(() => input.pipe('k', '2', 2)).toThrow('The callback returned undefined')
  })

  it('a processor cannot hide the failure of a later operator', () => {
    const { input } = open((stream) =>
      stream
        .process((context) => ({ key, value }) => {
          try {
            context.forward(key, value)
          } catch {}
        })
        .mapValues(rejectTwo),
    )
    expect(() => input.pipe('k', '2')).toThrow('two is not allowed')
  })

  it('a rejected call names its own record, not the latest one', async () => {
    const { driver, input } = open((stream) => stream.mapValuesAsync(async (value) => rejectTwo(value)))
    for (const value of ['1', '2', '3']) input.pipe('k', value)
    await expect(driver.settled()).rejects.toMatchObject({ offset: 1, cause: expect.any(RangeError) })
  })
})

describe('with a dead-letter topic', () => {
  it("a failed record keeps its bytes and gets Java's headers, and reaches no output", () => {
    const { driver, input, values } = open((stream) => {
      stream.mapValues(rejectTwo).to('out', numbers)
      stream.to('all')
    }, 'dlq')
    for (const value of ['1', '2', '{', '3']) input.pipe('k', value, 5, [{ key: 'trace', value: null }])

    expect([values('out'), values('all')].join(' ')).toBe('1,3 1,3')
    const failed = driver.output('dlq', text).read()
    expect(failed).toMatchObject([{ key: 'k', value: '2' }, { value: '{' }])
    expect(Object.fromEntries(failed[0]?.headers.map(({ key, value }) => [key, String(value)]) ?? [])).toEqual({
      trace: 'null',
      '__streams.errors.exception': 'RangeError',
      '__streams.errors.message': 'two is not allowed',
      '__streams.errors.stacktrace': expect.stringContaining('rejectTwo'),
      '__streams.errors.topic': 'in',
      '__streams.errors.partition': '0',
      '__streams.errors.offset': '1',
      '__streams.errors.timestamp': '5',
    })
  })

  it('a rejected call goes there', async () => {
    const { driver, input, values } = open(
      (stream) => stream.mapValuesAsync(async (value) => rejectTwo(value)).to('out', numbers),
      'dlq',
    )
    for (const value of ['1', '2', '3']) input.pipe('k', value)
    expect(() => values('out')).toThrow('await driver.settled()')
    await driver.settled()
    expect([values('out'), values('dlq')]).toEqual([['1', '3'], ['2']])
  })

  describe.each<[string, (stream: Numbers) => unknown]>([
    ['an operator', (stream) => stream.mapValues(rejectTwo)],
    ['an asynchronous call', (stream) => stream.mapValuesAsync(async (value) => rejectTwo(value))],
    [
      'its second call',
      (stream) =>
        stream
          .flatMapValues((it) => [0, it, 0])
          .mapValuesAsync(async (it) => rejectTwo(it), { concurrency: 2 })
          .to('out', numbers),
    ],
  ])('a record that fails in %s', (_, addFailure) => {
    const store = { store: 's' }
    it.each<[string, (stream: Numbers) => KStream<unknown, unknown>]>([
      ['a sink', (stream) => stream],
      ['a count', (stream) => stream.groupByKey().count(store).toStream()],
      [
        'hopping windows',
        (stream) =>
          stream
            .groupByKey()
            .windowedBy(TimeWindows.of(10, { advance: 5, grace: 0 }), { emit: 'close' })
            .count(store)
            .toStream(),
      ],
      [
        'sessions',
        (stream) =>
          stream
            .groupByKey()
            .windowedBy(SessionWindows.of(20, { grace: 0 }))
            .count(store)
            .toStream(),
      ],
      [
        'a left join',
        (stream) =>
          stream.leftJoin(
            stream.filter((_key, value) => value === 3),
            (...pair) => pair,
            JoinWindows.of(5, { grace: 0 }),
            { name: 'j' },
          ),
      ],
      [
        'timers',
        (stream) =>
          stream.process(
            (context) =>
              ({ value }) =>
                void context.schedule(9, 'wall-clock', () => context.forward(null, value)),
          ),
      ],
    ])('has no effect on %s', async (_name, define) => {
      const run = async (records: readonly (readonly [value: number, time: number])[]) => {
        const { driver, input, values } = open((stream) => {
          define(stream)
            .map((key, value) => [null, JSON.stringify([key, value])])
            .to('results', text)
          addFailure(stream)
        }, 'dlq')
        for (const [value, time] of records) input.pipe('k', String(value), time)
        await driver.settled()
        driver.advanceWallClockTime(9)
        return { results: values('results'), out: values('out'), failed: values('dlq') }
      }
      const records = [
        [1, 1],
        [2, 18],
        [3, 4],
        [2, 5],
        [4, 60],
      ] as const
      const expected = await run(records.filter(([value]) => value !== 2))
      expect(expected.results).not.toEqual([])
      expect(await run(records)).toEqual({ ...expected, failed: ['2', '2'] })
    })
  })

  it.each<[string, (stream: Numbers) => Numbers]>([
    ['an operator', (stream) => stream.mapValues(rejectTwo)],
    ['an asynchronous call', (stream) => stream.mapValuesAsync(async (value) => rejectTwo(value))],
  ])('a window result that fails in %s goes there instead of the record that closed the window', async (_, check) => {
    const { driver, input, values } = open((stream) => {
      const windows = stream.groupByKey().windowedBy(TimeWindows.of(10, { grace: 0 }), { emit: 'close' })
      const sums = windows.reduce((sum, value) => sum + (value ?? 0), { store: 'sums' }).toStream()
      check(sums.selectKey(({ key }) => key)).to('out', numbers)
    }, 'dlq')
    for (const [key, value, time] of [
      ['a', '1', 1],
      ['a', '1', 2],
      ['b', '5', 3],
      ['a', '7', 10],
      ['a', '9', 20],
    ] as const)
      input.pipe(key, value, time)
    await driver.settled()
    expect(values('out')).toEqual(['5', '7'])
    const headers = expect.arrayContaining([
      { key: '__streams.errors.store', value: Buffer.from('sums') },
      { key: '__streams.errors.timestamp', value: Buffer.from('2') },
    ])
    expect(driver.output('dlq', text).read()).toMatchObject([{ key: 'a', value: '2', headers }])
  })

  it('a promise from a synchronous operator still stops the task', () => {
    const { input } = open((stream) => stream.peek(() => Promise.reject(new Error('late'))), 'dlq')
    expect(() => input.pipe('k', '1')).toThrow('use mapValuesAsync()')
  })

  it('a failed timer still stops the task', async () => {
    const { driver, input } = open(
      (stream) =>
        stream.process((context) => {
          context.schedule(10, 'stream-time', () => Promise.reject(new Error('no scan')))
          return () => {}
        }),
      'dlq',
    )
    input.pipe('k', '1')
    await expect(driver.settled()).rejects.toThrow('Task 0_0 failed in a timer callback: no scan')
  })

  it('the topic must not be an input', () => {
    expect(() => open((stream) => stream.to('out'), 'in')).toThrow('Dead-letter topic in is also an input')
  })
})
