/** The schema registry's API with Avro schemas, one request at a time, beside a bare `node:http` server. */
import assert from 'node:assert/strict'
import { fork } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { request } from 'node:http'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { throwUnlessNone } from '@kavka/client'
import { buildBatch } from '@kavka/protocol'
import { comparedTopic } from '../../compare/compared-topic.ts'
import type { BareServerReply } from '../bare-server.ts'
import { counted } from '../feature.ts'
import type { ClusterFeature, FeatureBench, Peer, Timing } from '../feature.ts'
import { repeated } from '../stopwatch.ts'

const FIELD_COUNTS = [10, 1_000]
const VERSIONS_PER_SUBJECT = 20
const FIELD_TYPES = [
  { type: 'string' },
  { type: ['null', 'long'], default: null },
  { type: { type: 'long', logicalType: 'timestamp-millis' } },
  { type: { type: 'array', items: 'string' }, default: [] },
]

interface Call {
  readonly path: string
  readonly body?: string
}

interface Job {
  readonly title: string
  readonly isWrite?: boolean
  /** `turn` counts the calls from 0. */
  callOf(turn: number): Call
  /** A part of the expected response. */
  expectedOf(turn: number): string
}

export const registry: ClusterFeature = {
  name: 'registry',
  title: "The schema registry's API on one node",
  cluster: {
    phase: 'own',
    sides: ['kavka'],
    nodes: 1,
    properties: { 'kavka.schema.registry.enable': 'true', 'kavka.schema.registry.allow.anonymous': 'true' },
  },
  async measure(bench) {
    const { origin } = new URL(bench.cluster.metricsUrl!(1))
    const topic = await comparedTopic(bench, 'limit', { partitions: 1, replicationFactor: 1 })
    const server = fork(join(import.meta.dirname, '../bare-server.ts'))
    try {
      const timings: Timing[] = []
      for (const fields of FIELD_COUNTS) {
        for (const job of await jobsOf(origin, fields)) {
          let [turn, response] = [0, '']
          const cost = await repeated(bench, async () => {
            response = await send(origin, job.callOf(turn))
            assert(response.includes(job.expectedOf(turn++)), response)
            return 1
          })
          const peer = await limitOf(job, response, { bench, server, topic })
          timings.push({ job: `${job.title}, ${counted(fields, 'field')}`, ...cost, peer })
        }
      }
      return timings
    } finally {
      server.kill()
    }
  },
}

async function jobsOf(origin: string, fields: number): Promise<Job[]> {
  const subject = `/subjects/orders-${fields}`
  const bodyOf = bodiesOf(fields)
  const first = bodyOf('first')
  const { id } = JSON.parse(await send(origin, { path: `${subject}/versions`, body: first })) as { id: number }
  return [
    {
      title: 'Fetch a schema by ID',
      callOf: () => ({ path: `/schemas/ids/${id}` }),
      expectedOf: () => `"subject":"orders-${fields}"`,
    },
    { title: 'Look up a schema', callOf: () => ({ path: subject, body: first }), expectedOf: () => `"id":${id},` },
    {
      title: 'Check the compatibility of a new schema',
      callOf: (turn) => ({ path: `/compatibility${subject}/versions/latest`, body: bodyOf(`checked${turn}`) }),
      expectedOf: () => '"is_compatible":true',
    },
    {
      title: 'Register a new version',
      isWrite: true,
      callOf: (turn) => ({
        path: `${subject}-${Math.floor(turn / VERSIONS_PER_SUBJECT)}/versions`,
        body: bodyOf(`added${turn}`),
      }),
      expectedOf: (turn) => `"version":${1 + (turn % VERSIONS_PER_SUBJECT)},`,
    },
  ]
}

/** The schemas differ in the name of one optional field. They are indented, so that no text is the canonical one. */
function bodiesOf(count: number): (optionalField: string) => string {
  const fields = Array.from({ length: count - 1 }, (_, index) => ({
    name: `field${index}`,
    doc: `Field ${index} of an order`,
    ...FIELD_TYPES[index % FIELD_TYPES.length],
  }))
  const optional = { name: 'OPTIONAL', type: 'int', default: 0 }
  const schema = { type: 'record', name: 'Order', namespace: 'shop', fields: [optional, ...fields] }
  const body = JSON.stringify({ schema: JSON.stringify(schema, null, 1) })
  return (name) => body.replace('OPTIONAL', name)
}

interface LimitDeps {
  readonly bench: FeatureBench
  readonly server: ChildProcess
  readonly topic: string
}

/** The CPU time of a write includes the node's, for a record as large as the response, which holds the stored text. */
async function limitOf(job: Job, response: string, { bench, server, topic }: LimitDeps): Promise<Peer> {
  const ask = async (): Promise<BareServerReply> => {
    server.send(response)
    return (await once(server, 'message'))[0] as BareServerReply
  }
  const origin = `http://127.0.0.1:${(await ask()).port}`
  const produce = await producerOf(bench, topic, Buffer.from(response))
  let turn = 0
  const step = async (): Promise<number> => {
    assert.equal((await send(origin, job.callOf(turn++))).length, response.length)
    if (job.isWrite) await produce()
    return 1
  }
  // The server's CPU time covers both parts of `repeated`, so it needs a warm-up of its own.
  await repeated({ ...bench, scale: bench.scale / 2 }, step)
  const [beforeUs, firstTurn] = [(await ask()).cpuUs, turn]
  const { timeUs, cpuUs: nodeUs } = await repeated(bench, step)
  const cpuUs = ((await ask()).cpuUs - beforeUs) / (turn - firstTurn)
  if (!job.isWrite) return { name: 'node:http with the same bytes', timeUs, cpuUs }
  return { name: 'node:http with the same bytes, and a synced produce', timeUs, cpuUs: cpuUs + nodeUs }
}

async function producerOf({ client }: FeatureBench, name: string, value: Buffer): Promise<() => Promise<void>> {
  const { connection } = (await client.leader(name, 0))!
  const records = buildBatch([{ timestamp: Date.now(), key: null, value }])
  const produce = { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData: [{ index: 0, records }] }] }
  return async () => {
    const { responses } = await connection.requestInVersion('Produce', 9, produce)
    throwUnlessNone(responses[0]!.partitionResponses[0]!.errorCode, null)
  }
}

/** `fetch` would cost more than either server does. */
async function send(origin: string, { path, body }: Call): Promise<string> {
  const options = body === undefined ? {} : { method: 'POST', headers: { 'content-type': 'application/json' } }
  const [response] = (await once(request(origin + path, options).end(body), 'response')) as [IncomingMessage]
  const answer = await text(response)
  assert.equal(response.statusCode, 200, answer)
  return answer
}
