/** Tests valid and forged tokens against an issuer that runs in the test. */
import { createServer } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { loadBrokerConfig, nodeFileSystem, silentLogger, systemScheduler } from '@kavka/kernel'
import { testCaCertificate, testCertificates } from '@kavka/testkit'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'
import type { CryptoKey, JWTPayload } from 'jose'
import { machineNet } from '../../sockets/machine-net.ts'
import { oauthBearerMechanism } from '../mechanisms/oauth-bearer.ts'
import type { ExchangeStep } from '../mechanisms/mechanism.ts'
import { PublicKeys } from './public-keys.ts'
import { tokenCheckOf } from './token-check.ts'

const keys: object[] = []
let asked = 0
const issuer = createServer((_, response) => {
  asked++
  response.end(JSON.stringify({ keys }))
})
let own: CryptoKey
let foreign: CryptoKey

beforeAll(async () => {
  const [first, other] = await Promise.all([generateKeyPair('ES256', { extractable: true }), generateKeyPair('ES256')])
  own = first.privateKey
  foreign = other.privateKey
  keys.push({ ...(await exportJWK(first.publicKey)), kid: 'one', alg: 'ES256' })
  await new Promise<void>((resolve) => void issuer.listen(0, '127.0.0.1', resolve))
})
afterAll(() => issuer.close())

/** `sasl.oauthbearer.clock.skew.seconds` */
const SKEW_SECONDS = 30
const now = Math.floor(systemScheduler.wallMs() / 1_000)
const good = { sub: 'ada', iss: 'https://issuer', aud: 'kavka', exp: now + 600 }

function signed(
  claims: JWTPayload,
  { key = own, kid = 'one' }: { key?: CryptoKey; kid?: string } = {},
): Promise<string> {
  return new SignJWT(claims).setProtectedHeader({ alg: 'ES256', kid }).sign(key)
}

const url = (): string => `http://127.0.0.1:${(issuer.address() as AddressInfo).port}/keys`

function mechanism(
  from = url(),
  { audience = 'kavka,other', more = {}, loginOptions = new Map<string, string>() } = {},
) {
  const settings = { 'sasl.oauthbearer.expected.issuer': good.iss, 'sasl.oauthbearer.expected.audience': audience }
  const loaded = loadBrokerConfig(
    new Map(Object.entries({ 'process.roles': 'broker', 'node.id': '1', ...settings, ...more })),
  )
  if (!loaded.ok) throw new Error('settings')
  const deps = { clock: systemScheduler, logger: silentLogger, fs: nodeFileSystem, net: machineNet }
  const publicKeys = new PublicKeys({ url: from, loginOptions, refreshMs: 3_600_000 }, deps)
  return oauthBearerMechanism(tokenCheckOf(publicKeys, loaded.value.config, systemScheduler))
}

async function show(token: string, from = mechanism(), header = 'n,,'): Promise<ExchangeStep> {
  const exchange = from.begin()
  const first = await exchange.step(Buffer.from(`${header}\x01auth=Bearer ${token}\x01\x01`))
  return first.kind === 'challenge' ? exchange.step(Buffer.from('\x01')) : first
}

test('a valid token authenticates until it expires', async () => {
  expect(await show(await signed(good))).toMatchObject({
    kind: 'accepted',
    user: 'ada',
    expiresMs: (good.exp + SKEW_SECONDS) * 1_000,
  })
  expect(await show(await signed({ ...good, exp: now - 10 }))).toMatchObject({ kind: 'accepted' })
})

test.each([
  ['of another issuer', { ...good, iss: 'https://other' }],
  ['for another audience', { ...good, aud: 'mail' }],
  ['that has expired', { ...good, exp: now - 120 }],
  ['without an expiry', { sub: 'ada', iss: good.iss, aud: 'kavka' }],
  ['that is not valid yet', { ...good, nbf: now + 120 }],
  ['without a name', { ...good, sub: '' }],
])('a token %s is rejected', async (_, claims) => {
  expect(await show(await signed(claims))).toMatchObject({
    kind: 'refused',
    clientMessage: '{"status":"invalid_token"}',
  })
})

test.each([
  ['', 'accepted'],
  ['kavka', 'refused'],
])('with allow.unverified.audience and the expected audience "%s", another audience is %s', async (audience, kind) => {
  const lenient = mechanism(url(), { audience, more: { 'sasl.oauthbearer.allow.unverified.audience': 'true' } })
  expect(await show(await signed({ ...good, aud: 'mail' }), lenient)).toMatchObject({ kind })
  expect(await show(await signed({ ...good, iss: 'https://other' }), lenient)).toMatchObject({ kind: 'refused' })
})

test('an unsigned token or one with a foreign signature is rejected', async () => {
  const unsigned = [{ alg: 'none' }, good]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  expect(await show(`${unsigned}.`)).toMatchObject({ kind: 'refused' })
  expect(await show(await signed(good, { key: foreign }))).toMatchObject({ kind: 'refused' })
  expect(await show('nonsense')).toMatchObject({ kind: 'refused' })
  expect(await show(await signed(good), mechanism(), 'n,a=admin,')).toMatchObject({
    kind: 'refused',
    reason: expect.stringContaining('authorization ID differs') as string,
  })
})

