/**
 * Pauses a warm cluster while the other side is measured. Three idle Kafka brokers use a quarter of a core, which would
 * skew the result, and stopping them would discard their JIT-compiled code.
 */
import { eventually } from '../../support/process/eventually.ts'
import { isWhole, untilClusterReady } from './clusters/whole-cluster.ts'
import type { ComparedCluster } from './clusters/compared-cluster.ts'
import type { Bench } from './measurement.ts'
import { settled } from './settled.ts'

const THAW_MS_MAX = 120_000
/** The CPU usage of idle JVMs varies so much that they rarely count as settled. */
const SETTLE_SECONDS_MAX = 4
const PREFERRED = 0

/** Pauses all processes. */
export function freeze(cluster: ComparedCluster): void {
  signalAll(cluster, 'SIGSTOP')
}

/** Resumes the processes and waits until sessions, ISRs, leadership and CPU usage have recovered from the pause. */
export async function thaw({ cluster, client }: Bench): Promise<void> {
  signalAll(cluster, 'SIGCONT')
  // The nodes need a moment to notice their expired sessions. Until then, their metadata looks healthy.
  await settled(cluster, SETTLE_SECONDS_MAX)
  await untilClusterReady(cluster, THAW_MS_MAX)
  await eventually(
    async () => {
      const partitions = (await client.metadata(null)).topics.flatMap((topic) => topic.partitions)
      if (partitions.every((one) => isWhole(one) && one.leaderId === one.replicaNodes[0])) return true
      const connection = await client.anyConnection()
      const election = { electionType: PREFERRED, topicPartitions: null, timeoutMs: 30_000 }
      await connection.requestInVersion('ElectLeaders', 2, election)
      return false
    },
    { what: 'all replicas are in sync, and the preferred ones lead', withinMs: THAW_MS_MAX, everyMs: 500 },
  )
  await settled(cluster, SETTLE_SECONDS_MAX)
}

/** Resumes the processes without waiting, so that they can be stopped. */
export function unfreeze(cluster: ComparedCluster): void {
  signalAll(cluster, 'SIGCONT')
}

function signalAll(cluster: ComparedCluster, signal: 'SIGSTOP' | 'SIGCONT'): void {
  for (const nodeId of cluster.nodeIds) {
    if (cluster.isRunning(nodeId)) process.kill(cluster.pid(nodeId), signal)
  }
}
