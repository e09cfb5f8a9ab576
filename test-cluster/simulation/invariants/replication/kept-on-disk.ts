/** Tracks the data that each node's disk must hold, and which disks the simulation has corrupted. */
import type { MetadataImage } from '@kavka/controller'
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { ObservedReplica } from '../../node/observed-logs.ts'
import { indexOfBatch, isSameBatch } from '../../node/shadow-log.ts'
import type { ShadowBatch } from '../../node/shadow-log.ts'
import type { SimulatedNode } from '../../node/simulated-node.ts'
import type { LogContentChecks } from '../storage/log-content-checks.ts'
import type { ClusterView } from '../cluster-view.ts'
import type { PartitionTruth } from './truth.ts'

/** The data of one partition on the disk of a stopped node. */
export interface Remains {
  readonly topicId: Uuid
  readonly topic: string
  readonly partition: number
  readonly durableEnd: number
  readonly batches: readonly ShadowBatch[]
}

export class KeptOnDisk {
  readonly #cluster: ClusterView
  readonly #content: LogContentChecks
  readonly #remains = new Map<NodeId, readonly Remains[]>()
  /**
   * The data that a node held before the simulation corrupted its disk or log. This data counts for P9 until the leader
   * sees the broker's new registration. Until then, the leader may still commit based on the broker's last
   * acknowledgments. Those may be in flight, or may be waiting for the leader's own disk.
   */
  readonly #heldBeforeDamage = new Map<NodeId, { readonly brokerEpoch: number; readonly remains: readonly Remains[] }>()
  /**
   * Includes replicas that are exempt from checks, because the next process may need to rediscover known corruption.
   */
  readonly #held = new Map<NodeId, readonly Remains[]>()
  /**
   * Nodes with a corrupted disk, mapped to their broker epoch at that time. They are exempt from checks until they
   * register again.
   */
  readonly #damaged = new Map<NodeId, number>()
  readonly #everDamaged = new Set<NodeId>()
  readonly #everRotten = new Set<NodeId>()
  /** The data that deleted replicas held. */
  readonly #left: (Remains & { readonly nodeId: NodeId })[] = []
  readonly #rotten = new Set<string>()

  constructor(cluster: ClusterView, content: LogContentChecks) {
    this.#cluster = cluster
    this.#content = content
  }

  /** Records corruption on a running node. The replica is exempt from durability checks until it is cleared. */
  replicaRotted(replica: ObservedReplica): void {
    this.#rotten.add(rottenKey(replica))
  }

  /** Returns true if corruption was injected into the replica or detected by its log. */
  isRotten(replica: ObservedReplica): boolean {
    return replica.log.corruption !== null || (this.#rotten.size > 0 && this.#rotten.has(rottenKey(replica)))
  }

  /** Records that the node's disk has lost or altered data. */
  damaged(id: NodeId): void {
    const brokerEpoch = this.#brokerEpochOf(id)
    this.#damaged.set(id, brokerEpoch)
    this.#everDamaged.add(id)
    const remains = this.#remains.get(id)
    if (remains !== undefined) this.#heldBeforeDamage.set(id, { brokerEpoch, remains })
    this.#remains.delete(id)
  }

  /** Records bit flips in the node's logs. `recoveryPoints` are the checkpointed offsets, by `topic-partition`. */
  rotted(id: NodeId, recoveryPoints: ReadonlyMap<string, number>): void {
    const promised = (this.#remains.get(id) ?? []).map(({ topicId, topic, partition, durableEnd }) => {
      return { topicId, partition, recordedEnd: Math.min(durableEnd, recoveryPoints.get(`${topic}-${partition}`) ?? 0) }
    })
    this.damaged(id)
    this.#everRotten.add(id)
    this.#content.rotted(id, promised)
  }

