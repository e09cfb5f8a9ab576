import { createPrivateKey, X509Certificate } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loginOptionsOf } from '@kavka/client'
import { sourcePropertiesOf } from './source-properties.ts'

const STORES = join(__dirname, '../../../../security/src/stores/testdata')
const directory = mkdtempSync(join(tmpdir(), 'kavka-link-'))
afterAll(() => rmSync(directory, { recursive: true }))

/** Saves the file as Windows does. */
function saved(...lines: readonly string[]): { sourceConfig: string } {
  const sourceConfig = join(directory, 'client.properties')
  writeFileSync(sourceConfig, `\uFEFF${lines.join('\r\n')}\r\n`)
  return { sourceConfig }
}

test("keeps only the connection settings of an application's file", async () => {
  const file = saved(
    'bootstrap.servers=old-1',
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=PLAIN',
    'sasl.jaas.config=Module required \\',
    '  password="secret";',
    'basic.auth.user.info=other:secret',
    'ssl.truststore.location=absent.jks',
    'client.id=shop',
  )
  expect(await sourcePropertiesOf(file)).toEqual({
    properties: {
      'bootstrap.servers': 'old-1:9092',
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'PLAIN',
      'sasl.jaas.config': 'Module required password="secret";',
    },
    ignored: ['ssl.truststore.location', 'client.id'],
  })
  expect((await sourcePropertiesOf({ ...file, from: 'old-2:1' })).properties['bootstrap.servers']).toBe('old-2:1')
  await expect(sourcePropertiesOf({})).rejects.toThrow('use --from')
})

test('names an omitted sasl.mechanism', async () => {
  const file = saved('bootstrap.servers=old-1', 'security.protocol=SASL_SSL')
  await expect(sourcePropertiesOf(file)).rejects.toThrow('sasl.mechanism is not set')
})

test.each([
  ['jks', 'keypass1'],
  ['p12', 'storepass'],
])('sends .%s stores as PEM, without their passwords', async (format, keyPassword) => {
  const lines = [
    'bootstrap.servers=old-1',
    'security.protocol=SSL',
    `ssl.keystore.location=${STORES}/key.${format}`,
    'ssl.keystore.password=storepass',
    `ssl.key.password=${keyPassword}`,
    `ssl.truststore.location=${STORES}/trust.${format}`,
  ]
  const { properties } = await sourcePropertiesOf(saved(...lines, 'ssl.truststore.password=trustpass'))
  expect(Object.keys(properties).join()).not.toMatch(/location|password/)
  expect(new X509Certificate(properties['ssl.truststore.certificates']!).subject).toContain('CN=kafka1')
  const certificate = new X509Certificate(properties['ssl.keystore.certificate.chain']!)
  expect(certificate.checkPrivateKey(createPrivateKey(properties['ssl.keystore.key']!))).toBe(true)
  await expect(sourcePropertiesOf(saved(...lines, 'ssl.truststore.password=wrong'))).rejects.toThrow(
    /ssl.truststore.location=\S+ is corrupt, or the password is incorrect$/,
  )
})

test('ignores the blanks after a value, as Java does', async () => {
  const store = [`ssl.truststore.location=${STORES}/trust.jks `, 'ssl.truststore.password=trustpass \t']
  const { properties } = await sourcePropertiesOf(saved('bootstrap.servers=old-1', 'security.protocol=SSL ', ...store))
  expect(properties['ssl.truststore.certificates']).toContain('BEGIN CERTIFICATE')
})

test("takes librdkafka's names, in which a backslash escapes nothing", async () => {
  const stores = [`ssl.keystore.location=${STORES}/key.p12`, 'ssl.keystore.password=storepass']
  const java = (await sourcePropertiesOf(saved('bootstrap.servers=old-1', 'security.protocol=SSL', ...stores)))
    .properties
  const [certificate, key] = [java['ssl.keystore.certificate.chain']!, java['ssl.keystore.key']!]
  writeFileSync(join(directory, 'client.crt'), certificate)
  writeFileSync(join(directory, 'client.key'), key)
  const lines = [
    'metadata.broker.list=old-1',
    'security.protocol=sasl_ssl',
    'sasl.mechanisms=SCRAM-SHA-512',
    'sasl.username=link',
    String.raw`sasl.password=a\b"c`,
    `ssl.ca.location=${directory}/client.crt`,
    `ssl.certificate.location=${directory}/client.crt`,
    `ssl.key.location=${directory}/client.key`,
    'ssl.endpoint.identification.algorithm=none',
  ]
  expect(await sourcePropertiesOf(saved(...lines))).toEqual({
    properties: {
      ...java,
      'security.protocol': 'SASL_SSL',
      'sasl.mechanism': 'SCRAM-SHA-512',
      'sasl.jaas.config': String.raw`org.apache.kafka.common.security.scram.ScramLoginModule required username="link" password="a\\b\"c";`,
      'ssl.truststore.certificates': certificate,
      'ssl.endpoint.identification.algorithm': '',
    },
    ignored: [],
  })
  for (const [line, error] of [
    ['ssl.ca.location=absent.crt', 'ssl.ca.location=absent.crt cannot be read'],
    ['sasl.username=', 'needs sasl.username'],
    ['enable.ssl.certificate.verification=false', 'always verifies'],
  ])
    await expect(sourcePropertiesOf(saved(...lines, line!))).rejects.toThrow(error)
})

test("sends the token endpoint's trust store as PEM, and keeps the extensions", async () => {
  const store = `ssl.truststore.location="${STORES}/trust.jks" ssl.truststore.password="trustpass"`
  const { properties } = await sourcePropertiesOf(
    saved(
      'bootstrap.servers=old-1',
      'security.protocol=SASL_PLAINTEXT',
      'sasl.mechanism=OAUTHBEARER',
      `sasl.jaas.config=OAuthBearerLoginModule required extension_pool="3" ${store};`,
    ),
  )
  const { 'ssl.truststore.certificates': pem, ...others } = Object.fromEntries(
    loginOptionsOf(properties['sasl.jaas.config']),
  )
  expect(new X509Certificate(pem!).subject).toContain('CN=kafka1')
  expect(others).toEqual({ extension_pool: '3' })
})

test('rejects credentials that the link would not use', async () => {
  await expect(sourcePropertiesOf(saved('bootstrap.servers=old-1', 'sasl.username=a'))).rejects.toThrow(
    '--source-config: sasl.username is not used with security.protocol=PLAINTEXT',
  )
})
