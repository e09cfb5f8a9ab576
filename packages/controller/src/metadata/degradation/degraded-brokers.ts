/**
 * The active controller's record of the brokers' measurements over time. It decides when a finding has lasted long
 * enough, which brokers are demoted, and when they return.
 *
 *   healthy ──lasting finding──▶ degraded ──outlier, within a minority──▶ demoted ──stable period──▶ healthy
 */
import { exponentialBackoffMs } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import type { Degradation, NodeId } from '@kavka/protocol'
import type { ControllerSettings } from '../decision.ts'
import { degradationOf, isDemoted } from '../degradation-part.ts'
import { hostOf } from '../hosts.ts'
import type { MetadataImage } from '../image.ts'
import { isActive } from '../partitions/partition-changes.ts'
import type { Reachability } from '../reachability.ts'
import type { MetadataRecord } from '../records.ts'
import { compareBrokers } from './compare-brokers.ts'
import { MovingSymptoms } from './moving-symptoms.ts'
import type { Finding, ObservedBroker, Vitals } from './observed-broker.ts'
import { hasSymptom, movableMeasure } from './symptoms.ts'
import { STALL_MS, SUSPECT_STALL_MS, VITALS_INTERVAL_MS } from './thresholds.ts'

const STABLE_MS = 10_000
const STABLE_MS_MAX = 600_000
const RELAPSE_MEMORY_MS = 3_600_000
/** The allowance for the delivery of a heartbeat. */
const DELIVERY_MS = 2 * VITALS_INTERVAL_MS
/** An operator who has raised the session timeout also rides out longer stalls. */
const STALL_SHARE_OF_SESSION = 2 / 9

interface History {
  readonly brokerEpoch: number
  vitals: Vitals | null
  reportedMs: number
  /** The start of the current run of findings of one kind. */
  streak: { readonly isOutlier: boolean; readonly sinceMs: number } | null
  /** The last time at which the rule named this broker as an outlier. */
  outlierMs: number
  /** The start of the stable period. Silence and failing probes also postpone it. */
  unwellMs: number
  demotionsMs: readonly number[]
  /** Whether the broker was demoted at the last review. */
  wasDemoted: boolean
}

export class DegradedBrokers {
  readonly #nodeId: NodeId
  readonly #config: BrokerConfig
  readonly #reachability: Pick<Reachability, 'hasBrokenLink'>
  readonly #histories = new Map<NodeId, History>()
  readonly #moving = new MovingSymptoms()

  constructor({ nodeId, config }: ControllerSettings, reachability: Pick<Reachability, 'hasBrokenLink'>) {
    this.#nodeId = nodeId
    this.#config = config
    this.#reachability = reachability
  }

  report(image: MetadataImage, id: NodeId, vitals: Vitals | null, nowMs: number): void {
    const history = this.#historyOf(image, id, nowMs)
    history.vitals = vitals
    history.reportedMs = nowMs
  }

