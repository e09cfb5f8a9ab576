/** Cross-origin resource sharing (CORS) for the origins that the operator has listed. */
import type { HttpAnswer, HttpRequest } from '@kavka/network'

type Headers = Readonly<Record<string, string>>

/** Null if the request has no listed origin. With `*`, a page cannot use the stored credentials of the browser. */
export function corsHeadersOf(request: Pick<HttpRequest, 'header'>, origins: readonly string[]): Headers | null {
  const origin = request.header('origin')
  if (origin === null) return null
  const exposed = { 'access-control-expose-headers': 'retry-after, kavka-cursor' }
  if (origins.some((listed) => listed.toLowerCase().replace(/\/$/, '') === origin))
    return { ...exposed, 'access-control-allow-origin': origin, 'access-control-allow-credentials': 'true' }
  return origins.includes('*') ? { ...exposed, 'access-control-allow-origin': '*' } : null
}

export function preflightAnswer(cors: Headers): HttpAnswer {
  const headers = {
    ...cors,
    'access-control-allow-methods': 'GET, HEAD, POST, PUT, DELETE',
    'access-control-allow-headers': 'accept, authorization, content-type, last-event-id',
    'access-control-max-age': '600',
  }
  return { status: 204, type: 'text/plain', body: '', headers }
}
