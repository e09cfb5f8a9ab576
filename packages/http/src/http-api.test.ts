import { once } from 'node:events'
import { request as httpRequest } from 'node:http'
import type { IncomingMessage } from 'node:http'
import { BrokerError } from '@kavka/client'
import { createMetrics, failure, silentLogger, success, systemScheduler } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { FairShares, machineNet } from '@kavka/network'
import type { PortServer } from '@kavka/network'
import { ErrorCode } from '@kavka/protocol'
import * as z from 'zod'
import { HttpApi } from './http-api.ts'
import type { HttpApiOptions } from './http-api.ts'
import { BODY_TIMEOUT_MS } from './routes/request-input.ts'
import { downloadRoute, eventRoute, route } from './routes/route.ts'
import { ApiMetrics } from './serving/api-metrics.ts'
import { ReadBudget } from './serving/read-budget.ts'

const ended: string[] = []
let produced = 0

const routes = [
  route({
    method: 'GET',
    path: '/groups/:group',
    summary: 'Echo the input',
    params: z.object({ group: z.string() }),
    query: z.object({ limit: z.coerce.number().default(5), partition: z.array(z.string()).optional() }),
    response: z.object({ input: z.unknown(), offset: z.bigint() }),
    handle: ({ params, query }) => ({ input: { ...params, ...query }, offset: 2n ** 63n - 1n }),
  }),
  route({
    method: 'POST',
    path: '/things',
    summary: 'Write',
    body: z.object({ value: z.unknown() }),
    response: z.string(),
    handle: ({ principal }) => principal.name,
  }),
  route({ method: 'POST', path: '/search', summary: 'Read', writes: false, response: z.null(), handle: () => null }),
  route({
    method: 'GET',
    path: '/bug',
    summary: 'Fail',
    response: z.null(),
    handle: () => Promise.reject(new Error('internal detail')),
  }),
  eventRoute({
    method: 'GET',
    path: '/events/:kind',
    summary: 'Stream',
    params: z.object({ kind: z.enum(['finite', 'denied', 'broken', 'open', 'endless']) }),
    event: z.string(),
    async *stream({ params: { kind }, signal }) {
      if (kind === 'denied') throw new BrokerError(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      try {
        yield 'one\n\ndata: two'
        if (kind === 'broken') throw new BrokerError(ErrorCode.NOT_LEADER_OR_FOLLOWER)
        if (kind === 'open') await once(signal, 'abort')
        if (kind === 'endless') for (; ; produced++) yield 'x'.repeat(100_000)
      } finally {
        ended.push(kind)
      }
    },
  }),
  downloadRoute({
    method: 'GET',
    path: '/export',
    summary: 'Download',
    query: z.object({ broken: z.string().optional() }),
    contentTypes: ['text/csv'],
    download: ({ query }) => ({
      contentType: 'text/csv',
      fileName: 'a"\r\n.csv',
      chunks: (async function* () {
        yield await Promise.resolve('a,b\n')
        if (query.broken !== undefined) throw new BrokerError(ErrorCode.NOT_LEADER_OR_FOLLOWER)
      })(),
    }),
  }),
]

let api: HttpApi
let server: PortServer
let users: Set<string>
let skippedMs: number

/** Runs the timers of the body timeout and the credentials check a hundred times faster. */
const scheduler: Scheduler = {
  wallMs: () => systemScheduler.wallMs(),
  monotonicMs: () => systemScheduler.monotonicMs() + skippedMs,
  soon: (callback) => systemScheduler.soon(callback),
  after: (delayMs, callback) =>
    systemScheduler.after(isFast && delayMs <= BODY_TIMEOUT_MS ? delayMs / 100 : delayMs, callback),
}
let isFast: boolean

async function serve(options: Partial<HttpApiOptions> = {}): Promise<void> {
  users = new Set(['alice', 'bob', 'carol'])
  skippedMs = ended.length = produced = 0
  isFast = false
  api = new HttpApi(
    {
      routes,
      files: new Map([
        ['/index.html', Buffer.from('<base href="./">')],
        ['/assets/app.js', Buffer.from('app')],
      ]),
      version: 'test',
      isAnonymous: false,
      cookieName: 'session',
      ownHosts: ['kafka-1'],
      allowedHosts: ['console.example.com', '*.internal'],
      readOnly: false,
      sessionTimeoutMs: 60_000,
      requestBytesMax: 200_000,
      streamsMax: 2,
      ...options,
    },
    {
      scheduler,
      shares: new FairShares(scheduler),
      logger: silentLogger,
      apiMetrics: new ApiMetrics(createMetrics()),
      readBudget: new ReadBudget(Infinity, { scheduler, metrics: createMetrics() }),
      userOfCertificate: null,
      connector: { bootstrap: 'unused:1', connect: () => Promise.reject(new Error('unused')) },
      users: {
        acceptsPasswords: true,
        acceptsTokens: false,
        byToken: () => Promise.resolve(failure('throttled')),
        byPassword: (name, password) =>
          Promise.resolve(
            password === 'pass:word'
              ? success({ principal: { type: 'User', name }, isValid: () => users.has(name) })
              : failure('rejected'),
          ),
      },
    },
  )
  server = machineNet.createHttpServer(
    async (request) => (await api.answer(request)) ?? { status: 418, type: 'text/plain', body: '' },
  )
  await server.listen({ host: '127.0.0.1', port: 0 }, () => {})
}

afterEach(async () => {
  await server.close()
  await api.close()
})

interface Call {
  readonly method?: string
  readonly user?: string | null
  readonly headers?: Record<string, string>
  readonly body?: string
}

async function open(path: string, { method, user = 'alice', headers, body }: Call = {}): Promise<IncomingMessage> {
  const request = httpRequest({
    host: '127.0.0.1',
    port: server.port,
    path,
    agent: false,
    method: method ?? (body === undefined ? 'GET' : 'POST'),
    auth: user === null ? null : `${user}:pass:word`,
    headers: { ...(body === undefined ? {} : { 'content-type': 'application/json' }), ...headers },
  })
  const [response] = (await once(request.end(body), 'response')) as [IncomingMessage]
  request.on('error', () => {})
  return response.on('error', () => {})
}

const textOf = async (response: IncomingMessage): Promise<string> => (await response.toArray()).join('')

/** The status, followed by the error code if there is one. */
async function outcome(path: string, call?: Call): Promise<string> {
  const response = await open(`/api/v1${path}`, call)
  return [response.statusCode, /"code":"(\w+)"/.exec(await textOf(response))?.[1]].join(' ').trim()
}

async function logIn(): Promise<{ cookie: string; 'x-csrf-token': string }> {
  const response = await open('/api/v1/session', { user: null, body: '{"username":"bob","password":"pass:word"}' })
  const [cookie = ''] = response.headers['set-cookie']!
  expect(cookie).toMatch(/; HttpOnly; SameSite=Strict$/)
  const { csrfToken } = JSON.parse(await textOf(response)) as { csrfToken: string }
  return { cookie: cookie.split(';')[0]!, 'x-csrf-token': csrfToken }
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 5))
}

