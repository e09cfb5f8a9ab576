import type { TierPartition } from '@kavka/controller'
import { failure, success } from '@kavka/kernel'
import { buildBatch, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { LogComparison } from './log-comparison.ts'

const batch = buildBatch([{ timestamp: 1, key: null, value: null }])
setBaseOffsetAndLeaderEpoch(batch, 0, 50, 3)

test.each([
  ['the epoch of the uploaded batch', 'consistent', 50, 3, null, true],
  ['another epoch', 'diverged', 50, 2, null, true],
  ['an offset in a gap of the tier', 'diverged', 49, 3, null, true],
  ['an offset that the metadata does not show as uploaded', 'pending', 100, 7, null, true],
  ['a deleted offset', 'consistent', 9, 2, 'unavailable', false],
  ['the epoch of the last upload', 'consistent', 90, 7, 'unavailable', false],
  ['an unavailable chunk', 'pending', 50, 3, 'unavailable', true],
  ['a lost chunk', 'diverged', 50, 3, 'not-found', true],
  ['another bucket', 'pending', 50, 3, 'not-found', false],
] as const)('a log with %s is %s', async (_, verdict, offset, epoch, kind, hasManifest) => {
  const comparison = new LogComparison({
    state: () => ({ startOffset: 10, endOffset: 100, lastEpoch: 7 }) as TierPartition,
    batchesFrom: () => Promise.resolve(kind === null ? success(batch) : failure({ kind, message: kind })),
    readManifest: () => Promise.resolve(hasManifest),
  })
  comparison.compare(offset, epoch)
  await new VirtualScheduler().advance(1)
  expect(comparison.compare(offset, epoch)).toBe(verdict)
})
