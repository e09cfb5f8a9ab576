/** `kavka consume` commits only what its reader has taken, and a tombstone goes to the partition of its key. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { fetchCommitted, KafkaClient, Producer } from '@kavka/client'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

let cluster: ProcessCluster
let client: KafkaClient

function shell(line: string): Promise<{ readonly code: number | null; readonly out: string; readonly err: string }> {
  const script = `kavka() { "$0" "${kavkaCommand}" "$@"; }; ${line}`
  const env = { ...process.env, KAVKA_BROKERS: cluster.bootstrap }
  return new Promise((resolve) => {
    const child = execFile('sh', ['-c', script, process.execPath], { env }, (_, out, err) =>
      resolve({ code: child.exitCode, out, err }),
    )
  })
}

async function committed(group: string): Promise<number> {
  const [one] = await fetchCommitted(client, group, [{ topic: 'invoices', partition: 0 }])
  return Math.max(0, one?.offset ?? 0)
}

beforeAll(async () => {
  cluster = await ProcessCluster.start({ nodes: 1 })
  client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  await shell(`kavka topic create invoices payments -p 1; seq 0 999 | sed 's/.*/{"n":&}/' | kavka produce invoices`)
}, 60_000)

afterAll(async () => {
  client.close()
  await cluster.dispose()
})

test.each([
  ['a slow loop that ends early', '', 'read a; sleep 1; read b', 0],
  ['head', '', 'head -1', 0],
  ['a reader that never reads the only record', '--num 1', 'sleep 2', 0],
  ['a reader that leaves the last record', '--num 2', 'read a; sleep 2', 0],
  ['a late reader of everything', '', 'sleep 1; cat', 1_000],
  ['a reader that exits after the last record', '--num 3', 'head -3', 3],
])('a pipe to %s', async (group, options, reader, offset) => {
  await shell(`kavka consume invoices --group '${group}' --end ${options} | (${reader})`)
  expect(await committed(group)).toBe(offset)
})

test('a parent process that closes its socket without reading gets no commit', async () => {
  const words = [kavkaCommand, 'consume', 'invoices', '-g', 'socket', '-n', '1', '--brokers', cluster.bootstrap]
  // Node.js would read the socket, so a shell holds it instead.
  const reader = spawn('sleep', ['3'], { stdio: ['pipe', 'ignore', 'ignore'] })
  const consumer = spawn(process.execPath, words, { stdio: ['ignore', reader.stdin, 'inherit'] })
  await once(consumer, 'exit')
  expect([consumer.exitCode, await committed('socket')]).toEqual([0, 0])
})

test('--exec commits each success, stops at a failure, and resumes with that record', async () => {
  const line = `kavka consume invoices -g jobs -e --filter 'value.n > 995' --exec`
  const failed = await shell(`${line} 'cat; [ $RECORD_OFFSET != 998 ]'`)
  expect(failed).toMatchObject({ code: 1, out: '{"n":996}\n{"n":997}\n{"n":998}\n' })
  expect(failed.err).toContain('exited with code 1 for invoices-0 at offset 998')
  expect(await committed('jobs')).toBe(998)
  expect(await shell(`${line} 'echo $RECORD_OFFSET'`)).toEqual({ code: 0, out: '998\n999\n', err: '' })
  expect(await committed('jobs')).toBe(1_000)
})

test('--num counts the matching records, and the group resumes at the next one', async () => {
  const line = `kavka consume invoices -g search -e -n 2 --filter 'value.n = 5 or value.n >= 700' -f %o`
  expect([(await shell(line)).out, (await shell(line)).out]).toEqual(['5\n700\n', '701\n702\n'])
  expect((await shell(`kavka consume invoices --filter 'value.n ='`)).err).toMatch(/^kavka: invalid --filter: /)
})

test('aborted records are hidden, and an open transaction is reported', async () => {
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'transactional.id': 'till' })
  await producer.initTransactions()
  for (const value of ['paid', 'void', 'open']) {
    producer.beginTransaction()
    await producer.send({ topic: 'payments', value: Buffer.from(value) })
    if (value !== 'open') await (value === 'paid' ? producer.commitTransaction() : producer.abortTransaction())
  }
  const { out, err } = await shell('kavka consume payments --end')
  const all = await shell('kavka consume payments --end --read-uncommitted')
  producer.abort()
  expect([out, all.out, all.err]).toEqual(['paid\n', 'paid\nvoid\nopen\n', ''])
  expect(err).toContain('open transactions hold back up to 1 record in payments-0 from offset 4')
})

test.each([
  ['arguments', 'kavka produce TOPIC --tombstone a b'],
  ['lines', "printf 'a\\nb' | kavka produce TOPIC --tombstone"],
  ['empty-values', "printf 'c:3\\na:\\nb:\\n' | kavka produce TOPIC -K : -Z"],
  ['json', `printf '{"key":"%s","value":null}\\n' a b | kavka produce TOPIC --input-format json`],
])('tombstones from %s reach every partition that holds their keys', async (topic, line) => {
  const fill = 'for p in 0 1 2; do kavka produce TOPIC -K : -p $p a:1 b:2; done'
  const script = `kavka topic create TOPIC -p 3 -c cleanup.policy=compact; ${fill}; ${line}`
  expect(await shell(script.replaceAll('TOPIC', topic))).toMatchObject({ code: 0, err: '' })
  const { out } = await shell(`kavka consume ${topic} --end --filter 'value = null' -f %k%p | sort`)
  expect(out).toBe('a0\na1\na2\nb0\nb1\nb2\n')
})
