import { spawn } from 'node:child_process'
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

interface Ended {
  readonly code: number | null
  readonly out: string
  readonly err: string
}

/** Runs a `kavka` command against a cluster. */
function kavka(
  environment: Readonly<Record<string, string>>,
  args: readonly string[],
  input: string | Buffer = '',
  command = kavkaCommand,
): Promise<Ended> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [command, ...args], { env: { ...process.env, ...environment } })
    let out = ''
    let err = ''
    child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()))
    child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString()))
    child.on('close', (code) => resolve({ code, out, err }))
    child.stdin.end(input)
  })
}

test('creates, uses and deletes a topic and a group', async () => {
  const home = mkdtempSync(join(tmpdir(), 'kavka-home-'))
  const cluster = await ProcessCluster.start({ nodes: 1 })
  const environment = { KAVKA_BROKERS: cluster.bootstrap, XDG_CONFIG_HOME: home }
  const run = async (command: string, input?: string): Promise<string> => {
    const { code, out, err } = await kavka(environment, command.split(' '), input)
    expect({ command, code, err }).toEqual({ command, code: 0, err: '' })
    return out
  }
  try {
    await run('topic create orders --partitions 2 --replicas 1 --config retention.ms=3600000')
    expect(JSON.parse(await run('topic list --json'))).toEqual([{ topic: 'orders', partitions: 2, replicas: 1 }])
    expect(await run('produce orders --key-separator :', 'alice:3 pears\nalice:1 plum\n')).toMatch(
      /^Wrote 2 records to orders: partition \d, offset 0 to 1\.\n$/,
    )
    // The group reads one of the two records and commits its offset.
    expect(await run('consume orders --group shop --num 1')).toBe('alice\t3 pears\n')
    // The lag includes the unread record in the other partition.
    expect(JSON.parse(await run('group describe shop --json'))).toMatchObject([
      {
        lag: 1,
        lagSeconds: expect.any(Number),
        diagnosis: { cause: 'no-members' },
        partitions: [{ partition: 0 }, { partition: 1 }],
      },
    ])
    expect(await run('consume orders --group shop --end')).toBe('alice\t1 plum\n')
    expect(JSON.parse(await run('group describe shop --json'))).toMatchObject([
      { group: 'shop', state: 'Empty', lag: 0 },
    ])
    await run('group seek shop --to -1')
    expect(await run('consume orders --group shop --end')).toBe('alice\t1 plum\n')
    expect(await run('config list topic orders')).toMatch(/^retention.ms +3600000 +topic$/m)
    expect(await run('cluster health')).toMatch(/^HEALTHY +yes/)
    await run('topic create files --partitions 2 --replicas 1')
    await run('produce files -p 0 -K :', '\uFEFFkey:value\r\n')
    await run('produce files -p 0 --raw', 'two\r\nlines\n')
    expect(await run('consume files -p 0 --end --format [%k|%v]\\c')).toBe('[key|value][|two\r\nlines\n]')
    const groupsTool = join(dirname(kavkaCommand), 'kafka/kafka-consumer-groups.cjs')
    await kavka(
      {},
      `--bootstrap-server ${cluster.bootstrap} --group moved --topic files:0 --reset-offsets --to-earliest --execute`.split(
        ' ',
      ),
      '',
      groupsTool,
    )
    expect(await run('group describe moved')).toMatch(/^files +1 +- +0 [^]*No committed offset for 1 of 2 partitions/m)
    await run('group delete moved')
    await run('topic delete files')
    expect(await run('doctor')).toContain('Clients can reach every node from these bootstrap addresses.')
    expect(await run('complete -- topic delete o')).toBe('orders\n')
    await run('consume orders --group late --offset end --end')
    await run('produce orders later')
    expect(await run('consume orders --group late --end')).toBe('later\n')
    await run('group delete shop late')
    await run('topic delete orders --yes')
    const { code, err } = await kavka(environment, ['topic', 'describe', 'orders'])
    expect([code, err]).toEqual([1, 'kavka: Topic orders does not exist\n'])
  } finally {
    await cluster.dispose()
    rmSync(home, { recursive: true })
  }
}, 120_000)

