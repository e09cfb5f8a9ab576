/** Tests a listener with OAUTHBEARER while its identity provider is down or unresponsive. */
import { hash } from 'node:crypto'
import { loadBrokerConfig, makeDirectoryDurably, silentLogger } from '@kavka/kernel'
import { MemoryFileSystem, VirtualScheduler } from '@kavka/testkit'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'
import { FailedAttempts } from '../brute-force/failed-attempts-core.ts'
import { NodeSecurity } from '../node-security.ts'
import { StoredKeys } from './stored-keys.ts'

const HOUR_MS = 3_600_000
const URL_KEY = 'sasl.oauthbearer.jwks.endpoint.url'

async function issued(kid: string) {
  const { publicKey, privateKey } = await generateKeyPair('ES256')
  const token = await new SignJWT({ sub: 'ada', aud: 'kavka', exp: 2 ** 33 })
    .setProtectedHeader({ alg: 'ES256', kid })
    .sign(privateKey)
  return { token, key: { ...(await exportJWK(publicKey)), kid } }
}

async function newHost() {
  const fs = new MemoryFileSystem({}, { scheduler: new VirtualScheduler() })
  makeDirectoryDurably(fs, '/data')
  return { fs, ...(await issued('one')) }
}

async function started(state: 'up' | 'down' | 'silent', host?: Awaited<ReturnType<typeof newHost>>) {
  const { fs, token, key } = host ?? (await newHost())
  const storedKeys = new StoredKeys('/data', { fs, logger: silentLogger })
  const provider = { state, keys: [key] }
  const scheduler = new VirtualScheduler()
  const warnings: string[] = []
  const configWith = (settings: Readonly<Record<string, string>>) => {
    const usual = {
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.expected.audience': 'kavka',
      [URL_KEY]: 'http://issuer.test/keys',
    }
    const loaded = loadBrokerConfig(new Map(Object.entries({ ...usual, ...settings })))
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
    return loaded.value.config
  }
  let config = configWith({})
  const fetchText = async (): Promise<string> => {
    if (provider.state === 'down') throw new Error('connection refused')
    return provider.state === 'up' ? JSON.stringify({ keys: provider.keys }) : new Promise(() => {})
  }
  const opened = await NodeSecurity.open([{ name: 'CLIENTS', securityProtocol: 'SASL_PLAINTEXT' }], {
    scheduler,
    logger: { ...silentLogger, warn: (text: unknown) => void warnings.push(String(text)) },
    net: { fetchText },
    fs,
    storedKeys,
    configOf: () => config,
    stored: () => null,
    tokens: () => null,
    guesses: new FailedAttempts(),
    saltKey: Buffer.alloc(1),
    trust: { dialed: new Map(), renew: () => Promise.resolve(null) },
  })
  if (!opened.ok) throw new Error(opened.error)
  const security = opened.value
  await scheduler.advance(1)
  storedKeys.startWriting()
  return {
    provider,
    scheduler,
    warnings,
    reload: (settings: Readonly<Record<string, string>>): Promise<void> => {
      config = configWith(settings)
      security.look()
      return security.settled
    },
    logIn: async (shown = token): Promise<string> => {
      const events = { accepted: () => {}, refused: () => {}, over: () => {} }
      const login = security.of('CLIENTS').admit(null, '10.0.0.1', events)!.login!
      login.handshake('OAUTHBEARER', 1)
      const answer = await login.authenticate(Buffer.from(`n,,\x01auth=Bearer ${shown}\x01\x01`))
      if (answer === null) return `closed: ${login.retryReason}`
      return answer.authBytes.length === 0 ? 'accepted' : 'rejected'
    },
  }
}

test.each(['down', 'silent'] as const)('a valid token is accepted while the provider is %s', async (state) => {
  const { provider, scheduler, logIn, reload } = await started('up')
  provider.state = state
  expect(await logIn()).toBe('accepted')
  await scheduler.advance(2 * HOUR_MS)
  expect(await logIn()).toBe('accepted')
  await reload({ 'sasl.oauthbearer.clock.skew.seconds': '31' })
  expect(await logIn()).toBe('accepted')
})

test.each(['down', 'silent'] as const)(
  'a restart keeps the keys of the same URL while the provider is %s',
  async (state) => {
    const host = await newHost()
    await started('up', host)
    const { provider, logIn, reload } = await started(state, host)
    expect(await logIn()).toBe('accepted')
    provider.state = 'down'
    await reload({ [URL_KEY]: 'http://other.test/keys' })
    expect(await logIn()).toMatch(/^closed/)
  },
)

test("the provider's response replaces the stored keys", async () => {
  const host = await newHost()
  await started('up', host)
  const next = { ...host, ...(await issued('two')) }
  expect(await (await started('up', next)).logIn(host.token)).toBe('rejected')
  const { logIn } = await started('down', next)
  expect([await logIn(), await logIn(host.token)]).toEqual(['accepted', expect.stringMatching(/^closed/)])
})

test('corrupt stored keys are ignored and replaced', async () => {
  const host = await newHost()
  host.fs.writeFile(`/data/jwks-${hash('sha256', 'http://issuer.test/keys')}.json`, '{"ke')
  expect((await started('up', host)).warnings).toEqual([expect.stringContaining('Ignoring the stored JWKS')])
  expect(await (await started('down', host)).logIn()).toBe('accepted')
})

test('a node that first starts during an outage lets clients retry, warns once, and loads the keys later', async () => {
  const { provider, scheduler, warnings, logIn } = await started('down')
  await scheduler.advance(60_000)
  expect(await logIn()).toBe('closed: Failed to load the JWKS from http://issuer.test/keys: connection refused')
  expect(warnings).toHaveLength(1)
  provider.state = 'up'
  await scheduler.advance(5_000)
  provider.state = 'down'
  expect(await logIn()).toBe('accepted')
})

test('a token with a new key is retried during an outage, and a removed key stops working', async () => {
  const { provider, scheduler, logIn } = await started('up')
  const next = await issued('two')
  Object.assign(provider, { state: 'down', keys: [next.key] })
  await scheduler.advance(10_000)
  expect(await logIn(next.token)).toMatch(/^closed/)
  provider.state = 'up'
  await scheduler.advance(1_000)
  expect([await logIn(next.token), await logIn()]).toEqual(['accepted', 'rejected'])
})

test("another provider's keys do not survive a change of the URL", async () => {
  const { provider, logIn, reload } = await started('up')
  provider.state = 'down'
  await reload({ [URL_KEY]: 'http://other.test/keys' })
  expect(await logIn()).toMatch(/^closed/)
})
