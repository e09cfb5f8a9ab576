/** Moves the logs of deleted topics into the trash, and takes the logs of restored topics out of it. */
import type { MetadataImage, TopicImage } from '@kavka/controller'
import type { NodeId, Uuid } from '@kavka/protocol'
import type { LogStore } from '../log-store.ts'

export class TrashedReplicas {
  readonly #localId: NodeId
  readonly #logs: LogStore
  readonly #onRestored: (topic: TopicImage) => void
  /** The names of the topics whose logs are being restored, by topic ID. */
  readonly #restoring = new Map<Uuid, string>()

  /** The metadata may have changed by the time of `onRestored`. */
  constructor(localId: NodeId, logs: LogStore, onRestored: (topic: TopicImage) => void) {
    this.#localId = localId
    this.#logs = logs
    this.#onRestored = onRestored
  }

  /** Whether the logs of a topic that the metadata reports as deleted must be kept. It may already be restored. */
  isKept(topicId: Uuid, image: MetadataImage): boolean {
    return this.#logs.trash !== undefined && (image.trash.has(topicId) || image.topics.byId.has(topicId))
  }

  put(topicIds: ReadonlySet<Uuid>, partitions?: ReadonlySet<number>): void {
    if (topicIds.size > 0) this.#logs.trash?.put(topicIds, partitions)
  }

  /** Trashes the logs of topics that were deleted, or restored under another name, while they were not hosted. */
  sweep(image: MetadataImage): void {
    const topicIds = new Set<Uuid>()
    for (const { topicId, topicPartition } of this.#logs.logs()) {
      const isInPlace = image.topics.byId.get(topicId)?.name === topicPartition.topic
      if (!isInPlace && this.isKept(topicId, image)) topicIds.add(topicId)
    }
    this.put(topicIds)
  }

  /** Whether the replica must wait for a restore. Starts the restore if the trash has the replica's log. */
  mustWait(topic: TopicImage, partition: number, beforeRestore: (partition: number) => void): boolean {
    const { trash } = this.#logs
    if (this.#restoring.has(topic.id) || [...this.#restoring.values()].includes(topic.name)) return true
    const isWanted = (one: number): boolean =>
      trash?.canRestore(topic.id, one) === true &&
      this.#logs.get({ topic: topic.name, partition: one })?.topicId !== topic.id
    if (!isWanted(partition)) return false
    const partitions = topic.partitions.flatMap(({ partition: one, replicas }) =>
      replicas.includes(this.#localId) && isWanted(one) ? [one] : [],
    )
    for (const one of partitions) beforeRestore(one)
    this.#restoring.set(topic.id, topic.name)
    trash!.restore(topic.id, topic.name, new Set(partitions), () => {
      this.#restoring.delete(topic.id)
      this.#onRestored(topic)
    })
    return true
  }
}
