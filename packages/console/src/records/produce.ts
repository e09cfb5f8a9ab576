/** Produces one record, whose key and value can be encoded with a registered schema. */
import { BrokerError } from '@kavka/client'
import type { RouteContext } from '@kavka/http'
import { ErrorCode } from '@kavka/protocol'
import { TombstoneRouter } from '@kavka/records'
import { partitionsOf, rejectInternalTopic, WRITE_TIMEOUT } from '../admin/partitions.ts'
import { withoutSchemaHeader } from '@kavka/records'
import type { ConsoleNode } from '../console-node.ts'
import type { NewRecord, ProducedRecord } from '../contracts/records.ts'
import { enabledRegistryAccess } from '../schemas/caller-registry.ts'
import { encodeWithSchema } from '../schemas/record-codecs.ts'
import { bytesOf } from './record-formats.ts'

const PRODUCER_PROPERTIES = {
  'linger.ms': '0',
  'request.timeout.ms': String(WRITE_TIMEOUT.timeoutMs),
  'delivery.timeout.ms': String(WRITE_TIMEOUT.timeoutMs),
  // The topic's max.message.bytes decides whether a record is too large.
  'max.request.size': String(2 ** 31 - 1),
}

export async function produce(
  node: ConsoleNode,
  context: RouteContext<{ readonly topic: string }, unknown, NewRecord>,
): Promise<ProducedRecord> {
  const {
    params: { topic },
    body,
  } = context
  const { partition } = body
  rejectInternalTopic(node, topic, 'produce to')
  // The producer would create a missing topic, or wait for it.
  await partitionsOf(context.kafka, topic, partition === undefined ? [] : [partition])
  let headers = (body.headers ?? []).map(({ key, value }) => ({ key, value: bytesOf(value) }))
  const encode = async (part: 'key' | 'value'): Promise<Buffer | null> => {
    const payload = body[part] ?? null
    if (payload === null || typeof payload === 'string' || payload.encoding !== 'schema') return bytesOf(payload)
    const access = await enabledRegistryAccess(node, context)
    headers = [...withoutSchemaHeader(headers, part)]
    return encodeWithSchema(access, part, payload)
  }
  const [key, value] = [await encode('key'), await encode('value')]
  const isUnplacedTombstone = key !== null && value === null && partition === undefined
  const router = isUnplacedTombstone ? await TombstoneRouter.open(context.openClient(), topic, [key], context) : null
  const targets = router?.partitionsOf(key!) ?? [partition]
  try {
    const producer = context.openProducer(PRODUCER_PROPERTIES)
    const positions = await Promise.all(
      targets.map(async (target) => {
        const record = { topic, key, value, headers, ...(target === undefined ? {} : { partition: target }) }
        const written = await producer.send(record)
        return { partition: written.partition, offset: written.offset }
      }),
    )
    return { ...positions[0]!, ...(positions.length > 1 && { positions }) }
  } catch (error) {
    if (!(error instanceof BrokerError) || error.code !== ErrorCode.MESSAGE_TOO_LARGE) throw error
    const size = `key and value of ${(key?.length ?? 0) + (value?.length ?? 0)} bytes`
    throw new BrokerError(
      error.code,
      `The record (${size}) is too large for topic ${topic}; raise its max.message.bytes`,
    )
  }
}
