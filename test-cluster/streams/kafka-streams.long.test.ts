/** `KafkaStreams` against a broker in this process. */
import { join } from 'node:path'
import {
  alterConfigs,
  commitOffsets,
  createPartitions,
  deleteRecords,
  deleteTopics,
  describeStreamsGroup,
  fetchCommitted,
  KafkaClient,
  listTransactions,
  offsetsAt,
  OffsetTime,
  Producer,
  terminateTransaction,
} from '@kavka/client'
import { startCluster } from '@kavka/kavka/testing'
import { systemRandom, systemScheduler } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import { InvalidStateStoreError, Serdes, SessionWindows, StreamsBuilder, TimeWindows } from '@kavka/streams'
import type { KafkaStreams } from '@kavka/streams'
import { Application, MemoryDisk } from '@kavka/streams/testing'
import { Registry } from 'prom-client'
import { CountingWorld, TEXT, until } from './counting-world.ts'
import type { Define } from './counting-world.ts'
import { InterceptingProxy } from './intercepting-proxy.ts'

const TIMEOUT_MS = 60_000

let cluster: Awaited<ReturnType<typeof startCluster>>
let client: KafkaClient
let producer: Producer
let tests = 0

beforeAll(async () => {
  cluster = await startCluster({
    properties: {
      'group.streams.initial.rebalance.delay.ms': 0,
      'group.streams.assignment.interval.ms': 0,
      'group.streams.min.heartbeat.interval.ms': 500,
      'group.streams.heartbeat.interval.ms': 500,
    },
  })
  client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap.join() })
  producer = new Producer({ 'bootstrap.servers': cluster.bootstrap.join() })
}, TIMEOUT_MS)

afterAll(async () => {
  producer.abort()
  client.close()
  await cluster.stop()
}, TIMEOUT_MS)

function check(title: string, partitions: number, body: (world: CountingWorld, proxy: InterceptingProxy) => unknown) {
  const run = async (): Promise<void> => {
    const world = new CountingWorld(`app${tests++}`, producer, client)
    const proxy = await InterceptingProxy.start()
    try {
      if (partitions > 0) await world.createTopics(partitions)
      await body(world, proxy)
    } finally {
      await world.close()
      await proxy.close()
    }
  }
  test.concurrent(title, run, TIMEOUT_MS)
}

async function listOf<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = []
  for await (const item of items) list.push(item)
  return list
}

const runningTasks = (streams: KafkaStreams): number => streams.tasks().filter((task) => task.isRunning).length
const restoredRecords = ({ restores }: CountingWorld): number =>
  restores.splice(0).reduce((sum, { phase, records }) => sum + (phase === 'end' ? records : 0), 0)

check('counts through a repartition topic, purges it and reports metrics', 2, async (world) => {
  const registry = new Registry()
  await world.write('aAbB')
  const streams = await world.start({ registry, repartitionPurgeInterval: 200 }, (input) =>
    world.count(input.selectKey((key) => key!.toLowerCase()).repartition({ name: 'lower', ...TEXT })),
  )
  await world.expectCounts('aabb')
  await until(() => expect(streams.store('counts').get('a')).toBe(2))
  expect(streams.store('counts').get('z')).toBeNull()
  expect(await listOf(streams.store('counts').range('b', null))).toEqual([{ key: 'b', value: 2 }])
  const partitions = [0, 1].map((partition) => ({ topic: `${world.name}-lower-repartition`, partition }))
  await until(async () => expect(await offsetsAt(client, partitions, OffsetTime.EARLIEST)).not.toEqual([0, 0]))
  const processed = `kavka_streams_processed_records_total{application_id="${world.name}"} 8`
  expect(await registry.metrics()).toContain(processed)
  expect(await streams.metrics()).toContain(processed)
  await streams.close()
  await streams.stopped
  expect([streams.state, registry.getMetricsAsArray()]).toEqual(['NOT_RUNNING', []])
  expect((await describeStreamsGroup(client, world.name)).members).toEqual([])
  expect(() => streams.store('counts').get('a')).toThrow(InvalidStateStoreError)
})

