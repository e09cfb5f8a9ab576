/** State and offsets that do not match stop the application or are repaired, and each remedy gives the batch result. */
import { commitOffsets, deleteGroup, deleteRecords, deleteTopics, fetchCommitted } from '@kavka/client'
import { applyChange, resetApplicationChange } from '@kavka/operations'
import { Serdes, TimeWindows } from '@kavka/streams'
import type { Serde } from '@kavka/streams'
import { HOUR, MINUTE, NUMBERS } from '../../streams/event-topics.ts'
import { playScenario } from '../tiering/tiered-cluster.ts'
import { count, KEYS, withRemedySteps } from './remedy-steps.ts'
import { ScriptedApplication, TEXT } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'
import { QUICK_START } from './scripted-shop.ts'

const counted =
  (store: string, isRekeyed = false): Define =>
  (builder) => {
    const stream = builder.stream('a', NUMBERS)
    count(isRekeyed ? stream.selectKey((key) => key) : stream, store)
  }

describe.each([
  ['reads the input', false, ['app-old-changelog']],
  ['has a new repartition topic', true, ['app-old-changelog', 'app-old-repartition']],
])('a new aggregate that %s', (_, isRekeyed, internalTopics) => {
  test.each([
    ['a reset', {}, 3],
    ['a new applicationId', { applicationId: 'next' }, 3],
    ['emptyStores', { emptyStores: ['new'] }, 2],
  ])('does not start beside old offsets until %s', (remedy, config, expected) =>
    withRemedySteps({ a: 2 }, async (steps) => {
      await steps.write('a', 0)
      await steps.runUntil(1, counted('old', isRekeyed))
      for (let round = 0; round < 2; round++) await steps.write('a', 0)
      await steps.expectStop(
        counted('new', isRekeyed),
        /Store new is new.*kavka streams reset app.*emptyStores: \["new"\]/,
      )
      if (remedy === 'a reset') await steps.reset(['a'], internalTopics)
      await steps.runUntil(expected, counted('new', isRekeyed), config)
    }),
  )
})

test('a store that is still empty, or that has a new input topic, is not reported', () =>
  withRemedySteps({ a: 1, b: 1 }, async (steps) => {
    const define: Define = (builder) => {
      const stream = builder.stream('a', NUMBERS)
      stream.to('out')
      count(
        stream.filter(() => false),
        'empty',
      )
    }
    await steps.write('a', 7)
    await steps.runUntil(7, define)
    await steps.write('b', 0)
    await steps.runUntil(1, (builder, host) => [define(builder, host), count(builder.stream('b', NUMBERS))])
  }))

const joined =
  (store: string, value: Serde<number> = NUMBERS.value, timestamp?: () => number): Define =>
  (builder) =>
    builder
      .stream('a', NUMBERS)
      .leftJoin(
        builder.table('b', { store, key: Serdes.string, value, ...(timestamp && { timestamp }) }),
        (order, row) => order! + (row ?? 0),
      )
      .to('out', NUMBERS)

test('a renamed table store is filled from its topic, and also writes its changelog', () =>
  withRemedySteps({ a: 2, b: 2 }, async (steps, world) => {
    for (const value of [10, 20]) await steps.write('b', value, { time: 1 })
    await steps.write('a', 1)
    await steps.runUntil(21, joined('old'))
    await steps.write('a', 2)
    await steps.expectStop(joined('new', Serdes.long), /Failed to fill store new .*Correct the serde/)
    await steps.runUntil(22, joined('new'))
    world.log = ''
    await steps.write('a', 3)
    await steps.runUntil(23, joined('new'))
    expect(world.log).not.toContain('Filled')
  }))

test('a fill that is interrupted after a commit is completed by the next instance', () =>
  withRemedySteps({ a: 1, b: 1 }, async (steps, world) => {
    await world.put('b', 'large', `1${' '.repeat(300_000)}`, { timestamp: 1 })
    await steps.write('b', 10, { time: 1 })
    await steps.write('a', 1)
    await steps.runUntil(11, joined('old'))
    const stuck = {
      ...NUMBERS.value,
      prepareFor: (bytes: Buffer) => (bytes.length === 2 ? new Promise<void>(() => {}) : undefined),
    }
    const { application } = world.spawn(joined('new', stuck))
    await world.eventually(async () => expect(await world.topics.read('app-new-changelog')).toHaveLength(1))
    expect(application.state).toBe('REBALANCING')
    expect(() => application.queries.keyValue('new').get('large')).toThrow('is restoring')
    await application.close()
    await steps.write('a', 2)
    await steps.runUntil(12, joined('new'))
  }))

