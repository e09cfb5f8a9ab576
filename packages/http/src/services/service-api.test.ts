import { createMetrics, failure, silentLogger, success, systemScheduler } from '@kavka/kernel'
import { FairShares } from '@kavka/network'
import { ApiMetrics } from '../serving/api-metrics.ts'
import { ReadBudget } from '../serving/read-budget.ts'
import type { ServiceContext } from './http-service.ts'
import { ServiceApi } from './service-api.ts'
import type { ServiceApiOptions } from './service-api.ts'

const handle = ({ principal }: ServiceContext) => ({ status: 200, type: 'text/plain', body: principal.name })

async function send(line: string, headers: Record<string, string> = {}, options: Partial<ServiceApiOptions> = {}) {
  const api = new ServiceApi(
    {
      routes: [
        { method: 'GET', path: '/things', handle },
        { method: 'POST', path: '/things', handle },
        { method: 'GET', path: '/events', acceptsQueryToken: true, handle },
      ],
      errorAnswer: ({ status, code }) => ({ status, type: 'text/plain', body: code }),
      close: () => {},
    },
    {
      title: 'service',
      settingsPrefix: 'kavka.service',
      isAnonymous: true,
      readOnly: false,
      requestBytesMax: 100,
      streamsMax: 1,
      corsOrigins: ['https://shop.example'],
      ownHosts: [],
      allowedHosts: [],
      ...options,
    },
    {
      scheduler: systemScheduler,
      shares: new FairShares(systemScheduler),
      logger: silentLogger,
      apiMetrics: new ApiMetrics(createMetrics()),
      readBudget: new ReadBudget(Infinity, { scheduler: systemScheduler, metrics: createMetrics() }),
      userOfCertificate: null,
      connector: { bootstrap: 'unused:1', connect: () => Promise.reject(new Error('unused')) },
      users: {
        acceptsPasswords: true,
        acceptsTokens: true,
        byPassword: () => Promise.resolve(failure('rejected')),
        byToken: (name) => Promise.resolve(success({ principal: { type: 'User', name }, isValid: () => true })),
      },
    },
  )
  const [method = '', url = ''] = line.split(' ')
  const ended = new AbortController()
  const answer = await api.answer({
    method,
    url,
    authorization: null,
    certificate: null,
    isEncrypted: false,
    address: '127.0.0.1',
    connection: {},
    signal: ended.signal,
    header: (name) => ({ host: 'localhost', ...headers })[name] ?? null,
    readBody: () => Promise.resolve(null),
    streamBody: async function* () {},
    isAnswered: () => true,
    reserve: () => true,
  })
  ended.abort()
  await api.close()
  return answer
}

test.each<[Record<string, string>, string]>([
  [{}, 'ANONYMOUS'],
  [{ 'accept-language': '*', 'sec-fetch-mode': 'cors' }, 'ANONYMOUS'],
  [{ 'user-agent': 'Mozilla/5.0' }, 'HOST_NOT_ALLOWED'],
  [{ 'accept-language': 'en' }, 'HOST_NOT_ALLOWED'],
  [{ origin: 'http://balancer.example' }, 'HOST_NOT_ALLOWED'],
])('a request with %j to an unlisted host gets %s', async (headers, body) => {
  expect(await send('GET /things/', { host: 'balancer.example', ...headers })).toMatchObject({ body })
})

test('only a listed origin passes, and it gets CORS headers', async () => {
  expect(await send('POST /things', { origin: 'https://other.example' })).toMatchObject({ body: 'ORIGIN_NOT_ALLOWED' })
  const headers = { 'access-control-allow-origin': 'https://shop.example' }
  expect(await send('OPTIONS /things', { origin: 'https://shop.example' })).toMatchObject({ status: 204, headers })
  expect(await send('POST /things', { origin: 'https://shop.example' })).toMatchObject({ status: 200, headers })
})

test('read-only mode rejects writes', async () => {
  expect(await send('POST /things', {}, { readOnly: true })).toMatchObject({ body: 'READ_ONLY' })
  expect(await send('GET /things', {}, { readOnly: true })).toMatchObject({ status: 200 })
})

test('a token in the query counts only where the route accepts it', async () => {
  expect(await send('GET /events?access_token=alice', {}, { isAnonymous: false })).toMatchObject({ body: 'alice' })
  expect(await send('GET /things?access_token=alice', {}, { isAnonymous: false })).toMatchObject({
    status: 401,
    headers: { 'www-authenticate': 'Basic realm="kavka"' },
  })
})
