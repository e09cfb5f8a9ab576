/** Detects other protocols from the first four bytes of a connection, for log messages and the handover to HTTP/2. */
import type { FramingFailure } from '@kavka/protocol'

export const SNIFF_BYTES = 4

const HTTP_METHODS = new Set(['GET ', 'POST', 'PUT ', 'HEAD', 'DELE', 'OPTI', 'PATC', 'CONN', 'TRAC'])
const TLS_HANDSHAKE_RECORD = 0x16
const TLS_MAJOR_VERSION = 0x03

/** The HTTP/2 preface (RFC 9113 §3.4) starts with `PRI `, which as a Kafka frame length would be 1.3 GB. */
export function isHttp2Preface(start: Uint8Array): boolean {
  return start[0] === 0x50 && start[1] === 0x52 && start[2] === 0x49 && start[3] === 0x20
}

/** The first byte is enough to distinguish TLS from a valid Kafka frame length. */
export function isTlsHandshake(start: Uint8Array): boolean {
  return start[0] === TLS_HANDSHAKE_RECORD && (start[1] ?? TLS_MAJOR_VERSION) === TLS_MAJOR_VERSION
}

/** Describes the protocol, or returns null if it is not recognized. */
function foreignProtocolOf(start: Uint8Array): string | null {
  if (isTlsHandshake(start)) return 'a TLS handshake'
  if (isHttp2Preface(start)) return 'an HTTP/2 connection'
  const text = Buffer.from(start.subarray(0, SNIFF_BYTES)).toString('latin1')
  return HTTP_METHODS.has(text) ? 'an HTTP request' : null
}

/** The reason for closing a connection whose frame length is invalid. */
export function framingReasonOf({ reason, lengthBytes }: FramingFailure): string {
  const foreign = foreignProtocolOf(lengthBytes)
  if (foreign !== null) return `${foreign} arrived where a Kafka request is expected`
  return lengthBytes.readInt32BE(0) < 0 ? reason : `${reason}, the limit that socket.request.max.bytes sets`
}
