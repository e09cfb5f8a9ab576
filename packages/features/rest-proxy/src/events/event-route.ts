/** `GET /topics/T/events`: the records of a topic as server-sent events. */
import { Consumer, offsetsAt, OffsetTime } from '@kavka/client'
import type { ConsumerRecord, TopicView } from '@kavka/client'
import { textEventStream } from '@kavka/http'
import type { HttpAnswer, HttpError, HttpRequest, ServiceContext, ServiceRoute } from '@kavka/http'
import { sleep } from '@kavka/kernel'
import * as z from 'zod'
import { formatName } from '../formats/format.ts'
import { RecordRenderer, renderUndecodable } from '../formats/record-renderer.ts'
import { findPartition, findTopic } from '../requests/find-topic.ts'
import { authorize, clientOf } from '../requests/proxy-node.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { offsetsAtTimes } from '../requests/read-positions.ts'
import { FETCH_PROPERTIES, RecordFeed } from '../requests/record-feed.ts'
import { numberText, queryOf, time } from '../requests/request-fields.ts'
import { errorBodyOf, isTransient, RestCode, RestError } from '../requests/rest-error.ts'
import { eventIdOf, offsetsIn } from './event-id.ts'

const TYPE = 'text/event-stream'
/** The ID of an event must fit into the request headers when the client reconnects. */
const PARTITIONS_MAX = 500
const TOPIC_CHECK_MS = 5_000
const CHUNK_LENGTH = 64 * 1024
const POLL_MS = 1_000
const RETRY = 'retry: 1000\n'

const querySchema = z.object({
  format: formatName.default('json'),
  from: z
    .union(
      [z.enum(['earliest', 'latest']), time],
      'expected earliest, latest, an ISO 8601 time or milliseconds since the epoch',
    )
    .default('latest'),
  partitions: z
    .string()
    .transform((list) => list.split(','))
    .pipe(z.array(numberText))
    .optional(),
  'isolation.level': z.enum(['read_committed', 'read_uncommitted']).default('read_committed'),
  last_event_id: z.string().optional(),
})

type Query = z.infer<typeof querySchema>

export function eventRoute(deps: ProxyDeps): ServiceRoute {
  return {
    method: 'GET',
    path: '/topics/:topic/events',
    isStream: true,
    acceptsQueryToken: true,
    handle: async (context) => {
      const { signal, errorOf } = context
      const events = new TopicEvents(queryOf(context, querySchema), context, deps).chunks()
      const format = { value: (chunk: string) => chunk, failure: failureEvent }
      const body = await textEventStream(events, { scheduler: deps.scheduler, signal, errorOf }, format)
      return { status: 200, type: TYPE, body, headers: { 'x-accel-buffering': 'no' } }
    },
  }
}

/** An `EventSource` gives up after any status but 200, so a temporary failure of a reconnection is sent as an event. */
export function reconnectionAnswer(error: HttpError, request: HttpRequest): HttpAnswer | null {
  const isReconnection = request.header('accept') === TYPE && request.header('last-event-id') !== null
  return isReconnection && isTransient(error) ? { status: 200, type: TYPE, body: RETRY + failureEvent(error) } : null
}

function failureEvent(error: HttpError): string {
  return `event: failure\ndata: ${JSON.stringify(errorBodyOf(error))}\n\n`
}

class TopicEvents {
  readonly #query: Query
  readonly #context: ServiceContext
  readonly #deps: ProxyDeps
  readonly #consumer: Consumer
  readonly #feed: RecordFeed
  #topicId = ''
  /** The next offset to send, by partition. */
  #offsets: (number | undefined)[] = []

  constructor(query: Query, context: ServiceContext, deps: ProxyDeps) {
    this.#query = query
    this.#context = context
    this.#deps = deps
    authorize(deps, clientOf(context), 'Read', 'Topic', context.params['topic']!)
    context.signal.throwIfAborted()
    const properties = {
      ...FETCH_PROPERTIES,
      'auto.offset.reset': 'earliest',
      'isolation.level': query['isolation.level'],
    }
    this.#consumer = new Consumer(...deps.clients.argumentsFor(clientOf(context), 'fetch', properties))
    this.#feed = new RecordFeed(this.#consumer, deps.readBudget, () => context.request.closeIfStalled?.())
    context.signal.addEventListener('abort', () => {
      this.#consumer.abort()
      this.#feed.close()
    })
  }

