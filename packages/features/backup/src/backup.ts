/** The backup and the restores on one broker. It has no timer while the cluster has neither. */
import { every, success } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import { runnerOf, pointsOf } from '@kavka/controller'
import { ErrorCode, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type {
  BackupStepRequest,
  BackupStepResponse,
  CreateRestorePointRequest,
  CreateRestorePointResponse,
  DescribeBackupResponse,
  DescribeBackupResponseBackup,
  RestoreBackupRequest,
} from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import { problem } from './backup-context.ts'
import type { BackupContext, Work } from './backup-context.ts'
import { serveAuditStep } from './check/audit-steps.ts'
import { PointAudit } from './check/point-audit.ts'
import { Participant } from './create/participant.ts'
import { idleReasonOf, PointRunner } from './create/point-runner.ts'
import { PointExpiry } from './expire/point-expiry.ts'
import { beginRestore } from './restore/begin-restore.ts'
import type { BegunRestore } from './restore/begin-restore.ts'
import { listBackups, readSummary } from './restore/point-choice.ts'
import { describeRestore } from './restore/restore-status.ts'
import { RestoreWork } from './restore/restore-work.ts'
import { isExcluded } from './create/point-scope.ts'

const TICK_MS = 250
const POINT_WAIT_MS = 5_000
const PROBLEMS_MAX = 20

export type BackupStatus = Omit<DescribeBackupResponse, 'throttleTimeMs' | 'errorCode' | 'errorMessage'>

export class Backup {
  readonly context: BackupContext
  readonly audit: PointAudit
  readonly #participant: Participant
  readonly #runner: PointRunner
  readonly #expiry: PointExpiry
  readonly #restores: RestoreWork
  #timer: TimerHandle | null = null
  #isEnabled = false
  #excluded = ''
  #knownRestores: object | null = null

  constructor(ports: BackupContext) {
    const context: BackupContext = {
      ...ports,
      sendStep: (brokerId, request) =>
        brokerId === ports.nodeId ? this.step(request) : ports.sendStep(brokerId, request),
    }
    this.context = context
    this.#participant = new Participant(context)
    this.#runner = new PointRunner(context, (log) => this.audit.isDamaged(log))
    this.audit = new PointAudit(context, this.#runner)
    this.#expiry = new PointExpiry(context, () => this.#runner.published)
    this.#restores = new RestoreWork(context)
    context.stopped.subscribe(() => this.#timer?.cancel())
  }

  get runnerId(): number {
    return runnerOf(this.context.image())
  }

  /** Call it after tiered storage and the replicas have received a new image. */
  publish(): void {
    const { config, replicas, scheduler, stopped } = this.context
    const { kavkaBackupEnable, kavkaBackupExcludeTopics } = config()
    const excluded = kavkaBackupExcludeTopics.join()
    if (this.#isEnabled && (!kavkaBackupEnable || excluded !== this.#excluded))
      for (const view of replicas.partitions()) view.reviewTombstones()
    this.#isEnabled = kavkaBackupEnable
    this.#excluded = excluded
    if (!this.#hasWork() || stopped.count > 0) return
    this.#timer ??= every(scheduler, TICK_MS, () => this.#tick())
    // A new restore starts at once. A tick for each image would scan all partitions whenever one is loaded.
    const { byId } = this.context.image().restores
    if (byId !== this.#knownRestores) scheduler.soon(() => this.#restores.tick())
    this.#knownRestores = byId
  }

  /** The cleaner keeps the tombstones from this offset on, or the next point would need a full upload. */
  backedUpOffset(view: PartitionView): number {
    const { config, image } = this.context
    const isBackedUp = config().kavkaBackupEnable && image().backup.current !== null
    const { topic } = view.topicPartition
    return isBackedUp && topic !== TRANSACTION_STATE_TOPIC && !isExcluded(config(), topic)
      ? this.#participant.backedUpOffset(view)
      : Infinity
  }

  step(request: BackupStepRequest): Promise<BackupStepResponse> {
    const response = serveAuditStep(this.context, this.audit, request.step)
    return response === null ? this.#participant.handle(request) : Promise.resolve(response)
  }

  /** Sends no request. */
  status(allPoints = false): BackupStatus {
    const { config, calendar, clusterId } = this.context
    const image = this.context.image()
    const backup = image.backup.current
    const points = backup?.state === 'active' ? pointsOf(backup).filter(({ isComplete }) => isComplete) : null
    const problems = [
      this.audit.loss ?? [],
      ...[this.#runner, this.audit, this.#expiry].map(({ task }) => task.problem ?? []),
      this.#restores.problems,
    ].flat()
    return {
      nowMs: Math.floor(calendar.wallMs()),
      isEnabled: config().kavkaBackupEnable,
      intervalMs: config().kavkaBackupIntervalMs,
      retentionMs: config().kavkaBackupRetentionMs,
      bucket: config().kavkaBucketUrl?.url ?? null,
      runnerId: this.runnerId,
      idleReason: config().kavkaBackupEnable ? idleReasonOf(image) : null,
      problems: problems.slice(0, PROBLEMS_MAX),
      backups: points === null ? [] : [described({ backupId: backup!.backupId, clusterId, points }, allPoints)],
      restores: Array.from(image.restores.byId.values(), (one) =>
        describeRestore(image, one, this.#restores.loadingBytes(one)),
      ),
    }
  }

  async backupsAt(url: string, allPoints: boolean): Work<DescribeBackupResponseBackup[]> {
    const bucket = this.context.bucketAt(url)
    const listed = await listBackups(bucket)
    if (!listed.ok) return listed
    const backups: DescribeBackupResponseBackup[] = []
    for (const [backupId, all] of listed.value) {
      // A corrupt summary must not hide the other points.
      const newest = await readSummary(bucket, all.at(-1)!)
      const points = all.map((one) =>
        newest.ok && one === all.at(-1)
          ? { stale: null, ...newest.value }
          : { ...one, topics: -1, sizeBytes: -1, stale: null },
      )
      backups.push(described({ backupId, clusterId: newest.ok ? newest.value.clusterId : '', points }, allPoints))
    }
    return success(backups)
  }

  async createPoint(
    request: CreateRestorePointRequest,
  ): Work<Pick<CreateRestorePointResponse, 'minSequence' | 'point' | 'problem'>> {
    const { config, image, nodeId } = this.context
    if (this.runnerId !== nodeId) return problem(`Broker ${nodeId} is not the backup runner`, ErrorCode.NOT_COORDINATOR)
    if (!config().kavkaBackupEnable)
      return problem(`The backup is disabled on broker ${nodeId}. Set kavka.backup.enable=true`)
    const idleReason = idleReasonOf(image())
    if (idleReason !== null) return problem(idleReason)
    const minSequence = this.#runner.request(request.minSequence, request.full)
    if (request.minSequence < 0) this.audit.task.reset()
    const published = await this.#runner.publishedFrom(minSequence, POINT_WAIT_MS)
    const intact = published === null ? success(null) : await this.audit.intactFrom(minSequence, POINT_WAIT_MS)
    if (!intact.ok) return intact
    const point = intact.value
    const failing = this.#runner.task.problem ?? this.audit.task.problem
    return success({ minSequence, point, problem: failing?.message ?? null })
  }

  restore(request: RestoreBackupRequest): Work<BegunRestore> {
    return beginRestore(this.context, request)
  }

  #hasWork(): boolean {
    const { backup, restores } = this.context.image()
    return (
      this.#isEnabled || backup.current !== null || restores.byId.values().some(({ state }) => state !== 'complete')
    )
  }

  #tick(): void {
    const { image, nodeId } = this.context
    const isRunning = this.runnerId === nodeId && this.#isEnabled && idleReasonOf(image()) === null
    for (const work of [this.#runner, this.audit]) {
      if (isRunning) work.tick()
      else work.resign()
    }
    this.#expiry.tick()
    this.#restores.tick()
    if (this.#hasWork()) return
    this.#timer?.cancel()
    this.#timer = null
  }
}

function described(
  { points, ...owner }: Omit<DescribeBackupResponseBackup, 'pointCount' | 'oldestTimeMs'>,
  allPoints: boolean,
): DescribeBackupResponseBackup {
  return {
    ...owner,
    pointCount: points.length,
    oldestTimeMs: points[0]?.timeMs ?? -1,
    points: allPoints ? points : points.slice(-1),
  }
}