const summed =
  (store: string): Define =>
  (builder) =>
    builder
      .table('a', { store, ...NUMBERS })
      .groupBy((key, value) => [key.replace('-other', ''), value], NUMBERS)
      .aggregate(
        () => 0,
        (_, value, sum) => sum + value,
        (_, value, sum) => sum - value,
        { store: 'sums', value: NUMBERS.value },
      )
      .toStream()
      .to('out', NUMBERS)

test.each(['autoOffsetReset', 'a seek'])('an aggregate does not subtract the rows that %s has skipped', (cause) =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    await steps.write('a', 10)
    if (cause === 'a seek') await commitOffsets(world.admin, 'app', [{ topic: 'a', partition: 0, offset: KEYS.length }])
    world.spawn(summed('t'), cause === 'a seek' ? {} : { autoOffsetReset: 'latest' })
    await world.sleep(10_000)
    for (const key of KEYS) await world.put('a', `${key}-other`, '1')
    await steps.write('a', 2)
    await steps.expectAll(3)
  }),
)

test('an aggregate of a table stays correct after a rewind that keeps the state', () =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    for (const value of [10, 20]) await steps.write('a', value)
    await steps.runUntil(20, summed('t'))
    await commitOffsets(world.admin, 'app', [{ topic: 'a', partition: 0, offset: KEYS.length }])
    await steps.write('a', 1)
    await steps.runUntil(1, summed('t'))
  }))

test('a renamed table needs a reset if an aggregate has its rows, because the topic may have lost them', () =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    await steps.write('a', 10)
    await steps.runUntil(10, summed('old'))
    await deleteRecords(world.admin, [{ topic: 'a', partition: 0, beforeOffset: KEYS.length }])
    await steps.write('a', 1)
    await steps.expectStop(summed('new'), /Store new is new.*kavka streams reset app/)
    await steps.reset(['a'], ['app-old-changelog', 'app-sums-changelog', 'app-sums-repartition'])
    await commitOffsets(world.admin, 'app', [{ topic: 'a', partition: 0, offset: KEYS.length }])
    await steps.runUntil(1, summed('new'))
  }))

test('a table with the timestamp 0 gives its rows to older records', () =>
  withRemedySteps({ a: 1, b: 1 }, async (steps) => {
    await steps.write('a', 1, { time: 1 })
    await steps.write('b', 10)
    await steps.runUntil(
      11,
      joined('t', NUMBERS.value, () => 0),
    )
  }))

test('a reset recomputes a lost changelog', () =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    await steps.write('a', 0)
    await steps.runUntil(1, counted('s'))
    await deleteTopics(world.admin, ['app-s-changelog'])
    await steps.write('a', 0)
    await steps.expectStop(counted('s'), /has lost state.*kavka streams reset app/)
    await steps.reset(['a'], ['app-s-changelog'])
    await steps.runUntil(2, counted('s'))
  }))

test.each(['a seek', 'deleting the internal topics'])('deleted offsets are corrected by %s', (remedy) =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    await steps.write('a', 0)
    await steps.runUntil(1, counted('s'))
    await deleteGroup(world.admin, 'app')
    await steps.write('a', 0)
    await steps.expectStop(counted('s'), /has no committed offsets/)
    if (remedy === 'a seek')
      await commitOffsets(world.admin, 'app', [{ topic: 'a', partition: 0, offset: KEYS.length }])
    else await deleteTopics(world.admin, ['app-s-changelog'])
    await steps.runUntil(2, counted('s'))
  }),
)

const copied: Define = (builder) => builder.stream('a', NUMBERS).to('out')

