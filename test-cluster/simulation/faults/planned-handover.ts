/** Moves a leadership while a client writes with `acks=1` and the followers are behind. P19 checks the records. */
import { batchCrc, buildBatch } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { Admin } from '../clients/admin.ts'
import { produce } from '../clients/produce.ts'
import { PASSING_TOPICS } from '../clients/topic-admin.ts'
import type { Cluster } from '../cluster.ts'
import type { PlannedFault } from './fault-plan.ts'

const WRITES = 60
const WRITE_INTERVAL_MS = 10
const WRITE_MS_MAX = 1_000
const BEHIND_MS_MAX = 400

export async function handOverUnderLoad(
  cluster: Cluster,
  admin: Admin,
  restart: (leader: NodeId) => void,
  { dice }: PlannedFault,
): Promise<void> {
  const topic = PASSING_TOPICS[Math.floor(dice[0]! * PASSING_TOPICS.length)]!
  if (!cluster.image.topics.byName.has(topic)) await admin.createTopic(topic, 1, {})
  const { leader = null, replicas = [] } = cluster.image.topics.byName.get(topic)?.partitions[0] ?? {}
  const followers = replicas.filter((id) => id !== leader)
  if (leader === null || followers.length === 0 || cluster.isHealing) return
  void write(cluster, admin, topic)
  // Stall only connections. Raft messages still arrive.
  for (const id of followers) cluster.network.block(leader, id, 'stalled')
  cluster.world.scheduler.after(BEHIND_MS_MAX * dice[1]!, () => {
    for (const id of followers) cluster.network.unblock(leader, id)
  })
  if (dice[3]! < 0.4) return restart(leader)
  // The partition keeps a second replica, so that a later fault cannot destroy the only one.
  const keepsLeader = dice[3]! < 0.7 || followers.length < 2
  await admin.reassign({ topic, partition: 0 }, keepsLeader ? [...followers, leader] : followers)
  if (keepsLeader) await admin.electLeaders()
}

/** The client keeps writing to the first leader, as one with stale metadata does. */
async function write(cluster: Cluster, { client }: Admin, topic: string): Promise<void> {
  const { id: topicId, partitions } = cluster.image.topics.byName.get(topic)!
  const topicPartition = { topic, partition: 0 }
  for (let count = 0; count < WRITES && !cluster.isHealing; count++) {
    const value = Buffer.from(`${client.name}:${cluster.world.nowMs}:${count}`)
    const records = buildBatch([{ timestamp: client.process.wallMs(), key: null, value }])
    const batch = { topicPartition, topicId, records, crc: batchCrc(records, 0), count: 1 }
    const connection = client.connections.orderedTo(partitions[0]!.leader!)
    void produce(cluster, connection, [batch], { acks: 1, timeoutMs: WRITE_MS_MAX })
    await client.process.sleep(WRITE_INTERVAL_MS)
  }
}
