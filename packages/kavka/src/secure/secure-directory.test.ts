import { generateKeyPairSync, X509Certificate } from 'node:crypto'
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseProperties } from '@kavka/kernel'
import { loadAuthority } from '@kavka/security'
import { secureDirectory } from './secure-directory.ts'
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

const secure = (options: Partial<SecureOptions> = {}): Promise<unknown> =>
  secureDirectory(
    directory,
    { hosts: [], installedAt: null, phase: 'closed', hasAcls: false, ...options },
    async () => KEY,
  )

const settingOf = (id: number, key: string): string | undefined =>
  parseProperties(readFileSync(join(directory, `node-${id}.properties`), 'utf8')).get(key)

test('a node added to a secured cluster gets the same authorization settings', async () => {
  await secure({ hasAcls: true })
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

test.each([
  ['requested at the start', [{ phase: 'transition', hasAcls: true }]],
  ['already configured', [{ hasAcls: true }, { phase: 'transition' }, { phase: 'transition' }]],
] as const)('authorization that was %s is enabled after the transition', async (_, runs) => {
  for (const run of runs) await secure(run)
  expect(settingOf(1, 'authorizer.class.name')).toBeUndefined()
  await secure()
  expect(settingOf(1, 'authorizer.class.name')).toBe(AUTHORIZER)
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
    expect(consoleSettings()).toEqual(['kavka.console.enable=true'])
  })

  test('needs --console on other addresses, which also enables HTTPS', async () => {
    writeFileSync(file(), 'kavka.http.host=0.0.0.0\n', { flag: 'a' })
    expect(await secure()).toMatchObject({ consoleUrl: null })
    await secure({ hasConsole: true })
    expect(await secure()).toMatchObject({ consoleUrl: 'https://localhost:8102' })
    expect(consoleSettings()).toEqual(['kavka.console.enable=true', 'kavka.http.tls=true'])
  })

  test('is not enabled by a renewal', async () => {
    await secure()
    writeFileSync(file(), readFileSync(file(), 'utf8').replace('kavka.console.enable=true\n', ''))
    await secure()
    expect(consoleSettings()).toEqual([])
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
