import type { StreamsBuilder } from '../dsl/streams-builder.ts'
import { Serdes } from '../serdes/serdes.ts'
import type { KStream } from '../types/dsl.ts'
import type { TimerClock } from '../types/processor.ts'
import { both, type Definitions, emit, isOdd, out, rekeyed, stream, STRINGS, table, type Text } from './oracle-parts.ts'

/** Forwards the previous value of each key. The timer forwards all entries and deletes the odd ones. */
function remember(builder: StreamsBuilder, clock?: TimerClock): KStream<Text, Text> {
  const definition = builder.store('s', STRINGS)
  return stream(builder).process<Text, Text>(
    (context) => {
      const store = context.store(definition)
      const scan = async (): Promise<void> => {
        for await (const { key, value } of store.all()) {
          context.forward(key, `t${value}`)
          if (isOdd(value)) store.delete(key)
        }
      }
      if (clock !== undefined) context.schedule(10, clock, scan)
      return ({ key, value }) => {
        if (key === null) return
        context.forward(key, both(store.get(key), context.streamTime))
        store.put(key, value)
      }
    },
    { stores: [definition] },
  )
}

export const streamTopologies: Definitions = {
  filter: (builder) => out(stream(builder).filter((_, value) => !isOdd(value))),
  map: (builder) => out(stream(builder).map((key, value) => [value, key])),
  mapValues: (builder) => out(stream(builder).mapValues((value, key) => (isOdd(value) ? null : both(key, value)))),
  flatMap(builder) {
    const swapped = (key: Text, value: Text): [Text, Text] => [value, key]
    out(stream(builder).flatMap<Text, Text>((key, value) => (isOdd(value) ? [] : [swapped(key, value), [key, value]])))
  },
  flatMapValues: (builder) => out(stream(builder).flatMapValues((value, key) => (isOdd(value) ? [] : [value, key]))),
  selectKey: (builder) => out(rekeyed(builder)),
  peek(builder) {
    let seen = 0
    const counted = stream(builder).peek(() => {
      seen++
    })
    out(counted.mapValues((value) => both(value, seen)))
  },
  split(builder) {
    const branches = stream(builder).split({ odd: (_, value) => isOdd(value), k: (key) => key === 'k' })
    out(branches.odd, 'odd')
    out(branches.k, 'k')
    out(branches.default)
  },
  merge: (builder) => out(stream(builder).merge(stream(builder, 'b'))),
  'fan-out'(builder) {
    const source = stream(builder)
    out(source.mapValues((value) => `x${value}`).merge(source.mapValues((value) => `y${value}`)))
    out(source)
  },
  repartition: (builder) => out(rekeyed(builder).repartition({ name: 'r', ...STRINGS })),
  'repartition-left-join'(builder) {
    const twice = stream(builder).repartition({ name: 'q' }).repartition({ name: 'r' })
    out(twice.leftJoin(table(builder, 'b'), both))
  },
  'timestamp-extractor'(builder) {
    const source = builder.stream('a', {
      ...STRINGS,
      timestamp: ({ value, timestamp }, partitionTime) => (value === null ? Math.max(0, partitionTime) : timestamp + 3),
    })
    out(source)
  },
  numbers(builder) {
    const source = stream(builder)
    const mapped = (map: (n: number) => number) =>
      source.mapValues((value) => (value === null ? null : map(Number(value) - 3)))
    mapped((n) => n * 1_000_000_007).to('int', { value: Serdes.integer })
    mapped((n) => n * 900_719_925_474_099).to('long', { value: Serdes.long })
    mapped((n) => 0.1 / n).to('double', { value: Serdes.double })
  },
  subtopologies(builder) {
    const [first, second, third] = [rekeyed(builder, 'b'), stream(builder, 'c'), table(builder)]
    first.groupByKey(STRINGS).count({ store: 's' })
    out(second.repartition({ name: 'r' }).join(third, both))
  },
  process: (builder) => out(remember(builder)),
  'process-stream-time': (builder) => out(remember(builder, 'stream-time')),
  'process-wall-clock': (builder) => out(remember(builder, 'wall-clock')),
  'process-count': (builder) => emit(remember(builder).groupByKey(STRINGS).count({ store: 'u' })),
}
