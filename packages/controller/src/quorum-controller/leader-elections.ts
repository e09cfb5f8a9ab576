/** Starts the automatic elections: preferred, overdue and maintenance elections, and unclean recovery. */
import { logEvent } from '@kavka/kernel'
import type { Logger, Random, Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { UNCLEAN_LEADER_ELECTION } from '../metadata/effective-configs.ts'
import type { ControllerSettings } from '../metadata/decision.ts'
import type { IndexedImage } from '../metadata/partition-index.ts'
import { avoidedLeaders } from '../metadata/partitions/maintenance.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { UncleanRecovery } from '../metadata/unclean-recovery/unclean-recovery.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import {
  fullDiskElectionDuty,
  maintenanceElectionDuty,
  overdueElectionDuty,
  preferredElectionDuty,
  uncleanRecoveryDuty,
} from './duties.ts'
import { LeadershipHandback } from './leadership-handback.ts'
import type { Operation } from './operation.ts'

export interface LeaderElectionsDependencies {
  readonly scheduler: Scheduler
  readonly random: Random
  readonly log: Logger
  readonly counters: { uncleanLeaderElections: number; riskyLeaderElections: number }
  /** Includes uncommitted records. Undefined unless this controller is active. */
  image(): IndexedImage | undefined
  run(operation: Operation): void
}

export class LeaderElections {
  readonly recovery: UncleanRecovery
  readonly #settings: ControllerSettings
  readonly #deps: LeaderElectionsDependencies
  readonly #handback: LeadershipHandback

  constructor(settings: ControllerSettings, dependencies: LeaderElectionsDependencies) {
    const { scheduler, log } = dependencies
    this.#settings = settings
    this.#deps = dependencies
    this.recovery = new UncleanRecovery({ nowMs: () => scheduler.monotonicMs(), log: (event) => logEvent(log, event) })
    this.#handback = new LeadershipHandback(settings, {
      scheduler,
      elect: (brokers) => this.electPreferred((brokerId) => brokers.has(brokerId)),
    })
  }

  start(image: IndexedImage): void {
    this.#handback.start(image)
    this.electOverdue()
  }

  stop(): void {
    this.#handback.stop()
    this.recovery.reset()
  }

  onProposed(records: readonly MetadataRecord[], image: IndexedImage): void {
    this.#countElections(records)
    for (const record of records) {
      if (record.kind === 'broker-change' && record.fenced === true) this.#handback.fenced(record.brokerId)
      if (record.kind === 'partition-change' && (record.isr !== null || record.handover === 'none'))
        this.#handback.isrChanged(record, image)
    }
    // Enabling unclean election takes effect immediately instead of at the next periodic pass.
    if (records.some(allowsUncleanElection)) this.recover()
    this.#handback.arm()
  }

  onReachable(brokers: readonly NodeId[]): void {
    const image = this.#deps.image()
    if (image === undefined) return
    this.#handback.becameReachable(brokers, image)
    if (avoidedLeaders(image).length > 0) this.#deps.run(maintenanceElectionDuty(() => this.onReachable([])))
  }

  /** Each heartbeat repeats this, because a successor can rejoin the ISR or get space at any time. */
  onFullLogDirs(brokerId: NodeId): void {
    const image = this.#deps.image()
    if (image === undefined) return
    this.#deps.run(fullDiskElectionDuty(brokerId, () => this.onFullLogDirs(brokerId)))
    this.#handback.becameReachable([brokerId], image)
  }

  electPreferred(mayHave: (brokerId: NodeId) => boolean): void {
    this.#deps.run(preferredElectionDuty(mayHave, () => this.electPreferred(mayHave)))
  }

  electOverdue(): void {
    if (this.#hasLeaderless()) this.#deps.run(overdueElectionDuty(() => this.electOverdue()))
  }

  recover(): void {
    if (this.#hasLeaderless()) this.#deps.run(uncleanRecoveryDuty(this.recovery, () => this.recover()))
  }

  awaitsReports(): boolean {
    const image = this.#deps.image()
    const context = { settings: this.#settings, random: this.#deps.random, rules: optionalFeatures }
    return image !== undefined && this.recovery.awaitsReports({ ...context, image })
  }

  #hasLeaderless(): boolean {
    return (this.#deps.image()?.index.leaderless.size ?? 0) > 0
  }

  /** As in Kafka, every election outside the ISR and ELR counts as unclean. */
  #countElections(records: readonly MetadataRecord[]): void {
    const verdicts = records.flatMap((record) => this.recovery.verdictOf(record) ?? [])
    this.#deps.counters.uncleanLeaderElections += verdicts.length
    this.#deps.counters.riskyLeaderElections += verdicts.filter(({ isComplete }) => !isComplete).length
  }
}

function allowsUncleanElection(record: MetadataRecord): boolean {
  return record.kind === 'config' && record.name === UNCLEAN_LEADER_ELECTION && record.value === 'true'
}
