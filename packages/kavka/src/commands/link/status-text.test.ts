import { linkFinding, ZERO_UUID } from '@kavka/protocol'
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
  keptTopics: [],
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
  findings: [],
  unselectedGroups: [],
  lockedTopics: [],
  lateWrites: [],
  verification: [],
}
const VERIFICATION = { topic: 'orders', verifiedOffsets: 1, pendingOffsets: 3, problem: null }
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
  ['a locked source', sync({ lockedTopics: ['orders'] }), '[x] The source denies Write'],
  ['a small lag under load', { lagRecords: 40, remainingMs: null }, '[x] The lag is under 5 s'],
  ['a backlog', { lagRecords: 900, lagMs: null, remainingMs: 600_000 }, 'time left is about 10 min'],
  ['an old lag of zero', { lagMs: 60_000 }, '[?] The lag is under 5 s: the source may have newer records'],
  ['a lost source', sync({ problems: [{ subject: 'source', name: null, message: 'Timeout' }] }), 'link failover old'],
  ['a paused link', { state: 'paused' }, '[ ] All partitions are being copied: see link-paused'],
  ['a partition without a leader', partition({ progress: null }), 'some leaders have not reported'],
  ['an unresponsive runner', { sync: null }, '[?] Committed offsets are copied'],
  ['stale groups', sync({ groupsAgeMs: 90_000 }), '[?] No group has members in the source'],
  ['a running verification', sync({ verification: [VERIFICATION] }), 'Verified:  25%'],
  ['an unverified topic', sync({ verification: [VERIFICATION] }), 'at 25%. These topics are not verified yet: orders.'],
  ['a missing user', sync({ missingUsers: ['alice'] }), 'users-differ: This cluster lacks 1 SCRAM user'],
  ['a user to create', sync({ missingUsers: ['alice'] }), "[ ] This cluster has the source's SCRAM users"],
  [
    'passwords that the link cannot compare',
    sync({ findings: [linkFinding('users-differ', 'users', 'These users can have another password')] }),
    "[?] This cluster has the source's SCRAM users: see users-differ",
  ],
  [
    'a stopped partition',
    partition({ state: 'stopped', stop: { reason: 'deleted', message: 'The source lacks it', choices: ['recopy'] } }),
    '[ ] All partitions are being copied: see the stopped partitions.',
  ],
  ['a group in both clusters', group({ state: 'moved', hasSourceMembers: true }), 'source: see group-active'],
  ['members without offsets', sync({ uncommittedGroups: [{ groupId: 'app', topics: ['orders'] }] }), 'group-active'],
  ['unknown subscriptions', sync({ uncommittedGroups: [{ groupId: 'app', topics: null }] }), 'cannot see which topics'],
  ['hidden topics', sync({ hiddenTopicNames: ['pay*'] }), 'not-checked: The link can miss topics'],
  ['hidden groups', sync({ groups: [], mayHideGroups: true }), '[?] Committed offsets are copied: see not-checked'],
  ['withheld offsets', group({ state: 'moved', withheldTopics: ['orders'] }), 'see group-offsets'],
  ['a topic that the source omits', group({ omittedTopics: ['orders'] }), 'see group-offsets'],
  ['a reset after a move', group({ state: 'moved', skippedTopics: ['orders'] }), 'see group-offsets'],
  ['an offset beyond the source', group({ truncatedPartitions: [PROGRESS] }), 'billing (orders-0)'],
  ['unset start offsets', group({ unsetPartitions: [PROGRESS] }), 'see group-offsets'],
  ['higher offsets', group({ aheadTopics: ['orders'] }), '[ ] Committed offsets are copied: see group-offsets'],
  ['higher offsets after a move', group({ state: 'moved', aheadTopics: ['orders'] }), 'copied: see group-review.'],
  ['an abandoned group', group({ expiredPartitions: [PROGRESS] }), 'copied: see group-review.'],
  ['other settings', sync({ differentSettings: [{ groupId: 'jobs', names: ['a'] }] }), 'jobs (a)'],
  ['an incomplete promotion', partition({ state: 'releasing' }, 'promoted'), '[ ] Wait for 1 partition'],
])('the status for %s', (_, changes, line) => {
  expect(statusText({ ...LINK, ...changes }, {})).toContain(line)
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
  expect(text).toMatch(/^- error copy-failed: 500 partitions .*: Connection refused$/m)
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
