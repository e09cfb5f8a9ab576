import { ZERO_UUID } from '@kavka/protocol'
import type { LinkGroupStatus, LinkPartitionProgress, LinkPartitionStatus, LinkStatus, LinkSync } from '@kavka/protocol'
import { statusText } from './status-text.ts'

const PROGRESS: LinkPartitionProgress = {
  topic: 'orders',
  partition: 0,
  topicId: ZERO_UUID,
  leaderEpoch: 1,
  endOffset: 5,
  sourceEndOffset: 5,
  lagRecords: 0,
  lagMs: 100,
  lastFetchAgeMs: 100,
  catchUpPerSecond: 0,
  openTransactions: 0,
  problem: null,
}
const PARTITION: LinkPartitionStatus = {
  partition: 0,
  state: 'copying',
  progress: PROGRESS,
  stop: null,
  cutOffset: null,
}
const TOPIC = { name: 'orders', state: 'linked', lagRecords: 0, lagMs: 100, partitions: [PARTITION] } as const
const GROUP: LinkGroupStatus = {
  groupId: 'billing',
  state: 'ready',
  hasSourceMembers: false,
  topics: ['orders'],
  unlinkedTopics: [],
  withheldTopics: [],
  aheadTopics: [],
  truncatedPartitions: [],
  expiredPartitions: [],
  unsetPartitions: [],
  omittedTopics: [],
  skippedTopics: [],
}
const SYNC: LinkSync = {
  groups: [GROUP],
  groupsAgeMs: 1_000,
  uncommittedGroups: [],
  hiddenTopicNames: [],
  mayHideGroups: false,
  differentSettings: [],
  missingUsers: [],
  problems: [],
}
const LINK: LinkStatus = {
  name: 'old',
  state: 'active',
  bootstrapServers: 'old-1:9092',
  securityProtocol: 'PLAINTEXT',
  sourceClusterId: 'source',
  topicPattern: '.*',
  excludePattern: '',
  groupPattern: '.*',
  copiesAcls: true,
  copiesQuotas: true,
  throttle: 0,
  lagRecords: 0,
  lagMs: 100,
  remainingMs: 0,
  bytesPerSecond: 0,
  topics: [TOPIC],
  sync: SYNC,
}

const sync = (changes: Partial<LinkSync>) => ({ sync: { ...SYNC, ...changes } })
const group = (changes: Partial<LinkGroupStatus>) => sync({ groups: [{ ...GROUP, ...changes }] })
const partition = (changes: Partial<LinkPartitionStatus>, state: 'linked' | 'promoted' = 'linked') => ({
  topics: [{ ...TOPIC, state, partitions: [{ ...PARTITION, ...changes }] }],
})

