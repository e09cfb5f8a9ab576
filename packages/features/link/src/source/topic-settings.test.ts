import { expect, test } from '@jest/globals'
import { rowsOf, topicConfigKeys } from '@kavka/kernel'
import type { TopicConfig } from '@kavka/kernel'
import { topicSettingsOf } from './topic-settings.ts'

const defaults = {
  ...Object.fromEntries(rowsOf(topicConfigKeys).map(([property, key]) => [property, key.default])),
  minInsyncReplicas: 2,
} as TopicConfig
const UNLIMITED = { 'retention.ms': '-1', 'retention.bytes': '-1' }

function settingsOf(own: Record<string, string>, inherited: Record<string, string>) {
  const entries = (values: Record<string, string>, configSource: number) =>
    Object.entries(values).map(([name, value]) => ({ name, value, configSource }))
  return topicSettingsOf([...entries(own, 1), ...entries(inherited, 4)], defaults)
}

test('the defaults of the source are kept if they protect records, or differ in a way that applications notice', () => {
  const kept = { 'retention.ms': '604800000', 'cleanup.policy': 'delete', 'max.message.bytes': '9000000' }
  const dropped = { 'segment.ms': '5', 'compression.type': 'producer', 'max.compaction.lag.ms': '9223372036854775807' }
  expect(settingsOf({}, { ...kept, ...dropped })).toEqual({ configs: { ...UNLIMITED, ...kept }, omitted: [] })
})

test('a compacted topic keeps its delays, because other local brokers can have other defaults', () => {
  const kept = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '0', 'delete.retention.ms': '86400000' }
  expect(settingsOf({}, kept).configs).toEqual({ ...UNLIMITED, ...kept })
})

test('the source cannot weaken durability', () => {
  const { configs, omitted } = settingsOf(
    { 'flush.messages': '1000', 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' },
    {},
  )
  expect(configs).toEqual(UNLIMITED)
  expect(omitted).toHaveLength(2)
  expect(settingsOf({}, { 'min.insync.replicas': '3' }).configs['min.insync.replicas']).toBe('3')
})

test('settings of old versions are translated or reported', () => {
  expect(settingsOf({ 'message.timestamp.difference.max.ms': '60000', 'segment.bytes': '100' }, {})).toEqual({
    configs: { ...UNLIMITED, 'message.timestamp.before.max.ms': '60000', 'message.timestamp.after.max.ms': '60000' },
    omitted: [expect.stringContaining('segment.bytes=100 is not copied')],
  })
})
