/**
 * Deletes the objects of tiers that the metadata marks as `deleting` and that no restore point uses. The active broker
 * with the lowest ID does this. A tier that the metadata does not mention is never deleted, because it may belong to
 * another cluster or a newer state.
 */
import { BUCKET_FEATURE, currentTopicId, nodeRequest } from '@kavka/controller'
import type { Tier } from '@kavka/controller'
import { ApiKey } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { ADOPTION_VERSION_STEP, OUTDATED_VERSION_GAP, tierPrefix } from './bucket/layout.ts'
import { listManifests } from './manifest/newest-manifest.ts'
import type { ListedManifest } from './manifest/newest-manifest.ts'
import type { TieringContext } from './tiering-context.ts'

/** An upload that began before its leader learned of the deletion has ended by then. */
const UPLOADS_END_MS = 120_000
/** A tier that is kept is listed again only this often. */
const KEPT_CHECK_MS = 3_600_000
/** The controller's clock decides when a trash entry expires. */
const CLOCK_SKEW_MS_MAX = 60_000
const REQUEST_TIMEOUT_MS = 10_000

export class TierEraser {
  readonly #context: TieringContext
  #firstSeenMs = new Map<Uuid, number>()
  readonly #keptUntilMs = new Map<Uuid, number>()
  #isRunning = false

  constructor(context: TieringContext) {
    this.#context = context
  }

  async erase(): Promise<void> {
    if (this.#isRunning) return
    const { image, scheduler, stopped } = this.#context
    const firstPoint = image().backup.current?.firstSequence ?? Infinity
    const deleting = [...image().tiers.byId.values()].filter(
      (tier) => tier.isDeleting && tier.lastPoint < firstPoint && !this.#awaitsBrokers(tier),
    )
    const nowMs = scheduler.monotonicMs()
    this.#firstSeenMs = new Map(deleting.map(({ id }) => [id, this.#firstSeenMs.get(id) ?? nowMs]))
    if (deleting.length === 0 || !this.#isResponsible()) return
    this.#isRunning = true
    for (const [tierId, firstSeenMs] of this.#firstSeenMs)
      if (stopped.count === 0) await this.#eraseTier(tierId, nowMs - firstSeenMs >= UPLOADS_END_MS)
    this.#isRunning = false
  }

  async #eraseTier(tierId: Uuid, isQuiet: boolean): Promise<void> {
    const { bucket, clusterId, controller, nodeId, logger, scheduler, stopped } = this.#context
    if (scheduler.monotonicMs() < (this.#keptUntilMs.get(tierId) ?? 0)) return
    const prefix = tierPrefix(clusterId, tierId)
    const listed = await listManifests(bucket, prefix)
    if (listed.ok && listed.value.some((manifest) => this.#isUnknown(tierId, manifest))) {
      this.#keptUntilMs.set(tierId, scheduler.monotonicMs() + KEPT_CHECK_MS)
      return logger.warn(
        { event: 'tier-kept', prefix },
        `Keeping the objects under ${prefix} although their topic was erased: they are newer than the metadata, which was probably restored from a backup. Delete them yourself if you do not need them`,
      )
    }
    const deleted = listed.ok ? await bucket.deleteUnder(prefix, (key) => key.startsWith(prefix)) : listed
    if (stopped.count > 0) return
    if (!deleted.ok)
      return logger.warn(
        { event: 'tier-deletion-failed', prefix, reason: deleted.error.kind },
        `Failed to delete the objects under ${prefix} from the bucket: ${deleted.error.message}. The broker retries`,
      )
    if (deleted.value > 0)
      return logger.info(
        { event: 'tier-deleted', prefix, objects: deleted.value },
        `Deleted ${deleted.value} objects under ${prefix} from the bucket, because their topic was erased or is no longer tiered`,
      )
    if (!isQuiet) return
    const message = { apiKey: ApiKey.RemoveTier, apiVersion: 0, body: { tierId } }
    await controller.request(nodeRequest(nodeId, message), REQUEST_TIMEOUT_MS)
  }

  /**
   * The bucket does not show a restore that happened during its outage, but the replicas do. An expired topic therefore
   * keeps its objects until every broker has confirmed the erasure. A purge by the operator does not wait.
   */
  #awaitsBrokers({ topicId }: Tier): boolean {
    const { image, calendar } = this.#context
    const entry = image().trash.get(currentTopicId(image(), topicId))
    return entry !== undefined && calendar.wallMs() + CLOCK_SKEW_MS_MAX >= entry.topic.expiresAtMs
  }

  #isUnknown(tierId: Uuid, { partition, attempt }: ListedManifest): boolean {
    const known = this.#context.image().tiers.byId.get(tierId)?.partitions.get(partition)?.manifestVersion ?? 0
    // Each retry of a first upload adds a step to the version (`tier-leader.ts`). Only commits raise the remainder.
    const version = known === 0 ? attempt.manifestVersion % ADOPTION_VERSION_STEP : attempt.manifestVersion
    return version >= known + OUTDATED_VERSION_GAP
  }

  #isResponsible(): boolean {
    const { image, nodeId } = this.#context
    const able = [...image().brokers.values()].filter((one) => !one.fenced && one.features.has(BUCKET_FEATURE.name))
    return Math.min(...able.map(({ id }) => id)) === nodeId
  }
}
