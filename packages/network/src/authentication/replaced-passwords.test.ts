/** Tests changing a password, removing a user and revoking a delegation token during a SASL exchange or a session. */
import { loadBrokerConfig, silentLogger } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import { credentialOf, ScramClient } from '@kavka/security'
import type { ScramCredential } from '@kavka/security'
import { MemoryFileSystem, VirtualScheduler } from '@kavka/testkit'
import { machineNet } from '../sockets/machine-net.ts'
import { FailedAttempts } from './brute-force/failed-attempts-core.ts'
import type { Login } from './login.ts'
import type { TokenLogins } from './mechanisms/scram.ts'
import { SecuredEndpoint } from './secured-endpoint.ts'

const scheduler = new VirtualScheduler()

function configWith(password: string, user = 'ada'): BrokerConfig {
  const loaded = loadBrokerConfig(
    new Map([
      ['sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256'],
      ['sasl.jaas.config', `PlainLoginModule required user_${user}="${password}";`],
      ['connection.failed.authentication.delay.ms', '0'],
    ]),
  )
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  return loaded.value.config
}

interface Now {
  config: BrokerConfig
  stored: ScramCredential | null
  token: ReturnType<TokenLogins>
}

async function endpoint() {
  const now: Now = { config: configWith('old'), stored: null, token: null }
  const opened = await SecuredEndpoint.open(
    { name: 'CLIENTS', securityProtocol: 'SASL_PLAINTEXT' },
    {
      scheduler,
      logger: silentLogger,
      net: machineNet,
      fs: new MemoryFileSystem({ syncDelayMs: 1 }, { scheduler }),
      guesses: new FailedAttempts(),
      configOf: () => now.config,
      stored: () => now.stored,
      tokens: () => now.token,
      saltKey: Buffer.alloc(1),
    },
  )
  if (!opened.ok) throw new Error(opened.error)
  const { login } = opened.value.admit(null, '10.0.0.1', { accepted: () => {}, refused: () => {}, over: () => {} })!
  return { now, renew: () => opened.value.renew(), login: login! }
}

async function say(login: Login, message: Buffer): Promise<{ readonly errorCode: number; readonly authBytes: Buffer }> {
  const answer = login.authenticate(message)
  await scheduler.advance(1)
  return (await answer)!
}

test('re-authentication requires the current password', async () => {
  const { now, renew, login } = await endpoint()
  const plain = async (password: string): Promise<number> => {
    login.handshake('PLAIN', 1)
    return (await say(login, Buffer.from(`\0ada\0${password}`))).errorCode
  }
  expect(await plain('old')).toBe(ErrorCode.NONE)
  now.config = configWith('new')
  expect(await renew()).toBeNull()
  expect(await plain('new')).toBe(ErrorCode.NONE)
  expect(await plain('old')).toBe(ErrorCode.SASL_AUTHENTICATION_FAILED)
})

test('a session ends when its user is removed from the settings', async () => {
  const { now, renew, login } = await endpoint()
  login.handshake('PLAIN', 1)
  await say(login, Buffer.from('\0ada\0old'))
  now.config = configWith('new')
  await renew()
  expect(login.refusalOf(ApiKey.Produce)).toBeNull()
  now.config = configWith('new', 'bob')
  await renew()
  expect(login.refusalOf(ApiKey.Produce)).toBe('user ada was deleted')
})

test.each([
  ['replaced', 'new'],
  ['removed', null],
])('a credential that is %s during the exchange fails authentication', async (_, password) => {
  const credential = (of: string): ScramCredential =>
    credentialOf('SCRAM-SHA-256', of, { salt: Buffer.from('salt'), iterations: 4_096 })
  const { now, login } = await endpoint()
  now.stored = credential('old')
  const ada = async (meanwhile: () => void): Promise<number> => {
    const client = new ScramClient('SCRAM-SHA-256', { name: 'ada', password: 'old' }, { nonce: 'nonce' })
    login.handshake('SCRAM-SHA-256', 1)
    const proof = await client.final((await say(login, client.first())).authBytes)
    meanwhile()
    return (await say(login, proof)).errorCode
  }
  expect(await ada(() => (now.stored = credential('old')))).toBe(ErrorCode.NONE)
  expect(await ada(() => (now.stored = password === null ? null : credential(password)))).toBe(
    ErrorCode.SASL_AUTHENTICATION_FAILED,
  )
})

test('a session that uses a delegation token ends when the token is revoked', async () => {
  const { now, login } = await endpoint()
  now.token = { password: 'hmac', owner: 'ada', expiresMs: scheduler.wallMs() + 60_000 }
  const client = new ScramClient('SCRAM-SHA-256', { name: 'id', password: 'hmac', isToken: true }, { nonce: 'nonce' })
  login.handshake('SCRAM-SHA-256', 1)
  const proof = await client.final((await say(login, client.first())).authBytes)
  expect((await say(login, proof)).errorCode).toBe(ErrorCode.NONE)
  expect([login.isByToken, login.refusalOf(ApiKey.Fetch)]).toEqual([true, null])
  now.token = null
  expect([login.refusalOf(ApiKey.Fetch), login.refusalOf(ApiKey.SaslHandshake)]).toEqual([
    'the delegation token was revoked',
    null,
  ])
})
