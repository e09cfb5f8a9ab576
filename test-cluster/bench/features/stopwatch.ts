import { globSync, readFileSync } from 'node:fs'
import type { ComparedCluster } from '../compare/clusters/compared-cluster.ts'
import { isSteadyState } from '../compare/measurements/warm-up.ts'
import { withServerUsage } from '../compare/server-usage.ts'
import { parseCpuSeconds } from '../process-usage.ts'
import type { Cost, FeatureBench } from './feature.ts'

const WINDOW_MS = 500
/** The measurement is the last windows, none of which was clearly faster than an earlier one. */
const CALM_WINDOWS = 4
const WINDOWS_MAX = 30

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

/**
 * Repeats `step` in each of `callers` loops until its time stops falling, because a JIT compiler needs many seconds on
 * a small host. `step` resolves to its number of operations.
 */
export async function repeated(bench: FeatureBench, step: () => Promise<number>, callers = 1): Promise<Required<Cost>> {
  const window = async (): Promise<number> => {
    const endMs = performance.now() + WINDOW_MS * bench.scale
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
  const costs: Required<Cost>[] = []
  const times = (): number[] => costs.map(({ timeUs }) => timeUs)
  while (costs.length < WINDOWS_MAX && !isSteadyState(times(), CALM_WINDOWS)) costs.push(await timed(bench, window))
  const mean = (key: keyof Cost): number =>
    costs.slice(-CALM_WINDOWS).reduce((sum, cost) => sum + cost[key], 0) / CALM_WINDOWS
  return { timeUs: mean('timeUs'), cpuUs: mean('cpuUs') }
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
