/** Protects the HTTP ports from DNS rebinding, with which a web page reaches a node under the page's own host name. */
import { isIP } from 'node:net'
import type { HttpRequest } from './net.ts'

export interface SiteOptions {
  /** The names that the node advertises or binds. */
  readonly ownHosts: readonly string[]
  /** `kavka.console.allowed.hosts` */
  readonly allowedHosts: readonly string[]
}

export interface HostRejection {
  readonly status: 400 | 403
  readonly code: 'INVALID_REQUEST' | 'HOST_NOT_ALLOWED'
  readonly message: string
}

type Headers = Pick<HttpRequest, 'header'>

/** DNS rebinding needs a name that the attacker controls, so IP addresses and localhost are always safe. */
export function hostRejectionOf(request: Headers, { ownHosts, allowedHosts }: SiteOptions): HostRejection | null {
  const [, ipv6, name] = /^(?:\[([\da-f:.]+)\]|([\w.-]+))(?::\d+)?$/i.exec(request.header('host') ?? '') ?? []
  const host = (ipv6 ?? name ?? '').toLowerCase()
  if (host === '') return { status: 400, code: 'INVALID_REQUEST', message: 'The Host header is missing or malformed' }
  if (isIP(host) !== 0 || ['localhost', ...ownHosts, ...allowedHosts].some((pattern) => matches(pattern, host)))
    return null
  const message = `Host ${host} is not allowed; add it to kavka.console.allowed.hosts`
  return { status: 403, code: 'HOST_NOT_ALLOWED', message }
}

/**
 * Browsers send `Origin` with every write, and `Sec-Fetch-Site` over HTTPS. Otherwise they are recognized by their user
 * agent or by `Accept-Language`, which a page cannot remove. The `fetch` of Node.js sends that header too, but together
 * with `Sec-Fetch-Mode`, which a page cannot add.
 */
export function isFromBrowser(request: Headers): boolean {
  const has = (name: string): boolean => request.header(name) !== null
  if (has('origin') || has('sec-fetch-site') || request.header('user-agent')?.startsWith('Mozilla/') === true)
    return true
  return has('accept-language') && !has('sec-fetch-mode')
}

function matches(pattern: string, host: string): boolean {
  const lower = pattern.toLowerCase()
  return lower === '*' || lower === host || (lower.startsWith('*.') && host.endsWith(lower.slice(1)))
}
