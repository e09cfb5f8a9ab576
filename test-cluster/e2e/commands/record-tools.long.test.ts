import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const commands = `${__dirname}/../../../packages/kavka/bin/kafka/`
let cluster: ProcessCluster

beforeAll(async () => {
  cluster = await ProcessCluster.start({ nodes: 1 })
}, 60_000)
afterAll(() => cluster.dispose())

/** Starts a tool as users do. */
function start(tool: string, ...args: readonly string[]): ChildProcess {
  return spawn(process.execPath, [`${commands}${tool}.cjs`, '--bootstrap-server', cluster.bootstrap, ...args], {
    stdio: 'pipe',
  })
}

interface Finished {
  readonly out: Buffer
  readonly err: string
  readonly exitCode: number | null
}

function finished(child: ChildProcess, input: Buffer | null = null): Promise<Finished> {
  const [out, err]: [Buffer[], Buffer[]] = [[], []]
  child.stdout!.on('data', (chunk: Buffer) => out.push(chunk))
  child.stderr!.on('data', (chunk: Buffer) => err.push(chunk))
  child.stdin!.end(input ?? undefined)
  return new Promise((resolve) => {
    child.on('close', (exitCode) => resolve({ out: Buffer.concat(out), err: Buffer.concat(err).toString(), exitCode }))
  })
}

test('records round-trip byte for byte, and the consumer prints its count when it finishes or is stopped', async () => {
  const lines = Array.from({ length: 20_000 }, (_, index) =>
    Buffer.concat([Buffer.from(`${index} `), Buffer.from([0xff, 0x00, 0xc3]), Buffer.alloc(80, 'x')]),
  )
  const input = Buffer.concat(lines.flatMap((line) => [line, Buffer.from('\n')]))
  expect(await finished(start('kafka-console-producer', '--topic', 'bytes'), input)).toMatchObject({
    err: '',
    exitCode: 0,
  })
  const reader = start(
    'kafka-console-consumer',
    '--topic',
    'bytes',
    '--from-beginning',
    '--max-messages',
    String(lines.length),
  )
  const read = await finished(reader)
  expect(read.out.equals(input)).toBe(true)
  expect(read).toMatchObject({ err: `Processed a total of ${lines.length} messages\n`, exitCode: 0 })

  const cutOff = start('kafka-console-consumer', '--topic', 'bytes', '--from-beginning')
  cutOff.stdout!.once('data', () => cutOff.stdout!.destroy())
  expect((await finished(cutOff)).err).toMatch(
    /^Unable to write to standard out, closing consumer.\nProcessed a total of \d+ messages\n$/,
  )

  const stopped = start('kafka-console-consumer', '--topic', 'bytes', '--from-beginning')
  stopped.stdout!.once('data', () => stopped.kill('SIGINT'))
  const { err, exitCode } = await finished(stopped)
  expect(err).toMatch(/^Processed a total of \d+ messages\n$/)
  expect(exitCode).toBe(130)
}, 60_000)

test('a share group redelivers records that the console consumer releases, but not those it accepts', async () => {
  await finished(start('kafka-console-producer', '--topic', 'jobs'), Buffer.from('one\ntwo\nthree\n'))
  await finished(
    start(
      'kafka-configs',
      '--alter',
      '--entity-type',
      'groups',
      '--entity-name',
      'workers',
      '--add-config',
      'share.auto.offset.reset=earliest',
    ),
  )
  const read = async (...args: readonly string[]): Promise<string> => {
    const { out, err, exitCode } = await finished(
      start(
        'kafka-console-share-consumer',
        '--topic',
        'jobs',
        '--group',
        'workers',
        '--formatter-property',
        'print.delivery=true',
        ...args,
      ),
    )
    expect([err, exitCode]).toEqual([expect.stringMatching(/^Processed a total of \d messages\n$/), 0])
    return out.toString()
  }
  expect(await read('--max-messages', '2', '--release')).toBe('Delivery:1\tone\nDelivery:1\ttwo\n')
  expect(await read('--max-messages', '1')).toBe('Delivery:2\tone\n')
  expect(await read('--max-messages', '1', '--reject')).toMatch(/two\n$/)
  expect(await read('--max-messages', '1')).toMatch(/three\n$/)
}, 60_000)

test('the verifiable tools report their events as JSON', async () => {
  const withoutTimes = ({ out }: Finished): unknown[] =>
    out
      .toString()
      .trim()
      .split('\n')
      .map((line) => {
        const { timestamp, avg_throughput: _rate, ...event } = JSON.parse(line) as Record<string, unknown>
        expect(typeof timestamp).toBe('number')
        return event
      })
  const written = await finished(
    start(
      'kafka-verifiable-producer',
      '--topic',
      'checked',
      '--max-messages',
      '2',
      '--value-prefix',
      '7',
      '--repeating-keys',
      '1',
    ),
  )
  expect(withoutTimes(written)).toEqual([
    { name: 'startup_complete' },
    { name: 'producer_send_success', key: '0', value: '7.0', topic: 'checked', partition: 0, offset: 0 },
    { name: 'producer_send_success', key: '0', value: '7.1', topic: 'checked', partition: 0, offset: 1 },
    { name: 'shutdown_complete' },
    { name: 'tool_data', sent: 2, acked: 2, target_throughput: -1 },
  ])
  const checked = { topic: 'checked', partition: 0 }
  const consumer = start(
    'kafka-verifiable-consumer',
    '--topic',
    'checked',
    '--group-id',
    'checkers',
    '--max-messages',
    '2',
    '--verbose',
  )
  expect(withoutTimes(await finished(consumer))).toEqual([
    { name: 'startup_complete' },
    { name: 'partitions_assigned', partitions: [checked] },
    { name: 'record_data', key: '0', value: '7.0', ...checked, offset: 0 },
    { name: 'record_data', key: '0', value: '7.1', ...checked, offset: 1 },
    { name: 'records_consumed', count: 2, partitions: [{ ...checked, count: 2, minOffset: 0, maxOffset: 1 }] },
    { name: 'offsets_committed', offsets: [{ ...checked, offset: 2 }], success: true },
    { name: 'partitions_revoked', partitions: [checked] },
    { name: 'shutdown_complete' },
  ])
}, 60_000)
