import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { alterShareGroupOffsets, KafkaClient, Producer } from '@kavka/client'
import { buildBatch } from '@kavka/protocol'
import { freePorts } from '@kavka/testkit'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const TIMEOUT_MS = 60_000

let cluster: ProcessCluster
let saslPort: number

beforeAll(async () => {
  saslPort = (await freePorts(1))[0]!
  cluster = await ProcessCluster.start({
    nodes: 1,
    moreListeners: [`SASL_PLAINTEXT://127.0.0.1:${saslPort}`],
    properties: {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'transaction.partition.verification.enable': 'false',
    },
  })
}, TIMEOUT_MS)

afterAll(() => cluster.dispose())

function start(command: string) {
  const env = { ...process.env, KAVKA_BROKERS: cluster.bootstrap, XDG_CONFIG_HOME: cluster.directory }
  return spawn(process.execPath, [kavkaCommand, ...command.split(' ')], { env })
}

function kavka(command: string, input = ''): Promise<{ code: number | null; out: string; err: string }> {
  return new Promise((resolve) => {
    const child = start(command)
    const output = { out: '', err: '' }
    child.stdout.on('data', (chunk: Buffer) => (output.out += chunk.toString()))
    child.stderr.on('data', (chunk: Buffer) => (output.err += chunk.toString()))
    child.on('close', (code) => resolve({ code, ...output }))
    child.stdin.end(input)
  })
}

async function run(command: string, input?: string): Promise<string> {
  const result = await kavka(command, input)
  if (result.code !== 0) throw new Error(`kavka ${command} failed: ${result.err}`)
  return result.out
}

async function errorOf(command: string, input?: string): Promise<string> {
  const { code, err } = await kavka(command, input)
  expect({ command, code }).toEqual({ command, code: 1 })
  return err
}

const json = async (command: string): Promise<unknown> => JSON.parse(await run(`${command} --json`))

function fileOf(name: string, content: string | Buffer): string {
  writeFileSync(join(cluster.directory, name), content)
  return join(cluster.directory, name)
}

/** The options that authenticate as the user ada. */
function asAda(password: string): string {
  const jaas = `org.apache.kafka.common.security.scram.ScramLoginModule required username="ada" password="${password}";`
  const properties = `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${jaas}\n`
  return `-b 127.0.0.1:${saslPort} --command-config ${fileOf('ada.properties', properties)}`
}

test(
  'users and ACLs control access',
  async () => {
    await run('topic create secured')
    await run('user create ada', 'first\n')
    expect(await errorOf('user create ada', 'x')).toContain('already exists')
    expect(await errorOf(`produce secured a ${asAda('first')}`)).toContain('Not authorized')
    expect(await errorOf('acl create user:ada --producer --topic secured')).toContain('use User:ada')
    expect(await json('acl create ada --deny -o read --topic secured --dry-run')).toMatchObject({
      effects: [{ kind: 'revokes' }],
      unknown: [],
    })
    await run('acl create ada --producer --topic sec --prefix')
    await run(`user set-password ada -m scram-sha-256 --password-file ${fileOf('password', 'second\n')}`)
    await run(`produce secured a ${asAda('second')}`)
    expect(await json(`topic describe secured`)).toMatchObject([{ partitions: [{ end: 1 }] }])
    expect(await json('acl delete ada --operation create --dry-run')).toHaveLength(1)
    expect(await run('acl delete ada --operation create --dry-run')).toMatch(/^Delete 1 ACL:[^]*\nPRINCIPAL/)
    expect(await json('acl list --topic secured')).toHaveLength(3)
    expect(await errorOf(`consume secured --group billing ${asAda('second')}`)).toMatch(
      /^kavka: billing: .*\nUser:ada lacks a permission on group billing/,
    )
    await run('acl delete ada')
    expect(await json('acl list')).toEqual([])
    expect(await json('user list')).toMatchObject([
      { user: 'ada', credentials: [{ mechanism: 'SCRAM-SHA-256' }, { mechanism: 'SCRAM-SHA-512' }] },
    ])
    expect(await run('complete -- user delete a')).toBe('ada\n')
    await run('user delete ada')
    expect(await json('user list')).toEqual([])
  },
  TIMEOUT_MS,
)

test(
  'quotas are set with units and deleted',
  async () => {
    await run('quota set --user ada --default-client-id producer_byte_rate=1MiB request_percentage=50')
    expect(await errorOf('quota delete --user ada')).toContain('has no quotas')
    await run('quota delete --user ada --default-client-id request_percentage')
    expect(await json('quota list --user ada')).toEqual([
      {
        entity: [
          { type: 'user', name: 'ada' },
          { type: 'client-id', name: null },
        ],
        values: { producer_byte_rate: 1_048_576 },
      },
    ])
  },
  TIMEOUT_MS,
)

