/** Starts the automatic elections: preferred, overdue and maintenance elections, and unclean recovery. */
import { logEvent } from '@kavka/kernel'
import type { Logger, Random, Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { UNCLEAN_LEADER_ELECTION } from '../metadata/effective-configs.ts'
import type { ControllerSettings, DecisionContext } from '../metadata/decision.ts'
import type { IndexedImage } from '../metadata/partition-index.ts'
import {
  avoidedLeaders,
  ELECTIONS_PER_PASS_MAX,
  fullDiskElections,
  maintenanceElections,
  overdueElections,
  preferredElections,
} from '../metadata/partitions/maintenance.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { UncleanRecovery } from '../metadata/unclean-recovery/unclean-recovery.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import { duty } from './duties.ts'
import { LeadershipHandback } from './leadership-handback.ts'
import type { ChangeCause } from './metadata-events.ts'
import type { Operation } from './operation.ts'

const PREFERRED = {
  reason: 'preferred-election',
  description: 'the preferred replica is in sync (auto.leader.rebalance.enable)',
}
const MAINTENANCE = {
  reason: 'maintenance',
  description: 'a successor of a leader that is demoted or in maintenance has become reachable',
}
const OVERDUE = {
  reason: 'overdue-election',
  description: 'an eligible replica is online, and no better one has returned',
}
const RECOVERY = { reason: 'unclean-recovery', description: 'the logs of the replicas were compared' }

export interface LeaderElectionsDependencies {
  readonly scheduler: Scheduler
  readonly random: Random
  readonly log: Logger
  readonly counters: { uncleanLeaderElectionsTotal: number; riskyLeaderElectionsTotal: number }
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
    if (avoidedLeaders(image).length > 0) this.#elect(MAINTENANCE, maintenanceElections)
  }

  /** Each heartbeat repeats this, because a successor can rejoin the ISR or get space at any time. */
  onFullLogDirs(brokerId: NodeId): void {
    const image = this.#deps.image()
    if (image === undefined) return
    const cause = { reason: 'disk-full', description: `a log directory of broker ${brokerId} is full` }
    this.#elect(cause, (context) => fullDiskElections(context, brokerId))
    this.#handback.becameReachable([brokerId], image)
  }

  electPreferred(mayHave: (brokerId: NodeId) => boolean): void {
    this.#elect(PREFERRED, (context) => preferredElections(context, mayHave))
  }

  electOverdue(): void {
    if (this.#hasLeaderless()) this.#elect(OVERDUE, overdueElections)
  }

  recover(): void {
    if (this.#hasLeaderless()) this.#elect(RECOVERY, (context) => this.recovery.elections(context))
  }

  awaitsReports(): boolean {
    const image = this.#deps.image()
    const context = { settings: this.#settings, random: this.#deps.random, rules: optionalFeatures }
    return image !== undefined && this.recovery.awaitsReports({ ...context, image })
  }

  /** Runs another pass if one has reached its limit. */
  #elect(cause: ChangeCause, pass: (context: DecisionContext) => readonly MetadataRecord[]): void {
    this.#deps.run(
      duty(cause, (context) => {
        const records = pass(context)
        const respond = (): void => {
          if (records.length >= ELECTIONS_PER_PASS_MAX) this.#elect(cause, pass)
        }
        return { records, respond }
      }),
    )
  }

  #hasLeaderless(): boolean {
    return (this.#deps.image()?.index.leaderless.size ?? 0) > 0
  }

  /** As in Kafka, every election outside the ISR and ELR counts as unclean. */
  #countElections(records: readonly MetadataRecord[]): void {
    const verdicts = records.flatMap((record) => this.recovery.verdictOf(record) ?? [])
    this.#deps.counters.uncleanLeaderElectionsTotal += verdicts.length
    this.#deps.counters.riskyLeaderElectionsTotal += verdicts.filter(({ isComplete }) => !isComplete).length
  }
}

function allowsUncleanElection(record: MetadataRecord): boolean {
  return record.kind === 'config' && record.name === UNCLEAN_LEADER_ELECTION && record.value === 'true'
}
