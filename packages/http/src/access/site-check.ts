/** Keeps other web pages from using the API through a visitor's browser. */
import { hostRejectionOf } from '@kavka/network'
import type { HttpRequest, SiteOptions } from '@kavka/network'
import { HttpError } from '../http-error.ts'

type Headers = Pick<HttpRequest, 'header'>

export function checkHost(request: Headers, site: SiteOptions): void {
  const rejection = hostRejectionOf(request, site)
  if (rejection !== null) throw new HttpError(rejection.status, rejection.code, rejection.message)
}

/** A reverse proxy may rewrite `Host`, so an origin also passes if it is listed by its exact name. */
export function checkOrigin(request: Headers, { allowedHosts }: SiteOptions): void {
  const origin = request.header('origin')
  const site = request.header('sec-fetch-site')
  const originHost = origin === null ? null : (URL.parse(origin)?.host ?? '')
  const isOwn =
    originHost === null ||
    (originHost !== '' && [request.header('host') ?? '', ...allowedHosts].some((h) => h.toLowerCase() === originHost))
  if (isOwn && site !== 'cross-site' && site !== 'same-site') return
  throw new HttpError(403, 'ORIGIN_NOT_ALLOWED', `Requests from ${origin ?? 'another site'} are not allowed`)
}
