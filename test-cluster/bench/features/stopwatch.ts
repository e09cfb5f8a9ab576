import { globSync, readFileSync } from 'node:fs'
import type { ComparedCluster } from '../compare/clusters/compared-cluster.ts'
import { withServerUsage } from '../compare/server-usage.ts'
import { parseCpuSeconds } from '../process-usage.ts'
import type { Cost, FeatureBench } from './feature.ts'

const WARM_UP_MS = 1200
const MEASURED_MS = 800

/**
 * Returns the time and the servers' CPU time per operation. `work` resolves to its number of operations. The JVM's
 * compiler threads do not count, because they would be idle after a warm-up of several minutes.
 */
export async function timed({ cluster }: FeatureBench, work: () => Promise<number>): Promise<Required<Cost>> {
  const before = compilerSeconds(cluster)
  const { result: operations, usage } = await withServerUsage(cluster, work)
  const cpuSeconds = usage.cpuSeconds - Math.max(0, compilerSeconds(cluster) - before)
  // A rounding error instead of 0 would become a huge ratio.
  const cpuUs = Math.max(0, Math.round(cpuSeconds * 1e6))
  return { timeUs: (usage.seconds * 1e6) / operations, cpuUs: cpuUs / operations }
}

/** Repeats `step` in each of `callers` loops, first as a warm-up. `step` resolves to its number of operations. */
export async function repeated(bench: FeatureBench, step: () => Promise<number>, callers = 1): Promise<Required<Cost>> {
  const repeatFor = async (ms: number): Promise<number> => {
    const endMs = performance.now() + ms * bench.scale
    let operations = 0
    const loop = async (): Promise<void> => {
      do {
        const done = await step()
        operations += done
      } while (performance.now() < endMs)
    }
    await Promise.all(Array.from({ length: callers }, loop))
    return operations
  }
  await repeatFor(WARM_UP_MS)
  return timed(bench, () => repeatFor(MEASURED_MS))
}

function compilerSeconds(cluster: ComparedCluster): number {
  return globSync(cluster.nodeIds.map((nodeId) => `/proc/${cluster.pid(nodeId)}/task/*/stat`))
    .map(readUnlessEnded)
    .filter((stat) => /\(C[12] CompilerThre\)/.test(stat))
    .reduce((sum, stat) => sum + parseCpuSeconds(stat), 0)
}

function readUnlessEnded(threadFile: string): string {
  try {
    return readFileSync(threadFile, 'utf8')
  } catch {
    return ''
  }
}
