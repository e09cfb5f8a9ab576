import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { problemsOf } from './check-settings.ts'
import { readNodeSettings } from '../node/node-settings.ts'

let directory: string
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'kavka-check-'))))
afterEach(() => rmSync(directory, { recursive: true }))

const settingsWith = (overrides: readonly string[], environment = {}) =>
  readNodeSettings({ file: null, environment, overrides: [`log.dirs=${directory}`, ...overrides] })

test('valid settings pass with keys for other software, and nothing is written', async () => {
  const others = [
    'num.io.threads=8',
    'zookeeper.connect=zk:2181',
    'broker.id=1',
    'confluent.support.metrics.enable=false',
  ]
  expect([await problemsOf(settingsWith(others)), readdirSync(directory)]).toEqual([[], []])
})

test.each([
  [['min.insync.replica=2'], 'Did you mean min.insync.replicas?'],
  [['log.retension.hours=2'], 'Did you mean log.retention.hours?'],
  [['listeners=SSL://:9092', 'inter.broker.listener.name=SSL', 'ssl.keystore.location=/absent.pem'], '/absent.pem'],
  [['kavka.console.enable=true'], 'kavka.console.allow.anonymous=true'],
  [['kavka.schema.registry.enable=true'], 'kavka.schema.registry.allow.anonymous=true'],
  [['kavka.rest.proxy.enable=true'], 'kavka.rest.proxy.allow.anonymous=true'],
  [['enable=true', 'allow.anonymous=true', 'topic=a b'].map((one) => `kavka.schema.registry.${one}`), "topic 'a b'"],
  [
    ['enable=true', 'allow.anonymous=true', 'cors.allowed.origins=shop'].map((one) => `kavka.rest.proxy.${one}`),
    'not an origin',
  ],
])('%j is a problem', async (overrides, words) => {
  expect(await problemsOf(settingsWith(overrides))).toEqual([expect.stringContaining(words)])
})

describe("Bitnami's variables for a dynamic quorum", () => {
  const ID = 'abcdefghijklmnopqrstuv'
  const environment = {
    KAFKA_CFG_NODE_ID: '1',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'a:9093,b:9093',
    KAFKA_INITIAL_CONTROLLERS: '0@a:9093:Ep97t9DiXzfrCqDjGCPQ2w,1@b:9093:gUpLfHbER0p1D61TOmbzyw',
    KAFKA_CLUSTER_ID: ID,
  }

  test('give the voters and the cluster ID', () => {
    const { clusterId, layout, warnings } = settingsWith([], environment)
    expect([clusterId, layout.voters.map(({ host }) => host), warnings]).toEqual([ID, ['a', 'b'], []])
  })

  test('leave a node in the cluster that an earlier release has derived', () => {
    const { clusterId } = settingsWith([], { ...environment, KAFKA_CLUSTER_ID: undefined })
    writeFileSync(join(directory, 'meta.properties'), `version=1\nnode.id=1\ncluster.id=${clusterId}\n`)
    expect(settingsWith([], environment)).toMatchObject({
      clusterId,
      warnings: [expect.stringContaining('Ignoring KAFKA_CLUSTER_ID')],
    })
  })
})
