/**
 * Simulates a client whose host disappears: all packets in both directions are dropped, including the TCP close.
 * Without network namespaces, the client is paused instead, which looks the same to the broker.
 */
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { readdirSync, readlinkSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { eventually } from '../support/process/eventually.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { problemOf } from './machine/commands.ts'
import { probeMachine } from './machine/machine.ts'
import { NodeNetwork } from './machine/node-network.ts'

const consumerCommand = fileURLToPath(
  new URL('../../packages/kavka/bin/kafka/kafka-console-consumer.cjs', import.meta.url),
)
const [NODE, CLIENT] = [1, 2]
const IDLE_MS_MAX = 4_000
/**
 * A new consumer has two connections to its coordinator and one to the partition leader. It needs two to the
 * coordinator because some responses wait for other members.
 */
const CONNECTIONS = 3

const listener = 'kafka_server_socket_server_metrics_connection'
const figures = {
  open: new RegExp(`^${listener}_count\\{listener="PLAINTEXT".*\\} (\\d+)$`, 'm'),
  closed: new RegExp(`^${listener}_close_total\\{listener="PLAINTEXT".*\\} (\\d+)$`, 'm'),
  idleClosed: new RegExp(`^${listener}_idle_close_total\\{listener="PLAINTEXT".*\\} (\\d+)$`, 'm'),
  members: /^kafka_consumergroup_members\{consumergroup="billing"\} (\d+)$/m,
}

let network: NodeNetwork | null = null
let cluster: ProcessCluster
const consumers: ChildProcess[] = []

beforeAll(async () => {
  network = probeMachine().network === null ? NodeNetwork.create(2) : null
  cluster = await ProcessCluster.start({
    nodes: 1,
    hosts: [hostOf(NODE)],
    launching: () => ({ wrapper: network?.wrapper(NODE) ?? [] }),
    properties: {
      'connections.max.idle.ms': String(IDLE_MS_MAX),
      'group.min.session.timeout.ms': '1000',
      'max.connections.per.ip.overrides': `${hostOf(CLIENT)}:${2 * CONNECTIONS - 1}`,
    },
  })
}, 60_000)

afterAll(async () => {
  for (const consumer of consumers) consumer.kill('SIGKILL')
  try {
    await cluster.dispose()
  } finally {
    network?.remove()
  }
})

function hostOf(id: number): string {
  return network?.host(id) ?? '127.0.0.1'
}

function consume(): ChildProcess {
  const [command, ...args] = [
    ...(network?.wrapper(CLIENT) ?? []),
    process.execPath,
    consumerCommand,
    '--bootstrap-server',
    cluster.bootstrap,
    '--topic',
    'orders',
    '--group',
    'billing',
    '--command-property',
    'session.timeout.ms=2000',
    '--command-property',
    'heartbeat.interval.ms=500',
  ]
  const consumer = spawn(command!, args, { stdio: 'ignore' })
  consumers.push(consumer)
  return consumer
}

async function figure(name: keyof typeof figures): Promise<number> {
  const metrics = await fetch(`http://${hostOf(NODE)}:${cluster.ports[0]!.http}/metrics`)
  const found = figures[name].exec(await metrics.text())
  return found === null ? NaN : Number(found[1])
}

async function becomes(name: keyof typeof figures, value: number): Promise<void> {
  await eventually(async () => (await figure(name)) === value, { what: `${name}: ${value}`, everyMs: 100 })
}

/** Counts the node's socket file descriptors. */
function sockets(): number {
  const directory = `/proc/${cluster.node(NODE).pid}/fd`
  return readdirSync(directory).filter((descriptor) => {
    let target = ''
    problemOf(() => (target = readlinkSync(`${directory}/${descriptor}`)))
    return target.startsWith('socket:')
  }).length
}

test('a node closes the connections of a vanished client and frees their resources', async () => {
  const client = new ClusterClient(cluster.bootstrap)
  await client.createTopic('orders', { partitions: 3, replicationFactor: 1 })
  client.close()
  await becomes('open', 0)
  const socketsBefore = sockets()
  const consumer = consume()
  await becomes('members', 1)
  await becomes('open', CONNECTIONS)
  const [closed, idleClosed] = [await figure('closed'), await figure('idleClosed')]

  const cuts = network === null ? [] : [network.cut(CLIENT, NODE), network.cut(NODE, CLIENT)]
  consumer.kill(network === null ? 'SIGSTOP' : 'SIGKILL')
  await becomes('members', 0)
  await becomes('open', 0)
  // The node closed the connections because they were idle, without any signal from the client.
  expect([await figure('closed'), await figure('idleClosed')]).toEqual([closed + CONNECTIONS, idleClosed + CONNECTIONS])
  await eventually(() => sockets() <= socketsBefore, { what: 'their descriptors are free' })

  for (const cut of cuts) cut.heal()
  consume()
  await becomes('members', 1)
  await becomes('open', CONNECTIONS)
}, 120_000)
