/** One request to the REST API of a schema registry. The caller decides about retries and words the errors. */
import type { IncomingMessage } from 'node:http'
import type { RequestOptions } from 'node:https'
import { text as textOf } from 'node:stream/consumers'
import { ADDRESS_ATTEMPTS } from '@kavka/kernel'

const CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json'

export interface RegistryRequest {
  readonly method: string
  /** The path below the registry's URL, with its query. */
  readonly target: string
  readonly body: unknown
  readonly authorization: string | undefined
  readonly tls: RequestOptions | undefined
  readonly signal?: AbortSignal | undefined
  /** The limit for an idle connection, and the same duration in the words of the error. */
  readonly timeout: { readonly ms: number; readonly text: string }
}

export interface RegistryResponse {
  readonly status: number
  /** Undefined if the response is not JSON: a proxy or another kind of server responded. */
  readonly body: unknown
  /** The `message` of an error, without its final period. */
  readonly message: string | null
  /** Confluent's `error_code`. */
  readonly code: number | null
  /** False for a plain 404, which means that the URL is not a registry's and must not pass for "no such subject". */
  readonly isRegistryError: boolean
}

/** Rejects only if no complete response arrives. */
export async function requestRegistry(url: URL, request: RegistryRequest): Promise<RegistryResponse> {
  const { method, target, body, authorization, tls, signal, timeout } = request
  const headers = {
    accept: `${CONTENT_TYPE}, application/json`,
    ...(body === undefined ? {} : { 'content-type': CONTENT_TYPE }),
    ...(authorization === undefined ? {} : { authorization }),
  }
  const path = url.pathname.replace(/\/$/, '') + target
  const options = { ...tls, ...ADDRESS_ATTEMPTS, method, headers, path, signal, timeout: timeout.ms }
  // An import of these modules would also load undici.
  const http =
    url.protocol === 'https:' ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http')
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const sent = http.request(url, options, resolve)
    sent.on('timeout', () => sent.destroy(new Error(`no response within ${timeout.text}`)))
    sent.on('error', reject).end(JSON.stringify(body))
  })
  const json = jsonOf(await textOf(response))
  const { message, error_code: code } = (json ?? {}) as { readonly message?: unknown; readonly error_code?: unknown }
  return {
    status: response.statusCode ?? 0,
    body: json,
    message: typeof message === 'string' ? message.replace(/\.$/, '') : null,
    code: typeof code === 'number' ? code : null,
    isRegistryError: typeof code === 'number' && code !== 404,
  }
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
