import { generateKeyPairSync } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { newAuthority } from '../secure/certificates.ts'
import { planProcesses } from '../processes/process-properties.ts'
import { withAdvertisedHost } from './advertised-host.ts'
import { canonicalNameOf } from './canonical-name.ts'
import { settingsOf } from './node-settings.ts'

const SHORT = hostname()
const FULL = 'broker1.shop.test'

let directory: string
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'kavka-advertised-'))))
afterEach(() => rmSync(directory, { recursive: true }))

const load = (more: Record<string, string> = {}) =>
  settingsOf(new Map(Object.entries({ 'log.dirs': directory, listeners: 'PLAINTEXT://:9092', ...more })))
const leaveData = (): void => void mkdirSync(join(directory, '__cluster_metadata-0'), { recursive: true })

async function start(canonical: string | null, more: Record<string, string> = {}, hostName = SHORT) {
  const local = { hostName, canonicalName: () => Promise.resolve(canonical) }
  const { settings, store } = await withAdvertisedHost(load(more), local)
  leaveData()
  store?.()
  return { settings, host: settings.layout.listeners[0]!.advertisedHost }
}

test.each([{}, { listeners: 'PLAINTEXT://0.0.0.0:9092' }, { 'advertised.listeners': 'PLAINTEXT://:9092' }])(
  'a new node with %j advertises its canonical name, also after a restart without a name server',
  async (more) => {
    expect((await start(FULL, more)).host).toBe(FULL)
    expect((await start(null, more)).host).toBe(FULL)
    expect(load(more).layout.listeners[0]!.advertisedHost).toBe(FULL)
  },
)

test('a node follows a new canonical name, and forgets it under another host name', async () => {
  expect((await start(null)).host).toBe(SHORT)
  expect((await start(FULL)).host).toBe(FULL)
  expect((await start(null, {}, 'other')).host).toBe('other')
})

test('a formatted directory counts as new', async () => {
  writeFileSync(join(directory, 'meta.properties'), 'version=1\ncluster.id=shop\nnode.id=1\n')
  expect((await start(FULL)).host).toBe(FULL)
})

test('an upgraded node keeps advertising its host name, until the settings ask for another', async () => {
  leaveData()
  for (let restart = 0; restart < 2; restart++) {
    const { host, settings } = await start(FULL)
    expect(host).toBe(SHORT)
    expect(settings.warnings.at(-1)).toContain(`set advertised.listeners=PLAINTEXT://${FULL}:9092`)
  }
  expect((await start(FULL, { 'advertised.listeners': 'PLAINTEXT://:9092' })).host).toBe(FULL)
})

test('a node with a certificate advertises a name that the certificate has', async () => {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 })
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' })
  const authority = await newAuthority(() => Promise.resolve(pem))
  const file = join(directory, 'node.pem')
  const tls = { listeners: 'SSL://:9092', 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': file }
  for (const [name, expected] of [
    [SHORT, SHORT],
    ['*.shop.test', FULL],
  ] as const) {
    const { key, chain } = await authority.issue({ commonName: 'node', hosts: [name], validFromMs: 0, validToMs: 1e12 })
    writeFileSync(file, [key, ...chain].join(''))
    expect((await start(FULL, tls)).host).toBe(expected)
  }
})

test('every process of a host advertises the same name, and named listeners keep theirs', async () => {
  const { settings } = await start(FULL, {
    listeners: 'PLAINTEXT://:9092,OUTSIDE://:9094',
    'advertised.listeners': 'OUTSIDE://edge:443',
  })
  const plans = planProcesses(settings, 2)
  expect(plans.ok && plans.value.map(({ properties }) => properties.get('advertised.listeners'))).toEqual([
    `OUTSIDE://edge:443,PLAINTEXT://${FULL}:9092`,
    `OUTSIDE://edge:453,PLAINTEXT://${FULL}:9102`,
  ])
})

test.each([
  [FULL, '10.0.0.7', FULL],
  [FULL, '10.0.0.8', null],
  ['localhost', '10.0.0.7', null],
  ['localhost.localdomain', '10.0.0.7', null],
  ['10.0.0.7', '10.0.0.7', null],
])('the reverse name %s, which resolves to %s, gives the canonical name %s', async (reverse, address, expected) => {
  const resolver = {
    addressesOf: (name: string) => Promise.resolve([name === 'broker1' ? '10.0.0.7' : address]),
    nameOf: () => Promise.resolve(reverse),
  }
  expect(await canonicalNameOf('broker1', 1_000, resolver)).toBe(expected)
})

test('a lookup that fails or hangs gives no canonical name', async () => {
  for (const lookup of [() => Promise.reject(new Error('ENOTFOUND')), () => new Promise<never>(() => undefined)])
    expect(await canonicalNameOf('broker1', 1, { addressesOf: lookup, nameOf: lookup })).toBeNull()
})