test(
  'brokers are listed, described and watched',
  async () => {
    expect(await json('broker describe 1')).toMatchObject([
      { id: 1, state: 'running', controller: 'active', logDirs: [{ state: 'online' }] },
    ])
    expect(await errorOf('broker describe 7')).toContain('broker 7 does not exist')
    const watching = start('broker list --interval 100ms --json')
    const ended = new Promise((resolve) => watching.on('close', resolve))
    let out = ''
    // Leaving the loop closes the pipe, which ends the command.
    for await (const chunk of watching.stdout) if ((out += String(chunk)).split('\n').length > 2) break
    expect(JSON.parse(out.split('\n')[1]!)).toMatchObject([{ id: 1, address: cluster.bootstrap }])
    expect(await ended).toBe(0)
  },
  TIMEOUT_MS,
)

test(
  'open transactions are terminated, and only hanging ones are aborted',
  async () => {
    await run('topic create invoices')
    const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'transactional.id': 'billing' })
    const client = new ClusterClient(cluster.bootstrap)
    try {
      await producer.initTransactions()
      producer.beginTransaction()
      await producer.send({ topic: 'invoices', value: Buffer.from('open') })
      const batch = { ...(await client.producerId()), baseSequence: 0, transactional: true }
      const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.from('hanging') }], batch)
      const topicData = [{ name: 'invoices', partitionData: [{ index: 0, records }] }]
      const connection = await client.anyConnection()
      await connection.requestInVersion('Produce', 11, {
        transactionalId: 'gone',
        acks: -1,
        timeoutMs: 10_000,
        topicData,
      })
      expect(await json('txn describe billing')).toMatchObject([
        { state: 'Ongoing', partitions: [{ topic: 'invoices' }] },
      ])
      expect(await json('txn list --older-than 1ms')).toMatchObject([{ transactionalId: 'billing' }])
      expect(await json('txn find-hanging --older-than 0s')).toMatchObject([{ topic: 'invoices', startOffset: 1 }])
      expect(await errorOf('txn abort invoices -p 0 --start-offset 0')).toContain('txn terminate billing')
      expect(await errorOf('txn terminate biling')).toContain('does not exist')
      await run('txn abort invoices -p 0 --start-offset 1')
      await run('txn terminate billing')
      await run('produce invoices plain')
      expect(await run('consume invoices --num 1 --read-committed')).toBe('plain\n')
      expect(await run('consume invoices --end --read-uncommitted')).toBe('open\nhanging\nplain\n')
    } finally {
      producer.abort()
      client.close()
    }
  },
  TIMEOUT_MS,
)

test(
  'records are copied exactly and consumed by range and pattern',
  async () => {
    await run('topic create log-a log-b -p 2 -c retention.ms=7d')
    await run(`produce log-a -p 1 -k file -H h=1 --file ${fileOf('binary', Buffer.from([0xff, 10, 0]))}`)
    await run('produce log-a -p 1 -K :', 'empty:\n')
    await run('produce log-a -p 1 --tombstone --key gone')
    const source = await run('consume log-a --end --json')
    expect(source).toContain('{"base64":"/woA"}')
    await run('produce log-b --input-format json', source)
    expect(await run('consume log-b --end --json')).toBe(source.replaceAll('log-a', 'log-b'))
    expect(await run('consume log-a -o 1 --end --null NULL')).toBe('empty\t\ngone\tNULL\n')
    const range = await run('consume log-.* --regex -o 1 --until 2 -f %t/%o')
    expect(range.trimEnd().split('\n').toSorted()).toEqual(['log-a/1', 'log-b/1'])
    expect(await errorOf('produce log-b --input-format json', '{"value":"a"}\nb\n')).toMatch(
      /record 2: invalid JSON.*1 of the first 2/,
    )
    expect(await json('topic describe log-a')).toMatchObject([
      { configs: { 'retention.ms': '604800000' }, partitions: [{ sizeBytes: 0 }, { sizeBytes: expect.any(Number) }] },
    ])
  },
  TIMEOUT_MS,
)

test(
  'seek resets only the selected partitions',
  async () => {
    await run('topic create lanes --partitions 3')
    expect(await json('group seek drivers --topic lanes --partition 1 --to end')).toMatchObject([{ partition: 1 }])
    expect(await json('group seek drivers --to end --dry-run')).toMatchObject([{ partition: 1, before: 0 }])
    await run('group delete drivers')
  },
  TIMEOUT_MS,
)

test(
  'seek previews and resets consumer groups and share groups',
  async () => {
    await run('produce jobs --create a b c')
    await run('consume job. --regex --group readers --num 1')
    const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
    await alterShareGroupOffsets(client, 'workers', [{ topic: 'jobs', partition: 0, offset: 1 }]).finally(() =>
      client.close(),
    )
    for (const group of ['readers', 'workers']) {
      expect(await json(`group seek ${group} --to end --dry-run`)).toMatchObject([{ before: 1, after: 3 }])
      expect(await json(`group seek ${group} --to 2`)).toMatchObject([{ before: 1, after: 2 }])
    }
    expect(await json('group list')).toMatchObject([
      { group: 'readers', lag: 1 },
      { group: 'workers', lag: 1 },
    ])
  },
  TIMEOUT_MS,
)
