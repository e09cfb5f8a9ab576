import { generateKeyPairSync, X509Certificate } from 'node:crypto'
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readPropertiesFile } from '@kavka/client'
import { parseProperties, servesHttps } from '@kavka/kernel'
import { loadAuthority } from '@kavka/security'
import { settingsOf } from '../node/node-settings.ts'
import { readSettingsFile } from '../node/properties-files.ts'
import { securedText } from './connecting.ts'
import { secureDirectory } from './secure-directory.ts'
import type { SecuredCluster } from './secure-directory.ts'
import type { SecureOptions } from './secured-lines.ts'

const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

/** Searching for primes takes a random time, so all certificates share one key. */
const KEY = generateKeyPairSync('rsa', { modulusLength: 2_048 }).privateKey.export({
  type: 'pkcs8',
  format: 'pem',
}) as string

let directory: string

beforeAll(loadAuthority)

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kavka-secure-'))
  addNode(1)
})

afterEach(() => rmSync(directory, { recursive: true }))

/** Node 1 is also the controller. */
function addNode(id: number): void {
  const port = 9_092 + id * 10
  const [roles, more] = id === 1 ? ['broker,controller', `,CONTROLLER://localhost:${port + 1}`] : ['broker', '']
  const lines = [
    `process.roles=${roles}`,
    `node.id=${id}`,
    'controller.quorum.voters=1@localhost:9103',
    'controller.listener.names=CONTROLLER',
    `listeners=PLAINTEXT://localhost:${port}${more}`,
    `log.dirs=${directory}/data-${id}`,
  ]
  writeFileSync(join(directory, `node-${id}.properties`), `${lines.join('\n')}\n`)
}

const secure = (options: Partial<SecureOptions> = {}): Promise<SecuredCluster> =>
  secureDirectory(directory, { hosts: [], installedAt: null, phase: 'closed', ...options }, async () => KEY)

const settingOf = (id: number, key: string): string | undefined =>
  parseProperties(readFileSync(join(directory, `node-${id}.properties`), 'utf8')).get(key)

test('a node added to a secured cluster gets the same authorization settings', async () => {
  await secure()
  const file = join(directory, 'node-1.properties')
  writeFileSync(file, readFileSync(file, 'utf8').replace('super.users=User:admin', 'super.users=User:admin;User:ops'))
  addNode(2)
  await secure()
  for (const id of [1, 2])
    expect([settingOf(id, 'authorizer.class.name'), settingOf(id, 'super.users')]).toEqual([
      AUTHORIZER,
      'User:admin;User:ops',
    ])
})

const fileOf = (id: number): string => join(directory, `node-${id}.properties`)
const exposeHttp = (id = 1): void => appendFileSync(fileOf(id), 'kavka.http.host=0.0.0.0\n')
const scrapeConfiguration = (): string => readFileSync(join(directory, 'security/prometheus.yaml'), 'utf8')

const ENFORCED = ['authorizer.class.name', 'kavka.http.tls', 'kavka.http.users']
const TRANSITIONS = ['kavka.security.transition', 'kavka.acls.transition', 'kavka.http.tls.transition']
const NONE = { acls: false, 'http-tls': false, 'metrics-auth': false }
const ALL = { acls: true, 'http-tls': true, 'metrics-auth': true }

const protectionKeysOf = (id = 1): string[] =>
  [...ENFORCED, ...TRANSITIONS].filter((key) => settingOf(id, key) !== undefined)

