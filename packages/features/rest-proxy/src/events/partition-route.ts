/** `GET /topics/T/partitions/P/records`: reads from an offset, without a group or an instance. */
import { Consumer, offsetsAt, OffsetTime } from '@kavka/client'
import type { ServiceRoute } from '@kavka/http'
import * as z from 'zod'
import { formatName, formatsIn, mediaTypeOf } from '../formats/format.ts'
import { RecordRenderer, RESPONSE_BYTES_MAX } from '../formats/record-renderer.ts'
import { findPartition, findTopic } from '../requests/find-topic.ts'
import { authorize, clientOf } from '../requests/proxy-node.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { fetchUntilEnds } from '../requests/read-positions.ts'
import { FETCH_PROPERTIES, RecordFeed } from '../requests/record-feed.ts'
import { limit, numberText, queryOf, WAIT_MS_MAX } from '../requests/request-fields.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'

/** Leaves time for the first fetch. */
const WAIT_MS_MIN = 500

const querySchema = z.object({
  offset: numberText,
  timeout: limit,
  max_bytes: limit,
  format: formatName.optional(),
  'isolation.level': z.enum(['read_committed', 'read_uncommitted']).default('read_committed'),
})

export function partitionRoute(deps: ProxyDeps): ServiceRoute {
  return {
    method: 'GET',
    path: '/topics/:topic/partitions/:partition/records',
    handle: async (context) => {
      const { params, request, kafka, signal } = context
      const client = clientOf(context)
      const query = queryOf(context, querySchema)
      const format = query.format ?? formatsIn(request.header('accept'))[0] ?? 'binary'
      authorize(deps, client, 'Read', 'Topic', params['topic']!)
      deps.clients.checkThrottle(client, 'fetch')
      const renderer = new RecordRenderer(format, client, deps)
      const topic = await findTopic(kafka, params['topic']!)
      const partition = { topic: topic.name, partition: findPartition(topic, params['partition']!).partition }
      const [end] = await offsetsAt(kafka, [partition], OffsetTime.LATEST)
      if (query.offset > end!)
        throw new RestError(
          RestCode.INVALID_FIELD,
          `Offset ${query.offset} is after the end offset ${end} (OFFSET_OUT_OF_RANGE)`,
        )
      signal.throwIfAborted()
      const isolationLevel = query['isolation.level']
      const properties = { ...FETCH_PROPERTIES, 'auto.offset.reset': 'earliest', 'isolation.level': isolationLevel }
      const consumer = new Consumer(...deps.clients.argumentsFor(client, 'fetch', properties))
      const feed = new RecordFeed(consumer, deps.readBudget)
      using reading = new DisposableStack()
      reading.defer(() => feed.close())
      reading.defer(() => consumer.abort())
      signal.addEventListener('abort', () => reading.dispose())
      consumer.assign([partition])
      consumer.seek(partition, query.offset)
      const bytesMax = query.max_bytes ?? RESPONSE_BYTES_MAX
      const fetch = (timeoutMs: number): Promise<boolean> =>
        feed.fetch(timeoutMs, bytesMax, signal).then(() => feed.records.length > 0)
      const startedMs = deps.scheduler.monotonicMs()
      const hasRecords = await fetch(Math.min(Math.max(query.timeout ?? 1_000, WAIT_MS_MIN), WAIT_MS_MAX))
      if (!hasRecords && query.offset < end!) {
        const [offset] = await offsetsAt(kafka, [partition], OffsetTime.LATEST, { isolationLevel })
        // The position is null while an offset before the log start offset is being reset.
        const read = { fetch, position: () => consumer.position(partition) ?? query.offset }
        await fetchUntilEnds(read, { ends: [{ ...partition, offset: offset! }], startedMs }, deps.scheduler)
      }
      const { body, count } = await renderer.renderFirst(feed.records, bytesMax)
      deps.counts.delivered.partition += count
      return { status: 200, type: mediaTypeOf(format), body }
    },
  }
}
