import type { Encodable, NodeId, WriteTxnMarkersRequest, WriteTxnMarkersResponse } from '@kavka/protocol'
import type { BrokerChannel } from '../../runtime/broker-channel.ts'
import { writeMarkers } from './write-markers.ts'
import type { MarkerWriterServices } from './write-markers.ts'

type Markers = WriteTxnMarkersRequest['markers']

/** Sends markers to a broker, which may be this one. */
export interface MarkerChannel {
  writeMarkers(nodeId: NodeId, markers: Markers): Promise<Encodable<WriteTxnMarkersResponse> | null>
}

/** Markers for partitions that this broker leads are written locally. */
export function markerChannel(
  ownNodeId: NodeId,
  brokers: BrokerChannel,
  services: MarkerWriterServices,
): MarkerChannel {
  return {
    writeMarkers: (nodeId, markers) =>
      nodeId === ownNodeId ? writeMarkers(markers, services) : brokers.request(nodeId, 'WriteTxnMarkers', { markers }),
  }
}

/** Returns each marker's error codes, keyed by `topic-partition`. The response may list producers in any order. */
export function answersByPartition(
  markers: Markers,
  response: Encodable<WriteTxnMarkersResponse>,
): readonly ReadonlyMap<string, number>[] {
  const byProducer = new Map((response.markers ?? []).map(({ producerId, topics }) => [producerId, topics]))
  return markers.map(
    ({ producerId }) =>
      new Map(
        (byProducer.get(producerId) ?? []).flatMap(({ name, partitions }) =>
          (partitions ?? []).map(
            ({ partitionIndex, errorCode }) => [`${name}-${partitionIndex}`, errorCode ?? 0] as const,
          ),
        ),
      ),
  )
}