check('restores only what the local state lacks, and discards state of a recreated changelog', 1, async (world) => {
  const run = async (keys: string, stateDir = world.stateDir): Promise<unknown> => {
    const streams = await world.start({ stateDir })
    const found = await listOf(streams.store('counts').all())
    await world.write(keys)
    await until(() => expect(streams.store('counts').get(keys.at(-1))).not.toBeNull())
    await streams.close()
    return [found.length, restoredRecords(world)]
  }
  expect(await run('ab')).toEqual([0, 0])
  expect(await run('c', join(world.stateDir, 'other'))).toEqual([2, 2])
  expect(await run('d')).toEqual([3, 1])
  await world.expectCounts('abcd')
  await deleteTopics(client, [world.changelog])
  await expect(world.start()).rejects.toThrow('has lost state')
  // Like a reset, this removes the metadata that names the store.
  await commitOffsets(client, world.name, [{ topic: world.input, partition: 0, offset: 4 }])
  expect(await run('efghijk')).toEqual([0, 0])
  // This checkpoint is within the range of the new topic.
  expect(await run('l', join(world.stateDir, 'other'))).toEqual([7, 7])
  expect(world.logs).toContainEqual(expect.stringContaining('has another topic ID'))
})

check('moves a task to a second instance without a recovery, and keeps standbys', 2, async (world) => {
  await alterConfigs(client, { type: ConfigResourceType.GROUP, name: world.name }, [
    ['streams.num.standby.replicas', '1'],
  ])
  const first = await world.start({ applicationServer: 'first:1' })
  await world.write('abcd')
  const second = await world.start({ applicationServer: 'second:2', stateDir: join(world.stateDir, 'second') })
  await until(() => expect([first, second].map(runningTasks)).toEqual([1, 1]))
  await world.write('abcd')
  await world.expectCounts('abcdabcd')
  const key = ['a', 'b', 'c', 'd'].find((one) => second.queryMetadataForKey('counts', one).isLocal)
  await until(() =>
    expect(first.queryMetadataForKey('counts', key)).toMatchObject({
      activeHost: { host: 'second', port: 2 },
      standbyHosts: [{ host: 'first', port: 1 }],
    }),
  )
  expect(() => first.store('counts').get(key)).toThrow('is not running on this instance')
  await until(async () => expect(await first.metrics()).toMatch(/restored_records_total\S+ [1-9]/))
  restoredRecords(world)
  await second.close()
  await until(() => expect(first.store('counts').get(key)).toBe(2))
  expect([restoredRecords(world), world.recoveries]).toEqual([0, []])
})

check('warms a task up before it moves, although the response with the assignment is lost', 2, async (world, proxy) => {
  await alterConfigs(client, { type: ConfigResourceType.GROUP, name: world.name }, [
    ['streams.acceptable.recovery.lag', '0'],
  ])
  await world.write('abcd')
  const first = await world.start({ socketFactory: proxy.socketFactory })
  await world.expectCounts('abcd')
  // The coordinator moves a task at once while it believes that the task's changelog is empty.
  await until(async () => {
    const { taskEndOffsets } = (await describeStreamsGroup(client, world.name)).members[0]!
    expect(taskEndOffsets.filter(({ offset }) => offset > 0)).toHaveLength(2)
  })
  const loseResponse = async (): Promise<'lose-response'> => {
    proxy.once('StreamsGroupHeartbeat', async () => proxy.once('StreamsGroupHeartbeat', loseResponse))
    return 'lose-response'
  }
  proxy.once('StreamsGroupHeartbeat', loseResponse)
  const second = await world.start({ stateDir: join(world.stateDir, 'second') })
  await until(() => expect([first, second].map(runningTasks)).toEqual([1, 1]))
  expect(world.logs).toContainEqual(expect.stringContaining('(warmup)'))
  expect([restoredRecords(world), world.recoveries]).toEqual([0, []])
})

check('does not release a revoked task while a slow disk is still opening it', 2, async (world, proxy) => {
  const [opening, opened] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const disk = new MemoryDisk()
  const scan = disk.scan.bind(disk)
  disk.scan = async function* (range) {
    if (range.from.includes('0_')) opening.resolve()
    if (range.from.includes('0_')) await opened.promise
    yield* scan(range)
  }
  const builder = new StreamsBuilder()
  world.count(builder.stream(world.input, TEXT))
  const connection = { socketFactory: proxy.socketFactory, logLevel: 0 } as const
  const deps = { scheduler: systemScheduler, random: systemRandom, openDisk: async () => disk }
  const first = new Application(
    builder.build(),
    { ...connection, brokers: [...cluster.bootstrap], applicationId: world.name },
    deps,
  )
  void first.start()
  try {
    await opening.promise
    const second = await world.start()
    // One heartbeat brings the revocation, the next one would acknowledge it, and the others leave time to act on it.
    for (let heartbeats = 0; heartbeats < 4; heartbeats++)
      await new Promise<void>((resolve) => proxy.once('StreamsGroupHeartbeat', async () => resolve()))
    expect(second.tasks()).toEqual([])
    opened.resolve()
    await until(() => expect(runningTasks(second)).toBe(1))
  } finally {
    opened.resolve()
    await first.close()
  }
})

