import { AcknowledgeType, Producer, ShareConsumer } from '@kavka/client'
import type { ShareRecord } from '@kavka/client'
import { succeeded } from '../../compat/check.ts'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const HOUR_MS = 3_600_000

let cluster: ProcessCluster
beforeEach(async () => {
  cluster = await ProcessCluster.start({ nodes: 1 })
}, 30_000)
afterEach(() => cluster.dispose())

async function kavka(command: string): Promise<string> {
  return succeeded(
    await runCommand(process.execPath, [kavkaCommand, ...command.split(' '), '--brokers', cluster.bootstrap]),
  )
}

test.each([
  ['the letters have copies of the records', 'true'],
  ['the letters only say where the records are', 'false'],
])(
  'dead-letter records are redriven exactly once: %s',
  async (_, copies) => {
    const worker = new ShareConsumer(
      { 'bootstrap.servers': cluster.bootstrap, 'group.id': 'workers', 'share.acknowledgement.mode': 'explicit' },
      ['jobs'],
    )
    const take = async (count: number, type: AcknowledgeType): Promise<string[]> => {
      const taken: ShareRecord[] = []
      await eventually(
        async () => {
          const records = await worker.poll(200)
          for (const record of records) worker.acknowledge(record, type)
          taken.push(...records)
          return taken.length >= count
        },
        { what: `${count} records are taken` },
      )
      await worker.commit()
      return taken
        .map(({ key, value, headers }) => `${key} ${value} ${headers.map((header) => `${header.key}=${header.value}`)}`)
        .toSorted()
    }
    try {
      await kavka('topic create jobs --partitions 2 --replicas 1')
      await kavka('topic create dlq.jobs --replicas 1 --config errors.deadletterqueue.group.enable=true')
      await kavka(
        `config set group workers errors.deadletterqueue.topic.name=dlq.jobs errors.deadletterqueue.copy.record.enable=${copies}`,
      )
      await kavka('produce jobs --key ann --header from=shop mail print')
      const jobs = ['ann mail from=shop', 'ann print from=shop']
      expect(await take(2, AcknowledgeType.REJECT)).toEqual(jobs)
      expect(await kavka('queue redrive dlq.jobs --yes')).toBe('Sent 2 records to jobs.\n')
      expect(await take(2, AcknowledgeType.ACCEPT)).toEqual(jobs)
      expect(await kavka('queue redrive dlq.jobs --yes')).toBe('No records to redrive.\n')
    } finally {
      await worker.close()
    }
  },
  60_000,
)

test('cluster health names a blocked DLQ, and a redrive restores large and keyless records from a compacted one', async () => {
  const servers = { 'bootstrap.servers': cluster.bootstrap }
  const producer = new Producer({ ...servers, 'compression.type': 'zstd', 'max.request.size': '5000000' })
  const worker = new ShareConsumer({ ...servers, 'group.id': 'workers', 'share.acknowledgement.mode': 'explicit' }, [
    'jobs',
  ])
  const take = async (type: AcknowledgeType): Promise<string[]> => {
    const taken: ShareRecord[] = []
    await eventually(
      async () => {
        const records = await worker.poll(200)
        for (const record of records) worker.acknowledge(record, type)
        return taken.push(...records) >= 3
      },
      { what: 'three records are delivered' },
    )
    return taken.map(({ key, value, headers }) => `${key} ${value?.length} ${headers.length}`)
  }
  try {
    await kavka('topic create jobs --partitions 1 --replicas 1')
    await kavka('topic create dlq.jobs --replicas 1 --config cleanup.policy=compact')
    await kavka('config set group workers errors.deadletterqueue.topic.name=dlq.jobs')
    await producer.send({ topic: 'jobs', value: Buffer.alloc(1_400_000, 'x') })
    await producer.send({ topic: 'jobs', key: Buffer.from('deleted'), value: null })
    await producer.send({ topic: 'jobs', value: Buffer.from('small') })
    const jobs = ['null 1400000 0', 'deleted undefined 0', 'null 5 0']
    expect(await take(AcknowledgeType.REJECT)).toEqual(jobs)
    const committed = worker.commit()
    const blocked =
      /BLOCKED DEAD-LETTER QUEUES[^]*jobs-0 +group workers, DLQ topic dlq\.jobs: errors\.deadletterqueue\.group\.enable/
    await eventually(async () => blocked.test(await kavka('cluster health')), { what: 'the DLQ is reported' })
    await kavka('config set topic dlq.jobs errors.deadletterqueue.group.enable=true')
    await committed
    await eventually(async () => !blocked.test(await kavka('cluster health')), { what: 'the DLQ is written' })
    expect(await kavka('queue redrive dlq.jobs --yes')).toBe('Sent 3 records to jobs.\n')
    expect(await take(AcknowledgeType.ACCEPT)).toEqual(jobs)
  } finally {
    producer.abort()
    await worker.close()
  }
}, 60_000)

