/**
 * Runs every election outside the ISR and ELR (unclean recovery, KIP-966). Brokers report their replicas of leaderless
 * partitions, and `choose-leader.ts` compares them. The reports are in the memory of the active controller only, so
 * brokers send them again to the next one.
 *
 * A report is valid for one broker epoch and one partition epoch. The log cannot change within them: the broker has
 * stopped appending and truncating, and it needs a new broker epoch after a crash.
 */
import { assertPresent } from '@kavka/kernel'
import type { LogEvent } from '@kavka/kernel'
import type { NodeId, ReportReplicaLogsRequest, Uuid } from '@kavka/protocol'
import { ErrorCode } from '@kavka/protocol'
import { lostSchemasGap } from '../configs/schema-id-gap.ts'
import type { DecisionContext } from '../decision.ts'
import { UNASSIGNED_DIRECTORY } from '../directories.ts'
import { allowsUncleanElection } from '../effective-configs.ts'
import type { MetadataImage, PartitionRegistration } from '../image.ts'
import type { LocatedPartition } from '../partition-index.ts'
import { partitionsIn } from '../partition-index.ts'
import { decidePartition } from '../partitions/election.ts'
import { ELECTIONS_PER_PASS_MAX } from '../partitions/maintenance.ts'
import { canServe, isActive, partitionDecision } from '../partitions/partition-changes.ts'
import type { MetadataRecord, PartitionChangeRecord } from '../records.ts'
import { partitionChange } from '../records.ts'
import { chooseLeader, GRACE_MS } from './choose-leader.ts'
import type { Choice, RecoveryFacts } from './choose-leader.ts'
import { describeReplicas, waitEvent } from './recovery-events.ts'
import { EPOCHS_AHEAD_MAX, replicaFacts } from './recovery-facts.ts'
import type { Report } from './recovery-facts.ts'

/** The explanation of an election outside the ISR and ELR. */
export interface Verdict {
  /** Whether the new leader is known to have all committed records. */
  readonly isComplete: boolean
  readonly description: string
}

/** The recovery of one partition in one partition epoch. */
interface Attempt {
  readonly topicId: Uuid
  readonly partition: number
  readonly partitionEpoch: number
  readonly reports: Map<NodeId, { readonly brokerEpoch: number; readonly report: Report }>
  /** The time at which a replica was first able to lead. */
  sinceMs: number | null
  loggedWait: string | null
}

export interface UncleanRecoveryDependencies {
  readonly nowMs: () => number
  readonly log: (event: LogEvent) => void
}

export class UncleanRecovery {
  readonly #deps: UncleanRecoveryDependencies
  readonly #attempts = new Map<string, Attempt>()
  readonly #verdicts = new WeakMap<MetadataRecord, Verdict>()

  constructor(dependencies: UncleanRecoveryDependencies) {
    this.#deps = dependencies
  }

  /** Forgets all reports. Call it when the leadership of the quorum ends. */
  reset(): void {
    this.#attempts.clear()
  }

  /** Forgets obsolete reports. It needs the committed image, because the log can still refuse a proposed election. */
  prune(committed: MetadataImage): void {
    for (const [key, { topicId, partition, partitionEpoch }] of this.#attempts) {
      const registration = committed.topics.byId.get(topicId)?.partitions[partition]
      if (registration === undefined || registration.partitionEpoch > partitionEpoch) this.#attempts.delete(key)
    }
  }

  /** Returns an error code. Ignores a stale report, because its broker sends a new one when it learns of the change. */
  receive(image: MetadataImage, { brokerId, brokerEpoch, replicaLogs }: ReportReplicaLogsRequest): number {
    if (image.brokers.get(brokerId as NodeId)?.epoch !== brokerEpoch) return ErrorCode.STALE_BROKER_EPOCH
    for (const report of replicaLogs) {
      const registration = image.topics.byId.get(report.topicId)?.partitions[report.partitionIndex]
      if (registration?.leader !== null || registration.partitionEpoch !== report.partitionEpoch) continue
      this.#attemptOf(report.topicId, registration).reports.set(brokerId as NodeId, { brokerEpoch, report })
    }
    return ErrorCode.NONE
  }

