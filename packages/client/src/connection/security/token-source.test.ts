/** Tests OAUTHBEARER against a token endpoint with a private CA. */
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { formatLoginModule } from '@kavka/security'
import { testCaCertificate, testCertificates, VirtualScheduler } from '@kavka/testkit'
import { loadClientConfig } from '../../config/load-config.ts'
import { ClientConfigError, NotConnectedError } from '../../errors.ts'
import { logIn } from './log-in.ts'
import { loginMethodOf } from './login-methods.ts'
import { tokenSourceOf, TokenUnavailableError } from './token-source.ts'

let status = 200
let requests: string[] = []
const { key, certificate: cert } = testCertificates.node1
const endpoint = createServer({ key, cert }, (request, response) => {
  void text(request).then((body) => {
    requests.push(`${request.headers.authorization} ${body}`)
    const token = { access_token: `token-${requests.length}`, expires_in: 60 }
    response.writeHead(status, { location: '/elsewhere' }).end(JSON.stringify(token))
  })
})

beforeAll(() => once(endpoint.listen(0, '127.0.0.1'), 'listening'))
afterAll(() => endpoint.close())
beforeEach(() => {
  status = 200
  requests = []
})

const TRUSTING = { 'ssl.truststore.certificates': testCaCertificate }

function configWith(more: Readonly<Record<string, string>>) {
  const options = new Map(Object.entries({ clientId: 'ada', clientSecret: 'pencil', ...more }))
  return loadClientConfig({
    'bootstrap.servers': 'unused:1',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.oauthbearer.token.endpoint.url': `https://127.0.0.1:${(endpoint.address() as AddressInfo).port}/token`,
    'sasl.jaas.config': formatLoginModule({ name: 'OAuthBearerLoginModule', options }),
  })
}

test("the login module's options give the endpoint's CA and the SASL extensions", async () => {
  const method = loginMethodOf(configWith({ ...TRUSTING, extension_cluster: 'c-7', extension_pool: 'p 3' }))
  expect(String(await method.begin().first())).toBe('n,,\x01auth=Bearer token-1\x01cluster=c-7\x01pool=p 3\x01\x01')
  expect(requests).toEqual([`Basic ${btoa('ada:pencil')} grant_type=client_credentials`])
})

test.each([
  ['extension_auth', 'x'],
  ['extension_a1', 'x'],
  ['extension_a', 'x\x01auth=y'],
])('the extension %s=%j is rejected', (option, value) => {
  expect(() => loginMethodOf(configWith({ [option]: value }))).toThrow(`invalid ${option}`)
})

test.each([
  [{}, 200, /Failed to get an OAuth token from https:.*set ssl.truststore.location/],
  [{ 'ssl.truststore.location': '/absent.pem' }, 200, /ssl.truststore.location=\/absent.pem cannot be read/],
  [TRUSTING, 401, /HTTP status 401/],
  [TRUSTING, 307, /HTTP status 307/],
])('a failure that no retry fixes is a configuration error, case %#', async (options, code, message) => {
  status = code
  const token = tokenSourceOf(configWith(options))()
  await expect(token).rejects.toThrow(ClientConfigError)
  await expect(token).rejects.toThrow(message)
})

test('during an outage of the endpoint, the last token is used until it expires', async () => {
  const clock = new VirtualScheduler()
  const next = tokenSourceOf(configWith(TRUSTING), clock)
  expect([await next(), await next()]).toEqual(['token-1', 'token-2'])
  status = 503
  expect(await next()).toBe('token-2')
  await clock.advance(60_000)
  await expect(next()).rejects.toThrow(TokenUnavailableError)
})

test('an outage of the endpoint is a retriable connection failure', async () => {
  status = 503
  const login = logIn(loginMethodOf(configWith(TRUSTING)), { host: 'broker', port: 1 }, jest.fn())
  await expect(login).rejects.toThrow(NotConnectedError)
})
