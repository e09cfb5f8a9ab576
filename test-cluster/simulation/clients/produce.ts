/** Produce requests. An acknowledgment is checked at the moment it leaves the node. */
import { ApiKey, ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { ProduceResponse, TopicPartition, Uuid } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import type { ClientConnection, Request, Witness } from './connection.ts'

export interface ProducedBatch {
  readonly topicPartition: TopicPartition
  /** Null addresses the topic by name, as older protocol versions do. */
  readonly topicId: Uuid | null
  readonly records: Buffer
  readonly crc: number
  readonly count: number
}

export interface ProduceOptions {
  readonly acks: -1 | 0 | 1
  /** The replication timeout in the request. The client waits twice as long. */
  readonly timeoutMs: number
  /** Delivers the request within the node's current event-loop tick. The connection must be open and idle. */
  readonly isInThisTick?: boolean
}

export interface Produced {
  readonly errorCode: number
  readonly baseOffset: number
}

const VERSIONS_BY_ID = { apiVersion: 13 }
const VERSIONS_BY_NAME = { apiVersion: 12, oldestApiVersion: 3 }

/**
 * Returns the result of each batch in order, or null if there was no response. The batches must target different
 * partitions, and either all or none must use topic IDs.
 */
export async function produce(
  cluster: Cluster,
  connection: ClientConnection,
  batches: readonly ProducedBatch[],
  options: ProduceOptions,
): Promise<readonly Produced[] | null> {
  const topics = [...Map.groupBy(batches, ({ topicPartition, topicId }) => topicId ?? topicPartition.topic).values()]
  const request = requestOf(topics, options)
  if (options.acks === 0) {
    connection.tell(request)
    return null
  }
  const sent = topics.flat()
  const witness = options.acks === -1 ? acknowledgments(cluster, sent) : leaderAcknowledgments(cluster, sent)
  const answer = await connection.ask<ProduceResponse>(request, options.timeoutMs * 2, witness, options.isInThisTick)
  if (answer === null) return null
  const produced = answer.responses.flatMap(({ partitionResponses }) => partitionResponses)
  return batches.map((batch) => produced[sent.indexOf(batch)]!)
}

function requestOf(topics: readonly (readonly ProducedBatch[])[], { acks, timeoutMs }: ProduceOptions): Request {
  const topicData = topics.map((batches) => {
    const {
      topicPartition: { topic: name },
      topicId,
    } = batches[0]!
    const partitionData = batches.map(({ topicPartition: { partition: index }, records }) => ({ index, records }))
    return topicId === null ? { name, partitionData } : { topicId, partitionData }
  })
  const isById = topics[0]![0]!.topicId !== null
  return {
    apiKey: ApiKey.Produce,
    ...(isById ? VERSIONS_BY_ID : VERSIONS_BY_NAME),
    body: { transactionalId: null, acks, timeoutMs, topicData },
  }
}

function leaderAcknowledgments({ replication }: Cluster, sent: readonly ProducedBatch[]): Witness<ProduceResponse> {
  return {
    answering: ({ responses }, node) => {
      const results = responses.flatMap(({ partitionResponses }) => partitionResponses)
      for (const [at, { errorCode, baseOffset: base }] of results.entries()) {
        const { topicPartition, topicId, crc } = sent[at]!
        const view = node.replicas?.partition(topicPartition) ?? null
        // A topic that is addressed by name may have been created again since the write.
        if (errorCode !== ErrorCode.NONE || topicId === null || view?.topicId !== topicId) continue
        const truth = replication.truth.of(topicId, topicPartition.topic, topicPartition.partition)
        // A response can wait behind others, so the epoch is that of the stored batch.
        const log = node.logs?.replica(topicPartition)?.shadow
        const stored = log?.batches[log.indexOf(base)]
        if (stored?.crc === crc) replication.handovers.acknowledged(node.id, stored.epoch, truth, { base, crc })
      }
    },
  }
}

function acknowledgments({ replication, world }: Cluster, sent: readonly ProducedBatch[]): Witness<ProduceResponse> {
  return {
    answering: ({ responses }, node) => {
      let at = 0
      for (const { topicId, partitionResponses } of responses) {
        for (const { index, errorCode, baseOffset: base } of partitionResponses) {
          const batch = sent[at++]
          const isOfBatch = batch?.topicPartition.partition === index && topicId === (batch.topicId ?? ZERO_UUID)
          world.judge('T1 ProduceIsLegal', isOfBatch, { node: node.id, topicId, index, asked: batch?.topicPartition })
          if (errorCode !== ErrorCode.NONE || batch === undefined || batch.topicId === null) continue
          replication.acknowledged(node.id, batch.topicPartition, batch.topicId, {
            base,
            crc: batch.crc,
            count: batch.count,
          })
        }
      }
    },
  }
}
