/** Each dead-letter record is redriven exactly once, even if the command is killed or runs concurrently. */
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { Consumer, KafkaClient, listOffsets, OffsetTime, Producer } from '@kavka/client'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const LETTERS = 6_000

let cluster: ProcessCluster
beforeEach(async () => {
  const guarded = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  }
  cluster = await ProcessCluster.start({ nodes: 1, properties: guarded })
  await finished(kavka('topic create jobs --partitions 1 --replicas 1'))
  await finished(kavka('topic create dlq.jobs --partitions 2 --replicas 1'))
  await writeLetters(LETTERS)
}, 60_000)
afterEach(() => cluster.dispose())

function kavka(command: string): ChildProcess {
  return spawn(process.execPath, [kavkaCommand, ...command.split(' '), '--brokers', cluster.bootstrap], {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
}

async function finished(child: ChildProcess): Promise<{ readonly code: number | null; readonly said: string }> {
  let said = ''
  for (const stream of [child.stdout!, child.stderr!])
    stream.on('data', (text) => {
      said += String(text)
    })
  const [code] = (await once(child, 'close')) as [number | null]
  return { code, said }
}

/** `partition` is the source partition of the records. */
async function writeLetters(count: number, partition = 0): Promise<void> {
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap })
  const origin = { topic: 'jobs', partition: String(partition), offset: '0' }
  const headers = Object.entries(origin).map(([name, value]) => ({
    key: `__dlq.errors.${name}`,
    value: Buffer.from(value),
  }))
  for (let letter = 0; letter < count; letter++)
    void producer.send({ topic: 'dlq.jobs', partition: letter % 2, value: Buffer.from(String(letter)), headers })
  await producer.close()
}

/** Returns the log end offset of the queue, including uncommitted records. */
async function endOfJobs(client: KafkaClient): Promise<number> {
  const [end] = await listOffsets(client, [{ topic: 'jobs', partition: 0, time: OffsetTime.LATEST }])
  return end!.value!.offset
}

async function sentBack(): Promise<number[]> {
  const consumer = new Consumer({
    'bootstrap.servers': cluster.bootstrap,
    'isolation.level': 'read_committed',
    'auto.offset.reset': 'earliest',
  })
  const values: number[] = []
  try {
    consumer.assign([{ topic: 'jobs', partition: 0 }])
    const end = await endOfJobs(consumer.client)
    while ((consumer.position({ topic: 'jobs', partition: 0 }) ?? 0) < end)
      values.push(...(await consumer.poll(200)).map(({ value }) => Number(value)))
  } finally {
    await consumer.close()
  }
  return values.toSorted((one, other) => one - other)
}

const all = Array.from({ length: LETTERS }, (_, letter) => letter)

test('a repeatedly killed redrive resumes where it stopped', async () => {
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  try {
    for (let kills = 0; kills < 4; kills++) {
      const before = await endOfJobs(client)
      const redrive = kavka('queue redrive dlq.jobs --yes')
      const ended = finished(redrive)
      await eventually(async () => (await endOfJobs(client)) > before, { what: 'records are sent back', everyMs: 1 })
      redrive.kill('SIGKILL')
      await ended
    }
    expect(await finished(kavka('queue redrive dlq.jobs --yes'))).toMatchObject({
      code: 0,
      said: expect.stringContaining('records to jobs.'),
    })
    expect(await sentBack()).toEqual(all)
  } finally {
    client.close()
  }
}, 120_000)

test('of two concurrent redrives, the later one continues and the earlier one reports why it stopped', async () => {
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  try {
    const earlier = kavka('queue redrive dlq.jobs --yes')
    const ended = finished(earlier)
    await eventually(async () => (await endOfJobs(client)) > 0, { what: 'records are sent back', everyMs: 1 })
    // Pause the first redrive until the second has started.
    earlier.kill('SIGSTOP')
    const later = await finished(kavka('queue redrive dlq.jobs --yes'))
    earlier.kill('SIGCONT')
    expect(later.code).toBe(0)
    expect(await ended).toMatchObject({
      code: 1,
      said: expect.stringContaining('fenced by another redrive of the same topic'),
    })
    expect(await sentBack()).toEqual(all)
  } finally {
    client.close()
  }
}, 120_000)

