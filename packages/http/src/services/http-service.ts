/** An API with its own paths, media types and error bodies: the console, the schema registry or the REST Proxy. */
import type { HttpAnswer, HttpRequest } from '@kavka/network'
import type { SessionRoute } from '../access/session-routes.ts'
import type { HttpError } from '../http-error.ts'
import type { CallerContext, RouteDeclaration } from '../routes/route.ts'

export interface ServiceContext extends CallerContext {
  /** The path parameters, percent-decoded. */
  readonly params: Readonly<Record<string, string>>
  readonly query: URLSearchParams
  readonly request: HttpRequest
  /** Throws a 413 error for a body above the service's limit, and a 408 error for a body that arrives too slowly. */
  readBody(): Promise<Buffer>
  /** Undefined for an empty body. Limits nesting and the number of values, but does not check `Content-Type`. */
  readJson(): Promise<unknown>
  /** Converts a failure that occurs after the response has begun, and logs it if it is unexpected. */
  readonly errorOf: (error: unknown) => HttpError
}

export interface ServiceRoute extends Pick<RouteDeclaration, 'method' | 'writes' | 'scansRecords'> {
  /** The whole path, as in `/subjects/:subject`. A trailing slash in a request is ignored. */
  readonly path: string
  /** The request counts toward the service's limit of open streams. */
  readonly isStream?: boolean | ((request: HttpRequest) => boolean)
  /** A browser's `EventSource` cannot set headers, so the route also accepts a bearer token as `?access_token=`. */
  readonly acceptsQueryToken?: boolean
  /** Throw an `HttpError`, or an error of the Kafka client, for an expected failure. */
  handle(context: ServiceContext): HttpAnswer | Promise<HttpAnswer>
}

export interface HttpService {
  /** On a shared port, the service receives every path that starts with the first segment of one of its routes. */
  readonly routes: readonly (ServiceRoute | SessionRoute)[]
  /** Formats every failure, including those of authentication and limits. The error's headers are added afterwards. */
  errorAnswer(error: HttpError, request: HttpRequest): HttpAnswer
  /** Replies to `Peers.call` of another broker, and must not reject. `signal` aborts if the caller gives up. */
  readonly answerPeer?: (payload: Buffer, signal: AbortSignal) => Promise<Buffer>
  /** Called when the node stops, while it can still reach the other nodes. */
  close?(): void | Promise<void>
}
