/**
 * Chooses the controller that gets this node's requests. A node whose metadata write hangs stops fetching, and so loses
 * a leader that is alive. Its heartbeats must continue until it has given up its lease, or the partitions that it has
 * led wait for its session timeout.
 */
import { scaledStallMs, SUSPECT_STALL_MS } from '@kavka/controller'
import type { RoleState } from '@kavka/controller'
import type { BrokerConfig, Scheduler, TimerHandle } from '@kavka/kernel'
import type { DiskMeter } from '../vitals/disk-meter.ts'
import type { ControllerTransport } from '../world/node-transport.ts'

/** Covers the detection of a hung disk, the handover, and the two heartbeats that end the lease. */
const DEMOTED_WITHIN_MS = 5_000

interface ControllerChoiceDependencies {
  readonly scheduler: Scheduler
  readonly disks: Pick<DiskMeter, 'stallMs' | 'metadataWrites'>
  readonly channels: readonly Pick<ControllerTransport, 'setLeader'>[]
}

export class ControllerChoice implements TimerHandle {
  readonly #demotedWithinMs: number
  readonly #deps: ControllerChoiceDependencies
  #timer: TimerHandle | null = null

  constructor(config: Pick<BrokerConfig, 'brokerSessionTimeoutMs'>, deps: ControllerChoiceDependencies) {
    this.#demotedWithinMs = scaledStallMs(DEMOTED_WITHIN_MS, config.brokerSessionTimeoutMs)
    this.#deps = deps
  }

  roleChanged({ leaderId, epoch }: RoleState): void {
    const { scheduler, disks, channels } = this.#deps
    const choose = (): void => {
      for (const channel of channels) channel.setLeader(leaderId, epoch)
    }
    this.cancel()
    const delayMs = this.#demotedWithinMs - disks.stallMs
    if (leaderId !== null || disks.metadataWrites.stallMs < SUSPECT_STALL_MS || delayMs <= 0) choose()
    else this.#timer = scheduler.after(delayMs, choose)
  }

  cancel(): void {
    this.#timer?.cancel()
    this.#timer = null
  }
}
