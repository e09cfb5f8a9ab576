/** Applies `decidePartition` to all partitions affected by a broker change. */
import type { NodeId, Uuid } from '@kavka/protocol'
import { minInsyncReplicas } from '../effective-configs.ts'
import type { DecisionContext } from '../decision.ts'
import { ELIGIBLE_LEADER_REPLICAS } from '../features/supported-features.ts'
import { directoryOf, hasOnlineDirectory } from '../directories.ts'
import type { MetadataImage, PartitionRegistration, TopicImage } from '../image.ts'
import type { LocatedPartition } from '../partition-index.ts'
import { degradationOf, isAvoided } from '../degradation-part.ts'
import type { PartitionChangeRecord } from '../records.ts'
import { minIsrCap } from '../started-moves.ts'
import { controllersCompleteHandovers, preparesHandovers } from '../features/handover.ts'
import type { ElectionKind, PartitionDecision } from './election.ts'
import { decidePartition } from './election.ts'

/** A change of one broker's state that is not yet in the image. */
export interface BrokerTransition {
  readonly brokerId: NodeId
  /**
   * `shuts-down`: the broker still serves, and hands its leaderships over.
   * `stopped-uncleanly`: the broker may have lost acknowledged records and is removed from the ELR.
   */
  readonly transition: 'shuts-down' | 'leaves' | 'times-out' | 'stopped-uncleanly' | 'returns'
}

export function elrEnabled(image: MetadataImage): boolean {
  return (image.features.get(ELIGIBLE_LEADER_REPLICAS) ?? 0) >= 1
}

/** Whether the broker is unfenced and not shutting down, and so may lead and be in the ISR. */
export function isActive(image: MetadataImage, brokerId: NodeId): boolean {
  const broker = image.brokers.get(brokerId)
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
}

/** Whether the replica may lead and be in the ISR: its broker is active and its log directory is online. */
export function canServe(image: MetadataImage, partition: PartitionRegistration, brokerId: NodeId): boolean {
  return isActive(image, brokerId) && hasOnlineDirectory(image.brokers.get(brokerId)!, directoryOf(partition, brokerId))
}

/** A replica that has no directory yet is on a full disk if its broker has no other. */
export function isOnFullDisk({ image, fullLogDirs }: DecisionContext, brokerId: NodeId, directory: Uuid): boolean {
  const full = fullLogDirs?.(brokerId) ?? []
  if (full.length === 0) return false
  return full.includes(directory) || image.brokers.get(brokerId)?.logDirs.every((id) => full.includes(id)) === true
}

/** Returns the default input for `decidePartition`. */
export function partitionDecision(context: DecisionContext, located: LocatedPartition): PartitionDecision {
  return new PartitionDecisions(context).of(located)
}

/** Like `partitionDecision` for many partitions, with per-topic settings looked up only once. */
export class PartitionDecisions {
  readonly #context: DecisionContext
  readonly #isActive: (replica: NodeId) => boolean
  readonly #isConfirmed: (replica: NodeId) => boolean
  readonly #isOnline: (replica: NodeId, directory: Uuid) => boolean
  readonly #isAvoided: (replica: NodeId) => boolean
  readonly #isFull: (replica: NodeId, directory: Uuid) => boolean
  readonly #isHeld: (replica: NodeId, isr: readonly NodeId[]) => boolean
  readonly #elrEnabled: boolean
  readonly #completesHandovers: boolean
  #policy: Pick<PartitionDecision, 'topicId' | 'elr'> | null = null

