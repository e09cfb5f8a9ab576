import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const ROOT = '/sys/fs/cgroup'
/** The default of the kernel and of Kubernetes. */
const PERIOD_US = 100_000
const isVersion1 = existsSync(join(ROOT, 'cpu/cpu.cfs_quota_us'))

export function canLimitCpu(): boolean {
  const controllers = join(ROOT, 'cgroup.subtree_control')
  if (process.getuid?.() !== 0) return false
  return isVersion1 || (existsSync(controllers) && /\bcpu\b/.test(readFileSync(controllers, 'utf8')))
}

/** A cgroup that limits the CPU time of one process, as a container's CPU limit does. It starts without a limit. */
export class CpuQuota {
  readonly #group: string

  constructor(pid: number) {
    this.#group = join(ROOT, isVersion1 ? 'cpu' : '', `kavka-bench-${pid}`)
    mkdirSync(this.#group)
    try {
      writeFileSync(join(this.#group, 'cgroup.procs'), String(pid))
    } catch (error) {
      this.remove()
      throw error
    }
  }

  /** Null lifts the limit. */
  set(cores: number | null): void {
    const quotaUs = cores === null ? null : Math.round(cores * PERIOD_US)
    if (isVersion1) writeFileSync(join(this.#group, 'cpu.cfs_quota_us'), String(quotaUs ?? -1))
    else writeFileSync(join(this.#group, 'cpu.max'), `${quotaUs ?? 'max'} ${PERIOD_US}`)
  }

  /** The process must have exited. */
  remove(): void {
    rmdirSync(this.#group)
  }
}
