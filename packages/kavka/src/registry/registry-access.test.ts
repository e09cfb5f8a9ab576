import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { profilesFile, writeProfiles } from '../session/profiles.ts'
import type { RegistryOptions } from '../session/registry-options.ts'
import { endpointsOf, registryEndpoints } from './registry-access.ts'

const NO_PROFILES = { XDG_CONFIG_HOME: '/nonexistent' }
const SCRAM = {
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': 'SCRAM-SHA-512',
  'sasl.jaas.config': 'org.apache.kafka.common.security.scram.ScramLoginModule required username="a" password="b";',
}

test.each<[string, Record<string, string>, string | undefined]>([
  ['http://u:p%40@registry.test', SCRAM, `Basic ${btoa('u:p@')}`],
  ['http://registry.test', { ...SCRAM, 'schema.registry.basic.auth.user.info': 'c:d' }, `Basic ${btoa('c:d')}`],
  ['http://registry.test', { 'bearer.auth.token': 't' }, 'Bearer t'],
  ['https://registry.test', SCRAM, `Basic ${btoa('a:b')}`],
  ['http://[::1]:1', SCRAM, `Basic ${btoa('a:b')}`],
  ['http://registry.test', SCRAM, undefined],
  ['http://registry.test', { ...SCRAM, 'basic.auth.credentials.source': 'SASL_INHERIT' }, `Basic ${btoa('a:b')}`],
])('the credentials for %s, case %#', async (url, properties, expected) => {
  const [endpoint] = await endpointsOf(url, properties)
  expect(await endpoint!.authorization?.()).toBe(expected)
  expect(endpoint!.url.href).not.toContain('@')
})

test.each<[Record<string, string>, string]>([
  [{ 'basic.auth.user.info': 'c:d' }, `Basic ${btoa('c:d')}`],
  [{ 'bearer.auth.token': 't' }, 'Bearer t'],
  [SCRAM, `Basic ${btoa('a:b')}`],
])("the registry's certificate replaces only the brokers' certificate, case %#", async (credentials, expected) => {
  const [endpoint] = await endpointsOf('http://localhost:1', {
    ...credentials,
    'ssl.key.location': '/nonexistent/brokers.key',
    'ssl.certificate.location': '/nonexistent/brokers.pem',
    'schema.registry.ssl.keystore.location': '/nonexistent/registry.pem',
  })
  expect(await endpoint!.authorization?.()).toBe(expected)
})

test("the registry's key store is loaded for HTTPS", async () => {
  const properties = {
    'ssl.keystore.location': '/nonexistent/brokers.pem',
    'schema.registry.ssl.keystore.location': '/nonexistent/registry.pem',
  }
  await expect(endpointsOf('https://registry.test', properties)).rejects.toThrow('registry.pem')
})

test("the local registry is not the default for another cluster's brokers", () => {
  expect(() => registryEndpoints({ brokers: 'shop.test' }, NO_PROFILES)).toThrow('pass --registry URL')
})

test('an invalid URL is reported without its password', async () => {
  await expect(endpointsOf('user:secret@registry.test', {})).rejects.toThrow("URL 'registry.test'")
})

test.each([
  [{ 'bearer.auth.client.secret': 's' }, 'bearer.auth.client.secret is not supported'],
  [{ 'basic.auth.user.info': 'c:d', 'bearer.auth.token': 't' }, 'are both set'],
])('credentials that would be ignored are an error: %j', async (properties, error) => {
  await expect(endpointsOf('http://registry.test', properties)).rejects.toThrow(error)
})

describe('with a current profile', () => {
  const environment = { XDG_CONFIG_HOME: mkdtempSync(join(tmpdir(), 'kavka-registry-')) }
  const ALICE = ['sasl.username=alice', 'sasl.password=hers']
  const OWN = { 'schema.registry.url': 'https://registry.test', 'basic.auth.user.info': 'c:d' }
  beforeAll(() => void jest.spyOn(process.stderr, 'write').mockImplementation(() => true))
  afterAll(() => {
    jest.restoreAllMocks()
    rmSync(environment.XDG_CONFIG_HOME, { recursive: true })
  })

  test("a file's credentials go to the registry of --registry, but not to that of the environment", async () => {
    const commandConfig = join(environment.XDG_CONFIG_HOME, 'client.properties')
    const lines = Object.entries({ ...SCRAM, 'bootstrap.servers': 'shop.test' }).map((pair) => pair.join('='))
    writeFileSync(commandConfig, lines.join('\n'))
    const other = { ...environment, KAVKA_SCHEMA_REGISTRY_URL: 'https://other.test' }
    expect(() => registryEndpoints({ commandConfig }, other)).toThrow('select the registry with --registry')
    const options = { commandConfig, registry: 'https://registry.test' }
    const [endpoint] = await registryEndpoints(options, { ...other, KAVKA_BROKERS: 'other.test' })
    expect(await endpoint!.authorization?.()).toBe(`Basic ${btoa('a:b')}`)
  })

  test.each<[string, Record<string, string>, RegistryOptions, string | null]>([
    ['its registry gets its credentials', OWN, {}, 'c:d'],
    ["a broker's host gets its credentials", {}, { registry: 'https://live.test:8092' }, 'a:b'],
    ['another registry gets no password', OWN, { registry: 'https://other.test' }, null],
    ['another registry gets no SASL credentials', {}, { registry: 'https://other.test' }, null],
    ['a property names another registry', OWN, { property: ['schema.registry.url=https://other.test'] }, null],
    ['--profile selects them', OWN, { profile: 'live', registry: 'https://other.test' }, 'c:d'],
    ['given credentials replace them', OWN, { property: ALICE }, 'alice:hers'],
    [
      'also those in the URL',
      { 'schema.registry.url': 'https://c:d@registry.test' },
      { property: ALICE },
      'alice:hers',
    ],
    ['a given token replaces them', OWN, { property: ['bearer.auth.token=t'] }, 't'],
  ])('%s', async (_, more, options, expected) => {
    const live = { brokers: 'live.test:9092', properties: { ...SCRAM, ...more } }
    writeProfiles({ version: 1, current: 'live', profiles: { live } }, profilesFile(environment))
    const [endpoint] = await registryEndpoints(options, environment)
    const [scheme, value = null] = (await endpoint!.authorization?.())?.split(' ') ?? []
    expect(scheme === 'Basic' ? atob(value!) : value).toBe(expected)
  })
})
