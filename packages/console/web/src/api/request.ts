import type { ErrorBody, SessionInfo } from '@kavka/http'
import { queryClient, SESSION_KEY } from './query-client.ts'
import { ROOT_URL } from './root.ts'

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
export type Query = Readonly<Record<string, string | number | boolean | undefined>>

/** The code of a request that got no response from the node. */
export const UNREACHABLE = 'NODE_UNREACHABLE'

export class ApiError extends Error {
  readonly status: number
  readonly code: string

  constructor(status: number, code: string, message: string) {
    super(message)
    this.status = status
    this.code = code
  }
}

/** The resource was deleted or denied, so its last data must not be shown. */
export function isGone(error: unknown): boolean {
  return error instanceof ApiError && (error.status === 403 || error.status === 404)
}

/** The node is at a limit, and a later attempt can succeed. An event stream reports only the code. */
export function isBusy(error: unknown): error is ApiError {
  return error instanceof ApiError && (error.status === 429 || error.code === 'READ_MEMORY_EXHAUSTED')
}

/** A template tag that encodes the names in a path. */
export function path(parts: TemplateStringsArray, ...names: readonly (string | number)[]): string {
  return String.raw(parts, ...names.map((name) => encodeURIComponent(name)))
}

/** Appends the parameters that have a value. */
export function withQuery(resource: string, query: Query): string {
  const pairs = Object.entries(query).flatMap(([key, value]) =>
    value === undefined || value === '' ? [] : [[key, String(value)]],
  )
  return pairs.length === 0 ? resource : `${resource}${resource.includes('?') ? '&' : '?'}${new URLSearchParams(pairs)}`
}

function apiUrl(resource: string): string {
  return `${ROOT_URL}/api/v1${resource}`
}

/** Returns a successful response, or throws an ApiError. */
export async function send(method: Method, resource: string, body?: unknown, signal?: AbortSignal): Promise<Response> {
  const headers = new Headers()
  const csrfToken = queryClient.getQueryData<SessionInfo>(SESSION_KEY)?.csrfToken
  if (method !== 'GET' && csrfToken) headers.set('X-CSRF-Token', csrfToken)
  if (body !== undefined) headers.set('Content-Type', 'application/json')
  const init = { method, headers, signal: signal ?? null, body: body === undefined ? null : JSON.stringify(body) }
  const response = await fetch(apiUrl(resource), init).catch(() => {
    throw unreachable()
  })
  if (response.ok) return response
  if (response.status === 401 && resource !== '/session') void queryClient.invalidateQueries({ queryKey: SESSION_KEY })
  const failure = (await response.json().catch(() => null)) as Partial<ErrorBody> | null
  // A body in another format comes from a proxy in front of the node.
  if (failure?.error === undefined) throw unreachable(`A proxy returned HTTP status ${response.status}.`)
  throw new ApiError(response.status, failure.error.code, failure.error.message)
}

export async function request<T>(method: Method, resource: string, body?: unknown, signal?: AbortSignal): Promise<T> {
  const response = await send(method, resource, body, signal)
  const text = await response.text().catch(() => {
    throw unreachable()
  })
  return (response.status === 204 ? undefined : JSON.parse(text)) as T
}

export function unreachable(message = `The node at ${location.host} did not respond.`): ApiError {
  return new ApiError(0, UNREACHABLE, message)
}