describe('with an HTTP port that other hosts reach', () => {
  beforeEach(() => exposeHttp())

  test('a first run enables ACLs, HTTPS and authentication for the metrics', async () => {
    const text = securedText(await secure(), { phase: 'closed', directory })
    expect(protectionKeysOf()).toEqual(ENFORCED)
    expect(text).not.toContain('Warning')
    const [name, password] = settingOf(1, 'kavka.http.users')!.split(':')
    expect(scrapeConfiguration()).toContain(`username: ${name}\n      password: "${password}"`)
    expect(scrapeConfiguration()).toContain('["localhost:8102"]\n        labels: {__scheme__: https}')
    expect(text).not.toContain(password)
  })

  test.each([
    ['acls', 'authorizer.class.name'],
    ['http-tls', 'kavka.http.tls'],
    ['metrics-auth', 'kavka.http.users'],
  ] as const)('--no-%s lasts until it is reversed, and cannot be chosen afterwards', async (name, key) => {
    await secure({ protections: { [name]: false } })
    addNode(2)
    exposeHttp(2)
    expect(securedText(await secure(), { phase: 'closed', directory })).toContain(`${directory} --${name}\``)
    for (const id of [1, 2]) expect(protectionKeysOf(id)).toEqual(ENFORCED.filter((one) => one !== key))
    await secure({ protections: { [name]: true } })
    const before = readFileSync(fileOf(1), 'utf8')
    await expect(secure({ protections: { [name]: false } })).rejects.toThrow(`--no-${name} would weaken`)
    expect([protectionKeysOf(), readFileSync(fileOf(1), 'utf8')]).toEqual([ENFORCED, before])
  })

  test('a transition keeps the credential that Prometheus has already been given', async () => {
    await secure({ phase: 'transition' })
    const given = scrapeConfiguration()
    await secure({ phase: 'transition' })
    expect(protectionKeysOf()).toEqual(['kavka.http.tls', ...TRANSITIONS])
    await secure()
    expect([protectionKeysOf(), scrapeConfiguration()]).toEqual([ENFORCED, given])
    expect(given).toContain(settingOf(1, 'kavka.http.users')!.split(':')[1])
  })

  test('--transition reopens nothing, not even on a new node', async () => {
    await secure()
    addNode(2)
    exposeHttp(2)
    const text = securedText(await secure({ phase: 'transition' }), { phase: 'transition', directory })
    expect([protectionKeysOf(1), protectionKeysOf(2)]).toEqual([ENFORCED, ENFORCED])
    expect(text).toContain('The Kafka listeners still require TLS and SASL')
  })

  test('a cluster with only TLS and SASL gets the rest in two steps, and its listeners stay closed', async () => {
    await secure({ protections: NONE })
    await secure({ phase: 'transition', protections: ALL })
    expect(protectionKeysOf()).toEqual(['kavka.http.tls', 'kavka.acls.transition', 'kavka.http.tls.transition'])
    await secure()
    expect(protectionKeysOf()).toEqual(ENFORCED)
  })

  test('a transition setting outside the block ends with the transition', async () => {
    await secure()
    appendFileSync(fileOf(1), 'kavka.security.transition=true\n')
    await secure()
    expect(protectionKeysOf()).toEqual(ENFORCED)
  })
})

test('a loopback HTTP port gets HTTPS when it is opened to other hosts', async () => {
  await secure()
  expect(protectionKeysOf()).toEqual(['authorizer.class.name', 'kavka.http.users'])
  exposeHttp()
  await secure()
  expect(protectionKeysOf()).toEqual(ENFORCED)
})

const edit = (from: string, to: string): void =>
  writeFileSync(fileOf(1), readFileSync(fileOf(1), 'utf8').replace(from, to))

const hasHttps = (): boolean => servesHttps(settingsOf(readSettingsFile(fileOf(1))))

test.each([
  ['listeners change', () => edit('PLAINTEXT://localhost', 'PLAINTEXT://')],
  ['a host is set above the block', () => edit('node.id', 'kavka.http.host=0.0.0.0\nnode.id')],
  ['a host is set below the block', () => exposeHttp()],
])('a loopback node gets HTTPS without another run after %s', async (_, open) => {
  await secure()
  await secure()
  expect(hasHttps()).toBe(false)
  open()
  expect(hasHttps()).toBe(true)
  await secure({ phase: 'transition' })
  expect(protectionKeysOf()).toEqual(ENFORCED)
})

test('a node that other hosts reach gets HTTPS when it joins loopback nodes', async () => {
  await secure()
  addNode(2)
  exposeHttp(2)
  await secure()
  expect(protectionKeysOf(2)).toEqual(ENFORCED)
})

test('--no-http-tls on a loopback node still applies when the port is opened', async () => {
  await secure({ protections: { 'http-tls': false } })
  await secure()
  exposeHttp()
  expect(hasHttps()).toBe(false)
})

