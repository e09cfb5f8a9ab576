/**
 * The runner's check that the bucket has every object of the newest restore point. After a loss, the leaders upload
 * again what their disks still have, and a new point replaces the damaged one.
 */
import { Signal, success } from '@kavka/kernel'
import type { BackupPoint } from '@kavka/controller'
import { isLost } from '@kavka/tiering'
import type { Outcome } from '@kavka/tiering'
import { DONE, problem } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import { RecurringTask } from '../recurring-task.ts'
import type { TaskProblem } from '../recurring-task.ts'
import { logKey } from '../stored/point-content.ts'
import type { BackedUpLog } from '../stored/point-content.ts'
import { ownBucket, StoredBackup } from '../stored/stored-backup.ts'
import { auditTiers } from './audit-steps.ts'
import { findMissingInPoint } from '../stored/missing-in-point.ts'
import type { MissingInPoint } from '../stored/missing-in-point.ts'

/** In backup intervals, so 30 minutes by default. */
const CHECK_INTERVALS = 6
/** A large backup is checked less often, so that its checks send at most four requests per second on average. */
const MS_PER_REQUEST = 250

/** The part of the `PointRunner` that the check uses. */
interface Runner {
  readonly published: BackupPoint | null
  request(minSequence: number, isFull: boolean): number
}

interface Findings {
  readonly point: BackupPoint
  /** The missing objects of the point that belong to no partition. */
  readonly ownKeys: readonly string[]
  readonly missing: readonly MissingInPoint[]
  /** One of the missing objects, for a message. Null if the point is intact. */
  readonly example: string | null
  readonly requests: number
}

export class PointAudit {
  readonly task: RecurringTask
  readonly #context: BackupContext
  readonly #runner: Runner
  readonly #checked = new Signal()
  #findings: Findings | null = null
  /** The `baseSequence` of each partition whose own objects are missing, by `logKey`. */
  #damaged = new Map<string, number>()
  #lossSinceMs: number | null = null
  #dueMs = -Infinity
  #wantedSequence = -1
  /** The last point of which all partitions were checked. */
  #checkedSequence = -1
  /** The first point that contains the result of the last repair. */
  #repairedSequence = -1