check('commits with an epoch that a heartbeat has replaced meanwhile', 1, async (world, proxy) => {
  await world.start({ socketFactory: proxy.socketFactory })
  const [{ memberId, memberEpoch }] = (await describeStreamsGroup(client, world.name)).members as [never]
  proxy.once('TxnOffsetCommit', async () => {
    await world.start({ stateDir: join(world.stateDir, 'second') })
    await until(async () => {
      const { members } = await describeStreamsGroup(client, world.name)
      expect(members.find((one) => one.memberId === memberId)!.memberEpoch).toBeGreaterThan(memberEpoch)
    })
  })
  await world.write('a')
  await world.expectCounts('a')
  expect(world.recoveries).toEqual([])
})

check('recovers from a fenced producer and from a fenced member', 1, async (world, proxy) => {
  await world.start({ socketFactory: proxy.socketFactory })
  const { memberId } = (await describeStreamsGroup(client, world.name)).members[0]!
  proxy.once('EndTxn', () => terminateTransaction(client, `${world.name}-${memberId}`).then(() => {}))
  await world.write('a')
  await world.expectCounts('a')
  proxy.once('TxnOffsetCommit', async () => {
    const leave = { groupId: world.name, memberId, memberEpoch: -1 }
    await client.toCoordinator({ type: 'group', key: world.name }, 'StreamsGroupHeartbeat', leave)
  })
  await world.write('a')
  await world.expectCounts('aa')
  expect(world.recoveries).toHaveLength(2)
})

check('does not repeat a commit whose outcome was unknown at the close', 1, async (world, proxy) => {
  const config = { socketFactory: proxy.socketFactory, retry: { initialRetryTime: 100 } }
  const streams = await world.start(config)
  const lost = Promise.withResolvers<void>()
  proxy.once('EndTxn', async () => {
    proxy.once('EndTxn', async () => {
      lost.resolve()
      await streams.stopped.catch(() => {})
    })
    return 'lose-response'
  })
  await world.write('a')
  await lost.promise
  await expect(streams.close({ timeout: 0 })).rejects.toThrow('Closing timed out')
  await world.start()
  await world.write('a')
  await world.expectCounts('aa')
})

check('keeps no transaction open while an operator is slow', 1, async (world) => {
  const gate = Promise.withResolvers<string>()
  let calls = 0
  await world.write('ab')
  await world.start({}, (input) =>
    world.count(input.mapValuesAsync(async () => (++calls > 1 ? gate.promise : '')) as never),
  )
  await until(() => expect(calls).toBe(2))
  const { memberId } = (await describeStreamsGroup(client, world.name)).members[0]!
  expect(JSON.stringify(await listTransactions(client, { stateFilters: ['Ongoing'] }))).not.toContain(memberId)
  gate.resolve('')
  await world.expectCounts('ab')
})

check('stops at a failed record, or sends it to the dead-letter topic', 1, async (world) => {
  const define: Define = (input) => world.count(input.peek((key) => void JSON.parse(key!)))
  const streams = await world.start({}, define)
  await world.write('1x2')
  await expect(streams.stopped).rejects.toMatchObject({ topic: world.input, partition: 0, offset: 1 })
  expect(streams.state).toBe('ERROR')
  await world.createTopics(1, [`${world.name}-dlq`])
  await world.start({ deadLetterTopic: `${world.name}-dlq` }, define)
  await world.expectCounts('12')
  expect((await world.read(`${world.name}-dlq`)).map(({ key }) => String(key))).toEqual(['x'])
})

