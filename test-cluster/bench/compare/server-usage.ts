import { readFileSync } from 'node:fs'
import { parseCpuSeconds, usageOf } from '../process-usage.ts'
import type { ComparedCluster } from './clusters/compared-cluster.ts'

const SAMPLE_EVERY_MS = 100

/** The resource usage of the server processes during a task. */
export interface ServerUsage {
  readonly cpuSeconds: number
  readonly writtenBytes: number
  readonly seconds: number
  /** The highest sampled value of the mean resident memory per node. */
  readonly rssMegabytesMax: number
}

/** Runs `work` and measures the usage of the running nodes. Throws with a node's log if that node exits. */
export async function withServerUsage<T>(
  cluster: ComparedCluster,
  work: () => Promise<T>,
): Promise<{ readonly result: T; readonly usage: ServerUsage }> {
  const startedMs = performance.now()
  const nodeIds = cluster.nodeIds.filter((nodeId) => cluster.isRunning(nodeId))
  const before = totals(cluster, nodeIds)
  let rssMegabytesMax = before.rssMegabytes
  const sampling = setInterval(() => {
    const now = totalsIfAlive(cluster, nodeIds)
    if (now === null) return
    rssMegabytesMax = Math.max(rssMegabytesMax, now.rssMegabytes)
  }, SAMPLE_EVERY_MS)
  try {
    const result = await work()
    const after = totals(cluster, nodeIds)
    return {
      result,
      usage: {
        cpuSeconds: after.cpuSeconds - before.cpuSeconds,
        writtenBytes: after.writtenBytes - before.writtenBytes,
        seconds: (performance.now() - startedMs) / 1000,
        rssMegabytesMax: Math.max(rssMegabytesMax, after.rssMegabytes),
      },
    }
  } finally {
    clearInterval(sampling)
  }
}

/** Returns the current mean resident memory of the running nodes. */
export function rssMegabytes(cluster: ComparedCluster): number {
  return totals(
    cluster,
    cluster.nodeIds.filter((nodeId) => cluster.isRunning(nodeId)),
  ).rssMegabytes
}

/** Returns the CPU time of all nodes' main threads so far. In Kavka, they run the event loops. */
export function mainThreadCpuSeconds(cluster: ComparedCluster): number {
  return cluster.nodeIds
    .map((nodeId) => cluster.pid(nodeId))
    .reduce((sum, pid) => sum + parseCpuSeconds(readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8')), 0)
}

/** Returns null if a process exited between samples. The next call to the cluster reports the failure. */
function totalsIfAlive(cluster: ComparedCluster, nodeIds: readonly number[]): ReturnType<typeof totals> | null {
  try {
    return totals(cluster, nodeIds)
  } catch {
    return null
  }
}

function totals(
  cluster: ComparedCluster,
  nodeIds: readonly number[],
): { cpuSeconds: number; writtenBytes: number; rssMegabytes: number } {
  const usages = nodeIds.map((nodeId) => usageOf(cluster.pid(nodeId)))
  const sum = (pick: (usage: (typeof usages)[number]) => number): number =>
    usages.reduce((total, usage) => total + pick(usage), 0)
  return {
    cpuSeconds: sum((usage) => usage.cpuSeconds),
    writtenBytes: sum((usage) => usage.writtenBytes),
    rssMegabytes: sum((usage) => usage.rssMegabytes) / Math.max(1, usages.length),
  }
}
