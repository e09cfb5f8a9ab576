/**
 * The runner's schedule of points. It starts the backup, makes an attempt when a point is due, and publishes the
 * result.
 */
import { assert, Signal, success } from '@kavka/kernel'
import { newestRestorePoint, obstacleToBackup, wholeClusterRestore } from '@kavka/controller'
import type { BackupPoint, BackupState, MetadataImage } from '@kavka/controller'
import { isInternalTopic, uuidFromBytes } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { isLost, LAYOUT_VERSION } from '@kavka/tiering'
import { DONE, problem, updateBackup } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import { RecurringTask } from '../recurring-task.ts'
import { phaseOf } from '../restore/restore-status.ts'
import type { BackedUpLog, PointContent } from '../stored/point-content.ts'
import { checkBucketHas, isSuperseded, ownBucket, publishPoint, StoredBackup } from '../stored/stored-backup.ts'
import { PointAttempt } from './point-attempt.ts'

/** Clients wait at most this long. The limit grows after failures, so that a slow cluster gets a point too. */
const HOLD_MS = [1_000, 1_000, 2_000, 4_000]

/** Returns why an enabled backup creates no points, or null. */
export function idleReasonOf(image: MetadataImage): string | null {
  const restore = wholeClusterRestore(image)
  if (restore?.isReadOnly === true) return 'This cluster was restored with --read-only, so it writes to no bucket'
  if (restore !== null && ['creating', 'loading'].includes(phaseOf(image, restore)))
    return 'The restore of this cluster has not finished'
  // A new cluster that waits for its restore must not offer empty points.
  if (image.backup.current !== null || image.topics.byName.keys().some((name) => !isInternalTopic(name))) return null
  return 'The cluster has no topics yet'
}

export class PointRunner {
  readonly task: RecurringTask
  /** The newest restore point that this runner has seen published. Invariant: it is complete. */
  published: BackupPoint | null = null
  readonly #context: BackupContext
  readonly #isDamaged: (log: BackedUpLog) => boolean
  readonly #attempted = new Signal()
  /** The backup of which the bucket has no later points than the metadata. */
  #confirmedId: Uuid | null = null
  /** A start that fails is repeated with the same ID, so that it leaves one object at most. */
  #newId: Uuid | null = null
  /** Points are due without an interval until a complete one has this sequence number. */
  #wantedSequence = -1
  /** The points up to this one are full uploads. Invariant: `#fullSequence <= #wantedSequence`. */
  #fullSequence = -1