check('fails only the record whose event time or size the broker would reject', 1, async (world) => {
  const [topic, deadLetterTopic] = [`${world.name}-events`, `${world.name}-dlq`]
  await world.createTopics(1, [topic, deadLetterTopic])
  await world.write('fsa', { topic })
  await world.start({ deadLetterTopic }, (_, builder) =>
    builder
      .stream(topic, { ...TEXT, timestamp: ({ key, timestamp }) => timestamp + (key === 'f' ? 86_400_000 : 1) })
      .mapValues((value) => (value === 's' ? 's'.repeat(1_048_540) : value))
      .to(world.output, TEXT),
  )
  const keysOf = async (name: string) => (await world.read(name)).map(({ key }) => String(key))
  await until(async () => expect(await keysOf(world.output)).toEqual(['a']))
  expect(await keysOf(deadLetterTopic)).toEqual(['f', 's'])
  expect(world.logs).toContainEqual(expect.stringMatching(/offset 0 in the timestamp extractor: .* maxTimestampAhead/))
})

check('names the key of an aggregate that is too large for its changelog', 1, async (world) => {
  await world.write('abb')
  const streams = world.create({}, (input) =>
    input.groupByKey().reduce(() => 'x'.repeat(1_100_000), { store: 'counts' }),
  )
  await expect(streams.start().then(() => streams.stopped)).rejects.toThrow(/has key "b".* max.message.bytes/)
})

check('stops if unprocessed input was deleted, even before the first record', 1, async (world) => {
  await world.write('a')
  await (await world.start({ autoOffsetReset: 'latest' })).close()
  await world.write('bc')
  await deleteRecords(client, [{ topic: world.input, partition: 0, beforeOffset: 2 }])
  const streams = world.create({ autoOffsetReset: 'latest' })
  await expect(streams.start().then(() => streams.stopped)).rejects.toThrow(`Offset 1 of ${world.input}-0 is out of`)
})

check('does not count its input again after the committed offsets have expired', 1, async (world) => {
  await world.write('a')
  const first = await world.start()
  await world.expectCounts('a')
  await first.close()
  await client.toCoordinator({ type: 'group', key: world.name }, 'DeleteGroups', { groupsNames: [world.name] })
  await expect(world.start()).rejects.toThrow(`no committed offsets, but topic ${world.changelog} shows`)
  await commitOffsets(client, world.name, [{ topic: world.input, partition: 0, offset: 1 }])
  await world.start()
  await world.write('a')
  await world.expectCounts('aa')
})

const countWindows =
  (world: CountingWorld, size: number): Define =>
  (input) =>
    input
      .groupByKey()
      .windowedBy(TimeWindows.of(size, { grace: 0 }))
      .count({ store: 'counts' })
      .toStream()
      .selectKey(({ key }) => key)
      .to(world.output, { ...TEXT, value: Serdes.long })

check('keeps open windows after retention has emptied their changelog, or reports the loss', 1, async (world) => {
  for (const keys of ['a', 'aa']) {
    const streams = await world.start({}, countWindows(world, 10))
    await world.write('a', { timestamp: 1 })
    await world.expectCounts(keys)
    await streams.close()
    const changelog = { topic: world.changelog, partition: 0 }
    // The commit marker follows the record.
    const beforeOffset = 2 * keys.length
    await until(async () => expect(await offsetsAt(client, [changelog], OffsetTime.LATEST)).toEqual([beforeOffset]))
    await deleteRecords(client, [{ ...changelog, beforeOffset }])
  }
  const other = world.start({ stateDir: join(world.stateDir, 'other') }, countWindows(world, 10))
  await expect(other).rejects.toThrow('Cannot restore store counts of task 0_0')
})

check('logs late records, and does not start with another window size for a store', 1, async (world) => {
  for (const timestamp of [10, 1, 2, 11]) await world.write('a', { timestamp })
  const streams = await world.start({}, countWindows(world, 10))
  await world.expectCounts('aa')
  expect(world.logs.filter((line) => line.includes('late record'))).toHaveLength(1)
  await streams.close()
  await expect(world.start({}, countWindows(world, 5))).rejects.toThrow('has windows of 10 ms, but the topology')
})

check('names the record that is too large for the dead-letter topic', 1, async (world) => {
  await world.createTopics(1, [`${world.name}-dlq`])
  const config = { deadLetterTopic: `${world.name}-dlq`, maxRequestSize: 200 }
  const streams = await world.start(config, (input) => void input.peek((key) => void JSON.parse(key!)))
  await world.write('x')
  await expect(streams.stopped).rejects.toMatchObject({ topic: world.input, partition: 0, offset: 0 })
})

check('stops if the broker rejects an output', 1, async (world) => {
  await alterConfigs(client, { type: ConfigResourceType.TOPIC, name: world.output }, [['cleanup.policy', 'compact']])
  const streams = await world.start({}, (input) => {
    input.groupByKey().count({ store: 'counts' })
    input.selectKey(() => null).to(world.output, TEXT)
  })
  await world.write('a')
  await expect(streams.stopped).rejects.toThrow(`Failed to write to topic ${world.output}`)
})