  /** Returns the records that bring the image up to date. Call it every `VITALS_INTERVAL_MS`. */
  review(image: MetadataImage, nowMs: number): MetadataRecord[] {
    const ids = [...image.brokers.keys()]
    for (const id of this.#histories.keys()) if (!image.brokers.has(id)) this.#histories.delete(id)
    const brokers = ids.filter((id) => isActive(image, id)).map((id) => this.#observed(image, id, nowMs))
    this.#noteDemotions(image, brokers, nowMs)
    const undone = this.#moving.review(brokers, nowMs)
    const findings = this.#findings(brokers)
    const wanted = new Map<NodeId, Degradation>()
    for (const id of ids) {
      const next = this.#next(image, id, findings.get(id) ?? null, nowMs)
      if (next !== null && next.cause !== undone.get(id)) wanted.set(id, next)
    }
    this.#limitDemotions(image, wanted, nowMs)
    return [...changes(image, wanted)]
  }

  /** Whether a demoted broker works with its other peers but not with this node, so that it misses its demotion. */
  hasBrokenOwnLink(image: MetadataImage, nowMs: number): boolean {
    return [...image.degraded].some(([id, { peers }]) => {
      if (!isDemoted(image, id) || peers.length !== 1 || peers[0] !== this.#nodeId) return false
      const streams = [...this.#histories.values()].flatMap(({ vitals }) => vitals?.followers ?? [])
      const works = streams.some(({ brokerId, stallMs }) => brokerId === id && stallMs < SUSPECT_STALL_MS)
      return works && this.#observed(image, id, nowMs).silentMs > this.#roundMs
    })
  }

  /** Within this time, every running broker reports once. */
  get #roundMs(): number {
    return this.#config.brokerHeartbeatIntervalMs + DELIVERY_MS
  }

  #observed(image: MetadataImage, id: NodeId, nowMs: number): ObservedBroker {
    const { vitals, reportedMs } = this.#historyOf(image, id, nowMs)
    const silentMs = nowMs - reportedMs
    return {
      id,
      host: hostOf(image, id),
      vitals: silentMs > this.#roundMs ? null : vitals,
      silentMs,
      isDemoted: isDemoted(image, id),
      isController: id === this.#nodeId,
    }
  }

  /** Reads the demotions from the image, so that those of an earlier controller count too. */
  #noteDemotions(image: MetadataImage, brokers: readonly ObservedBroker[], nowMs: number): void {
    for (const broker of brokers) {
      const history = this.#histories.get(broker.id)!
      if (broker.isDemoted && !history.wasDemoted) {
        history.demotionsMs = [...history.demotionsMs.filter((atMs) => nowMs - atMs < RELAPSE_MEMORY_MS), nowMs]
        this.#moving.demoted(broker.id, degradationOf(image, broker.id)!.cause, brokers, nowMs)
      }
      history.wasDemoted = broker.isDemoted
    }
  }

  #findings(brokers: readonly ObservedBroker[]): Map<NodeId, Finding> {
    const stallMsMin = Math.max(STALL_MS, this.#config.brokerSessionTimeoutMs * STALL_SHARE_OF_SESSION)
    return compareBrokers(brokers, stallMsMin, (cause, broker) => this.#moving.followsLoad(cause, broker))
  }

  #next(image: MetadataImage, id: NodeId, found: Finding | null, nowMs: number): Degradation | null {
    const history = this.#historyOf(image, id, nowMs)
    const current = degradationOf(image, id)
    const wasDemoted = current?.isDemoted === true
    // A wrong clock neither prolongs a demotion nor justifies one that a controller of 0.5.0 has made.
    if (wasDemoted && current.cause === 'clock') return { ...current, isDemoted: false }
    const finding = wasDemoted && found?.cause === 'clock' ? null : found
    const isSilent = nowMs - history.reportedMs > 2 * this.#roundMs
    if (finding?.isOutlier !== history.streak?.isOutlier)
      history.streak = finding && { isOutlier: finding.isOutlier, sinceMs: nowMs }
    // Fencing explains a stalled stream better.
    if (current?.cause === 'replication' && !isActive(image, id)) return null
    // A demoted broker has no followers, so only probes show that it is still unreachable.
    const isCutOff = current?.cause === 'replication' && this.#reachability.hasBrokenLink(image, id)
    const hasLasted = finding !== null && nowMs - history.streak!.sinceMs >= this.#confirmationMs(finding)
    // A demoted broker that catches up has more work than its peers, but that does not show that it has recovered.
    const measure = wasDemoted ? movableMeasure(current.cause) : null
    const isStillSlow = measure !== null && history.vitals !== null && hasSymptom(measure, history.vitals)
    if (hasLasted || isSilent || isCutOff || isStillSlow) history.unwellMs = nowMs
    if (hasLasted) {
      if (finding.isOutlier) history.outlierMs = nowMs
      const { isOutlier, ...symptom } = finding
      return { ...symptom, isDemoted: isOutlier || wasDemoted }
    }
    const relapses = Math.max(0, history.demotionsMs.length - 1)
    const stableMs = wasDemoted ? exponentialBackoffMs(relapses, STABLE_MS, STABLE_MS_MAX) : this.#roundMs
    return finding === null && nowMs - history.unwellMs >= stableMs ? null : current
  }

  /** The peers' reports of the same moment must arrive first. Brokers report stalls without waiting for a round. */
  #confirmationMs({ cause }: Finding): number {
    return cause === 'disk-hung' || cause === 'replication' ? DELIVERY_MS : this.#roundMs
  }

  /** Demotes a minority of the hosts at most. A broker in its stable period gives way to one that is unwell now. */
  #limitDemotions(image: MetadataImage, wanted: Map<NodeId, Degradation>, nowMs: number): void {
    if (wanted.size === 0) return
    const hostCount = new Set(Array.from(image.brokers.keys(), (id) => hostOf(image, id))).size
    const hostsMax = this.#config.kavkaBrokerDemotionEnable ? (hostCount - 1) >> 1 : 0
    const isUnwell = (id: NodeId): boolean => nowMs - this.#histories.get(id)!.outlierMs <= SUSPECT_STALL_MS
    const priority = (id: NodeId): number =>
      isActive(image, id) ? 2 * Number(isUnwell(id)) + Number(isDemoted(image, id)) : -1
    const hosts = new Set<number>()
    for (const [id, degradation] of [...wanted].toSorted(([a], [b]) => priority(b) - priority(a))) {
      if (degradation.isDemoted && hosts.size < hostsMax) hosts.add(hostOf(image, id))
      if (!hosts.has(hostOf(image, id))) wanted.set(id, { ...degradation, isDemoted: false })
    }
  }

  #historyOf(image: MetadataImage, id: NodeId, nowMs: number): History {
    const brokerEpoch = image.brokers.get(id)!.epoch
    const known = this.#histories.get(id)
    if (known?.brokerEpoch === brokerEpoch) return known
    const created = {
      brokerEpoch,
      vitals: null,
      reportedMs: nowMs,
      streak: null,
      outlierMs: nowMs,
      unwellMs: nowMs,
      demotionsMs: [],
      wasDemoted: false,
    }
    this.#histories.set(id, created)
    return created
  }
}

/** A new value alone is not stored, because it changes with every measurement. */
function* changes(image: MetadataImage, wanted: ReadonlyMap<NodeId, Degradation>): Iterable<MetadataRecord> {
  const kind = 'broker-degradation'
  for (const [brokerId, { brokerEpoch }] of image.degraded)
    if (!wanted.has(brokerId)) yield { kind, brokerId, brokerEpoch, cause: null, value: 0, peers: [], isDemoted: false }
  for (const [brokerId, next] of wanted) {
    const current = degradationOf(image, brokerId)
    if (current?.cause !== next.cause || current.isDemoted !== next.isDemoted)
      yield { ...next, kind, brokerId, brokerEpoch: image.brokers.get(brokerId)!.epoch }
  }
}
