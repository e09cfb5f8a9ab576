import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import { commaList } from './comma-list.ts'

export type SecurityProtocol = 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'

/** Bound if `listeners` is not set. `localhost` can resolve to ::1, which clients of 127.0.0.1 would miss. */
export const DEFAULT_BIND_HOST = '127.0.0.1'
export const DEFAULT_LISTENER = `PLAINTEXT://${DEFAULT_BIND_HOST}:9092`

/** One entry of `listeners` or `advertised.listeners`. */
export interface ListenerAddress {
  readonly name: string
  /** '' binds every interface. */
  readonly host: string
  readonly port: number
}

/** One entry of `controller.quorum.voters`. */
export interface QuorumVoter {
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

/** These bind hosts select every interface. */
export const ANY_HOSTS: ReadonlySet<string> = new Set(['', '0.0.0.0', '::'])
export const LOOPBACK_HOST = /^(localhost|127\.[\d.]+|::1)$/i

/** An IPv6 address may have a zone. As in Kafka, its brackets are optional. */
const IPV6 = String.raw`[\da-f]*:[\da-f]*:[\da-f:.]*(?:%[\w.-]+)?`
const HOST = String.raw`\[${IPV6}\]|${IPV6}|[\p{L}\w.-]+`
const LISTENER = new RegExp(String.raw`^([\w.-]+)://(${HOST}|):(-?\d+)$`, 'iu')
const VOTER = new RegExp(String.raw`^(\d+)@(?:[\w.-]+://)?(${HOST}):(\d+)$`, 'iu')

/** Parses `NAME://HOST:PORT`. The host is optional. */
export function parseListener(text: string): Result<ListenerAddress, string> {
  const match = LISTENER.exec(text.trim())
  if (match === null) return failure(`'${text}' must look like NAME://HOST:PORT${placeholderHint(text)}`)
  const [, name, host, port] = match as unknown as [string, string, string, string]
  if (Number(port) < 0 || Number(port) > 65535) return failure(`'${text}' has a port outside 0 to 65535`)
  return success({ name: name.toUpperCase(), host: hostOf(host), port: Number(port) })
}

/**
 * Parses `ID@HOST:PORT`. As in Kafka, `NAME://` before the host is ignored. Port 0 (any free port) is valid for a
 * single controller.
 */
export function parseVoter(text: string): Result<QuorumVoter, string> {
  const match = VOTER.exec(text.trim())
  if (match === null) return failure(`'${text}' must look like ID@HOST:PORT${placeholderHint(text)}`)
  const [, id, host, port] = match as unknown as [string, string, string, string]
  if (Number(port) > 65535) return failure(`'${text}' has a port outside 1 to 65535`)
  return success({ nodeId: Number(id), host: hostOf(host), port: Number(port) })
}

/** Removes the brackets, and gives the IPv6 wildcard address a single spelling. */
function hostOf(text: string): string {
  const host = text.replace(/^\[(.*)\]$/, '$1')
  return host.includes(':') && /^[0:]+$/.test(host) ? '::' : host
}

function placeholderHint(text: string): string {
  return /[${]/.test(text) ? '. Replace the placeholder with its value, because no start script expands it' : ''
}

export interface HostAndPort {
  readonly host: string
  readonly port: number
}

/** Parses `HOST:PORT`. As in Kafka, a leading `NAME://` is ignored. Returns null for other text. */
export function parseAddress(text: string): HostAndPort | null {
  const parsed = parseVoter(`0@${text.trim()}`)
  return parsed.ok ? { host: parsed.value.host, port: parsed.value.port } : null
}

export function addressText({ host, port }: HostAndPort): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

/** Parses `NAME:PROTOCOL,…` of `listener.security.protocol.map`. */
export function parseProtocolMap(text: string): Result<ReadonlyMap<string, SecurityProtocol>, string> {
  const protocols = new Map<string, SecurityProtocol>()
  for (const entry of commaList(text)) {
    const match = /^([^:]+):(PLAINTEXT|SSL|SASL_PLAINTEXT|SASL_SSL)$/i.exec(entry)
    if (match === null) {
      return failure(`'${entry}' must look like NAME:PROTOCOL with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL`)
    }
    protocols.set(match[1]!.toUpperCase(), match[2]!.toUpperCase() as SecurityProtocol)
  }
  return success(protocols)
}

/** Whether a bind host accepts connections from this machine only. */
export function isLoopbackHost(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d+){3}$/.test(host)
}
