/**
 * Chooses the controller that gets this node's requests. A node whose metadata write hangs stops fetching, and so loses
 * a leader that is alive. Its heartbeats must continue until it has given up its lease, or the partitions that it has
 * led wait for its session timeout.
 */
import { scaledStallMs, SUSPECT_STALL_MS } from '@kavka/controller'
import type { RoleState } from '@kavka/controller'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { DiskMeter } from '../vitals/disk-meter.ts'

/** Covers the detection of a hung disk, the handover, and the two heartbeats that end the lease. */
const DEMOTED_WITHIN_MS = 5_000

interface ControllerChoiceDependencies {
  readonly scheduler: Scheduler
  readonly disks: Pick<DiskMeter, 'stallMs' | 'metadataWrites'>
  readonly choose: (role: RoleState) => void
}

export class ControllerChoice implements TimerHandle {
  readonly #demotedWithinMs: number
  readonly #deps: ControllerChoiceDependencies
  #timer: TimerHandle | null = null

  constructor(options: { readonly sessionTimeoutMs: number }, deps: ControllerChoiceDependencies) {
    this.#demotedWithinMs = scaledStallMs(DEMOTED_WITHIN_MS, options.sessionTimeoutMs)
    this.#deps = deps
  }

  roleChanged(role: RoleState): void {
    const { scheduler, disks, choose } = this.#deps
    this.cancel()
    const delayMs = this.#demotedWithinMs - disks.stallMs
    if (role.leaderId !== null || disks.metadataWrites.stallMs < SUSPECT_STALL_MS || delayMs <= 0) choose(role)
    else this.#timer = scheduler.after(delayMs, () => choose(role))
  }

  cancel(): void {
    this.#timer?.cancel()
    this.#timer = null
  }
}