test('produce and consume handle binary data, unusual line endings, repeated headers and a full disk', async () => {
  const home = mkdtempSync(join(tmpdir(), 'kavka-home-'))
  const cluster = await ProcessCluster.start({ nodes: 1 })
  const environment = { KAVKA_BROKERS: cluster.bootstrap, XDG_CONFIG_HOME: home }
  const run = (args: readonly string[], input?: string | Buffer): Promise<Ended> => kavka(environment, args, input)
  const full = openSync('/dev/full', 'w')
  const consoleConsumer = join(dirname(kavkaCommand), 'kafka', 'kafka-console-consumer.cjs')
  const codeOnFullDisk = (args: readonly string[], command = kavkaCommand): Promise<number | null> =>
    new Promise((resolve) => {
      spawn(process.execPath, [command, ...args], {
        env: { ...process.env, ...environment },
        stdio: ['ignore', full, 'ignore'],
      }).on('close', resolve)
    })
  try {
    await run(['topic', 'create', 'orders', '--partitions', '1'])
    await run(
      ['produce', 'orders', '-H', 'a=1', '-H', 'a=2'],
      Buffer.concat([Buffer.from('{"text":"one\u2028line"}\n'), Buffer.from([0xff, 0xfe, 0x0a])]),
    )
    const tooLong = await run(
      ['produce', 'notes', '--create', '-X', 'max.request.size=1000'],
      `short\n${'long'.repeat(1_000)}\nshort\n`,
    )
    expect(tooLong.code).toBe(1)
    expect(tooLong.err).toMatch(/^kavka: notes: record 2: The message is .*; 1 of the first 2 records were written\n$/)
    expect(await codeOnFullDisk(['consume', 'orders', '--group', 'shop', '--end'])).toBe(1)
    expect(await codeOnFullDisk(['topic', 'list'])).toBe(1)
    await codeOnFullDisk(
      ['--bootstrap-server', cluster.bootstrap, '--topic', 'orders', '--group', 'shop', '--from-beginning'],
      consoleConsumer,
    )
    const { out } = await run(['consume', 'orders', '--group', 'shop', '--end', '--json'])
    const records = out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { readonly value: unknown; readonly headers: unknown })
    expect(records.map(({ value }) => value)).toEqual(['{"text":"one\u2028line"}', { base64: '//4=' }])
    expect(records[0]!.headers).toEqual([
      { key: 'a', value: '1' },
      { key: 'a', value: '2' },
    ])
    const producer = new Kafka({ brokers: [cluster.bootstrap], logLevel: logLevel.NOTHING }).producer({
      transactionalId: 'till',
    })
    await producer.connect()
    const open = await producer.transaction()
    await open.send({ topic: 'orders', messages: [{ value: 'open' }] })
    // The consumer stops at the last stable offset instead of waiting for the open transaction.
    const committed = await run([
      'consume',
      'orders',
      '--end',
      '-X',
      'isolation.level=read_committed',
      '--format',
      '%o',
    ])
    await open.abort()
    await producer.disconnect()
    expect(committed.out).toBe('0\n1\n')
    expect(await run(['topic', 'trim', 'orders', '--before', 'end', '-p', '7'])).toEqual({
      code: 1,
      out: '',
      err: 'kavka: Topic orders has no partition 7\n',
    })
    await run(['config', 'set', 'topic', 'orders', 'cleanup.policy=compact'])
    expect((await run(['topic', 'trim', 'orders', '--before', 'end', '-y'])).err).toContain('cleanup.policy=compact,')
  } finally {
    closeSync(full)
    await cluster.dispose()
    rmSync(home, { recursive: true })
  }
}, 120_000)

