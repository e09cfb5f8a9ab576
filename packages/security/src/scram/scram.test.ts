import { pbkdf2Sync } from 'node:crypto'
import * as fc from 'fast-check'
import { ScramClient, ScramError } from './scram-client.ts'
import { credentialOf, keyedHashOf, SCRAM_MECHANISMS, xor } from './scram-keys.ts'
import type { ScramCredential, ScramMechanism } from './scram-keys.ts'
import { parseClientFinal, parseClientFirst, parseServerFinal, parseServerFirst } from './scram-messages.ts'
import { ScramServer } from './scram-server.ts'
import type { ScramOutcome } from './scram-server.ts'
import { dummyCredentialOf } from './unknown-user.ts'

const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64')

/** The exchange of RFC 7677, section 3. */
test('matches the example exchange of RFC 7677', async () => {
  const credential = credentialOf('SCRAM-SHA-256', 'pencil', { salt, iterations: 4096 })
  const client = new ScramClient(
    'SCRAM-SHA-256',
    { name: 'user', password: 'pencil' },
    { nonce: 'rOprNGfwEbeRWgbNEkqO' },
  )
  const server = new ScramServer('SCRAM-SHA-256', {
    credentialOf: () => credential,
    nonce: '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0',
  })
  expect(String(client.first())).toBe('n,,n=user,r=rOprNGfwEbeRWgbNEkqO')
  const challenge = server.step(client.first()) as ScramOutcome & { reply: Buffer }
  expect(String(challenge.reply)).toBe(
    'r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096',
  )
  const final = await client.final(challenge.reply)
  expect(String(final)).toBe(
    'c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=',
  )
  expect(server.step(final)).toMatchObject({
    kind: 'accepted',
    user: 'user',
    isToken: false,
    reply: Buffer.from('v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4='),
  })
})

async function logIn({
  mechanism = 'SCRAM-SHA-512',
  name = 'ada',
  password = 'pencil',
  change = (text: string) => text,
}: {
  mechanism?: ScramMechanism
  name?: string
  password?: string
  change?: (text: string) => string
}): Promise<ScramOutcome> {
  const known: ScramCredential = credentialOf(mechanism, 'pencil', { salt, iterations: 4096 })
  const server = new ScramServer(mechanism, {
    nonce: 'server',
    credentialOf: (user) =>
      user === 'ada' || user === 'a=b,c' ? known : dummyCredentialOf(mechanism, user, Buffer.from('key')),
  })
  const client = new ScramClient(mechanism, { name, password }, { nonce: 'client' })
  const challenge = server.step(client.first())
  if (challenge.kind !== 'challenge') return challenge
  const outcome = server.step(Buffer.from(change(String(await client.final(challenge.reply)))))
  if (outcome.kind === 'accepted') client.verify(outcome.reply)
  return outcome
}

test('accepts the right password with both mechanisms and escaped user names', async () => {
  for (const mechanism of SCRAM_MECHANISMS)
    expect(await logIn({ mechanism })).toMatchObject({ kind: 'accepted', user: 'ada' })
  expect(await logIn({ name: 'a=b,c' })).toMatchObject({ user: 'a=b,c' })
})

test('a wrong password and an unknown user are indistinguishable', async () => {
  const wrong = await logIn({ password: 'pen' })
  expect(wrong).toEqual({ kind: 'refused', reason: 'unknown user or wrong password' })
  expect(await logIn({ name: 'eve' })).toEqual(wrong)
  const nobody = dummyCredentialOf('SCRAM-SHA-256', 'eve', Buffer.from('key'))
  expect(nobody).toEqual(dummyCredentialOf('SCRAM-SHA-256', 'eve', Buffer.from('key')))
})

test.each([
  ['a nonce from another exchange', (text: string) => text.replace('clientserver', 'clientother')],
  ['a truncated nonce', (text: string) => text.replace('clientserver', 'client')],
  ['another channel', (text: string) => text.replace('biws', 'eSws')],
  ['a short proof', (text: string) => text.replace(/p=.*/, 'p=AAAA')],
  ['no proof', (text: string) => text.replace(/,p=.*/, '')],
])('rejects %s', async (_, change) => {
  expect(await logIn({ change })).toMatchObject({ kind: 'refused' })
})

