import { ZERO_UUID, uuidFromBytes } from '@kavka/protocol'
import type { MetadataResponse, Uuid } from '@kavka/protocol'
import { ClusterView } from './cluster-view.ts'

function metadata(topicId: Uuid, leaderId: number, leaderEpoch: number): MetadataResponse {
  const partition = {
    errorCode: 0,
    partitionIndex: 0,
    leaderId,
    leaderEpoch,
    replicaNodes: [1, 2],
    isrNodes: [1, 2],
    offlineReplicas: [],
  }
  const topic = {
    errorCode: 0,
    name: 'orders',
    topicId,
    isInternal: false,
    topicAuthorizedOperations: 0,
    partitions: [partition],
  }
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    clusterId: null,
    controllerId: 1,
    clusterAuthorizedOperations: 0,
    brokers: [],
    topics: [topic],
  }
}

test.each([
  ['ignores a lower leader epoch of the same topic ID', uuidFromBytes(Buffer.alloc(16, 1)), 1],
  ['accepts a lower leader epoch without a topic ID, because the topic may have been recreated', ZERO_UUID, 2],
])('the metadata cache %s', (_, topicId, leaderId) => {
  const view = new ClusterView()
  view.learn(metadata(topicId, 1, 5))
  view.learn(metadata(topicId, 2, 0))
  expect(view.trustedLeader({ topic: 'orders', partition: 0 })).toBe(leaderId)
})
