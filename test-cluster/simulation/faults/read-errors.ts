/**
 * Read errors that pass: one to four reads fail, or all reads for a period. The bytes stay intact, so no record may be
 * lost. A running node serves most reads from memory, so the fault causes a read or waits for one. Its period begins
 * with that read.
 */
import type { NodeId } from '@kavka/protocol'
import type { Admin } from '../clients/admin.ts'
import { fetch } from '../clients/fetch.ts'
import type { Cluster } from '../cluster.ts'
import type { PlannedFault } from './fault-plan.ts'

/** The longest wait for a read. No disk is corrupted meanwhile. */
const WAIT_MS_MAX = 3_000
const DOWN_MS = 200
const FAILED_READS_MAX = 4
/** Some reads succeed first, so that errors also hit the middle of a recovery or a compaction. */
const SPARED_READS_MAX = { fetch: 1, cleaner: 6, recovery: 12 }
const FETCH_WAIT = { waitMsMax: 0, timeoutMs: 2_000 }

type Reader = keyof typeof SPARED_READS_MAX

/** Returns a function that lifts the fault early. Only a recovery is aimed at node `id`. */
export function failReads(
  cluster: Cluster,
  admin: Admin,
  mayStrike: () => boolean,
  id: NodeId,
  { dice, durationMs }: PlannedFault,
): () => void {
  const { world } = cluster
  const reader = readerOf(cluster, dice[1]!)
  // The four dice decide six things, so their lower digits are used too.
  const isWholeDisk = (dice[1]! * 100) % 1 < 0.3
  let spared = Math.floor(((dice[3]! * 100) % 1) * SPARED_READS_MAX[reader])
  let left = dice[2]! < 0.5 ? 1 + Math.floor(dice[3]! * FAILED_READS_MAX) : Infinity
  let victim: { readonly id: NodeId; readonly sinceMs: number } | null = null

  const isAffected = (path: string): boolean => isWholeDisk || path.endsWith('.log')
  const isFirst = (path: string): boolean =>
    reader === 'recovery'
      ? isAffected(path)
      : path.endsWith('.log') && isCleaned(cluster, path) === (reader === 'cleaner')
  const fails = (node: NodeId, path: string): boolean => {
    if (victim === null) {
      if (!isFirst(path) || !mayStrike() || spared-- > 0) return false
      victim = { id: node, sinceMs: world.nowMs }
      world.note(`${left} reads of ${isWholeDisk ? 'all files' : 'segments'} fail on node ${node}, first of ${path}`)
      for (const [other, liftOther] of lifts) if (other !== node) liftOther()
      world.scheduler.after(durationMs, lift)
    } else if (!isAffected(path)) return false
    if (cluster.node(node)?.isServing !== true) world.probes.hit('read error during a start')
    else world.probes.hit(isCleaned(cluster, path) ? 'read error in a compacted log' : 'read error while serving')
    if (world.nowMs - victim.sinceMs > 1_000) world.probes.hit('read errors for over a second')
    if (--left === 0) lift()
    return true
  }
  const lifts = new Map(
    (reader === 'recovery' ? [id] : cluster.nodeIds).map((node) => {
      const appliesWhile = (path: string): boolean => fails(node, path)
      return [
        node,
        cluster.machine(node).disk.inject({ operation: 'read', code: 'EIO', pathIncludes: '/data/', appliesWhile }),
      ]
    }),
  )
  const lift = (): void => lifts.forEach((liftOne) => liftOne())

  world.scheduler.after(WAIT_MS_MAX, () => {
    if (victim === null) lift()
  })
  if (reader === 'fetch') fetchOldestRecords(cluster, admin)
  if (reader === 'recovery' && cluster.node(id) !== null) {
    cluster.processes.kill(id, dice[2]! < 0.25 || dice[2]! > 0.75 ? 'power' : 'kill')
    cluster.processes.restartLater(id, DOWN_MS)
  }
  return lift
}

function readerOf({ swarm }: Cluster, die: number): Reader {
  if (swarm.cleansCoordinators && die < 0.5) return 'cleaner'
  return (die * 10) % 1 < 0.6 ? 'fetch' : 'recovery'
}

function isCleaned(cluster: Cluster, path: string): boolean {
  return cluster.isCleaned(/([^/]+)-\d+\/[^/]+$/.exec(path)?.[1] ?? '')
}

/** The oldest records are the least likely to be in the tail cache. */
function fetchOldestRecords(cluster: Cluster, { client }: Admin): void {
  for (const { id: topicId, name: topic, partitions } of cluster.image.topics.byId.values()) {
    for (const { partition, leader, leaderEpoch } of partitions) {
      const topicPartition = { topic, partition }
      const log = leader === null ? null : cluster.node(leader)?.logs?.get(topicPartition)
      if (leader === null || !log || topic.startsWith('__')) continue
      const at = { topicPartition, topicId, leaderEpoch, fetchOffset: log.logStartOffset }
      void fetch(cluster, client.connections.idleTo(leader), at, FETCH_WAIT)
    }
  }
}