describe('requests', () => {
  beforeEach(() => serve())

  test('parameters are decoded and validated, and 64-bit numbers stay exact', async () => {
    expect(JSON.parse(await textOf(await open('/api/v1/groups/a%2Fb%25?partition=1')))).toEqual({
      input: { group: 'a/b%', limit: 5, partition: ['1'] },
      offset: '9223372036854775807',
    })
    expect(await textOf(await open('/api/v1/groups/a?limit=many'))).toContain('query.limit')
  })

  test.each<[string, string, string, Call]>([
    ['an unknown path', '404 NOT_FOUND', '/nothing', {}],
    ['a wrong method', '405 METHOD_NOT_ALLOWED', '/things', {}],
    ['bad percent-encoding', '400 INVALID_REQUEST', '/groups/%E0', {}],
    ['no credentials', '401 UNAUTHENTICATED', '/groups/a', { user: null }],
    ['a wrong password', '401 UNAUTHENTICATED', '/groups/a', { user: 'alice:wrong' }],
    ['a throttled attempt', '429 TOO_MANY_ATTEMPTS', '/groups/a', { headers: { authorization: 'Bearer a' } }],
    ['malformed JSON', '400 INVALID_REQUEST', '/things', { body: '{' }],
    ['a form', '415 UNSUPPORTED_MEDIA_TYPE', '/things', { body: '{}', headers: { 'content-type': 'text/plain' } }],
    ['32 levels', '200', '/things', { body: `{"value":${'['.repeat(31)}${']'.repeat(31)}}` }],
    ['33 levels', '400 INVALID_REQUEST', '/things', { body: `{"value":${'['.repeat(32)}${']'.repeat(32)}}` }],
    ['brackets in a string', '200', '/things', { body: `{"value":"\\"${'['.repeat(99)}"}` }],
    ['too many values', '400 INVALID_REQUEST', '/things', { body: `{"value":[${'0,'.repeat(50_000)}0]}` }],
    ['a large length', '413 REQUEST_TOO_LARGE', '/things', { body: '{', headers: { 'content-length': '200001' } }],
    [
      'a large chunked body',
      '413 REQUEST_TOO_LARGE',
      '/things',
      { body: ' '.repeat(200_001), headers: { 'transfer-encoding': 'chunked', connection: 'keep-alive' } },
    ],
    ['an unknown host', '403 HOST_NOT_ALLOWED', '/session', { headers: { host: 'rebound.example.com' } }],
    ['an advertised host', '200', '/session', { headers: { host: 'Kafka-1:8080' } }],
    ['an IPv6 host', '200', '/session', { headers: { host: '[::1]:8080' } }],
    ['a wildcard host', '200', '/session', { headers: { host: 'a.internal', origin: 'https://a.internal' } }],
    ['the origin of a proxy', '200', '/session', { headers: { origin: 'https://console.example.com' } }],
    ['a sibling origin', '403 ORIGIN_NOT_ALLOWED', '/session', { headers: { origin: 'https://b.internal' } }],
    ['another port', '403 ORIGIN_NOT_ALLOWED', '/session', { headers: { origin: 'http://127.0.0.1:1' } }],
    ['an opaque origin', '403 ORIGIN_NOT_ALLOWED', '/session', { headers: { origin: 'null' } }],
    ['another site', '403 ORIGIN_NOT_ALLOWED', '/session', { headers: { 'sec-fetch-site': 'cross-site' } }],
  ])('%s: %s', async (_name, expected, path, call) => {
    expect(await outcome(path, call)).toBe(expected)
  })

  test('HEAD is GET without a body, and needs no CSRF token', async () => {
    const { cookie } = await logIn()
    for (const path of ['/groups/g', '/events/open', '/export'])
      expect(await outcome(path, { method: 'HEAD', user: null, headers: { cookie } })).toBe('200')
    expect(await outcome('/events/denied', { method: 'HEAD' })).toBe('403')
    expect((await open('/api/v1/bug', { method: 'PUT' })).headers.allow).toBe('GET, HEAD')
  })

  test('paths in responses have the prefix of a reverse proxy, and the cookie is valid below any prefix', async () => {
    const headers = { 'x-forwarded-prefix': '/kafka' }
    expect(await textOf(await open('/api/v1/openapi.json', { headers }))).toContain('"url":"/kafka/api/v1"')
    expect(await textOf(await open('/api/v1/nothing', { headers }))).toContain('see /kafka/api/v1/openapi.json')
    expect(String((await open('/api/v1/session', { method: 'DELETE' })).headers['set-cookie'])).not.toContain('Path')
  })

  test('a body that does not arrive times out', async () => {
    isFast = true
    expect(await outcome('/things', { body: '{', headers: { 'content-length': '9' } })).toBe('408 REQUEST_TIMED_OUT')
  })

  test('the message of an unexpected error is not sent', async () => {
    const response = await open('/api/v1/bug')
    expect([response.statusCode, await textOf(response)]).toEqual([500, expect.not.stringContaining('detail')])
  })

  test('OpenAPI describes parameters, bodies and streams', async () => {
    const { paths } = JSON.parse(await textOf(await open('/api/v1/openapi.json'))) as { paths: object }
    const parameters = [{ name: 'group', in: 'path' }, { name: 'limit', required: false }, { name: 'partition' }]
    expect(paths).toMatchObject({
      '/groups/{group}': { get: { parameters } },
      '/things': { post: { 'x-writes': true, requestBody: { required: true } } },
      '/events/{kind}': { get: { responses: { 200: { content: { 'text/event-stream': { schema: {} } } } } } },
      '/session': { post: { security: [] } },
    })
  })

  test('a browser gets the app at any path, under a content security policy', async () => {
    const page = await open('/topics/orders', { user: null, headers: { accept: 'text/html' } })
    expect(await textOf(page)).toBe('<base href="./../">')
    const proxied = await open('/', { user: null, headers: { accept: 'text/html', 'x-forwarded-prefix': '/kafka' } })
    expect(await textOf(proxied)).toBe('<base href="/kafka/">')
    expect(page.headers['content-security-policy']).toContain("default-src 'self'")
    expect((await open('/assets/app.js')).headers['cache-control']).toContain('immutable')
    expect((await open('/')).statusCode).toBe(418)
  })
})

