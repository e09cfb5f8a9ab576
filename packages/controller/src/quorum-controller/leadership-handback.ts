/** Gives a broker its leaderships back a while after it has rejoined the ISR. */
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { ControllerSettings } from '../metadata/decision.ts'
import type { IndexedImage, PartitionRef } from '../metadata/partition-index.ts'
import { partitionsIn } from '../metadata/partition-index.ts'
import { HandbackSchedule } from '../metadata/partitions/handback-schedule.ts'
import { awaitsPreferred } from '../metadata/partitions/maintenance.ts'

/** The delay between a broker rejoining the ISR and regaining its leaderships. */
export const HANDBACK_DELAY_MS = 5_000

export interface LeadershipHandbackDependencies {
  readonly scheduler: Scheduler
  /** Runs the preferred leader elections of these brokers. */
  elect(brokers: ReadonlySet<NodeId>): void
}

export class LeadershipHandback {
  readonly #isEnabled: boolean
  readonly #schedule: HandbackSchedule
  readonly #deps: LeadershipHandbackDependencies
  #timer: TimerHandle | null = null

  constructor({ config }: ControllerSettings, dependencies: LeadershipHandbackDependencies) {
    this.#isEnabled = config.autoLeaderRebalanceEnable
    this.#schedule = new HandbackSchedule({
      delayMs: HANDBACK_DELAY_MS,
      delayMsMax: config.leaderImbalanceCheckIntervalSeconds * 1000,
    })
    this.#deps = dependencies
  }

  /** A new active controller reschedules its predecessor's pending preferred leader elections. */
  start(image: IndexedImage): void {
    for (const { registration } of partitionsIn(image, image.index.imbalanced)) {
      if (awaitsPreferred(image, registration))
        this.#schedule.rejoined(registration.replicas[0]!, this.#deps.scheduler.monotonicMs())
    }
    this.arm()
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = null
    this.#schedule.clear()
  }

  fenced(brokerId: NodeId): void {
    this.#schedule.fenced(brokerId, this.#deps.scheduler.monotonicMs())
  }

  /** Also called when a handover is cancelled, so that it is tried again. */
  isrChanged({ topicId, partition }: PartitionRef, image: IndexedImage): void {
    const registration = image.topics.byId.get(topicId)?.partitions[partition]
    if (registration === undefined || !awaitsPreferred(image, registration)) return
    this.#schedule.rejoined(registration.replicas[0]!, this.#deps.scheduler.monotonicMs())
  }

  /** Repeats the elections that a hold has prevented. A broker whose delay is still running keeps that delay. */
  becameReachable(brokers: readonly NodeId[], image: IndexedImage): void {
    const due = new Set(brokers.filter((id) => !this.#schedule.isScheduled(id)))
    if (this.#isEnabled && due.size > 0 && image.index.imbalanced.size > 0) this.#deps.elect(due)
  }

  /** Sets the timer for the next election that is due. */
  arm(): void {
    const dueMs = this.#schedule.nextDueMs()
    if (!this.#isEnabled || dueMs === null || this.#timer !== null) return
    const { scheduler } = this.#deps
    this.#timer = scheduler.after(Math.max(0, dueMs - scheduler.monotonicMs()), () => {
      this.#timer = null
      const due = this.#schedule.takeDue(scheduler.monotonicMs())
      if (due.size > 0) this.#deps.elect(due)
      this.arm()
    })
  }
}
