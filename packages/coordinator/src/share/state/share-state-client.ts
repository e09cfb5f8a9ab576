/** The client through which partition leaders and group coordinators reach the local or remote share coordinator. */
import { exponentialBackoffMs, sleep } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import { ErrorCode, SHARE_GROUP_STATE_TOPIC } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { BatchedRequests } from '../../runtime/batched-requests.ts'
import type { BrokerChannel } from '../../runtime/broker-channel.ts'
import type {
  SharePartitionKey,
  ShareStateRejection,
  ShareStateStore,
  ShareStateUpdate,
  StoredShareState,
} from './share-state-store.ts'
import type { ShareCoordinator } from './share-coordinator.ts'
import { coordinatorKeyOf, emptyRead, emptySummary } from './share-state-requests.ts'
import type {
  ReadState,
  StateError,
  StateSummary,
  StateToDelete,
  StateToInitialize,
  StateToRead,
  StateToWrite,
} from './share-state-requests.ts'
import { deleteStates, initializeStates, readStates, summarizeStates, writeStates } from './state-messages.ts'
import type { StateMessage } from './state-messages.ts'

const PARTITIONS_PER_REQUEST_MAX = 1_000
/** How long a request is retried while the coordinator moves or loads. */
const RETRY_TIMEOUT_MS = 10_000
const RETRY_MS_MIN = 20
const RETRY_MS_MAX = 500

export interface ShareStateClientDependencies {
  readonly nodeId: NodeId
  readonly brokers: BrokerChannel
  readonly coordinator: Pick<ShareCoordinator, 'partitionOf' | 'initialize' | 'read' | 'write' | 'delete' | 'summarize'>
  readonly scheduler: Scheduler
  image(): MetadataImage
  /** Creates `__share_group_state`, which the first share group needs. */
  createStateTopic(): Promise<void>
}

/** One request type, handled locally if this broker is the coordinator and otherwise sent in a batch. */
interface Route<Item, Answer extends StateError> {
  readonly batches: BatchedRequests<Item, Answer>
  here(item: Item): Promise<Answer>
  refused(errorCode: number): Answer
}

export class ShareStateClient implements ShareStateStore {
  readonly #deps: ShareStateClientDependencies
  readonly #initialize: Route<StateToInitialize, StateError>
  readonly #read: Route<StateToRead, ReadState>
  readonly #write: Route<StateToWrite, StateError>
  readonly #delete: Route<StateToDelete, StateError>
  readonly #summarize: Route<{ readonly key: SharePartitionKey }, StateSummary>
  /** The write in flight for each share partition. The next write waits for it. */
  readonly #writing = new Map<string, Promise<number>>()
  #isClosed = false

  constructor(deps: ShareStateClientDependencies) {
    this.#deps = deps
    const { coordinator } = deps
    this.#initialize = this.#route(initializeStates, (item) => coordinator.initialize(item), refusal)
    this.#read = this.#route(
      readStates,
      (item) => coordinator.read(item),
      (errorCode) => emptyRead(refusal(errorCode)),
    )
    this.#write = this.#route(writeStates, (item) => coordinator.write(item), refusal)
    this.#delete = this.#route(deleteStates, (item) => coordinator.delete(item), refusal)
    this.#summarize = this.#route(
      summarizeStates,
      ({ key }) => coordinator.summarize(key),
      (errorCode) => emptySummary(refusal(errorCode)),
    )
  }

  async read(key: SharePartitionKey, leaderEpoch: number): Promise<StoredShareState | ShareStateRejection> {
    const { errorCode, stateEpoch, startOffset, batches } = await this.#ask(this.#read, { key, leaderEpoch })
    return errorCode === ErrorCode.NONE ? { stateEpoch, startOffset, batches } : { errorCode }
  }

  write(key: SharePartitionKey, update: ShareStateUpdate): Promise<number> {
    const name = coordinatorKeyOf(key)
    const send = async (): Promise<number> => (await this.#ask(this.#write, { key, update })).errorCode
    const written = (this.#writing.get(name)?.then(send) ?? send()).finally(() => {
      if (this.#writing.get(name) === written) this.#writing.delete(name)
    })
    this.#writing.set(name, written)
    return written
  }

  initialize(state: StateToInitialize): Promise<StateError> {
    return this.#ask(this.#initialize, state)
  }

  delete(state: StateToDelete): Promise<StateError> {
    return this.#ask(this.#delete, state)
  }

  summarize(key: SharePartitionKey): Promise<StateSummary> {
    return this.#ask(this.#summarize, { key })
  }

  /** Pending requests stop retrying after their current attempt. */
  close(): void {
    this.#isClosed = true
  }

  #route<Item extends { readonly key: SharePartitionKey }, Answer extends StateError>(
    message: StateMessage<Item, Answer>,
    here: (item: Item) => Promise<Answer>,
    refused: (errorCode: number) => Answer,
  ): Route<Item, Answer> {
    const batches = new BatchedRequests<Item, Answer>({
      itemsMax: PARTITIONS_PER_REQUEST_MAX,
      keyOf: ({ key }) => coordinatorKeyOf(key),
      send: (nodeId, items) => message(this.#deps.brokers, nodeId, items),
    })
    return { batches, here, refused }
  }

  async #ask<Item extends { readonly key: SharePartitionKey }, Answer extends StateError>(
    way: Route<Item, Answer>,
    item: Item,
  ): Promise<Answer> {
    const { scheduler } = this.#deps
    const deadlineMs = scheduler.monotonicMs() + RETRY_TIMEOUT_MS
    for (let attempt = 0; ; attempt++) {
      const pauseMs = exponentialBackoffMs(attempt, RETRY_MS_MIN, RETRY_MS_MAX)
      const answer = await this.#askOnce(way, item)
      if (!MOVING.has(answer.errorCode) || this.#isClosed || scheduler.monotonicMs() + pauseMs > deadlineMs)
        return answer
      await sleep(scheduler, pauseMs)
    }
  }

  async #askOnce<Item extends { readonly key: SharePartitionKey }, Answer extends StateError>(
    way: Route<Item, Answer>,
    item: Item,
  ): Promise<Answer> {
    const { nodeId, coordinator } = this.#deps
    if (!this.#deps.image().topics.byName.has(SHARE_GROUP_STATE_TOPIC)) await this.#deps.createStateTopic()
    const leader =
      this.#deps.image().topics.byName.get(SHARE_GROUP_STATE_TOPIC)?.partitions[coordinator.partitionOf(item.key)]
        ?.leader ?? null
    if (leader === null) return way.refused(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    if (leader === nodeId) return way.here(item)
    return (await way.batches.ask(leader, item)) ?? way.refused(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  }
}

const MOVING: ReadonlySet<number> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
])

function refusal(errorCode: number): StateError {
  return { errorCode, errorMessage: null }
}