  /** Records that the replica's log was deleted intentionally. */
  forgotten(replica: ObservedReplica): void {
    const {
      nodeId,
      topicId,
      topicPartition,
      log: { durableEndOffset: durableEnd },
      shadow: { batches },
    } = replica
    this.#left.push({ nodeId, topicId, ...topicPartition, durableEnd, batches })
    const isOther = (one: Remains): boolean => one.topicId !== topicId || one.partition !== topicPartition.partition
    for (const remains of [this.#remains, this.#held]) {
      const kept = remains.get(nodeId)?.filter(isOther)
      if (kept !== undefined) remains.set(nodeId, kept)
    }
    const before = this.#heldBeforeDamage.get(nodeId)
    if (before !== undefined) this.#heldBeforeDamage.set(nodeId, { ...before, remains: before.remains.filter(isOther) })
    this.#rotten.delete(rottenKey(replica))
  }

  wasEverDamaged(id: NodeId): boolean {
    return this.#everDamaged.has(id)
  }

  /** Returns true if the node's logs were ever corrupted, so that file lookups may fail. */
  hasRotten(id: NodeId): boolean {
    return this.#everRotten.has(id)
  }

  /** Returns true if the disk was corrupted and the broker has not registered again since. */
  isCorrupt(id: NodeId): boolean {
    const epoch = this.#damaged.get(id)
    if (epoch === undefined) return false
    if (this.#brokerEpochOf(id) <= epoch) return true
    this.#damaged.delete(id)
    return false
  }

  /** Returns true if injected faults may have destroyed data in this replica, whether or not that was detected. */
  mayLack(id: NodeId, topicPartition: TopicPartition): boolean {
    const replica = this.#cluster.node(id)?.logs?.replica(topicPartition) ?? null
    return this.hasRotten(id) || this.isCorrupt(id) || (replica !== null && this.isRotten(replica))
  }

  /** Records that the replica was cleared for re-replication. Returns true if it was corrupt. */
  emptied(replica: ObservedReplica): boolean {
    return this.#rotten.delete(rottenKey(replica))
  }

  /** Returns the data that the node must find when it opens the log, or null if unknown. */
  remainsOf({ nodeId, topicId, topicPartition: { topic, partition } }: ObservedReplica): Remains | null {
    // Also compare the name, because all logs that lost their topic ID have the same placeholder.
    return (
      this.#remains
        .get(nodeId)
        ?.find((one) => one.topicId === topicId && one.topic === topic && one.partition === partition) ?? null
    )
  }

  /**
   * Returns the batches that the node held when it stopped. If the node's files are corrupt, this is the only remaining
   * information about those batches.
   */
  before(id: NodeId, { topic, partition }: TopicPartition): readonly ShadowBatch[] {
    // An earlier log with this name belongs to a topic in the trash.
    return this.#held.get(id)?.findLast((one) => one.topic === topic && one.partition === partition)?.batches ?? []
  }

  /** Records the data that a node had made durable before it stopped. */
  died(node: SimulatedNode): void {
    if (node.logs === null) return
    this.#content.restarted(node.id)
    const remains: Remains[] = []
    const rotten: Remains[] = []
    const held: Remains[] = []
    for (const replica of node.logs.replicas) {
      const { topicId, topicPartition, log, shadow } = replica
      const durableEnd = Math.min(Math.max(log.durableEndOffset, shadow.keptEnd), shadow.cutFrom)
      const batches = shadow.batches.filter(({ base }) => base < shadow.returnedFrom)
      const one = { topicId, topic: topicPartition.topic, partition: topicPartition.partition, durableEnd, batches }
      held.push(one)
      // A log that was never recovered still owes what the previous process had made durable.
      const owed = log.awaitsRecovery === true ? this.remainsOf(replica) : null
      if (owed !== null) remains.push(owed)
      else if (this.isRotten(replica)) rotten.push(one)
      else remains.push(one)
    }
    this.#held.set(node.id, held)
    this.#remains.set(node.id, remains)
    if (!this.isCorrupt(node.id))
      this.#heldBeforeDamage.set(node.id, { brokerEpoch: this.#brokerEpochOf(node.id), remains: rotten })
  }

  /** Yields the nodes that held the batch when their log was deleted intentionally. */
  *leftWith(truth: PartitionTruth, batch: ShadowBatch): Iterable<NodeId> {
    for (const { nodeId, topicId, partition, durableEnd, batches } of this.#left) {
      if (topicId !== truth.topicId || partition !== truth.partition || durableEnd <= batch.last) continue
      if (isSameBatch(batches[indexOfBatch(batches, batch.base)], batch)) yield nodeId
    }
  }

  /**
   * Data that was durable before a process exited is still durable, even if the next process has not opened and synced
   * its logs yet.
   */
  *keptBefore(truth: PartitionTruth, batch: ShadowBatch, leader: NodeId): Iterable<NodeId> {
    const known = this.#cluster.node(leader)?.loader?.publishedImage ?? this.#cluster.image
    for (const [id, { brokerEpoch, remains }] of this.#heldBeforeDamage) {
      if (brokerEpochIn(known, id) <= brokerEpoch && isAmong(remains, truth, batch)) yield id
    }
    for (const [id, remains] of this.#remains) {
      if (!isAmong(remains, truth, batch)) continue
      const logs = this.#cluster.node(id)?.logs ?? null
      const replica = logs?.replica({ topic: truth.topic, partition: truth.partition }) ?? null
      const hasItStill =
        replica !== null && isSameBatch(replica.shadow.batches[replica.shadow.indexOf(batch.base)], batch)
      if (logs === null || hasItStill || this.isCorrupt(id)) yield id
    }
  }

  #brokerEpochOf(id: NodeId): number {
    return brokerEpochIn(this.#cluster.image, id)
  }
}

function brokerEpochIn(image: MetadataImage, id: NodeId): number {
  return image.brokers.get(id)?.epoch ?? -1
}

function isAmong(remains: readonly Remains[], truth: PartitionTruth, batch: ShadowBatch): boolean {
  const disk = remains.find((one) => one.topicId === truth.topicId && one.partition === truth.partition)
  return (
    disk !== undefined &&
    disk.durableEnd > batch.last &&
    isSameBatch(disk.batches[indexOfBatch(disk.batches, batch.base)], batch)
  )
}

function rottenKey({ nodeId, topicId, topicPartition }: ObservedReplica): string {
  return `${nodeId}/${topicId}/${topicPartition.partition}`
}
