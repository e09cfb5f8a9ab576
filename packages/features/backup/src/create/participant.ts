/** A broker's part in the runner's attempt to create a point. `consistent-cut.ts` explains the steps. */
import { assert, assertPresent, Signal } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import { runnerOf } from '@kavka/controller'
import { ErrorCode, topicPartitionName, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { BackupStepRequest, BackupStepResponse, TopicPartition, Uuid } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import type { Attempt } from '@kavka/tiering'
import { DONE, problem, replayedTo } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import { logKey, logsByKey } from '../stored/point-content.ts'
import type { BackedUpLog } from '../stored/point-content.ts'
import { attemptOf, checkBucketHas, ownBucket, StoredBackup } from '../stored/stored-backup.ts'
import { LogUpload } from './log-upload.ts'
import type { UploadSession } from './log-upload.ts'
import { topicsInScope } from './point-scope.ts'
import { commitsNothing } from './stale-partitions.ts'
import type { Unavailable } from './stale-partitions.ts'

const DRAIN_TIMEOUT_MS = 5_000
const POLL_MS = 5_000
/** The pins are released if the runner sends no request for this long. */
const SESSION_TIMEOUT_MS = 45_000
/** A longer upload is committed as an incomplete point, so that a failure does not lose its progress. */
const UPLOAD_MS_MAX = 240_000

const NO_UPLOAD: BackupStepResponse = {
  errorCode: ErrorCode.NONE,
  errorMessage: null,
  isPending: false,
  isComplete: false,
  logs: [],
  unavailable: [],
}

export class Participant {
  readonly #context: BackupContext
  readonly #backedUpOffsets = new WeakMap<PartitionView, number>()
  #session: Session | null = null

  constructor(context: BackupContext) {
    this.#context = context
    context.stopped.subscribe(() => this.#session?.end())
  }

  /** The offset below which the last committed point that this leader knows needs no tombstone. */
  backedUpOffset(view: PartitionView): number {
    return this.#backedUpOffsets.get(view) ?? 0
  }

  async handle(request: BackupStepRequest): Promise<BackupStepResponse> {
    if (request.step === 'prepare') return responseOf(await this.#prepare(request))
    const session = this.#session
    if (session?.attempt.manifestAttempt !== request.attempt || !session.renew())
      return responseOf(problem(`Broker ${this.#context.nodeId} has restarted or abandoned the attempt`))
    switch (request.step) {
      case 'begin':
        return responseOf(session.begin())
      case 'hold':
        return responseOf(await session.hold(request.holdMs))
      case 'pin':
        return responseOf(session.pin(request))
      case 'release':
        return responseOf(session.release())
      case 'upload':
        return session.upload(request.logs, (view, previous) => {
          this.#backedUpOffsets.set(view, previous?.cleanedOffset ?? 0)
          view.reviewTombstones()
        })
      default:
        session.end()
        return NO_UPLOAD
    }
  }

  /** Everything that can take long or fail happens here, so that a hold stays short. */
  async #prepare(request: BackupStepRequest): Work {
    const context = this.#context
    const replayed = await replayedTo(context, request.metadataOffset)
    if (!replayed.ok) return replayed
    const backup = context.image().backup.current
    const isCurrent = runnerOf(context.image()) === request.runnerId && context.stopped.count === 0
    if (backup?.nextSequence !== request.sequence || !isCurrent) return problem('Another broker creates the points now')
    this.#session?.end()
    const session = new Session(context, new StoredBackup(ownBucket(context), backup.backupId), request)
    this.#session = session
    const shared = await checkBucketHas(session.stored, context.nodeId)
    if (!shared.ok) return shared
    const drained = await session.drain(DRAIN_TIMEOUT_MS)
    return drained.ok ? session.checkReady() : drained
  }
}

class Session implements UploadSession {
  readonly stored: StoredBackup
  readonly attempt: Attempt
  readonly #context: BackupContext
  readonly #transactionLogs: readonly TopicPartition[]
  readonly #excludedIds: ReadonlySet<Uuid>
  readonly #unavailable: Unavailable[]
  readonly #finished = new Signal()
  #unpinned: readonly TopicPartition[]
  #uploads: LogUpload[] = []
  #endHold: () => boolean = () => false
  #timer: TimerHandle | null = null
  /** Invariant: it is set once, before the first upload runs. */
  #deadlineMs: number | null = null
  #response: BackupStepResponse | null = null
  /** Invariant: an ended session takes no pin and no hold, because nothing would release them. */
  #isEnded = false
  #bucketError: string | null = null

  constructor(context: BackupContext, stored: StoredBackup, request: BackupStepRequest) {
    this.#context = context
    this.stored = stored
    this.attempt = attemptOf(request)
    this.#excludedIds = new Set(request.excludedTopicIds)
    const led = topicsInScope(context.image(), this.#excludedIds).flatMap(({ name: topic, partitions }) =>
      partitions.filter(({ leader }) => leader === context.nodeId).map(({ partition }) => ({ topic, partition })),
    )
    const skipped = new Set(led.filter((one) => this.#staysUnready(one)))
    this.#unavailable = Array.from(skipped, (one) => ({ ...one, cause: 'not-ready' }))
    const ready = led.filter((one) => !skipped.has(one))
    this.#transactionLogs = ready.filter(({ topic }) => topic === TRANSACTION_STATE_TOPIC)
    this.#unpinned = ready.filter(({ topic }) => topic !== TRANSACTION_STATE_TOPIC)
    this.renew()
  }

  /** Returns false if the session has ended. */
  renew(): boolean {
    this.#timer?.cancel()
    if (!this.#isEnded) this.#timer = this.#context.scheduler.after(SESSION_TIMEOUT_MS, () => this.end())
    return !this.#isEnded
  }

  /** An upload in flight may then read later states of its log, so no result is returned any more. */
  end(): void {
    this.#isEnded = true
    this.#timer?.cancel()
    this.#endHold()
    for (const upload of this.#uploads) upload.release()
    this.#uploads = []
    this.#response = responseOf(problem(`Broker ${this.#context.nodeId} has abandoned the attempt`))
    this.#finished.notify()
  }

  isOverdue(): boolean {
    return this.#context.scheduler.monotonicMs() >= assertPresent(this.#deadlineMs, 'a running upload has a deadline')
  }

  isAbandoned(): boolean {
    return this.#isEnded || this.#bucketError !== null
  }

  bucketFailed(message: string): void {
    this.#bucketError ??= `Broker ${this.#context.nodeId} cannot use the bucket: ${message}`
  }

  /** Any other partition that is not ready fails the attempt, because it is ready for the next one. */
  #staysUnready(one: TopicPartition): boolean {
    const { replicas, isTransactionLogLoaded } = this.#context
    const view = replicas.partition(one)
    if (view?.role !== 'leader') return false
    const isReady = one.topic === TRANSACTION_STATE_TOPIC ? isTransactionLogLoaded(one.partition) : view.knowsCommitted
    return (!isReady && view.isUnderMinIsr) || view.highWatermark < view.lineage.recopyEndOffset
  }

  #isExcluded({ topic }: TopicPartition): boolean {
    const topicId = this.#context.image().topics.byName.get(topic)?.id
    return topicId !== undefined && this.#excludedIds.has(topicId)
  }

  checkReady(partitions = this.#unpinned): Awaited<Work> {
    const { replicas, isTransactionLogLoaded, nodeId } = this.#context
    const waiting =
      this.#transactionLogs.find(({ partition }) => !isTransactionLogLoaded(partition)) ??
      partitions.find((one) => replicas.partition(one)?.knowsCommitted !== true)
    if (waiting !== undefined)
      return problem(
        `Partition ${topicPartitionName(waiting)} is not ready on its leader, broker ${nodeId}. Run \`kavka cluster health\``,
      )
    const partial = partitions.find((one) => {
      const { log, lineage } = replicas.partition(one)!
      return log.highWatermark < lineage.recopyEndOffset
    })
    if (partial === undefined) return DONE
    return problem(
      `Partition ${topicPartitionName(partial)} lacks records that its cluster link must copy again after a rewind. Run \`kavka link list\``,
    )
  }

  async drain(timeoutMs: number): Work {
    const { commits, nodeId } = this.#context
    const isSkipped = (one: TopicPartition): boolean => this.#isExcluded(one) || commitsNothing(this.#context, one)
    if (await commits.drained(timeoutMs, isSkipped)) return DONE
    return problem(
      `The transaction coordinator on broker ${nodeId} did not write its commit markers within ${timeoutMs} ms. Run \`kavka cluster health\``,
    )
  }

  begin(): Awaited<Work> {
    assert(!this.#isEnded, 'an ended session pins no log')
    const ready = this.checkReady()
    if (!ready.ok || this.#uploads.length > 0) return ready
    this.#uploads = this.#unpinned.map(
      (one) => new LogUpload(this.#context.replicas.partition(one)!, this, this.#context),
    )
    return DONE
  }

  async hold(holdMs: number): Work {
    assert(!this.#isEnded, 'an ended session holds no commit markers')
    const ready = this.checkReady([])
    if (!ready.ok) return ready
    this.#endHold = this.#context.commits.hold(holdMs)
    const drained = await this.drain(holdMs)
    const undelivered = this.#context.commits.undelivered.filter((one) => !this.#isExcluded(one))
    for (const one of undelivered) this.#unavailable.push({ ...one, cause: 'markers' })
    return drained
  }

  pin({ topic, exceptTopic }: BackupStepRequest): Awaited<Work> {
    assert(!this.#isEnded, 'an ended session delays no acknowledgments')
    this.#context.commits.delayAcknowledgments()
    const isWanted = (one: TopicPartition): boolean => (topic ?? one.topic) === one.topic && one.topic !== exceptTopic
    const wanted = this.#unpinned.filter(isWanted)
    const ready = this.checkReady(wanted)
    if (!ready.ok) return ready
    const topics = new Set(wanted.map((one) => one.topic))
    for (const upload of this.#uploads) if (topics.has(upload.view.topicPartition.topic)) upload.pinEnd()
    this.#unpinned = this.#unpinned.filter((one) => !isWanted(one))
    return DONE
  }

  release(): Awaited<Work> {
    if (this.#endHold()) return this.checkReady([])
    return problem(`Broker ${this.#context.nodeId} resumed its acknowledgments before all brokers had responded`)
  }

  async upload(
    previous: readonly BackedUpLog[],
    found: (view: PartitionView, log: BackedUpLog | null) => void,
  ): Promise<BackupStepResponse> {
    const { scheduler } = this.#context
    if (this.#deadlineMs === null) {
      this.#deadlineMs = scheduler.monotonicMs() + UPLOAD_MS_MAX
      void this.#uploadAll(logsByKey(previous), found)
    }
    await this.#finished.until(() => this.#response !== null, scheduler, POLL_MS)
    return this.#response ?? { ...NO_UPLOAD, isPending: true }
  }

  async #uploadAll(
    previous: ReadonlyMap<string, BackedUpLog>,
    found: (view: PartitionView, log: BackedUpLog | null) => void,
  ): Promise<void> {
    let errorMessage: string | null = null
    const runs = this.#uploads.map(async (upload) => {
      const { view } = upload
      const log = previous.get(logKey({ topicId: view.topicId, ...view.topicPartition })) ?? null
      found(view, log)
      const uploaded = await upload.run(log)
      if (!uploaded.ok) errorMessage ??= uploaded.error.message
    })
    await Promise.all(runs)
    this.#response ??= {
      ...NO_UPLOAD,
      errorMessage: this.#bucketError ?? errorMessage,
      isComplete: this.#uploads.every(({ isComplete }) => isComplete),
      logs: this.#uploads.flatMap(({ result }) => result ?? []),
      unavailable: this.#unavailable,
    }
    this.#finished.notify()
  }
}

function responseOf(result: Awaited<Work>): BackupStepResponse {
  return result.ok
    ? NO_UPLOAD
    : { ...NO_UPLOAD, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: result.error.message }
}