test('a principal without access to the transactional ID can still redrive, with a warning', async () => {
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  try {
    const [TRANSACTIONAL_ID, LITERAL, WRITE, ALLOW] = [5, 3, 4, 3]
    // Once a resource has an ACL, principals without a matching ACL are denied.
    const { results } = await client.toController('CreateAcls', {
      creations: [
        {
          resourceType: TRANSACTIONAL_ID,
          resourceName: 'redrive.dlq.jobs',
          resourcePatternType: LITERAL,
          principal: 'User:ada',
          host: '*',
          operation: WRITE,
          permissionType: ALLOW,
        },
      ],
    })
    expect(results.map(({ errorCode }) => errorCode)).toEqual([0])
    const { code, said } = await finished(kavka('queue redrive dlq.jobs --yes'))
    expect(code).toBe(0)
    expect(said).toMatch(
      /^Not authorized to use transactional ID redrive\.dlq\.jobs\. .*\nSent 6000 records to jobs\.\n$/,
    )
    expect(await sentBack()).toEqual(all)
  } finally {
    client.close()
  }
}, 120_000)

test('--again preserves the progress, and a record whose source partition is gone goes to another partition', async () => {
  const redrive = async (more = ''): Promise<string> =>
    (await finished(kavka(`queue redrive dlq.jobs --yes${more}`))).said
  expect(await redrive()).toBe('Sent 6000 records to jobs.\n')
  expect(await redrive(' --again --num 10')).toBe('Sent 10 records to jobs.\n')
  expect(await redrive()).toBe('No records to redrive.\n')
  await writeLetters(1, 7)
  expect(await redrive()).toBe('Sent 1 record to jobs.\n')
}, 60_000)

test('records of a deleted topic require --to and do not re-create the topic', async () => {
  await finished(kavka('topic delete jobs --yes'))
  expect(await finished(kavka('queue redrive dlq.jobs --yes'))).toEqual({
    code: 1,
    said: expect.stringMatching(
      /^kavka: cannot redrive offset 0 of dlq.jobs-\d: source topic jobs does not exist .* use --to TOPIC/,
    ),
  })
  expect(await finished(kavka('topic describe jobs'))).toMatchObject({ code: 1 })
  await finished(kavka('topic create other --partitions 1'))
  expect(await finished(kavka('queue redrive dlq.jobs --yes --to other'))).toEqual({
    code: 0,
    said: 'Sent 6000 records to other.\n',
  })
}, 60_000)

test('non-transactional producer settings do not prevent a redrive', async () => {
  const { code, said } = await finished(
    kavka('queue redrive dlq.jobs --yes --num 10 -X acks=1 -X enable.idempotence=false'),
  )
  expect([code, said]).toEqual([0, 'Sent 10 records to jobs.\n'])
}, 60_000)

test('a rejected record stops a redrive at its offset, and --skip-rejected sends the rest', async () => {
  await finished(
    kavka('topic create state --partitions 1 --config cleanup.policy=compact --config max.message.bytes=20100'),
  )
  await finished(kavka('topic create dlq.state --partitions 1'))
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap })
  const headers = Object.entries({ topic: 'state', partition: '0', offset: '0' }).map(([name, value]) => ({
    key: `__dlq.errors.${name}`,
    value: Buffer.from(value),
  }))
  // The last value is incompressible, and fits only without the overhead of gzip framing. A compacted topic rejects a
  // null key.
  const records = [
    ['a', 10],
    [null, 10],
    ['c', 20_020],
  ] as const
  for (const [key, bytes] of records)
    await producer.send({ topic: 'dlq.state', key: key && Buffer.from(key), value: randomBytes(bytes), headers })
  await producer.close()

  expect(await finished(kavka('queue redrive dlq.state --yes'))).toEqual({
    code: 1,
    said: expect.stringMatching(
      /^kavka: cannot redrive offset 1 of dlq.state-0: .* Already sent: 1 record to state\.\n$/,
    ),
  })
  expect(await finished(kavka('queue redrive dlq.state --yes --skip-rejected'))).toEqual({
    code: 0,
    said: expect.stringMatching(
      /^Skipping offset 1 .*\nSent 1 record to state\.\nSkipped 1 record that the destination rejected\.\n$/,
    ),
  })
}, 60_000)
