/**
 * DescribeQuorum (55) v0–2. Returns the leader's view of the voters and observers of the metadata log. v1+ adds last
 * fetch and caught-up timestamps. v2+ adds directory IDs and controller endpoints.
 */
import { ErrorCode, errorMessage, ZERO_UUID } from '@kavka/protocol'
import type {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
  DescribeQuorumResponseNode,
  DescribeQuorumResponsePartitionData,
  DescribeQuorumResponseReplicaState,
  Encodable,
  NodeId,
  Uuid,
} from '@kavka/protocol'
import type { MetadataImage } from '../metadata/image.ts'
import type { QuorumState, ReplicaState } from '../quorum/driver-contract.ts'
import type { VoterEndpoint } from '../raft/voters-record.ts'

const METADATA_TOPIC = '__cluster_metadata'

const NODES_SINCE_VERSION = 2

export function describeQuorum(
  request: DescribeQuorumRequest,
  apiVersion: number,
  quorum: QuorumState,
  image: MetadataImage,
): Encodable<DescribeQuorumResponse> {
  if (!isForMetadata(request)) {
    const topics = request.topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(unknown),
    }))
    return { errorCode: ErrorCode.NONE, topics }
  }
  return {
    errorCode: ErrorCode.NONE,
    topics: [{ topicName: METADATA_TOPIC, partitions: [describeMetadata(quorum, apiVersion)] }],
    // This field is not ignorable, so older versions cannot encode it.
    ...(apiVersion < NODES_SINCE_VERSION ? {} : { nodes: controllersOf(quorum, image) }),
  }

  function unknown({
    partitionIndex,
  }: {
    readonly partitionIndex: number
  }): Encodable<DescribeQuorumResponsePartitionData> {
    const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    return {
      partitionIndex,
      errorCode,
      ...(apiVersion < NODES_SINCE_VERSION ? {} : { errorMessage: errorMessage(errorCode) }),
    }
  }
}

/** As in Kafka, the request must name only the metadata partition. */
function isForMetadata({ topics }: DescribeQuorumRequest): boolean {
  const [topic] = topics
  return (
    topics.length === 1 &&
    topic!.topicName === METADATA_TOPIC &&
    topic!.partitions.length === 1 &&
    topic!.partitions[0]!.partitionIndex === 0
  )
}

/** Lists the voters, and the registered controllers that could be added. */
function controllersOf(quorum: QuorumState, { controllers }: MetadataImage): Encodable<DescribeQuorumResponseNode>[] {
  const listenersOf = (id: NodeId): readonly VoterEndpoint[] =>
    controllers.get(id)?.endpoints.map(({ listener: name, host, port }) => ({ name, host, port })) ?? []
  const observerIds = quorum.observers.map(({ nodeId }) => nodeId)
  return [...new Set([...quorum.voterIds, ...observerIds])].flatMap((nodeId) => {
    const recorded = quorum.votersRecord?.voters.find(({ id }) => id === nodeId)?.endpoints ?? []
    // An observer with a voter's ID has replaced that voter's disk, and possibly its host.
    const listeners = recorded.length > 0 && !observerIds.includes(nodeId) ? recorded : listenersOf(nodeId)
    return listeners.length === 0 ? [] : [{ nodeId, listeners }]
  })
}

function describeMetadata(quorum: QuorumState, apiVersion: number): Encodable<DescribeQuorumResponsePartitionData> {
  // Older versions cannot encode a directory ID.
  const shown = (directoryId: Uuid | null = null): Uuid | null =>
    apiVersion < NODES_SINCE_VERSION ? null : directoryId
  return {
    partitionIndex: 0,
    errorCode: ErrorCode.NONE,
    leaderId: quorum.leaderId ?? -1,
    leaderEpoch: quorum.epoch,
    highWatermark: quorum.highWatermark,
    currentVoters: quorum.voters.map((voter) =>
      replicaState(voter, shown(quorum.votersRecord?.voters.find(({ id }) => id === voter.nodeId)?.directoryId)),
    ),
    observers: quorum.observers.map((observer) => replicaState(observer, shown(observer.directoryId))),
  }
}

/** As in Kafka, a static voter has no directory ID. */
function replicaState(
  { nodeId, logEndOffset, lastFetchMs, lastCaughtUpMs }: ReplicaState,
  directoryId: Uuid | null,
): Encodable<DescribeQuorumResponseReplicaState> {
  return {
    replicaId: nodeId,
    replicaDirectoryId: directoryId ?? ZERO_UUID,
    logEndOffset,
    lastFetchTimestamp: lastFetchMs,
    lastCaughtUpTimestamp: lastCaughtUpMs,
  }
}
