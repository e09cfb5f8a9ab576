/** The cases of `npm run scenario -- quorum`. Each has a cluster of its own and throws if a step fails. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@kavka/testkit'
import { runTool } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { secureCluster } from '../../support/process/secure-cluster.ts'
import { succeeded } from './quorum-operator.ts'
import type { QuorumOperator } from './quorum-operator.ts'

export interface Story {
  /** The number of nodes that are configured with a static voter list. None is running yet. */
  readonly nodes: number
  play(operator: QuorumOperator): Promise<void>
}

const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg'
const DIRECTORY_IDS = ['JEXY6aqzQY-32P5TStzaFg', 'MvDxzVmcRsaTz33bUuRU6A', '07R5amHmR32VDA6jHkGbTA']

function useBootstrapServers(operator: QuorumOperator, id: number, ...servers: number[]): void {
  operator.configure(id, {
    'controller.quorum.voters': '',
    'controller.quorum.bootstrap.servers': servers.map((server) => operator.controllerAddress(server)).join(','),
  })
}

function metaOf(operator: QuorumOperator, id: number, key: string): string {
  const text = readFileSync(join(operator.cluster.dataDirectory(id), 'meta.properties'), 'utf8')
  return new RegExp(`^${key}=(.*)$`, 'm').exec(text)![1]!
}

async function format(operator: QuorumOperator, id: number, ...flags: string[]): Promise<string> {
  const file = operator.cluster.node(id).propertiesFile
  return succeeded(await operator.tool('kafka-storage', 'format', '-c', file, '-t', CLUSTER_ID, ...flags))
}

async function restartAs(operator: QuorumOperator, id: number, command: string): Promise<void> {
  await operator.cluster.node(id).signal('SIGTERM')
  operator.cluster.node(id).command = command
  await operator.start(id)
}

async function convertStatic(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  await operator.start(1, 2, 3)
  await operator.run('topic create orders')
  const clusterId = metaOf(operator, 1, 'cluster.id')
  await cluster.addNode()
  await cluster.addNode()
  await operator.untilVoters(1, 2, 3, 4, 5)
  assert.equal(metaOf(operator, 5, 'cluster.id'), clusterId)
  await operator.kill(1)
  await operator.run('quorum remove 1 2')
  await operator.kill(3, 4, 5)
  await operator.start(3, 4, 5)
  await operator.untilVoters(3, 4, 5)
  assert.match(await operator.run('topic list'), /orders/)
}

async function useKafkasTool(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  await operator.start(1)
  const { propertiesFile } = await cluster.addNode({ autoJoin: false })
  const third = await cluster.addNode({ autoJoin: false })
  const broker = ['--bootstrap-server', operator.brokers]
  const controller = ['--bootstrap-controller', operator.controllerAddress(1)]
  const add = ['--command-config', propertiesFile, 'add-controller']
  const remove = (id: number): string[] => [
    'remove-controller',
    '-i',
    String(id),
    '-d',
    metaOf(operator, id, 'directory.id'),
  ]
  const kafka = (...args: string[]): ReturnType<typeof runTool> => runTool('kafka-metadata-quorum', args)
  assert.match((await kafka(...broker, ...add)).stderr, /UnsupportedVersionException/)
  succeeded(await runTool('kafka-features', [...broker, 'upgrade', '--feature', 'kraft.version=1']))
  succeeded(await kafka(...broker, ...add))
  assert.match((await kafka(...controller, ...add)).stderr, /DuplicateVoterException/)
  succeeded(
    await operator.tool('kafka-metadata-quorum', ...broker, '--command-config', third.propertiesFile, 'add-controller'),
  )
  assert(succeeded(await kafka(...broker, 'describe', '--status')).includes(metaOf(operator, 3, 'directory.id')))
  succeeded(await kafka(...controller, ...remove(1)))
  succeeded(await operator.tool('kafka-metadata-quorum', ...broker, ...remove(2)))
  assert.match((await kafka(...broker, ...remove(2))).stderr, /VoterNotFoundException/)
  await operator.untilVoters(3)
}