describe('sessions', () => {
  beforeEach(() => serve())

  test('a write needs the CSRF token, and logout ends the session', async () => {
    const headers = await logIn()
    const write = { user: null, body: '{"value":1}' }
    expect(await outcome('/things', { ...write, headers: { cookie: headers.cookie } })).toBe('403 CSRF_TOKEN_INVALID')
    expect(await textOf(await open('/api/v1/things', { ...write, headers }))).toBe('"bob"\n')
    expect(await outcome('/session', { method: 'DELETE', user: null, headers })).toBe('200')
    expect(await outcome('/things', { ...write, headers })).toBe('401 UNAUTHENTICATED')
  })

  test('a session expires', async () => {
    const headers = await logIn()
    skippedMs = 60_000
    expect(await outcome('/groups/a', { user: null, headers })).toBe('401 UNAUTHENTICATED')
  })

  test('removing the credentials ends the session and its streams for good', async () => {
    const headers = await logIn()
    isFast = true
    const stream = await open('/api/v1/events/open', { user: null, headers })
    users.delete('bob')
    expect(await textOf(stream)).toMatch(/event: failure\ndata: .*UNAUTHENTICATED/)
    users.add('bob')
    expect(await outcome('/groups/a', { user: null, headers })).toBe('401 UNAUTHENTICATED')
  })
})

