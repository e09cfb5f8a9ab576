/** Lets the log manager compare a stray log with the leader of its partition. */
import type { BrokerChannel } from '@kavka/coordinator'
import { currentTopicId } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { sleep } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { ReadLeader } from '@kavka/storage'
import { requestReplicaBatches } from './replica-batches-call.ts'

/** About 20 MB/s. Nothing waits for a comparison, so it leaves the leader's disk to the clients. */
const BYTES_PER_MS = 20_000

export function leaderReader(channel: BrokerChannel, image: () => MetadataImage, scheduler: Scheduler): ReadLeader {
  return async ({ topicId: storedId, partition }, wanted) => {
    const topicId = currentTopicId(image(), storedId)
    const leader = image().topics.byId.get(topicId)?.partitions[partition]?.leader ?? null
    if (leader === null || !image().brokers.has(leader)) return { kind: 'unknown' }
    const batches = await requestReplicaBatches(channel, leader, { topicId, partition, ...wanted })
    if (batches.kind === 'batches') await sleep(scheduler, batches.records.length / BYTES_PER_MS)
    return batches
  }
}