  constructor(context: DecisionContext) {
    this.#context = context
    const { image } = context
    this.#isActive = (replica) => isActive(image, replica)
    this.#isConfirmed = (replica) => isActive(image, replica) && context.isUnconfirmed?.(replica) !== true
    this.#completesHandovers = controllersCompleteHandovers(image)
    this.#isOnline = (replica, directory) => {
      const broker = image.brokers.get(replica)
      return broker !== undefined && hasOnlineDirectory(broker, directory)
    }
    this.#isAvoided = (replica) => isAvoided(image, replica)
    this.#isFull = (replica, directory) => isOnFullDisk(context, replica, directory)
    this.#isHeld = (replica, isr) => context.reachability?.isHeld(image, replica, isr) === true
    this.#elrEnabled = elrEnabled(context.image)
  }

  of({ topic, registration }: LocatedPartition): PartitionDecision {
    if (this.#policy?.topicId !== topic.id) this.#policy = this.#policyOf(topic)
    const { topicId, elr } = this.#policy
    const { leader } = registration
    const cap = minIsrCap(this.#context.image, topicId, registration)
    return {
      topicId,
      partition: registration,
      election: 'online',
      isActive: registration.leader === null ? this.#isConfirmed : this.#isActive,
      isOnline: this.#isOnline,
      isAvoided: this.#isAvoided,
      isFull: this.#isFull,
      isHeld: this.#isHeld,
      yieldsTo: this.#context.yieldsTo,
      canHandOver: this.#completesHandovers && leader !== null && preparesHandovers(this.#context.image, leader),
      stalled:
        registration.leader === null ? undefined : degradationOf(this.#context.image, registration.leader)?.peers,
      elr: elr !== null && cap < elr.minIsr ? { ...elr, minIsr: cap } : elr,
    }
  }

  #policyOf(topic: TopicImage): Pick<PartitionDecision, 'topicId' | 'elr'> {
    const { image, settings } = this.#context
    return {
      topicId: topic.id,
      elr: this.#elrEnabled ? { minIsr: minInsyncReplicas(image, settings, topic.name) } : null,
    }
  }
}

/** Returns the partition changes that follow from the broker's transition. */
export function changesForBroker(
  context: DecisionContext,
  partitions: Iterable<LocatedPartition>,
  transition: BrokerTransition,
  changesMax = Infinity,
): PartitionChangeRecord[] {
  const records: PartitionChangeRecord[] = []
  const decisions = new PartitionDecisions(context)
  for (const located of partitions) {
    const change = decidePartition(afterTransition(context, decisions.of(located), transition))
    if (change !== null) records.push(change)
    if (records.length === changesMax) break
  }
  return records
}

/** Runs the given kind of election on each partition, with no other change. */
export function electionRecords(
  context: DecisionContext,
  partitions: Iterable<LocatedPartition>,
  election: ElectionKind,
): PartitionChangeRecord[] {
  const decisions = new PartitionDecisions(context)
  return [...partitions].flatMap((located) => decidePartition({ ...decisions.of(located), election }) ?? [])
}

export function afterTransition(
  context: DecisionContext,
  decision: PartitionDecision,
  { brokerId, transition }: BrokerTransition,
): PartitionDecision {
  if (transition === 'returns') return { ...decision, isActive: (id) => id === brokerId || decision.isActive(id) }
  const isr = decision.partition.isr.filter((id) => id !== brokerId)
  const hasLeaderFailed = brokerId === decision.partition.leader && transition !== 'shuts-down'
  const left = {
    ...decision,
    isActive: (id: NodeId) => id !== brokerId && decision.isActive(id),
    isr,
    ...(hasLeaderFailed && { canHandOver: false }),
  }
  // After a power failure, the remaining ISR member may be down without being fenced yet. If it led alone, it would be
  // the only replica known to be complete. The partition therefore has no leader until that broker sends a heartbeat.
  const { partition, elr } = decision
  const isUnconfirmed = (id: NodeId): boolean => context.isUnconfirmed?.(id) === true
  const isInDoubt = isr.length === 1 && isUnconfirmed(isr[0]!) && partition.isr.includes(brokerId)
  const leaderless = (): PartitionDecision => ({ ...left, isActive: () => false, isr: elr === null ? isr : [] })
  if (transition === 'stopped-uncleanly') return { ...(isInDoubt ? leaderless() : left), restarted: brokerId }
  // A higher min ISR keeps the broker in the ELR anyway. With two replicas, a broker that dies together with the active
  // controller looks like a power failure at first, and that failover must not wait.
  const mayBePowerFailure = transition === 'times-out' || partition.replicas.length > 2
  return isInDoubt && elr?.minIsr === 1 && mayBePowerFailure && isUnconfirmed(brokerId) ? leaderless() : left
}