  /** Returns the elections that are due. If they reach `ELECTIONS_PER_PASS_MAX`, more may be due. */
  elections(context: DecisionContext): MetadataRecord[] {
    const { image, settings } = context
    const records: MetadataRecord[] = []
    for (const located of partitionsIn(image, image.index.leaderless)) {
      if (!needsRecovery(image, located.registration)) continue
      const consent = allowsUncleanElection(image, settings, located.topic.name) ? 'setting' : 'none'
      if (records.push(...this.#recover(context, located, consent)) >= ELECTIONS_PER_PASS_MAX) break
    }
    return records
  }

  /** Elects the best replica that is online. Returns no records if there is none, or if a report is still pending. */
  electOnRequest(context: DecisionContext, located: LocatedPartition): MetadataRecord[] {
    return this.#recover(context, located, 'request')
  }

  /** Whether an active broker has yet to report its replica of a leaderless partition. */
  awaitsReports(context: DecisionContext): boolean {
    const { image } = context
    for (const located of partitionsIn(image, image.index.leaderless)) {
      if (!needsRecovery(image, located.registration)) continue
      const attempt = this.#attemptOf(located.topic.id, located.registration)
      if (replicaFacts(context, located, (id) => reportOf(image, attempt, id)).pending.length > 0) return true
    }
    return false
  }

  /** Returns null unless the record is an election by this object. */
  verdictOf(record: MetadataRecord): Verdict | null {
    return this.#verdicts.get(record) ?? null
  }

  #recover(context: DecisionContext, located: LocatedPartition, consent: RecoveryFacts['consent']): MetadataRecord[] {
    const { image, settings } = context
    const attempt = this.#attemptOf(located.topic.id, located.registration)
    const replicas = replicaFacts(context, located, (id) => reportOf(image, attempt, id))
    if (replicas.logs.length === 0) {
      attempt.sinceMs = null
      return []
    }
    const nowMs = this.#deps.nowMs()
    const waitedMs = nowMs - (attempt.sinceMs ??= nowMs)
    const facts = { ...replicas, consent, waitedMs, timeoutMs: settings.config.kavkaUncleanRecoveryTimeoutMs }
    const choice = chooseLeader(facts)
    if (choice.kind === 'elect') {
      const records = electionOf(context, located, choice, (id) => reportOf(image, attempt, id))
      const description = `${choice.why} (${describeReplicas(facts)})`
      this.#verdicts.set(records.at(-1)!, { isComplete: choice.isComplete, description })
      return choice.isComplete ? records : [...lostSchemasGap(context, located.topic.name), ...records]
    }
    if (choice.until !== 'grace' && consent !== 'request' && waitedMs >= GRACE_MS) {
      const wait = [choice.until, ...facts.pending, ...facts.absent].join()
      if (attempt.loggedWait !== wait) this.#deps.log(waitEvent(located, facts, choice.until))
      attempt.loggedWait = wait
    }
    return []
  }

  #attemptOf(topicId: Uuid, { partition, partitionEpoch }: PartitionRegistration): Attempt {
    const key = `${topicId}/${partition}`
    const known = this.#attempts.get(key)
    if (known?.partitionEpoch === partitionEpoch) return known
    const attempt: Attempt = { topicId, partition, partitionEpoch, reports: new Map(), sinceMs: null, loggedWait: null }
    this.#attempts.set(key, attempt)
    return attempt
  }
}

/** An eligible replica on an active broker is elected without a comparison. */
function needsRecovery(image: MetadataImage, registration: PartitionRegistration): boolean {
  const { replicas, isr, elr } = registration
  return replicas.some((id) => isActive(image, id)) && ![...isr, ...elr].some((id) => canServe(image, registration, id))
}

function reportOf(image: MetadataImage, { reports }: Attempt, replica: NodeId): Report | null {
  const received = reports.get(replica)
  return received !== undefined && received.brokerEpoch === image.brokers.get(replica)?.epoch ? received.report : null
}

/**
 * The election also assigns the leader to the directory that it reported. If the metadata is older than the logs, the
 * leader epoch is first raised above theirs. Each record raises it by one.
 */
function electionOf(
  context: DecisionContext,
  located: LocatedPartition,
  { leader, isComplete }: Extract<Choice, { kind: 'elect' }>,
  reportOfReplica: (replica: NodeId) => Report | null,
): PartitionChangeRecord[] {
  const { partition, replicas, directories, leaderEpoch } = located.registration
  const directory = reportOfReplica(leader)?.directoryId ?? UNASSIGNED_DIRECTORY
  const isKept = directory === UNASSIGNED_DIRECTORY && canServe(context.image, located.registration, leader)
  const election = decidePartition({
    ...partitionDecision(context, located),
    directories: isKept ? directories : directories.with(replicas.indexOf(leader), directory),
    // A report can arrive before its broker's first heartbeat.
    isActive: (id) => isActive(context.image, id),
    uncleanLeader: leader,
  })
  const gaps = replicas.map((id) => (reportOfReplica(id)?.lastEpoch ?? 0) - leaderEpoch)
  const length = Math.max(0, ...gaps.filter((gap) => gap <= EPOCHS_AHEAD_MAX))
  const bumps = Array.from({ length }, () => partitionChange(located.topic.id, partition, { leader: 'none' }))
  const change = assertPresent(election, 'an election changes the leader')
  return [...bumps, isComplete ? { ...change, isLossless: true } : change]
}
