/** P10 and P15: a follower truncates every record that diverges from its leader's log, and no committed one. */
import type { NodeId } from '@kavka/protocol'
import type { ObservedReplica } from '../../node/observed-logs.ts'
import { isSameBatch } from '../../node/shadow-log.ts'
import type { ShadowBatch } from '../../node/shadow-log.ts'
import type { World } from '../../world/world.ts'
import type { ClusterView } from '../cluster-view.ts'
import type { ExemptionName } from '../exemptions.ts'
import type { LogContentChecks } from '../storage/log-content-checks.ts'
import type { KeptOnDisk } from './kept-on-disk.ts'
import { nameOf, startsInsideSegment } from './replica-checks.ts'
import type { PartitionTruth } from './truth.ts'

const SEVERAL = 3

export class TruncationChecks {
  readonly #world: World
  readonly #cluster: ClusterView
  readonly #disks: KeptOnDisk
  readonly #content: LogContentChecks

  constructor(world: World, cluster: ClusterView, disks: KeptOnDisk, content: LogContentChecks) {
    this.#world = world
    this.#cluster = cluster
    this.#disks = disks
    this.#content = content
  }

  truncating(replica: ObservedReplica, truth: PartitionTruth, endOffset: number, kind: 'cut' | 'start-over'): void {
    const { nodeId, shadow, log } = replica
    this.#world.probes.hit(kind === 'cut' ? 'follower truncated' : 'follower started over')
    if (kind === 'start-over' && this.#disks.emptied(replica)) this.#world.probes.hit('corrupt replica cleared')
    // A log can restart beyond all committed data, for example when retention has deleted everything. Such a log is
    // not missing any data when its replica becomes leader.
    const shortensCandidate = endOffset < truth.committedEnd && this.#isCandidate(truth, nodeId)
    if (log.corruption !== null && kind === 'start-over')
      return this.#content.emptying(nodeId, nameOf(replica), shortensCandidate)
    // If a replica restarts its log at an offset after deleted data, it does not know the producers of that data.
    if (kind === 'start-over') truth.retainedFrom = Math.max(truth.retainedFrom, endOffset)
    const lost = shadow.batches.filter(({ last }) => last >= endOffset)
    if (kind === 'cut' && lost.length >= SEVERAL) this.#world.probes.hit('several batches truncated')
    if (kind === 'cut' && lost.length > 0 && startsInsideSegment(replica))
      this.#world.probes.hit('truncation at an advanced log start offset')
    const details = { node: nodeId, partition: nameOf(replica), endOffset, committedEnd: truth.committedEnd, kind }
    const isSafe =
      (!shortensCandidate || lost.length === 0) && (kind !== 'cut' || !this.#takesCommitted(replica, truth, lost))
    const exemption = this.#exemptionOf(replica, truth, shortensCandidate)
    this.#world.judgeUnless(exemption, 'P10 TruncationSafety', isSafe, details)
  }

  /** P15: a follower appends only to a log that is a prefix of its leader's log. */
  appendedAsFollower(replica: ObservedReplica, from: number): void {
    const { nodeId, shadow, topicPartition } = replica
    const view = this.#cluster.node(nodeId)?.replicas?.partition(topicPartition) ?? null
    if (view === null || view.leaderId === null || shadow.batches.length === from) return
    const leader = this.#cluster.node(view.leaderId)
    const leaderView = leader?.replicas?.partition(topicPartition) ?? null
    if (
      leaderView?.role !== 'leader' ||
      leaderView.leaderEpoch !== view.leaderEpoch ||
      leaderView.topicId !== replica.topicId
    )
      return
    const theirs = leader!.logs!.replica(topicPartition)!.shadow
    for (const at of [from - 1, from]) {
      const batch = shadow.batches[at]
      if (batch === undefined || batch.base < (theirs.batches[0]?.base ?? 0)) continue
      const same = theirs.batches[theirs.indexOf(batch.base)]
      this.#world.judge('P15 DivergenceReported', isSameBatch(batch, same), () => ({
        node: nodeId,
        leader: view.leaderId,
        partition: nameOf(replica),
        base: batch.base,
      }))
    }
  }

  /**
   * Epoch-based truncation never removes a committed batch, whether or not the replica is in sync. There is one
   * exception: a replica may truncate for a leader that does not have records that a later leader commits. For example,
   * node 1 crashes, and its last records are on node 2 but not on node 3. Node 3 is elected and tells the restarted
   * node 1 to truncate. Before node 1 receives that response, node 2 replaces node 3 as leader and commits those
   * records. Node 1 is out of sync. It truncates the records and fetches them again from node 2.
   */
  #takesCommitted(
    { nodeId, topicPartition }: ObservedReplica,
    truth: PartitionTruth,
    lost: readonly ShadowBatch[],
  ): boolean {
    const followed = this.#cluster.node(nodeId)?.replicas?.partition(topicPartition)?.leaderEpoch
    const committedEnd = followed === undefined ? truth.committedEnd : truth.committedUntil(followed)
    return lost.some((batch) => batch.base < committedEnd && isSameBatch(batch, truth.byBase.get(batch.base)))
  }

  #exemptionOf(replica: ObservedReplica, truth: PartitionTruth, shortensCandidate: boolean): ExemptionName | null {
    const { nodeId, shadow } = replica
    if (this.#disks.isCorrupt(nodeId)) return 'replica corrupted'
    // The registration of a deleted topic is unknown.
    const lossyEpoch = truth.isDeleted ? Infinity : (truth.registrationIn(this.#cluster.image)?.lossyEpoch ?? 0)
    const hasMissedElection = (shadow.batches.at(-1)?.epoch ?? Infinity) < lossyEpoch
    const isDeleted = shadow.end <= Math.max(truth.logStart, truth.retainedFrom)
    return hasMissedElection && isDeleted && !shortensCandidate ? 'epochs of deleted records' : null
  }

  #isCandidate(truth: PartitionTruth, id: NodeId): boolean {
    const registration = truth.registrationIn(this.#cluster.image)
    return registration !== null && (registration.isr.includes(id) || registration.elr.includes(id))
  }
}
