/**
 * Removes the logs of deleted topics in time slices. Each log needs a rename, and each topic that
 * goes to the trash needs two syncs. The replicas of a queued topic are already offline. Its logs stay in place, as on
 * a broker that has not yet received the deletion.
 */
import { SlicedJob } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { TopicPartition, Uuid } from '@kavka/protocol'

/** A step removes the logs of one topic, or this many of them. */
const LOGS_PER_STEP_MAX = 128

export interface DeletedTopic {
  readonly id: Uuid
  readonly name: string
  /** The replicas that this broker hosted. */
  readonly partitions: readonly TopicPartition[]
  /** A snapshot lacks the topic, which does not prove that it was deleted. */
  readonly isUnconfirmed?: boolean
  /** More logs of this topic follow in a later step. */
  readonly isPartial?: boolean
}

export class TopicDeletions {
  readonly #removeLogs: (topics: readonly DeletedTopic[]) => void
  /** In the order of deletion. */
  readonly #byId = new Map<Uuid, DeletedTopic>()
  /** By lowercase name, because names that differ in case share a directory on some file systems. */
  readonly #byName = new Map<string, DeletedTopic>()
  readonly #job: SlicedJob

  constructor(removeLogs: (topics: readonly DeletedTopic[]) => void, dependencies: { readonly scheduler: Scheduler }) {
    this.#removeLogs = removeLogs
    this.#job = new SlicedJob(dependencies.scheduler, { priority: 'background', stepsMax: 4 })
  }

  has(topicId: Uuid): boolean {
    return this.#byId.has(topicId)
  }

  /** The first logs are removed before this method returns. */
  add(topics: readonly DeletedTopic[]): void {
    for (const topic of topics) {
      this.makeWayFor(topic)
      this.#enqueue(topic)
    }
    if (topics.length > 0) this.#job.start(this.#removeAll())
  }

  /** Immediately removes the logs of queued topics that have this ID or name. */
  makeWayFor({ id, name }: Pick<DeletedTopic, 'id' | 'name'>): void {
    if (this.#byId.size === 0) return
    const topics = new Set([this.#byId.get(id), this.#byName.get(name.toLowerCase())])
    this.#finish([...topics].filter((topic) => topic !== undefined))
  }

  /** Removes all queued logs. The next startup would otherwise keep them as stray logs. */
  stop(): void {
    this.#job.cancel()
    this.#finish([...this.#byId.values()])
  }

  *#removeAll(): Generator<void> {
    for (const id of this.#byId.keys()) {
      for (let topic = this.#byId.get(id); topic !== undefined; topic = this.#byId.get(id)) {
        if (topic.partitions.length > LOGS_PER_STEP_MAX) this.#removeSome(topic)
        else this.#finish([topic])
        yield
      }
    }
  }

  #removeSome(topic: DeletedTopic): void {
    this.#enqueue({ ...topic, partitions: topic.partitions.slice(LOGS_PER_STEP_MAX) })
    this.#removeLogs([{ ...topic, partitions: topic.partitions.slice(0, LOGS_PER_STEP_MAX), isPartial: true }])
  }

  #enqueue(topic: DeletedTopic): void {
    this.#byId.set(topic.id, topic)
    this.#byName.set(topic.name.toLowerCase(), topic)
  }

  #finish(topics: readonly DeletedTopic[]): void {
    for (const { id, name } of topics) {
      this.#byId.delete(id)
      this.#byName.delete(name.toLowerCase())
    }
    if (topics.length > 0) this.#removeLogs(topics)
  }
}
