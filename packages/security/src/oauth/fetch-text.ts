/** Requests a small document, such as a JWKS or a token, over HTTP or HTTPS. */
import type { IncomingMessage } from 'node:http'
import type { ConnectionOptions } from 'node:tls'
import { ADDRESS_ATTEMPTS } from '@kavka/kernel'

const TIMEOUT_MS = 10_000
const BYTES_MAX = 1_000_000
const REDIRECTS_MAX = 5
const REDIRECTS = new Set([301, 302, 303, 307, 308])

export interface FetchOptions {
  /** Makes the request a POST. It follows no redirect, because it carries credentials. */
  readonly post?: { readonly authorization: string; readonly form: URLSearchParams }
  readonly timeoutMs?: number
}

export class HttpStatusError extends Error {
  readonly status: number

  constructor(status: number) {
    super(`HTTP status ${status}`)
    this.status = status
  }
}

/** Follows redirects, but never from HTTPS to HTTP. */
export async function fetchText(
  url: string,
  tls: ConnectionOptions = {},
  { post, timeoutMs = TIMEOUT_MS }: FetchOptions = {},
): Promise<string> {
  const signal = AbortSignal.timeout(timeoutMs)
  let target = new URL(url)
  try {
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      const response = await send(target, { ...tls, signal }, post)
      const {
        statusCode = 0,
        headers: { location },
      } = response
      if (statusCode >= 200 && statusCode < 300) return await textOf(response)
      response.destroy()
      if (!REDIRECTS.has(statusCode) || location === undefined || post) throw new HttpStatusError(statusCode)
      const next = new URL(location, target)
      if (next.protocol !== 'https:' && next.protocol !== target.protocol)
        throw new Error(`insecure redirect to ${next.href}`)
      target = next
    }
  } catch (error) {
    throw signal.aborted ? new Error(`no response within ${timeoutMs} ms`) : error
  }
  throw new Error(`more than ${REDIRECTS_MAX} redirects`)
}

function send(url: URL, options: object, post: FetchOptions['post']): Promise<IncomingMessage> {
  // An import of these modules would also load undici.
  const client =
    url.protocol === 'https:' ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http')
  const headers = {
    accept: 'application/json, */*',
    connection: 'close',
    'user-agent': 'kavka',
    ...(post && { authorization: post.authorization, 'content-type': 'application/x-www-form-urlencoded' }),
  }
  return new Promise((resolve, reject) => {
    client
      .request(url, { ...ADDRESS_ATTEMPTS, ...options, method: post ? 'POST' : 'GET', headers }, resolve)
      .on('error', reject)
      .end(post?.form.toString())
  })
}

async function textOf(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes > BYTES_MAX) throw new Error(`the response is larger than ${BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return new TextDecoder().decode(Buffer.concat(chunks))
}
