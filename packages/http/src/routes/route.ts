/** Routes as data: validation, read-only mode and the OpenAPI document all derive from these declarations. */
import type { ClientProperties, Consumer, KafkaClient, Producer } from '@kavka/client'
import type { Principal } from '@kavka/network'
import type * as z from 'zod'
import type { ReadMemory } from '../serving/read-budget.ts'

export const API_ROOT = '/api/v1'

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

/** Kafka clients that act as the request's principal on every broker. */
export interface KafkaAccess {
  /** All requests of the principal share this client. Do not close it, and do not use it for long polls. */
  readonly kafka: KafkaClient
  /** These clients have their own connections, which are closed when the request ends. */
  readonly openClient: (properties?: ClientProperties) => KafkaClient
  readonly openProducer: (properties?: ClientProperties) => Producer
  readonly openConsumer: (properties?: ClientProperties) => Consumer
}

/** What the routes of all HTTP APIs receive. */
export interface CallerContext extends KafkaAccess {
  readonly principal: Principal
  /** The client's IP address. */
  readonly clientHost: string
  /** Aborts when the response is complete, the client disconnects, or the client's credentials are no longer valid. */
  readonly signal: AbortSignal
  /** The request's part of the node's read budget, until `signal` aborts. Pass it to a `RecordScan`. */
  readonly memory: ReadMemory
}

export interface RouteContext<Params = unknown, Query = unknown, Body = unknown> extends CallerContext {
  readonly params: Params
  readonly query: Query
  readonly body: Body
  /** The path that a reverse proxy removed from the request, or ''. Every path in a response starts with it. */
  readonly pathPrefix: string
}

export interface RouteDeclaration<Params = unknown, Query = unknown, Body = unknown> {
  readonly method: Method
  /** The path relative to `/api/v1`. Parameters are written as in `/topics/:topic`. */
  readonly path: string
  readonly summary: string
  readonly params?: z.ZodType<Params>
  /** Values are strings. A key that is repeated, or declared as an array, yields an array. */
  readonly query?: z.ZodType<Query>
  readonly body?: z.ZodType<Body>
  /** Read-only mode rejects routes that write. By default, every method except GET counts as a write. */
  readonly writes?: boolean
  /** The route starts only when `memory` has room for a scan, so that even a stream can respond with status 429. */
  readonly scansRecords?: boolean
}

export interface JsonRoute<Params, Query, Body, Response> extends RouteDeclaration<Params, Query, Body> {
  readonly response: z.ZodType<Response>
  /** Default: 200. */
  readonly status?: number
  handle(context: RouteContext<Params, Query, Body>): NoInfer<Response> | Promise<NoInfer<Response>>
}

export interface EventRoute<Params, Query, Body, Event> extends RouteDeclaration<Params, Query, Body> {
  readonly event: z.ZodType<Event>
  stream(context: RouteContext<Params, Query, Body>): AsyncIterable<NoInfer<Event>>
}

export interface Download {
  readonly contentType: string
  readonly fileName: string
  readonly chunks: AsyncIterable<string | Uint8Array>
}

export interface DownloadRoute<Params, Query, Body> extends RouteDeclaration<Params, Query, Body> {
  readonly contentTypes: readonly string[]
  download(context: RouteContext<Params, Query, Body>): Download | Promise<Download>
}

export type Route =
  | ({ readonly kind: 'json' } & JsonRoute<unknown, unknown, unknown, unknown>)
  | ({ readonly kind: 'events' } & EventRoute<unknown, unknown, unknown, unknown>)
  | ({ readonly kind: 'download' } & DownloadRoute<unknown, unknown, unknown>)

export function route<Params, Query, Body, Response>(declared: JsonRoute<Params, Query, Body, Response>): Route {
  return { kind: 'json', ...declared }
}

/** A route that responds with server-sent events. */
export function eventRoute<Params, Query, Body, Event>(declared: EventRoute<Params, Query, Body, Event>): Route {
  return { kind: 'events', ...declared }
}

/** A route that streams a file. */
export function downloadRoute<Params, Query, Body>(declared: DownloadRoute<Params, Query, Body>): Route {
  return { kind: 'download', ...declared }
}

export function isWrite({ method, writes }: Pick<RouteDeclaration, 'method' | 'writes'>): boolean {
  return writes ?? method !== 'GET'
}