async function formatControllers(operator: QuorumOperator): Promise<void> {
  const list = DIRECTORY_IDS.map((id, index) => `${index + 1}@${operator.controllerAddress(index + 1)}:${id}`).join(',')
  for (const id of [1, 2, 3]) {
    useBootstrapServers(operator, id, 1, 2, 3)
    await format(operator, id, '--initial-controllers', list)
  }
  await operator.start(1, 2, 3)
  const { voters } = await operator.untilVoters(1, 2, 3)
  assert.deepEqual(
    voters.map(({ directoryId }) => directoryId),
    DIRECTORY_IDS,
  )
  assert.match(
    succeeded(await operator.tool('kafka-features', '--bootstrap-server', operator.brokers, 'describe')),
    /kraft.version.*FinalizedVersionLevel: 1/,
  )
  assert.match(await format(operator, 1, '--initial-controllers', list), /already formatted/)
  await operator.loseDisk(2)
  await format(operator, 2, '--no-initial-controllers')
  await operator.start(2)
  await operator.untilLogged(2, 'kavka quorum add 2')
  assert.match(await operator.run('quorum add 2'), /Replaced/)
  await operator.untilVoters(1, 2, 3)
}

async function waitForStandalone(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  for (const id of [2, 3]) {
    await cluster.defineNode()
    useBootstrapServers(operator, id, ...cluster.nodes.map(({ nodeId }) => nodeId))
    cluster.node(id).launch()
  }
  // Two of three nodes with empty disks are up, and they must not form a cluster.
  for (const id of [2, 3]) await operator.untilLogged(id, 'Waiting for a controller')
  useBootstrapServers(operator, 1, 1)
  await format(operator, 1, '--standalone')
  await operator.start(1)
  await operator.untilVoters(1, 2, 3)
  assert.equal(metaOf(operator, 3, 'cluster.id'), CLUSTER_ID)
}

async function loseFirstNode(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  await operator.start(1)
  await cluster.addNode()
  await cluster.addNode()
  await operator.untilVoters(1, 2, 3)
  await operator.run('topic create orders --replicas 3')
  // The file of node 1 still lists it as the only voter.
  await operator.loseDisk(1)
  cluster.node(1).launch()
  await eventually(() => !cluster.node(1).isRunning, { what: 'node 1 stops' })
  await operator.untilLogged(1, 'has created a metadata log of its own')
  await operator.loseDisk(1)
  operator.configure(1, { 'controller.quorum.bootstrap.servers': operator.controllerAddress(2) })
  await operator.start(1)
  await operator.run('quorum add 1')
  await operator.untilVoters(1, 2, 3)
  assert.match(await operator.run('topic list'), /orders/)
}

async function moveAddresses(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  await operator.start(1, 2, 3)
  await cluster.addNode()
  await operator.run('quorum remove 4')
  await operator.kill(4)
  const ports = await freePorts(5)
  const move = (id: number, port: number): void =>
    operator.configure(id, {
      listeners: `PLAINTEXT://127.0.0.1:${cluster.ports[id - 1]!.client},CONTROLLER://127.0.0.1:${port}`,
    })
  const untilAt = (id: number, port: number): Promise<boolean> =>
    eventually(async () => (await operator.describe()).voters[id - 1]!.endpoints[0]!.port === port, {
      what: `voter ${id} has moved`,
    })
  // One controller moves, and no other file changes.
  useBootstrapServers(operator, 3, 1)
  move(3, ports[3]!)
  await restartAs(operator, 3, kavkaCommand)
  await untilAt(3, ports[3]!)
  // KAFKA-20661: an address that nobody can reach is not recorded.
  operator.configure(3, { 'advertised.listeners': `CONTROLLER://127.0.0.1:${ports[4]}` })
  await restartAs(operator, 3, kavkaCommand)
  await operator.untilLogged(3, 'Failed to change the address of this voter')
  await operator.kill(1)
  await operator.run('topic create after-failover --replicas 2')
  await untilAt(3, ports[3]!)
  // All controllers move at once.
  await operator.kill(2, 3)
  for (const id of [1, 2, 3]) {
    move(id, ports[id - 1]!)
    const voters = [1, 2, 3].map((voter) => `${voter}@127.0.0.1:${ports[voter - 1]}`).join(',')
    operator.configure(id, {
      'controller.quorum.voters': voters,
      'controller.quorum.bootstrap.servers': '',
      'advertised.listeners': '',
    })
  }
  await operator.start(1, 2, 3)
  for (const id of [1, 2, 3]) await untilAt(id, ports[id - 1]!)
}

