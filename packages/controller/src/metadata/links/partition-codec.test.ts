import { ZERO_UUID } from '@kavka/protocol'
import type { LinkedPartitionRecord } from '@kavka/protocol'
import { linkedTopicRecord, linksPart } from '../links-part.ts'
import { EMPTY_END_EPOCH } from './linked-partition.ts'
import type { LinkedPartition } from './linked-partition.ts'
import { encodePartition } from './partition-codec.ts'
import { choicesFor } from './partition-transitions.ts'

/** A partition that has caught up, as release 0.4.0 stores it. */
const STORED: LinkedPartitionRecord = {
  topicId: ZERO_UUID,
  partition: 0,
  version: 7,
  firstEpoch: 100,
  formerEpoch: -1,
  formerEndOffset: -1,
  startOffset: 5,
  rewindEpoch: -1,
  rewindOffset: -1,
  isRewinding: false,
  sourceEpochs: [{ epoch: 2, startOffset: 5 }],
  tombstonesMs: 900,
  acceptedOffset: -1,
  stopReason: '',
  stopMessage: '',
  stopOffset: -1,
  cutOffset: -1,
  nextOffset: -1,
  gapEndOffset: -1,
  earlierEnds: [],
  copyEpoch: -1,
  divergedEndOffset: -1,
  tombstonesOffset: 20,
  replacedEpoch: -1,
  successorEpoch: -1,
  successorEnd: -1,
  groupStartOffset: 6,
  reportedLosses: [],
  acceptsGaps: false,
  lacksEpochCheck: false,
  tombstonesBrokerId: -1,
  emptyStartOffset: -1,
  emptyEndOffset: -1,
  rewoundEnds: [],
  deletedOffsets: 0,
  hasUntrackedGaps: false,
  unverifiedVersion: -1,
  difference: '',
  differenceEnd: 0,
  hasAcceptedDifference: false,
  hasChosenStart: false,
  replicaStarts: [],
}
const TOPIC = { topicId: ZERO_UUID, name: 'orders', linkId: ZERO_UUID, sourceClusterId: 's', sourceTopicId: ZERO_UUID }
const TRUNCATED = { stopReason: 'truncated', stopMessage: 'Lost', stopOffset: 10 }
const CUT = { cutOffset: 20, rewindEpoch: 103, rewindOffset: 20 }

type Fields = Partial<LinkedPartitionRecord>

/** A log has the partition before the topic's later state, and a snapshot has it after that state. */
function replayed(fields: Fields, state = 'linked'): LinkedPartition {
  const { 'linked-topic': topic, 'linked-partition': partition } = linksPart.records
  const [inLog, inSnapshot] = ['linked', state].map((first) => {
    const created = topic.replay(linksPart.empty, linkedTopicRecord(TOPIC, first))
    const links = partition.replay(created, { ...STORED, ...fields })
    const last = first === state ? links : topic.replay(links, linkedTopicRecord(TOPIC, state))
    return last.topics.get(ZERO_UUID)!.partitions.get(0)!
  })
  expect(inLog).toEqual(inSnapshot)
  return inLog!
}

test.each<[string, Fields, string, object]>([
  ['a running copy', {}, 'linked', { state: 'copying', copyEpoch: 99, proof: { isFirstCopy: false } }],
  ['a first copy', { tombstonesBrokerId: 3 }, 'linked', { state: 'copying', proof: { isFirstCopy: true } }],
  [
    'a first copy whose time a leader change has lowered',
    { tombstonesBrokerId: -2, tombstonesMs: 0 },
    'linked',
    { proof: { tombstones: { timeMs: 0 } } },
  ],
  [
    'a rewind',
    { rewindEpoch: 102, rewindOffset: 10, isRewinding: true, tombstonesOffset: Number.MAX_SAFE_INTEGER },
    'linked',
    { history: { rewind: { epoch: 102, offset: 10, isPending: true } }, proof: { tombstones: null } },
  ],
  [
    'a reversal without a diverged end',
    { formerEpoch: 3, formerEndOffset: 10 },
    'linked',
    { history: { reversal: { epoch: 3, endOffset: 10, divergedEndOffset: null } } },
  ],
  [
    'an unverified copy',
    {
      lacksEpochCheck: true,
      unverifiedVersion: 4,
      deletedOffsets: 2,
      replicaStarts: [{ brokerId: 2, startOffset: 9 }],
    },
    'linked',
    { state: 'copying' },
  ],
  ['a promotion before the cut', {}, 'promoted', { state: 'releasing', cut: null, stop: null }],
  ['a failover of a stop', { ...TRUNCATED, ...CUT }, 'failed-over', { state: 'releasing', stop: { offset: 10 } }],
  ['a cutover', { ...CUT, nextOffset: 22 }, 'promoted', { state: 'writable', cut: { offset: 20, nextOffset: 22 } }],
  [
    'a filled empty end',
    { ...CUT, nextOffset: 20, emptyStartOffset: 18, emptyEndOffset: 20 },
    'promoted',
    { sourceEpochs: [{ epoch: 2 }, { epoch: EMPTY_END_EPOCH, startOffset: 18 }] },
  ],
])('%s of release 0.4.0 is replayed, and outlasts a snapshot', (_, fields, state, expected) => {
  const partition = replayed(fields, state)
  expect(partition).toMatchObject(expected)
  expect(replayed(encodePartition(partition), state)).toEqual(partition)
})

test.each<[string, Fields, string[]]>([
  ['a truncation', TRUNCATED, ['rewind', 'recopy', 'retry']],
  [
    'a truncation above untracked gaps',
    { ...TRUNCATED, hasUntrackedGaps: true, successorEpoch: 2, successorEnd: 30 },
    ['recopy', 'retry'],
  ],
  ['a difference in a running copy', { difference: 'Other key', differenceEnd: 20 }, ['recopy', 'accept', 'retry']],
  ['a difference and a truncation', { ...TRUNCATED, difference: 'Other key' }, ['recopy', 'accept', 'retry']],
  ['an unknown reason', { ...TRUNCATED, stopReason: 'other' }, ['retry', 'recopy']],
])('%s of release 0.4.0 is a stop with only the safe choices', (_, fields, choices) => {
  const partition = replayed(fields)
  expect(partition.state === 'stopped' && choicesFor(partition, 0)).toEqual(choices)
})

test('release 0.4.0 gets no stop reason that it does not know', () => {
  const difference = { difference: 'Other key', differenceEnd: 20 }
  expect(encodePartition(replayed(difference))).toEqual({ ...STORED, ...difference, hasChosenStart: true })
})
