/**
 * Reports to the controller which log directory holds a replica, or that its log is corrupt (AssignReplicasToDirs,
 * KIP-858). A rejected assignment is resent when the metadata of the partition or the brokers changes, so a corrupt
 * leader is replaced as soon as another replica can lead. The request also reports a verified replica
 * (`../hosting/reassignment-checks.ts`).
 */
import type { Logger } from '@kavka/kernel'
import { LOST_DIRECTORY } from '@kavka/controller'
import { ApiKey, ErrorCode, errorName } from '@kavka/protocol'
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsRequestPartitionData,
  AssignReplicasToDirsResponse,
  NodeId,
  Uuid,
} from '@kavka/protocol'
import { ControllerRequests } from './controller-requests.ts'
import type { RequestSource, ControllerRequestsDependencies, ControllerRequestsOptions } from './controller-requests.ts'
import { PartitionTable } from '../core/partition-table.ts'
import type { Partition } from '../partition/partition.ts'

export interface DirectoryAssignmentsDependencies extends ControllerRequestsDependencies {
  readonly logger: Logger
  readonly brokerEpoch: () => number
}

/** The same limit as in Kafka. The remaining assignments are sent in the next request. */
const ASSIGNMENTS_PER_REQUEST_MAX = 2_250

interface Claim {
  readonly partition: Partition
  readonly directory: Uuid
}

export class DirectoryAssignments {
  readonly #localId: NodeId
  readonly #dependencies: DirectoryAssignmentsDependencies
  readonly #asks: ControllerRequests<Claim, AssignReplicasToDirsResponse>
  readonly #waiting = new PartitionTable<Partition>()
  /** Partitions that were removed from this broker. An in-flight request must not requeue them. */
  readonly #forgotten = new WeakSet<Partition>()

  constructor(options: ControllerRequestsOptions, dependencies: DirectoryAssignmentsDependencies) {
    this.#localId = options.localId
    this.#dependencies = dependencies
    const asked: RequestSource<Claim, AssignReplicasToDirsResponse> = {
      apiKey: ApiKey.AssignReplicasToDirs,
      apiVersion: 0,
      isWaiting: () => this.#waiting.size > 0,
      take: () => this.#takeClaims(),
      bodyFor: (claims) => this.#requestFor(claims),
      answered: (claims, response) => this.#answered(claims, response),
      unanswered: (claims) => this.#putBack(claims),
    }
    this.#asks = new ControllerRequests(options, asked, dependencies)
  }

  /** Re-evaluates whether the partition's directory assignment must be reported. */
  review(partition: Partition): void {
    if (partition.integrity.directoryClaim === null) {
      this.#waiting.delete(partition)
      return
    }
    this.#waiting.set(partition, partition)
    this.#asks.request()
  }

  forget(partition: Partition): void {
    this.#forgotten.add(partition)
    this.#waiting.delete(partition)
  }

  stop(): void {
    this.#asks.stop()
  }

  #takeClaims(): Claim[] {
    const claims: Claim[] = []
    for (const partition of [...this.#waiting.values()]) {
      if (claims.length === ASSIGNMENTS_PER_REQUEST_MAX) break
      this.#waiting.delete(partition)
      const directory = partition.integrity.directoryClaim
      if (directory !== null) claims.push({ partition, directory })
    }
    return claims
  }

  #requestFor(claims: readonly Claim[]): AssignReplicasToDirsRequest {
    const directories = new Map<Uuid, Map<Uuid, AssignReplicasToDirsRequestPartitionData[]>>()
    for (const { partition, directory } of claims) {
      const topics = directories.getOrInsertComputed(directory, () => new Map())
      const entry = {
        partitionIndex: partition.partition,
        verifiedPartitionEpoch: partition.integrity.verifiedPartitionEpoch,
      }
      topics.getOrInsert(partition.topicId, []).push(entry)
    }
    return {
      brokerId: this.#localId,
      brokerEpoch: this.#dependencies.brokerEpoch(),
      directories: Array.from(directories, ([id, topics]) => ({
        id,
        topics: Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions })),
      })),
      replicaLogs: [],
    }
  }

  #answered(claims: readonly Claim[], response: AssignReplicasToDirsResponse): 'done' | 'again' {
    if (response.errorCode !== ErrorCode.NONE) {
      const { errorCode } = response
      this.#dependencies.logger.warn(
        { event: 'directory-assignment-rejected', error: errorName(errorCode), errorCode },
        `The controller rejected the assignment of replicas to log directories with ${errorName(errorCode)}; retrying`,
      )
      this.#putBack(claims)
      return 'again'
    }
    const codes = new PartitionTable<number>()
    for (const { topics } of response.directories) {
      for (const { topicId, partitions } of topics) {
        for (const { partitionIndex, errorCode } of partitions)
          codes.set({ topicId, partition: partitionIndex }, errorCode)
      }
    }
    for (const claim of claims) this.#settle(claim, codes.get(claim.partition) ?? ErrorCode.UNKNOWN_SERVER_ERROR)
    return 'done'
  }

  /**
   * An accepted assignment is reviewed when it appears in the metadata. A rejected one waits for the next metadata
   * change.
   */
  #settle({ partition, directory }: Claim, errorCode: number): void {
    const { logger } = this.#dependencies
    const facts = { partition: partition.name, directory, errorCode }
    if (errorCode === ErrorCode.NONE) {
      if (directory === LOST_DIRECTORY)
        logger.warn(facts, 'Took a replica with a corrupt log offline until it is re-replicated from the leader')
    } else if (errorCode === ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE) {
      logger.warn(
        facts,
        'The log of this replica is corrupt, but it stays online because no other replica is eligible to lead',
      )
    } else logger.warn(facts, 'The controller rejected the assignment of a replica to a log directory')
  }

  /** Requeues assignments whose outcome is unknown. Resending them is safe. */
  #putBack(claims: readonly Claim[]): void {
    for (const { partition } of claims) {
      if (partition.integrity.directoryClaim !== null && !this.#forgotten.has(partition))
        this.#waiting.set(partition, partition)
    }
  }
}
