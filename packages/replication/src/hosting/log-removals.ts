/** Decides what becomes of a log that no replica uses: it is deleted, kept in the trash, or marked as stray. */
import type { Logger } from '@kavka/kernel'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import { ZERO_UUID } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import { isCorruptTopicId } from '@kavka/storage'
import type { PartitionLog, ReplicaDeletionReason } from '@kavka/storage'
import type { LogKeeper } from '../feature-ports.ts'
import type { LogStore } from '../log-store.ts'
import type { DeletedTopic } from './topic-deletions.ts'

interface LogRemovalsDependencies {
  readonly logs: LogStore
  readonly keeper?: LogKeeper
  readonly logger: Logger
}

export class LogRemovals {
  readonly #dependencies: LogRemovalsDependencies

  constructor(dependencies: LogRemovalsDependencies) {
    this.#dependencies = dependencies
  }

  markUnassignedStray(isAssigned: (log: PartitionLog) => boolean): void {
    const { logs, logger } = this.#dependencies
    for (const log of logs.logs()) {
      if (isAssigned(log)) continue
      logger.warn(
        { partition: log.directory },
        'Marking a log as stray because its partition is not assigned to this broker',
      )
      logs.markStray(log.topicPartition)
    }
  }

  /** Marks the old log as stray if the topic was deleted and recreated while this broker was down. */
  markPredecessorStray(topicPartition: TopicPartition, topic: TopicImage, image: MetadataImage): void {
    const { logs, logger } = this.#dependencies
    const log = logs.get(topicPartition)
    if (log === null || log.topicId === topic.id || image.topics.byId.has(log.topicId)) return
    if (log.topicId === ZERO_UUID || isCorruptTopicId(log.topicId, topic.id)) return
    logger.warn(
      { partition: log.directory, topicId: log.topicId },
      'Marking a log as stray because it belongs to a deleted topic with the same name',
    )
    logs.markStray(topicPartition)
  }

  /** Pass the latest image, because a queued topic may have been purged. */
  removeTopics(topics: readonly DeletedTopic[], image: MetadataImage): void {
    const { keeper } = this.#dependencies
    const kept = new Set<Uuid>()
    for (const { id, partitions, isPartial = false, isUnconfirmed = false } of topics) {
      if (keeper?.isKept(id, image) !== true) for (const one of partitions) this.#remove(one, id, isUnconfirmed)
      else if (isPartial) keeper.put(new Set([id]), new Set(partitions.map(({ partition }) => partition)))
      else kept.add(id)
    }
    keeper?.put(kept)
  }

  /** A replica that never opened its log must not delete the log of another topic with the same name. */
  delete(topicPartition: TopicPartition, topicId: Uuid, reason: ReplicaDeletionReason): void {
    const { logs } = this.#dependencies
    if (logs.get(topicPartition)?.topicId === topicId) logs.delete(topicPartition, reason)
  }

  #remove(topicPartition: TopicPartition, topicId: Uuid, isUnconfirmed: boolean): void {
    const { logs, logger } = this.#dependencies
    const log = logs.get(topicPartition)
    if (!isUnconfirmed || log?.topicId !== topicId) return this.delete(topicPartition, topicId, 'purge')
    logger.warn(
      { partition: log.directory, topicId },
      'Marking a log as stray because the metadata snapshot lacks its topic',
    )
    logs.markStray(topicPartition)
  }
}
