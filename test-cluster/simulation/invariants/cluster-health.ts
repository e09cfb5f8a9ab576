/** L1: in a healed cluster, every node serves the latest metadata, and every replica has every record. */
import type { NodeId } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'

/** Describes what has not recovered yet, or returns null. */
export function unhealthy(cluster: Cluster): string | null {
  const { image, nodeIds } = cluster
  for (const id of nodeIds) {
    const node = cluster.node(id)
    if (node?.isServing !== true) return `node ${id} does not serve`
    const { offset } = node.loader!.publishedImage
    if (offset !== image.offset) return `node ${id} is at ${offset} of ${image.offset}`
    if (cluster.swarm.changesVoters && node.driver!.logEndOffset > offset + 1)
      return `node ${id} has uncommitted metadata`
  }
  for (const topic of image.topics.byId.values()) {
    for (const { partition, isr, replicas, leader, addingReplicas, removingReplicas } of topic.partitions) {
      if (addingReplicas.length + removingReplicas.length > 0) return `${topic.name}-${partition} is being reassigned`
      if (isr.length < replicas.length) return `${topic.name}-${partition}: in sync ${isr.join()} of ${replicas.join()}`
      if (leader === null) return `${topic.name}-${partition} has no leader`
      const lagging = laggingReplica(cluster, { topic: topic.name, partition }, leader, replicas)
      if (lagging !== null) return lagging
    }
  }
  return null
}

function laggingReplica(
  cluster: Cluster,
  topicPartition: { topic: string; partition: number },
  leader: NodeId,
  replicas: readonly NodeId[],
): string | null {
  const end = cluster.node(leader)?.replicas?.partition(topicPartition)?.log.logEndOffset
  for (const id of replicas) {
    const view = cluster.node(id)?.replicas?.partition(topicPartition)
    if (view === undefined || view === null || view.highWatermark !== end || view.log.logEndOffset !== end) {
      return `${topicPartition.topic}-${topicPartition.partition} at node ${id}: ${view?.highWatermark} committed, ${view?.log.logEndOffset} of ${end}`
    }
  }
  return null
}
