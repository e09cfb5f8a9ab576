/**
 * Removes some objects from the bucket at the moment of their commit, when the leader still has their records.
 * A later fault can destroy those records on every disk, so the objects that still count are put back at the end.
 */
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import type { CommittedTier } from './bucket-checks.ts'
import type { StoredChunk } from './stored-tier.ts'

const LOSS_RATE = 0.1
const POLL_MS = 100

interface Loss {
  readonly chunk: StoredChunk
  readonly state: CommittedTier['state']
  readonly topicId: Uuid
  readonly topicPartition: TopicPartition
  readonly leader: NodeId
  readonly leaderEpoch: number
}

/** Returns a function that ends the losses for good. */
export function startObjectLosses(cluster: Cluster): () => void {
  const { world, bucket } = cluster
  const random = world.random('object losses')
  const losses = new Set<Loss>()
  const watch = (loss: Loss): void => {
    if (!losses.has(loss)) return
    if (!bucket.counts(loss.chunk.key)) return void losses.delete(loss)
    judgeLocalStart(cluster, loss)
    world.scheduler.after(POLL_MS, () => watch(loss))
  }
  bucket.onUploaded = (topic, state, chunk) => {
    const { id: topicId, partitions } = bucket.image.topics.byName.get(topic)!
    const { leader, leaderEpoch } = partitions[state.partition]!
    if (leader === null || chunk.sizeBytes === 0 || random.unit() >= LOSS_RATE) return
    const loss = { chunk, state, topicId, topicPartition: { topic, partition: state.partition }, leader, leaderEpoch }
    if ((localStartOf(cluster, loss) ?? Infinity) > chunk.startOffset) return
    world.note(`bucket loses ${chunk.key}`)
    world.probes.hit('bucket lost an object')
    world.bucket.remove(chunk.key)
    losses.add(loss)
    watch(loss)
  }
  return () => {
    bucket.onUploaded = null
    for (const { chunk } of losses) if (bucket.counts(chunk.key)) world.bucket.putBack(chunk.key)
    losses.clear()
  }
}

/** B6: the leader keeps the records of a missing object that still counts. */
function judgeLocalStart(cluster: Cluster, loss: Loss): void {
  const { chunk, state } = loss
  const localStart = localStartOf(cluster, loss)
  const deletedBelow = cluster.bucket.image.tiers.byId.get(state.tierId)?.partitions.get(state.partition)?.startOffset
  if (localStart === null || deletedBelow === undefined) return
  const isKept = localStart <= Math.max(chunk.startOffset, deletedBelow) || chunk.endOffset <= deletedBelow
  cluster.world.judge('B6 RecordIsInOneTier', isKept, { lost: chunk.key, localStart, deletedBelow })
}

/** Returns null once the leadership has ended. A re-created topic can have the same leader and leader epoch. */
function localStartOf(cluster: Cluster, { topicId, topicPartition, leader, leaderEpoch }: Loss): number | null {
  const view = cluster.node(leader)?.replicas?.partition(topicPartition)
  const isLeader = view?.role === 'leader' && view.leaderEpoch === leaderEpoch && view.log.topicId === topicId
  return isLeader ? view.log.logStartOffset : null
}
