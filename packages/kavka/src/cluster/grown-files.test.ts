import { parseBrokerAddress } from '@kavka/client'
import { settingsOf } from '../node/node-settings.ts'
import { firstNodeChanges, newNodesOf } from './grown-files.ts'

const FIRST = {
  listeners: 'PLAINTEXT://:9092',
  'advertised.listeners': 'PLAINTEXT://kafka1:9092',
  'log.dirs': '/var/lib/kavka',
}

const nodeWith = (settings: Readonly<Record<string, string>>): ReturnType<typeof settingsOf> =>
  settingsOf(new Map(Object.entries({ ...FIRST, ...settings })))

/** Returns the changes for the last new node, or the error. */
function grown(settings: Readonly<Record<string, string>>, ...addresses: readonly string[]): unknown {
  const nodes = newNodesOf(
    nodeWith(settings),
    addresses.map((text) => parseBrokerAddress(text)!),
  )
  return nodes.ok ? Object.fromEntries(nodes.value.at(-1)!.changes) : nodes.error
}

test('new nodes join through the client listener of a node without a controller listener', () => {
  expect(grown({ 'broker.rack': 'a' }, 'kafka2:9092', 'kafka3:9092')).toEqual({
    'process.roles': 'broker,controller',
    'node.id': '3',
    'broker.id': null,
    'broker.rack': null,
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    'advertised.listeners': 'PLAINTEXT://kafka3:9092,CONTROLLER://kafka3:9093',
    'controller.quorum.voters': null,
    'controller.quorum.bootstrap.servers': 'kafka1:9092,kafka2:9093,kafka3:9093',
  })
})

test('a new node on a used host gets its own ports and directories', () => {
  expect(grown({ 'kavka.http.port': '8000' }, 'kafka2:9092', 'kafka1:9192')).toMatchObject({
    listeners: 'PLAINTEXT://:9192,CONTROLLER://:9193',
    'kavka.http.port': '8100',
    'log.dirs': '/var/lib/kavka-3',
  })
})

test.each([
  ['two nodes would use port 9093', {}, 'kafka1:9093'],
  ['two nodes would use port 9092', {}, 'kafka2:9092'],
  ['advertises a loopback address', { 'advertised.listeners': 'PLAINTEXT://localhost:9092' }, 'kafka3:9092'],
  [
    'other controllers cannot reach node 1',
    { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' },
    'kafka3:9092',
  ],
])('growth is rejected because %s', (problem, settings, third) => {
  expect(grown(settings, 'kafka2:9092', third)).toContain(problem)
})

test('the first node finally lists the controller listeners of all nodes', () => {
  const others = ['kafka2', 'kafka3'].map((host) => nodeWith({ 'advertised.listeners': `PLAINTEXT://${host}:9092` }))
  expect(firstNodeChanges(nodeWith({}), others).get('controller.quorum.bootstrap.servers')).toBe(
    'kafka1:9093,kafka2:9093,kafka3:9093',
  )
})
