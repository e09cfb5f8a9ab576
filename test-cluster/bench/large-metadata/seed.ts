/** Puts the partitions into a snapshot directly. Creating them with requests would take several minutes. */
import type { IndexedImage, MetadataRecord } from '@kavka/controller'
import type { LeaderEpoch, NodeId, PartitionEpoch } from '@kavka/protocol'
import { protobufRecordCodec } from '@kavka/transport'
import { uuidOf } from './operations.ts'

/** Returns snapshot chunks with topics whose replicas are spread evenly over the brokers of the image. */
export function seededTopics({ brokers }: IndexedImage, topicCount: number, partitionCount: number): Uint8Array[] {
  const ids = [...brokers.keys()]
  let placed = 0
  return Array.from({ length: topicCount }, (_, index) => {
    const name = `topic-${index}`
    const topicId = uuidOf(name)
    const records: MetadataRecord[] = [{ kind: 'topic', topicId, name }]
    for (let partition = 0; partition < Math.floor((partitionCount + index) / topicCount); partition++) {
      const replicas = replicasOf(placed++, ids)
      records.push({
        kind: 'partition',
        topicId,
        partition,
        replicas,
        directories: replicas.map((id) => brokers.get(id)!.logDirs[0]!),
        isr: replicas,
        elr: [],
        lastKnownElr: [],
        addingReplicas: [],
        removingReplicas: [],
        leader: replicas[0]!,
        leaderRecovery: 'recovered',
        leaderEpoch: 0 as LeaderEpoch,
        partitionEpoch: 0 as PartitionEpoch,
      })
    }
    return protobufRecordCodec.encode(records)
  })
}

/** The followers change with each pass over the brokers, so every broker shares partitions with all others. */
function replicasOf(index: number, ids: readonly NodeId[]): NodeId[] {
  const distance = 1 + (Math.floor(index / ids.length) % (ids.length - 2))
  return [0, distance, distance + 1].map((step) => ids[(index + step) % ids.length]!)
}
