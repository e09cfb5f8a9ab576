import { refuseUnreachableNode } from './default-listeners.ts'
import { readNodeSettings } from './node-settings.ts'

type Variables = Readonly<Record<string, string>>

/** Returns the bound addresses of the listeners and of the HTTP port. */
function start(environment: Variables): string {
  const settings = readNodeSettings({ file: null, environment, overrides: [] })
  refuseUnreachableNode(settings.layout, settings.givenKeys)
  const { listeners, http } = settings.layout
  return [...listeners.map((one) => `${one.bindHost}:${one.bindPort}`), `${http.host}:${http.port}`].join(' ')
}

test.each<[Variables, string, string]>([
  [{}, '127.0.0.1:9092 127.0.0.1:8092', ':9092 :8092'],
  [{ KAFKA_PORT: '9999' }, '127.0.0.1:9999 127.0.0.1:8999', ':9999 :8999'],
  [
    { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:29092' },
    'localhost:29092 localhost:28092',
    '0.0.0.0:29092 0.0.0.0:28092',
  ],
  [{ KAFKA_HOST_NAME: '192.0.2.1' }, '192.0.2.1:9092 192.0.2.1:8092', '192.0.2.1:9092 192.0.2.1:8092'],
  [{ KAFKA_LISTENERS: 'PLAINTEXT://:9092' }, ':9092 :8092', ':9092 :8092'],
])('%j binds %s on a host, and %s in the image', (variables, onHost, inImage) => {
  expect([start(variables), start({ ...variables, KAVKA_IMAGE: '1' })]).toEqual([onHost, inImage])
})

test.each<[Variables, string]>([
  [{ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092' }, 'advertised.listeners'],
  [{ KAFKA_ADVERTISED_HOST_NAME: 'kafka' }, 'advertised.listeners'],
  [{ KAFKA_NODE_ID: '4', KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:9093' }, 'controller.quorum.voters'],
  [
    { KAFKA_NODE_ID: '4', KAFKA_PROCESS_ROLES: 'broker', KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'kafka:9093' },
    'controller.quorum.bootstrap.servers',
  ],
])('%j needs listeners, except in the image', (variables, key) => {
  expect(() => start(variables)).toThrow(
    `${key} names kafka. To accept connections from other hosts, set listeners=PLAINTEXT://:9092`,
  )
  expect(start({ ...variables, KAVKA_IMAGE: '1' })).toMatch(/^(0\.0\.0\.0)?:9092 /)
})
