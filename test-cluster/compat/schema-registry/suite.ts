/** Registry clients write Avro, Protobuf and JSON records with references, and each reads the records of all. */
import { Consumer, Producer } from '@kavka/client'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { same, succeeded } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { pythonWith } from '../python-environment.ts'
import { confluentClient, franzGoClient, here, kafkajsClient, TYPES } from './codec-clients.ts'
import type { CodecClient, CodecResult, CodecTask } from './codec-clients.ts'

const PYTHON = 'confluent-kafka'
const SCHEMAS = here('schemas.json')
const python = (): string => pythonWith('confluent-kafka[avro,protobuf,json,schemaregistry]', 'schema-registry-python')

export const schemaRegistrySuite = suiteOf('schema registry', 'quick', [kafkajsClient])
export const allRegistryClientsSuite = suiteOf('schema registry, all clients', 'long', [
  kafkajsClient,
  confluentClient,
  franzGoClient,
])

function suiteOf(name: string, pace: CompatSuite['pace'], clients: readonly CodecClient[]): CompatSuite {
  const names = [PYTHON, ...clients.map((client) => client.name)].join(', ')
  return {
    name,
    pace,
    isApart: true,
    install: () => {
      python()
      for (const client of clients) client.install()
      return Promise.resolve()
    },
    checks: [{ name: `${names} read each other's records`, run: () => onCluster(clients) }],
  }
}

async function onCluster(clients: readonly CodecClient[]): Promise<void> {
  const properties = { 'kavka.schema.registry.enable': 'true', 'kavka.schema.registry.allow.anonymous': 'true' }
  const cluster = await ProcessCluster.start({ properties })
  try {
    await exchange(cluster, clients)
  } finally {
    await cluster.dispose()
  }
}

async function exchange(cluster: ProcessCluster, clients: readonly CodecClient[]): Promise<void> {
  const { bootstrap } = cluster
  let runs = 0
  const nextUrl = (): string => cluster.httpAddress((runs++ % 3) + 1)
  const runPython = async (action: string): Promise<string> =>
    succeeded(await runCommand(python(), [here('serializers.py'), action, bootstrap, nextUrl(), SCHEMAS]))
  const run = async ({ command: [program, ...args] }: CodecClient, task: CodecTask): Promise<CodecResult> =>
    JSON.parse(succeeded(await runCommand(program, [...args, nextUrl(), SCHEMAS], JSON.stringify(task)))) as CodecResult

  await runPython('write')
  const producer = new Producer({ 'bootstrap.servers': bootstrap })
  try {
    for (const client of clients) {
      const { written } = await run(client, { write: client.writes, read: {} })
      for (const [topic, value] of Object.entries(written))
        await producer.send({ topic, value: Buffer.from(value, 'base64') })
    }
  } finally {
    await producer.close()
  }

  const writersOf = (type: string): string[] => [
    PYTHON,
    ...clients.filter(({ writes }) => writes.includes(type)).map(({ name }) => name),
  ]
  const read = await valuesIn(bootstrap, TYPES.flatMap(writersOf).length)
  const ofPython = JSON.parse(await runPython('read')) as CodecResult['read']
  const readers = [{ name: PYTHON, orders: ofPython }]
  for (const client of clients)
    readers.push({ name: client.name, orders: (await run(client, { write: [], read })).read })
  for (const type of TYPES) {
    for (const { name, orders } of readers) checkOrders(orders[type], writersOf(type), `${type} read by ${name}`)
    checkOrders(ofPython[`${type}-guid`], [PYTHON], `${type} with the guid in a header`)
    const versions: unknown = await (await fetch(`${nextUrl()}/subjects/${type}-value/versions`)).json()
    same(versions, [1], `all clients share one ${type} version`)
  }
}

function checkOrders(orders: readonly unknown[] | undefined, writers: readonly string[], what: string): void {
  const texts = orders?.map((order) => JSON.stringify(order, ['id', 'customer', 'name']))
  same(
    texts,
    writers.map((name) => JSON.stringify({ id: 7, customer: { name } })),
    what,
  )
}

async function valuesIn(bootstrap: string, count: number): Promise<CodecTask['read']> {
  const consumer = new Consumer({ 'bootstrap.servers': bootstrap, 'auto.offset.reset': 'earliest' })
  const values: Record<string, string[]> = {}
  try {
    consumer.assign(TYPES.map((topic) => ({ topic, partition: 0 })))
    await eventually(
      async () => {
        for (const { topic, value } of await consumer.poll(500)) (values[topic] ??= []).push(value!.toString('base64'))
        return Object.values(values).flat().length === count
      },
      { what: 'all records are read' },
    )
    return values
  } finally {
    await consumer.close()
  }
}
