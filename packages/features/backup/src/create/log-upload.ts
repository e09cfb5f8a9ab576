/** Uploads what one partition has gained between the previous point and its pin. An unchanged log sends no request. */
import { assert, sleep, success } from '@kavka/kernel'
import { batchBaseOffset, topicPartitionName } from '@kavka/protocol'
import { epochBefore } from '@kavka/replication'
import type { PartitionView } from '@kavka/replication'
import type { PinnedLog } from '@kavka/storage'
import { isLost, LAYOUT_VERSION, ManifestDraft, manifestName, readRecords, sizeOf } from '@kavka/tiering'
import type { Attempt, ManifestContent, ManifestOrigin, Outcome } from '@kavka/tiering'
import { allDone, DONE, problem } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import type { BackedUpLog } from '../stored/point-content.ts'
import type { StoredBackup } from '../stored/stored-backup.ts'
import { cleanedOffsetOf, continuesPrevious } from './upload-plan.ts'
import { emptyLog } from './stale-partitions.ts'

export interface UploadSession {
  readonly stored: StoredBackup
  readonly attempt: Attempt
  /** A partition then stops after its current chunk. Every partition uploads at least one. */
  isOverdue(): boolean
  /** True once the attempt is cancelled or the bucket has failed. */
  isAbandoned(): boolean
  bucketFailed(message: string): void
}

const COMMIT_POLL_MS = 20

type ChunkEnd = Pick<BackedUpLog, 'endOffset' | 'lastEpoch'>

export class LogUpload {
  readonly view: PartitionView
  /** The partition in the new point. It stays the previous entry until a new manifest is written. */
  result: BackedUpLog | null = null
  /** Invariant: once it is true, `result` reaches the pinned end and no longer changes. */
  isComplete = false
  readonly #context: BackupContext
  readonly #session: UploadSession
  readonly #leaderEpoch: number
  readonly #pin: PinnedLog
  /** The entry of a backup without records, which starts where the tier ends. */
  readonly #empty: BackedUpLog
  /**
   * The pinned end, which is Infinity until `pinEnd`.
   * Invariant: `#awaitCommit` has lowered it to the high watermark before any record is read or any result is set.
   */
  #endOffset = Infinity

  /** Pins the start of the log. The tier is read now too, so all of its transactions end before `pinEnd`. */
  constructor(view: PartitionView, session: UploadSession, context: BackupContext) {
    const {
      topicId,
      topicPartition: { partition },
    } = view
    this.view = view
    this.#session = session
    this.#context = context
    this.#leaderEpoch = view.leaderEpoch
    this.#pin = view.log.tiering!.pin()
    const base = { baseSequence: session.attempt.manifestVersion, baseTimeMs: Math.floor(context.calendar.wallMs()) }
    this.#empty = emptyLog(context.image(), { topicId, partition }, this.#pin.startOffset, base)
    this.#pin.skipTo(this.#empty.startOffset)
  }

  /** With acks=1, records above the high watermark are acknowledged too. */
  pinEnd(): void {
    this.#endOffset = this.view.log.logEndOffset
  }

  release(): void {
    this.#pin.release()
  }

  async run(previous: BackedUpLog | null): Work {
    assert(this.result === null, 'an upload runs once, because it releases its pin')
    this.result = previous
    const committed = await this.#awaitCommit()
    const uploaded = committed.ok
      ? await this.#upload(previous !== null && this.#continues(previous) ? previous : null)
      : committed
    this.release()
    return uploaded.ok
      ? DONE
      : problem(`Partition ${topicPartitionName(this.view.topicPartition)}: ${uploaded.error.message}`)
  }

  /** A partition under min ISR commits nothing, so its entry ends at the high watermark. */
  async #awaitCommit(): Work {
    const { view } = this
    while (this.#isLeading && view.highWatermark < this.#endOffset && !view.isUnderMinIsr) {
      if (this.#session.isAbandoned() || this.#session.isOverdue())
        return problem('its records are not being replicated')
      await sleep(this.#context.scheduler, COMMIT_POLL_MS)
    }
    if (!this.#isLeading) return problem('its leader changed during the upload')
    this.#endOffset = Math.min(this.#endOffset, view.highWatermark)
    return DONE
  }

  /** Only a follower truncates its log, so everything that was read in the pin's leader epoch belongs to the pin. */
  get #isLeading(): boolean {
    return this.view.role === 'leader' && this.view.leaderEpoch === this.#leaderEpoch
  }

  #continues(previous: BackedUpLog): boolean {
    const { log } = this.view
    const { calendar, config } = this.#context
    const local = {
      cleanedByAllOffset: this.#pin.cleanedByAllOffset,
      endOffset: this.#endOffset,
      startOffset: this.#empty.startOffset,
      epochAtPreviousEnd: this.#epochBefore(previous.endOffset),
      isCompacted: log.cleaner.isCompacted,
      sizeBytes: log.sizeBytes,
    }
    return continuesPrevious(previous, local, calendar.wallMs() - config().kavkaBackupRetentionMs)
  }

