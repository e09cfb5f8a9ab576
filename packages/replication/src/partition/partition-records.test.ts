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
