/**
 * OffsetForLeaderEpoch 2–4: returns the end offset of a leader epoch, so that consumers can detect truncation
 * (KIP-320). v3 adds the replica ID.
 */
import { ApiKey, ClientRole, ErrorCode } from '@kavka/protocol'
import type { OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse } from '@kavka/protocol'
import { CLUSTER } from '../../security/authorizer.ts'
import type { ApiHandler } from '../handler.ts'
import type { BrokerServices } from '../services.ts'
import { errorOfPartition, topicByName } from '../topic-lookup.ts'

export const offsetForLeaderEpochHandler: ApiHandler<
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
  BrokerServices,
  'ClusterAction Cluster' | 'Describe Topic'
> = {
  apiKey: ApiKey.OffsetForLeaderEpoch,
  versions: [2, 4],
  handle(request, { clientRole }, services, may) {
    const isLink = clientRole === ClientRole.REMOTE_LINK
    const isReplica = may('ClusterAction Cluster', CLUSTER)
    const topics = request.topics.map(({ topic: name, partitions }) => {
      const found = topicByName(name, isReplica || may('Describe Topic', name), services)
      return {
        topic: name,
        partitions: partitions.map(({ partition, currentLeaderEpoch, leaderEpoch }) => {
          if (found.kind === 'refused') return { partition, errorCode: found.errorCode }
          const errorCode = errorOfPartition(found.topic, partition)
          if (errorCode !== ErrorCode.NONE) return { partition, errorCode }
          const topicPartition = { topic: name, partition }
          const answer = services.replicas.offsetForLeaderEpoch({
            topicPartition,
            currentLeaderEpoch,
            leaderEpoch,
            isLink,
          })
          return { partition, ...answer }
        }),
      }
    })
    return { kind: 'response', body: { topics } }
  },
}
