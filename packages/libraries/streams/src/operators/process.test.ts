import { type ProcessorContext, Serdes, StreamsBuilder, type TimerClock, TopologyTestDriver } from '../index.ts'

const text = { key: Serdes.string, value: Serdes.string }
const counts = { key: Serdes.string, value: Serdes.long }

function driverWithTimer(clock: TimerClock): TopologyTestDriver {
  const builder = new StreamsBuilder()
  builder
    .stream('in', text)
    .process<null, number>((context) => {
      const timer = context.schedule(10, clock, (time) => context.forward(null, time))
      return ({ value }) => (value === 'cancel' ? timer.cancel() : undefined)
    })
    .to('out', counts)
  return new TopologyTestDriver(builder.build(), { wallClockTime: 103 })
}

const timesOf = (driver: TopologyTestDriver) => driver.takeRecords('out').map(({ timestamp }) => timestamp)

describe('process', () => {
  it('fires a stream-time timer at the first record, then once for each interval that has a record', () => {
    const driver = driverWithTimer('stream-time')
    const input = driver.input('in', text)
    for (const time of [3, 9, 10, 4, 47, 49, 50]) input.pipe('k', 'v', time)
    input.pipe('k', 'cancel', 90)
    expect(timesOf(driver)).toEqual([3, 10, 47, 50])
  })

  it('fires a wall-clock timer without records, and skips missed intervals', () => {
    const driver = driverWithTimer('wall-clock')
    for (const step of [9, 1, 35, 4, 1]) driver.advanceWallClockTime(step)
    expect(timesOf(driver)).toEqual([113, 148, 153])
  })

  it('takes no input while a timer callback scans the store', async () => {
    const builder = new StreamsBuilder()
    const totals = builder.store('totals', counts)
    builder
      .stream('in', text)
      .process<string, number>(
        (context) => {
          const store = context.store(totals)
          context.schedule(10, 'wall-clock', async () => {
            for await (const { key, value: total } of store.range('b', null)) {
              context.forward(key, total)
              store.delete(key)
            }
          })
          return ({ key }) => store.put(key ?? '', (store.get(key ?? '') ?? 0) + 1)
        },
        { stores: [totals] },
      )
      .to('out', counts)
    const driver = new TopologyTestDriver(builder.build())
    const input = driver.input('in', text)
    for (const key of ['c', 'a', 'b', 'c']) input.pipe(key, 'v')
    driver.advanceWallClockTime(10)
    input.pipe('c', 'v')
    await driver.settled()

    expect(driver.output('out', counts).readPairs().join(' ')).toBe('b,1 c,2')
    expect(['a', 'b', 'c'].map((key) => driver.store('totals').get(key))).toEqual([1, null, 1])
  })

  it('gives the extracted time and the position, and replaces headers only for one forward', () => {
    const builder = new StreamsBuilder()
    const headers = [{ key: 'new', value: null }]
    builder
      .stream('in', { ...counts, timestamp: ({ value }, partitionTime) => value ?? partitionTime })
      .process<string, string>((context) => () => {
        context.forward('first', JSON.stringify(context.recordMetadata), { timestamp: 1, headers })
        context.forward('second', '')
      })
      .to('out', text)
    const driver = new TopologyTestDriver(builder.build())
    for (const time of [40, null]) driver.input('in', counts).pipe('k', time, -1)

    expect(driver.output('out', text).read().slice(2)).toEqual([
      { key: 'first', value: '{"topic":"in","partition":0,"offset":1}', timestamp: 1, headers },
      { key: 'second', value: '', timestamp: 40, headers: [] },
    ])
  })

  it('rejects a forward that would fall outside a transaction', () => {
    const builder = new StreamsBuilder()
    const contexts: ProcessorContext<string, string>[] = []
    builder.stream('in', text).process<string, string>((context) => (contexts.push(context), () => {}))
    new TopologyTestDriver(builder.build()).input('in', text).pipe('k', 'v')

    expect(() => contexts[0]?.forward('k', 'v')).toThrow('only in its record handler or timer callback')
  })
})
