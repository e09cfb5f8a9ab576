/** The identity, the metadata and the role of a replica, and the facts that follow from them without its log. */
import { NO_LINEAGE } from '@kavka/controller'
import type { PartitionRegistration } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LeaderEpoch, NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { CurrentLeader } from '../api.ts'
import type { LeaderState } from '../core/leader-state.ts'
import type { PartitionOptions } from './partition-dependencies.ts'
import type { PartitionRole } from './partition-role.ts'

export abstract class PartitionStatus {
  readonly topicPartition: TopicPartition
  readonly name: string
  readonly topicId: Uuid
  lineage = NO_LINEAGE
  /** False while the replica copies its backlog after a start or a reassignment. */
  hasBeenInIsr = false
  /** True once it has received the log end of a leader. The leader may then wait for it, even outside the ISR. */
  hasReachedLeaderEnd = false
  readonly #localId: NodeId
  #registration: PartitionRegistration
  #current: PartitionRole = { kind: 'follower', state: null }

  constructor({ topicPartition, topicId, localId }: PartitionOptions, registration: PartitionRegistration) {
    this.#localId = localId
    this.topicPartition = topicPartition
    this.name = topicPartitionName(topicPartition)
    this.topicId = topicId
    this.#registration = registration
  }

  get partition(): number {
    return this.topicPartition.partition
  }

  get current(): PartitionRole {
    return this.#current
  }

  get role(): 'leader' | 'follower' | 'offline' {
    return this.#current.kind
  }

  get registration(): PartitionRegistration {
    return this.#registration
  }

  get leaderState(): LeaderState | null {
    return this.#current.kind === 'leader' ? this.#current.state : null
  }

  get leaderId(): NodeId | null {
    return this.#registration.leader
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#registration.leaderEpoch
  }

  get currentLeader(): CurrentLeader {
    return { leaderId: this.leaderId, leaderEpoch: this.leaderEpoch }
  }

  get replicas(): readonly NodeId[] {
    return this.#registration.replicas
  }

  get isr(): readonly NodeId[] {
    return this.#registration.isr
  }

  get isInIsr(): boolean {
    return this.isr.includes(this.#localId)
  }

  get knowsCommitted(): boolean {
    return this.leaderState?.knowsCommitted === true
  }

  get isUnderReplicated(): boolean {
    const state = this.leaderState
    return state !== null && state.isr.length < this.#targetReplicas()
  }

  get isUnderMinIsr(): boolean {
    return this.leaderState?.isUnderMinIsr ?? false
  }

  get isAtMinIsr(): boolean {
    return this.leaderState?.isAtMinIsr ?? false
  }

  get isReassigning(): boolean {
    return this.#registration.addingReplicas.length > 0 || this.#registration.removingReplicas.length > 0
  }

  protected setRegistration(registration: PartitionRegistration): void {
    this.#registration = registration
    this.hasBeenInIsr ||= this.isInIsr
  }

  protected setRole(role: PartitionRole): void {
    this.#current = role
  }

  /** A replica that is being added by a reassignment does not count as missing. */
  #targetReplicas(): number {
    return this.replicas.length - this.#registration.addingReplicas.length
  }
}
