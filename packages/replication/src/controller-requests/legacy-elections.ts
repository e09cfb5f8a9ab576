/**
 * Requests an unclean election (ElectLeaders) from a controller of an older release, if this replica was the last
 * leader of a partition and then lost its disk (see `partition/legacy-new-disk.ts`). If no leader is elected, the
 * request is retried when the metadata of the partition or the brokers changes.
 */
import type { Logger } from '@kavka/kernel'
import { ApiKey } from '@kavka/protocol'
import type { ElectLeadersRequest, ElectLeadersResponse } from '@kavka/protocol'
import { PartitionTable } from '../core/partition-table.ts'
import type { Partition } from '../partition/partition.ts'
import { ControllerRequests } from './controller-requests.ts'
import type { ControllerRequestsDependencies, ControllerRequestsOptions } from './controller-requests.ts'

const UNCLEAN = 1
const OTHERS_MAY_HAVE_RECORDS =
  'The partition has no leader and this replica is empty on a new disk; waiting for replicas that may have records'
const ONLY_REPLICA_IS_MISSING =
  'The log directory with the only replica of this partition is missing, so the partition stays offline. Restore the directory or, if its records are lost, ' +
  'set unclean.leader.election.enable=true for the topic'

export class LegacyElections {
  readonly #options: ControllerRequestsOptions
  readonly #logger: Logger
  readonly #asks: ControllerRequests<Partition, ElectLeadersResponse>
  readonly #waiting = new PartitionTable<Partition>()
  /** Partitions for which the warning about waiting has been logged. */
  readonly #reported = new WeakSet<Partition>()

  constructor(
    options: ControllerRequestsOptions,
    dependencies: ControllerRequestsDependencies & { readonly logger: Logger },
  ) {
    this.#options = options
    this.#logger = dependencies.logger
    this.#asks = new ControllerRequests(
      options,
      {
        apiKey: ApiKey.ElectLeaders,
        apiVersion: 2,
        isWaiting: () => this.#waiting.size > 0,
        take: () => this.#take(),
        bodyFor: (partitions) => this.#requestFor(partitions),
        answered: () => 'done',
        // Do not retry. The election may have succeeded, and the new leader may have failed afterwards. The next review
        // uses the metadata to decide whether an election is needed.
        unanswered: () => {},
      },
      dependencies,
    )
  }

  /** Re-evaluates whether the partition needs an election. */
  review(partition: Partition): void {
    const action = partition.integrity.newDirectoryAction
    if (action === 'have-another-elected') {
      this.#waiting.set(partition, partition)
      this.#asks.request()
    } else this.#waiting.delete(partition)
    if (action !== 'wait' || this.#reported.has(partition)) return
    this.#reported.add(partition)
    this.#logger.warn(
      { partition: partition.name },
      partition.replicas.length === 1 ? ONLY_REPLICA_IS_MISSING : OTHERS_MAY_HAVE_RECORDS,
    )
  }

  forget(partition: Partition): void {
    this.#waiting.delete(partition)
  }

  stop(): void {
    this.#asks.stop()
  }

  #take(): Partition[] {
    const partitions = [...this.#waiting.values()].filter(
      (partition) => partition.integrity.newDirectoryAction === 'have-another-elected',
    )
    for (const partition of [...this.#waiting.values()]) this.#waiting.delete(partition)
    for (const { name } of partitions)
      this.#logger.warn(
        { partition: name },
        'This replica was the last leader and has lost its disk; requesting an unclean election of another replica',
      )
    return partitions
  }

  #requestFor(partitions: readonly Partition[]): ElectLeadersRequest {
    const byTopic = new Map<string, number[]>()
    for (const {
      topicPartition: { topic, partition },
    } of partitions) {
      byTopic.getOrInsert(topic, []).push(partition)
    }
    const topicPartitions = Array.from(byTopic, ([topic, numbers]) => ({ topic, partitions: numbers }))
    return { electionType: UNCLEAN, topicPartitions, timeoutMs: this.#options.requestTimeoutMs }
  }
}
