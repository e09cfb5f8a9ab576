import type {
  Encodable,
  StreamsGroupDescribeResponse,
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
  StreamsGroupTopologyDescriptionUpdateRequest,
} from '@kavka/protocol'
import type { ErrorCodeResult } from './group-coordinator-api.ts'

/**
 * Epoch 0 joins, -1 leaves, and -2 leaves temporarily (static members). Null fields, and -1 for the timeout, are
 * unchanged.
 */
export type StreamsGroupHeartbeatInput = Omit<StreamsGroupHeartbeatRequest, 'unknownTags'>

export interface StreamsGroupHeartbeatResult extends ErrorCodeResult {
  readonly response: Encodable<StreamsGroupHeartbeatResponse>
  /** Missing internal topics, to be created on behalf of the member. */
  readonly missingInternalTopics: readonly InternalTopic[]
}

export interface InternalTopic {
  readonly name: string
  readonly partitions: number
  /** 0: the cluster's default. */
  readonly replicationFactor: number
  readonly topicConfigs: readonly { readonly key: string; readonly value: string }[]
}

export type DescribedStreamsGroup = Encodable<StreamsGroupDescribeResponse['groups'][number]> &
  ErrorCodeResult & { readonly groupId: string }

export type TopologyDescriptionInput = Omit<StreamsGroupTopologyDescriptionUpdateRequest, 'unknownTags'>

/** The processor graph of a Kafka Streams application (KIP-1331). */
export type TopologyDescription = TopologyDescriptionInput['topologyDescription']
