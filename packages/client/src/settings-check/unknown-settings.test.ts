import { misspellingWarnings, unknownSettings } from './unknown-settings.ts'

test.each([
  ['linger.sm', 'linger.ms'],
  ['ack', 'acks'],
  ['bootstrap.server', 'bootstrap.servers'],
  ['Group_ID', 'group.id'],
  ['auto.ofset.reset', 'auto.offset.reset'],
  ['ssl.trustore.location', 'ssl.truststore.location'],
  ['share.aquire.mode', 'share.acquire.mode'],
])('suggests the setting that %s resembles', (name, suggestion) => {
  expect(unknownSettings({ [name]: 1, 'client.id': 'known' })).toEqual([{ name, suggestion }])
})

test.each(['sasl.mechanisms', 'compression.lz4.level', 'fetch.wait.max.ms', 'key.serializer', 'fetch.size', 'name'])(
  'names %s as unknown but does not warn, because another client may use it',
  (name) => {
    expect(unknownSettings({ [name]: 1 })).toEqual([{ name, suggestion: null }])
    expect(misspellingWarnings({ [name]: 1 })).toEqual([])
  },
)
