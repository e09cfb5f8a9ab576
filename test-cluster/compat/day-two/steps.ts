/** The steps that take a cluster from one node to five and back to three. A node is killed in the middle of each. */
import assert from 'node:assert/strict'
import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { runTool } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import type { QuorumOperator } from '../../scenarios/quorum/quorum-operator.ts'
import { diskOf, untilVerified } from '../../support/load/log-directory-moves.ts'
import { succeeded } from '../check.ts'

export interface Step {
  readonly name: string
  run(operator: QuorumOperator, client: ClusterClient): Promise<void>
}

/** Below the rate of the load, so that no operation can complete before the kill. */
const CRAWLING = '--throttle 1KiB'
const WAIT = '--timeout 100s'

export const steps: readonly Step[] = [
  {
    name: 'two nodes join the quorum',
    async run(operator) {
      await operator.start(2)
      await crash(operator, 2)
      await operator.start(3)
      await crash(operator, 1)
      await operator.untilVoters(1, 2, 3)
    },
  },
  {
    name: 'every topic gets three replicas',
    async run(operator, client) {
      await interrupt(operator, 'topic alter --all --replicas 3', () => activeController(operator))
      await assertReplicas(client, [1, 2, 3])
      assert.doesNotMatch(await operator.run('cluster health --wait'), /warning/i)
    },
  },
  {
    name: "two more controllers are added with Apache Kafka's kafka-metadata-quorum",
    async run(operator) {
      await operator.start(4, 5)
      await addController(operator, 4)
      const added = addController(operator, 5)
      const active = await activeController(operator)
      await Promise.all([added, crash(operator, active)])
      await operator.untilVoters(1, 2, 3, 4, 5)
    },
  },
  {
    name: 'the cluster is rebalanced',
    async run(operator, client) {
      await interrupt(operator, 'cluster rebalance', () => activeController(operator))
      const counts = await assertReplicas(client, [1, 2, 3, 4, 5])
      assert(Math.max(...counts) - Math.min(...counts) <= 1, `uneven replica counts: ${counts.join(', ')}`)
    },
  },
  {
    name: 'a controller that lost its disks is replaced',
    async run(operator) {
      const lost = (await operator.describe()).voters[1]!.directoryId
      await operator.kill(2)
      for (const disk of ['a', 'b'] as const) rmSync(diskOf(operator.cluster, 2, disk), { recursive: true })
      await operator.start(2)
      await crash(operator, await activeController(operator))
      await eventually(async () => (await operator.untilVoters(1, 2, 3, 4, 5)).voters[1]!.directoryId !== lost, {
        what: 'the new disk of node 2 has replaced the lost one',
      })
    },
  },
  {
    name: "a partition is moved with Apache Kafka's kafka-reassign-partitions",
    async run(operator, client) {
      const { cluster } = operator
      const before = (await client.partitions('payments'))[0]!.replicaNodes
      const replicas = [...[1, 2, 3, 4, 5].filter((id) => !before.includes(id)), before[0]!]
      const logDirs = replicas.map((id) => diskOf(cluster, id, 'b'))
      const file = join(cluster.directory, 'move.json')
      const partitions = [{ topic: 'payments', partition: 0, replicas, log_dirs: logDirs }]
      writeFileSync(file, JSON.stringify({ version: 1, partitions }))
      const plan = ['--bootstrap-server', operator.brokers, '--reassignment-json-file', file]
      const reassign = (args: readonly string[]): ReturnType<typeof runTool> =>
        runTool('kafka-reassign-partitions', args)
      succeeded(await reassign([...plan, '--execute', '--throttle', '1024']))
      await crash(operator, replicas[0]!)
      succeeded(await reassign([...plan, '--execute', '--additional', '--throttle', '100000000']))
      await untilVerified(reassign, plan)
      assert.deepEqual((await client.partitions('payments'))[0]!.replicaNodes, replicas)
      for (const directory of logDirs) assert(readdirSync(directory).includes('payments-0'))
    },
  },
  {
    name: 'a disk is drained',
    async run(operator) {
      const disk = diskOf(operator.cluster, 3, 'b')
      await interrupt(operator, `broker drain-disk 3 ${disk}`, () => Promise.resolve(3))
      assert.deepEqual(
        readdirSync(disk).filter((name) => /-\d+$/.test(name)),
        [],
      )
    },
  },
  {
    name: 'the first and the last node are decommissioned',
    async run(operator, client) {
      await interrupt(operator, 'broker decommission 1 5', () => activeController(operator))
      await operator.kill(1, 5)
      await operator.untilVoters(2, 3, 4)
      await assertReplicas(client, [2, 3, 4])
    },
  },
]

async function activeController(operator: QuorumOperator): Promise<number> {
  return (await operator.describe()).leaderId
}

async function crash(operator: QuorumOperator, nodeId: number): Promise<void> {
  await operator.kill(nodeId)
  await operator.start(nodeId)
}

/** Starts an operation, kills a node while replicas are being copied, and waits for the operation to complete. */
async function interrupt(operator: QuorumOperator, command: string, victim: () => Promise<number>): Promise<void> {
  await operator.run(`${command} --yes --detach ${CRAWLING}`)
  await eventually(
    async () => {
      const { progress } = JSON.parse(await operator.run('cluster rebalance --status --json')) as {
        progress: { movesInFlight: number } | null
      }
      return (progress?.movesInFlight ?? 0) > 0
    },
    { what: `"${command}" is moving replicas`, everyMs: 200 },
  )
  await crash(operator, await victim())
  await operator.run('cluster rebalance --set-throttle 100MiB')
  await operator.run(`cluster rebalance --status --wait ${WAIT}`)
}

/** The tool fails if the controller dies during its request, and then an operator runs it again. */
async function addController(operator: QuorumOperator, nodeId: number): Promise<void> {
  const args = ['--bootstrap-server', operator.cluster.bootstrap]
  const add = ['--command-config', operator.cluster.node(nodeId).propertiesFile, 'add-controller']
  await eventually(
    async () => {
      const result = await runTool('kafka-metadata-quorum', [...args, ...add])
      return result.stderr.includes('DuplicateVoterException') || succeeded(result)
    },
    { what: `node ${nodeId} is added as a voter`, withinMs: 90_000 },
  )
}

/** Checks that every partition has three replicas on these brokers, and returns the replica count of each broker. */
async function assertReplicas(client: ClusterClient, brokers: readonly number[]): Promise<number[]> {
  const { topics } = await client.metadata(null)
  const assignments = topics.flatMap(({ partitions }) => partitions.map(({ replicaNodes }) => replicaNodes))
  assert.deepEqual(
    assignments.filter((replicas) => replicas.length !== 3 || replicas.some((id) => !brokers.includes(id))),
    [],
  )
  return brokers.map((id) => assignments.filter((replicas) => replicas.includes(id)).length)
}
