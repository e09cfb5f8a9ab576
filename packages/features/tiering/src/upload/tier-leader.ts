/**
 * The work of a partition's leader in one leader epoch: uploads, retention of both tiers, and deletion of obsolete
 * objects. A step writes new objects, has the controller commit their manifest, and only then deletes anything.
 */
import { expiryTimeMs, failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { epochBefore } from '@kavka/replication'
import { isLost } from '../bucket/bucket.ts'
import type { Outcome, TierError } from '../bucket/bucket.ts'
import {
  ADOPTION_VERSION_STEP,
  manifestName,
  newAttempt,
  OUTDATED_VERSION_GAP,
  versionPrefix,
} from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import { TierAudit } from '../check/tier-audit.ts'
import { ManifestDraft } from '../manifest/manifest-draft.ts'
import { findCheckpoint } from '../manifest/manifest-search.ts'
import { EMPTY_MANIFEST, sizeOf } from '../manifest/manifest.ts'
import type { ManifestContent, ManifestNode, ManifestOrigin } from '../manifest/manifest.ts'
import { ancestorOf, findDescendant, listManifests } from '../manifest/newest-manifest.ts'
import { readChunk } from './chunk-source.ts'
import type { LeaderPorts, StepError } from './leader-ports.ts'
import { ObsoleteObjects } from './obsolete-objects.ts'
import { byLocalAge, expiredLocalEnd, expiryOf, localLimits, segmentsToUpload, totalLimits } from './retention-rules.ts'
import type { TierChange } from './tier-commits.ts'
import { TierRepair } from './tier-repair.ts'
import { TierWriter, totalsOf } from './tier-writer.ts'

/** Other partitions get their turn after this many chunks. */
const CHUNKS_PER_STEP_MAX = 16
/**
 * A follower that local retention overtakes starts again at the new offset. While a replica is out of sync, retention
 * pauses this long between two deletions, or that follower might never receive a record.
 */
const CATCH_UP_MS = 10_000

type Step = Promise<Result<'more' | 'repaired' | 'idle', StepError>>

interface CommittedManifest extends Required<Omit<ManifestContent, 'obsolete'>> {
  readonly attempt: string
  readonly logStartOffset: number
}

const IDLE = success('idle' as const)
const MORE = success('more' as const)

export class TierLeader {
  readonly audit: TierAudit
  readonly #writer: TierWriter
  readonly #repair: TierRepair
  readonly #dependencies: LeaderPorts
  readonly #obsolete: ObsoleteObjects
  /** The committed manifest stays in memory, so that an idle partition sends no request. */
  #manifest: CommittedManifest | null = null
  /** The bucket has no manifest above this version. */
  #searchedVersion = -1
  /** When local retention last advanced the log start offset. */
  #retainedMs = -Infinity
  #firstVersion = 1
  #chunksMax = CHUNKS_PER_STEP_MAX

  constructor(dependencies: LeaderPorts) {
    this.#dependencies = dependencies
    this.#obsolete = new ObsoleteObjects(dependencies.stored)
    this.audit = new TierAudit(dependencies)
    this.#writer = new TierWriter(dependencies)
    this.#repair = new TierRepair(dependencies, this.audit, this.#writer)
  }

  /** The objects that are known to be missing, as an error. */
  get loss(): TierError | null {
    return this.#repair.loss
  }

  /** Steps must not overlap. */
  async step(): Step {
    const { view, state, isLeading, isInheriting, hasBackup } = this.#dependencies
    if (!isLeading()) return IDLE
    const tier = state()
    if (tier === null) return this.#beginTier()
    if (view.log.logStartOffset > tier.endOffset)
      return (await this.#adoptNewerManifest(tier)) ?? this.#skipToLocalStart(tier)
    this.#deleteLocallyBefore(tier.startOffset)
    const adopted = this.#manifest === null && hasBackup() ? await this.#adoptIfSuperseded(tier) : null
    if (adopted !== null) return adopted
    const loaded = await this.#loadManifest(tier)
    if (!loaded.ok) return (isLost(loaded.error) ? await this.#replaceManifest(tier, loaded.error) : null) ?? loaded
    if (!isLeading()) return IDLE
    // The tasks are independent, so that a bucket that refuses deletions still receives uploads.
    const retained = await this.#applyLocalRetention(tier, loaded.value)
    if (!retained.ok && isLost(retained.error)) this.audit.suspectLoss()
    const audited = await this.#auditIfDue(tier, loaded.value)
    const repaired = await this.#repairObjects(tier)
    if (repaired !== null) return repaired
    const uploaded = isLeading() ? await this.#writeNextVersion(loaded.value) : IDLE
    this.#chunksMax = uploaded.ok ? CHUNKS_PER_STEP_MAX : 1
    if (!uploaded.ok) return uploaded
    if (hasBackup()) this.#obsolete.leaveToBackup()
    const deleted = isInheriting() ? IDLE : await this.#obsolete.delete()
    if (uploaded.value === 'more') return uploaded
    return [retained, audited, deleted].find((one) => !one.ok) ?? IDLE
  }

  async #auditIfDue(tier: TierPartition, nodes: readonly ManifestNode[]): Outcome<unknown> {
    const checked = await this.audit.checkIfDue(tier, nodes)
    if (checked.ok && checked.value) this.#repair.retryUnreadable()
    return checked
  }

  /** Returns null if there is nothing that this leader can repair. */
  async #repairObjects(tier: TierPartition): Promise<Awaited<Step> | null> {
    const known = this.#manifest?.attempt === tier.manifestAttempt ? this.#manifest : null
    if (!this.#dependencies.isLeading() || (known?.restoreMarksDue ?? 0) > 0) return null
    const content = known && { nodes: known.nodes, ancestors: known.ancestors, obsolete: this.#obsolete.remaining }
    const repaired = await this.#repair.repair(tier, content)
    return repaired.ok ? (repaired.value ? success('repaired') : null) : repaired
  }

  /** Returns null if neither the bucket nor the local log can replace the lost manifest. */
  async #replaceManifest(tier: TierPartition, { kind }: TierError): Promise<Awaited<Step> | null> {
    const adopted = kind === 'not-found' ? await this.#adoptNewerManifest(tier) : null
    if (adopted !== null) return adopted
    this.audit.suspectLoss()
    const audited = await this.#auditIfDue(tier, [])
    return audited.ok ? this.#repairObjects(tier) : audited
  }

  /** From now on, the metadata has the log start offset, also in a backup. This step needs no bucket. */
  async #beginTier(): Step {
    const { view, commit } = this.#dependencies
    return (await commit({ startOffset: view.log.logStartOffset })) ? MORE : IDLE
  }

  /**
   * Recovers the history if the metadata is older than the bucket. It adopts only the offsets that the metadata knows
   * as uploaded or that precede the local log, because the log can have other records after them. Returns null if the
   * bucket has no newer manifest.
   */
  async #adoptNewerManifest(tier: TierPartition): Promise<Awaited<Step> | null> {
    const { view, stored, random, logger, commit } = this.#dependencies
    if (this.#searchedVersion === tier.manifestVersion) return null
    const listed = await listManifests(stored.bucket, stored.prefix)
    if (!listed.ok) return listed
    const found = await findDescendant(stored.bucket, listed.value, tier)
    if (!found.ok) return found
    const endOffset = Math.max(tier.endOffset, view.log.logStartOffset)
    if (found.value === null) {
      this.#searchedVersion = tier.manifestVersion
      return null
    }
    // A replaced leader finds its successor's manifests. Its own would stay in the bucket, and stop the tier's erasure.
    if (!(await this.#dependencies.confirmLeadership())) return IDLE
    const attempt = newAttempt(listed.value[0]!.attempt.manifestVersion + ADOPTION_VERSION_STEP, random)
    const ancestors = tier.manifestVersion === 0 ? [] : [...found.value.earlier, ancestorOf(tier)]
    const draft = new ManifestDraft(found.value.nodes, attempt)
    const ended = await draft.endAt(endOffset, stored.readPage)
    if (!ended.ok) return ended
    const startOffset = Math.min(endOffset, Math.max(tier.startOffset, found.value.logStartOffset))
    const written = await this.#writer.putManifest(
      draft,
      attempt,
      // The backup follows these lists to the objects whose deletion it has postponed.
      { nodes: draft.nodes, ancestors, obsolete: this.#dependencies.hasBackup() ? found.value.obsolete : [] },
      startOffset,
    )
    if (!written.ok) return written
    if (!(await commit({ ...attempt, ...totalsOf(draft), startOffset, endOffset }))) return IDLE
    const partition = topicPartitionName(view.topicPartition)
    logger.warn(
      { event: 'tier-recovered', partition, startOffset, endOffset },
      `The bucket has a newer manifest of partition ${partition} than the metadata, as after the restore of a cold backup or an unclean election. The partition uses its records below offset ${endOffset}`,
    )
    return MORE
  }

  /**
   * With a backup, a replaced manifest stays in the bucket. A later manifest counts as a failed upload only if it is
   * one version ahead and this log has its records, so that its deletion loses nothing.
   */
  async #adoptIfSuperseded(tier: TierPartition): Promise<Awaited<Step> | null> {
    const {
      view,
      stored: { bucket, prefix },
    } = this.#dependencies
    if (tier.manifestVersion === 0) return null
    const later = await listManifests(bucket, prefix + versionPrefix(tier.manifestVersion + OUTDATED_VERSION_GAP))
    if (!later.ok) return later
    if (later.value.length > 0) return this.#adoptNewerManifest(tier)
    const next = await listManifests(bucket, prefix + versionPrefix(tier.manifestVersion + 1))
    if (!next.ok) return next
    for (const { key } of next.value) {
      const read = await bucket.uncachedJson<ManifestContent & ManifestOrigin>(key)
      if (!read.ok && !isLost(read.error)) return read
      if (!read.ok) continue
      const { nodes, leaderEpoch } = read.value
      const local = leaderEpoch < view.leaderEpoch ? view.log.endOffsetForEpoch(leaderEpoch as LeaderEpoch) : null
      if ((local?.endOffset ?? 0) < (nodes.at(-1)?.endOffset ?? 0)) return this.#adoptNewerManifest(tier)
    }
    return null
  }

  /** This replica has applied retention with older settings, or had a later start offset than the first leader. */
  async #skipToLocalStart(tier: TierPartition): Step {
    const { view, logger, commit } = this.#dependencies
    const { logStartOffset: endOffset } = view.log
    if (tier.startOffset >= tier.endOffset) return (await commit({ startOffset: endOffset })) ? MORE : IDLE
    const partition = topicPartitionName(view.topicPartition)
    logger.warn(
      { event: 'tier-gap', partition, firstOffset: tier.endOffset, lastOffset: endOffset - 1 },
      `Offsets ${tier.endOffset} to ${endOffset - 1} of partition ${partition} are neither in the bucket nor in the log of its leader. Consumers skip them`,
    )
    return (await commit({ endOffset })) ? MORE : IDLE
  }

  async #loadManifest(tier: TierPartition): Outcome<readonly ManifestNode[]> {
    const { view, stored, isFromTrash } = this.#dependencies
    if (this.#manifest?.attempt === tier.manifestAttempt) return success(this.#manifest.nodes)
    if (tier.manifestVersion === 0) {
      // A cluster that was restored to a time before the first upload must not take the later uploads for failed ones.
      const listed = await listManifests(stored.bucket, stored.prefix)
      if (!listed.ok) return listed
      const newest = listed.value[0]?.attempt.manifestVersion ?? 0
      if (newest > 0) this.#firstVersion = newest + ADOPTION_VERSION_STEP
    }
    const read = await stored.manifest(tier)
    // Deleting all uploaded records is the way out for a partition whose manifest is lost.
    if (!read.ok && !(isLost(read.error) && tier.startOffset >= tier.endOffset)) return read
    const { nodes, ancestors, obsolete, restoreMarksDue: storedMarksDue = 0 } = read.ok ? read.value : EMPTY_MANIFEST
    if (tier.manifestVersion > 0) this.#obsolete.committed(tier, obsolete, true)
    const { logStartOffset = 0, topicId } = (read.ok ? read.value : {}) as Partial<ManifestOrigin>
    // An older metadata log still has the topic in the trash, and erases its tier unless the bucket is clearly ahead.
    // The leader therefore marks the restore with manifests that add no records.
    const restoreMarksDue = isFromTrash && topicId !== view.topicId ? OUTDATED_VERSION_GAP : storedMarksDue
    this.#manifest = { attempt: tier.manifestAttempt, nodes, ancestors, logStartOffset, restoreMarksDue }
    return success(nodes)
  }

  /** The local log starts at a checkpoint, because a new follower needs the producer state at that offset. */
  async #applyLocalRetention(tier: TierPartition, nodes: readonly ManifestNode[]): Outcome<void> {
    const { view, stored, config, clock, commit } = this.#dependencies
    const { log } = view
    const segments = log.tiering!.segments()
    const isReadOnly = config().remoteLogCopyDisable
    const limits = isReadOnly ? totalLimits(config()) : localLimits(config())
    const nowMs = expiryTimeMs(clock)
    const aged = isReadOnly ? segments : byLocalAge(segments, limits, nowMs)
    const expiredEnd = expiredLocalEnd(aged, limits, log.lastStableOffset, nowMs)
    if (expiredEnd <= log.logStartOffset) return success(undefined)
    if (expiredEnd > segments.at(-1)!.baseOffset) log.tiering!.roll()
    // Without uploads, local records expire in place, after all older records in the bucket.
    if (isReadOnly) {
      if (nodes.length === 0 && (await commit({ startOffset: expiredEnd }))) this.#deleteLocallyBefore(expiredEnd)
      return success(undefined)
    }
    const lost = this.audit.missing.find(({ endOffset }) => endOffset > log.logStartOffset)
    const uploadedEnd = lost?.startOffset ?? tier.endOffset
    const found = await findCheckpoint(nodes, stored.readPage, Math.min(expiredEnd, uploadedEnd))
    if (!found.ok) return found
    const isWaiting = view.isr.length < view.replicas.length && clock.monotonicMs() < this.#retainedMs + CATCH_UP_MS
    if (found.value === null || found.value.endOffset <= log.logStartOffset || isWaiting) return success(undefined)
    const isInBucket = await this.audit.hasRange(tier, log.logStartOffset, found.value.endOffset)
    if (!isInBucket.ok) return isInBucket
    if (!isInBucket.value) return success(undefined)
    const identified = await this.#dependencies.identity.check('write')
    if (!identified.ok) return identified
    this.#retainedMs = clock.monotonicMs()
    this.#deleteLocallyBefore(found.value.endOffset)
    return success(undefined)
  }

  #deleteLocallyBefore(offset: number): void {
    const { view, isLeading } = this.#dependencies
    if (isLeading() && offset <= view.highWatermark) view.deleteRecordsBefore(offset as Offset)
  }

  async #writeNextVersion(nodes: readonly ManifestNode[]): Step {
    const { view, stored, config, state, clock, random, isLeading, commit } = this.#dependencies
    const tier = state()
    if (tier === null || tier.manifestAttempt !== this.#manifest?.attempt) return MORE
    const { ancestors, logStartOffset } = this.#manifest
    const isRestoreMark = this.#manifest.restoreMarksDue > 0
    const restoreMarksDue = Math.max(0, this.#manifest.restoreMarksDue - 1)
    const attempt =
      tier.manifestVersion === 0
        ? newAttempt(this.#firstVersion, random)
        : newAttempt(tier.manifestVersion + 1, random, tier)
    const draft = new ManifestDraft(nodes, attempt)
    const bounds = { ...tier, sizeBytes: sizeOf(nodes) }
    const expiry = expiryOf(bounds, view.log.tiering!.segments(), totalLimits(config()), expiryTimeMs(clock))
    const expired = this.#dependencies.isInheriting() ? IDLE : await draft.expire(expiry, stored.readPage)
    if (!expired.ok) return expired
    const wasContested = this.#writer.isContested
    const uploaded = isRestoreMark ? success({}) : await this.#uploadChunks(draft, attempt, tier)
    if (!uploaded.ok) return uploaded
    // The manifest records DeleteRecords too, or a restore of older metadata would bring the records back.
    const hasNewStart = nodes.length > 0 && tier.startOffset > logStartOffset
    if (!(draft.isChanged || hasNewStart || isRestoreMark) || !isLeading()) return IDLE
    const startOffset = Math.max(tier.startOffset, draft.expiredEndOffset)
    const previous = tier.manifestVersion > 0 ? [manifestName(tier)] : []
    const content = {
      nodes: draft.nodes,
      ancestors,
      obsolete: [...this.#obsolete.remaining, ...previous, ...draft.obsolete],
      ...(restoreMarksDue > 0 && { restoreMarksDue }),
    }
    const written = await this.#writer.putManifest(draft, attempt, content, startOffset)
    if (!written.ok) return written
    if (!(await commit({ ...attempt, ...uploaded.value, ...totalsOf(draft), startOffset }))) return IDLE
    this.#manifest = {
      attempt: attempt.manifestAttempt,
      nodes: draft.nodes,
      ancestors,
      logStartOffset: startOffset,
      restoreMarksDue,
    }
    this.#writer.isContested = false
    this.#obsolete.committed(attempt, content.obsolete, wasContested)
    return MORE
  }

  /** Only records below the last stable offset are uploaded, so each chunk knows the outcome of its transactions. */
  async #uploadChunks(
    draft: ManifestDraft,
    attempt: Attempt,
    tier: TierPartition,
  ): Promise<Result<TierChange, StepError>> {
    const { view, uploads, config, clock, isLeading } = this.#dependencies
    const { log } = view
    let change: TierChange = {}
    for (let count = 0; count < this.#chunksMax && isLeading() && !config().remoteLogCopyDisable; count++) {
      const { endOffset: startOffset, spanningTransactions: spanning } = { ...tier, ...change }
      const [segment] = segmentsToUpload(log.tiering!.segments(), startOffset)
      if (segment === undefined || segment.endOffset > log.lastStableOffset) break
      const range = { startOffset, endOffset: segment.endOffset }
      const read = await readChunk(log, range, { attempt, nowMs: clock.wallMs() }, spanning)
      // DeleteRecords has removed the records, so the next step starts after them.
      if (!isLeading() || startOffset < log.logStartOffset) break
      if (!read.ok) return failure({ kind: 'local', message: read.error })
      const { chunk, objects, memory, spanningTransactions } = read.value
      const lastEpoch = epochBefore(log, chunk.endOffset) ?? -1
      await uploads.throttle(chunk.sizeBytes)
      const written = await this.#writer.put(objects)
      if (!written.ok) return written
      memory.giveBack()
      draft.add(chunk)
      change = { endOffset: chunk.endOffset, lastEpoch, spanningTransactions }
    }
    return success(change)
  }
}
