import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { testCaCertificate } from '@kavka/testkit'
import { readKeyStore } from './key-store.ts'

const file = (name: string): Buffer => readFileSync(join(__dirname, 'testdata', name))

/** Returns a summary of a key store, or its error. */
async function read(content: Buffer, store: string | null, key: string | null = null): Promise<unknown> {
  const read = await readKeyStore(content, { store, key })
  if (!read.ok) return read.error
  const subjectsOf = (chain: readonly string[]): string[] =>
    chain.map((pem) => new X509Certificate(pem).subject.split('\n').at(-1)!)
  return { keys: read.value.keys.map(({ chain }) => subjectsOf(chain)), trusted: subjectsOf(read.value.trusted) }
}

test('reads files written by keytool', async () => {
  expect(await read(file('key.jks'), 'storepass', 'keypass1')).toEqual({
    keys: [['CN=kafka1']],
    trusted: ['CN=kafka1'],
  })
  expect(await read(file('trust.jks'), 'trustpass')).toEqual({ keys: [], trusted: ['CN=kafka1'] })
  expect(await read(file('trust.jks'), null)).toEqual({ keys: [], trusted: ['CN=kafka1'] })
  expect(await read(file('key.p12'), 'storepass')).toEqual({ keys: [['CN=kafka2']], trusted: ['CN=kafka2'] })
  expect(await read(file('trust.p12'), 'trustpass')).toEqual({ keys: [], trusted: ['CN=kafka1'] })
})

test('reads PEM as Windows saves it', async () => {
  const text = `\uFEFF${testCaCertificate.replaceAll('\n', '\r\n')}`
  const expected = await read(Buffer.from(testCaCertificate), null)
  expect(expected).toMatchObject({ trusted: [expect.any(String)] })
  for (const encoding of ['utf8', 'utf16le'] as const)
    expect(await read(Buffer.from(text, encoding), null)).toEqual(expected)
})

test('reports a wrong password', async () => {
  expect(await read(file('key.jks'), 'other')).toBe('is corrupt, or the password is incorrect')
  expect(await read(file('key.jks'), 'storepass')).toBe(
    'contains a private key with alias "broker" that the password cannot decrypt',
  )
  expect(await read(file('key.p12'), 'other')).toBe('is corrupt, or the password is incorrect')
  expect(await read(file('key.p12'), null)).toBe('is a PKCS12 file and requires a password')
})

test('reads PEM, also when flattened by a properties file', async () => {
  const java = await readKeyStore(file('key.jks'), { store: 'storepass', key: 'keypass1' })
  if (!java.ok) throw new Error(java.error)
  const [{ key, chain }] = java.value.keys as [{ key: string; chain: string[] }]
  const pem = key + chain[0]!
  const expected = { keys: [['CN=kafka1']], trusted: ['CN=kafka1'] }
  expect(await read(Buffer.from(pem), null)).toEqual(expected)
  expect(await read(Buffer.from(pem.replaceAll('\n', ' ')), null)).toEqual(expected)
  expect(await read(Buffer.from('no keys here'), null)).toBe('is not in PEM, PKCS12 or JKS format')
  expect(await read(Buffer.alloc(0), null)).toBe('is empty')
  expect(await read(Buffer.from(key.replace('MII', 'AAA')), null)).toBe('contains an invalid private key')
})

test.each([
  ['umlaut.p12', 'Grüße123'],
  ['legacy.p12', 'Grüße123'],
  ['empty-password.p12', null],
  ['unprotected.p12', null],
  ['pbmac1.p12', 'changeit'],
  ['pss-and-secret.p12', 'changeit'],
  ['dek-info.pem', 'changeit'],
])('reads %s', async (name, password) => {
  expect(await read(file(name), password)).toEqual({ keys: [['CN=node']], trusted: ['CN=node'] })
})

test('the event loop runs while a PKCS12 key is derived', async () => {
  let ticks = 0
  const tick = (): void => {
    ticks++
    pending = setImmediate(tick)
  }
  let pending = setImmediate(tick)
  // With a wrong password, reading stops after the MAC check. The 10,000 iterations of the MAC run on this thread.
  await read(file('key.p12'), 'other')
  clearImmediate(pending)
  expect(ticks).toBeGreaterThanOrEqual(9)
})

test.each([
  ['key.jks', 'storepass', 7],
  ['trust.jks', 'trustpass', 7],
  ['umlaut.p12', 'Grüße123', 37],
])('%s is rejected when it is truncated or has a flipped bit', async (name, password, step) => {
  const whole = file(name)
  const outcomes = new Set<unknown>()
  // The first bytes select the format, and no checksum covers the header of PKCS12.
  for (let at = 32; at < whole.length - 100; at += step) {
    const flipped = Buffer.from(whole)
    flipped[at]! ^= 1
    for (const corrupt of [flipped, whole.subarray(0, at)]) outcomes.add(await read(corrupt, password, 'keypass1'))
  }
  expect([...outcomes]).toEqual(['is corrupt, or the password is incorrect'])
})

test('rejects a truncated JKS file even without a password', async () => {
  const whole = file('trust.jks')
  for (let length = 4; length < whole.length - 20; length += 7)
    expect(await read(whole.subarray(0, length), null)).toBe('is truncated')
})
