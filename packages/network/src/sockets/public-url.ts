/** The URL at which a client reached this node, which may be that of a reverse proxy. */
import type { HttpRequest } from './net.ts'

type Headers = Pick<HttpRequest, 'header'>

/** The scheme, the host and the path prefix, without a trailing slash. */
export function publicUrlOf(request: Pick<HttpRequest, 'header' | 'isEncrypted'>): string {
  const isSecure = request.isEncrypted || forwarded(request, 'proto')?.toLowerCase() === 'https'
  const host = forwarded(request, 'host') ?? request.header('host') ?? 'localhost'
  const port = firstOf(request, 'x-forwarded-port') ?? ''
  const lacksPort = /^\d+$/.test(port) && port !== (isSecure ? '443' : '80') && !/:\d+$/.test(host)
  return `${isSecure ? 'https' : 'http'}://${host}${lacksPort ? `:${port}` : ''}${pathPrefixOf(request)}`
}

/**
 * The path that proxies removed from the request, such as `/kafka`, or ''. Each proxy of a chain appends its own part.
 * A value that is not a plain path is ignored, so the result cannot name another host or contain markup.
 */
export function pathPrefixOf(request: Headers): string {
  const segments = (request.header('x-forwarded-prefix') ?? '').split(/\s*,\s*|\//).filter((one) => one !== '')
  const isPlain = segments.every((one) => /^[\w.~%@:+=-]+$/.test(one) && !/^(\.|%2e){1,2}$/i.test(one))
  return isPlain ? segments.map((one) => `/${one}`).join('') : ''
}

/** Reads `X-Forwarded-*`, or else `Forwarded` (RFC 7239). */
function forwarded(request: Headers, name: 'proto' | 'host'): string | undefined {
  const standard = new RegExp(`(?:^|;)\\s*${name}="?([^";]+)`, 'i')
  return firstOf(request, `x-forwarded-${name}`) ?? standard.exec(firstOf(request, 'forwarded') ?? '')?.[1]
}

/** The first value is that of the proxy nearest to the client. */
function firstOf(request: Headers, name: string): string | undefined {
  return request.header(name)?.split(',', 1)[0]!.trim() || undefined
}
