/** Sends ISR proposals to the controller in batched AlterPartition requests, one at a time. */
import { logEvent } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import { ApiKey, ErrorCode, errorName } from '@kavka/protocol'
import type {
  AlterPartitionRequest,
  AlterPartitionRequestPartitionData,
  AlterPartitionResponse,
  AlterPartitionResponsePartitionData,
  NodeId,
  Uuid,
} from '@kavka/protocol'
import { ControllerRequests } from './controller-requests.ts'
import type { RequestSource, ControllerRequestsDependencies, ControllerRequestsOptions } from './controller-requests.ts'
import { PartitionTable } from '../core/partition-table.ts'
import type { IsrProposal, ProposalAnswer } from '../core/leader-step.ts'
import type { Partition } from '../partition/partition.ts'
import type { ReplicationCounters } from '../replication-counters.ts'
import { isrChangeEvent } from '../core/isr-events.ts'

export interface IsrUpdatesDependencies extends ControllerRequestsDependencies {
  readonly logger: Logger
  readonly counters: ReplicationCounters
  readonly brokerEpoch: () => number
}

interface PendingProposal {
  readonly partition: Partition
  readonly proposal: IsrProposal
}

const ALTER_PARTITION_VERSION = 3
/** Every node applies the changes of one request within one event-loop tick. */
const PROPOSALS_PER_REQUEST_MAX = 250
/**
 * Delays a new proposal after a rejection, because the metadata that explains the rejection takes a moment to arrive.
 */
const REVIEW_AFTER_REFUSAL_MS = 100

export class IsrUpdates {
  readonly #localId: NodeId
  readonly #dependencies: IsrUpdatesDependencies
  readonly #asks: ControllerRequests<PendingProposal, AlterPartitionResponse>
  /** The latest proposal of each partition. It supersedes older ones. */
  readonly #waiting = new PartitionTable<PendingProposal>()
  #stopped = false

  constructor(options: ControllerRequestsOptions, dependencies: IsrUpdatesDependencies) {
    this.#localId = options.localId
    this.#dependencies = dependencies
    const asked: RequestSource<PendingProposal, AlterPartitionResponse> = {
      apiKey: ApiKey.AlterPartition,
      apiVersion: ALTER_PARTITION_VERSION,
      isWaiting: () => this.#waiting.size > 0,
      take: () => this.#take(),
      bodyFor: (asks) => this.#requestFor(asks),
      answered: (asks, response) => this.#answered(asks, response),
      unanswered: (asks) => this.#putBack(asks),
    }
    this.#asks = new ControllerRequests(options, asked, dependencies)
  }

  propose(partition: Partition, proposal: IsrProposal): void {
    const { logger, scheduler } = this.#dependencies
    const state = partition.leaderState
    if (state !== null) logEvent(logger, isrChangeEvent(partition.name, state, proposal, scheduler.monotonicMs()))
    this.#waiting.set(partition, { partition, proposal })
    this.#asks.request()
  }

  stop(): void {
    this.#stopped = true
    this.#asks.stop()
  }

  #take(): readonly PendingProposal[] {
    const asks: PendingProposal[] = []
    for (const ask of this.#waiting.values()) {
      if (asks.length === PROPOSALS_PER_REQUEST_MAX) break
      this.#waiting.delete(ask.partition)
      if (isOpen(ask)) asks.push(ask)
    }
    return asks
  }

  #requestFor(asks: readonly PendingProposal[]): AlterPartitionRequest {
    const topics = new Map<Uuid, AlterPartitionRequestPartitionData[]>()
    for (const { partition, proposal } of asks) {
      const entry = {
        partitionIndex: partition.partition,
        leaderEpoch: proposal.leaderEpoch,
        newIsr: [],
        newIsrWithEpochs: proposal.isr.map(({ brokerId, brokerEpoch }) => ({ brokerId, brokerEpoch })),
        leaderRecoveryState: 0,
        partitionEpoch: proposal.partitionEpoch,
      }
      topics.getOrInsert(partition.topicId, []).push(entry)
    }
    return {
      brokerId: this.#localId,
      brokerEpoch: this.#dependencies.brokerEpoch(),
      topics: Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions })),
    }
  }

  #answered(asks: readonly PendingProposal[], response: AlterPartitionResponse): 'done' | 'again' {
    if (response.errorCode !== ErrorCode.NONE) {
      const error = errorName(response.errorCode)
      this.#dependencies.logger.warn(
        { event: 'isr-change-rejected', error, errorCode: response.errorCode },
        `The controller rejected the ISR changes of ${asks.length} partitions with ${error}; retrying`,
      )
      this.#putBack(asks)
      return 'again'
    }
    const answers = new PartitionTable<AlterPartitionResponsePartitionData>()
    for (const { topicId, partitions } of response.topics) {
      for (const answer of partitions) answers.set({ topicId, partition: answer.partitionIndex }, answer)
    }
    const retries = asks.filter((ask) => this.#settled(ask, answers.get(ask.partition)) === 'retry')
    this.#wait(retries)
    return retries.length === 0 ? 'done' : 'again'
  }

  /**
   * The outcome is unknown. If the change was applied, the retry gets INVALID_UPDATE_VERSION and the metadata resolves
   * the state.
   */
  #putBack(asks: readonly PendingProposal[]): void {
    for (const ask of asks) if (isOpen(ask)) this.#dependencies.counters.failedIsrUpdates++
    this.#wait(asks)
  }

  #wait(asks: readonly PendingProposal[]): void {
    for (const ask of asks) {
      if (isOpen(ask) && this.#waiting.get(ask.partition) === undefined) this.#waiting.set(ask.partition, ask)
    }
  }

  #settled(ask: PendingProposal, answer: AlterPartitionResponsePartitionData | undefined): 'done' | 'retry' {
    const { partition, proposal } = ask
    if (answer === undefined) return 'retry'
    const { counters, logger, scheduler } = this.#dependencies
    const result = partition.proposalAnswered(proposal, asAnswer(answer))
    if (answer.errorCode !== ErrorCode.NONE) {
      counters.failedIsrUpdates++
      const error = errorName(answer.errorCode)
      logger.info(
        { event: 'isr-change-rejected', partition: partition.name, error, errorCode: answer.errorCode },
        `The controller rejected the ISR change of partition ${partition.name} with ${error}`,
      )
    }
    switch (result) {
      case 'committed':
        if (proposal.kind === 'expand') counters.isrExpands++
        else counters.isrShrinks++
        logger.info(
          { event: 'isr-updated', partition: partition.name, isr: answer.isr },
          `ISR updated to ${answer.isr.join()} for partition ${partition.name}`,
        )
        return 'done'
      case 'reverted':
        scheduler.after(REVIEW_AFTER_REFUSAL_MS, () => {
          if (!this.#stopped) partition.reviewIsr()
        })
        return 'done'
      case 'settled':
        return 'done'
      case 'retry':
        return 'retry'
    }
  }
}

function isOpen({ partition, proposal }: PendingProposal): boolean {
  return partition.isOpenProposal(proposal)
}

function asAnswer(answer: AlterPartitionResponsePartitionData): ProposalAnswer {
  if (answer.errorCode !== ErrorCode.NONE) return { kind: 'refused', errorCode: answer.errorCode }
  return {
    kind: 'accepted',
    leaderEpoch: answer.leaderEpoch,
    partitionEpoch: answer.partitionEpoch,
    isr: answer.isr as NodeId[],
  }
}
