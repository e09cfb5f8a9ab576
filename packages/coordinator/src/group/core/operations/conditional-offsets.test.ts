import { errorCodesIn, errorName } from '@kavka/protocol'
import { CoreHarness } from '../../testing/core-harness.ts'
import { imageWith, topicIdOf } from '../../testing/topics-image.ts'
import { commitOffsets } from './commit-offsets.ts'
import { commitTransactionalOffsets } from './commit-transactional-offsets.ts'
import { commitOffsetsIfUnchanged, deleteOffsetsIfUnchanged } from './conditional-offsets.ts'
import { fetchOffsets } from './fetch-offsets.ts'

const ORDERS = { name: 'orders', topicId: topicIdOf('orders') }
const COMMITTER = { groupId: 'shop', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null }
const PRODUCER = { producerId: 1, producerEpoch: 0, generationId: -1, isStillAdmitted: () => true }
const CONFLICT = ['INVALID_UPDATE_VERSION']

function commitOf(committedOffset: number, committedLeaderEpoch = 7) {
  const partitions = [{ partitionIndex: 0, committedOffset, committedLeaderEpoch, committedMetadata: '' }]
  return { ...COMMITTER, retentionTimeMs: -1, topics: [{ ...ORDERS, partitions }] }
}

describe.each([
  ['commit', 9],
  ['deletion', undefined],
])('a conditional %s', (kind, changedOffset) => {
  let harness: CoreHarness

  beforeEach(() => {
    harness = new CoreHarness()
    harness.image = imageWith({ orders: 1 }, 1)
    harness.run(commitOffsets, commitOf(5))
  })

  function change(expectedOffset = 5) {
    const expected = [{ ...ORDERS, partitions: [{ partitionIndex: 0, expectedOffset, expectedLeaderEpoch: 7 }] }]
    const request = { ...commitOf(9), expected }
    const correlation =
      kind === 'commit'
        ? harness.run(commitOffsetsIfUnchanged, request)
        : harness.run(deleteOffsetsIfUnchanged, request)
    harness.commit()
    const { topics } = harness.core.answer(fetchOffsets, { groupId: 'shop', topics: null, stability: 'last-committed' })
    const errors = errorCodesIn(harness.answers.get(correlation) as object).map((code) => errorName(code))
    return { errors, offset: topics[0]?.partitions[0]?.committedOffset }
  }

  test('changes the expected offset', () => {
    expect(change()).toEqual({ errors: [], offset: changedOffset })
  })

  test.each([-1, 4])('fails if it expects offset %d instead', (expectedOffset) => {
    expect(change(expectedOffset)).toEqual({ errors: CONFLICT, offset: 5 })
  })

  test('fails after a commit of the same offset with another leader epoch', () => {
    harness.run(commitOffsets, commitOf(5, 8))
    expect(change()).toEqual({ errors: CONFLICT, offset: 5 })
  })

  test('fails while a commit is being replicated', () => {
    harness.appends = 'hold'
    harness.run(commitOffsets, commitOf(6))
    expect(change()).toEqual({ errors: CONFLICT, offset: 6 })
  })

  test('fails while an open transaction has a commit', () => {
    harness.run(commitTransactionalOffsets, { ...commitOf(6), ...PRODUCER })
    expect(change()).toEqual({ errors: CONFLICT, offset: 5 })
  })
})
