/** An S3 server on loopback with one bucket, `logs`. It verifies checksums, but not signatures. */
import { createHash } from 'node:crypto'
import { createServer } from 'node:http'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { systemScheduler } from '@kavka/kernel'
import type { TestCertificate } from '@kavka/testkit'
import { elementsOf } from '../s3/s3-xml.ts'

/** Returns false to let the mock serve the request. */
export type Interceptor = (request: IncomingMessage, response: ServerResponse) => unknown

export function respondWith(status: number, body = '', headers: Record<string, string> = {}): Interceptor {
  return (_, response) => response.writeHead(status, headers).end(body)
}

export function s3Error(status: number, code: string, more = '', headers: Record<string, string> = {}): Interceptor {
  return respondWith(status, `<?xml version="1.0"?>\n<Error><Code>${code}</Code>${more}</Error>`, headers)
}

export class MockS3 {
  readonly objects = new Map<string, Buffer>()
  readonly requests: IncomingMessage[] = []
  /** Each of these handles one request, before `always` is asked. */
  readonly next: Interceptor[] = []
  always: Interceptor = () => false
  readonly #server: Server

  constructor(tls?: TestCertificate) {
    const serve = (request: IncomingMessage, response: ServerResponse): void => {
      this.requests.push(request)
      if ((this.next.shift() ?? this.always)(request, response) !== false) return
      buffer(request).then(
        (body) => this.#responseTo(request, body)(request, response),
        () => response.destroy(),
      )
    }
    this.#server =
      tls === undefined ? createServer(serve) : createTlsServer({ key: tls.key, cert: tls.certificate }, serve)
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  listen(): Promise<this> {
    return new Promise((resolve) => this.#server.listen(0, '127.0.0.1', () => resolve(this)))
  }

  close(): void {
    this.#server.close()
    this.#server.closeAllConnections()
  }

  #responseTo({ method, url, headers }: IncomingMessage, body: Buffer): Interceptor {
    const { pathname, searchParams } = new URL(url!, 'http://mock')
    const [, bucket, ...names] = `${headers.host!.startsWith('logs.') ? '/logs' : ''}${pathname}`.split('/')
    const key = names.join('/')
    const md5 = createHash('md5').update(body).digest('base64')
    const sha256 = createHash('sha256').update(body).digest('hex')
    if (bucket !== 'logs') return s3Error(404, 'NoSuchBucket')
    if (![sha256, 'UNSIGNED-PAYLOAD'].includes(String(headers['x-amz-content-sha256'])))
      return s3Error(400, 'XAmzContentSHA256Mismatch')
    if ((headers['content-md5'] ?? (method === 'POST' ? '' : md5)) !== md5) return s3Error(400, 'InvalidDigest')
    if (method === 'GET') return key === '' ? this.#list(searchParams) : this.#get(key, headers.range)
    if (method === 'PUT') {
      this.objects.set(key, body)
      return respondWith(200, '', { etag: '"1"' })
    }
    const keys = method === 'POST' ? elementsOf(body.toString(), 'Key') : [key]
    if (keys.length > 1000) return s3Error(400, 'MalformedXML')
    for (const one of keys) this.objects.delete(one)
    return method === 'POST' ? respondWith(200, '<DeleteResult xmlns="http://s3.amazonaws.com/"/>') : respondWith(204)
  }

  #get(key: string, range: string | undefined): Interceptor {
    const content = this.objects.get(key)
    if (content === undefined) return s3Error(404, 'NoSuchKey')
    if (range === undefined) return (_, response) => response.writeHead(200, { etag: '"1"' }).end(content)
    const [first, last] = range.match(/\d+/g)!.map(Number) as [number, number]
    if (first >= content.length) return s3Error(416, 'InvalidRange')
    const part = content.subarray(first, last + 1)
    const contentRange = `bytes ${first}-${first + part.length - 1}/${content.length}`
    return (_, response) =>
      response.writeHead(206, { 'content-range': contentRange, 'content-length': part.length }).end(part)
  }

  /** The token contains characters that need escaping in XML and in a query. */
  #list(query: URLSearchParams): Interceptor {
    const after = query.get('continuation-token')?.replace('&+= ', '') ?? ''
    const keys = [...this.objects.keys()]
      .filter((key) => key.startsWith(query.get('prefix')!) && key > after)
      .toSorted()
    const page = keys.slice(0, Number(query.get('max-keys')))
    const time = new Date(systemScheduler.wallMs()).toISOString()
    const entries = page.map(
      (key) =>
        `<Contents><Key>${key}</Key><LastModified>${time}</LastModified><Size>${this.objects.get(key)!.length}</Size></Contents>`,
    )
    const token = `<NextContinuationToken>&amp;&#43;&#x3D; ${page.at(-1)}</NextContinuationToken>`
    const end =
      keys.length > page.length ? `<IsTruncated>true</IsTruncated>${token}` : '<IsTruncated>false</IsTruncated>'
    return respondWith(
      200,
      `<ListBucketResult><KeyCount>${page.length}</KeyCount>${end}${entries.join('')}</ListBucketResult>`,
    )
  }
}
