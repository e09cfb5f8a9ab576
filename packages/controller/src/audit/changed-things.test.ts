import { noteRecord, OF_CLUSTER } from '../metadata/replication-defaults/topic-notes.ts'
import { TestCluster, testUuid } from '../testing/test-cluster.ts'
import { changedThings } from './changed-things.ts'

test('describes changes by name and never includes values', () => {
  const cluster = new TestCluster().start(1)
  cluster.createTopic('orders', [[1]])
  const { image, batches } = cluster
  expect(changedThings(batches.at(-1)!, image)).toEqual(['topic orders created'])
  const secret = Buffer.from('canary')
  const things = changedThings(
    [
      { kind: 'config', resourceType: 2, resourceName: 'orders', name: 'retention.ms', value: 'canary' },
      { kind: 'config', resourceType: 4, resourceName: '', name: 'max.connections', value: null },
      {
        kind: 'user-scram-credential',
        name: 'ann',
        mechanism: 1,
        iterations: 4096,
        salt: secret,
        storedKey: secret,
        serverKey: secret,
      },
      { kind: 'remove-topic', topicId: cluster.topic('orders').id },
      { kind: 'no-op' },
    ],
    image,
  )
  expect(things).toEqual([
    'retention.ms of topic orders set',
    'max.connections of broker (default) removed',
    'credential of ann set',
    'topic orders deleted',
  ])
  const many = Array.from({ length: 30 }, (_, i) => ({ kind: 'topic', topicId: testUuid(i), name: `t${i}` }) as const)
  expect(changedThings(many, image)).toHaveLength(21)
})

test('omits the internal state behind the replication defaults', () => {
  const topicId = testUuid(1)
  const records = [
    { kind: 'topic', topicId, name: 'orders' } as const,
    noteRecord(topicId, 'wanted.replicas', '3'),
    noteRecord(topicId, 'min.isr.lowered', 'true'),
    noteRecord(OF_CLUSTER, 'min.isr.source', 'operator'),
  ]
  expect(changedThings(records, new TestCluster().image)).toEqual(['topic orders created'])
})