test.each([
  ['a seek', 2 * KEYS.length],
  ['a new output topic', 2 * KEYS.length],
  ['a new applicationId', 3 * KEYS.length],
])('an application without state does not repeat its output after its group is deleted, until %s', (remedy, length) =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    await steps.write('a', 1)
    const { disk } = await steps.runUntil(1, copied)
    await deleteGroup(world.admin, 'app')
    await steps.write('a', 2)
    // A restart with the same state directory has the same transactional ID, and must not erase the evidence.
    for (const same of [disk, disk, undefined])
      await expect(world.launch(copied, same)).rejects.toThrow(/no committed offsets, but topic out.*kavka group seek/)
    if (remedy === 'a seek')
      await commitOffsets(world.admin, 'app', [{ topic: 'a', partition: 0, offset: KEYS.length }])
    if (remedy === 'a new output topic') {
      await deleteTopics(world.admin, ['out'])
      await world.topics.create(['out'], 1)
    }
    await steps.runUntil(2, copied, remedy === 'a new applicationId' ? { applicationId: 'ap' } : {})
    expect(await world.topics.read('out')).toHaveLength(length)
  }),
)

test('a new application can share its output topic, also with one whose ID starts with its own', () =>
  withRemedySteps({ a: 1, b: 1 }, async (steps, world) => {
    await steps.write('b', 1)
    await steps.runUntil(1, (builder) => builder.stream('b', NUMBERS).to('out'), { applicationId: 'app-2' })
    await (await world.launch(copied)).close()
    await steps.write('a', 2)
    await steps.runUntil(2, copied)
  }))

test('after deleted input, a seek to the log start offset counts all other records', () =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    await steps.write('a', 0)
    await steps.runUntil(1, counted('s'))
    for (let round = 0; round < 2; round++) await steps.write('a', 0)
    const start = { topic: 'a', partition: 0, offset: 2 * KEYS.length }
    await deleteRecords(world.admin, [{ ...start, beforeOffset: start.offset }])
    await steps.expectStop(counted('s'), /OFFSET_OUT_OF_RANGE.*--to-earliest/)
    await commitOffsets(world.admin, 'app', [start])
    await steps.runUntil(2, counted('s'))
  }))

const windowed =
  (size: number, grace: number): Define =>
  (builder) =>
    builder
      .stream('a', NUMBERS)
      .groupByKey()
      .windowedBy(TimeWindows.of(size, { grace }))
      .count({ store: 's' })
      .toStream()
      .selectKey(({ key }) => key)
      .to('out', NUMBERS)

test('a longer grace period with a reset counts the late records, and a reset allows another window size', () =>
  withRemedySteps({ a: 1 }, async (steps, world) => {
    for (const time of [HOUR, HOUR + 5 * MINUTE, HOUR]) await steps.write('a', 0, { time })
    await steps.runUntil(1, windowed(MINUTE, 0))
    expect(world.log).toContain('Raise the grace period')
    await steps.reset(['a'], ['app-s-changelog'])
    await steps.runUntil(2, windowed(MINUTE, 5 * MINUTE))
    await steps.expectStop(windowed(HOUR, 0), /has windows of 60000 ms.*kavka streams reset/)
    await steps.reset(['a'], ['app-s-changelog'])
    await steps.runUntil(3, windowed(HOUR, 0))
  }))

test.each([
  ['stopped', null, ['1', '3']],
  ['reset to the end', 'end', ['1', '3']],
  ['reset to an offset', '1', ['1', '2', '3']],
])('the offsets of an application that was %s outlast offsets.retention.minutes', (_, to, expected) => {
  const retention = { 'offsets.retention.minutes': '1', 'offsets.retention.check.interval.ms': '1000' }
  const copy: Define = (builder) => builder.stream('a', TEXT).to('out')
  return playScenario(new ScriptedApplication({ properties: { ...QUICK_START, ...retention } }), async (app) => {
    await app.createTopics({ a: 1, out: 1 })
    await commitOffsets(app.admin, 'consumers', [{ topic: 'a', partition: 0, offset: 0 }])
    const first = await app.launch(copy)
    await app.put('a', 'k', '1')
    await app.valuesOf('out', 1)
    await first.close()
    if (to !== null) {
      await app.put('a', 'k', '2')
      await applyChange(app.admin, resetApplicationChange, { application: 'app', to })
    }
    await app.sleep(70_000)
    expect(await fetchCommitted(app.admin, 'consumers', null)).toEqual([])
    await app.launch(copy)
    await app.put('a', 'k', '3')
    expect(await app.valuesOf('out', expected.length)).toEqual(expected)
  })
})
