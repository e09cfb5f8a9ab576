import { crc32 } from 'node:zlib'
import { deleteTopics, partitionOfKey } from '@kavka/client'
import { Serdes } from '@kavka/streams'
import { MemoryDisk } from '@kavka/streams/testing'
import { TEXT, withApplication } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'

const lookUp: Define = (builder) => {
  const prices = builder.globalTable('prices', { store: 'prices', key: Serdes.string, value: Serdes.json<number>() })
  builder
    .stream('a', TEXT)
    .leftJoin(
      prices,
      (_, item) => item,
      (item, price) => `${item} ${price}`,
    )
    .to('out', TEXT)
}

test('a global table is loaded before the input, follows its topic, and survives a restart', () =>
  withApplication({ a: 1, prices: 3, failed: 1 }, async (app) => {
    const disk = new MemoryDisk()
    for (const item of ['x', 'bad', 'y', 'z']) await app.put('a', 'k', item)
    for (const [partition, item] of ['x', 'y', 'bad'].entries())
      await app.put('prices', item, item === 'bad' ? '{' : String(partition), { partition })
    const first = await app.launch(lookUp, disk, { deadLetterTopic: 'failed', stateCleanupDelay: 0 })
    expect(await app.valuesOf('out', 3)).toEqual(['x 0', 'y 1', 'z null'])
    expect(await app.valuesOf('failed', 1)).toEqual(['bad'])
    expect(first.counters.joins.get('prices')).toEqual({ matches: 2, misses: 1 })
    await app.put('prices', 'x', null, { partition: 0 })
    await app.until(() => first.queries.keyValue('prices').get('x') === null)
    await first.close()

    const second = await app.launch(lookUp, disk, { stateCleanupDelay: 0 })
    await app.sleep(3_000)
    expect([second.queries.keyValue('prices').get('y'), second.counters.restored]).toEqual([1, 0])
    await second.close()

    await deleteTopics(app.admin, ['prices'])
    await expect(app.launch(lookUp, disk)).rejects.toThrow('Topic prices of global table prices is missing')
    await app.createTopics({ prices: 1 })
    const third = await app.launch(lookUp, disk)
    expect(third.queries.keyValue('prices').get('y')).toBeNull()
    await app.admin.toController('CreatePartitions', {
      topics: [{ name: 'prices', count: 2, assignments: null }],
      timeoutMs: 5_000,
    })
    await app.sleep(31_000)
    expect(third.changelogLags().map(({ partition }) => partition)).toEqual([0, 1])
  }))

const route: Define = (builder) => builder.stream('a', TEXT).to((key) => key!)

test('only the record whose callback chooses a missing or invalid topic fails', () =>
  withApplication({ a: 1, failed: 1 }, async (app) => {
    for (const [index, topic] of ['out', 'later', 'no name', 'app-s-changelog', 'out'].entries())
      await app.put('a', topic, String(index))
    await expect(app.launch(route).then(({ stopped }) => stopped)).rejects.toThrow(
      /offset 1 .*Output topic later does not exist/,
    )
    const { counters } = await app.launch(route, undefined, { deadLetterTopic: 'failed' })
    expect(await app.valuesOf('out', 2)).toEqual(['0', '4'])
    expect(await app.valuesOf('failed', 3)).toEqual(['1', '2', '3'])
    await app.createTopics({ later: 1 })
    await app.put('a', 'later', '5')
    expect(await app.valuesOf('later', 1)).toEqual(['5'])
    expect(counters.deadLetters).toBe(3)
  }))

const PARTITIONERS = {
  murmur2: (key: string) => partitionOfKey(Buffer.from(key), 3),
  crc32: (key: string) => crc32(key) % 3,
  custom: () => 0,
}

test.each([
  ['crc32', 'crc32', true, ['b']],
  ['crc32', 'murmur2', false, ['a']],
  ['murmur2', 'custom', false, ['b']],
  ['crc32', 'crc32', false, []],
  ['custom', 'custom', false, []],
  ['crc32', 'murmur2', true, []],
] as const)('a join of a %s stream and a %s table (repartitioned: %s) reports %j', (left, right, isRekeyed, reported) =>
  withApplication({ a: 3, b: 3 }, async (app) => {
    const keys = Array.from({ length: 30 }, (_, index) => `key${index}`)
    await Promise.all(keys.map((key) => app.put('b', key, '', { partition: PARTITIONERS[right](key), timestamp: 1 })))
    await Promise.all(keys.map((key) => app.put('a', key, '', { partition: PARTITIONERS[left](key) })))
    const { counters } = await app.launch(
      (builder) => {
        const input = builder.stream('a', TEXT)
        const stream = isRekeyed ? input.repartition({ name: 'r' }) : input
        stream.leftJoin(builder.table('b', { ...TEXT, store: 'b' }), () => '').to('out', TEXT)
      },
      undefined,
      { partitionerMismatch: 'log' },
    )
    await app.valuesOf('out', keys.length)
    expect([...counters.mispartitionedTopics]).toEqual(reported)
    expect(app.log.includes('partitioner=murmur2_random')).toBe(reported.length > 0)
    expect(counters.joins.get('b')!.misses > 0).toBe(reported.length > 0)
  }),
)
