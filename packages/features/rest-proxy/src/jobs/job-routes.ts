/** The routes below `/share-groups`, with which a stateless worker takes and acknowledges jobs. */
import { AcknowledgeType, ClientError } from '@kavka/client'
import type { HttpAnswer, HttpClient, ServiceContext, ServiceRoute } from '@kavka/http'
import { every, sleep } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import * as z from 'zod'
import { formatName } from '../formats/format.ts'
import { RecordRenderer, renderUndecodable } from '../formats/record-renderer.ts'
import { callPeer } from '../requests/peer-messages.ts'
import { authorize, clientKeyOf, clientOf } from '../requests/proxy-node.ts'
import {
  bodyOf,
  checked,
  groupName,
  integer,
  limit,
  JSON_TYPE,
  jsonAnswer,
  topicName,
  WAIT_MS_MAX,
} from '../requests/request-fields.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'
import { JobQueue } from './job-queue.ts'
import type { QueueDeps, QueueOptions } from './job-queue.ts'
import { LOCK_LOST } from './job-session.ts'
import type { Acknowledgement, Job } from './job-session.ts'
import { parseReceipt, receiptText } from './receipt.ts'

/** Forwarded to the node that holds the session. The reply is the result of `JobSession.acknowledge`. */
export interface AcknowledgeCall {
  readonly kind: 'acknowledge'
  readonly client: HttpClient
  readonly group: string
  readonly sessionId: string
  readonly acknowledgements: readonly Acknowledgement[]
}

const JOBS_MAX = 500
/** Releasing a job would use up a delivery attempt, so a response with more decoded bytes than this is streamed. */
const PAGE_BYTES = 1024 * 1024
const EXPIRY_CHECK_MS = 1_000
const FORWARD_TIMEOUT_MS = 15_000
const TYPES = {
  accept: AcknowledgeType.ACCEPT,
  release: AcknowledgeType.RELEASE,
  reject: AcknowledgeType.REJECT,
  renew: AcknowledgeType.RENEW,
} as const

const takeSchema = z.strictObject({
  topics: z.array(topicName).min(1).max(100),
  format: formatName.default('json'),
  max_records: integer(1, JOBS_MAX).default(1),
  timeout: limit,
})
const receiptsSchema = z
  .array(z.string().refine((text) => parseReceipt(text) !== null, 'expected a receipt'))
  .max(JOBS_MAX)
  .default([])
const acknowledgeSchema = z.strictObject({
  accept: receiptsSchema,
  release: receiptsSchema,
  reject: receiptsSchema,
  renew: receiptsSchema,
})

export class Jobs {
  readonly #deps: QueueDeps
  /** The queue that new requests use. */
  readonly #current = new Map<string, JobQueue>()
  /** Also has the failed queues that still hold jobs. */
  readonly #queues = new Map<JobQueue, string>()
  #timer: TimerHandle | null = null
  #isClosed = false

  constructor(deps: QueueDeps) {
    this.#deps = deps
  }