test('without the HTTP port, the port of a service gets HTTPS, and the metrics get a credential', async () => {
  exposeHttp()
  appendFileSync(fileOf(1), 'kavka.http.port=-1\nkavka.schema.registry.enable=true\nkavka.schema.registry.port=8081\n')
  await secure()
  expect(protectionKeysOf()).toEqual(ENFORCED)
})

test('a block of release 0.7.0 keeps its markers, its plain HTTP and its pending ACLs', async () => {
  exposeHttp()
  await secure({ phase: 'transition', protections: { ...NONE, acls: true } })
  const begin = '# --- From here to the end mark written by `kavka secure`, which writes it anew when it runs again.'
  const end = '# --- end mark of `kavka secure`'
  const earlier = readFileSync(fileOf(1), 'utf8')
    .replace(/# --- BEGIN.*/, begin)
    .replace(/# --- END.*/, end)
    .replace(/# ACLs are.*/, '# Access control lists hold from when `kavka secure` runs without --transition.')
  writeFileSync(fileOf(1), earlier)
  await secure()
  expect([protectionKeysOf(), hasHttps()]).toEqual([['authorizer.class.name'], false])
  expect(readFileSync(fileOf(1), 'utf8').match(/^#( --- | ACLs| Access).*/gm)).toEqual([begin, end])
})

test("the user's own loopback HTTP address stays when the listeners change", async () => {
  appendFileSync(fileOf(1), 'kavka.http.host=127.0.0.1\n')
  await secure()
  edit('PLAINTEXT://localhost', 'PLAINTEXT://')
  await secure()
  expect(settingOf(1, 'kavka.http.host')).toBe('127.0.0.1')
})

test('a node that advertises another host without listeners is refused', async () => {
  const text = `log.dirs=${directory}/data\nadvertised.listeners=PLAINTEXT://kafka1.example.com:9092\n`
  writeFileSync(fileOf(1), text)
  await expect(secure()).rejects.toThrow('listeners is not set')
  expect(readFileSync(fileOf(1), 'utf8')).toBe(text)
})

test('a first run keeps the super users, except the anonymous one', async () => {
  appendFileSync(fileOf(1), 'super.users=User:ops;User:ANONYMOUS;User:CN=backup\n')
  await secure()
  expect(settingOf(1, 'super.users')).toBe('User:admin;User:ops;User:CN=backup')
})

describe('allow.everyone.if.no.acl.found=true', () => {
  const key = 'allow.everyone.if.no.acl.found'
  beforeEach(() => appendFileSync(fileOf(1), `${key}=true\n`))

  test.each([[null], [{ phase: 'transition' }], [{ protections: NONE }]] as const)(
    'ends in the run that first enforces ACLs, after %j',
    async (earlier) => {
      if (earlier !== null) await secure(earlier)
      const text = securedText(await secure({ protections: ALL }), { phase: 'closed', directory })
      expect(settingOf(1, key)).toBe('false')
      expect(text).toContain('A new user has no permissions')
      expect(await secure()).toMatchObject({ allowsEveryone: false })
    },
  )

  test('stays as a reported exception if an authorizer relied on it, also on a new node', async () => {
    appendFileSync(fileOf(1), `authorizer.class.name=${AUTHORIZER}\n`)
    await secure()
    addNode(2)
    await secure()
    const text = securedText(await secure(), { phase: 'closed', directory })
    expect([settingOf(1, key), settingOf(2, key)]).toEqual(['true', 'true'])
    expect(text).toContain(`Warning: ${key}=true`)
    expect(text).not.toContain('A new user has no permissions')
  })
})

test("the user's own metrics credentials stay, also on a new node", async () => {
  appendFileSync(fileOf(1), 'kavka.http.users=ops:own\n')
  await secure()
  addNode(2)
  await secure()
  expect(settingOf(1, 'kavka.http.users')).toMatch(/^ops:own,kavka-prometheus:[\w-]+$/)
  expect(settingOf(2, 'kavka.http.users')).toBe(settingOf(1, 'kavka.http.users'))
})

test('admin.properties names the installed CA, and also works before it is installed', async () => {
  const { clientFile, authorityFile } = await secure({ installedAt: join(directory, 'installed') })
  const location = 'ssl.truststore.location'
  const written = parseProperties(readFileSync(clientFile, 'utf8')).get(location)
  expect(written).toBe(join(directory, 'installed/security/authority.pem'))
  expect(readPropertiesFile(clientFile)[location]).toBe(authorityFile)
})

test('a renewed certificate keeps all names of the previous one', async () => {
  await secure({ hosts: ['lb.example.com', '2001:db8::7'] })
  const names = (): string => new X509Certificate(readFileSync(join(directory, 'security/node-1.pem'))).subjectAltName!
  const before = names()
  expect(before).toContain('DNS:lb.example.com')
  await secure()
  expect(names().split(', ').toSorted()).toEqual(before.split(', ').toSorted())
})

test('a new node gets the earlier choices: HTTPS, the console, the host names and the installation path', async () => {
  await secure({ hasConsole: true, hosts: ['lb.example.com'], installedAt: '/etc/kavka' })
  addNode(2)
  await secure()
  expect(['kavka.http.tls', 'kavka.console.enable', 'ssl.keystore.location'].map((key) => settingOf(2, key))).toEqual([
    'true',
    'true',
    '/etc/kavka/security/node-2.pem',
  ])
  expect(new X509Certificate(readFileSync(join(directory, 'security/node-2.pem'))).subjectAltName).toContain(
    'DNS:lb.example.com',
  )
})

test('a later run keeps the password in admin.properties', async () => {
  await secure()
  const file = join(directory, 'security/admin.properties')
  writeFileSync(file, readFileSync(file, 'utf8').replace(/password="[^"]*"/, 'password="changed"'))
  expect(await secure()).toMatchObject({ administrator: { password: 'changed' } })
})

describe('the console', () => {
  const file = (): string => join(directory, 'node-1.properties')
  const consoleSettings = (): string[] => readFileSync(file(), 'utf8').match(/^kavka\.(console|http\.tls).*/gm) ?? []

  test('is enabled on a loopback address, and stays enabled after a renewal', async () => {
    await secure()
    expect(await secure()).toMatchObject({ consoleUrl: 'http://localhost:8102' })
    expect(consoleSettings()).toEqual(['kavka.console.enable=true', 'kavka.http.tls.auto=true'])
  })

  test('uses HTTPS on other addresses', async () => {
    exposeHttp()
    expect(await secure()).toMatchObject({ consoleUrl: 'https://localhost:8102' })
    expect(consoleSettings()).toEqual(['kavka.console.enable=true', 'kavka.http.tls=true'])
  })

  test('stays off while a transition accepts plain HTTP', async () => {
    exposeHttp()
    expect(await secure({ phase: 'transition' })).toMatchObject({ consoleUrl: null })
    expect(await secure({ phase: 'transition' })).toMatchObject({ consoleUrl: null })
    expect(await secure()).toMatchObject({ consoleUrl: 'https://localhost:8102' })
  })

  test('needs --console behind a proxy that terminates TLS', async () => {
    exposeHttp()
    const protections = { 'http-tls': false }
    expect(await secure({ protections })).toMatchObject({ consoleUrl: null })
    expect(await secure({ protections, hasConsole: true })).toMatchObject({ consoleUrl: 'http://localhost:8102' })
  })

  test('is not enabled by a renewal', async () => {
    await secure()
    writeFileSync(file(), readFileSync(file(), 'utf8').replace('kavka.console.enable=true\n', ''))
    await secure()
    expect(consoleSettings()).toEqual(['kavka.http.tls.auto=true'])
  })
})

test("a run reports that it replaces the user's own key store, and keeps the key store of a listener", async () => {
  const file = join(directory, 'node-1.properties')
  await secure()
  expect(await secure({ installedAt: '/etc/kavka' })).toMatchObject({ replacedStores: [] })
  const ofListener = 'listener.name.plaintext.ssl.keystore.location'
  appendFileSync(file, `ssl.keystore.location=/etc/own.p12\n${ofListener}=/etc/own.p12\n`)
  expect(await secure()).toMatchObject({ replacedStores: [file] })
  expect(parseProperties(readFileSync(file, 'utf8')).get(ofListener)).toBe('/etc/own.p12')
  expect(await secure()).toMatchObject({ replacedStores: [] })
})
