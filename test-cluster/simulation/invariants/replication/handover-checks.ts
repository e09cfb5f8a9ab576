/** P19: a leader change that replaces a live leader loses no record that was acknowledged with `acks=1`. */
import { directoryOf, hasOnlineDirectory, isDemoted } from '@kavka/controller'
import type { MetadataImage, PartitionRegistration } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import type { ShadowLog } from '../../node/shadow-log.ts'
import type { World } from '../../world/world.ts'
import type { ClusterView } from '../cluster-view.ts'
import type { KeptOnDisk } from './kept-on-disk.ts'
import type { PartitionTruth } from './truth.ts'

/** The shortest timeouts of a handover, on a controller whose clock runs twice as fast. */
const TIMEOUT_MS_MIN = { demoted: 450, healthy: 2_450 }
/** The grace period for a last leader that has stopped, on the same clock. */
const GRACE_MS_MIN = 7_000

interface Ack {
  readonly base: number
  readonly crc: number
}

/** The consecutive leader epochs of one broker. */
interface Tenure {
  readonly leader: NodeId | null
  readonly fromEpoch: number
  /** Acknowledged by this leader, or by those that handed over to it. */
  acks: Ack[]
  readonly sinceMs: number
  /** Only without a leader: the previous tenure, if it ended in a controlled shutdown. */
  readonly stopped?: Tenure | undefined
  handoverSinceMs: number | null
  /** If the tenure ended with a handover: the successor's log end offset. Later acknowledgments must be below it. */
  ended?: { readonly successorEnd: number; readonly hasTimedOut: boolean }
}

export class HandoverChecks {
  readonly #world: World
  readonly #cluster: ClusterView
  readonly #disks: KeptOnDisk
  readonly #tenures = new Map<PartitionTruth, Tenure[]>()

  constructor(world: World, cluster: ClusterView, disks: KeptOnDisk) {
    this.#world = world
    this.#cluster = cluster
    this.#disks = disks
  }

  /** Called inside the node's process. The node may not know yet that it has been replaced. */
  acknowledged(node: NodeId, leaderEpoch: number, truth: PartitionTruth, ack: Ack): void {
    const tenure = this.#tenures.get(truth)?.findLast(({ fromEpoch }) => fromEpoch <= leaderEpoch)
    if (tenure?.leader !== node) return
    if (tenure.ended === undefined) tenure.acks.push(ack)
    else this.#judge(truth, tenure, ack, ack.base < tenure.ended.successorEnd)
  }

  changed(
    image: MetadataImage,
    truth: PartitionTruth,
    now: PartitionRegistration,
    before?: PartitionRegistration,
  ): void {
    const tenures = this.#tenures.getOrInsert(truth, [])
    const last = tenures.at(-1)
    // An image can cover several elections, which may have included a failure.
    const epochs = now.leaderEpoch - (before?.leaderEpoch ?? -Infinity)
    if (last?.leader === now.leader && epochs <= 1) {
      last.handoverSinceMs = now.handover === undefined ? null : (last.handoverSinceMs ?? this.#world.nowMs)
      return
    }
    const acks = last !== undefined && epochs === 1 ? this.#handOver(image, truth, last, now) : []
    const { leader, leaderEpoch: fromEpoch } = now
    const stopped = leader === null && epochs === 1 && this.#isStopping(image, last, now) ? last : undefined
    tenures.push({ leader, fromEpoch, acks, sinceMs: this.#world.nowMs, stopped, handoverSinceMs: null })
  }

  #isStopping(image: MetadataImage, tenure: Tenure | undefined, now: PartitionRegistration): boolean {
    const id = tenure?.leader ?? null
    return id !== null && this.#isIntact(image, id, now) && image.brokers.get(id)!.inControlledShutdown
  }

  /** The tenure of a stopped leader that is still eligible, and that the other replicas had to wait for. */
  #awaited(image: MetadataImage, { stopped, sinceMs }: Tenure, now: PartitionRegistration): Tenure | null {
    if (stopped === undefined || this.#world.nowMs - sinceMs >= GRACE_MS_MIN) return null
    const broker = image.brokers.get(stopped.leader!)
    if (broker === undefined || !now.elr.includes(stopped.leader!)) return null
    return hasOnlineDirectory(broker, directoryOf(now, stopped.leader!)) ? stopped : null
  }

  /** Returns the acknowledged records that the successor is now responsible for. */
  #handOver(image: MetadataImage, truth: PartitionTruth, last: Tenure, now: PartitionRegistration): Ack[] {
    const awaited = this.#awaited(image, last, now)
    const tenure = awaited ?? last
    const { leader } = tenure
    if (leader === null || now.leader === null) return []
    if (awaited === null && !this.#isIntact(image, leader, now)) return []
    const log = this.#isIntact(image, now.leader, now) ? this.#logOf(now.leader, truth) : null
    if (log === null) return []
    const waitedMs = this.#world.nowMs - (tenure.handoverSinceMs ?? Infinity)
    const hasTimedOut = waitedMs >= TIMEOUT_MS_MIN[isDemoted(image, leader) ? 'demoted' : 'healthy']
    tenure.ended = { successorEnd: log.end, hasTimedOut }
    const isStored = ({ base, crc }: Ack): boolean => log.batches[log.indexOf(base)]?.crc === crc
    for (const ack of tenure.acks) this.#judge(truth, tenure, ack, isStored(ack))
    return tenure.acks.filter(isStored)
  }

  #judge(truth: PartitionTruth, { leader, ended }: Tenure, ack: Ack, isStored: boolean): void {
    const isKept = isStored || truth.byBase.get(ack.base)?.crc === ack.crc
    const details = { partition: `${truth.topic}-${truth.partition}`, leader, ...ack, ...ended }
    this.#world.judgeUnless(
      ended!.hasTimedOut ? 'handover timed out' : null,
      'P19 HandoverKeepsAcknowledged',
      isKept,
      details,
    )
  }

  /** Whether the controller knows of no failure of the replica, and no fault has destroyed its data. */
  #isIntact(image: MetadataImage, id: NodeId, now: PartitionRegistration): boolean {
    const broker = image.brokers.get(id)
    if (broker === undefined || broker.fenced || this.#disks.isCorrupt(id)) return false
    return !now.replicas.includes(id) || hasOnlineDirectory(broker, directoryOf(now, id))
  }

  /** Null if the replica has failed, which the controller may not know yet. */
  #logOf(id: NodeId, truth: PartitionTruth): ShadowLog | null {
    const node = this.#cluster.node(id)
    const replica = node?.logs?.replica(truth) ?? null
    const isServing = node?.replicas?.partition(truth)?.role === 'follower'
    return isServing && replica?.topicId === truth.topicId && replica.log.corruption === null ? replica.shadow : null
  }
}
