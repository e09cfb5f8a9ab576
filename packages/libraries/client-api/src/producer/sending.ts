/** `send` and `sendBatch`, for a producer and for a transaction. */
import { BrokerError, recordBytes } from '@kavka/client'
import type { PartitionResult, Producer as CoreProducer, SendOptions as CoreOptions, TopicRecords } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { COMPRESSION_CODECS, ErrorCode } from '@kavka/protocol'
import { abortable } from '../base/abortable.ts'
import { invalid, numberOf } from '../base/arguments.ts'
import type { OptionNames } from '../base/options.ts'
import {
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
} from '../errors/kafkajs-errors.ts'
import { protocolError, translateError } from '../errors/translate-error.ts'
import type { Message, RecordMetadata, Sender, SendOptions, TopicMessages } from '../types/producer.ts'
import { describeValue, integerOf, recordOf } from './messages.ts'
import type { MessageRecord } from './messages.ts'
import type { Partitioning } from './partitioning.ts'
import { INT32_MAX } from './settings.ts'

/** Shared by a producer and its transactions. */
export interface SendRules {
  readonly partitioning: Partitioning
  readonly optionNames: OptionNames
  readonly recordBytesMax: number
}

interface SendTarget extends SendRules {
  /** If true, every send must be idempotent. */
  readonly isIdempotent: boolean
  /** Throws if sending is not possible now. */
  readonly core: () => CoreProducer
}

const DEFAULT_OPTIONS: CoreOptions = { acks: -1, compression: 'none', timeoutMs: 30_000 }

/** Both methods queue their records before they return, which keeps concurrent calls in order. */
export function senderOf(target: SendTarget): Sender {
  return {
    send: (record) => {
      try {
        target.optionNames.check('send', record)
        const options = coreOptionsOf(record, target.isIdempotent)
        const { topic, messages } = checked(record)
        const topics = messages.length === 0 ? [] : [topicRecordsOf(target, topic, messages, record.signal)]
        return sendAll(target.core(), topics, options, record.signal)
      } catch (error) {
        return Promise.reject(error)
      }
    },
    sendBatch: async (batch) => {
      target.optionNames.check('sendBatch', batch)
      const { topicMessages = [], signal } = batch
      if (!Array.isArray(topicMessages)) throw invalid('Invalid topicMessages: expected an array')
      const options = coreOptionsOf(batch, target.isIdempotent)
      const topics: TopicRecords[] = []
      for (const [topic, messages] of messagesByTopic(topicMessages))
        if (messages.length > 0) topics.push(topicRecordsOf(target, topic, messages, signal))
      return await sendAll(target.core(), topics, options, signal)
    },
  }
}

function topicRecordsOf(
  { recordBytesMax, partitioning }: SendRules,
  topic: string,
  messages: readonly Message[],
  signal: AbortSignal | undefined,
): TopicRecords {
  const nowMs = systemScheduler.wallMs()
  // Unlike `map`, the loop also visits the holes of a sparse array.
  const records: MessageRecord[] = []
  for (let index = 0; index < messages.length; index++) records.push(recordOf(messages[index]!, topic, index, nowMs))
  if (recordBytesMax < Infinity) checkSizes(topic, records, recordBytesMax)
  return partitioning.topicRecords(topic, messages, records, signal)
}

function sendAll(
  core: CoreProducer,
  topics: readonly TopicRecords[],
  options: CoreOptions,
  signal: AbortSignal | undefined,
): Promise<RecordMetadata[]> {
  signal?.throwIfAborted()
  const { promise, resolve, reject } = Promise.withResolvers<RecordMetadata[]>()
  core.deliverAll(topics, options, (outcome) => {
    if (Array.isArray(outcome)) resolve(options.acks === 0 ? [] : outcome.map(metadataOf))
    else reject(sendError(outcome, core, topics))
  })
  return abortable(promise, signal)
}

function checkSizes(topic: string, records: TopicRecords['records'], bytesMax: number): void {
  const index = records.findIndex((record) => recordBytes(record) > bytesMax)
  if (index < 0) return
  const problem = `messages[${index}] has ${recordBytes(records[index]!)} bytes, but maxRequestSize allows ${bytesMax}`
  throw protocolError(ErrorCode.MESSAGE_TOO_LARGE, `Failed to send to topic "${topic}": ${problem}`)
}

function coreOptionsOf(
  { acks: givenAcks, timeout, compression, signal }: SendOptions,
  isIdempotent: boolean,
): CoreOptions {
  if (givenAcks === undefined && timeout === undefined && compression === undefined && signal === undefined)
    return DEFAULT_OPTIONS
  const acks = integerOf(givenAcks ?? -1)
  if (!(Math.abs(acks) <= 1)) throw invalid(`Invalid acks: expected -1, 0 or 1, but got ${describeValue(givenAcks)}`)
  if (isIdempotent && acks !== -1)
    throw invalid('Invalid acks: an idempotent or transactional producer requires acks -1 for its EoS guarantees')
  const codec = COMPRESSION_CODECS[integerOf(compression || 0)]
  if (codec === undefined)
    throw invalid(`Invalid compression: expected a value of CompressionTypes, but got ${describeValue(compression)}`)
  if (signal !== undefined && typeof signal?.throwIfAborted !== 'function')
    throw invalid('Invalid signal: expected an AbortSignal')
  const timeoutMs = Math.min(INT32_MAX, Math.ceil(numberOf('timeout', timeout, DEFAULT_OPTIONS.timeoutMs)))
  return { acks, compression: codec, timeoutMs }
}

function messagesByTopic(list: readonly TopicMessages[]): Map<string, readonly Message[]> {
  const byTopic = new Map<string, readonly Message[]>()
  for (const entry of list) {
    const { topic, messages } = checked(entry)
    byTopic.set(topic, byTopic.get(topic)?.concat(messages) ?? messages)
  }
  return byTopic
}

function checked(entry: TopicMessages): TopicMessages {
  if (typeof entry?.topic !== 'string' || entry.topic === '') throw invalid('Invalid topic')
  if (Array.isArray(entry.messages)) return entry
  throw invalid(`Invalid messages array [${describeValue(entry.messages)}] for topic "${entry.topic}"`)
}

function metadataOf({
  topic,
  partition,
  baseOffset,
  logAppendTimeMs,
  logStartOffset,
}: PartitionResult): RecordMetadata {
  return {
    topicName: topic,
    partition,
    errorCode: 0,
    baseOffset: String(baseOffset),
    logAppendTime: String(logAppendTimeMs),
    logStartOffset: String(logStartOffset),
  }
}

/** kafkajs reports an error in a topic's metadata as the cause of a general error. */
function sendError(error: unknown, { client: { cluster } }: CoreProducer, topics: readonly TopicRecords[]): Error {
  const cause = translateError(error)
  const failed = topics.find(({ topic }) => cluster.topic(topic) === null)
  if (cause instanceof KafkaJSNumberOfRetriesExceeded && cause.cause instanceof KafkaJSProtocolError) {
    const names = (failed === undefined ? topics : [failed]).map(({ topic }) => `"${topic}"`).join(' or ')
    const { type, code, retriable } = cause.cause
    const message = `Failed to send to topic ${names}: ${cause.message}`
    return new KafkaJSNumberOfRetriesExceeded(new KafkaJSProtocolError({ message, type, code, retriable }), cause)
  }
  if (!(error instanceof BrokerError) || failed === undefined) return cause
  return new KafkaJSNonRetriableError(`Failed to send to topic "${failed.topic}": ${cause.message}`, { cause })
}
