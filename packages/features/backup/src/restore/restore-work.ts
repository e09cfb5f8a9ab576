/** A broker's share of the running restores: it loads and copies the partitions that it leads. */
import { runnerOf, currentTopicId, inheritsObjects } from '@kavka/controller'
import type { TopicFromBackup } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { RestoreRecord } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import { failure } from '@kavka/kernel'
import { DONE, problem, updateRestore } from '../backup-context.ts'
import type { BackupContext, Problem, Work } from '../backup-context.ts'
import { RecurringTask } from '../recurring-task.ts'
import type { TaskProblem } from '../recurring-task.ts'
import { holderOf, placeHold, releaseHold } from '../stored/holds.ts'
import { StoredBackup } from '../stored/stored-backup.ts'
import { PartitionLoad } from './partition-load.ts'
import { timeOf } from './point-choice.ts'
import { phaseOf, topicsOf } from './restore-status.ts'
import { TierCopy } from './tier-copy.ts'
import { isLostObject } from './restore-losses.ts'

/** Each job holds up to 16 MiB. Copies have their own limit, because a load must not wait for them. */
const CONCURRENT_JOBS_MAX = { load: 8, copy: 4, upkeep: 4 }
const BACKOFF_MS_MAX = 10_000

interface Job {
  readonly kind: keyof typeof CONCURRENT_JOBS_MAX
  /** Completes "Failed to", and identifies the job. */
  readonly purpose: string
  readonly work: () => Work
}

export class RestoreWork {
  readonly #context: BackupContext
  readonly #tasks = new Map<string, RecurringTask>()
  readonly #queues: Record<Job['kind'], Job[]> = { load: [], copy: [], upkeep: [] }
  readonly #workers = { load: 0, copy: 0, upkeep: 0 }
  readonly #confirmedHolds = new Set<string>()

  constructor(context: BackupContext) {
    this.#context = context
  }

