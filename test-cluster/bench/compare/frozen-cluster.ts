/**
 * Pauses a warm cluster while the other side is measured. Three idle Kafka brokers use a quarter of a core, which would
 * skew the result, and stopping them would discard their JIT-compiled code.
 */
import { eventually } from '../../support/process/eventually.ts'
import { allInSync, untilClusterReady } from './clusters/whole-cluster.ts'
import type { ComparedCluster } from './clusters/compared-cluster.ts'
import type { Bench } from './measurement.ts'
import { settled } from './settled.ts'

const THAW_MS_MAX = 120_000
const PREFERRED = 0

/** Pauses all processes. */
export function freeze(cluster: ComparedCluster): void {
  signalAll(cluster, 'SIGSTOP')
}

/** Resumes the processes and waits until sessions, ISRs, leadership and CPU usage have recovered from the pause. */
export async function thaw({ cluster, client, warmTopic }: Bench): Promise<void> {
  signalAll(cluster, 'SIGCONT')
  await untilClusterReady(cluster, THAW_MS_MAX)
  await allInSync(client, [warmTopic], THAW_MS_MAX)
  await eventually(
    async () => {
      const connection = await client.anyConnection()
      const election = { electionType: PREFERRED, topicPartitions: null, timeoutMs: 30_000 }
      await connection.requestInVersion('ElectLeaders', 2, election)
      return (await client.partitions(warmTopic)).every(({ leaderId, replicaNodes }) => leaderId === replicaNodes[0])
    },
    { what: 'the preferred replicas lead again', withinMs: THAW_MS_MAX, everyMs: 500 },
  )
  await settled(cluster)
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
