import { buildBatch, ErrorCode } from '@kavka/protocol'
import type { LogReadRequest } from '@kavka/storage'
import type { PartitionView } from '../api.ts'
import type { PartitionTier } from '../tier-port.ts'
import { PartitionRecords } from './partition-records.ts'

test.each([
  ['has read every restored record', 5, 1_000, 1_000],
  ['has missed a restored record', 4, 1_000, 4],
  ['has missed a new record', 5, 1_001, 5],
])(
  'only a complete reader skips an offset gap that retention has deleted: it %s',
  (_, startOffset, logStartOffset, expected) => {
    const read = jest.fn(() => ({ kind: 'offset-out-of-range' }))
    const view = {
      backupOrigin: { endOffset: 5, nextOffset: 1_000 },
      log: { config: {}, cleaner: {}, logStartOffset, read },
    }
    void new PartitionRecords(view as unknown as PartitionView, undefined).read({ startOffset } as LogReadRequest)
    expect(read).toHaveBeenCalledWith({ startOffset: expected })
  },
)

test.each([
  ['compacted', null, { cleaner: { isCompacted: true } }],
  ['formerly compacted', null, { cleaner: { isCompacted: false } }],
  ['restored compacted', { endOffset: 5, nextOffset: 1_000 }, { cleaner: { isCompacted: true } }],
  ['repaired', null, { cleaner: {}, repair: { lostRanges: [{ firstOffset: 0, endOffset: 3 }] } }],
])('a read of a %s log skips segments without records, except the last one', async (_, backupOrigin, state) => {
  const read = ({ startOffset }: LogReadRequest) => {
    const batch = buildBatch(startOffset === 3 ? [{ timestamp: 0, key: null, value: null }] : [], {
      lastOffsetDelta: 0,
    })
    return { kind: 'read', records: [batch], sizeBytes: batch.length, nextOffset: startOffset + 1 }
  }
  const log = { config: {}, logStartOffset: 0, ...state, read }
  const view = { backupOrigin, log } as unknown as PartitionView
  const upTo = (endOffsetMax: number) =>
    new PartitionRecords(view, undefined).read({ startOffset: 0, endOffsetMax } as LogReadRequest)
  expect([await upTo(2), await upTo(9)]).toMatchObject([{ nextOffset: 2 }, { nextOffset: 4 }])
})

test.each([
  ['ignores local records below the start of the tier', 15, 56, { value: { offset: 15 } }],
  ['does not skip offsets that the bucket may have', 5, 5, { error: ErrorCode.OFFSET_NOT_AVAILABLE }],
  ['continues in the local log at the end of the tier', 5, 8, { value: { offset: 8 } }],
])('a lookup by timestamp %s', async (_, startOffset, endOffset, expected) => {
  const log = {
    config: { remoteStorageEnable: true },
    logStartOffset: 8,
    offsetForTimestamp: (_timestampMs: number, offsetMin = 0) => Promise.resolve({ offset: Math.max(8, offsetMin) }),
  }
  const tier = { state: { startOffset, endOffset, maxTimestampMs: -1 } } as PartitionTier
  const records = new PartitionRecords({ log } as unknown as PartitionView, () => tier)
  expect(await records.offsetForTimestamp(0)).toMatchObject(expected)
})
