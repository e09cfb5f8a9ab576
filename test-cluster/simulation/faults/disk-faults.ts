/** Slow disks and I/O errors. A method may return a function that lifts its fault. `DiskDamage` corrupts data. */
import type { NodeId } from '@kavka/protocol'
import type { MemoryFileSystem } from '@kavka/testkit'
import type { Cluster } from '../cluster.ts'
import { STORE_FAILURE } from '../node/machine.ts'
import type { PlannedFault } from './fault-plan.ts'

const SLOW_DISK_MS_MAX = 4_000

export class DiskFaults {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  slowDisk(id: NodeId, { dice }: PlannedFault): () => void {
    const machine = this.#cluster.machine(id)
    machine.slowMsMax = 500 + dice[2]! * SLOW_DISK_MS_MAX
    this.#cluster.world.probes.hit('disk slow for seconds')
    return () => {
      machine.slowMsMax = 0
    }
  }

  /**
   * Fails a few reads, or all reads for a period, as an outage of the disk does. If only segments fail and the disk has
   * just one, that is an unreadable block. `DiskDamage` injects those, where another replica has the records.
   */
  readErrors(id: NodeId, { dice }: PlannedFault): (() => void) | null {
    if (this.#cluster.node(id) === null) return null
    this.#cluster.world.probes.hit('read error')
    const times = dice[2]! < 0.5 ? { times: 1 + Math.floor(dice[3]! * 4) } : {}
    const pathIncludes = dice[1]! < 0.5 ? '.log' : '/data/'
    const { disk } = this.#cluster.machine(id)
    const appliesWhile = (): boolean => pathIncludes !== '.log' || segmentCountOf(disk) !== 1
    return disk.inject({ operation: 'read', code: 'EIO', pathIncludes, appliesWhile, ...times })
  }

  fileFault(
    id: NodeId,
    operation: 'write' | 'sync',
    code: 'EIO' | 'ENOSPC',
    pathIncludes = '/data/',
  ): (() => void) | null {
    const process = this.#cluster.node(id)?.process
    if (process === undefined) return null
    const probe = operation === 'sync' ? 'sync error' : code === 'EIO' ? 'write error' : 'disk full'
    this.#cluster.world.probes.hit(probe)
    // The fault must not outlive the process. If a process has not seen a sync failure, Linux reports the failure to
    // the next process (errseq_t). The simulated disk does not do that.
    const appliesWhile = (): boolean => process.isAlive
    return this.#cluster.machine(id).disk.inject({ operation, code, times: 1, pathIncludes, appliesWhile })
  }

  storeFailure(id: NodeId): void {
    if (this.#cluster.node(id) === null) return
    this.#cluster.world.probes.hit('metadata store write lost')
    this.#cluster.machine(id).store.failNext('write', new Error(STORE_FAILURE))
  }
}

/** Counts the segments that have records. */
function segmentCountOf(disk: MemoryFileSystem): number {
  const entries = (path: string): string[] =>
    disk.isDirectory(path) ? disk.list(path).map((name) => `${path}/${name}`) : []
  const files = entries('/data').flatMap((directory) => (/-\d+$/.test(directory) ? entries(directory) : []))
  return files.filter((path) => path.endsWith('.log') && disk.sizeBytes(path) > 0).length
}
