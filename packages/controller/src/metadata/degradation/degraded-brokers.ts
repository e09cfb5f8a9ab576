/** The active controller's record of the brokers' measurements. It decides which brokers are demoted. */
import type { BrokerConfig } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { ControllerSettings } from '../decision.ts'
import { degradationOf, isDemoted } from '../degradation-part.ts'
import { hostOf } from '../hosts.ts'
import type { MetadataImage } from '../image.ts'
import { isActive } from '../partitions/partition-changes.ts'
import type { Reachability } from '../reachability.ts'
import type { MetadataRecord } from '../records.ts'
import { BrokerHistory } from './broker-history.ts'
import { compareBrokers, isLateFromLoad, minorityOf } from './compare-brokers.ts'
import { lateShares } from './late-shares.ts'
import type { LateShare } from './late-shares.ts'
import type { Finding, ObservedBroker, Vitals } from './observed-broker.ts'
import { causeOfLateness, isSaturatedByWork } from './symptoms.ts'
import { LATE_PERCENT, scaledStallMs, STALL_MS, SUSPECT_STALL_MS, VITALS_INTERVAL_MS, WINDOW_MS } from './thresholds.ts'

/** The allowance for the delivery of a heartbeat. */
const DELIVERY_MS = 2 * VITALS_INTERVAL_MS

type Shares = readonly LateShare[]

interface Watched {
  readonly brokerEpoch: number
  readonly history: BrokerHistory
  vitals: Vitals | null
  reportedMs: number
  saturatedMs: number
}

export class DegradedBrokers {
  readonly #nodeId: NodeId
  readonly #config: BrokerConfig
  readonly #reachability: Pick<Reachability, 'hasBrokenLink'>
  readonly #stallMsMin: number
  /** Within this time, every running broker reports once. */
  readonly #roundMs: number
  readonly #watched = new Map<NodeId, Watched>()

  constructor({ nodeId, config }: ControllerSettings, reachability: Pick<Reachability, 'hasBrokenLink'>) {
    this.#nodeId = nodeId
    this.#config = config
    this.#reachability = reachability
    this.#stallMsMin = scaledStallMs(STALL_MS, config.brokerSessionTimeoutMs)
    this.#roundMs = config.brokerHeartbeatIntervalMs + DELIVERY_MS
  }

