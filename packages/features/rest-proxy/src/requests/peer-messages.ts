/**
 * The calls between the REST Proxies of two nodes. A call is JSON. A reply is a line of JSON followed by the response
 * body. Fields may only be added, because nodes of different versions exchange these messages.
 */
import { httpErrorOf } from '@kavka/http'
import type { PeerCallOptions } from '@kavka/http'
import type { ProxyNode } from './proxy-node.ts'
import { errorBodyOf, RestError } from './rest-error.ts'

export interface PeerReply {
  readonly body?: string | Buffer
  readonly type?: string
  readonly cursor?: string
  /** The caller must report with this ticket whether the body reached the HTTP client. */
  readonly ticket?: string
  /** The consumer instance runs on another node, or this node is stopping. */
  readonly isMisdirected?: boolean
  readonly error?: { readonly status: number; readonly code: number; readonly message: string }
}

/** Null if the broker does not run the REST Proxy. Throws the error of the other node. */
export async function callPeer(
  { peers }: Pick<ProxyNode, 'peers'>,
  brokerId: number,
  call: { readonly kind: string },
  options: PeerCallOptions,
): Promise<PeerReply | null> {
  const bytes = await peers.call(brokerId, Buffer.from(JSON.stringify(call)), options)
  if (bytes === null) return null
  const end = bytes.indexOf('\n')
  const { error, ...reply } = JSON.parse(bytes.toString('utf8', 0, end)) as PeerReply
  if (error === undefined) return { ...reply, body: Buffer.from(bytes.subarray(end + 1)) }
  throw new RestError(error.code, error.message, error.status === 429 ? { 'retry-after': '1' } : {})
}

export async function replyToPeer(
  work: () => Promise<PeerReply>,
  { logger }: Pick<ProxyNode, 'logger'>,
): Promise<Buffer> {
  const { body = '', ...head } = await work().catch((failure: unknown): PeerReply => {
    const error = httpErrorOf(failure)
    if (error !== null)
      return { error: { status: error.status, code: errorBodyOf(error).error_code, message: error.message } }
    logger.warn({ err: failure }, 'A forwarded REST Proxy request failed unexpectedly')
    return { error: { status: 500, code: 500, message: "The request failed unexpectedly; see the nodes' logs" } }
  })
  return Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), typeof body === 'string' ? Buffer.from(body) : body])
}
