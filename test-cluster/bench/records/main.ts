// `npm run bench -- records [--shape orders,small,large,nested] [--rounds N] [--scale N] [--json FILE]`: the CPU time
// per record of the commands, the console and the REST Proxy on one node. The time of a command includes its start.
// Linux only.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs, promisify } from 'node:util'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { usageOf } from '../process-usage.ts'
import { schemasOf, SHAPES } from './orders.ts'

const { values } = parseArgs({
  options: {
    shape: { type: 'string', default: Object.keys(SHAPES).join() },
    rounds: { type: 'string', default: '3' },
    scale: { type: 'string', default: '1' },
    json: { type: 'string' },
  },
})
const shapes = values.shape.split(',')
const rounds = Number(values.rounds)
if (!shapes.every((name) => name in SHAPES)) throw new Error(`--shape takes ${Object.keys(SHAPES).join(', ')}`)
if (!Number.isInteger(rounds) || rounds < 1) throw new Error('--rounds must be a positive integer')
if (!(Number(values.scale) > 0)) throw new Error('--scale must be a positive number')

const FORMATS = { avsc: 'Avro', proto: 'Protobuf', json: 'JSON Schema' }
const REST_REQUEST_BYTES = 120_000
const STARTS = 10
const JSON_V2 = 'application/vnd.kafka.json.v2+json'

const directory = mkdtempSync(join(tmpdir(), 'kavka-records-'))
const services = ['console', 'schema.registry', 'rest.proxy'].flatMap((name) =>
  ['enable', 'allow.anonymous'].map((key) => [`kavka.${name}.${key}`, 'true'] as const),
)
const cluster = await ProcessCluster.start({ nodes: 1, properties: Object.fromEntries(services) })
const url = cluster.httpAddress(1)
/** The samples in microseconds per record, by job and shape. */
const table = new Map<string, Map<string, number[]>>()
try {
  await shell('kavka cluster health --wait')
  for (let round = 0; round < rounds; round++) for (const shape of shapes) await measure(shape, `${shape}-${round}`)
  const { command } = await cpuOf(() => shell(`for run in $(seq ${STARTS}); do kavka topic list; done`))
  console.log(`| CPU µs per record | ${shapes.join(' | ')} |\n|---|${'--:|'.repeat(shapes.length)}`)
  for (const [job, samples] of table) console.log(`| ${job} | ${[...samples.values()].map(medianOf).join(' | ')} |`)
  console.log(`\n\`kavka topic list\` takes ${((command / STARTS) * 1e3).toFixed(0)} ms of CPU time.`)
  const samples = [...table].flatMap(([job, own]) => [...own].map(([shape, cpuUs]) => ({ job, shape, cpuUs })))
  if (values.json) writeFileSync(values.json, JSON.stringify(samples))
} finally {
  await cluster.dispose()
  rmSync(directory, { recursive: true })
}

async function measure(shape: string, topic: string): Promise<void> {
  const { lineOf } = SHAPES[shape]!
  const count = Math.ceil(SHAPES[shape]!.count * Number(values.scale))
  const lines = Array.from({ length: count }, (_, index) => lineOf(index))
  writeFileSync(join(directory, 'in'), `${lines.join('\n')}\n`)
  const note = (job: string, seconds: number): void => {
    table
      .getOrInsert(job, new Map())
      .getOrInsert(shape, [])
      .push((seconds / count) * 1e6)
  }
  const consume = async (line: string): Promise<number> => {
    const { command } = await cpuOf(() => shell(`kavka consume ${line} --end >out`))
    assert.equal(Number(await shell('wc -l <out')), count)
    return command
  }
  const search = async (name: string): Promise<number> => {
    const path = `/api/v1/topics/${name}/records/search?from=start&decode=true&filter=value.cents<0`
    return (await cpuOf(async () => assert.match(await call(path), new RegExp(`"scannedRecords":${count},`)))).node
  }
  const others = ['v2', 'v3', ...Object.keys(FORMATS)].map((suffix) => `${topic}-${suffix}`)
  await shell(`kavka topic create ${topic} ${others.join(' ')} --partitions 1`)

  const produced = await cpuOf(() => shell(`kavka produce ${topic} <in`))
  note('`kavka produce` from lines', produced.command)
  note('the node during that', produced.node)
  note('`kavka consume` to lines', await consume(topic))
  note('console: filter on JSON', await search(topic))
  for (const [extension, format] of Object.entries(FORMATS)) {
    const name = `${topic}-${extension}`
    writeFileSync(join(directory, `order.${extension}`), schemasOf(shape === 'nested')[extension]!)
    await shell(`kavka schema register ${name}-value order.${extension}`)
    note(
      `produce with ${format}`,
      (await cpuOf(() => shell(`kavka produce ${name} --value-schema latest <in`))).command,
    )
    note(`consume and decode ${format}`, await consume(`${name} --decode`))
    note(`console: filter on ${format}`, await search(name))
  }
  note('REST v2 produce', (await cpuOf(() => produceV2(`${topic}-v2`, lines))).node)
  note('REST v3 produce', (await cpuOf(() => produceV3(`${topic}-v3`, lines))).node)
  note('REST consume', (await cpuOf(() => consumeV2(topic, count))).node)
  await shell(`kavka topic delete ${topic} ${others.join(' ')} --purge --yes`)
}