  report(image: MetadataImage, id: NodeId, vitals: Vitals | null, nowMs: number): void {
    const watched = Object.assign(this.#watchedOf(image, id, nowMs), { vitals, reportedMs: nowMs })
    if (vitals !== null && isSaturatedByWork(vitals)) watched.saturatedMs = nowMs
  }

  /** A silent host is fenced before its streams count as stalled, and would be waited for again after each return. */
  fencedAsSilent(image: MetadataImage, id: NodeId, silentMs: number, nowMs: number): void {
    const peers = [...image.brokers.keys()].filter((other) => other !== id && isActive(image, other))
    this.#watchedOf(image, id, nowMs).history.fellSilent({ cause: 'replication', value: silentMs, peers }, nowMs)
  }

  /** Returns the records that bring the image up to date. Call it every `VITALS_INTERVAL_MS`. */
  review(image: MetadataImage, nowMs: number): MetadataRecord[] {
    for (const id of this.#watched.keys()) if (!image.brokers.has(id)) this.#watched.delete(id)
    const all = Array.from(image.brokers.keys(), (id) => this.#observed(image, id, nowMs))
    const active = all.filter(({ id }) => isActive(image, id))
    const shares = [...lateShares(active, this.#stallMsMin)]
    const findings = compareBrokers(active, shares, this.#stallMsMin)
    // A fencing since the last review may have left a verdict, which this review replaces.
    this.#demoteMinority(all, shares, nowMs)
    for (const broker of all) {
      const { history } = this.#watched.get(broker.id)!
      const finding = findings.get(broker.id) ?? null
      if (history.isDemoted) this.#prolong(image, broker, active, shares, nowMs)
      // A broker that keeps pausing reports only between its pauses.
      else if (finding === null && broker.vitals === null && history.verdict === null) continue
      // The peers' reports of the same moment must arrive first. Brokers report stalls without waiting for a round.
      const confirmationMs =
        finding?.kind === 'halted' ? DELIVERY_MS : scaledStallMs(this.#roundMs, this.#config.brokerSessionTimeoutMs)
      history.review(finding, { confirmationMs, roundMs: this.#roundMs }, nowMs)
    }
    this.#demoteMinority(all, shares, nowMs)
    return [...this.#changes(image)]
  }

  /** Whether a demoted broker works with its other peers but not with this node, so that it misses its demotion. */
  hasBrokenOwnLink(image: MetadataImage, nowMs: number): boolean {
    return [...image.degraded].some(([id, { peers }]) => {
      if (!isDemoted(image, id) || !isActive(image, id) || peers.length !== 1 || peers[0] !== this.#nodeId) return false
      const streams = [...this.#watched.values()].flatMap(({ vitals }) => vitals?.followers ?? [])
      const works = streams.some(({ brokerId, stallMs }) => brokerId === id && stallMs < SUSPECT_STALL_MS)
      return works && this.#observed(image, id, nowMs).silentMs > this.#roundMs
    })
  }

  /** A demoted broker has less work and no followers, so weaker signs show that it has not recovered. */
  #prolong(image: MetadataImage, one: ObservedBroker, active: ObservedBroker[], shares: Shares, nowMs: number): void {
    const { id, vitals, silentMs } = one
    const { history } = this.#watched.get(id)!
    const isCutOff = history.degradation!.cause === 'replication' && this.#reachability.hasBrokenLink(image, id)
    if (isCutOff || !isActive(image, id) || silentMs > 2 * this.#roundMs) history.lingered(nowMs)
    // A share still shows lateness that ended some seconds ago.
    if (isLate(id, shares) && !isLateFromLoad(one, active, this.#stallMsMin))
      history.lingered(nowMs - WINDOW_MS / 2, causeOfLateness(vitals, this.#stallMsMin))
  }

  /** Demotes a minority of the hosts at most. A demoted broker that is fenced or recovering gives way to a sick one. */
  #demoteMinority(brokers: readonly ObservedBroker[], shares: Shares, nowMs: number): void {
    const hostsMax = this.#config.kavkaBrokerDemotionEnable ? minorityOf(brokers) : 0
    const historyOf = ({ id }: ObservedBroker): BrokerHistory => this.#watched.get(id)!.history
    const demoted = brokers.filter((one) => historyOf(one).isDemoted)
    const withVerdict = (kind: Finding['kind']): ObservedBroker[] =>
      [...demoted, ...brokers].filter((one) => historyOf(one).verdict === kind)
    const stillLate = demoted.filter(({ id }) => isLate(id, shares))
    // A demoted broker's links yield no verdict, so two stalled brokers would otherwise take turns. A halted leader
    // explains the stall of its follower.
    const stillStalled = demoted.filter((one) =>
      shares.some(
        ({ suspect, causes, stallMs }) =>
          suspect === one && stallMs > 0 && causes.every((end) => end === one || historyOf(end).verdict !== 'halted'),
      ),
    )
    const halted = withVerdict('halted')
    const withCause = halted.filter((one) => historyOf(one).degradation?.cause !== 'replication')
    const ranked = new Set([...withCause, ...stillStalled, ...halted, ...stillLate, ...withVerdict('slow'), ...demoted])
    const hosts = [...new Set(Array.from(ranked, ({ host }) => host))].slice(0, hostsMax)
    for (const broker of ranked) {
      const history = historyOf(broker)
      if (history.isDemoted === hosts.includes(broker.host)) continue
      if (history.isDemoted) history.reinstate()
      else history.demote(nowMs)
    }
  }

  /** A new value alone is not stored, because it changes with every measurement. */
  *#changes(image: MetadataImage): Iterable<MetadataRecord> {
    const kind = 'broker-degradation'
    for (const [brokerId, { brokerEpoch }] of image.degraded)
      if ((this.#watched.get(brokerId)?.history.degradation ?? null) === null)
        yield { kind, brokerId, brokerEpoch, cause: null, value: 0, peers: [], isDemoted: false }
    for (const [brokerId, { brokerEpoch, history }] of this.#watched) {
      const [stored, next] = [degradationOf(image, brokerId), history.degradation]
      if (next !== null && (stored?.cause !== next.cause || stored.isDemoted !== next.isDemoted))
        yield { ...next, kind, brokerId, brokerEpoch }
    }
  }

  #observed(image: MetadataImage, id: NodeId, nowMs: number): ObservedBroker {
    const { vitals, reportedMs, saturatedMs, history } = this.#watchedOf(image, id, nowMs)
    const silentMs = nowMs - reportedMs
    const facts = { host: hostOf(image, id), isDemoted: history.isDemoted, isController: id === this.#nodeId }
    const wasSaturated = nowMs - saturatedMs < WINDOW_MS
    return { ...facts, id, vitals: silentMs > this.#roundMs ? null : vitals, silentMs, wasSaturated }
  }

  #watchedOf(image: MetadataImage, id: NodeId, nowMs: number): Watched {
    const brokerEpoch = image.brokers.get(id)!.epoch
    if (this.#watched.get(id)?.brokerEpoch !== brokerEpoch) {
      const history = new BrokerHistory(degradationOf(image, id), nowMs)
      this.#watched.set(id, { brokerEpoch, history, vitals: null, reportedMs: nowMs, saturatedMs: -Infinity })
    }
    return this.#watched.get(id)!
  }
}

/** Half the threshold, so that a broker near the threshold does not flap. */
function isLate(id: NodeId, shares: Shares): boolean {
  return shares.some(({ suspect, latePercent }) => suspect.id === id && 2 * latePercent >= LATE_PERCENT)
}
