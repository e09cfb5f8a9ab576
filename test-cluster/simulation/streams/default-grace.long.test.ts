/** Windows without a stated grace period. */
import { leaderSource, readRecords } from '@kavka/client'
import { JoinWindows, SessionWindows, TimeWindows } from '@kavka/streams'
import { MemoryDisk } from '@kavka/streams/testing'
import { HOUR, MINUTE } from '../../streams/event-topics.ts'
import { TEXT, withApplication } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'

const counts =
  (windows: TimeWindows | SessionWindows, emit: 'update' | 'close'): Define =>
  (builder) =>
    builder
      .stream('a', TEXT)
      .groupByKey()
      .windowedBy(windows as TimeWindows, { emit })
      .count({ store: 's', retention: 1_000 })
      .toStream()
      .flatMap<string, string>(({ key }, count) => (count === null ? [] : [['k', `${key}${count}`]]))
      .to('out', TEXT)

const AGGREGATES = [
  ['time window', TimeWindows],
  ['session', SessionWindows],
] as const

test.each(AGGREGATES)('an updating %s accepts records for as long as it is stored', (_, kind) =>
  withApplication({ a: 1, late: 1 }, async (app) => {
    await app.launch(counts(kind.of(1_000), 'update'), undefined, { lateRecordTopic: 'late' })
    await app.put('a', 'x', '', { timestamp: 3 * HOUR - 30 * MINUTE })
    await app.put('a', 'y', '', { timestamp: 3 * HOUR })
    await app.valuesOf('out', 2)
    await app.put('a', 'x', 'expired', { timestamp: HOUR })
    await app.put('a', 'x', '', { timestamp: 3 * HOUR - 30 * MINUTE })
    expect(await app.valuesOf('out', 3)).toEqual(['x1', 'y1', 'x2'])

    const source = leaderSource(app.admin, { topic: 'late', partition: 0 })
    const { records } = await readRecords(source, 0, { isolation: 'read_uncommitted', bytesMax: 1 << 20 })
    expect(records.map(({ value }) => String(value))).toEqual(['expired'])
    expect(app.client.process.wallMs() - records[0]!.timestamp).toBeLessThan(MINUTE)
    expect(String(records[0]!.headers.find(({ key }) => key === '__streams.errors.timestamp')?.value)).toBe(`${HOUR}`)
  }),
)

test.each(AGGREGATES)('the final result of a %s waits for a record that a failover has delayed', (_, kind) =>
  withApplication({ a: 1 }, async (app) => {
    await app.launch(counts(kind.of(1_000), 'close'), undefined, { closedWindowRetention: 0 })
    for (const [key, delayMs] of [
      ['x', 0],
      ['y', 80_000],
      ['x', 0],
      ['z', 100_000],
    ] as const) {
      await app.put('a', key, '', { timestamp: HOUR + delayMs })
      await app.sleep(1_000)
    }
    expect(await app.valuesOf('out', 1)).toEqual(['x2'])
  }),
)

test('a left join waits for a partner that a failover has delayed', () =>
  withApplication({ a: 1, b: 1 }, async (app) => {
    await app.launch((builder) =>
      builder
        .stream('a', TEXT)
        .leftJoin(builder.stream('b', TEXT), (left, right) => `${left} ${right}`, JoinWindows.of(1_000), { name: 'j' })
        .to('out', TEXT),
    )
    for (const key of ['x', 'y']) await app.put('a', key, key, { timestamp: HOUR })
    for (const topic of ['a', 'b']) await app.put(topic, topic, '', { timestamp: HOUR + 80_000 })
    await app.sleep(3_000)
    await app.put('b', 'x', 'paid', { timestamp: HOUR })
    for (const topic of ['a', 'b']) await app.put(topic, topic, '', { timestamp: HOUR + 100_000 })
    expect(await app.valuesOf('out', 2)).toEqual(['x paid', 'y null'])
  }))

test.each(AGGREGATES)('a %s keeps its store and its emitted results when grace 0 becomes the default', (_, kind) =>
  withApplication({ a: 1 }, async (app) => {
    const disk = new MemoryDisk()
    const old = await app.launch(counts(kind.of(1_000, { grace: 0 }), 'close'), disk)
    await app.put('a', 'x', '', { timestamp: HOUR })
    await app.put('a', 'y', '', { timestamp: HOUR + 5_000 })
    await app.valuesOf('out', 1)
    // The topologies are equal, so both can be in the group.
    const other = await app.launch(counts(kind.of(1_000), 'close'))
    expect(other.state).toBe('RUNNING')
    await other.close()
    await old.close()
    const { counters } = await app.launch(counts(kind.of(1_000), 'close'), disk)
    await app.put('a', 'x', '', { timestamp: HOUR })
    await app.put('a', 'y', '', { timestamp: HOUR + 5_000 })
    await app.put('a', 'z', '', { timestamp: 2 * HOUR })
    expect(await app.valuesOf('out', 2)).toEqual(['x1', 'y2'])
    expect([counters.restored, counters.dropped.late]).toEqual([0, 1])
  }),
)