  /** The consumer fetches only while the client reads, so a slow client costs no memory beyond the current fetches. */
  async *chunks(): AsyncIterable<string> {
    const { scheduler, clients } = this.#deps
    const client = clientOf(this.#context)
    let renderer = new RecordRenderer(this.#query.format, client, this.#deps)
    const given = this.#context.request.header('last-event-id') ?? this.#query.last_event_id ?? ''
    let topic = await this.#follow(given === '' ? null : given)
    // A client that disconnects before its first record resumes from this ID.
    yield `${RETRY}id: ${this.#eventId}\nevent: start\ndata: {}\n\n`
    for (let checkedMs = scheduler.monotonicMs(); !this.#context.signal.aborted;) {
      const throttleMs = clients.throttleMs(client, 'fetch')
      if (throttleMs > 0) await sleep(scheduler, Math.min(throttleMs, POLL_MS))
      else yield* this.#nextPage(renderer)
      if (scheduler.monotonicMs() - checkedMs < TOPIC_CHECK_MS) continue
      checkedMs = scheduler.monotonicMs()
      renderer = new RecordRenderer(this.#query.format, client, this.#deps)
      const { topicId, partitions } = await findTopic(this.#consumer.client, topic.name)
      if (topicId !== topic.topicId || partitions.length !== topic.partitions.length)
        topic = await this.#follow(this.#eventId)
    }
    this.#context.signal.throwIfAborted()
  }

  /** A stream that has begun keeps waiting for memory. */
  async *#nextPage(renderer: RecordRenderer): AsyncIterable<string> {
    await this.#feed.fetch(POLL_MS, CHUNK_LENGTH, this.#context.signal).catch((error: unknown) => {
      if (!(error instanceof RestError && error.errorCode === RestCode.NO_READ_MEMORY)) throw error
    })
    yield* this.#render(this.#feed.take(Infinity), renderer)
    this.#feed.settle()
  }

  get #eventId(): string {
    return eventIdOf(this.#topicId, this.#offsets)
  }

  /** A partition that `eventId` lacks was created later, so it is read from its start. */
  async #follow(eventId: string | null): Promise<TopicView> {
    const topic = await findTopic(this.#consumer.client, this.#context.params['topic']!)
    const numbers = this.#query.partitions ?? topic.partitions.map(({ partition }) => partition)
    if (numbers.length > PARTITIONS_MAX) {
      const message = `A stream reads at most ${PARTITIONS_MAX} partitions; select some with the partitions parameter`
      throw new RestError(RestCode.INVALID_FIELD, message)
    }
    const partitions = numbers.map((number) => ({
      topic: topic.name,
      partition: findPartition(topic, number).partition,
    }))
    const known = eventId === null ? null : offsetsIn(eventId, topic.topicId)
    const starts = known === null ? await this.#startsOf(partitions) : numbers.map((number) => known[number] ?? 0)
    this.#topicId = topic.topicId
    this.#offsets = []
    this.#consumer.assign(partitions)
    partitions.forEach((partition, index) => {
      this.#offsets[partition.partition] = starts[index]
      this.#consumer.seek(partition, starts[index]!)
    })
    return topic
  }

  async #startsOf(partitions: Consumer['assignment']): Promise<readonly number[]> {
    const { from, 'isolation.level': isolationLevel } = this.#query
    const { client } = this.#consumer
    if (typeof from === 'string')
      return offsetsAt(client, partitions, from === 'latest' ? OffsetTime.LATEST : OffsetTime.EARLIEST, {
        isolationLevel,
      })
    const queries = partitions.map((partition) => ({ ...partition, time: from }))
    return (await offsetsAtTimes(client, queries, { isolationLevel })).map(({ offset }) => offset)
  }

  async *#render(records: readonly ConsumerRecord[], renderer: RecordRenderer): AsyncIterable<string> {
    let chunk = ''
    for (const record of records) {
      const text = await renderer.render(record)
      this.#offsets[record.partition] = record.offset + 1
      const event = text.ok
        ? `data: ${text.value}`
        : `event: undecodable\ndata: ${renderUndecodable(record, text.error)}`
      chunk += `id: ${this.#eventId}\n${event}\n\n`
      this.#deps.counts.delivered.events++
      if (chunk.length < CHUNK_LENGTH) continue
      yield chunk
      chunk = ''
    }
    if (chunk !== '') yield chunk
  }
}
