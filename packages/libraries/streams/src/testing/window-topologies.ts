import type { StreamsBuilder } from '../dsl/streams-builder.ts'
import { SessionWindows, TimeWindows } from '../dsl/windows.ts'
import type { KTable } from '../types/dsl.ts'
import type { Windowed } from '../types/record.ts'
import { type Definitions, allRekeyed, append, emit, GROUP, out, stream, STRINGS, type Text } from './oracle-parts.ts'

const TUMBLING = TimeWindows.of(10, { grace: 5 })
const SESSIONS = SessionWindows.of(10, { grace: 5 })
/** With the default retention, Kafka Streams loses final results when stream time jumps. Kavka emits them. */
const LONG_RETENTION = { retention: 86_400_000 }

type Aggregate = 'count' | 'reduce' | 'aggregate'

const add = (_: string, value: Text, all: string): string => append(all, value)
const merge = (_: string, first: string, second: string): string => append(first, second)

function emitWindows<V extends Text | number>(results: KTable<Windowed<string>, V>): void {
  out(results.toStream().selectKey<Text>(({ key, window }) => `${key}@${window.start}/${window.end}`))
}

function define(
  builder: StreamsBuilder,
  shape: string,
  windows: TimeWindows | SessionWindows,
  aggregate: Aggregate,
  mode: 'update' | 'close',
): void {
  const grouped = (shape === 'rekeyed' ? allRekeyed(builder) : stream(builder)).groupByKey(STRINGS)
  const options = { store: 's', ...(mode === 'close' ? LONG_RETENTION : {}) }
  if (windows.kind === 'session') {
    const windowed = grouped.windowedBy(windows, { emit: mode })
    if (aggregate === 'count') return emitWindows(windowed.count(options))
    if (aggregate === 'reduce') return emitWindows(windowed.reduce(append, options))
    return emitWindows(windowed.aggregate(() => 'i', add, merge, { ...options, ...STRINGS }))
  }
  const windowed = grouped.windowedBy(windows, { emit: mode })
  if (aggregate === 'count') return emitWindows(windowed.count(options))
  if (aggregate === 'reduce') return emitWindows(windowed.reduce(append, options))
  return emitWindows(windowed.aggregate(() => 'i', add, { ...options, ...STRINGS }))
}

function variants(
  shape: string,
  windows: TimeWindows | SessionWindows,
  aggregates: readonly Aggregate[] = ['count', 'reduce', 'aggregate'],
): Definitions {
  const definitions: Record<string, Definitions[string]> = {}
  for (const aggregate of aggregates) {
    definitions[`${shape}-${aggregate}`] = (builder) => define(builder, shape, windows, aggregate, 'update')
    definitions[`${shape}-${aggregate}-close`] = (builder) => define(builder, shape, windows, aggregate, 'close')
  }
  return definitions
}

export const windowTopologies: Definitions = {
  ...variants('tumbling', TUMBLING),
  ...variants('hopping', TimeWindows.of(10, { grace: 5, advance: 4 })),
  ...variants('session', SESSIONS),
  ...variants('strict', TimeWindows.of(10, { grace: 0 }), ['count']),
  ...variants('strictSession', SessionWindows.of(10, { grace: 0 }), ['count']),
  ...variants('rekeyed', TUMBLING, ['count']),
  'time-window-serde': (builder) =>
    stream(builder).groupByKey().windowedBy(TUMBLING).count({ store: 's' }).toStream().to('out'),
  'session-window-serde': (builder) =>
    stream(builder).groupByKey().windowedBy(SESSIONS).count({ store: 's' }).toStream().to('out'),
  'cached-tumbling-regroup'(builder) {
    const windows = stream(builder).groupByKey().windowedBy(TUMBLING).count({ store: 'u' })
    emit(windows.groupBy(({ key }, count) => [key, String(count)], GROUP).count({ store: 's' }))
  },
  'session-regroup'(builder) {
    const sessions = stream(builder).groupByKey().windowedBy(SESSIONS).count({ store: 'u' })
    emit(sessions.groupBy(({ key }, count) => [key, String(count)], GROUP).count({ store: 's' }))
  },
}
