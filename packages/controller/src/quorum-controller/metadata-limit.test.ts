import { ApiKey, ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { decided } from '../metadata/decision.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { TestCluster } from '../testing/test-cluster.ts'
import { MetadataLimit } from './metadata-limit.ts'

function config(resourceName: string, value: string | null): MetadataRecord {
  return { kind: 'config', resourceType: ConfigResourceType.GROUP, resourceName, name: 'key', value }
}

test('at the limit, only requests that grow the metadata are rejected, until something is deleted', () => {
  const cluster = new TestCluster()
  const limit = new MetadataLimit({ monotonicMs: () => 0 })
  const send = (record: MetadataRecord, apiKey: number = ApiKey.IncrementalAlterConfigs, principal = 'User:alice') => {
    const context = {
      ...cluster.context,
      settings: { ...cluster.settings, metadataBytesMax: (headroom = 1) => 100_000 * headroom },
    }
    const request = { apiKey, apiVersion: 1, principal, body: { resources: [{}], topics: [{}] } }
    return cluster.apply(limit.admit(context, request, decided([record], 'accepted')))
  }
  const large = 'v'.repeat(6_400)
  const rejected = [{ errorCode: ErrorCode.POLICY_VIOLATION }]
  expect(['a', 'b', 'c'].map((name) => send(config(name, large)))).toMatchObject([
    'accepted',
    'accepted',
    { responses: rejected },
  ])
  const topic = (name: string) => ({ kind: 'topic', name, topicId: 'AAAAAAAAAAAAAAAAAAAAAg' }) as MetadataRecord
  expect(send(topic('orders'), ApiKey.CreateTopics, 'Node:1')).toMatchObject({ topics: rejected })
  expect(send(config('a', 'w'.repeat(large.length)))).toBe('accepted')
  expect(send(config('b', null))).toBe('accepted')
  expect(send(config('c', large))).toBe('accepted')
  expect(send(topic('__consumer_offsets'), ApiKey.CreateTopics, 'Node:1')).toBe('accepted')
})