  #epochBefore(endOffset: number): number | null {
    const { log } = this.view
    return this.#isLeading && endOffset > log.logStartOffset ? epochBefore(log, endOffset) : null
  }

  async #upload(continued: BackedUpLog | null): Work {
    const { startOffset, tier } = this.#empty
    const base = { ...(continued ?? this.#empty), startOffset, tier }
    if (base.endOffset >= this.#endOffset && startOffset === (continued?.startOffset ?? startOffset))
      return this.#reached(base)
    const opened = await this.#queued(() => this.#openDraft(base))
    if (!opened.ok) return opened
    const draft = opened.value
    if (draft === null) return this.#upload(null)
    let end: ChunkEnd = { endOffset: base.endOffset, lastEpoch: base.lastEpoch }
    let outcome: Awaited<Work> = DONE
    while (outcome.ok && end.endOffset < this.#endOffset) {
      const { endOffset } = end
      if (endOffset > base.endOffset && this.#session.isOverdue()) break
      this.#pin.skipTo(endOffset)
      const added = await this.#queued(() => this.#addChunk(draft, endOffset))
      if (!added.ok) outcome = added
      // A repair has replaced batches on both sides of the backup's end. An unknown epoch causes a full upload.
      else if (added.value === 'overlaps') return this.#reached({ ...base, lastEpoch: -1 })
      else end = added.value
    }
    if (!draft.isChanged) return outcome.ok ? this.#reached(base) : outcome
    const written = await this.#context.uploads.withPriority.run(() => this.#putManifest(draft, continued))
    if (!written.ok) return written
    const cleanedOffset = cleanedOffsetOf(continued, end.endOffset, this.#pin.cleanedByAllOffset)
    this.#reached({ ...base, ...end, ...this.#session.attempt, cleanedOffset, sizeBytes: sizeOf(draft.nodes) })
    return outcome
  }

  #reached(log: BackedUpLog): typeof DONE {
    assert(Number.isFinite(this.#endOffset), 'an upload has an end before it has a result')
    assert(!this.isComplete, 'the result of a complete upload is final')
    this.result = log
    this.isComplete = log.endOffset >= this.#endOffset
    return DONE
  }

  /** A broker with thousands of partitions must not wait for a failing bucket once for each of them. */
  #queued<T>(task: () => Work<T>): Work<T> {
    return this.#context.uploads.withPriority.run(async () => {
      if (this.#session.isAbandoned()) return problem('the upload was cancelled')
      const result = await task()
      if (!result.ok && result.error.errorCode === undefined) this.#session.bucketFailed(result.error.message)
      return result
    })
  }

  /** Returns null if the previous manifest is lost. */
  async #openDraft(base: BackedUpLog): Outcome<ManifestDraft | null> {
    const { stored, attempt } = this.#session
    if (base.manifestVersion === 0) return success(new ManifestDraft([], attempt))
    const manifest = await stored.bucket.uncachedJson<ManifestContent>(stored.keyOf(base, manifestName(base)))
    if (!manifest.ok) return isLost(manifest.error) ? success(null) : manifest
    const draft = new ManifestDraft(manifest.value.nodes, attempt)
    const expiry = { startOffset: base.startOffset, beforeMs: -Infinity, excessBytes: -1 }
    const expired = await draft.expire(expiry, stored.objectsOf(base).readPage)
    return expired.ok ? success(draft) : expired
  }

  async #addChunk(draft: ManifestDraft, startOffset: number): Work<ChunkEnd | 'overlaps'> {
    const { stored, attempt } = this.#session
    const { uploads, calendar } = this.#context
    const range = { startOffset, endOffset: this.#endOffset }
    const read = await readRecords(this.view.log, range, { attempt, nowMs: calendar.wallMs(), source: 'pinned' })
    if (!this.#isLeading) return problem('its leader changed during the upload')
    if (!read.ok) return problem(read.error)
    const { chunk, objects, memory } = read.value
    const lastEpoch = this.#epochBefore(chunk.endOffset) ?? -1
    for (const [name, parts] of objects) {
      if (draft.nodes.length > 0 && batchBaseOffset(parts[0]!, 0) < startOffset) return success('overlaps')
      await uploads.withPriority.throttle(chunk.sizeBytes)
      const written = await stored.bucket.put(stored.keyOf(this.#empty, name), parts)
      if (!written.ok) return written
    }
    memory.giveBack()
    draft.add(chunk)
    return success({ endOffset: chunk.endOffset, lastEpoch })
  }

  #putManifest(draft: ManifestDraft, continued: BackedUpLog | null): Work {
    const { stored, attempt } = this.#session
    const { clusterId, calendar } = this.#context
    const manifest: ManifestOrigin & ManifestContent = {
      layout: LAYOUT_VERSION,
      clusterId,
      ...this.view.topicPartition,
      topicId: this.view.topicId,
      leaderEpoch: this.#leaderEpoch,
      logStartOffset: this.#empty.startOffset,
      writtenAtMs: Math.floor(calendar.wallMs()),
      nodes: draft.nodes,
      ancestors: [],
      obsolete: continued === null ? [] : [...draft.obsolete, manifestName(continued)],
    }
    const documents = [...draft.pages, [manifestName(attempt), manifest] as const]
    return allDone(documents.map(([name, document]) => stored.putJson(stored.keyOf(this.#empty, name), document)))
  }
}
