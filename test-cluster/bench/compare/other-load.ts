/** Measures what else uses the host's CPUs during a measurement. Linux only. */
import { readdirSync, readFileSync } from 'node:fs'

const CLOCK_TICKS_PER_SECOND = 100
const KERNEL_THREADS_PARENT = 2

export interface ProcessTime {
  readonly parent: number
  /** Includes the children that have exited, so that short-lived processes count too. */
  readonly ticks: number
}

/**
 * Returns a function that gives the cores that other processes and other virtual machines have used since now. The
 * process `ownId` and its descendants do not count.
 */
export function watchOtherLoad(ownId = process.pid): () => number {
  return watchCores(() => otherTicks(processTimes(), ownId) + stolenTicks())
}

/** Returns a function that gives the cores that the hypervisor has given to other virtual machines since now. */
export function watchStolenCores(): () => number {
  return watchCores(stolenTicks)
}

function watchCores(ticks: () => number): () => number {
  const [startedMs, before] = [performance.now(), ticks()]
  return () => Math.max(0, ticks() - before) / CLOCK_TICKS_PER_SECOND / ((performance.now() - startedMs) / 1000)
}

/** Leaves out the benchmark's own processes, and the kernel threads, which do its I/O. */
export function otherTicks(times: ReadonlyMap<number, ProcessTime>, ownId: number): number {
  const isOwn = (id: number): boolean =>
    id === ownId || id === KERNEL_THREADS_PARENT || (times.has(id) && isOwn(times.get(id)!.parent))
  return [...times].reduce((sum, [id, { ticks }]) => sum + (isOwn(id) ? 0 : ticks), 0)
}

function processTimes(): Map<number, ProcessTime> {
  const times = new Map<number, ProcessTime>()
  for (const id of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      const stat = readFileSync(`/proc/${id}/stat`, 'utf8')
      const fields = stat
        .slice(stat.lastIndexOf(')') + 2)
        .split(' ')
        .map(Number)
      times.set(Number(id), { parent: fields[1]!, ticks: fields.slice(11, 15).reduce((sum, one) => sum + one) })
    } catch {
      // The process has exited, and its parent has its time.
    }
  }
  return times
}

function stolenTicks(): number {
  return Number(readFileSync('/proc/stat', 'utf8').split(/\s+/)[8])
}