check('processes at least once, and commits when its signal aborts', 1, async (world) => {
  const controller = new AbortController()
  const config = { processingGuarantee: 'at_least_once', commitInterval: 60_000, signal: controller.signal } as const
  const streams = await world.start(config)
  await world.write('a')
  await world.expectCounts('a')
  await world.write('a')
  await world.expectCounts('aa')
  controller.abort()
  await streams.stopped
  expect(await fetchCommitted(client, world.name, null)).toMatchObject([{ offset: 2 }])
})

check('queries windows and sessions', 1, async (world) => {
  for (const timestamp of [1, 12]) await world.write('a', { timestamp })
  const streams = await world.start({}, (input) => {
    input
      .groupByKey()
      .windowedBy(TimeWindows.of(10, { grace: 100 }))
      .count({ store: 'windows' })
    input
      .groupByKey()
      .windowedBy(SessionWindows.of(20, { grace: 0 }))
      .count({ store: 'sessions' })
  })
  await until(() => expect(streams.windowStore('windows').get('a', 10)).toBe(1))
  expect(await listOf(streams.windowStore('windows').fetch('a', 0, 9))).toEqual([{ key: 'a', start: 0, value: 1 }])
  expect(await listOf(streams.sessionStore('sessions').fetch('a'))).toEqual([
    { key: { key: 'a', window: { start: 1, end: 12 } }, value: 2 },
  ])
  expect(() => streams.store('windows')).toThrow('Query it with windowStore()')
})

check('reads a partition that was added to the smaller of two merged topics', 2, async (world) => {
  const topic = `${world.name}-small`
  await world.createTopics(1, [topic])
  await world.start({ repartitionPurgeInterval: 200 }, (input, builder) =>
    input
      .merge(builder.stream(topic, TEXT))
      .mapValues(() => 1)
      .to(world.output, { ...TEXT, value: Serdes.long }),
  )
  await createPartitions(client, [{ name: topic, count: 2 }])
  await until(() => world.write('a', { topic, partition: 1 }))
  await world.expectCounts('a')
})

check('reads an added partition from its beginning, although it started at the end', 1, async (world, proxy) => {
  await world.start({ autoOffsetReset: 'latest', socketFactory: proxy.socketFactory }, (input) =>
    input.mapValues(() => 1).to(world.output, { ...TEXT, value: Serdes.long }),
  )
  // The record is written before the instance learns of its task.
  proxy.once('StreamsGroupHeartbeat', async () => {
    await createPartitions(client, [{ name: world.input, count: 2 }])
    await until(() => world.write('a', { partition: 1 }))
  })
  await until(async () => expect(await fetchCommitted(client, world.name, null)).toHaveLength(2))
  await world.expectCounts('a')
})

check('does not start without its input topic', 0, async (world) => {
  await world.createTopics(1, [world.output])
  await expect(world.start()).rejects.toThrow(`(MISSING_SOURCE_TOPICS): Source topics ${world.input} are missing`)
})

check('does not start without its output topic', 0, async (world) => {
  await expect(world.start()).rejects.toThrow(`Output topics are missing: ${world.output}`)
})

check('does not start with a join of unequal partition counts, or with a locked state directory', 1, async (world) => {
  await world.createTopics(2, [`${world.name}-table`])
  const joining: Define = (input, builder) =>
    void input.join(builder.table(`${world.name}-table`, { ...TEXT, store: 'table' }), () => 1)
  await expect(world.start({}, joining)).rejects.toThrow('Joined topics need equal partition counts')
  await world.start()
  await expect(world.start()).rejects.toThrow('another instance of the application is using it')
})

check('rejects bad options, and closes while the broker does not respond', 0, async (world, proxy) => {
  expect(() => world.create({ commitIntervall: 1 } as object)).toThrow('Did you mean "commitInterval"?')
  expect(() => world.create({ applicationId: '../x' })).toThrow('Invalid applicationId')
  expect(() => world.create({ applicationServer: 'host' })).toThrow('Invalid applicationServer')
  const streams = world.create({ socketFactory: proxy.socketFactory })
  proxy.once('Metadata', () => streams.close())
  await streams.start()
  expect(streams.state).toBe('NOT_RUNNING')
})