  constructor(context: BackupContext, runner: Runner) {
    this.#context = context
    this.#runner = runner
    this.task = new RecurringTask(context, 'check', 'check the objects of the newest restore point')
    context.stopped.subscribe(() => this.#checked.notify())
  }

  get missingObjects(): number {
    return this.#findings === null ? 0 : this.#findings.missing.length + this.#findings.ownKeys.length
  }

  get loss(): TaskProblem | null {
    if (this.#findings === null || this.#lossSinceMs === null) return null
    const { point, example } = this.#findings
    const count = this.missingObjects
    const lack = count === 1 ? example : `${count} objects, such as ${example}`
    const outlook = this.#isRepairing
      ? 'The brokers upload again what their disks still have'
      : 'The brokers could not replace everything from their disks. Run `kavka bucket check`'
    const message = `The restore point from ${new Date(point.timeMs).toISOString()} is damaged: the bucket lacks ${lack}. ${outlook}`
    return { task: 'objects', message, sinceMs: this.#lossSinceMs }
  }

  /** True if the next point must not continue this entry. Only a leader can upload the partition again. */
  isDamaged(log: BackedUpLog): boolean {
    return this.#damaged.get(logKey(log)) === log.baseSequence && this.#leaderOf(log) !== null
  }

  /** Called periodically while this broker is the runner of an enabled backup. */
  tick(): void {
    const { published } = this.#runner
    if (
      published === null ||
      !(this.#isDue(published) || (this.missingObjects > 0 && published !== this.#findings!.point))
    )
      return
    const { kavkaBackupIntervalMs } = this.#context.config()
    void this.task.run(() => this.#step(published), kavkaBackupIntervalMs).then(() => this.#checked.notify())
  }

  resign(): void {
    this.task.reset()
    this.#note(null)
    this.#dueMs = -Infinity
    this.#wantedSequence = this.#checkedSequence = this.#repairedSequence = -1
  }

  requestCheck(): void {
    this.#dueMs = -Infinity
  }

  /** Returns an intact point with at least this sequence number, or null if the check or a repair is still running. */
  async intactFrom(sequence: number, timeoutMs: number): Work<BackupPoint | null> {
    const { scheduler, stopped } = this.#context
    this.#wantedSequence = Math.max(this.#wantedSequence, sequence)
    this.tick()
    const isDecided = (): boolean =>
      this.#checkedSequence >= sequence && !(this.missingObjects > 0 && this.#isRepairing)
    await this.#checked.until(() => isDecided() || stopped.count > 0, scheduler, timeoutMs)
    if (!isDecided()) return success(null)
    const { loss } = this
    return loss === null ? success(this.#findings!.point) : problem(loss.message)
  }

  get #isRepairing(): boolean {
    return (this.#findings?.point.sequence ?? Infinity) < this.#repairedSequence
  }

  #isDue({ sequence }: BackupPoint): boolean {
    const isWanted = this.#checkedSequence < this.#wantedSequence && this.#wantedSequence <= sequence
    return isWanted || this.#context.scheduler.monotonicMs() >= this.#dueMs
  }

  /** Between the complete checks, only the damaged partitions of each new point are checked. */
  async #step(point: BackupPoint): Work {
    const context = this.#context
    const { scheduler, config, image } = context
    const isDue = this.#isDue(point)
    const suspects = new Set(this.#findings?.missing.map(({ owner }) => logKey(owner)))
    const isComplete = isDue || this.#findings?.ownKeys.length !== 0
    const backup = image().backup.current
    // A new backup has replaced that of the point.
    if (backup?.points.get(point.sequence) !== point) return DONE
    const stored = new StoredBackup(ownBucket(context), backup.backupId)
    const found = await this.#search(stored, point, (log) => isComplete || suspects.has(logKey(log)))
    if (!found.ok) return found
    const { published } = this.#runner
    // Expiry deletes the summary first, and only after a newer point is published.
    const hasExpired = published !== point && found.value.ownKeys.includes(stored.summaryKey(point))
    if (published === null || hasExpired) return DONE
    this.#note(found.value)
    if (!isDue) return DONE
    const waitMs = Math.max(CHECK_INTERVALS * config().kavkaBackupIntervalMs, MS_PER_REQUEST * found.value.requests)
    this.#dueMs = scheduler.monotonicMs() + waitMs
    this.#checkedSequence = point.sequence
    if (this.missingObjects > 0) await this.#repair(found.value)
    return DONE
  }

  /** `isDamaged` makes the new point upload the backup's own objects again. */
  async #repair({ missing }: Findings): Promise<void> {
    const context = this.#context
    this.#repairedSequence = Infinity
    context.logger.warn({ event: 'backup-objects-missing', objects: this.missingObjects }, this.loss!.message)
    await auditTiers(
      context,
      missing.flatMap(({ isTiered, owner }) => (isTiered ? (this.#leaderOf(owner) ?? []) : [])),
    )
    this.#repairedSequence = this.#runner.published === null ? -1 : this.#runner.request(-1, false)
  }

  async #search(stored: StoredBackup, point: BackupPoint, isWanted: (log: BackedUpLog) => boolean): Outcome<Findings> {
    const content = await stored.point(point)
    if (!content.ok && !isLost(content.error)) return content
    const found = content.ok
      ? await findMissingInPoint(this.#context, stored, content.value, isWanted)
      : success({ missing: [], requests: 0 })
    if (!found.ok) return found
    const ownKeys = content.ok ? [] : [stored.pointKey(point)]
    for (const key of [stored.ownerKey, stored.summaryKey(point)]) {
      const probed = await stored.bucket.probe(key, 1)
      if (!probed.ok && !isLost(probed.error)) return probed
      if (!probed.ok) ownKeys.push(key)
    }
    const [first] = found.value.missing
    const topic = content.ok ? content.value.topics.find(({ topicId }) => topicId === first?.owner.topicId) : undefined
    const example =
      first === undefined
        ? (ownKeys[0] ?? null)
        : `${first.key} (offsets ${first.startOffset} to ${first.endOffset - 1} of partition ${topic!.name}-${first.owner.partition})`
    return success({ ...found.value, point, ownKeys, example })
  }

  #note(findings: Findings | null): void {
    const own = findings?.missing.filter(({ isTiered }) => !isTiered) ?? []
    this.#findings = findings
    this.#damaged = new Map(own.map(({ owner }) => [logKey(owner), owner.baseSequence]))
    this.#lossSinceMs =
      this.missingObjects === 0 ? null : (this.#lossSinceMs ?? Math.floor(this.#context.calendar.wallMs()))
  }

  #leaderOf({ topicId, partition }: BackedUpLog) {
    return this.#context.image().topics.byId.get(topicId)?.partitions[partition]?.leader ?? null
  }
}
