/** The routes below `/consumers`. They validate a request and pass it to the router. */
import { randomUUID } from 'node:crypto'
import { Readable } from 'node:stream'
import { OffsetTime } from '@kavka/client'
import { publicUrlOf, quotable } from '@kavka/http'
import type { ServiceContext, ServiceRoute } from '@kavka/http'
import type { TopicPartition } from '@kavka/protocol'
import * as z from 'zod'
import { formatName, formatsIn, schemaTypeOf } from '../formats/format.ts'
import { RESPONSE_BYTES_MAX } from '../formats/record-renderer.ts'
import { registryFor } from '../formats/schema-access.ts'
import { findPartition, findTopic } from '../requests/find-topic.ts'
import { authorize, clientOf } from '../requests/proxy-node.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import {
  bodyOf,
  checked,
  groupName,
  jsonAnswer,
  NO_CONTENT,
  integer,
  limit,
  time,
  partitionNumber,
  queryOf,
  topicName,
  V2_TYPE,
  WAIT_MS_MAX,
} from '../requests/request-fields.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'
import { offsetsAtTimes } from '../requests/read-positions.ts'
import type { Operation } from './instance-calls.ts'
import type { InstanceRouter } from './instance-router.ts'
import { topicMatcher } from './topic-pattern.ts'

const INSTANCE = '/consumers/:group/instances/:instance'
const TOPICS_MAX = 1_000

const flag = quotable(z.boolean())
const OLD_RESET_NAMES = { smallest: 'earliest', largest: 'latest' } as const

const createSchema = z.object({
  name: z
    .string()
    .min(1)
    .max(255)
    .refine((name) => !/^\.\.?$|\p{Cs}/u.test(name), 'invalid name')
    .nullish(),
  format: formatName.nullish(),
  'auto.offset.reset': z.enum(['earliest', 'latest', 'none', 'smallest', 'largest']).nullish(),
  'auto.commit.enable': flag.nullish(),
  'enable.auto.commit': flag.nullish(),
  'isolation.level': z.enum(['read_committed', 'read_uncommitted']).nullish(),
  'fetch.min.bytes': limit,
  'consumer.request.timeout.ms': limit,
})
const subscriptionSchema = z.object({
  topics: z.array(topicName).max(TOPICS_MAX).nullish(),
  topic_pattern: z.string().min(1).max(1_000).nullish(),
})
const partitionSchema = z.object({ topic: topicName, partition: partitionNumber })
const partitionsSchema = z.object({ partitions: z.array(partitionSchema) })
const seekSchema = z
  .object({
    offsets: z.array(partitionSchema.extend({ offset: integer(0) })).nullish(),
    timestamps: z.array(partitionSchema.extend({ timestamp: time })).nullish(),
  })
  .refine(({ offsets, timestamps }) => (offsets ?? timestamps) != null, 'expected offsets or timestamps')
// Unknown fields are rejected, because a misspelled `offsets` would commit everything.
const commitSchema = z.strictObject({
  offsets: z.array(partitionSchema.extend({ offset: integer(-1), metadata: z.string().nullish() })).nullish(),
})
const pollSchema = z.object({ timeout: limit, max_bytes: limit, cursor: z.string().max(100).optional() })

export function consumerRoutes(deps: ProxyDeps, router: InstanceRouter): readonly ServiceRoute[] {
  const route = (
    method: ServiceRoute['method'],
    path: string,
    operationOf: (context: ServiceContext) => Operation | Promise<Operation>,
  ): ServiceRoute => ({
    method,
    path: `${INSTANCE}${path}`,
    writes: method !== 'GET' || path === '/records',
    handle: async (context) => {
      const {
        body = '',
        type = V2_TYPE,
        cursor,
      } = await router.send(context, context.params['instance']!, await operationOf(context))
      // The length of a poll's response is unknown without polling.
      if (path === '/records' && context.request.method === 'HEAD')
        return { status: 200, type, body: Readable.from([]) }
      if (cursor !== undefined) return { status: 200, type, body, headers: { 'kavka-cursor': cursor } }
      if (body.length > 0) return { status: 200, type, body }
      return path === '/offsets' ? jsonAnswer([]) : NO_CONTENT
    },
  })
  const seekTo = (end: number) => async (context: ServiceContext) =>
    ({ name: 'seek-to-time', time: end, ...(await bodyOf(context, partitionsSchema)) }) as const
  return [
    {
      method: 'POST',
      path: '/consumers/:group',
      handle: async (context) => jsonAnswer(await create(context, deps, router)),
    },
    route('DELETE', '', () => ({ name: 'delete' })),
    route('POST', '/subscription', (context) => subscription(context, deps)),
    route('GET', '/subscription', () => ({ name: 'subscription' })),
    route('DELETE', '/subscription', () => ({ name: 'read-from', source: null })),
    route('POST', '/assignments', (context) => assignment(context, deps)),
    route('GET', '/assignments', () => ({ name: 'assignments' })),
    route('POST', '/positions', (context) => seek(context, deps)),
    route('POST', '/positions/beginning', seekTo(OffsetTime.EARLIEST)),
    route('POST', '/positions/end', seekTo(OffsetTime.LATEST)),
    route('GET', '/offsets', async (context) => ({ name: 'committed', ...(await bodyOf(context, partitionsSchema)) })),
    route('POST', '/offsets', async (context) => {
      const listed = (await bodyOf(context, commitSchema)).offsets
      // As in Confluent's REST Proxy, the client names the last record that it has processed.
      const offsets = listed?.map((one) => ({ ...one, offset: one.offset + 1, metadata: one.metadata ?? '' }))
      return { name: 'commit', offsets: offsets ?? null }
    }),
    route('GET', '/records', (context) => {
      const { timeout, cursor, max_bytes: bytesMax = RESPONSE_BYTES_MAX } = queryOf(context, pollSchema)
      const timeoutMs = timeout === undefined ? null : Math.min(timeout, WAIT_MS_MAX)
      const formats = formatsIn(context.request.header('accept'))
      return { name: 'poll', timeoutMs, bytesMax, formats, cursor, isProbe: context.request.method === 'HEAD' }
    }),
  ]
}

