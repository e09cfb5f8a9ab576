import { JoinWindows, type KStream, type KTable, Serdes, SessionWindows, StreamsBuilder } from '../index.ts'
import { TimeWindows, TopologyError, type Windowed } from '../index.ts'
import { compile } from '../topology/compile.ts'

const text = { key: Serdes.string, value: Serdes.string }
const both = (left: string, right: string | null) => left + right

type TextStream = KStream<string | null, string | null>
type Mistake = (stream: TextStream, builder: StreamsBuilder) => unknown

const rekeyed = (stream: TextStream) => stream.selectKey((_, value) => value)
const mistakes: Record<string, Mistake> = {
  'to(): no serde is given or inherited for the value': (stream) => stream.mapValues(Number).to('out'),
  'groupByKey(): no serde is given or inherited for the key': (stream) => rekeyed(stream).groupByKey(),
  'aggregate(): no serde': (stream) => stream.groupByKey().aggregate(String, String, { store: 's' }),
  'option value must be a serde': (stream) => stream.to('out', { value: Serdes.json as never }),
  'count(): store must be a name, not undefined': (stream) => stream.groupByKey().count(undefined as never),
  'count(): unknown option name': (stream) => stream.groupByKey().count({ name: 's' } as never),
  "'a b' contains one or more characters": (stream) => stream.to('a b'),
  'store s is already used': (stream) => [stream.toTable({ store: 's' }), stream.groupByKey().count({ store: 's' })],
  'topic r-repartition is already used': (stream) => stream.repartition({ name: 'r' }).repartition({ name: 'r' }),
  'needs a repartition topic; set name': (stream) => rekeyed(stream).join(stream.toTable({ store: 's' }), both),
  'topic in is already read with another value': (_, builder) => builder.stream('in', { ...text, value: Serdes.long }),
  'the same StreamsBuilder': (stream) => stream.merge(new StreamsBuilder().stream('b', text)),
  'must be synchronous; use mapValuesAsync()': (stream) => stream.mapValues(async (value) => value),
  "neither 'default' nor a number": (stream) => stream.split({ 1: () => true }),
  'concurrency must be an integer of at least 1': (stream) => stream.mapValuesAsync(async () => 1, { concurrency: 0 }),
  'size must be an integer of at least 1, not 0.5': () => TimeWindows.of(0.5),
  'advance must be at most the size 10': () => TimeWindows.of(10, { advance: 11 }),
  'grace must be an integer of at least 0': () => SessionWindows.of(10, { grace: -1 }),
  'retention must be an integer of at least 15': (stream) =>
    stream
      .groupByKey()
      .windowedBy(TimeWindows.of(10, { grace: 5 }))
      .count({ store: 's', retention: 14 }),
  'the result of JoinWindows.of()': (stream) => stream.join(stream, both, TimeWindows.of(1) as never, { name: 'j' }),
  'store s is not listed in the stores option': (_, builder) => builder.store('s', text),
  'Topic app-s-changelog is an internal topic': (stream) =>
    stream.toTable({ store: 's' }).toStream().to('app-s-changelog'),
  'longer than the max allowed length': (stream) => stream.toTable({ store: 's'.repeat(240) }),
}

describe('StreamsBuilder', () => {
  it.each(Object.entries(mistakes))('fails with "%s"', (message, mistake) => {
    const define = () => {
      const builder = new StreamsBuilder()
      mistake(builder.stream('in', text), builder)
      compile(builder.build(), 'app')
    }
    expect(define).toThrow(TopologyError)
    expect(define).toThrow(message)
  })

  it('numbers subtopologies by their first source, and names internal topics as Java does', () => {
    const builder = new StreamsBuilder()
    const orders = rekeyed(builder.stream('orders', text))
    const customers = builder.table('customers', { store: 'customers', ...text })
    orders
      .leftJoin(builder.stream('payments', text), both, JoinWindows.of(1), { name: 'paid' })
      .join(customers, both)
      .groupBy((_, value) => value, text)
      .count({ store: 'counts' })
    const { subtopologies } = compile(builder.build(), 'app')

    expect(subtopologies).toMatchObject([
      { id: 0, sourceTopics: ['orders'], repartitionSinkTopics: ['app-paid-left-repartition'], copartitionGroups: [] },
      { id: 1, copartitionGroups: [['customers', 'payments', 'app-paid-left-repartition']] },
      { id: 2, repartitionSourceTopics: [{ name: 'app-counts-repartition', configs: { 'retention.ms': '-1' } }] },
    ])
    expect(subtopologies[1]?.stores.map(({ name }) => name).join(' ')).toBe(
      'customers paid-this-join-store paid-outer-other-join-store paid-left-shared-join-store',
    )
  })

  it('describes a topology, in which the aggregates of a named grouping share its topic', () => {
    const builder = new StreamsBuilder()
    const grouped = builder.stream('in', text).groupBy((_, value) => value, { name: 'g', ...text })
    grouped.count({ store: 'counts' })
    grouped.reduce(both, { store: 'texts' })

    expect(builder.build().describe().split('\n')).toEqual([
      'Subtopology 0',
      '  0: source in',
      '  1: groupBy <- 0',
      '  2: drop null keys <- 1',
      '  3: sink g-repartition <- 2',
      'Subtopology 1',
      '  0: source g-repartition',
      '  1: count (stores: counts) <- 0',
      '  2: reduce (stores: texts) <- 0',
    ])
  })

  it('infers key and value types, which the compiler checks here', () => {
    const builder = new StreamsBuilder()
    const orders = builder.stream('orders', { key: Serdes.string, value: Serdes.json<{ total?: number }>() })
    // @ts-expect-error A value from a topic can be null.
    orders.mapValues((order) => order.total)
    const present = orders.filter((_, order) => order !== null).filter((key) => key !== null)
    const totals: KStream<string, number | null> = present.mapValues((order) => order.total)
    // @ts-expect-error The serde does not fit the values.
    totals.to('out', { value: Serdes.string })
    const grouped = totals.groupByKey({ value: Serdes.long })
    const sums: KTable<string, number> = grouped.reduce((sum, total) => sum + total, { store: 'sums' })
    const counts: KTable<Windowed<string>, number> = grouped.windowedBy(TimeWindows.of(1)).count({ store: 'counts' })
    const means = grouped.aggregate(
      () => ({ n: 0 }),
      (_key, _total, { n }) => ({ n: n + 1 }),
      { store: 'n', value: Serdes.json() },
    )
    means.mapValues(({ n }) => n.toFixed())
    // @ts-expect-error The keys of the two tables differ.
    sums.join(counts, (sum, count) => sum / count)
    // @ts-expect-error A left join can have no match.
    totals.leftJoin(sums, (total, sum) => total / sum)

    expect(builder.build().describe()).toContain('windowed count (stores: counts)')
  })
})