test('errors for common mistakes name the cause and the fix', async () => {
  const home = mkdtempSync(join(tmpdir(), 'kavka-home-'))
  const cluster = await ProcessCluster.start({ nodes: 1 })
  const environment = { KAVKA_BROKERS: cluster.bootstrap, XDG_CONFIG_HOME: home }
  const errorOf = async (command: string): Promise<string> => {
    const { code, err } = await kavka(environment, command.split(' '))
    expect({ command, code }).toEqual({ command, code: 1 })
    return err
  }
  try {
    await kavka(environment, ['produce', 'orders', 'a', '--create'])
    await kavka(environment, ['consume', 'orders', '--group', 'shop', '--end'])
    const shareConsumer = join(dirname(kavkaCommand), 'kafka', 'kafka-console-share-consumer.cjs')
    await kavka(
      {},
      ['--bootstrap-server', cluster.bootstrap, '--topic', 'orders', '--group', 'workers', '--timeout-ms', '500'],
      '',
      shareConsumer,
    )
    expect(await errorOf('group describe shup')).toBe('kavka: group shup does not exist. Did you mean shop?\n')
    expect((await kavka(environment, ['group', 'describe', 'workers'])).out).toMatch(/^type +share$/m)
    expect(await errorOf('config set topic nope retention.ms=3')).toMatch(/^kavka: nope: ./)
    expect(await errorOf('config list topic nope')).toBe('kavka: nope: the topic or partition does not exist\n')
    expect(await errorOf('config list broker 7')).toBe('kavka: Broker 7 is not running; running brokers: 1\n')
    const misspelled = 'config set broker all log.retention.mss=3600000 log.retention.ms=3600000'
    expect(await errorOf(misspelled)).toContain(
      'Unknown broker setting log.retention.mss (did you mean log.retention.ms?)',
    )
    expect((await kavka(environment, ['config', 'list', 'broker', 'all'])).out).not.toContain('log.retention')
    expect((await kavka(environment, [...misspelled.split(' '), '--force'])).code).toBe(0)
    expect(await errorOf(misspelled)).toContain('Unknown broker setting')
    expect(await errorOf('config set broker 1 listener.name.plaintext.max.conections=9')).toContain(
      'did you mean max.connections',
    )
    expect(await errorOf('cluster helth')).toContain(
      '(info, health, rebalance, grow, upgrade) nor an existing directory',
    )
    expect(await errorOf('config set broker 7 log.retention.ms=3600000')).toBe(
      'kavka: Broker 7 is not running; running brokers: 1\n',
    )
    expect(await errorOf('topic create copied --replication-factor 3')).toContain('copied: ')
    const port = cluster.bootstrap.split(':')[1]!
    expect(await errorOf('profile create shop --brokers shop:x')).toBe(
      "kavka: invalid address 'shop:x': expected host:port\n",
    )
    const created = await kavka(environment, ['profile', 'create', 'shop', '--brokers', 'shop:9092'])
    expect(created.out).toBe(
      `Selected profile shop (shop:9092), but KAVKA_BROKERS=${cluster.bootstrap} overrides it in this shell.\n`,
    )
    expect(await errorOf('profile create shop --brokers other:9092')).toContain('add --replace')
    const planned = await kavka(environment, ['profile', 'delete', 'shop', '--dry-run', '--json'])
    expect(JSON.parse(planned.out)).toMatchObject({ steps: [{ action: 'replace' }], refusals: [] })
    expect((await kavka(environment, ['profile', 'delete', 'shop'])).out).toBe(
      'Deleted profile shop. No profile is selected; commands connect to 127.0.0.1:9092.\n',
    )
    expect(await errorOf('dev --port nine')).toContain('--port must be a whole number')
    expect(await errorOf(`dev --port ${port}`)).toContain(
      `kavka: port ${port} or ${Number(port) + 100} is in use, perhaps by another `,
    )
  } finally {
    await cluster.dispose()
    rmSync(home, { recursive: true })
  }
}, 120_000)