async function create(context: ServiceContext, deps: ProxyDeps, router: InstanceRouter): Promise<object> {
  const group = checked(groupName, context.params['group'], 'group')
  const body = await bodyOf(context, createSchema)
  const reset = body['auto.offset.reset'] ?? 'latest'
  const settings = {
    format: body.format ?? 'binary',
    autoOffsetReset: reset === 'smallest' || reset === 'largest' ? OLD_RESET_NAMES[reset] : reset,
    autoCommit: body['auto.commit.enable'] ?? body['enable.auto.commit'] ?? true,
    isolationLevel: body['isolation.level'] ?? 'read_committed',
    fetchMinBytes: Math.max(1, Math.min(body['fetch.min.bytes'] ?? 1, 512 * 1024)),
    timeoutMs: Math.min(body['consumer.request.timeout.ms'] ?? 1_000, WAIT_MS_MAX),
  }
  if (schemaTypeOf(settings.format) !== null) registryFor(deps, clientOf(context))
  const memberName = `rest-consumer-${randomUUID()}`
  const name = body.name ?? memberName
  await router.send(context, name, { name: 'create', settings, memberName })
  const path = `/consumers/${encodeURIComponent(group)}/instances/${encodeURIComponent(name)}`
  return { instance_id: name, base_uri: `${publicUrlOf(context.request)}${path}` }
}

async function subscription(context: ServiceContext, deps: ProxyDeps): Promise<Operation> {
  const { topics, topic_pattern: pattern } = await bodyOf(context, subscriptionSchema)
  if (topics != null && pattern != null)
    throw new RestError(RestCode.ILLEGAL_STATE, 'topics and topic_pattern are mutually exclusive')
  if (pattern != null) {
    topicMatcher(pattern)
    return { name: 'read-from', source: { pattern } }
  }
  if (topics == null) throw new RestError(RestCode.INVALID_FIELD, 'body: expected topics or topic_pattern')
  for (const topic of topics) authorize(deps, clientOf(context), 'Read', 'Topic', topic)
  return { name: 'read-from', source: topics.length === 0 ? null : { topics: [...new Set(topics)].sort() } }
}

async function assignment(context: ServiceContext, deps: ProxyDeps): Promise<Operation> {
  const { partitions } = await bodyOf(context, partitionsSchema)
  await checkReadable(partitions, context, deps)
  return { name: 'read-from', source: partitions.length === 0 ? null : { partitions } }
}

/** Times are resolved here, so the instance may run on a node of an earlier release. A time overrides an offset. */
async function seek(context: ServiceContext, deps: ProxyDeps): Promise<Operation> {
  const { offsets, timestamps } = await bodyOf(context, seekSchema)
  const queries = new Map(
    (timestamps ?? []).map((one) => [`${one.topic}-${one.partition}`, { ...one, time: one.timestamp }]),
  )
  await checkReadable(timestamps ?? [], context, deps)
  const found = await offsetsAtTimes(context.kafka, [...queries.values()], { isolationLevel: 'read_uncommitted' })
  return { name: 'seek', offsets: [...(offsets ?? []), ...found] }
}

async function checkReadable(
  partitions: readonly TopicPartition[],
  context: ServiceContext,
  deps: ProxyDeps,
): Promise<void> {
  for (const [name, ofTopic] of Map.groupBy(partitions, ({ topic }) => topic)) {
    authorize(deps, clientOf(context), 'Read', 'Topic', name)
    const topic = await findTopic(context.kafka, name)
    for (const { partition } of ofTopic) findPartition(topic, partition)
  }
}
