/** Changelogs keep open windows, and a task does not run without its state. */
import { deleteRecords, deleteTopics, offsetsAt, OffsetTime } from '@kavka/client'
import { JoinWindows, SessionWindows, TimeWindows } from '@kavka/streams'
import type { KTable, StreamsBuilder } from '@kavka/streams'
import { MemoryDisk } from '@kavka/streams/testing'
import { TEXT, withApplication } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'

const DAY_MS = 86_400_000
const STORE = { store: 's' }
const grouped = (builder: StreamsBuilder) => builder.stream('a', TEXT).groupByKey()
const emit = <K>(counts: KTable<K, number | null>): void =>
  counts
    .toStream()
    .flatMap<string, string>((_, count) => (count === null ? [] : [['k', String(count)]]))
    .to('out', TEXT)

const total: Define = (builder) => emit(grouped(builder).count(STORE))
const windows: Define = (builder) => emit(grouped(builder).windowedBy(TimeWindows.of(1_000)).count(STORE))
const sessions: Define = (builder) => emit(grouped(builder).windowedBy(SessionWindows.of(1_000)).count(STORE))
const join: Define = (builder) => {
  const left = builder.stream('a', TEXT)
  left.mapValues(() => '1').to('out', TEXT)
  left.join(builder.stream('b', TEXT), () => '2', JoinWindows.of(1_000), { name: 's' }).to('out', TEXT)
}

test.each([
  ['time window', windows, 'app-s-changelog', 'a'],
  ['session', sessions, 'app-s-changelog', 'a'],
  ['join', join, 'app-s-this-join-store-changelog', 'b'],
])('the changelog keeps an old open %s, and loses the expired ones', (_, define, topic, lastInput) =>
  withApplication({ a: 1, b: 1 }, async (app) => {
    const first = await app.launch(define)
    for (const day of [1, 5]) await app.put('a', 'k', '', { timestamp: day * DAY_MS })
    // The windows of the join stay open until its other input is idle.
    await app.sleep(6_000)
    await app.put('a', 'other', '', { timestamp: 5 * DAY_MS })
    // The first retention check of a broker is delayed.
    await app.sleep(35_000)
    await first.close()
    expect((await offsetsAt(app.admin, [{ topic, partition: 0 }], OffsetTime.EARLIEST))[0]).toBeGreaterThan(0)
    await app.launch(define)
    await app.put(lastInput, 'k', '', { timestamp: 5 * DAY_MS + 1 })
    expect(await app.valuesOf('out', 4)).toEqual(['1', '1', '1', '2'])
  }),
)

test.each([
  ['one record', 1],
  ['all records', -1],
])('only an instance with the local store continues after the deletion of %s of open windows', (_, beforeOffset) =>
  withApplication({ a: 1 }, async (app) => {
    const disk = new MemoryDisk()
    const first = await app.launch(windows, disk)
    const timestamp = Math.floor(app.client.process.wallMs())
    for (const key of ['k', 'l']) await app.put('a', key, '', { timestamp })
    await app.valuesOf('out', 2)
    await first.close()
    await deleteRecords(app.admin, [{ topic: 'app-s-changelog', partition: 0, beforeOffset }])
    await expect(app.launch(windows)).rejects.toThrow(/has lost state: offsets 0 to .*kavka streams reset app/)
    await app.launch(windows, disk)
    await app.put('a', 'k', '', { timestamp })
    expect(await app.valuesOf('out', 3)).toEqual(['1', '1', '2'])
  }),
)

test('a deleted changelog stops the application, and a store with a new name starts empty', () =>
  withApplication({ a: 1 }, async (app) => {
    const first = await app.launch(total)
    await app.put('a', 'k', '')
    await app.valuesOf('out', 1)
    await first.close()
    await deleteTopics(app.admin, ['app-s-changelog'])
    await expect(app.launch(total)).rejects.toThrow('it was recreated')
    await app.launch((builder) => emit(grouped(builder).count({ store: 'renamed' })), undefined, {
      emptyStores: ['renamed'],
    })
    await app.put('a', 'k', '')
    expect(await app.valuesOf('out', 2)).toEqual(['1', '1'])
  }))

test('a changelog that is recreated under a running task stops that instance and the next one', () =>
  withApplication({ a: 1 }, async (app) => {
    const first = await app.launch(total)
    await app.put('a', 'k', '')
    await app.valuesOf('out', 1)
    await deleteTopics(app.admin, ['app-s-changelog'])
    await app.createTopics({ 'app-s-changelog': 1 })
    await Promise.all([app.put('a', 'other', ''), expect(first.stopped).rejects.toThrow('it was recreated')])
    await expect(app.launch(total)).rejects.toThrow('it was recreated')
  }))
