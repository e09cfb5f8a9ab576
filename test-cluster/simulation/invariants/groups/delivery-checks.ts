/** Checks share group deliveries and acknowledgments at the moment the responses leave the node. */
import { ErrorCode } from '@kavka/protocol'
import type { ShareFetchResponse, TopicPartition, Uuid } from '@kavka/protocol'
import type { SimulatedNode } from '../../node/simulated-node.ts'
import { SHARED_TOPIC } from '../../share-groups/shared-topic.ts'
import type { World } from '../../world/world.ts'
import type { ClusterView } from '../cluster-view.ts'

export interface AcknowledgedRecord {
  readonly offset: number
  readonly type: 'accept' | 'release' | 'reject' | 'renew'
  readonly deliveryCount: number
}

interface History {
  readonly settled: Map<number, 'accept' | 'reject'>
  /** The delivery counts of released records. The next delivery must have a higher count. */
  readonly counts: Map<number, number>
  /** The records that a member has decided to accept or reject, whether or not a broker has confirmed it. */
  readonly decided: Set<number>
}

export class DeliveryChecks {
  readonly #world: World
  readonly #cluster: Pick<ClusterView, 'image'>
  readonly #histories = new Map<string, History>()
  /** The partitions of the shared topic that were sent a DeleteRecords request, which also advances a start offset. */
  readonly #trimmed = new Set<number>()

  constructor(world: World, cluster: Pick<ClusterView, 'image'>) {
    this.#world = world
    this.#cluster = cluster
  }

  /** G9: an accepted or rejected record is never redelivered. G10: each delivery increments the delivery count. */
  delivered({ errorCode, responses }: ShareFetchResponse, node: SimulatedNode): void {
    if (errorCode !== ErrorCode.NONE) return
    for (const { topicId, partitions } of responses) {
      for (const { partitionIndex, acquiredRecords } of partitions) {
        if (acquiredRecords.length === 0 || !this.#leads(node, topicId, partitionIndex)) continue
        const { settled, counts } = this.#of(topicId, partitionIndex)
        for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords) {
          for (let offset = firstOffset; offset <= lastOffset; offset++) {
            const details = { node: node.id, partition: partitionIndex, offset, deliveryCount }
            this.#world.judge('G9 SettledIsDone', !settled.has(offset), {
              ...details,
              settled: settled.get(offset) ?? null,
            })
            this.#world.judge('G10 DeliveriesAreCounted', deliveryCount > (counts.get(offset) ?? 0), {
              ...details,
              before: counts.get(offset) ?? 0,
            })
            if (deliveryCount > 1) this.#world.probes.hit('share record delivered again')
          }
        }
      }
    }
  }

  decided(topicId: Uuid, partition: number, records: readonly AcknowledgedRecord[]): void {
    const { decided } = this.#of(topicId, partition)
    for (const { offset, type } of records) if (type === 'accept' || type === 'reject') decided.add(offset)
  }

  deletionRequested({ topic, partition }: TopicPartition): void {
    if (topic === SHARED_TOPIC) this.#trimmed.add(partition)
  }

  /** G11: unless an operator deletes records, the start offset passes only accepted and rejected ones. */
  passed(topicId: Uuid, partition: number, startOffset: number): void {
    const hasLostTier =
      this.#cluster.image.configs.get(`2:${SHARED_TOPIC}`)?.get('remote.log.delete.on.disable') === 'true'
    if (hasLostTier || this.#trimmed.has(partition)) return
    const { decided } = this.#of(topicId, partition)
    let offset = 0
    while (offset < startOffset && decided.has(offset)) offset++
    this.#world.judge('G11 EverythingIsSettled', offset >= startOffset, { partition, startOffset, dropped: offset })
  }

  /** Records that a broker confirmed these acknowledgments as stored. */
  acknowledged(topicId: Uuid, partition: number, records: readonly AcknowledgedRecord[]): void {
    const { settled, counts } = this.#of(topicId, partition)
    for (const { offset, type, deliveryCount } of records) {
      if (type === 'accept' || type === 'reject') settled.set(offset, type)
      if (type === 'release') counts.set(offset, Math.max(deliveryCount, counts.get(offset) ?? 0))
    }
  }

  /**
   * A stale leader may deliver records that were already settled by the new leader. However, the stale leader cannot
   * persist any resulting state.
   */
  #leads(node: SimulatedNode, topicId: Uuid, partition: number): boolean {
    const topic = this.#cluster.image.topics.byId.get(topicId)
    const current = topic?.partitions[partition]
    if (topic === undefined || current === undefined) return false
    const topicPartition: TopicPartition = { topic: topic.name, partition }
    const view = node.replicas?.partition(topicPartition) ?? null
    const leads = current.leader === node.id && view !== null && view.leaderEpoch === current.leaderEpoch
    if (!leads) this.#world.probes.hit('share records from a leader that was replaced')
    return leads
  }

  #of(topicId: Uuid, partition: number): History {
    const key = `${topicId}-${partition}`
    const known = this.#histories.get(key) ?? { settled: new Map(), counts: new Map(), decided: new Set() }
    this.#histories.set(key, known)
    return known
  }
}
