/** Runs the rule for degraded brokers on the active controller, and carries out the demotions. */
import { every } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { BrokerHeartbeatRequest, NodeId } from '@kavka/protocol'
import type { SilenceEvidence } from '../liveness/evidence.ts'
import { decided, decidedInParts } from '../metadata/decision.ts'
import type { ControllerSettings } from '../metadata/decision.ts'
import { isDemoted } from '../metadata/degradation-part.ts'
import { DegradedBrokers } from '../metadata/degradation/degraded-brokers.ts'
import { demotionRecords, RecentImages } from '../metadata/degradation/demotion.ts'
import { VITALS_INTERVAL_MS } from '../metadata/degradation/thresholds.ts'
import { awaitsMigration } from '../metadata/features/format-migration.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Reachability } from '../metadata/reachability.ts'
import type { Quorum } from '../quorum/driver-contract.ts'
import { duty } from './duties.ts'
import type { Operation } from './operation.ts'
import { isActive } from '../metadata/partitions/partition-changes.ts'

/** A longer gap between two reviews is a pause of this process, and says nothing about the brokers. */
const STEP_MS_MAX = 1_000
/** A demoted controller first completes its own demotion, because with a hung disk it cannot follow a successor. */
const RESIGN_AFTER_MS = 2_000
const COMPARISON = { reason: 'broker-degraded', description: 'the measurements of the brokers were compared' }

export interface DegradationWatchDependencies {
  readonly scheduler: Scheduler
  readonly reachability: Reachability
  readonly quorum: Pick<Quorum, 'state'>
  committedImage(): MetadataImage
  run(operation: Operation): void
  /** The demotion of these brokers has ended. */
  returned(brokers: readonly NodeId[]): void
  resign(): void
}

export class DegradationWatch implements TimerHandle {
  readonly #nodeId: NodeId
  readonly #deps: DegradationWatchDependencies
  readonly #brokers: DegradedBrokers
  readonly #recent: RecentImages
  readonly #timer: TimerHandle
  readonly #leaseOffsets = new Map<NodeId, number>()
  /** By broker, the inputs of its last demotion pass, which visits all its partitions. */
  readonly #passes = new Map<NodeId, string>()
  #isChanging = false
  #lastReviewMs: number
  /** The time for which this process has been watching. */
  #nowMs = 0
  #resignAtMs = RESIGN_AFTER_MS

  constructor(settings: ControllerSettings, dependencies: DegradationWatchDependencies) {
    this.#nodeId = settings.nodeId
    this.#deps = dependencies
    this.#brokers = new DegradedBrokers(settings, dependencies.reachability)
    this.#recent = new RecentImages(settings.config.brokerSessionTimeoutMs)
    this.#lastReviewMs = dependencies.scheduler.monotonicMs()
    this.#timer = every(dependencies.scheduler, VITALS_INTERVAL_MS, () => this.#review())
  }

  cancel(): void {
    this.#timer.cancel()
  }

  heartbeat({ brokerId, brokerEpoch, vitals, currentMetadataOffset, leaseOffset }: BrokerHeartbeatRequest): void {
    const id = brokerId as NodeId
    const image = this.#deps.committedImage()
    if (image.brokers.get(id)?.epoch !== brokerEpoch) return
    this.#brokers.report(image, id, vitals?.work ? { ...vitals, work: vitals.work } : null, this.#nowMs)
    this.#leaseOffsets.set(id, Math.max(currentMetadataOffset, leaseOffset ?? -1))
  }

  fencedAsSilent({ brokerId, brokerEpoch, fromMs, untilMs }: SilenceEvidence): void {
    const image = this.#deps.committedImage()
    if (image.brokers.get(brokerId)?.epoch === brokerEpoch)
      this.#brokers.fencedAsSilent(image, brokerId, Math.round(untilMs - fromMs), this.#nowMs)
  }

  #review(): void {
    const reviewMs = this.#deps.scheduler.monotonicMs()
    this.#nowMs += Math.min(STEP_MS_MAX, reviewMs - this.#lastReviewMs)
    this.#lastReviewMs = reviewMs
    const image = this.#deps.committedImage()
    if (awaitsMigration(image)) return
    const active = [...image.brokers.keys()].filter((id) => isActive(image, id))
    this.#recent.add(image, Math.min(...active.map((id) => this.#leaseOffsets.get(id) ?? -1)), this.#nowMs)
    if (!this.#isChanging) this.#compare(image)
    this.#demoteAll()
    if (!isDemoted(image, this.#nodeId)) this.#resignAtMs = this.#nowMs + RESIGN_AFTER_MS
    const isUnfit = this.#nowMs >= this.#resignAtMs || this.#brokers.hasBrokenOwnLink(image, this.#nowMs)
    if (isUnfit && this.#hasSuccessors(image)) this.#deps.resign()
  }

  #compare(image: MetadataImage): void {
    const records = this.#brokers.review(image, this.#nowMs)
    if (records.length === 0) return
    this.#isChanging = true
    this.#deps.run({
      ...duty(COMPARISON, () => decided(records, null)),
      completed: () => {
        this.#isChanging = false
        const after = this.#deps.committedImage()
        this.#deps.returned([...image.degraded.keys()].filter((id) => isDemoted(image, id) && !isDemoted(after, id)))
        this.#demoteAll()
      },
      dropped: () => void (this.#isChanging = false),
    })
  }

  #demoteAll(): void {
    const image = this.#deps.committedImage()
    for (const id of image.degraded.keys()) {
      const known = this.#recent.knownTo(this.#leaseOffsets.get(id) ?? -1, this.#nowMs)
      const pass = `${image.offset} ${known?.offset}`
      if (!isDemoted(image, id) || this.#passes.get(id) === pass) continue
      this.#passes.set(id, pass)
      this.#deps.run(
        duty({ ...COMPARISON, description: `broker ${id} is degraded` }, (context) =>
          decidedInParts(isDemoted(context.image, id) ? demotionRecords(context, id, known) : [], null),
        ),
      )
    }
  }

  /** Whether the voters that are not demoted can elect another leader. Each election restarts all broker sessions. */
  #hasSuccessors(image: MetadataImage): boolean {
    const { voters, voterIds, highWatermark } = this.#deps.quorum.state
    const able = voters.filter((one) => !isDemoted(image, one.nodeId) && (one.logEndOffset ?? -1) >= highWatermark)
    return 2 * able.length > voterIds.length && able.some(({ nodeId }) => nodeId !== this.#nodeId)
  }
}