test.each<[string, Partial<LinkStatus>, string]>([
  ['an idle source', {}, '[?] Stop the producers'],
  ['a small lag under load', { lagRecords: 40, remainingMs: null }, '[x] The lag is under 5 s'],
  ['a backlog', { lagRecords: 900, lagMs: null, remainingMs: 600_000 }, 'time left is about 10 min'],
  ['an old lag of zero', { lagMs: 60_000 }, '[?] The source may have received records'],
  ['a lost source', sync({ problems: [{ subject: 'source', name: null, message: 'Timeout' }] }), 'link failover old'],
  ['a paused link', { state: 'paused' }, '[ ] Resume the link'],
  ['a partition without a leader', partition({ progress: null }), '[?] No leader has reported'],
  ['an unresponsive runner', { sync: null }, "[?] The state of the source's groups is unknown"],
  ['stale groups', sync({ groupsAgeMs: 90_000 }), "[?] The source's groups were last read 90 s ago"],
  ['no groups', sync({ groups: [] }), 'for these topics yet'],
  ['a missing user', sync({ missingUsers: ['alice'] }), '[ ] Create 1 SCRAM user: alice'],
  ['a group in both clusters', group({ state: 'moved', hasSourceMembers: true }), '[ ] Stop the consumers'],
  ['a group with other topics', group({ unlinkedTopics: ['audit'] }), 'outside the link: audit'],
  ['withheld offsets', group({ state: 'moved', withheldTopics: ['orders'] }), '[ ] The source has later offsets'],
  [
    'members without offsets',
    sync({ groups: [], uncommittedGroups: [{ groupId: 'app', topics: ['orders'] }] }),
    '[ ] The members of 1 group (app) read orders',
  ],
  [
    'unknown subscriptions',
    sync({ groups: [], uncommittedGroups: [{ groupId: 'app', topics: null }] }),
    '[?] The link cannot see which topics',
  ],
  ['hidden topics', sync({ hiddenTopicNames: ['pay*'] }), '[?] The link can miss topics'],
  ['hidden groups', sync({ groups: [], mayHideGroups: true }), '[?] The link can miss groups'],
  [
    'a topic that the source omits',
    group({ omittedTopics: ['orders'] }),
    '(billing) in orders. The source has deleted',
  ],
  ['a reset after a move', group({ state: 'moved', skippedTopics: ['orders'] }), 'in orders. They are higher'],
  ['an offset beyond the source', group({ truncatedPartitions: [PROGRESS] }), '(billing) in orders-0. In the source'],
  ['deleted unread records', group({ expiredPartitions: [PROGRESS] }), '[ ] Let 1 group (billing) catch up'],
  ['unset start offsets', group({ unsetPartitions: [PROGRESS] }), 'missing start offsets of 1 group (billing)'],
  ['old start offsets', group({ aheadTopics: ['orders'] }), '[ ] Review the offsets of 1 group (billing) in orders.'],
  ['other settings', sync({ differentSettings: [{ groupId: 'jobs', names: ['a'] }] }), 'settings of 1 group (jobs)'],
  ['an incomplete promotion', partition({ state: 'releasing' }, 'promoted'), '[ ] Wait for 1 partition'],
])('the checklist for %s', (_, changes, line) => {
  expect(statusText({ ...LINK, ...changes }, {})).toContain(line)
})

test('a group that has moved needs no review', () => {
  const groups = [{ ...GROUP, state: 'moved', aheadTopics: ['orders'], truncatedPartitions: [PROGRESS] }] as const
  const differentSettings = [{ groupId: 'billing', names: ['share.isolation.level'] }]
  expect(statusText({ ...LINK, ...sync({ groups, differentSettings }) }, {})).not.toContain('Review')
})

test('1,000 failing or stopped partitions fit into 100 lines', () => {
  const stop = { reason: 'expired', message: 'The records have expired', choices: ['skip', 'recopy'] } as const
  const partitions: LinkPartitionStatus[] = [
    { ...PARTITION, progress: { ...PROGRESS, problem: 'Connection refused' } },
    { ...PARTITION, partition: 1, state: 'stopped', stop },
  ]
  const topics = Array.from({ length: 500 }, (_, index) => ({ ...TOPIC, name: `t${index}`, partitions }))
  const text = statusText({ ...LINK, topics }, { commandConfig: 'my file', property: ['ssl.key.password=secret'] })
  expect(text.split('\n').length).toBeLessThan(100)
  expect(text).toMatch(/^- 500 partitions .*: Connection refused$/m)
  expect(text).toContain("kavka link resolve old skip --topic t0 --command-config 'my file'\n")
})

test('a stopped topic can be kept without a failover of the other topics', () => {
  const stop = { reason: 'deleted', message: 'The source lacks the topic', choices: ['recopy'] } as const
  const text = statusText({ ...LINK, ...partition({ state: 'stopped', stop }) }, { profile: 'new' })
  expect(text.match(/kavka link failover.*/g)).toEqual(['kavka link failover old --topic orders --profile new'])
  expect(text).toContain('copy it again if the source has it')
})

test.each<[string, Partial<LinkSync>, RegExp]>([
  ['fresh data', {}, /billing +ready +no.*Ready to move: 1 of 1/s],
  ['old data', { groupsAgeMs: 90_000 }, /billing +unknown +unknown.*Ready to move: unknown/s],
  ['a lost source', { problems: [{ subject: 'source', name: null, message: 'Timeout' }] }, /billing +unknown/],
  ['a moved group', { groupsAgeMs: 90_000, groups: [{ ...GROUP, state: 'moved' }] }, /billing +moved/],
])('the state of a group for %s', (_, changes, expected) => {
  expect(statusText({ ...LINK, ...sync(changes) }, {})).toMatch(expected)
})
