import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readPropertiesFile } from '@kavka/client'
import { clusterIdOf, readNodeSettings } from './node-settings.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-settings-'))
const file = join(directory, 'server.properties')
afterAll(() => rmSync(directory, { recursive: true }))

const ROLES =
  'process.roles=broker,controller\nnode.id=1\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@127.0.0.1:9193\n'

function bound(environment: Readonly<Record<string, string>>, listeners = ''): string[] {
  writeFileSync(file, ROLES + listeners)
  const { layout } = readNodeSettings({ file, environment, overrides: [] })
  return layout.listeners.map(({ name, bindHost, bindPort }) => `${name}://${bindHost}:${bindPort}`)
}

test('KAFKA_ADVERTISED_LISTENERS does not change the listeners of the file', () => {
  const advertised = { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka.example.com:9092' }
  const listeners = ['PLAINTEXT://127.0.0.1:9092', 'CONTROLLER://127.0.0.1:9193']
  expect(bound(advertised, `listeners=${listeners.join(',')}\n`)).toEqual(listeners)
})

test('the image derives listeners from KAFKA_ADVERTISED_LISTENERS if none are set', () => {
  const advertised = 'PLAINTEXT://kafka.example.com:9092,CONTROLLER://kafka.example.com:9193'
  expect(bound({ KAVKA_IMAGE: '1', KAFKA_ADVERTISED_LISTENERS: advertised })).toEqual([
    'PLAINTEXT://0.0.0.0:9092',
    'CONTROLLER://0.0.0.0:9193',
  ])
})

describe('without kavka.cluster.id', () => {
  const idWith = (voters: string, nodeId: number, data: string): string => {
    writeFileSync(
      file,
      `node.id=${nodeId}\ncontroller.quorum.voters=${voters}\nlog.dirs=${join(directory, data)}\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9193\n`,
    )
    return readNodeSettings({ file, environment: {}, overrides: [] }).clusterId
  }

  test('derives the same ID from the voters as earlier releases', () => {
    expect(clusterIdOf(['1@127.0.0.1:46593', '2@127.0.0.1:46594', '3@127.0.0.1:46595'])).toBe('EDEUhek9cpRzKtSqgmRRyZ')
  })

  test('only the first voter reuses its stored ID after a change of the list', () => {
    mkdirSync(join(directory, 'old'))
    writeFileSync(join(directory, 'old', 'meta.properties'), 'version=1\ncluster.id=before\nnode.id=1\n')
    expect(idWith('1@elsewhere:9193', 1, 'old')).toBe('before')
    expect(idWith('1@elsewhere:9193', 1, 'new')).toBe(clusterIdOf(['1@elsewhere:9193']))
    expect(idWith('1@a:9193,2@b:9193', 1, 'old')).toBe('before')
    expect(idWith('0@b:9193,1@a:9193', 1, 'old')).toBe(clusterIdOf(['0@b:9193', '1@a:9193']))
    expect(idWith('2@elsewhere:9193', 2, 'old')).toBe(clusterIdOf(['2@elsewhere:9193']))
  })
})

test('rejects an empty file unless the environment provides settings', () => {
  writeFileSync(file, '# nothing\n')
  expect(() => readNodeSettings({ file, environment: {}, overrides: [] })).toThrow('contains no settings')
  expect(readNodeSettings({ file, environment: { KAFKA_NODE_ID: '4' }, overrides: [] }).config.nodeId).toBe(4)
})

test('rejects likely mistakes that Java accepts, but only warns about an existing directory', () => {
  const problemOf = (text: string): string => {
    writeFileSync(file, text)
    try {
      return readNodeSettings({ file, environment: {}, overrides: [] }).warnings.join('\n')
    } catch (error) {
      return (error as Error).message
    }
  }
  expect(problemOf('node.id=1\nlog.dirs=/data\\\nnum.partitions=3\n')).toContain(
    "the backslash at the end of line 2 makes the next line, 'num.partitions=3', part of log.dirs",
  )
  expect(problemOf('node.id=1\nlog.dirs=~/kavka-data\n')).toContain(
    'log.dirs=~/kavka-data is not allowed: ~ is not expanded',
  )
  const odd = join(directory, 'data #1')
  mkdirSync(odd)
  expect(problemOf(`node.id=1\nlog.dirs=${odd}\n`)).toContain('exists but is probably not the intended directory')
})

test('resolves passwords from config providers for nodes and clients', () => {
  const provider =
    'config.providers=file\nconfig.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider\n'
  const secrets = join(directory, 'secrets.properties')
  writeFileSync(secrets, 'of-nodes=the secret\n')
  writeFileSync(file, `${ROLES}${provider}kavka.cluster.secret=\${file:${secrets}:of-nodes}\n`)
  const { config, warnings } = readNodeSettings({ file, environment: {}, overrides: [] })
  expect([config.kavkaClusterSecret, warnings]).toEqual(['the secret', []])
  expect(readPropertiesFile(file)['kavka.cluster.secret']).toBe('the secret')
  writeFileSync(file, `${ROLES}${provider}kavka.cluster.secret=\${file:${secrets}:of-others}\n`)
  expect(() => readNodeSettings({ file, environment: {}, overrides: [] })).toThrow(
    'kavka.cluster.secret cannot resolve',
  )
  expect(() => readPropertiesFile(file)).toThrow('does not contain the key of-others')
})
