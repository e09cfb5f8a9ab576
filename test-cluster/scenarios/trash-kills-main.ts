/**
 * Deletes and restores a topic under transactional load, and kills a node with SIGKILL at a random moment of each step.
 * Every restore must bring back exactly the committed records. Usage: `npm run scenario -- trash [ROUNDS]`.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { KafkaClient, Producer } from '@kavka/client'
import { eventually } from '../process/eventually.ts'
import { kavkaCommand } from '../process/node-process.ts'
import { ProcessCluster } from '../process/process-cluster.ts'

const ROUNDS = Number(process.argv[2] ?? 10)
const PARTITIONS = 4
const properties = { 'transaction.state.log.num.partitions': '2', 'kavka.topic.trash.min.free.disk.percent': '0' }
const cluster = await ProcessCluster.start({ nodes: 3, properties })
const connection = { 'bootstrap.servers': cluster.bootstrap }
const client = new KafkaClient(connection)
const committed: string[] = []

async function kavka(command: string): Promise<string> {
  const words = [kavkaCommand, ...command.split(' '), '--brokers', cluster.bootstrap]
  return (await promisify(execFile)(process.execPath, words, { timeout: 90_000 })).stdout
}

/** Runs `step` while a random node is killed within `withinMs` and then restarted. */
async function withKill(withinMs: number, step: () => Promise<unknown>): Promise<void> {
  const node = cluster.node(1 + Math.floor(Math.random() * 3))
  await Promise.all([step(), sleep(Math.random() * withinMs).then(() => node.signal('SIGKILL'))])
  node.launch()
  await node.serving(60_000)
}

async function openTransaction(topic: string, id: string, round: number) {
  const producer = new Producer({ ...connection, 'transactional.id': id })
  await producer.initTransactions()
  producer.beginTransaction()
  const values = Array.from({ length: 5 * PARTITIONS }, (_, index) => `${id}-${round}-${index}`)
  await Promise.all(
    values.map((value, index) =>
      producer.send({ topic, partition: index % PARTITIONS, key: null, value: Buffer.from(value) }),
    ),
  )
  return { producer, values }
}

async function isInSync(topic: string): Promise<boolean> {
  const partitions = (await client.refresh([topic])).topics[0]?.partitions ?? []
  return partitions.length === PARTITIONS && partitions.every(({ isrNodes }) => isrNodes.length === 3)
}

async function runRound(round: number, topic: string, target: string): Promise<void> {
  const [early, late, aborted] = await Promise.all(
    ['early', 'late', 'aborted'].map((id) => openTransaction(topic, id, round)),
  )
  await withKill(60, () =>
    Promise.all([
      early!.producer.commitTransaction(),
      client.toController('DeleteTopics', { topics: [{ name: topic }], timeoutMs: 30_000 }),
    ]),
  )
  await Promise.all([late!.producer.commitTransaction(), aborted!.producer.abortTransaction()])
  await Promise.all([early, late, aborted].map((one) => one!.producer.close()))
  committed.push(...early!.values, ...late!.values)
  // The kill can take the only complete replica offline, which fails the first attempt.
  await withKill(1_000, () =>
    kavka(`topic restore ${topic} --as ${target}`).catch((error: Error) => console.log(error.message)),
  )
  if ((await kavka('topic trash --json')).includes(topic)) await kavka(`topic restore ${topic} --as ${target}`)
  await eventually(() => isInSync(target), { what: `all replicas of ${target} are in sync`, withinMs: 60_000 })
  const read = (await kavka(`consume ${target} --end --read-committed`)).split('\n').filter((line) => line !== '')
  assert.deepEqual(read.toSorted(), committed.toSorted())
  console.log(`Round ${round}: restored ${topic} as ${target} with all ${read.length} committed records`)
}

try {
  await kavka(`topic create t0 --partitions ${PARTITIONS}`)
  // Every second round restores the topic under another name.
  for (let round = 0; round < ROUNDS; round++) await runRound(round, `t${round >> 1}`, `t${(round + 1) >> 1}`)
} finally {
  client.close()
  await cluster.dispose()
}
