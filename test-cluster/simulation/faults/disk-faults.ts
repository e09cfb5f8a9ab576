/** Slow disks and failed writes. A method may return a function that lifts its fault. `DiskDamage` corrupts data. */
import type { NodeId } from '@kavka/protocol'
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
