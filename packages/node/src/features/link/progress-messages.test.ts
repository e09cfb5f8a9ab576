import { linkFinding, linkProgressResponseCodec, Reader, Writer, ZERO_UUID } from '@kavka/protocol'
import type { LinkPartitionProgress, LinkProgress, LinkSync } from '@kavka/protocol'
import { progressIn, progressResponse } from './progress-messages.ts'

const ORDERS = { topic: 'orders', partition: 1 }
const UNFETCHED: LinkPartitionProgress = {
  ...ORDERS,
  topicId: ZERO_UUID,
  leaderEpoch: 2,
  endOffset: 3,
  sourceEndOffset: null,
  lagRecords: null,
  lagMs: null,
  lastFetchAgeMs: null,
  catchUpPerSecond: -1,
  openTransactions: 0,
  problem: null,
}

// `Required` makes the compiler ask for each new field, which the schema would otherwise drop.
const FETCHED: Required<LinkPartitionProgress> = {
  ...UNFETCHED,
  sourceEndOffset: 4,
  lagRecords: 0,
  lagMs: 0,
  confirmedLagMs: 1.5,
  lastFetchAgeMs: 2.5,
  problem: 'NOT_LEADER_OR_FOLLOWER',
  isThrottledBySource: true,
  awaitsReplication: true,
  isOverSizeLimit: true,
  difference: 'Offset 2 differs',
  corruption: 'Checksum mismatch',
}

const GROUP: Required<LinkSync['groups'][number]> = {
  groupId: 'shop',
  state: 'review',
  hasSourceMembers: true,
  topics: ['a'],
  unlinkedTopics: ['b'],
  withheldTopics: ['c'],
  aheadTopics: ['d'],
  skippedTopics: ['e'],
  omittedTopics: ['f'],
  keptTopics: ['g'],
  truncatedPartitions: [ORDERS],
  expiredPartitions: [ORDERS],
  unsetPartitions: [ORDERS],
}

const SYNC: Required<LinkSync> = {
  groups: [GROUP],
  groupsAgeMs: null,
  uncommittedGroups: [{ groupId: 'new', topics: null }],
  unselectedGroups: [{ groupId: 'other', topics: ['orders'] }],
  differentSettings: [{ groupId: 'workers', names: ['share.isolation.level'] }],
  mayHideGroups: true,
  hiddenTopicNames: ['hr.*'],
  lockedTopics: ['orders'],
  missingUsers: null,
  problems: [{ subject: 'acls', name: null, message: 'long '.repeat(10_000) }],
  findings: [linkFinding('users-differ', 'users', 'ann')],
  lateWrites: [{ ...ORDERS, offset: 3, records: 1 }],
  verification: [{ topic: 'orders', verifiedOffsets: 3, pendingOffsets: null, problem: null }],
}

test('the response carries the whole progress', () => {
  const progress: Required<LinkProgress> = {
    partitions: [UNFETCHED, FETCHED],
    bytesPerSecond: 0.5,
    copiedBytes: 7,
    compactionGaps: [{ ...ORDERS, endOffset: 2 }],
    sync: SYNC,
  }
  const writer = new Writer()
  linkProgressResponseCodec.encode(writer, progressResponse(progress), 1)
  expect(progressIn(linkProgressResponseCodec.decode(new Reader(writer.toBuffer()), 1))).toEqual(progress)
})
