/** Requests to a remote share coordinator. Each covers any number of partitions of one group. */
import type { NodeId, Uuid } from '@kavka/protocol'
import type { BrokerChannel } from '../../runtime/broker-channel.ts'
import type { SharePartitionKey, StoredDeliveryState } from './share-state-store.ts'
import { coordinatorKeyOf } from './share-state-requests.ts'
import type {
  ReadState,
  StateError,
  StateSummary,
  StateToDelete,
  StateToInitialize,
  StateToRead,
  StateToWrite,
} from './share-state-requests.ts'

/** Resolves with one result per item, in order, or null if there was no response. */
export type StateMessage<Item, Answer> = (
  brokers: BrokerChannel,
  nodeId: NodeId,
  items: readonly Item[],
) => Promise<readonly Answer[] | null>

interface Keyed {
  readonly key: SharePartitionKey
}

interface Results<Result> {
  readonly results: readonly { readonly topicId: Uuid; readonly partitions: readonly Result[] }[]
}

export const initializeStates: StateMessage<StateToInitialize, StateError> = (brokers, nodeId, items) =>
  perGroup(
    items,
    ({ key: { partition }, stateEpoch, startOffset }) => ({ partition, stateEpoch, startOffset }),
    (groupId, topics) => brokers.request(nodeId, 'InitializeShareGroupState', { groupId, topics }),
    errorOf,
  )

export const readStates: StateMessage<StateToRead, ReadState> = (brokers, nodeId, items) =>
  perGroup(
    items,
    ({ key: { partition }, leaderEpoch }) => ({ partition, leaderEpoch }),
    (groupId, topics) => brokers.request(nodeId, 'ReadShareGroupState', { groupId, topics }),
    ({ stateEpoch, startOffset, stateBatches, ...result }) => ({
      ...errorOf(result),
      stateEpoch,
      startOffset,
      batches: stateBatches.map(({ firstOffset, lastOffset, deliveryState, deliveryCount }) => {
        return { firstOffset, lastOffset, deliveryState: deliveryState as StoredDeliveryState, deliveryCount }
      }),
    }),
  )

export const writeStates: StateMessage<StateToWrite, StateError> = (brokers, nodeId, items) =>
  perGroup(
    items,
    ({ key: { partition }, update: { batches, ...update } }) => ({ partition, ...update, stateBatches: [...batches] }),
    (groupId, topics) => brokers.request(nodeId, 'WriteShareGroupState', { groupId, topics }),
    errorOf,
  )

export const deleteStates: StateMessage<StateToDelete, StateError> = (brokers, nodeId, items) =>
  perGroup(
    items,
    ({ key: { partition }, stateEpoch }) => ({ partition, stateEpoch }),
    (groupId, topics) => brokers.request(nodeId, 'DeleteShareGroupState', { groupId, topics }),
    errorOf,
  )

export const summarizeStates: StateMessage<Keyed, StateSummary> = (brokers, nodeId, items) =>
  perGroup(
    items,
    ({ key: { partition } }) => ({ partition, leaderEpoch: -1 }),
    (groupId, topics) => brokers.request(nodeId, 'ReadShareGroupStateSummary', { groupId, topics }),
    ({ stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, ...result }) => {
      return { ...errorOf(result), stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount }
    },
  )

function errorOf({ errorCode, errorMessage }: StateError): StateError {
  return { errorCode, errorMessage }
}

async function perGroup<
  Item extends Keyed,
  Partition,
  Result extends StateError & { readonly partition: number },
  Answer,
>(
  items: readonly Item[],
  partitionOf: (item: Item) => Partition,
  send: (groupId: string, topics: { topicId: Uuid; partitions: Partition[] }[]) => Promise<Results<Result> | null>,
  answerOf: (result: Result) => Answer,
): Promise<readonly Answer[] | null> {
  const found = new Map<string, Answer>()
  await Promise.all(
    Array.from(
      Map.groupBy(items, ({ key }) => key.groupId),
      async ([groupId, ofGroup]) => {
        const topics = Array.from(
          Map.groupBy(ofGroup, ({ key }) => key.topicId),
          ([topicId, ofTopic]) => ({ topicId, partitions: ofTopic.map(partitionOf) }),
        )
        const response = await send(groupId, topics)
        for (const { topicId, partitions } of response?.results ?? []) {
          for (const result of partitions)
            found.set(coordinatorKeyOf({ groupId, topicId, partition: result.partition }), answerOf(result))
        }
      },
    ),
  )
  const answers = items.map(({ key }) => found.get(coordinatorKeyOf(key)))
  return answers.every((answer) => answer !== undefined) ? answers : null
}
