/** P4: every ISR member has the data needed to become leader, and the leader waits for all of them. */
import type { PartitionRegistration } from '@kavka/controller'
import type { AlterPartitionRequest, NodeId, TopicPartition } from '@kavka/protocol'
import type { ObservedReplica } from '../../node/observed-logs.ts'
import type { World } from '../../world/world.ts'
import type { ClusterView } from '../cluster-view.ts'
import type { KeptOnDisk } from './kept-on-disk.ts'
import { notWaitedFor } from './quorum-superset.ts'
import type { LeaderIsr } from './quorum-superset.ts'
import { nameOf } from './replica-checks.ts'
import type { PartitionTruth } from './truth.ts'

interface BrokerLife {
  readonly brokerId: number
  readonly brokerEpoch: number
}

interface LeaderKnowledge {
  readonly epochStart: number
  readonly highWatermark: number
  readonly isrState: LeaderIsr
  readonly effectiveMinIsr: number
  follower(id: NodeId): { readonly durableEnd: number; readonly brokerEpoch: number | null } | null
}

export class InSyncChecks {
  readonly #world: World
  readonly #cluster: ClusterView
  readonly #disks: KeptOnDisk

  constructor(world: World, cluster: ClusterView, disks: KeptOnDisk) {
    this.#world = world
    this.#cluster = cluster
    this.#disks = disks
  }

  /**
   * Nothing is committed while the partition is under min ISR, regardless of acks, because ELR members would not have
   * those records (KIP-966).
   */
  committing(replica: ObservedReplica, view: object): void {
    const known = stateOf(view)
    if (known === null) return
    const {
      isrState: { isr },
      effectiveMinIsr,
    } = known
    const details = () => ({
      node: replica.nodeId,
      partition: nameOf(replica),
      isr: isr.join(),
      minIsr: effectiveMinIsr,
    })
    this.#world.judge('P4 MinIsrCommits', isr.length >= effectiveMinIsr, details)
  }

  /**
   * A proposed replica must have reported that it has the data needed to become leader. This is checked when the
   * proposal is made, because the replica usually catches up before the controller accepts the proposal.
   */
  proposed(leader: NodeId, { topics }: AlterPartitionRequest): void {
    const node = this.#cluster.node(leader)
    for (const { topicId, partitions } of topics) {
      const topic = node?.loader?.publishedImage.topics.byId.get(topicId)?.name
      if (topic === undefined) continue
      for (const { partitionIndex: partition, newIsrWithEpochs } of partitions) {
        const view = node?.replicas?.partition({ topic, partition }) ?? null
        const known = view?.topicId === topicId ? stateOf(view) : null
        if (known !== null) this.#joining({ topic, partition }, leader, known, newIsrWithEpochs)
      }
    }
  }

  #joining(
    topicPartition: TopicPartition,
    leader: NodeId,
    known: LeaderKnowledge,
    proposed: readonly BrokerLife[],
  ): void {
    const {
      isrState: { joining },
      epochStart,
      highWatermark,
    } = known
    const follower = joining === undefined ? null : known.follower(joining as NodeId)
    // The follower has restarted and may report a smaller end offset. The controller rejects a proposal with a stale
    // broker epoch.
    if (proposed.find(({ brokerId }) => brokerId === joining)?.brokerEpoch !== follower?.brokerEpoch) return
    const end = follower?.durableEnd
    if (end === undefined) return
    // If a replica was cleared because of corruption, it reports a smaller end offset than it did when it was proposed.
    const exemption = this.#disks.mayLack(joining as NodeId, topicPartition) ? 'replica corrupted' : null
    const details = { node: joining, leader, partition: `${topicPartition.topic}-${topicPartition.partition}`, end }
    this.#world.judgeUnless(exemption, 'P4 JoinerHasEpochStart', end >= epochStart, { ...details, epochStart })
    this.#world.judgeUnless(exemption, 'P4 JoinerHasCommitted', end >= highWatermark, { ...details, highWatermark })
  }

  /** Checks an ISR change within one leader epoch. */
  changed(truth: PartitionTruth, registration: PartitionRegistration, isrBefore: readonly NodeId[]): void {
    const leader = this.#leaderOf(truth, registration)
    if (leader === null) return
    this.#joiners(truth, registration, isrBefore, leader)
    const missing = notWaitedFor(leader.isrState, { isr: registration.isr, minIsr: truth.minIsr })
    const details = {
      partition: `${truth.topic}-${truth.partition}`,
      isr: registration.isr.join(),
      known: leader.isrState,
      missing,
    }
    this.#world.judge('P4 QuorumSuperset', missing.length === 0, details)
  }

  /** Returns the leader's state, or null unless it is running and knows that it is the leader. */
  #leaderOf(truth: PartitionTruth, { leader, leaderEpoch }: PartitionRegistration): LeaderKnowledge | null {
    const view =
      leader === null
        ? null
        : (this.#cluster.node(leader)?.replicas?.partition({ topic: truth.topic, partition: truth.partition }) ?? null)
    if (view?.role !== 'leader' || view.leaderEpoch !== leaderEpoch || view.topicId !== truth.topicId) return null
    return stateOf(view)
  }

  /** A joining replica has reached at least the start offset of the leader's epoch (KIP-320 rule 4). */
  #joiners(
    truth: PartitionTruth,
    { isr, leader }: PartitionRegistration,
    isrBefore: readonly NodeId[],
    known: LeaderKnowledge,
  ): void {
    const { epochStart } = known
    const topicPartition = { topic: truth.topic, partition: truth.partition }
    for (const id of isr) {
      const replica = isrBefore.includes(id) ? null : (this.#cluster.node(id)?.logs?.replica(topicPartition) ?? null)
      if (replica === null || replica.topicId !== truth.topicId) continue
      // The joiner can restart between the controller's decision and its commit, and fail to read the records that it
      // has acknowledged. Its log must then report the corruption, like that of any other ISR member.
      const hasAcknowledged = (known.follower(id)?.durableEnd ?? -1) >= epochStart
      const isUnreadable = hasAcknowledged && replica.log.corruption !== null
      const exemption = isUnreadable || this.#disks.isCorrupt(id) ? 'replica corrupted' : null
      const details = { node: id, leader, partition: nameOf(replica), end: replica.log.logEndOffset, epochStart }
      this.#world.judgeUnless(exemption, 'P4 JoinerHasEpochStart', replica.log.logEndOffset >= epochStart, details)
    }
  }
}

/** Reads a field that the interface does not expose. If the field moves, the mutation tests that rely on it fail. */
export function stateOf(view: object): LeaderKnowledge | null {
  return (view as { leaderState?: LeaderKnowledge | null }).leaderState ?? null
}
