/**
 * Checks the record invariants at each step that could violate them. These are the invariants in §2.3 (P), and those in
 * §2.4 (T, S) that are visible in a replica's log.
 */
import type { PartitionRegistration } from '@kavka/controller'
import type { AlterPartitionRequest, LeaderEpoch, NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import { ZERO_UUID } from '@kavka/protocol'
import type { MemoryFileSystem } from '@kavka/testkit'
import type { ObservedReplica, ReplicaObserver } from '../../node/observed-logs.ts'
import { batchesOnDisk, checksumsOf, isSameBatch, shadowBatchesOf } from '../../node/shadow-log.ts'
import type { ShadowBatch } from '../../node/shadow-log.ts'
import type { SimulatedProcess } from '@kavka/testkit'
import type { World } from '../../world/world.ts'
import type { ClusterView } from '../cluster-view.ts'
import { HandoverChecks } from './handover-checks.ts'
import { HolderChecks } from './holder-checks.ts'
import { InSyncChecks } from './in-sync-checks.ts'
import { KeptOnDisk } from './kept-on-disk.ts'
import { LogContentChecks } from '../storage/log-content-checks.ts'
import type { PredicateName } from '../predicates.ts'
import {
  epochCache,
  filesReachLogStart,
  nameOf,
  offsetDensity,
  producerState,
  recoveryKeepsSynced,
} from './replica-checks.ts'
import { judgeSequence } from './sequence-checks.ts'
import { TruncationChecks } from './truncation-checks.ts'
import { Truth } from './truth.ts'
import type { PartitionTruth } from './truth.ts'

export class ReplicationChecks implements Omit<ReplicaObserver, 'shortened' | 'given'> {
  readonly truth = new Truth()
  readonly content: LogContentChecks
  readonly disks: KeptOnDisk
  readonly handovers: HandoverChecks
  readonly #world: World
  readonly #cluster: ClusterView
  readonly #isCleaned: (topic: string) => boolean
  /** Called for each batch when it is committed. */
  onCommitted: (truth: PartitionTruth, batch: ShadowBatch) => void = () => {}
  /** Returns the offset from which the bucket keeps what the replicas have deleted, including the producer state. */
  deletedBelow: (truth: PartitionTruth) => number = () => Infinity
  readonly #inSync: InSyncChecks
  readonly #holders: HolderChecks
  readonly #truncations: TruncationChecks
  readonly #withFailedSync = new WeakSet<SimulatedProcess>()

  /** `isCleaned` selects topics whose replicas compact independently and are checked elsewhere. */
  constructor(world: World, cluster: ClusterView, isCleaned: (topic: string) => boolean = () => false) {
    this.#world = world
    this.#isCleaned = isCleaned
    this.content = new LogContentChecks(world)
    this.#cluster = cluster
    this.disks = new KeptOnDisk(cluster, this.content)
    this.handovers = new HandoverChecks(world, cluster, this.disks)
    this.#inSync = new InSyncChecks(world, cluster, this.disks)
    this.#holders = new HolderChecks(world, cluster, this.disks)
    this.#truncations = new TruncationChecks(world, cluster, this.disks, this.content)
  }

  syncFailed(process: SimulatedProcess): void {
    this.#withFailedSync.add(process)
  }

  opened(replica: ObservedReplica): void {
    const { nodeId, topicId, topicPartition, log } = replica
    const remains = this.disks.remainsOf(replica)
    offsetDensity(this.#world, replica, 0)
    this.content.opened({
      node: nodeId,
      topicId,
      ...topicPartition,
      logEndOffset: log.logEndOffset,
      isCorrupt: log.corruption !== null,
    })
    if (topicId !== ZERO_UUID)
      for (const batch of replica.shadow.batches) this.content.found(nodeId, topicId, topicPartition.partition, batch)
    if (log.corruption !== null) return this.#world.probes.hit('corruption found')
    if (this.disks.isRotten(replica)) return
    if (remains !== null && !this.disks.isCorrupt(nodeId)) {
      replica.shadow.keptEnd = Math.min(remains.durableEnd, log.logEndOffset)
      recoveryKeepsSynced(this.#world, replica, remains)
    }
    producerState(this.#world, replica)
    const truth = this.#truthOf(replica)
    const registration = truth.registrationIn(this.#cluster.image)
    if (registration !== null) this.#candidate(truth, registration, replica)
  }

  /** S9 for batches that could not be checked at startup because the topic ID was missing. */
  named({ nodeId, topicId, topicPartition, shadow }: ObservedReplica): void {
    for (const batch of shadow.batches) this.content.found(nodeId, topicId, topicPartition.partition, batch)
  }

  /** Drops the expectations for an intentionally deleted log. The replica may be re-created empty later. */
  forgotten(replica: ObservedReplica): void {
    this.disks.forgotten(replica)
    this.content.forgotten(replica.nodeId, replica.topicId, replica.topicPartition.partition)
  }

  appending({ topicId, topicPartition }: ObservedReplica, records: Buffer): void {
    for (const crc of checksumsOf(records)) this.content.appending(topicId, topicPartition.partition, crc)
  }

  appended(replica: ObservedReplica, from: number, by: 'leader' | 'follower'): void {
    offsetDensity(this.#world, replica, from)
    if (by === 'follower') {
      filesReachLogStart(this.#world, replica)
      this.#truncations.appendedAsFollower(replica, from)
    }
    if (replica.log.segmentCount > 1) this.#world.probes.hit('segment rolled')
  }

  duplicate(): void {
    this.#world.probes.hit('duplicate batch acknowledged')
  }

  truncating(replica: ObservedReplica, endOffset: number, kind: 'cut' | 'start-over'): void {
    this.#truncations.truncating(replica, this.#truthOf(replica), endOffset, kind)
  }

  truncated(replica: ObservedReplica): void {
    if (replica.log.corruption === null && !this.disks.isRotten(replica)) producerState(this.#world, replica)
  }

  highWatermark(replica: ObservedReplica, highWatermark: number): void {
    const { nodeId, topicPartition, topicId } = replica
    const node = this.#cluster.node(nodeId)
    // The process has just died, so the effects of its current tick are not observable.
    if (node === null) return
    const truth = this.#truthOf(replica)
    const view = node.replicas?.partition(topicPartition) ?? null
    const isLeader = view !== null && view.topicId === topicId && view.role === 'leader'
    if (highWatermark > truth.committedEnd) {
      const details = () => ({
        node: nodeId,
        partition: nameOf(replica),
        highWatermark,
        committedEnd: truth.committedEnd,
      })
      this.#world.judge('P16 HighWatermarkIsCommitted', isLeader, details)
      if (isLeader) this.#inSync.committing(replica, view)
      this.#extend(replica, truth, view?.leaderEpoch ?? (0 as LeaderEpoch), highWatermark)
    }
    // A faulty disk can lose a truncation and the later appends, but keep the high watermark checkpoint. The log is
    // then valid. It looks like a log that lost its last unsynced records, until the leader makes the replica truncate
    // again.
    this.#verify(
      'P5 LogMatching',
      replica,
      truth,
      Math.min(highWatermark, truth.committedEnd, replica.shadow.returnedFrom),
    )
  }

  logStart(replica: ObservedReplica, logStart: number): void {
    const truth = this.#truthOf(replica)
    this.#world.judge('P17 LogStart', logStart <= truth.committedEnd, {
      node: replica.nodeId,
      logStart,
      committedEnd: truth.committedEnd,
    })
    if (logStart > truth.logStart) {
      truth.logStart = logStart
      this.#world.probes.hit('log start moved')
    }
  }

  segmentsDeleted(replica: ObservedReplica): void {
    const truth = this.#truthOf(replica)
    const { nodeId, log } = replica
    this.#world.judge('P17 LogStart', log.logStartOffset <= truth.committedEnd, {
      node: nodeId,
      logStart: log.logStartOffset,
      committedEnd: truth.committedEnd,
    })
    truth.retainedFrom = Math.max(truth.retainedFrom, log.logStartOffset)
    this.#world.probes.hit('old segments deleted')
  }

  /** Checks P2 and P3 after each metadata change. */
  partitionChanged(
    topicId: Uuid,
    topic: string,
    registration: PartitionRegistration,
    before: PartitionRegistration | undefined,
  ): void {
    if (this.#isCleaned(topic)) return
    const truth = this.truth.of(topicId, topic, registration.partition)
    this.#candidates(truth, registration)
    if (before?.leaderEpoch !== registration.leaderEpoch) return
    this.#inSync.changed(truth, registration, before.isr)
  }

  /** P4: checks an AlterPartition request from a leader. */
  proposed(leader: NodeId, proposals: AlterPartitionRequest): void {
    this.#inSync.proposed(leader, proposals)
  }

  /** P9: checked inside the node's process at the time of the acknowledgment. */
  acknowledged(
    nodeId: NodeId,
    topicPartition: TopicPartition,
    topicId: Uuid,
    batch: { base: number; crc: number; count: number },
  ): void {
    const truth = this.truth.of(topicId, topicPartition.topic, topicPartition.partition)
    if (truth.isDeleted) return
    const process = this.#cluster.node(nodeId)?.process
    // Retrying a failed sync proves nothing, so the process must exit instead of acknowledging.
    this.#world.judge('S5 NoAckAfterFailedSync', process === undefined || !this.#withFailedSync.has(process), {
      node: nodeId,
      base: batch.base,
    })
    const committed = truth.byBase.get(batch.base)
    const details = () => ({
      node: nodeId,
      partition: `${topicPartition.topic}-${topicPartition.partition}`,
      ...batch,
      committed: committed?.crc ?? null,
    })
    this.#world.judge('P9 AckRule', committed !== undefined && committed.crc === batch.crc, details)
    if (committed === undefined) return
    truth.exposedEnd = Math.max(truth.exposedEnd, committed.last + 1)
    truth.acked.push({ base: batch.base, last: committed.last, crc: batch.crc })
  }

  /** P7 and S1: a consumer receives only committed batches. */
  consumed(topicPartition: TopicPartition, topicId: Uuid, batches: readonly ShadowBatch[], nodeId: NodeId): void {
    const truth = this.truth.of(topicId, topicPartition.topic, topicPartition.partition)
    for (const batch of batches) {
      this.content.found(nodeId, topicId, topicPartition.partition, batch)
      const details = () => ({
        node: nodeId,
        partition: `${topicPartition.topic}-${topicPartition.partition}`,
        base: batch.base,
        last: batch.last,
        committedEnd: truth.committedEnd,
      })
      this.#world.judge('P7 ConsistentRead', isSameBatch(batch, truth.byBase.get(batch.base)), details)
    }
  }

  /** P8: checks an end offset that the current leader returned to a client. */
  endExposed(nodeId: NodeId, topicPartition: TopicPartition, topicId: Uuid, end: number): void {
    const truth = this.truth.of(topicId, topicPartition.topic, topicPartition.partition)
    const registration = truth.registrationIn(this.#cluster.image)
    const view = this.#cluster.node(nodeId)?.replicas?.partition(topicPartition) ?? null
    if (registration?.leader !== nodeId || view?.leaderEpoch !== registration.leaderEpoch) return
    this.#cluster.answers.endTold(
      { node: nodeId, partition: `${topicPartition.topic}-${topicPartition.partition}` },
      end,
      truth.exposedEnd,
    )
    truth.exposedEnd = Math.max(truth.exposedEnd, end)
  }

  /** After healing: no acknowledged record is lost, replicas are identical, and derived state matches the logs. */
  atQuiescence(): void {
    for (const truth of this.truth.all()) {
      const registration = truth.registrationIn(this.#cluster.image)
      if (truth.isDeleted || registration === null || this.#isCleaned(truth.topic)) continue
      for (const acked of truth.acked) {
        this.#world.judge('P6 NoCommittedLoss', truth.byBase.get(acked.base)?.crc === acked.crc, {
          partition: `${truth.topic}-${truth.partition}`,
          ...acked,
        })
      }
      for (const id of registration.isr) {
        const replica =
          this.#cluster.node(id)?.logs?.replica({ topic: truth.topic, partition: truth.partition }) ?? null
        const isThere = replica !== null && replica.topicId === truth.topicId
        this.#world.judge('P6 NoCommittedLoss', isThere, { node: id, partition: `${truth.topic}-${truth.partition}` })
        if (replica === null) continue
        replica.shadow.verified = 0
        this.#verify('K-DISK ReplicasIdentical', replica, truth, truth.committedEnd)
        epochCache(this.#world, replica, truth.logStart)
        producerState(this.#world, replica)
      }
    }
  }

  /** S9, checked at quiescence: the replica's files contain only batches that were appended to its partition. */
  onDisk(replica: ObservedReplica, disk: MemoryFileSystem): void {
    const { nodeId, topicId, topicPartition, log } = replica
    if (this.disks.isRotten(replica)) return
    for (const batch of batchesOnDisk(disk, log.directory, shadowBatchesOf))
      this.content.found(nodeId, topicId, topicPartition.partition, batch)
  }

  #extend(replica: ObservedReplica, truth: PartitionTruth, leaderEpoch: LeaderEpoch, highWatermark: number): void {
    const { shadow, nodeId } = replica
    const detailsWith = (more: object) => () => ({
      node: nodeId,
      partition: nameOf(replica),
      ...more,
      committedEnd: truth.committedEnd,
    })
    for (const batch of shadow.batches.slice(firstAtOrAbove(shadow.batches, truth.committedEnd))) {
      if (batch.last >= highWatermark) break
      this.#world.judge('P1 StrongIsr', batch.base === truth.committedEnd, detailsWith({ base: batch.base }))
      judgeSequence(this.#world, truth, batch, Math.min(truth.retainedFrom, this.deletedBelow(truth)))
      truth.commit(batch, leaderEpoch)
      this.onCommitted(truth, batch)
      if (!truth.isDeleted)
        this.#holders.committed(truth, batch, nodeId, truth.registrationIn(this.#cluster.image)?.replicas.length ?? 1)
    }
    this.#world.judge('P1 StrongIsr', truth.committedEnd === highWatermark, detailsWith({ highWatermark }))
    const registration = truth.registrationIn(this.#cluster.image)
    if (registration !== null) this.#candidates(truth, registration)
  }

  #verify(name: PredicateName, replica: ObservedReplica, truth: PartitionTruth, end: number): void {
    const { shadow } = replica
    while (shadow.verified < shadow.batches.length && shadow.batches[shadow.verified]!.last < end) {
      const batch = shadow.batches[shadow.verified]!
      const details = () => ({
        node: replica.nodeId,
        partition: nameOf(replica),
        base: batch.base,
        epoch: batch.epoch,
        end,
      })
      this.#world.judge(name, isSameBatch(batch, truth.byBase.get(batch.base)), details)
      shadow.verified++
    }
  }

  #candidates(truth: PartitionTruth, registration: PartitionRegistration): void {
    for (const id of [...registration.isr, ...registration.elr, ...registration.lastKnownElr]) {
      const replica = this.#cluster.node(id)?.logs?.replica({ topic: truth.topic, partition: truth.partition }) ?? null
      if (replica !== null) this.#candidate(truth, registration, replica)
    }
  }

  /** P2 and P3: every replica that can be elected has all committed data. */
  #candidate(truth: PartitionTruth, registration: PartitionRegistration, replica: ObservedReplica): void {
    const { isr, elr, lastKnownElr, leader, leaderRecovery } = registration
    const { nodeId, shadow, topicId, log } = replica
    // Unclean recovery relies on the last known ELR, except after a quorum recovery.
    const isStale = leader === null && leaderRecovery === 'recovering'
    const isLastKnown = lastKnownElr.includes(nodeId) && !isStale
    const isEligible = isr.includes(nodeId) || elr.includes(nodeId)
    if (topicId !== truth.topicId || !(isEligible || isLastKnown)) return
    const isCorrupt =
      this.disks.isCorrupt(nodeId) || this.disks.isRotten(replica) || (!isEligible && this.disks.wasEverDamaged(nodeId))
    const name = leader === nodeId ? 'P2 LeaderCompleteness' : 'P3 CandidateCompleteness'
    const end = Math.max(shadow.end, log.logEndOffset)
    this.#world.judgeUnless(isCorrupt ? 'replica corrupted' : null, name, end >= truth.committedEnd, () => ({
      node: nodeId,
      partition: nameOf(replica),
      end,
      committedEnd: truth.committedEnd,
      isr,
      elr,
    }))
    if (!isCorrupt) this.#verify(name, replica, truth, truth.committedEnd)
  }

  #truthOf({ topicId, topicPartition }: ObservedReplica): PartitionTruth {
    return this.truth.of(topicId, topicPartition.topic, topicPartition.partition)
  }
}

function firstAtOrAbove(batches: readonly ShadowBatch[], offset: number): number {
  let at = batches.length
  while (at > 0 && batches[at - 1]!.last >= offset) at--
  return at
}
