// `npm run bench -- validation [--rounds N] [--seconds N]`: measures the broker's CPU time per record without schema
// validation, with the ID check and with the payload check, in alternating rounds on one node.
import { parseArgs } from 'node:util'
import { parseSchema, writeFramed } from '@kavka/schemas'
import type { SchemaType } from '@kavka/schemas'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { registerSchema } from '../support/client/register-schema.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { summarize } from './compare/statistics.ts'
import { cpuMillisecondsOf } from './process-usage.ts'
import { produceLoad } from './load/produce-load.ts'

const RECORDS_PER_BATCH = 100
const ORDER = {
  id: 1_234_567,
  customer: 'customer-0042@example.com',
  note: 'Leave it at the door. '.repeat(5),
  total: 99.5,
  paid: true,
  items: ['sku-100', 'sku-200', 'sku-300'],
}
const strings = { type: 'array', items: 'string' }
const SCHEMAS: Readonly<Record<SchemaType, string>> = {
  AVRO: JSON.stringify({
    type: 'record',
    name: 'Order',
    fields: Object.entries({
      id: 'long',
      customer: 'string',
      note: 'string',
      total: 'double',
      paid: 'boolean',
      items: strings,
    }).map(([name, type]) => ({ name, type })),
  }),
  PROTOBUF:
    'syntax = "proto3"; message Order { int64 id = 1; string customer = 2; string note = 3; double total = 4; bool paid = 5; repeated string items = 6; }',
  JSON: JSON.stringify({
    type: 'object',
    required: ['id'],
    properties: {
      id: { type: 'integer' },
      customer: { type: 'string' },
      note: { type: 'string' },
      total: { type: 'number' },
      paid: { type: 'boolean' },
      items: { type: 'array', items: { type: 'string' } },
    },
  }),
}
const MODES = {
  off: {},
  id: { 'confluent.value.schema.validation': 'true' },
  payload: { 'kavka.value.schema.payload.validation': 'true' },
}

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, seconds: { type: 'string', default: '1' } },
})
const cluster = await ProcessCluster.start({
  nodes: 1,
  properties: { 'kavka.schema.registry.enable': 'true', 'kavka.schema.registry.allow.anonymous': 'true' },
})
const client = new ClusterClient(cluster.bootstrap)
try {
  const rows = []
  for (const type of ['AVRO', 'PROTOBUF', 'JSON'] as const) rows.push(...(await measureFormat(type)))
  console.table(rows)
} finally {
  client.close()
  await cluster.dispose()
}

async function measureFormat(type: SchemaType): Promise<object[]> {
  const schema = parseSchema(type, SCHEMAS[type])
  const payload = schema.ok ? schema.value.encode(JSON.stringify(ORDER)) : schema
  if (!payload.ok) throw new Error(payload.error)
  const runs = Object.entries(MODES).map(([mode, configs]) => ({
    mode,
    configs,
    topic: `${type}-${mode}`,
    costs: [] as number[],
    rates: [] as number[],
  }))
  let id = 0
  for (const { topic, configs } of runs) {
    await client.createTopic(topic, { partitions: 1, replicationFactor: 1, configs })
    id = (await registerSchema(cluster.httpAddress(1), `${topic}-value`, type, SCHEMAS[type])).id
  }
  const value = writeFramed(id, type, payload.value)
  const load = {
    bootstrap: cluster.bootstrap,
    value,
    recordBytes: value.length,
    batchBytes: value.length * RECORDS_PER_BATCH,
  }
  // Round 0 warms up the compiler.
  for (let round = 0; round <= Number(values.rounds); round++) {
    for (const { topic, costs, rates } of runs) {
      const beforeMs = cpuMillisecondsOf(cluster.node(1).pid)
      const { records, seconds } = await produceLoad({
        ...load,
        topic,
        acks: -1,
        inFlight: 5,
        seconds: Number(values.seconds),
      })
      if (round === 0) continue
      costs.push(((cpuMillisecondsOf(cluster.node(1).pid) - beforeMs) * 1000) / records)
      rates.push(records / seconds)
    }
  }
  await client.deleteTopics(runs.map(({ topic }) => topic))
  const median = (samples: number[]): number => summarize(samples)!.median
  return runs.map(({ mode, costs, rates }) => ({
    format: type,
    'value, bytes': value.length,
    validation: mode,
    'CPU per record, µs': Number(median(costs).toFixed(2)),
    'CPU ratio': Number((median(costs) / median(runs[0]!.costs)).toFixed(2)),
    'records/s': Math.round(median(rates)),
  }))
}
