import { Reader, updateLinkRequestCodec, uuidFromBytes, Writer, ZERO_UUID } from '@kavka/protocol'
import type { UpdateLinkRequest } from '@kavka/protocol'
import type { LedgerEntry } from '../link-ledger.ts'
import { changeIn, updateLinkRequest } from './link-change-messages.ts'
import type { LinkChange } from './link-change.ts'
import type { LeaderTransition } from './partition-transitions.ts'

const ID = uuidFromBytes(Buffer.alloc(16, 7))
const SENDER = { brokerId: 1, linkId: ID, term: ZERO_UUID }
const entries: LedgerEntry[] = [{ kind: 'mark', value: { mark: 'hidden-name', name: 'hr.*' } }]
const tombstones = { timeMs: 5, offset: Number.MAX_SAFE_INTEGER }
const TOPIC = { kind: 'topic', name: 'orders', sourceTopicId: ID, replicationFactor: 3, nowMs: 5 } as const
const REVERSED = { leaderEpoch: 1, offset: 2, records: 3, sourceEpoch: 4, sharedEpoch: 5, tombstonesMs: 6 }

const TRANSITIONS: LeaderTransition[] = [
  { kind: 'append', sourceEpochs: [{ epoch: 1, startOffset: 2 }], tombstones, reliesOn: { epoch: 1, endOffset: 9 } },
  { kind: 'checkpoint', tombstones: null, hasCaughtUp: true },
  { kind: 'rewound' },
  { kind: 'trim', groupStartOffset: 0 },
  { kind: 'restart', startOffset: 4 },
  { kind: 'stop', stop: { reason: 'deleted', message: 'The topic is missing', offset: null } },
  { kind: 'stop', stop: { reason: 'truncated', message: 'Records are lost', offset: 0 } },
  { kind: 'cut', leaderEpoch: 1, logEndOffset: 2, timeMs: 3, groupStartOffset: 4, isComplete: true },
]

const CHANGES: LinkChange[] = [
  { kind: 'barrier' },
  { kind: 'term', term: ID, version: 2, previous: null },
  { kind: 'term', term: ID, version: 2, previous: { kind: 'term', value: { version: 1, term: ID } } },
  { kind: 'entries', entries, isRemoved: true },
  { kind: 'access', version: 1, entries, isRemoved: false, request: { creations: [] } },
  { kind: 'access', version: 1, entries, isRemoved: true, request: { filters: [] } },
  { ...TOPIC, topicId: ID, configs: { 'retention.ms': '-1' }, partitions: [{ sourceEpoch: 1, startOffset: 2 }] },
  { ...TOPIC, topicId: null, configs: {}, partitions: [], foreignAcls: { entries, request: { filters: [] } } },
  { kind: 'discard', topicId: ID, nowMs: 5 },
  { kind: 'source-ids', topics: [] },
  { kind: 'reverse', topicId: ID, sourceTopicId: ID, partitions: [{ ...REVERSED, tombstonesOffset: 7 }] },
  { kind: 'resolve', topicId: ID, choice: 'rewind', partitions: [{ partition: 1, version: 2 }], nowMs: 5 },
  { kind: 'release', topicIds: [ID], partitionCounts: { [ID]: 2 }, state: 'promoted', endsLink: true, nowMs: 5 },
  { kind: 'release', topicIds: [ID], state: 'failed-over', endsLink: false, nowMs: 5 },
  {
    kind: 'differences',
    partitions: [{ topicId: ID, partition: 1, difference: 'A', differenceEnd: 2, isRemoved: true }],
  },
  {
    kind: 'partitions',
    updates: TRANSITIONS.map((transition) => ({ topicId: ID, partition: 1, version: 2, leaderEpoch: 3, transition })),
  },
]

function received(apiVersion: number, body: object): UpdateLinkRequest {
  const writer = new Writer()
  updateLinkRequestCodec.encode(writer, body, apiVersion)
  return updateLinkRequestCodec.decode(new Reader(writer.toBuffer()), apiVersion)
}

test('the request carries every change', () => {
  for (const change of CHANGES) {
    const { apiVersion, body } = updateLinkRequest(SENDER, change)
    expect(changeIn(received(apiVersion, body))).toMatchObject(change)
  }
})

test('a change of a later release is not taken for a known one', () => {
  const change = { unknownTags: [{ tag: 99, data: Buffer.of(1) }] }
  expect(changeIn(received(1, { ...SENDER, change }))).toBeNull()
})