test.each([
  ['the repeated client nonce of older librdkafka versions', 'clientclientserver', { kind: 'accepted', user: 'ada' }],
  ['another nonce', 'clientother', { kind: 'refused', reason: 'SCRAM nonce mismatch' }],
])('checks a valid proof with %s', (_, nonce, outcome) => {
  const credential = credentialOf('SCRAM-SHA-256', 'pencil', { salt, iterations: 4096 })
  const server = new ScramServer('SCRAM-SHA-256', { credentialOf: () => credential, nonce: 'server' })
  server.step(Buffer.from('n,,n=ada,r=client'))
  const withoutProof = `c=biws,r=${nonce}`
  const signed = `n=ada,r=client,r=clientserver,s=${salt.toString('base64')},i=4096,${withoutProof}`
  const clientKey = keyedHashOf('SCRAM-SHA-256', pbkdf2Sync('pencil', salt, 4096, 32, 'sha256'), 'Client Key')
  const proof = xor(clientKey, keyedHashOf('SCRAM-SHA-256', credential.storedKey, signed))
  expect(server.step(Buffer.from(`${withoutProof},p=${proof.toString('base64')}`))).toMatchObject(outcome)
})

test('rejects an authorization ID that differs from the user', () => {
  const server = new ScramServer('SCRAM-SHA-256', {
    nonce: 'x',
    credentialOf: () => dummyCredentialOf('SCRAM-SHA-256', 'x', salt),
  })
  expect(server.step(Buffer.from('n,a=admin,n=ada,r=abc'))).toEqual({
    kind: 'refused',
    reason: 'the authorization ID differs from the user name',
  })
})

test.each([
  ['r=client,s=AAAA,i=4096', 'does not extend'],
  ['r=clientx,s=AAAA,i=1', 'requested 1 SCRAM iterations; the allowed range is 4096'],
  ['r=clientx,s=AAAA,i=999999999', 'requested 999999999 SCRAM iterations'],
  ['nonsense', 'invalid SCRAM message'],
])('the client rejects the server-first message %s', async (text, problem) => {
  const client = new ScramClient('SCRAM-SHA-256', { name: 'ada', password: 'pencil' }, { nonce: 'client' })
  await expect(client.final(Buffer.from(text))).rejects.toThrow(problem)
  expect(() => client.verify(Buffer.from('v=AAAA'))).toThrow(ScramError)
})

test('the client rejects a server that does not know the password', async () => {
  const client = new ScramClient('SCRAM-SHA-256', { name: 'ada', password: 'pencil' }, { nonce: 'client' })
  await client.final(Buffer.from('r=clientserver,s=AAAA,i=4096'))
  const serverFinal = Buffer.from(`v=${Buffer.alloc(32).toString('base64')}`)
  expect(() => client.verify(serverFinal)).toThrow('invalid SCRAM server signature')
})

test('parses or rejects arbitrary messages', async () => {
  const pieces = fc.array(
    fc.constantFrom(
      'n',
      ',',
      '=',
      'a=',
      'n=',
      'r=',
      's=',
      'i=',
      'p=',
      'c=biws',
      'v=',
      'AAAA',
      '=2C',
      '=3D',
      '1',
      'é',
      '\0',
    ),
    { maxLength: 14 },
  )
  await fc.assert(
    fc.property(pieces, (parts) => {
      const text = parts.join('')
      const first = parseClientFirst(text)
      if (first !== null) expect(text).toBe(first.header + first.bare)
      const final = parseClientFinal(text)
      if (final !== null) expect(text.startsWith(`${final.withoutProof},p=`)).toBe(true)
      parseServerFirst(text)
      parseServerFinal(text)
    }),
    { seed: 23, numRuns: 2_000 },
  )
})
