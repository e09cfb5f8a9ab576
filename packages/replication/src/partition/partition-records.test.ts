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
    const read = jest.fn()
    const view = { backupOrigin: { endOffset: 5, nextOffset: 1_000 }, log: { config: {}, logStartOffset, read } }
    void new PartitionRecords(view as unknown as PartitionView, undefined).read({ startOffset } as LogReadRequest)
    expect(read).toHaveBeenCalledWith({ startOffset: expected })
  },
)

test('a reader in the offset gap of a compacted log continues with the new records, once there are any', () => {
  const read = jest.fn((request: LogReadRequest) => request.startOffset)
  const log = { config: {}, logStartOffset: 0, cleaner: { isCompacted: true }, read }
  const view = { backupOrigin: { endOffset: 5, nextOffset: 1_000 }, log } as unknown as PartitionView
  const from = (startOffset: number, endOffsetMax: number) =>
    new PartitionRecords(view, undefined).read({ startOffset, endOffsetMax } as LogReadRequest)
  expect([from(4, 1_001), from(5, 1_000), from(5, 1_001)]).toEqual([4, 5, 1_000])
})