describe('streams', () => {
  beforeEach(() => serve())

  test('a stream closes with an end or a failure, and an early failure has a status', async () => {
    expect(await textOf(await open('/api/v1/events/finite'))).toBe(
      'data: "one\\n\\ndata: two"\n\nevent: end\ndata: {}\n\n',
    )
    expect(await textOf(await open('/api/v1/events/broken', { user: 'bob' }))).toMatch(/event: failure\n.*NOT_LEADER/)
    expect(await outcome('/events/denied')).toBe('403 TOPIC_AUTHORIZATION_FAILED')
  })

  test('streams are limited by user and in total, and a disconnect frees the slot', async () => {
    const first = await open('/api/v1/events/open')
    expect(await outcome('/events/finite')).toBe('429 TOO_MANY_STREAMS')
    await open('/api/v1/events/open', { user: 'bob' })
    expect(await outcome('/events/finite', { user: 'carol' })).toBe('429 TOO_MANY_STREAMS')
    first.destroy()
    await until(() => ended.includes('open'))
    expect(await outcome('/events/finite', { user: 'carol' })).toBe('200')
  })

  test('a client that does not read holds the source back', async () => {
    const stream = await open('/api/v1/events/endless')
    for (let before = -1; before !== produced;) {
      before = produced
      await outcome('/session')
    }
    expect(produced).toBeLessThan(500)
    stream.destroy()
    await until(() => ended.includes('endless'))
  })

  test('a download has a safe name, and a failed one does not look complete', async () => {
    const file = await open('/api/v1/export')
    expect([file.headers['content-disposition'], await textOf(file)]).toEqual([
      'attachment; filename="a___.csv"',
      'a,b\n',
    ])
    await expect(open('/api/v1/export?broken', { user: 'bob' }).then(textOf)).rejects.toThrow(/aborted|hang up/)
  })
})

test('read-only mode rejects writes only', async () => {
  await serve({ readOnly: true })
  expect(await outcome('/things', { body: '{"value":1}' })).toBe('403 READ_ONLY')
  expect(await outcome('/search', { method: 'POST', user: null, headers: await logIn() })).toBe('200')
})
