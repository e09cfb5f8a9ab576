/** Moves the logs of deleted topics into the trash, and takes the logs of restored topics out of it. */
import { currentTopicId, formerTopicIds, isRestoredEmpty, isWrittenAfterDeletion } from '@kavka/controller'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import type { NodeId, Uuid } from '@kavka/protocol'
import { assignedDirectory } from '@kavka/replication'
import type { LogKeeper, ReplicaHost } from '@kavka/replication'
import type { LogManager, WantedLog } from '@kavka/storage'

export class TrashedReplicas implements LogKeeper {
  readonly #localId: NodeId
  readonly #logs: LogManager
  /** The names of the topics whose logs are being restored, by topic ID. */
  readonly #restoring = new Map<Uuid, string>()

  constructor(localId: NodeId, logs: LogManager) {
    this.#localId = localId
    this.#logs = logs
  }

  /** Whether the logs of a topic that the metadata reports as deleted must be kept. It may already be restored. */
  isKept(topicId: Uuid, image: MetadataImage): boolean {
    const id = currentTopicId(image, topicId)
    return image.trash.has(id) || image.topics.byId.has(id)
  }

  isRestoring(topicId: Uuid): boolean {
    return this.#restoring.has(topicId)
  }

  put(topicIds: ReadonlySet<Uuid>, partitions?: ReadonlySet<number>): void {
    if (topicIds.size > 0) this.#logs.trash.put(topicIds, partitions)
  }

  /** Trashes the logs of topics that were deleted, and possibly restored, while they were not hosted. */
  sweep(image: MetadataImage): void {
    const topicIds = new Set<Uuid>()
    const newer = new Set<Uuid>()
    for (const { topicId, topicPartition, latestEpoch } of this.#logs.logs()) {
      const isInPlace = image.topics.byId.get(topicId)?.name === topicPartition.topic
      if (isInPlace || !this.isKept(topicId, image)) continue
      topicIds.add(topicId)
      if (isWrittenAfterDeletion(image, { topicId, partition: topicPartition.partition, latestEpoch }))
        newer.add(topicId)
    }
    this.put(new Set([...topicIds].filter((topicId) => !newer.has(topicId))))
  }

  /** Whether the replica must wait for a restore. Starts the restore if the trash has the replica's log. */
  mustWait(image: MetadataImage, topic: TopicImage, partition: number, host: ReplicaHost): boolean {
    const formerIds = formerTopicIds(image, topic.id)
    for (const [id, name] of this.#restoring)
      if (id === topic.id || name === topic.name || formerIds.includes(id)) return true
    if (this.#wanted(image, topic, partition) === null) return false
    const logs = topic.partitions.flatMap((one) => this.#wanted(image, topic, one.partition) ?? [])
    for (const log of logs) host.makeWay(topic, log.partition)
    this.#restoring.set(topic.id, topic.name)
    this.#logs.trash.restore(topic, logs, () => {
      this.#restoring.delete(topic.id)
      this.#hostRestored(topic, host)
    })
    return true
  }

  /** The topic may have been deleted again during the restore, and another topic may be waiting for its name. */
  #hostRestored({ id, name }: TopicImage, host: ReplicaHost): void {
    const image = host.image()
    if (image === null) return
    this.sweep(image)
    const { byId, byName } = image.topics
    host.host(new Set([byId.get(currentTopicId(image, id)), byName.get(name)].filter((topic) => topic !== undefined)))
    for (const { topicId, topicPartition } of [...this.#logs.logs()]) {
      if (topicId !== id) continue
      const replicas = byId.get(id)?.partitions[topicPartition.partition]?.replicas
      // The sweep has taken the logs of a topic in the trash, so the metadata no longer knows this topic.
      if (replicas === undefined) this.#logs.markStray(topicPartition)
      else if (!replicas.includes(this.#localId)) this.#logs.delete(topicPartition, 'reassignment')
    }
  }

  /** Returns the log in the trash that becomes this broker's replica, if there is one. */
  #wanted(image: MetadataImage, topic: TopicImage, partition: number): WantedLog | null {
    const registration = topic.partitions[partition]!
    if (!registration.replicas.includes(this.#localId)) return null
    if (this.#logs.get({ topic: topic.name, partition })?.topicId === topic.id) return null
    const restored = image.restoredTopics.byId.get(topic.id)?.partitions[partition]
    const formerIds = restored === undefined || isRestoredEmpty(restored) ? [] : formerTopicIds(image, topic.id)
    // Version 0.3.0 restored a topic with the same ID. An older metadata backup also has the same ID.
    const newestFirst = [topic.id, ...formerIds.toReversed()]
    return this.#logs.trash.find(newestFirst, partition, assignedDirectory(registration, this.#localId))
  }
}
