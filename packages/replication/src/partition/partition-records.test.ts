import { buildBatch } from '@kavka/protocol'
import type { LogReadRequest } from '@kavka/storage'
import type { PartitionView } from '../api.ts'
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
      lineage: { fillerEndOffset: 1_000, gaps: [{ endOffset: 5, nextOffset: 1_000 }] },
      log: {},
      store: { startOffset: logStartOffset, read },
    }
    void new PartitionRecords(view as unknown as PartitionView).read({ startOffset } as LogReadRequest)
    expect(read).toHaveBeenCalledWith({ startOffset: expected })
  },
)

test.each([
  ['compacted', 0, { cleaner: { isCompacted: true } }],
  ['formerly compacted', 0, { cleaner: { isCompacted: false } }],
  ['restored compacted', 1_000, { cleaner: { isCompacted: true } }],
  ['repaired', 0, { cleaner: {}, repair: { lostRanges: [{ firstOffset: 0, endOffset: 3 }] } }],
])('a read of a %s log skips segments without records, except the last one', async (_, fillerEndOffset, log) => {
  const read = ({ startOffset }: LogReadRequest) => {
    const batch = buildBatch(startOffset === 3 ? [{ timestamp: 0, key: null, value: null }] : [], {
      lastOffsetDelta: 0,
    })
    return { kind: 'read', records: [batch], sizeBytes: batch.length, nextOffset: startOffset + 1 }
  }
  const view = { lineage: { fillerEndOffset }, log, store: { startOffset: 0, read } } as unknown as PartitionView
  const upTo = (endOffsetMax: number) =>
    new PartitionRecords(view).read({ startOffset: 0, endOffsetMax } as LogReadRequest)
  expect([await upTo(2), await upTo(9)]).toMatchObject([{ nextOffset: 2 }, { nextOffset: 4 }])
})
