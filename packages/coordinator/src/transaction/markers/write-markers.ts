/**
 * Writes transaction markers to the partitions that this broker leads, for WriteTxnMarkers and for the local
 * coordinator.
 */
import { startInSlices } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import type { Scheduler } from '@kavka/kernel'
import { buildEndTransactionMarker, ErrorCode, GROUP_METADATA_TOPIC, ZERO_UUID } from '@kavka/protocol'
import type { Encodable, WriteTxnMarkersRequest, WriteTxnMarkersResponse } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { GroupCoordinator } from '../../group/group-coordinator.ts'
import type { TransactionAdmission } from '../admission/transaction-admission.ts'

type Marker = WriteTxnMarkersRequest['markers'][number]
type PartitionResult = WriteTxnMarkersResponse['markers'][number]['topics'][number]['partitions'][number]

/** One append cannot pause, and each marker can roll a segment. */
const PARTITIONS_PER_APPEND_MAX = 25

export interface MarkerWriterServices {
  readonly replicas: ReplicaManager
  readonly groups: GroupCoordinator
  readonly scheduler: Scheduler
  readonly config: { readonly requestTimeoutMs: number }
  readonly transactionAdmission: TransactionAdmission
  image(): MetadataImage
}

export async function writeMarkers(
  markers: readonly Marker[],
  services: MarkerWriterServices,
): Promise<Encodable<WriteTxnMarkersResponse>> {
  const writes = markers.flatMap((marker) =>
    marker.topics.flatMap((topic) => partsOf(topic.partitionIndexes).map((indexes) => ({ marker, topic, indexes }))),
  )
  const results = await startInSlices(services.scheduler, writes, ({ marker, topic, indexes }) =>
    topic.name === GROUP_METADATA_TOPIC
      ? Promise.all(indexes.map((partition) => writeToGroups(marker, partition, services)))
      : writeToTopic(marker, { ...topic, partitionIndexes: indexes }, services),
  )
  const inOrder = results.flat()
  let next = 0
  return {
    markers: markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map(() => inOrder[next++]!),
      })),
    })),
  }
}

function partsOf(indexes: readonly number[]): (readonly number[])[] {
  return Array.from({ length: Math.ceil(indexes.length / PARTITIONS_PER_APPEND_MAX) }, (_, part) =>
    indexes.slice(part * PARTITIONS_PER_APPEND_MAX, (part + 1) * PARTITIONS_PER_APPEND_MAX),
  )
}

/** The group coordinator writes this marker itself, because it must apply or drop the pending offsets. */
async function writeToGroups(
  marker: Marker,
  partitionIndex: number,
  { groups, transactionAdmission }: MarkerWriterServices,
): Promise<PartitionResult> {
  const { producerId, producerEpoch, coordinatorEpoch, transactionVersion } = marker
  const settled = transactionAdmission.markerTaken(
    { topic: GROUP_METADATA_TOPIC, partition: partitionIndex },
    producerId,
  )
  const result = marker.transactionResult ? 'commit' : 'abort'
  const { errorCode } = await groups.completeTransaction({
    partition: partitionIndex,
    producerId,
    producerEpoch,
    coordinatorEpoch,
    result,
    transactionVersion,
  })
  settled()
  return { partitionIndex, errorCode }
}

async function writeToTopic(
  marker: Marker,
  { name: topic, topicId, partitionIndexes: indexes }: Marker['topics'][number],
  services: MarkerWriterServices,
): Promise<readonly PartitionResult[]> {
  const { replicas, scheduler, config } = services
  const partitions = services.image().topics.byName.get(topic)?.partitions.length ?? 0
  const known = indexes.filter((partition) => partition >= 0 && partition < partitions)
  for (const partition of known) services.transactionAdmission.markerWritten({ topic, partition }, marker.producerId)
  const results =
    known.length === 0
      ? []
      : await replicas.append({
          acks: -1,
          timeoutMs: config.requestTimeoutMs,
          origin: 'transaction-marker',
          transactionVersion: marker.transactionVersion,
          entries: known.map((partition) => ({
            topicPartition: { topic, partition },
            topicId: topicId === ZERO_UUID ? null : topicId,
            records: batchOf(marker, scheduler.wallMs()),
          })),
        })
  const errorCodes = new Map(known.map((partition, index) => [partition, results[index]!.errorCode]))
  return indexes.map((partitionIndex) => ({
    partitionIndex,
    errorCode: errorCodes.get(partitionIndex) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  }))
}

/** Each partition needs its own buffer, because the append writes the offset into it. */
function batchOf(
  { producerId, producerEpoch, coordinatorEpoch, transactionResult }: Marker,
  timestamp: number,
): Buffer {
  return buildEndTransactionMarker({
    outcome: transactionResult ? 'commit' : 'abort',
    producerId,
    producerEpoch,
    coordinatorEpoch,
    timestamp,
  })
}
