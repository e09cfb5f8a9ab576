/** `POST /v3/clusters/C/topics/T/records`, for one record or a stream of them. */
import type { ProducerRecord } from '@kavka/client'
import type { HttpAnswer, HttpError, HttpRequest, ServiceContext, ServiceRoute } from '@kavka/http'
import { sleep } from '@kavka/kernel'
import { checkCluster, findTopic } from '../requests/find-topic.ts'
import { authorize, clientOf } from '../requests/proxy-node.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { JSON_TYPE } from '../requests/request-fields.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'
import { ObjectSplitter } from './object-splitter.ts'
import type { LentProducer, ProducerPool } from './producer-pool.ts'
import { RecordReaderV3 } from './record-v3.ts'
import type { RecordV3 } from './record-v3.ts'

interface Report {
  readonly status: number
  /** Its `error_code` is the status. */
  readonly json: string
}

interface Production {
  readonly context: ServiceContext
  readonly producer: LentProducer
  readonly deps: ProxyDeps
}

/** A body is processed in slices of this size, which bounds both the memory and the time between two ticks. */
const SLICE_BYTES = 64 * 1024

export function produceV3Route(deps: ProxyDeps, pool: ProducerPool): ServiceRoute {
  const isStream = (request: HttpRequest): boolean =>
    request.header('transfer-encoding') !== null ||
    Number(request.header('content-length')) > deps.options.requestBytesMax
  return {
    method: 'POST',
    path: '/v3/clusters/:cluster/topics/:topic/records',
    isStream,
    handle: async (context) => {
      const { request, params } = context
      checkCluster(params['cluster']!, deps.options.clusterId)
      authorize(deps, clientOf(context), 'Write', 'Topic', params['topic']!)
      const production = { context, deps, producer: pool.lend(context) }
      if (isStream(request)) {
        await findTopic(production.producer.client, params['topic']!, true)
        return streamed(reportsOf(request.streamBody(), production))
      }
      pool.reserve(context)
      const body = await context.readBody()
      const splitter = new ObjectSplitter(Infinity)
      const objects = splitter.push(body)
      if (objects.length > 1 || (objects.length === 1 && (splitter.fault !== null || splitter.isInsideObject)))
        return streamed(reportsOf([body], production))
      const [report] = await produce([body], production)
      return { status: report!.status, type: JSON_TYPE, body: report!.json }
    },
  }
}

function streamed(batches: AsyncIterable<readonly Report[]>): HttpAnswer {
  async function* lines(): AsyncIterable<string> {
    for await (const reports of batches) yield reports.map((report) => `${report.json}\r\n`).join('')
  }
  return { status: 200, type: JSON_TYPE, body: lines(), headers: { 'x-accel-buffering': 'no' } }
}

/** Reads on only after the records so far are acknowledged and the client has read their reports. */
async function* reportsOf(
  body: AsyncIterable<Buffer> | Iterable<Buffer>,
  production: Production,
): AsyncIterable<readonly Report[]> {
  const { context, deps } = production
  const { requestBytesMax } = deps.options
  const splitter = new ObjectSplitter(requestBytesMax)
  for await (const chunk of body) {
    for (let start = 0; start < chunk.length && splitter.fault === null; start += SLICE_BYTES) {
      const objects = splitter.push(chunk.subarray(start, start + SLICE_BYTES))
      while (!context.signal.aborted && deps.clients.throttleMs(clientOf(context), 'produce') > 0)
        await sleep(deps.scheduler, 100)
      if (objects.length > 0) yield await produce(objects, production)
      if (context.signal.aborted) return
    }
    if (splitter.fault !== null) break
  }
  const ended = (code: number, reason: string): Report[] => [failed(new RestError(code, `${reason}; the stream ends`))]
  if (splitter.fault === 'too-large')
    yield ended(RestCode.TOO_LARGE, `A record exceeds ${requestBytesMax} bytes (kavka.rest.proxy.max.request.bytes)`)
  else if (splitter.fault !== null) yield ended(RestCode.BAD_REQUEST, 'Expected a JSON object')
  else if (splitter.isInsideObject) yield ended(RestCode.BAD_REQUEST, 'The last JSON object is incomplete')
}

/** Resolves with one report for each object, in order. */
async function produce(objects: readonly Buffer[], { context, producer, deps }: Production): Promise<Report[]> {
  try {
    const topic = await findTopic(producer.client, context.params['topic']!, true)
    const reader = new RecordReaderV3(topic, clientOf(context), deps)
    const items: (RecordV3 | Report)[] = []
    const records: ProducerRecord[] = []
    for (const object of objects) {
      try {
        const read = reader.read(object)
        const item = 'record' in read ? read : await read
        items.push(item)
        records.push(item.record)
      } catch (error) {
        items.push(failed(context.errorOf(error)))
      }
    }
    const outcomes = await producer.sendIndependently(records)
    const times = new Map<number, string>()
    const names = JSON.stringify({ error_code: 200, cluster_id: deps.options.clusterId, topic_name: topic.name })
    const start = `${names.slice(0, -1)},"partition_id":`
    let index = 0
    return items.map((item) => {
      if (!('record' in item)) return item
      const outcome = outcomes[index++]!
      if (!outcome.ok) return failed(outcome.error)
      const { partition, offset, timestamp } = outcome.value
      const time = times.getOrInsertComputed(timestamp, isoTimeOf)
      return { status: 200, json: `${start}${partition},"offset":${offset},"timestamp":"${time}"${item.reported}}` }
    })
  } catch (error) {
    const report = failed(context.errorOf(error))
    return objects.map(() => report)
  }
}

function isoTimeOf(timestamp: number): string {
  return new Date(timestamp).toISOString()
}

function failed({ status, message }: HttpError): Report {
  return { status, json: JSON.stringify({ error_code: status, message }) }
}