async function recoverMajority(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  await operator.start(1, 2, 3)
  await cluster.addNode({ roles: 'broker' })
  const recover = ['quorum', 'recover', cluster.node(3).propertiesFile]
  assert.match((await operator.local(...recover, '--execute')).stderr, /must be stopped/)
  await operator.kill(3)
  await operator.run('topic create late')
  await operator.kill(4)
  for (const id of [1, 2]) await operator.loseDisk(id)
  assert.match(succeeded(await operator.local(...recover)), /may lose data[^]*Nothing was changed/)
  succeeded(await operator.local(...recover, '--from', cluster.dataDirectory(4), '--execute'))
  await operator.start(3, 4)
  for (const id of [1, 2]) useBootstrapServers(operator, id, 3)
  await operator.start(1, 2)
  await operator.run('quorum add 1 2')
  await operator.untilVoters(1, 2, 3)
  assert.match(await operator.run('topic list'), /late/)
}

async function growSecured(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  await cluster.defineNode()
  await cluster.defineNode({ autoJoin: false })
  secureCluster(cluster)
  operator.clientOptions = ['--command-config', join(cluster.directory, 'security', 'admin.properties')]
  await operator.start(1, 2, 3)
  await operator.run('quorum add 3')
  await operator.untilVoters(1, 2, 3)
  await operator.run('quorum remove 1')
  await operator.loseDisk(3)
  operator.configure(3, { 'kavka.cluster.secret': 'not-the-secret-of-this-cluster-0123456789' })
  cluster.node(3).launch()
  await operator.untilLogged(3, 'Waiting for a controller')
}

async function growDefault(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  operator.useDefaults()
  await operator.start(1)
  await operator.run('topic create orders')
  await cluster.addNode()
  await cluster.addNode()
  await operator.untilVoters(1, 2, 3)
  await operator.kill(1)
  await operator.run('topic create without-the-first --replicas 2')
  operator.configure(1, { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' })
  await assert.rejects(operator.start(1), /other controllers cannot connect/)
  operator.configure(1, { 'authorizer.class.name': '' })
  await operator.kill(2, 3)
  secureCluster(cluster)
  operator.clientOptions = ['--command-config', join(cluster.directory, 'security', 'admin.properties')]
  await operator.start(1, 2)
  assert.match(await operator.run('topic list'), /orders/)
}

/** The natural mistake: the new nodes get a voter list with all three. They must not form a cluster of their own. */
async function listAllVoters(operator: QuorumOperator): Promise<void> {
  const { cluster } = operator
  await operator.start(1)
  await operator.run('topic create orders')
  await cluster.defineNode({ autoJoin: false })
  await cluster.defineNode({ autoJoin: false })
  const voters = [1, 2, 3].map((id) => `${id}@${operator.controllerAddress(id)}`).join(',')
  for (const id of [2, 3])
    operator.configure(id, { 'controller.quorum.voters': voters, 'controller.quorum.bootstrap.servers': '' })
  await operator.start(2, 3)
  await cluster.node(2).signal('SIGTERM')
  await operator.start(2)
  await operator.run('quorum add 2 3')
  await operator.untilVoters(1, 2, 3)
  assert.equal(metaOf(operator, 3, 'cluster.id'), metaOf(operator, 1, 'cluster.id'))
}

export const stories: Readonly<Record<string, Story>> = {
  static: { nodes: 3, play: convertStatic },
  default: { nodes: 1, play: growDefault },
  'kafka-tool': { nodes: 1, play: useKafkasTool },
  'initial-controllers': { nodes: 3, play: formatControllers },
  standalone: { nodes: 1, play: waitForStandalone },
  'first-node-lost': { nodes: 1, play: loseFirstNode },
  'voter-list': { nodes: 1, play: listAllVoters },
  addresses: { nodes: 3, play: moveAddresses },
  recover: { nodes: 3, play: recoverMajority },
  secured: { nodes: 1, play: growSecured },
}
