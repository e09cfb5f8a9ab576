import { JoinWindows, Serdes, SessionWindows, StreamsBuilder, TimeWindows } from '../index.ts'
import { TopologyTestDriver, WindowedSerdes } from '../index.ts'

const text = { key: Serdes.string, value: Serdes.string }
const counts = { key: Serdes.string, value: Serdes.long }

describe('topologies in the test driver', () => {
  it('counts words through a repartition topic and a changelog', () => {
    const builder = new StreamsBuilder()
    builder
      .stream('lines', text)
      .flatMapValues((line) => line?.split(' ') ?? [])
      .groupBy((_, word) => word, { name: 'words', ...text })
      .count({ store: 'counts' })
      .toStream()
      .to('out')
    const driver = new TopologyTestDriver(builder.build(), { applicationId: 'app' })
    const headers = [{ key: 'trace', value: Buffer.from('1') }]
    driver.input('lines', text).pipe(null, 'a b a', 7, headers)

    expect(driver.output('out', counts).read()).toEqual([
      { key: 'a', value: 1, timestamp: 7, headers },
      { key: 'b', value: 1, timestamp: 7, headers },
      { key: 'a', value: 2, timestamp: 7, headers },
    ])
    expect(driver.store('counts').get('a')).toBe(2)
    expect(driver.takeRecords('app-words-repartition')).toHaveLength(3)
    expect(driver.takeRecords().map(({ topic }) => topic)).toEqual(Array(3).fill('app-counts-changelog'))
  })

  it('sends each record to the first matching branch', () => {
    const builder = new StreamsBuilder()
    const branches = builder.stream('in', counts).split({ big: (_, n) => n === 9, odd: (_, n) => n !== 2 })
    branches.big.merge(branches.default).to('rest')
    branches.odd.to('odd')
    const driver = new TopologyTestDriver(builder.build())
    for (const n of [9, 1, 2]) driver.input('in', counts).pipe('k', n)

    expect(driver.takeRecords().map(({ topic }) => topic)).toEqual(['rest', 'odd', 'rest'])
  })

  it("writes the changes of a regrouped table in Java's format", () => {
    const builder = new StreamsBuilder()
    builder
      .table('a', { store: 't', ...text })
      .groupBy((key, value) => [value, key], { name: 'g', ...text })
      .count({ store: 's' })
    const driver = new TopologyTestDriver(builder.build())
    for (const value of ['x', 'x', 'y', null]) driver.input('a', text).pipe('k', value)

    const changes = driver.takeRecords('test-g-repartition').map(({ value }) => value?.toString('hex'))
    expect(changes).toEqual(['6b01', '026b6b02', '6b00', '6b01', '6b00'])
    expect(driver.output('test-s-changelog', counts).readPairs().join(' ')).toBe('x,1 x,1 x,0 y,1 y,0')
  })

  it('subtracts the earlier value of an aggregate that changes its argument', () => {
    const builder = new StreamsBuilder()
    const add = (_: string, value: string, list: string[]) => (list.push(value), list)
    builder
      .stream('in', text)
      .groupByKey()
      .aggregate((): string[] => [], add, { store: 'lists', value: Serdes.json<string[]>() })
      .groupBy((_, list) => ['all', list.length], counts)
      .reduce(
        (sum, n) => sum + n,
        (sum, n) => sum - n,
        { store: 'total' },
      )
    const driver = new TopologyTestDriver(builder.build())
    for (const key of ['a', 'a', 'b', 'a']) driver.input('in', text).pipe(key, 'v')

    expect(driver.store('total').get('all')).toBe(4)
  })

  it('counts dropped records by reason, and writes windowed keys and stores', async () => {
    const builder = new StreamsBuilder()
    const grouped = builder.stream('in', text).groupByKey()
    grouped
      .windowedBy(TimeWindows.of(10, { grace: 0 }))
      .count({ store: 'tens' })
      .toStream()
      .to('tens')
    const sessions = grouped.windowedBy(SessionWindows.of(5, { grace: 100 }))
    sessions.count({ store: 'visits' }).toStream().to('visits')
    const driver = new TopologyTestDriver(builder.build())
    const input = driver.input('in', text)
    input.pipe('k', 'v', 12)
    input.pipe('k', 'v', 9)
    input.pipe(null, 'v', 13)

    expect(driver.dropped).toEqual({ late: 1, 'null-key': 2, 'null-value': 0 })
    expect(driver.takeRecords('tens').map(({ key }) => key?.toString('hex'))).toEqual(['6b000000000000000a'])
    const visits = driver.output('visits', { ...counts, key: WindowedSerdes.session(Serdes.string) })
    expect(visits.readPairs().at(-1)).toEqual([{ key: 'k', window: { start: 9, end: 12 } }, 2])
    const stored: unknown[] = [driver.windowStore('tens').get('k', 10)]
    for await (const window of driver.windowStore('tens').fetchAll()) stored.push(window)
    for await (const { key, value } of driver.sessionStore('visits').fetch('k')) stored.push([key.window.end, value])
    expect(stored).toEqual([1, { key: 'k', start: 10, value: 1 }, [12, 2]])
  })

  it('joins two windowed tables by window', () => {
    const builder = new StreamsBuilder()
    const perWindow = (topic: string) =>
      builder
        .stream(topic, text)
        .groupByKey()
        .windowedBy(TimeWindows.of(10, { grace: 0 }))
        .count({ store: topic })
    perWindow('clicks')
      .join(perWindow('views'), (clicks, views) => `${clicks}/${views}`)
      .toStream()
      .map(({ key, window }, rate) => [`${key}@${window.start}`, rate])
      .to('out', text)
    const driver = new TopologyTestDriver(builder.build())
    for (const time of [1, 2]) driver.input('views', text).pipe('k', 'v', time)
    for (const time of [3, 13]) driver.input('clicks', text).pipe('k', 'v', time)

    expect(driver.output('out', text).readPairs()).toEqual([['k@0', '1/2']])
  })

  it('joins streams in a window and looks the result up in a derived table', () => {
    const builder = new StreamsBuilder()
    const names = builder.table('names', { store: 'names', ...text }).mapValues((name) => name.toUpperCase())
    builder
      .stream('orders', text)
      .selectKey((_, order) => order)
      .leftJoin(builder.stream('payments', text), (a, b) => `${a}+${b}`, JoinWindows.of(10, { grace: 0 }), {
        name: 'paid',
      })
      .leftJoin(names, (paid, name) => `${paid}:${name}`)
      .to('out', text)
    const driver = new TopologyTestDriver(builder.build())
    driver.input('names', text).pipe('a', 'ann', 0)
    for (const order of ['a', 'b', 'c']) driver.input('orders', text).pipe(null, order, order === 'c' ? 5 : 1)
    driver.input('payments', text).pipe('a', 'p', 12)

    expect(driver.output('out', text).readPairs().join(' ')).toBe('a,a+null:ANN b,b+null:null')
  })
})