  /** `isDamaged` selects the partitions that need a full upload, because the bucket has lost one of their objects. */
  constructor(context: BackupContext, isDamaged: (log: BackedUpLog) => boolean) {
    this.#isDamaged = isDamaged
    this.#context = context
    this.task = new RecurringTask(context, 'backup', 'create a restore point')
    context.stopped.subscribe(() => this.#attempted.notify())
  }

  /** Called periodically while this broker is the runner of an enabled backup. */
  tick(): void {
    if (!this.#isDue() && newestRestorePoint(this.#backup) === this.published) return
    const { kavkaBackupIntervalMs } = this.#context.config()
    void this.task.run(() => this.#step(), kavkaBackupIntervalMs).then(() => this.#attempted.notify())
  }

  /** Called while this broker is not the runner, or the backup is disabled. */
  resign(): void {
    this.task.reset()
    this.published = null
    this.#wantedSequence = -1
    this.#fullSequence = -1
  }

  /** Asks for a point that is pinned after the first call, which passes -1. Returns its lowest sequence number. */
  request(minSequence: number, isFull: boolean): number {
    const next = this.#backup?.nextSequence ?? 1
    const wanted = minSequence < 0 ? next + Number(this.task.isRunning) : Math.min(minSequence, next + 1)
    if (minSequence < 0) this.task.reset()
    this.#wantedSequence = Math.max(this.#wantedSequence, wanted)
    if (isFull) this.#fullSequence = Math.max(this.#fullSequence, wanted)
    assert(this.#fullSequence <= this.#wantedSequence, 'a requested full upload is due')
    this.tick()
    return wanted
  }

  async publishedFrom(sequence: number, timeoutMs: number): Promise<BackupPoint | null> {
    const { scheduler, stopped } = this.#context
    const isPublished = (): boolean => (this.published?.sequence ?? -1) >= sequence
    await this.#attempted.until(() => isPublished() || stopped.count > 0, scheduler, timeoutMs)
    return isPublished() ? this.published : null
  }

  get #backup(): BackupState | null {
    return this.#context.image().backup.current
  }

  get #isFull(): boolean {
    return this.#fullSequence >= (this.#backup?.nextSequence ?? 0)
  }

  #isDue(): boolean {
    const { calendar, config } = this.#context
    const last = this.#backup?.points.get(this.#backup.nextSequence - 1)
    if (last?.isComplete !== true || last.sequence < this.#wantedSequence) return true
    // A point with a time in the future must not delay the next one.
    return Math.abs(calendar.wallMs() - last.timeMs) >= config().kavkaBackupIntervalMs
  }

  async #step(): Work {
    const obstacle = obstacleToBackup(this.#context.image())
    if (obstacle !== null) return problem(obstacle)
    const opened = await this.#open()
    if (!opened.ok) return opened
    const backup = this.#backup
    if (backup?.state !== 'active' || backup.backupId !== this.#confirmedId) return DONE
    const stored = new StoredBackup(ownBucket(this.#context), backup.backupId)
    const published = await this.#publish(stored)
    if (!published.ok || !this.#isDue()) return published
    const previous = await this.#previousPoint(stored, backup)
    if (!previous.ok) return previous
    const holdMs = HOLD_MS[this.task.failures] ?? HOLD_MS.at(-1)!
    const predecessor = { content: previous.value, backup, stored }
    const continued = this.#isFull ? [] : (previous.value?.logs ?? []).filter((log) => !this.#isDamaged(log))
    const options = { stored, sequence: backup.nextSequence, previous: continued, predecessor, holdMs }
    const created = await new PointAttempt(this.#context, options).run()
    return created.ok ? this.#publish(stored) : created
  }

  /** Makes sure that the metadata has a backup, and that the bucket matches it. */
  async #open(): Work {
    const context = this.#context
    const backup = this.#backup
    if (backup === null) return this.#start()
    if (backup.state !== 'active') return problem('The objects of the former backup are still being deleted')
    const stored = new StoredBackup(ownBucket(context), backup.backupId)
    const owner = this.#isFull ? await stored.bucket.probe(stored.ownerKey, 0) : DONE
    if (!owner.ok) return isLost(owner.error) ? this.#start() : owner
    if (this.#confirmedId === backup.backupId) return DONE
    const superseded = await isSuperseded(context, stored)
    if (!superseded.ok) return superseded
    if (!superseded.value) {
      this.#confirmedId = backup.backupId
      return DONE
    }
    context.logger.warn(
      { event: 'backup-abandoned', backupId: backup.backupId },
      `The bucket has newer restore points of backup ${backup.backupId} than the metadata, which was probably restored from a cold backup. Starting a new backup; the objects under ${stored.prefix} stay until you delete them`,
    )
    return this.#start()
  }

  async #start(): Work {
    const context = this.#context
    const { clusterId, random, calendar, logger } = context
    const sequence = this.#backup?.nextSequence ?? 0
    if (this.#newId === this.#backup?.backupId) this.#newId = null
    // An ID that starts with a dash would look like an option on the command line.
    while (this.#newId?.startsWith('-') !== false) this.#newId = uuidFromBytes(Buffer.from(random.bytes(16)))
    const backupId = this.#newId
    const stored = new StoredBackup(ownBucket(context), backupId)
    const written = await stored.putJson(stored.ownerKey, { layout: LAYOUT_VERSION, clusterId, backupId })
    if (!written.ok) return written
    const started = await updateBackup(context, {
      action: 'start',
      backupId,
      sequence,
      timeMs: Math.floor(calendar.wallMs()),
    })
    if (!started.ok) return started
    this.#newId = null
    this.#confirmedId = backupId
    logger.info(
      { event: 'backup-started', backupId },
      `Started backup ${backupId}. Its first restore point needs a full upload`,
    )
    return DONE
  }

  /** A lost point causes a full upload, unless this broker has the wrong bucket. */
  async #previousPoint(stored: StoredBackup, { points, nextSequence }: BackupState): Work<PointContent | null> {
    const last = points.get(nextSequence - 1)
    if (last === undefined) return success(null)
    const read = await stored.point(last)
    if (read.ok) return read
    const shared = isLost(read.error) ? await checkBucketHas(stored, this.#context.nodeId) : read
    return shared.ok ? success(null) : shared
  }

  /** A new runner repeats this step, because its predecessor may have failed after the commit. */
  async #publish(stored: StoredBackup): Work {
    const { clusterId, logger } = this.#context
    const point = this.#backup?.backupId === stored.backupId ? newestRestorePoint(this.#backup) : null
    if (point !== null && point !== this.published) {
      assert(point.isComplete, 'a restore finds only complete points', { sequence: point.sequence })
      const written = await publishPoint(stored, clusterId, point)
      if (!written.ok) return written
      const { sequence, sizeBytes, timeMs } = point
      logger[this.task.problem === null && this.published !== null ? 'debug' : 'info'](
        { event: 'restore-point-created', sequence, sizeBytes },
        `The newest restore point is from ${new Date(timeMs).toISOString()}`,
      )
    }
    this.published = point
    return DONE
  }
}