  get routes(): readonly ServiceRoute[] {
    return [
      { method: 'POST', path: '/share-groups/:group/jobs', handle: (context) => this.#take(context) },
      {
        method: 'POST',
        path: '/share-groups/:group/acknowledgements',
        handle: (context) => this.#acknowledge(context),
      },
    ]
  }

  /** A session of another user or group is treated like an unknown one. */
  async acknowledgeHere({
    client,
    group,
    sessionId,
    acknowledgements,
  }: AcknowledgeCall): Promise<readonly (string | null)[]> {
    for (const queue of this.#queues.keys()) {
      const session = queue.session(sessionId)
      const { options } = queue
      if (session === null || options.group !== group || options.client.principal.name !== client.principal.name)
        continue
      for (const topic of options.topics) authorize(this.#deps, client, 'Read', 'Topic', topic)
      return session.acknowledge(acknowledgements)
    }
    return acknowledgements.map(() => LOCK_LOST)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    await Promise.all(Array.from(this.#queues.keys(), (queue) => queue.close()))
  }

  async #take(context: ServiceContext): Promise<HttpAnswer> {
    const { request, signal, memory } = context
    const client = clientOf(context)
    const group = checked(groupName, context.params['group'], 'group')
    const body = await bodyOf(context, takeSchema)
    const topics = [...new Set(body.topics)].sort()
    authorize(this.#deps, client, 'Read', 'Group', group)
    for (const topic of topics) authorize(this.#deps, client, 'Read', 'Topic', topic)
    const renderer = new RecordRenderer(body.format, client, this.#deps)
    // Acquired jobs cannot wait for memory, so the request waits first. It holds nothing while it waits for jobs.
    await memory.reserve(2 * PAGE_BYTES, signal)
    memory.resize(0)
    const pageLimit = () => ({ bytesLeft: PAGE_BYTES, recordBytesMax: memory.recordBytesMax })
    const timeoutMs = Math.min(body.timeout ?? 1_000, WAIT_MS_MAX)
    const wanted = { recordsMax: body.max_records, timeoutMs, signal, limit: pageLimit() }
    const { session, jobs, rest } = await this.#queueFor({ client, group, topics }).take(wanted)
    const deliveries = jobs.map(({ delivery }) => delivery)
    let isRendered = false
    // The locks of jobs that were never decoded expire.
    const settle = (): void => {
      if (isRendered && request.isAnswered()) this.#deps.counts.delivered.jobs += deliveries.length
      else void session.acknowledge(deliveries.map((delivery) => ({ delivery, type: AcknowledgeType.RELEASE })))
    }
    if (request.signal.aborted) settle()
    else request.signal.addEventListener('abort', settle)
    const render = async (page: readonly Job[]): Promise<string> => {
      const texts: string[] = []
      for (const { delivery, record } of page) {
        const receipt = receiptText({ nodeId: this.#deps.options.nodeId, sessionId: session.id, delivery })
        const fields = { delivery_count: record.deliveryCount, receipt }
        const text = await renderer.render(record, fields)
        texts.push(text.ok ? text.value : renderUndecodable(record, text.error, fields))
      }
      const text = texts.join(',')
      memory.resize(rest.reduce((sum, { records }) => sum + records.retainedBytes, 2 * (PAGE_BYTES + text.length)))
      return text
    }
    const start = `{"jobs":[${await render(jobs)}`
    const end = `],"lock_timeout_ms":${jobs.length === 0 ? null : session.lockTimeoutMs}}`
    isRendered = rest.length === 0
    if (isRendered) return { status: 200, type: JSON_TYPE, body: start + end }
    const { scheduler } = this.#deps
    async function* chunks(): AsyncIterable<string> {
      yield start
      for (const acquired of rest) {
        while (acquired.records.count > 0) {
          await sleep(scheduler, 0)
          const page = await session.decode(acquired, pageLimit())
          for (const { delivery } of page) deliveries.push(delivery)
          if (page.length > 0) yield `,${await render(page)}`
        }
      }
      isRendered = true
      yield end
    }
    return { status: 200, type: JSON_TYPE, body: chunks() }
  }

  async #acknowledge(context: ServiceContext): Promise<HttpAnswer> {
    const client = clientOf(context)
    const group = context.params['group']!
    authorize(this.#deps, client, 'Read', 'Group', group)
    const items = Object.entries(await bodyOf(context, acknowledgeSchema)).flatMap(([name, receipts]) =>
      receipts.map((receipt) => ({ receipt, ...parseReceipt(receipt)!, type: TYPES[name as keyof typeof TYPES] })),
    )
    if (new Set(items.map(receiptText)).size < items.length)
      throw new RestError(RestCode.INVALID_FIELD, 'body: a receipt appears more than once')
    const failed: { readonly receipt: string; readonly message: string }[] = []
    for (const ofSession of Map.groupBy(items, ({ nodeId, sessionId }) => `${nodeId} ${sessionId}`).values()) {
      const { nodeId, sessionId } = ofSession[0]!
      const acknowledgements = ofSession.map(({ delivery, type }) => ({ delivery, type }))
      const errors = await this.#acknowledgeAt(nodeId, {
        kind: 'acknowledge',
        client,
        group,
        sessionId,
        acknowledgements,
      })
      for (const [index, message] of errors.entries()) {
        if (message !== null) failed.push({ receipt: ofSession[index]!.receipt, message })
      }
    }
    if (failed[0] === undefined) return jsonAnswer({ failed }, JSON_TYPE)
    const message = `${failed.length} of ${items.length} acknowledgements failed, and their jobs may be delivered again: ${failed[0].message}`
    return jsonAnswer({ error_code: RestCode.ILLEGAL_STATE, message, failed }, JSON_TYPE, 409)
  }

  async #acknowledgeAt(nodeId: number, call: AcknowledgeCall): Promise<readonly (string | null)[]> {
    if (nodeId === this.#deps.options.nodeId) return this.acknowledgeHere(call)
    const all = (message: string): string[] => call.acknowledgements.map(() => message)
    try {
      const reply = await callPeer(this.#deps, nodeId, call, { timeoutMs: FORWARD_TIMEOUT_MS })
      return reply === null ? all(LOCK_LOST) : (JSON.parse(reply.body!.toString()) as (string | null)[])
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      return all(`Node ${nodeId}, which holds the lock of the job, is unreachable`)
    }
  }

  #queueFor(options: QueueOptions): JobQueue {
    if (this.#isClosed) throw new RestError(RestCode.UNAVAILABLE, 'The node is shutting down; retry')
    this.#timer ??= every(this.#deps.scheduler, EXPIRY_CHECK_MS, () => this.#expire())
    const key = JSON.stringify([clientKeyOf(options.client), options.group, options.topics])
    const current = this.#current.get(key)
    if (current !== undefined && !current.hasFailed) return current
    const queue = new JobQueue(options, this.#deps)
    this.#current.set(key, queue)
    this.#queues.set(queue, key)
    return queue
  }

  #expire(): void {
    for (const [queue, key] of this.#queues) {
      if (queue.expire()) continue
      this.#queues.delete(queue)
      if (this.#current.get(key) === queue) this.#current.delete(key)
      void queue.close()
    }
  }
}