test('the public key cannot be used as an HMAC secret to forge a token', async () => {
  const publicKey = Buffer.from(JSON.stringify(keys[0]))
  const forged = await new SignJWT(good).setProtectedHeader({ alg: 'HS256', kid: 'one' }).sign(publicKey)
  expect(await show(forged)).toMatchObject({ kind: 'refused' })
})

test("keys and key URLs in a token's header are ignored", async () => {
  const jwk = await exportJWK((await generateKeyPair('ES256', { extractable: true })).publicKey)
  const before = asked
  const forged = await new SignJWT(good)
    .setProtectedHeader({ alg: 'ES256', kid: 'one', jwk, jku: url(), x5u: url() })
    .sign(foreign)
  expect(await show(forged)).toMatchObject({ kind: 'refused' })
  expect(asked - before).toBe(1)
})

test('an endless JWKS or a redirect loop authenticates nobody', async () => {
  let sent = 0
  const odd = createServer(({ url: path }, response) => {
    if (path === '/elsewhere') return void response.writeHead(302, { location: path }).end()
    const more = (): void => {
      while (!response.destroyed && response.write(Buffer.alloc(100_000, ' '))) sent++
    }
    response.on('drain', more)
    more()
  })
  await new Promise<void>((resolve) => void odd.listen(0, '127.0.0.1', resolve))
  const at = `http://127.0.0.1:${(odd.address() as AddressInfo).port}`
  const before = asked
  for (const path of ['/elsewhere', '/endless'])
    expect(await show(await signed(good), mechanism(`${at}${path}`))).toMatchObject({ kind: 'unavailable' })
  expect(asked).toBe(before)
  expect(sent).toBeLessThan(1_000)
  odd.closeAllConnections()
  odd.close()
})

test('without an expected audience, only tokens without an audience are accepted', async () => {
  const issuerOnly = mechanism(url(), { audience: '' })
  expect(await show(await signed({ sub: 'ada', iss: good.iss, exp: good.exp }), issuerOnly)).toMatchObject({
    kind: 'accepted',
  })
  expect(await show(await signed(good), issuerOnly)).toMatchObject({
    kind: 'refused',
    reason: expect.stringContaining('expected.audience is not set') as string,
  })
})

test('the JWKS may be behind a private CA and a redirect, but not a redirect to HTTP', async () => {
  const { key, certificate: cert } = testCertificates.node1
  const secured = createHttpsServer({ key, cert }, ({ url: path }, response) => {
    if (path === '/keys') response.end(JSON.stringify({ keys }))
    else response.writeHead(302, { location: path === '/moved' ? '/keys' : url() }).end()
  })
  await new Promise<void>((resolve) => void secured.listen(0, '127.0.0.1', resolve))
  const at = `https://127.0.0.1:${(secured.address() as AddressInfo).port}`
  const loginOptions = new Map([['ssl.truststore.certificates', testCaCertificate]])
  const token = await signed(good)
  const mechanisms = [
    mechanism(`${at}/moved`, { loginOptions }),
    mechanism(`${at}/plain`, { loginOptions }),
    mechanism(`${at}/keys`),
  ]
  const steps = await Promise.all(mechanisms.map((one) => show(token, one)))
  secured.close()
  expect(steps).toMatchObject([
    { kind: 'accepted' },
    { reason: expect.stringContaining('insecure redirect to http:') as string },
    { reason: expect.stringMatching(/Failed to load the JWKS from https:.*set ssl.truststore.location/) as string },
  ])
})

test('unknown keys do not trigger repeated downloads', async () => {
  const from = mechanism()
  const before = asked
  for (let attempt = 0; attempt < 5; attempt++) await show(await signed(good, { kid: 'other' }), from)
  expect(asked - before).toBe(1)
})

test.each<[string, (right: object, wrong: object) => unknown[], string | undefined]>([
  ['two keys, and a token without a key ID', (right, wrong) => [{ ...wrong, kid: 'two' }, right], undefined],
  ['the same key twice', (right) => [right, right], 'one'],
  ['two keys with one key ID', (right, wrong) => [wrong, right], 'one'],
  ['a key for signing and verifying', (right) => [{ ...right, key_ops: ['sign', 'verify'] }], 'one'],
  ['entries that are no keys', (right) => [null, { kty: 'unknown' }, { ...right, x: 'AA' }, right], 'one'],
])('a key set with %s accepts only valid tokens', async (_, setOf, kid) => {
  const right = keys[0]!
  const wrong = { ...right, ...(await exportJWK((await generateKeyPair('ES256')).publicKey)) }
  const sign = (claims: JWTPayload, key = own): Promise<string> =>
    new SignJWT(claims).setProtectedHeader({ alg: 'ES256', ...(kid && { kid }) }).sign(key)
  keys.splice(0, 1, ...(setOf(right, wrong) as object[]))
  const from = mechanism()
  const tokens = await Promise.all([sign(good), sign(good, foreign), sign({ ...good, aud: 'mail' })])
  const steps = await Promise.all(tokens.map((token) => show(token, from)))
  keys.splice(0, Infinity, right)
  expect(steps).toMatchObject([
    { kind: 'accepted' },
    { kind: 'refused', reason: 'invalid token: signature verification failed' },
    { kind: 'refused', reason: expect.stringContaining('"aud"') as string },
  ])
})
