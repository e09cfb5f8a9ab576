/**
 * A cluster with two log directories per node, and `kafka-reassign-partitions` files that move replicas between them.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CommandResult } from '../apache-kafka/kafka-tools.ts'
import { eventually } from '../process/eventually.ts'
import { ProcessCluster } from '../process/process-cluster.ts'
import type { WriteLoad } from './write-load.ts'

export type Reassign = (args: readonly string[]) => Promise<CommandResult>

export function diskOf(cluster: ProcessCluster, nodeId: number, disk: 'a' | 'b'): string {
  return `${cluster.dataDirectory(nodeId)}-${disk}`
}

export async function startWithTwoDisks(): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.create({ properties: { 'log.segment.bytes': '1048576' } })
  for (const { nodeId } of cluster.nodes) {
    const file = join(cluster.directory, `node-${nodeId}.properties`)
    const logDirs = `log.dirs=${diskOf(cluster, nodeId, 'a')},${diskOf(cluster, nodeId, 'b')}`
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^log\.dirs=.*$/m, logDirs))
  }
  await cluster.startAll().catch(async (error: unknown) => {
    await cluster.dispose()
    throw error
  })
  return cluster
}

/** Returns the arguments that select a plan with every replica of the topic on `disk`. */
export async function planFor(
  cluster: ProcessCluster,
  load: WriteLoad,
  topic: string,
  disk: 'a' | 'b',
): Promise<string[]> {
  const partitions = (await load.client.partitions(topic)).map(({ partitionIndex, replicaNodes }) => ({
    topic,
    partition: partitionIndex,
    replicas: replicaNodes,
    log_dirs: replicaNodes.map((nodeId) => diskOf(cluster, nodeId, disk)),
  }))
  const file = join(cluster.directory, `to-${disk}.json`)
  writeFileSync(file, JSON.stringify({ version: 1, partitions }))
  return ['--bootstrap-server', cluster.bootstrap, '--reassignment-json-file', file]
}

/** Returns the topic's directories on that disk of every node, including future and moved ones. */
export function directoriesOn(cluster: ProcessCluster, topic: string, disk: 'a' | 'b'): string[] {
  return cluster.nodes.flatMap(({ nodeId }) =>
    readdirSync(diskOf(cluster, nodeId, disk)).filter((name) => name.startsWith(topic)),
  )
}

/** `--verify` removes the throttle when all moves are complete. */
export async function untilVerified(reassign: Reassign, plan: readonly string[]): Promise<void> {
  await eventually(
    async () => (await reassign([...plan, '--verify'])).stdout.includes('Clearing broker-level throttles'),
    { what: 'all moves are complete', withinMs: 60_000, everyMs: 100 },
  )
}
