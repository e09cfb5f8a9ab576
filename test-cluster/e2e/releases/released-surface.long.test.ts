/** Checks backward compatibility with the latest release: APIs, settings, metrics, HTTP paths, commands and flags. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { KafkaClient } from '@kavka/client'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

interface Surface {
  /** The lowest and the highest version of each API, by its key. */
  readonly apis: Readonly<Record<string, readonly [number, number]>>
  readonly configs: { readonly broker: readonly string[]; readonly topic: readonly string[] }
  readonly metrics: readonly string[]
  /** The status of each path. */
  readonly http: Readonly<Record<string, number>>
  /** The flags listed in each command's help. */
  readonly command: Readonly<Record<string, readonly string[]>>
  /** The names of the installed commands. */
  readonly bins?: readonly string[]
  /** The routes of the HTTP API, as `METHOD /path`. */
  readonly routes?: readonly string[]
  /** The exports of the package and the members of a test cluster, as `OWNER.NAME`. */
  readonly exports?: readonly string[]
}

const releases = ['366f0049'].map((commit) => {
  const text = readFileSync(join(__dirname, `./testdata/released/${commit}.surface.json`), 'utf8')
  return [commit, JSON.parse(text) as Surface] as const
})
const [TOPIC, BROKER] = [2, 4]
/** These metrics have one series for each replica of a replicated partition, so a single node only declares them. */
const METRICS_OF_CLUSTERS = ['kavka_replica_late_ratio']

/** The help of each command, which the releases share. */
const helps = new Map<string, string>()
let cluster: ProcessCluster
let client: KafkaClient

beforeAll(async () => {
  cluster = await ProcessCluster.start({
    nodes: 1,
    properties: { 'kavka.console.enable': 'true', 'kavka.console.allow.anonymous': 'true' },
  })
  client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  const creator = new ClusterClient(cluster.bootstrap)
  await creator.createTopic('orders', { partitions: 1, replicationFactor: 1 }).finally(() => creator.close())
}, 60_000)

afterAll(async () => {
  client?.close()
  await cluster?.dispose()
}, 30_000)

test('every installed command', () => {
  const { bin } = JSON.parse(readFileSync(join(__dirname, '../../../package.json'), 'utf8')) as { bin: object }
  expect(releases.flatMap(([, { bins = [] }]) => bins).filter((name) => !(name in bin))).toEqual([])
})

test('every route of the HTTP API', async () => {
  const response = await fetch(`${cluster.httpAddress(1)}/api/v1/openapi.json`)
  const { paths } = (await response.json()) as { paths: Record<string, object> }
  const served = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  )
  expect(releases.flatMap(([, { routes = [] }]) => routes).filter((route) => !served.includes(route))).toEqual([])
})

test('every export of the package', () => {
  const script = `
    const owners = { kavka: require('kavka') }
    for (const name of ['client', 'streams', 'testing']) owners[name] = require('kavka/' + name)
    owners.testing.startCluster({ clock: 'manual' }).then((cluster) => {
      Object.assign(owners, { cluster, clock: cluster.clock, node: cluster.nodes[0] })
      const paths = process.argv.slice(1).map((path) => path.split('.'))
      console.log(JSON.stringify(paths.filter(([owner, name]) => !(name in owners[owner]))))
      return cluster.stop()
    })`
  const names = new Set(releases.flatMap(([, surface]) => surface.exports ?? []))
  const options = { cwd: join(__dirname, '../../..'), encoding: 'utf8' } as const
  expect(JSON.parse(execFileSync(process.execPath, ['-e', script, ...names], options))).toEqual([])
}, 60_000)

describe.each(releases)('release %s', (_commit, surface) => {
  test('every version of every API', async () => {
    const { apiKeys } = await client.toAnyBroker('ApiVersions', {
      clientSoftwareName: 'test',
      clientSoftwareVersion: '1',
    })
    const served = new Map(apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, { minVersion, maxVersion }]))
    const narrower = Object.entries(surface.apis).filter(([key, [min, max]]) => {
      const now = served.get(Number(key))
      return now === undefined || now.minVersion > min || now.maxVersion < max
    })
    expect(narrower).toEqual([])
  })

  test.each([
    ['broker', BROKER, '1'],
    ['topic', TOPIC, 'orders'],
  ] as const)('every setting of a %s', async (kind, resourceType, resourceName) => {
    const { results } = await client.toAnyBroker('DescribeConfigs', {
      resources: [{ resourceType, resourceName, configurationKeys: [...surface.configs[kind]] }],
      includeSynonyms: false,
      includeDocumentation: false,
    })
    const names = new Set(results[0]!.configs.map(({ name }) => name))
    expect(surface.configs[kind].filter((name) => !names.has(name))).toEqual([])
  })

  test('every metric and HTTP path', async () => {
    const address = `http://127.0.0.1:${cluster.ports[0]!.http}`
    const statuses = await Promise.all(
      Object.keys(surface.http).map(async (path) => [path, (await fetch(address + path)).status] as const),
    )
    expect(Object.fromEntries(statuses)).toEqual(surface.http)
    const page = await (await fetch(`${address}/metrics`)).text()
    const names = new Set(
      page
        .split('\n')
        .filter((line) => !line.startsWith('#'))
        .map((line) => line.split(/[{ ]/, 1)[0]!),
    )
    for (const name of METRICS_OF_CLUSTERS) if (page.includes(`# TYPE ${name} `)) names.add(name)
    expect(surface.metrics.filter((name) => !names.has(name))).toEqual([])
  })

  test.each(Object.entries(surface.command))('every flag of kavka %s', (command, flags) => {
    const help =
      helps.get(command) ?? execFileSync(process.execPath, [kavkaCommand, ...command.split(' ')], { encoding: 'utf8' })
    helps.set(command, help)
    expect(flags.filter((flag) => !help.includes(flag))).toEqual([])
  })
})
