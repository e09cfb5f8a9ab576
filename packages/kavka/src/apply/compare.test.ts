import type { Acl } from '@kavka/client'
import type { ClusterState } from './cluster-state.ts'
import { compare } from './compare.ts'
import { exportContent, exportText } from './export-content.ts'
import { declarationIn } from './file/load.ts'

const ENABLE = 'errors.deadletterqueue.group.enable'
const topic = (config: Record<string, string>, replicas = 3) => ({
  replicaCounts: [replicas, replicas],
  config: new Map(Object.entries(config)),
  hasLoweredMinIsr: replicas === 2,
})
const acl = (principal: string, resourceType: Acl['resourceType'], resourceName: string, patternType: string): Acl => {
  return { principal, host: '*', resourceType, resourceName, patternType, operation: 'READ', permission: 'ALLOW' }
}
const state: ClusterState = {
  schemasTopic: '_schemas',
  deadLetterPrefix: 'dlq.',
  topics: new Map([
    ['moving', topic({ 'leader.replication.throttled.replicas': '0:1', 'min.cleanable.dirty.ratio': '0.5' })],
    ['pair', topic({ 'min.insync.replicas': '1' }, 2)],
    ['dlq.a', topic({ [ENABLE]: 'true', 'retention.ms': '9223372036854775807' })],
    ['007', topic({ 'cleanup.policy': '', 'message.format.version': '3.0', 'segment.bytes': '1024' })],
  ]),
  groups: new Map([
    ['q', new Map([['errors.deadletterqueue.topic.name', 'dlq.a']])],
    ['blocked', new Map([['errors.deadletterqueue.topic.name', 'missing']])],
  ]),
  acls: [
    acl('User:CN=a,O=b', 'GROUP', 'a,b', 'LITERAL'),
    acl('User:a:b', 'GROUP', 'star*', 'LITERAL'),
    acl('User:*', 'TOPIC', '*', 'PREFIXED'),
    acl('user:typo', 'TOPIC', 'a, b', 'LITERAL'),
    acl('Group:ops', 'GROUP', 'null', 'LITERAL'),
  ],
  users: [{ user: 'no', credentials: [] }],
  quotas: [{ entity: [{ type: 'user', name: null }], values: { producer_byte_rate: 1_048_576 } }],
}

function differences(text: string, cluster = state): object {
  const found = compare(declarationIn([['a.yaml', text]]), cluster)
  return Object.fromEntries(Object.entries(found).filter(([, list]) => (list as unknown[]).length > 0))
}

test.each([
  ['a throttle and another spelling', 'topics: {moving: {config: {min.cleanable.dirty.ratio: .50}}}'],
  ["the cluster's own min.insync.replicas", 'topics: {pair: {replicas: 2}}'],
  ['the DLQ setting that another queue needs', 'topics: {dlq.a: {config: {retention.ms: 9223372036854775807}}}'],
  ['the settings of an undeclared DLQ topic', 'queues: {q: {deadLetterTopic: dlq.a}}'],
  ['a deleted topic that does not exist', 'topics: {gone: {delete: true}}'],
  ['an export with unusual names and values', exportText(exportContent(state, []), [])],
])('%s is no difference', (_title, text) => {
  expect(differences(text)).toEqual({})
})

test.each<[string, Partial<ClusterState>]>([
  ['a hyphen between spaces', { acls: [{ ...acl('User:a', 'GROUP', 'a - b', 'LITERAL'), operation: 'DESCRIBE' }] }],
  ['the merge key', { acls: [acl('User:<<', 'GROUP', 'g', 'LITERAL')] }],
  [
    '<default>',
    { quotas: [{ entity: [{ type: 'client-id', name: '<default>' }], values: { producer_byte_rate: 1 } }] },
  ],
])('an export with %s as a name is no difference', (_title, parts) => {
  const odd = { ...state, ...parts }
  expect(differences(exportText(exportContent(odd, []), []), odd)).toEqual({})
})

test('a third replica ends the lower min.insync.replicas', () => {
  expect(differences('topics: {pair: {replicas: 3}}')).toMatchObject({
    replicas: [{ name: 'pair', count: 3 }],
    settings: [{ configs: { 'min.insync.replicas': null } }],
  })
})

test.each([
  ['topics:\n  pair:\n    partitions: 1', 'a.yaml:3: topics.pair.partitions: topic pair has 2 partitions'],
  ['topics: {b: {config: {retention.sm: 1}}}', 'retention.sm: unknown setting. Did you mean retention.ms?'],
  ['topics: {b: {config: {cleanup.policy: compat}}}', "invalid value 'compat'"],
  ['topics: {_schemas: }', 'the cluster manages this topic'],
  ['topics: {dlq.a: {delete: true}}', 'it is the DLQ topic of queue q'],
  ['queues: {r: {deadLetterTopic: failed}}', "must start with 'dlq.'"],
  ['users: {b: {acls: {allow: read, topic: t, host: example.org}}}', 'ACLs do not match host names'],
])('%j is refused', (text, message) => {
  expect(differences(text)).toMatchObject({ refusals: [{ text: expect.stringContaining(message) as string }] })
})
