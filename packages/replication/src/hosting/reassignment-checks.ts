/** Verifies this broker's replica before a reassignment removes other replicas, and reports it to the controller. */
import { verificationIdOf, verifierOf } from '@kavka/controller'
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { Partition } from '../partition/partition.ts'

const POLL_MS = 100

/** The first call with an ID starts the verification. Returns true once the whole log has been found intact. */
export type VerifyReplica = (replica: TopicPartition & { readonly topicId: Uuid }, verificationId: number) => boolean

export interface ReassignmentChecksDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly verified: (partition: Partition) => void
}

export class ReassignmentChecks {
  /** Without it, no replica is ever reported as verified. */
  verify: VerifyReplica | null = null
  readonly #localId: NodeId
  readonly #dependencies: ReassignmentChecksDependencies
  /** The partitions that wait for this broker, each with the last event that was logged for it. */
  readonly #waiting = new Map<Partition, 'none' | 'started' | 'corrupt'>()
  /** Set while `#waiting` is not empty. */
  #timer: TimerHandle | null = null

  constructor(localId: NodeId, dependencies: ReassignmentChecksDependencies) {
    this.#localId = localId
    this.#dependencies = dependencies
  }

  /** Call it when the registration of the partition has changed. */
  review(partition: Partition): void {
    const { registration } = partition
    // Such a handover needs no verification. If it is abandoned, the registration changes again.
    const isCompleting = registration.handover?.completesReassignment === true
    if (isCompleting || verifierOf(registration) !== this.#localId) return this.forget(partition)
    this.#waiting.getOrInsert(partition, 'none')
    this.#timer ??= this.#dependencies.scheduler.after(0, () => this.#poll())
  }

  forget(partition: Partition): void {
    this.#waiting.delete(partition)
  }

  stop(): void {
    this.#timer?.cancel()
  }

  #poll(): void {
    for (const partition of this.#waiting.keys()) if (partition.role !== 'offline') this.#check(partition)
    this.#timer = this.#waiting.size === 0 ? null : this.#dependencies.scheduler.after(POLL_MS, () => this.#poll())
  }

  #check(partition: Partition): void {
    const { registration, topicPartition, topicId } = partition
    this.#explain(partition)
    if (this.verify?.({ ...topicPartition, topicId }, verificationIdOf(registration)) !== true) return
    if (partition.integrity.verifiedPartitionEpoch === registration.partitionEpoch) return
    partition.integrity.verifiedPartitionEpoch = registration.partitionEpoch
    this.#dependencies.verified(partition)
  }

  #explain(partition: Partition): void {
    const state = partition.log.corruption === null ? 'started' : 'corrupt'
    if (this.#waiting.get(partition) === state) return
    this.#waiting.set(partition, state)
    const { logger } = this.#dependencies
    const { removingReplicas } = partition.registration
    const fields = { partition: partition.name, removingReplicas }
    const removal = `the reassignment of partition ${partition.name} removes replicas ${removingReplicas.join(', ')}`
    if (state === 'started')
      logger.info({ event: 'reassignment-verifying', ...fields }, `Verifying the local replica before ${removal}`)
    else
      logger.warn(
        { event: 'reassignment-waiting', ...fields },
        `The local replica is corrupt and must be repaired before ${removal}. Start any brokers of the partition that are down`,
      )
  }
}
