/** Keys in unexpected partitions stop the application before a wrong result, and each remedy gives the batch result. */
import { crc32 } from 'node:zlib'
import { createPartitions, deleteTopics, throwFirstError } from '@kavka/client'
import { TimeWindows } from '@kavka/streams'
import { NUMBERS } from '../../streams/event-topics.ts'
import { count, withRemedySteps } from './remedy-steps.ts'
import { TEXT, withApplication } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'

const MISPLACED = /Topic \w is not partitioned as .*stream\(\)\.repartition\(\).*kavka streams reset app/
const LIBRDKAFKA = { partitionOf: (key: string) => crc32(key) % 3, time: 1 }
const TABLE = { store: 't', ...NUMBERS }
const sum = (left: number | null, right: number | null): number => left! + (right ?? 0)

const joined: Define = (builder) =>
  builder.stream('a', NUMBERS).leftJoin(builder.table('b', TABLE), sum).to('out', NUMBERS)
const rekeyed: Define = (builder) =>
  builder.stream('a', NUMBERS).repartition({ name: 'k' }).leftJoin(builder.table('b', TABLE), sum).to('out', NUMBERS)
const repartitioned: Define = (builder) =>
  builder
    .stream('a', NUMBERS)
    .leftJoin(builder.stream('b', NUMBERS).repartition({ name: 'r' }).toTable({ store: 't' }), sum)
    .to('out', NUMBERS)
const global: Define = (builder) =>
  builder
    .stream('a', NUMBERS)
    .leftJoin(builder.globalTable('b', TABLE), (key) => key!, sum)
    .to('out', NUMBERS)

test.each([
  ['a repartition', joined, repartitioned],
  ['a global table', rekeyed, global],
  ['writing it again', rekeyed, null],
])('a joined table with another partitioner is corrected by %s', (_, wrong, right) =>
  withRemedySteps({ a: 3, b: 3 }, async (steps, world) => {
    await steps.write('b', 10, LIBRDKAFKA)
    await steps.write('a', 1)
    await steps.expectStop(wrong, /Topic b is not partitioned/)
    if (right === null) {
      await deleteTopics(world.admin, ['b'])
      await world.topics.create(['b'], 3)
      await steps.write('b', 10, { time: 1 })
    }
    await steps.runUntil(11, right ?? wrong)
  }),
)

test('joined topics with unequal partition counts are corrected by a repartition', () =>
  withRemedySteps({ a: 3, b: 2 }, async (steps) => {
    await steps.write('b', 10, { time: 1 })
    await steps.write('a', 1)
    await steps.expectStop(joined, /Repartition one of them/)
    await steps.runUntil(11, repartitioned)
  }))

const counted: Define = (builder) => count(builder.stream('a', NUMBERS))
const recounted: Define = (builder) => count(builder.stream('a', NUMBERS).repartition({ name: 'r' }))

test('a second partitioner stops a running aggregate, and a repartition with a reset corrects it', () =>
  withRemedySteps({ a: 3 }, async (steps, world) => {
    await steps.write('a', 0)
    const { stopped } = await world.launch(counted)
    await steps.expectAll(1)
    await Promise.all([steps.write('a', 0, LIBRDKAFKA), expect(stopped).rejects.toThrow(MISPLACED)])
    await steps.reset(['a'], ['app-s-changelog'])
    await steps.runUntil(2, recounted)
  }))

test('an aggregate accepts any one partitioner, and a heartbeat key in every partition', () =>
  withRemedySteps({ a: 3 }, async (steps, world) => {
    for (const partition of [0, 1, 2])
      await world.topics.write('a', [{ key: 'beat', value: 0, time: 1 }], { partition })
    for (let round = 0; round < 2; round++) await steps.write('a', 0, LIBRDKAFKA)
    await steps.runUntil(2, (builder) => count(builder.stream('a', NUMBERS).filter((key) => key !== 'beat')))
  }))

test('after more input partitions, state that is not behind a repartition needs one, and a reset', () =>
  withRemedySteps({ a: 2 }, async (steps) => {
    await steps.write('a', 0)
    await steps.runUntil(1, counted)
    await steps.grow('a', 3)
    await steps.write('a', 0)
    await steps.expectStop(counted, /stream\(\)\.repartition\(\).*kavka streams reset/)
    await steps.reset(['a'], ['app-s-changelog'])
    await steps.expectStop(counted, MISPLACED)
    await steps.expectStop((builder) => builder.table('a', TABLE), MISPLACED)
    await steps.runUntil(2, recounted)
  }))

test('state behind a repartition continues when the input gains partitions, while running or stopped', () =>
  withRemedySteps({ a: 2 }, async (steps, world) => {
    await steps.write('a', 0)
    const { application } = world.spawn(recounted)
    await steps.expectAll(1)
    await steps.grow('a', 3)
    await steps.write('a', 0)
    await steps.expectAll(2)
    await application.close()
    await steps.grow('a', 5)
    await steps.write('a', 0)
    await steps.runUntil(3, recounted)
  }))

const rekeyedJoin: Define = (builder) =>
  builder
    .stream('a', TEXT)
    .repartition({ name: 'k' })
    .leftJoin(builder.stream('b', TEXT).repartition({ name: 'r' }).toTable({ store: 't' }), (_, row) => row ?? 'none')
    .to('out', TEXT)
const finalCounts: Define = (builder) =>
  builder
    .stream('a', TEXT)
    .repartition({ name: 'k' })
    .groupByKey()
    .windowedBy(TimeWindows.of(1_000, { grace: 0 }), { emit: 'close' })
    .count({ store: 's' })
    .toStream()
    .map(({ key }, count) => [key, `${key} ${count}`])
    .to('out', TEXT)

// The heartbeats have their default interval, so the task of a new partition starts seconds after its first record.
describe('if an input gains a partition', () => {
  type Put = (topic: string, partition: number, value: string, delayMs: number) => Promise<void>
  const expectAfterGrowth = (define: Define, name: string, write: (put: Put) => Promise<void>, expected: string) =>
    withApplication({ a: 1, b: 1 }, async (app) => {
      await app.launch(define)
      await app.sleep(11_700)
      throwFirstError(await createPartitions(app.admin, [{ name, count: 2 }]))
      await app.until(() => app.admin.refresh([name]).then(({ topics }) => topics[0]!.partitions.length === 2))
      const startMs = Math.floor(app.client.process.wallMs() / 1_000) * 1_000 + 1_000
      await write(async (topic, partition, value, delayMs) => {
        await app.sleep(Math.max(0, startMs + delayMs - app.client.process.wallMs()))
        await app.put(topic, 'k', value, { partition, timestamp: startMs + delayMs })
      })
      expect(await app.valuesOf('out', 1)).toEqual([expected])
    })

  test('a join finds a row of the new partition', () =>
    expectAfterGrowth(rekeyedJoin, 'b', (put) => put('b', 1, 'row', 0).then(() => put('a', 0, '', 1)), 'row'))

  test('a record of the new partition does not see a later row', () =>
    expectAfterGrowth(rekeyedJoin, 'a', (put) => put('a', 1, '', 0).then(() => put('b', 0, 'row', 1)), 'none'))

  test('a final result counts a record of the new partition', () => {
    const write = async (put: Put): Promise<void> => {
      for (const delayMs of [0, 1_000]) for (const partition of [1, 0]) await put('a', partition, '', delayMs)
    }
    return expectAfterGrowth(finalCounts, 'a', write, 'k 2')
  })
})
