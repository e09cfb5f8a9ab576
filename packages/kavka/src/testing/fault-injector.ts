/**
 * Fault injection for `cluster.answer`: intercepts requests before the node's handlers to fail them, delay them or
 * close their connection.
 */
import { sleep } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { NodeParts } from '@kavka/node'
import { ErrorCode, Reader, standardApis, Writer } from '@kavka/protocol'
import type {
  ApiDescription,
  ApiName as ProtocolApiName,
  ErrorName as ProtocolErrorName,
  ExtensionApiName,
} from '@kavka/protocol'
import type { Answer, ApiName, ErrorName, PendingAnswer } from '../testing.ts'
import { errorResponseOf, withErrors } from './error-response.ts'
import { checkNames } from '../library/known-names.ts'

type Table = NonNullable<NodeParts['tables']['broker']>
type Handler = NonNullable<ReturnType<Table['handlerOf']>>
type Handled = Awaited<ReturnType<Handler['handle']>>

/**
 * `testing.ts` cannot import types, so it has its own lists of names. This type compiles only while those lists match
 * the actual names exactly.
 */
type Exact<Listed extends Actual, Actual extends Again, Again = Listed> = Listed

const answerNames: Readonly<Record<keyof Answer, true>> = {
  error: true,
  close: true,
  delayMs: true,
  topic: true,
  group: true,
  node: true,
  clientId: true,
  times: true,
}

interface Fault {
  readonly apiKey: number
  readonly answer: Answer
  readonly errorCode: number
  given: number
  isOver: boolean
}

interface Call {
  readonly api: ApiDescription
  readonly apiVersion: number
  readonly request: unknown
}

/** The parts of a request that faults are matched against. */
interface RequestInfo {
  readonly nodeId: number
  readonly clientId: string
  readonly request: unknown
  /** Newer API versions identify topics by ID. */
  readonly topicNameOf: (id: string) => string | null
}

export class FaultInjector {
  readonly #scheduler: Scheduler
  readonly #faults = new Set<Fault>()

  constructor(deps: { readonly scheduler: Scheduler }) {
    this.#scheduler = deps.scheduler
  }

  add(api: Exact<ApiName, Exclude<ProtocolApiName, ExtensionApiName>>, answer: Answer): PendingAnswer {
    checkNames('cluster.answer', answer, answerNames)
    const order: Fault = { apiKey: keyOf(api), answer, errorCode: codeOf(answer.error), given: 0, isOver: false }
    this.#faults.add(order)
    return {
      get given() {
        return order.given
      },
      cancel: () => void this.#faults.delete(order),
    }
  }

  /** Wraps the node's handlers so that they check for injected faults first. */
  intercept(table: Table, nodeId: number, topicNameOf: RequestInfo['topicNameOf']): void {
    const { handlerOf } = table
    table.handlerOf = (apiKey) => {
      const handler = handlerOf.call(table, apiKey)
      if (handler === null || this.#faults.size === 0) return handler
      return {
        ...handler,
        handle: (request, context) => {
          const order = this.#take(apiKey, { nodeId, clientId: context.clientId, request, topicNameOf })
          if (order === null) return handler.handle(request, context)
          return this.#inject(order, { api: handler.api, apiVersion: context.apiVersion, request }, () =>
            handler.handle(request, context),
          )
        },
      }
    }
  }

  #take(apiKey: number, requestInfo: RequestInfo): Fault | null {
    for (const order of this.#faults) {
      if (order.apiKey !== apiKey || !matches(order.answer, requestInfo)) continue
      order.given++
      if (order.given >= (order.answer.times ?? 1)) this.#faults.delete(order)
      return order
    }
    return null
  }

  async #inject(
    { answer, errorCode }: Fault,
    { api, apiVersion, request }: Call,
    handle: () => Handled | Promise<Handled>,
  ): Promise<Handled> {
    const { close, delayMs = 0, error } = answer
    if (delayMs > 0) await sleep(this.#scheduler, delayMs)
    if (close === 'before') return { kind: 'close', reason: 'injected by cluster.answer' }
    const errorResponse = error === undefined ? null : errorResponseOf(api.name, request, errorCode)
    if (errorResponse !== null) return { kind: 'response', body: writable(api, apiVersion, errorResponse) }
    const handled = await handle()
    if (close === 'after') return { kind: 'close', reason: 'injected by cluster.answer' }
    if (error === undefined || handled.kind !== 'response') return handled
    return {
      kind: 'response',
      body: writable(api, apiVersion, withErrors(complete(api, apiVersion, handled.body), errorCode)),
    }
  }
}

/** Fills in the fields that handlers omit because they have default values, such as error codes. */
function complete(
  { responseCodec }: ApiDescription,
  apiVersion: number,
  body: object,
): Readonly<Record<string, unknown>> {
  const writer = new Writer()
  responseCodec.encode(writer, body, apiVersion)
  return responseCodec.decode(new Reader(writer.toBuffer()), apiVersion) as Readonly<Record<string, unknown>>
}

/** Some versions have no top-level error code. */
function writable({ responseCodec }: ApiDescription, apiVersion: number, body: object): object {
  try {
    responseCodec.encode(new Writer(), body, apiVersion)
    return body
  } catch {
    return { ...body, errorCode: ErrorCode.NONE }
  }
}

function matches({ topic, group, node, clientId }: Answer, requestInfo: RequestInfo): boolean {
  if (node !== undefined && node !== requestInfo.nodeId) return false
  if (clientId !== undefined && clientId !== requestInfo.clientId) return false
  return [topic, group].every((name) => name === undefined || names(requestInfo.request, name, requestInfo.topicNameOf))
}

function names(message: unknown, name: string, topicNameOf: RequestInfo['topicNameOf']): boolean {
  if (typeof message === 'string') return message === name || topicNameOf(message) === name
  if (typeof message !== 'object' || message === null || Buffer.isBuffer(message)) return false
  return Object.values(message).some((part) => names(part, name, topicNameOf))
}

function keyOf(name: string): number {
  for (const api of standardApis) if (api.name === name) return api.key
  throw new Error(
    `cluster.answer: unknown API ${name}; use a Kafka protocol name, such as Produce, Fetch, Metadata or JoinGroup`,
  )
}

function codeOf(name: Exact<ErrorName, ProtocolErrorName> | undefined): number {
  if (name === undefined) return ErrorCode.NONE
  const code = (ErrorCode as Readonly<Record<string, number>>)[name]
  if (code === undefined)
    throw new Error(`cluster.answer: unknown error ${name}; use a Kafka protocol name, such as NOT_LEADER_OR_FOLLOWER`)
  return code
}
