/** Producers that keep running while the operator works. Like Java's, they keep a topic ID until a request fails. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { ProduceResponse, TopicPartition, Uuid } from '@kavka/protocol'
import { ask, newProducerId } from '../clients/ask.ts'
import { Client } from '../clients/client.ts'
import type { PartitionInfo } from '../clients/client.ts'
import type { SimulatedNode } from '../node/simulated-node.ts'
import type { Batch, Lineage } from './ledger.ts'
import { pickIfAny } from './operator-load.ts'
import { PARTITION_COUNT, TOPIC_NAMES } from './scene.ts'
import type { Scene } from './scene.ts'

export const TIMEOUT_MS = 1_500
const ATTEMPTS_MAX = 4

/** Returns a partition of a topic that the client believes to exist, or null. */
export async function anyKnownPartition(client: Client): Promise<(TopicPartition & PartitionInfo) | null> {
  const known = TOPIC_NAMES.filter((name) => client.topics.includes(name))
  if (known.length === 0 || client.random.below(12) === 0) await client.refresh()
  const target = { topic: pickIfAny(client.random, known) ?? '', partition: client.random.below(PARTITION_COUNT) }
  const info = await client.infoOf(target)
  return info && { ...target, ...info }
}

/** Sends a batch until it is acknowledged. Returns false if its outcome is unknown. */
export async function deliver(
  scene: Scene,
  client: Client,
  batch: Batch,
  options: { readonly usesIds: boolean; readonly transactionalId: string | null },
  formerIds: readonly Uuid[] = [],
): Promise<boolean> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX && !scene.ledger.isPaused; attempt++) {
    const info = await client.infoOf(batch)
    if (info?.leader != null) {
      // Stale metadata can lead back to a topic in which another batch has this sequence, so it would be deduplicated.
      if (formerIds.includes(info.topicId)) return false
      const errorCode = await send(scene, client, batch, { ...options, ...info })
      if (errorCode === ErrorCode.NONE) return true
      if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) return false
    }
    client.stale(batch)
    await client.process.sleep(150)
  }
  return false
}

async function send(
  { ledger, history }: Scene,
  client: Client,
  batch: Batch,
  target: PartitionInfo & { readonly usesIds: boolean; readonly transactionalId: string | null },
): Promise<number | undefined> {
  const { usesIds, topicId, leader, transactionalId } = target
  const partitionData = [{ index: batch.partition, records: batch.bytes }]
  const topicData = [usesIds ? { topicId, partitionData } : { name: batch.topic, partitionData }]
  const body = { transactionalId, acks: -1, timeoutMs: TIMEOUT_MS, topicData }
  const takers: { readonly lineage: Lineage; readonly name: string }[] = []
  const look = ({ loader }: SimulatedNode): void => {
    const image = loader?.publishedImage
    const topic = usesIds ? image?.topics.byId.get(topicId) : image?.topics.byName.get(batch.topic)
    const lineage = topic === undefined ? null : ledger.lineageOf(topic.id, image)
    if (lineage !== null) takers.push({ lineage, name: topic!.name })
  }
  const resultOf = ({ responses }: ProduceResponse) => responses[0]!.partitionResponses[0]!
  batch.attempts++
  const request = { apiKey: ApiKey.Produce, apiVersion: usesIds ? 13 : 12, body }
  const answer = await ask<ProduceResponse>(client, leader!, request, TIMEOUT_MS * 2, {
    arriving: look,
    answering: (response, node) => {
      look(node)
      const { errorCode, baseOffset } = resultOf(response)
      const [taker] = takers
      // If the name has changed hands during the request, either topic may have the batch.
      if (errorCode === ErrorCode.NONE && taker !== undefined && takers.at(-1)!.lineage === taker.lineage)
        history.acknowledged(batch, taker.lineage, taker.name, baseOffset)
    },
  })
  return answer === null ? undefined : resultOf(answer).errorCode
}

/** An idempotent producer. A new topic ID starts its sequences at 0, and a failed batch starts a new epoch. */
export async function runWriter(scene: Scene, name: string, address: number, pauseMsMax: number): Promise<void> {
  const { ledger, world } = scene
  const client = new Client(name, address, scene.cluster)
  const usesIds = client.random.below(4) > 0
  const sequences = new Map<string, { readonly topicId: Uuid; readonly formerIds: readonly Uuid[]; next: number }>()
  let producerId: number | null = null
  let producerEpoch = 0
  for (; ledger.isWriting; await client.process.sleep(pauseMsMax * client.random.unit())) {
    if (ledger.isPaused) continue
    producerId ??= await newProducerId(client, TIMEOUT_MS)
    const target = await anyKnownPartition(client)
    if (producerId === null || target === null) continue
    const key = `${target.topic}-${target.partition}`
    const last = sequences.get(key)
    if (last === undefined || (usesIds && last.topicId !== target.topicId))
      sequences.set(key, { topicId: target.topicId, formerIds: last ? [...last.formerIds, last.topicId] : [], next: 0 })
    const sequence = sequences.get(key)!
    const identity = { producerId, producerEpoch, baseSequence: sequence.next }
    const options = { ...identity, transaction: null, timestamp: client.process.wallMs() }
    const batch = ledger.newBatch(target, 1 + client.random.below(2), options, world.nowMs)
    sequence.next += batch.count
    const isDelivered = await deliver(scene, client, batch, { usesIds, transactionalId: null }, sequence.formerIds)
    // Without a new epoch, the first batch for a new topic ID could repeat the sequence of a batch that went there.
    if (isDelivered && client.partitions.get(key)?.topicId === target.topicId) continue
    producerEpoch++
    sequences.clear()
  }
}