function* requestsOf(lines: readonly string[]): Iterable<readonly string[]> {
  const length = Math.ceil(REST_REQUEST_BYTES / lines[0]!.length)
  for (let start = 0; start < lines.length; start += length) yield lines.slice(start, start + length)
}

async function produceV2(topic: string, lines: readonly string[]): Promise<void> {
  for (const some of requestsOf(lines))
    await call(`/topics/${topic}`, `{"records":[${some.map((line) => `{"value":${line}}`).join()}]}`, JSON_V2)
}

async function produceV3(topic: string, lines: readonly string[]): Promise<void> {
  const { data } = JSON.parse(await call('/v3/clusters')) as { data: [{ cluster_id: string }] }
  for (const some of requestsOf(lines)) {
    const body = some.map((line) => `{"value":{"type":"JSON","data":${line}}}\n`).join('')
    const results = await call(`/v3/clusters/${data[0].cluster_id}/topics/${topic}/records`, body)
    assert.equal(results.split('"error_code":200').length - 1, some.length)
  }
}

async function consumeV2(topic: string, count: number): Promise<void> {
  await call(`/consumers/${topic}`, '{"name":"one","format":"json","auto.offset.reset":"earliest"}')
  const instance = `/consumers/${topic}/instances/one`
  await call(`${instance}/assignments`, JSON.stringify({ partitions: [{ topic, partition: 0 }] }))
  while (!(await call(`${instance}/records`)).includes(`"offset":${count - 1},`));
  await fetch(url + instance, { method: 'DELETE' })
}

async function call(path: string, body?: string, type = 'application/json'): Promise<string> {
  const response = await fetch(url + path, body ? { method: 'POST', body, headers: { 'content-type': type } } : {})
  const text = await response.text()
  assert(response.ok, `${path}: ${response.status} ${text.slice(0, 500)}`)
  return text
}

async function shell(line: string): Promise<string> {
  const env = { ...process.env, KAVKA_BROKERS: cluster.bootstrap, KAVKA_SCHEMA_REGISTRY_URL: url }
  const script = `kavka() { "$0" "${kavkaCommand}" "$@"; }; ${line}`
  return (await promisify(execFile)('sh', ['-ec', script, process.execPath], { cwd: directory, env })).stdout
}

/** The CPU seconds of the node, and of the commands that have ended meanwhile. */
async function cpuOf(work: () => Promise<unknown>): Promise<{ readonly node: number; readonly command: number }> {
  const now = () => {
    const [user, system] = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ').slice(13, 15)
    return { node: usageOf(cluster.node(1).pid).cpuSeconds, command: (Number(user) + Number(system)) / 100 }
  }
  const before = now()
  await work()
  const after = now()
  return { node: after.node - before.node, command: after.command - before.command }
}

function medianOf(samples: readonly number[]): string {
  const median = samples.toSorted((a, b) => a - b)[samples.length >> 1]!
  return median.toFixed(median < 10 ? 1 : 0)
}
