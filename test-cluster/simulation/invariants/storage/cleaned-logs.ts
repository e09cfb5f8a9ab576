/**
 * S7: replicas compact independently, so their files differ, but a full read of any replica yields the same final
 * state.
 */
import type { PartitionRegistration } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import { COPY_PREFIX } from '../../backup/backup-load.ts'
import type { Cluster } from '../../cluster.ts'
import { BALANCES_TOPIC } from '../../transactions/transactional-load.ts'
import { judgeCachedReads } from './cached-reads.ts'
import { latestIn } from './latest-records.ts'

/** Exposes the cleaner state, which the replication interface hides. */
interface CleanedLog {
  readonly cleaner: { readonly cleanedEndOffset: number | null }
}

/** Called at quiescence. */
export function judgeCleanedLogs(cluster: Cluster): void {
  for (const { name, partitions } of cluster.image.topics.byId.values()) {
    // The replicas of a tiered topic delete their segments at different times.
    if (name.startsWith(COPY_PREFIX) && cluster.swarm.backup!.hasTiers) continue
    if (cluster.isCleaned(name)) for (const partition of partitions) judgeReplicas(cluster, name, partition)
  }
}

function judgeReplicas(cluster: Cluster, topic: string, { partition, isr, leader }: PartitionRegistration): void {
  if (leader === null) return
  const expected = textOf(latestOf(cluster, leader, topic, partition))
  const led = cluster.node(leader)?.logs?.get({ topic, partition }) as CleanedLog | null
  if ((led?.cleaner.cleanedEndOffset ?? null) !== null) cluster.world.probes.hit('log of a coordinator cleaned')
  for (const id of isr) {
    judgeCachedReads(cluster, id, { topic, partition })
    const latest = latestOf(cluster, id, topic, partition)
    const found = textOf(latest)
    cluster.world.judge('S7 CleanedAlike', found === expected, { node: id, leader, topic, partition, found, expected })
    if (topic === BALANCES_TOPIC) cluster.transactions.judgeLatest(id, latest)
  }
}

function latestOf(cluster: Cluster, id: NodeId, topic: string, partition: number): ReturnType<typeof latestIn> | null {
  const log = cluster.node(id)?.logs?.get({ topic, partition }) ?? null
  return log === null ? null : latestIn(cluster.machine(id).disk, log.directory)
}

export function textOf(latest: ReturnType<typeof latestOf>): string | null {
  if (latest === null || typeof latest === 'string') return latest
  return [...latest]
    .map(([key, value]) => `${key}=${value.toString('hex')}`)
    .toSorted()
    .join()
}