test('a share group starts at its configured offset and reads committed transactions', async () => {
  const servers = { 'bootstrap.servers': cluster.bootstrap }
  const plain = new Producer(servers)
  const transactional = new Producer({ ...servers, 'transactional.id': 'shop' })
  const worker = new ShareConsumer({ ...servers, 'group.id': 'careful' }, ['jobs'])
  const write = (producer: Producer, value: string, timestamp = Date.now()) =>
    producer.send({ topic: 'jobs', value: Buffer.from(value), timestamp })
  const given: string[] = []
  const untilGiven = (value: string): Promise<unknown> =>
    eventually(
      async () => {
        given.push(...(await worker.poll(200)).map((record) => String(record.value)))
        return given.includes(value)
      },
      { what: `${value} is given to a member` },
    )
  try {
    await kavka('topic create jobs --partitions 1 --replicas 1')
    await kavka('config set group careful share.auto.offset.reset=by_duration:PT1H')
    await write(plain, 'too old', Date.now() - 2 * HOUR_MS)
    await write(plain, 'young enough', Date.now() - HOUR_MS / 2)
    await transactional.initTransactions()
    transactional.beginTransaction()
    await write(transactional, 'aborted')
    await transactional.abortTransaction()
    transactional.beginTransaction()
    await write(transactional, 'committed')
    await write(plain, 'behind it')
    await untilGiven('young enough')
    expect(await worker.poll(300)).toEqual([])
    await transactional.commitTransaction()
    await untilGiven('behind it')
    expect(given).toEqual(['young enough', 'committed', 'behind it'])
  } finally {
    for (const producer of [plain, transactional]) producer.abort()
    await worker.close()
  }
}, 60_000)

test('a failing job outlives the default delivery limit and a restart, and group describe names it', async () => {
  const worker = new ShareConsumer(
    { 'bootstrap.servers': cluster.bootstrap, 'group.id': 'workers', 'share.acknowledgement.mode': 'explicit' },
    ['jobs'],
  )
  const failUntil = (deliveryCount: number): Promise<unknown> =>
    eventually(
      async () => {
        const records = await worker.poll(200)
        for (const record of records)
          worker.acknowledge(record, String(record.value) === 'bad' ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT)
        await worker.commit()
        return records.some((record) => record.deliveryCount >= deliveryCount)
      },
      { what: `delivery ${deliveryCount} has failed`, withinMs: 30_000 },
    )
  try {
    await kavka('produce jobs good bad --create')
    await failUntil(5)
    await cluster.node(1).signal('SIGKILL')
    await cluster.startAll()
    await failUntil(6)
    const reported = /fail to process 1 record of jobs-0[^]*at offset 1 and was delivered \d+ times/
    await eventually(async () => reported.test(await kavka('group describe workers')), { what: 'the job is reported' })
  } finally {
    await worker.close()
  }
}, 60_000)
