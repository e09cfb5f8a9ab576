/** `kavka streams`, and `kavka group seek` on a streams group. */
import { fetchCommitted, KafkaClient, Producer } from '@kavka/client'
import { startCluster } from '@kavka/kavka/testing'
import { runKavka } from '../support/process/run-kavka.ts'
import { CountingWorld, TEXT, until } from './counting-world.ts'
import type { Define } from './counting-world.ts'

const TIMEOUT_MS = 60_000
let cluster: Awaited<ReturnType<typeof startCluster>>
let client: KafkaClient
let producer: Producer
let world: CountingWorld
let tests = 0

const kavka = (line: string) => runKavka(cluster.bootstrap.join(), line)
const failure = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) })
const failingAtX: Define = (input) =>
  world.count(
    input.peek((key) => {
      if (key === 'x') throw new Error('bad record')
    }),
  )

beforeAll(async () => {
  cluster = await startCluster({
    properties: { 'group.streams.initial.rebalance.delay.ms': 0, 'group.streams.assignment.interval.ms': 0 },
  })
  client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap.join() })
  producer = new Producer({ 'bootstrap.servers': cluster.bootstrap.join() })
}, TIMEOUT_MS)

afterAll(async () => {
  producer.abort()
  client.close()
  await cluster.stop()
}, TIMEOUT_MS)

beforeEach(() => {
  world = new CountingWorld(`app${tests++}`, producer, client)
  return world.createTopics(1)
})

afterEach(() => world.close())

test(
  'seek rejects a rewind, and reset recomputes the results with the old state directory',
  async () => {
    const define: Define = (input) => world.count(input.repartition({ name: 'r', ...TEXT }))
    await world.write('aab')
    const first = await world.start({}, define)
    await world.expectCounts('aab')
    expect(await kavka(`streams reset ${world.name}`)).toMatchObject(failure('stop all instances'))
    await first.close()
    expect(await kavka(`group seek ${world.name} --to start`)).toMatchObject(failure('kavka streams reset'))
    expect((await kavka(`streams reset ${world.name} --dry-run`)).stdout).toContain(world.changelog)
    expect(await kavka(`streams reset ${world.name}`)).toMatchObject({ status: 0 })
    await world.start({ autoOffsetReset: 'latest' }, define)
    await until(async () => expect(await world.read(world.output)).toHaveLength(6))
    expect((await world.read(world.output)).map(({ value }) => value!.readBigInt64BE()).join('')).toBe('121121')
  },
  TIMEOUT_MS,
)

test(
  'skip passes only the failed record, and keeps the metadata',
  async () => {
    await world.write('aaxab')
    await expect(world.start({}, failingAtX).then(({ stopped }) => stopped)).rejects.toThrow('bad record')
    const command = /"kavka (streams skip [^"]*)"/.exec(world.logs.join())![1]!
    const [before] = await fetchCommitted(client, world.name, null)
    expect(await kavka(command.replace(/2$/, '3'))).toMatchObject(failure('would be lost'))
    expect(await kavka(command)).toMatchObject({ status: 0 })
    expect(await kavka(command)).toMatchObject(failure('already at offset 3'))
    expect(await fetchCommitted(client, world.name, null)).toMatchObject([{ offset: 3, metadata: before!.metadata }])
    await world.start({}, failingAtX)
    await world.expectCounts('aaab')
  },
  TIMEOUT_MS,
)

test(
  'skip rejects a second record of a sorted input, because earlier records are not processed',
  async () => {
    const define: Define = (input, builder) => {
      const table = input.repartition({ name: 'rows', ...TEXT }).toTable({ store: 'rows', ...TEXT })
      // The join takes the later offsets first.
      const stream = input.process<string, string>((context) => ({ key, timestamp }) => {
        context.forward(key!, key!, { timestamp: key === 'a' ? timestamp : timestamp - 60_000 })
      })
      const joined = stream.repartition({ name: 'r', ...TEXT }).leftJoin(table, String, { name: 'j', ...TEXT })
      failingAtX(joined, builder)
    }
    await world.write('aaxb')
    await expect(world.start({}, define).then(({ stopped }) => stopped)).rejects.toThrow('bad record')
    const command = /"kavka (streams skip [^"]*)"/.exec(world.logs.join())![1]!
    expect(await kavka(command)).toMatchObject({ status: 0 })
    const next = command.replace(/\d+$/, (offset) => String(Number(offset) + 1))
    expect(await kavka(next)).toMatchObject(failure('Run the application first'))
    await world.start({}, define)
    await world.expectCounts('aab')
  },
  TIMEOUT_MS,
)

test(
  'redrive sends each committed dead-letter record once, with its event time, and skips late records',
  async () => {
    await world.createTopics(1, ['failed'])
    const timestamp = Date.now() - 60_000
    await world.write('xa', { timestamp })
    const first = await world.start({ deadLetterTopic: 'failed' }, failingAtX)
    await world.expectCounts('a')
    await first.close()
    const aborting = new Producer({ 'bootstrap.servers': cluster.bootstrap.join(), 'transactional.id': 'aborting' })
    await aborting.initTransactions()
    aborting.beginTransaction()
    await aborting.send((await world.read('failed'))[0]!)
    await aborting.abortTransaction()
    aborting.abort()
    expect(await kavka('streams redrive failed')).toMatchObject({
      stdout: `Sent 1 record to ${world.input}.\n`,
      stderr: expect.stringContaining('both the original and the redriven record'),
    })
    const failed = (await world.read('failed'))[0]!
    expect(failed.timestamp).toBeGreaterThanOrEqual(timestamp + 60_000)
    await producer.send({ ...failed, headers: failed.headers.filter(({ key }) => /topic|partition|offset/.test(key)) })
    expect((await kavka('streams redrive failed')).stderr).toContain('Skipping late records')
    expect((await kavka('streams redrive failed')).stdout).toBe('No records to redrive.\n')
    expect((await world.read(world.input)).slice(2)).toMatchObject([{ timestamp, headers: [] }])
    await world.start()
    await world.expectCounts('ax')
  },
  TIMEOUT_MS,
)