  get problems(): TaskProblem[] {
    return [...this.#tasks.values()].flatMap(({ problem }) => problem ?? [])
  }

  /** The bytes in this broker's logs of the partitions that it has not finished. */
  loadingBytes(restore: RestoreRecord): number {
    let sum = 0
    for (const { topic, partition, view } of this.#ledPartitions(restore))
      if (!topic.progress.has(partition)) sum += Math.min(view.log.sizeBytes, topic.partitions[partition]!.sizeBytes)
    return sum
  }

  /** Called periodically. The metadata and the logs determine all jobs. */
  tick(): void {
    if (this.#context.stopped.count > 0) return
    const restores = [...this.#context.image().restores.byId.values()].filter(({ state }) => state !== 'complete')
    const jobs = restores.flatMap((restore) => [...this.#jobsOf(restore)])
    const wanted = new Set(jobs.map(({ purpose }) => purpose))
    for (const [purpose, task] of this.#tasks) if (!wanted.has(purpose) && !task.isRunning) this.#tasks.delete(purpose)
    for (const kind of ['load', 'copy', 'upkeep'] as const) {
      this.#queues[kind] = jobs.filter((job) => job.kind === kind).toReversed()
      while (this.#queues[kind].length > 0 && this.#workers[kind] < CONCURRENT_JOBS_MAX[kind]) void this.#work(kind)
    }
  }

  async #work(kind: Job['kind']): Promise<void> {
    this.#workers[kind]++
    while (this.#context.stopped.count === 0) {
      const job = this.#queues[kind].pop()
      if (job === undefined) break
      const task = this.#tasks.get(job.purpose) ?? new RecurringTask(this.#context, 'restore', job.purpose)
      this.#tasks.set(job.purpose, task)
      await task.run(job.work, BACKOFF_MS_MAX)
    }
    this.#workers[kind]--
  }

  *#ledPartitions(
    restore: RestoreRecord,
  ): Generator<{ topic: TopicFromBackup; partition: number; view: PartitionView }> {
    const image = this.#context.image()
    for (const topic of topicsOf(image, restore)) {
      const live = image.topics.byId.get(currentTopicId(image, topic.topicId))
      for (const partition of live === undefined ? [] : topic.partitions.keys()) {
        const view = this.#context.replicas.partition({ topic: live!.name, partition })
        if (view?.role === 'leader' && view.topicId === live!.id) yield { topic, partition, view }
      }
    }
  }

  *#jobsOf(restore: RestoreRecord): Generator<Job> {
    const { image, bucketAt, nodeId } = this.#context
    const stored = new StoredBackup(bucketAt(restore.url), restore.backupId)
    for (const { topic, partition, view } of this.#ledPartitions(restore)) {
      const name = topicPartitionName(view.topicPartition)
      // After an unclean election, a partition that was loaded can be short again.
      if (view.lineage.access === 'loading' && topic.progress.get(partition)?.nextOffset !== view.log.logEndOffset)
        yield { kind: 'load', purpose: `restore partition ${name}`, work: () => this.#load(view, topic, stored) }
      if (view.lineage.access !== 'loading' && !restore.isReadOnly && inheritsObjects(image(), topic, partition))
        yield {
          kind: 'copy',
          purpose: `copy the tiered records of partition ${name}`,
          work: () => this.#copy(view, topic),
        }
    }
    if (runnerOf(image()) === nodeId)
      yield {
        kind: 'upkeep',
        purpose: `update the hold of restore ${restore.restoreId}`,
        work: () => this.#upkeep(restore, stored),
      }
  }

  async #load(view: PartitionView, topic: TopicFromBackup, stored: StoredBackup): Work {
    const {
      leaderEpoch,
      topicPartition: { partition },
    } = view
    if (view.lineage.access !== 'loading' || view.role !== 'leader') return DONE
    const dropped = await new TierCopy(this.#context, view, topic).dropMissing()
    const loaded = dropped.ok ? await new PartitionLoad(this.#context, view, topic, stored).run() : dropped
    if (!loaded.ok) return this.#advised(loaded.error, topic)
    return updateRestore(this.#context, {
      action: 'loaded',
      topicId: topic.topicId,
      partition,
      leaderEpoch,
      nextOffset: loaded.value,
    })
  }

  async #copy(view: PartitionView, topic: TopicFromBackup): Work {
    const { partition } = view.topicPartition
    const copy = new TierCopy(this.#context, view, topic)
    if (!copy.isWanted) return DONE
    const copied = await copy.run()
    if (!copied.ok) return this.#advised(copied.error, topic)
    return updateRestore(this.#context, { action: 'copied', topicId: topic.topicId, partition })
  }

  #advised(error: Problem, { restoreId }: TopicFromBackup): Awaited<Work> {
    if (!isLostObject(error)) return failure(error)
    const { isWholeCluster = false } = this.#context.image().restores.byId.get(restoreId) ?? {}
    const retry = isWholeCluster ? 'repeat `kavka restore`' : 'delete the topic and restore it again'
    return problem(`${error.message}. Put the object back, or ${retry} with --allow-data-loss`)
  }

  /** The runner confirms the hold once, because a simultaneous restore may have overwritten it. It also releases it. */
  async #upkeep(restore: RestoreRecord, stored: StoredBackup): Work {
    const { image, logger } = this.#context
    const { restoreId, sequence, isReadOnly, url } = restore
    if (phaseOf(image(), restore) !== 'complete') {
      if (isReadOnly || this.#confirmedHolds.has(restoreId)) return DONE
      const held = await placeHold(stored, sequence, holderOf(this.#context, restoreId))
      if (held.ok) this.#confirmedHolds.add(restoreId)
      return held
    }
    const released = isReadOnly ? DONE : await releaseHold(stored, sequence, restoreId)
    const completed = released.ok ? await updateRestore(this.#context, { action: 'complete', restoreId }) : released
    this.#confirmedHolds.delete(restoreId)
    if (completed.ok)
      logger.info(
        { event: 'backup-restore-completed', restoreId },
        `The restore of the point ${timeOf(restore)} from ${url} has ended`,
      )
    return completed
  }
}
