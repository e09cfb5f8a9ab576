/** Sends one Produce request to a broker and extracts the outcome of each batch. */
import { ErrorCode } from '@kavka/protocol'
import type { CompressionCodec, ProduceResponse, Uuid } from '@kavka/protocol'
import type { BrokerConnection } from '../connection/broker-connection.ts'
import type { BatchResult } from './batch-result.ts'
import type { PartitionQueue } from './partition-queue.ts'
import type { ProducerConfig } from './producer-keys.ts'
import type { RecordBatch } from './record-batch.ts'

/**
 * An in-flight batch and its queue. The topic ID is captured because the topic may be deleted or recreated before the
 * response arrives.
 */
export interface Sent {
  readonly topicId: Uuid
  readonly queue: PartitionQueue
  readonly batch: RecordBatch
}

export interface Outcome extends BatchResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** The first version that identifies topics by ID. */
const BY_TOPIC_ID_FROM = 13
const NO_RESPONSE: Outcome = {
  errorCode: ErrorCode.NONE,
  errorMessage: null,
  baseOffset: -1,
  logAppendTimeMs: -1,
  logStartOffset: -1,
}

export interface ProduceOptions {
  readonly config: ProducerConfig
  readonly timeoutMs: number
  readonly transactionalId: string | null
  readonly versionMax: number | undefined
}

/** Resolves with the outcome of each batch, in order. All batches must have the same `SendOptions`. */
export async function produce(
  connection: BrokerConnection,
  sent: readonly Sent[],
  options: ProduceOptions,
): Promise<readonly Outcome[]> {
  const { config, timeoutMs, transactionalId, versionMax } = options
  const own = sent[0]!.batch.options
  const compression = own?.compression ?? config.compressionType
  const compressionLevel = levelOf(compression, config)
  const acks = own?.acks ?? acksOf(config)
  const topics = new Map<
    string,
    { readonly topicId: Uuid; readonly partitionData: { index: number; records: Buffer }[] }
  >()
  for (const { topicId, queue, batch } of sent) {
    const { topic, partition } = queue.partition
    const ofTopic = topics.get(topic) ?? { topicId, partitionData: [] }
    const identity = batch.isPlain ? null : queue.identity
    const header = {
      compression,
      compressionLevel,
      transactional: transactionalId !== null,
      producerId: identity?.producerId ?? -1,
      producerEpoch: identity?.producerEpoch ?? -1,
      baseSequence: batch.baseSequence,
    }
    const built = batch.build(header)
    const plain = config.compressionOnlyIfSmaller ? batch.build({ ...header, compression: 'none' }) : built
    const records = plain.length < built.length ? plain : built
    ofTopic.partitionData.push({ index: partition, records })
    topics.set(topic, ofTopic)
  }
  const body = (version: number): object => ({
    acks,
    timeoutMs: own?.timeoutMs ?? timeoutMs,
    transactionalId,
    topicData: Array.from(topics, ([name, { topicId, partitionData }]) =>
      version >= BY_TOPIC_ID_FROM ? { topicId, partitionData } : { name, partitionData },
    ),
  })
  if (acks === 0) {
    await connection.send('Produce', body)
    return sent.map(() => NO_RESPONSE)
  }
  const response = await connection.request('Produce', body, {
    timeoutMs,
    ...(versionMax === undefined ? {} : { versionMax }),
  })
  return sent.map((one) => outcomeOf(response, one))
}

function acksOf({ acks }: ProducerConfig): number {
  return acks === 'all' ? -1 : Number(acks)
}

/** Undefined selects the codec's default. */
function levelOf(compression: CompressionCodec, config: ProducerConfig): number | undefined {
  if (compression === 'gzip' && config.compressionGzipLevel >= 0) return config.compressionGzipLevel
  return compression === 'zstd' ? config.compressionZstdLevel : undefined
}

function outcomeOf(response: ProduceResponse, { topicId: id, queue: { partition } }: Sent): Outcome {
  const outcome = response.responses
    .find(({ name, topicId }) => (name === '' ? topicId === id : name === partition.topic))
    ?.partitionResponses.find(({ index }) => index === partition.partition)
  return (
    outcome ?? {
      ...NO_RESPONSE,
      errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
      errorMessage: 'The Produce response has no result for the partition',
    }
  )
}
