import { emptyImage, resourceKey } from '@kavka/controller'
import type { MetadataChanges, MetadataImage } from '@kavka/controller'
import { loadBrokerConfig, silentLogger } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { DynamicConfig } from './dynamic-config.ts'

const ALL_BROKERS = resourceKey(4, '')

function loaded(): BrokerConfig {
  const config = loadBrokerConfig(
    new Map([
      ['process.roles', 'broker,controller'],
      ['node.id', '1'],
      ['controller.quorum.voters', '1@127.0.0.1:9192'],
      ['listeners', 'PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9192'],
      ['controller.listener.names', 'CONTROLLER'],
    ]),
  )
  if (!config.ok) throw new Error('the configuration of this test is wrong')
  return config.value.config
}

function image(configs: readonly (readonly [string, Record<string, string>])[]): MetadataImage {
  return {
    ...emptyImage,
    configs: new Map(configs.map(([key, values]) => [key as typeof ALL_BROKERS, new Map(Object.entries(values))])),
  }
}

function changed(...keys: string[]): MetadataChanges {
  return {
    topicsCreatedOrChanged: new Set(),
    topicsDeleted: new Map(),
    brokersChanged: new Set(),
    featuresChanged: false,
    configsChanged: new Set(keys as (typeof ALL_BROKERS)[]),
  }
}

const events = { brokerChanged: () => {} }
const deps = { logger: silentLogger }

test('topics without overrides share one config object, because every partition log retains it', () => {
  const config = new DynamicConfig({ config: loaded(), nodeId: 1 as NodeId, image: emptyImage }, deps)
  expect(config.topicConfig('a')).toBe(config.topicConfig('b'))
})

test('setting and removing an override take effect immediately', () => {
  const config = new DynamicConfig({ config: loaded(), nodeId: 1 as NodeId, image: emptyImage }, deps)
  const key = resourceKey(2, 'a')
  const before = config.topicConfig('a')
  config.update(image([[key, { 'retention.ms': '1000' }]]), changed(key), events)
  expect(config.topicConfig('a').retentionMs).toBe(1000)
  expect(config.topicConfig('a')).toBe(config.topicConfig('a'))
  config.update(image([[key, { 'retention.ms': '2000' }]]), changed(key), events)
  expect(config.topicConfig('a').retentionMs).toBe(2000)
  expect(config.topicConfig('b').retentionMs).toBe(before.retentionMs)
  config.update(emptyImage, changed(key), events)
  expect(config.topicConfig('a')).toEqual(before)
})

test('a changed broker default applies to topics whose config was already resolved', () => {
  const config = new DynamicConfig({ config: loaded(), nodeId: 1 as NodeId, image: emptyImage }, deps)
  expect(config.topicConfig('a').maxMessageBytes).not.toBe(5000)
  config.update(image([[ALL_BROKERS, { 'message.max.bytes': '5000' }]]), changed(ALL_BROKERS), events)
  expect(config.topicConfig('a').maxMessageBytes).toBe(5000)
})

test('stored dynamic settings that would block all connections are ignored', () => {
  const config = new DynamicConfig({ config: loaded(), nodeId: 1 as NodeId, image: emptyImage }, deps)
  const set = (settings: Record<string, string>): void =>
    config.update(image([[ALL_BROKERS, settings]]), changed(ALL_BROKERS), events)
  set({ 'max.connections.per.ip': '0' })
  expect(config.current).toEqual(loaded())
  set({ 'max.connections.per.ip': '0', 'max.connections.per.ip.overrides': '127.0.0.1:5' })
  expect(config.current.maxConnectionsPerIp).toBe(0)
})

test('the configuration of a listener is computed once for each mechanism, until a broker setting changes', () => {
  const explicit = new Map([['listener.name.client.plain.connections.max.reauth.ms', '7']])
  const config = new DynamicConfig({ config: loaded(), explicit, nodeId: 1 as NodeId, image: emptyImage }, deps)
  expect(config.ofListener('CLIENT', 'PLAIN')).toBe(config.ofListener('CLIENT', 'PLAIN'))
  expect([null, 'PLAIN'].map((one) => config.ofListener('CLIENT', one).connectionsMaxReauthMs)).toEqual([0, 7])
  config.update(image([[ALL_BROKERS, { 'listener.name.client.max.connections': '5' }]]), changed(ALL_BROKERS), events)
  expect([null, 'PLAIN'].map((one) => config.ofListener('CLIENT', one).maxConnections)).toEqual([5, 5])
})
