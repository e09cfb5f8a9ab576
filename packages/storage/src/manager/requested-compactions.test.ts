import { RequestedCompactions } from './requested-compactions.ts'
import type { RequestedCompactionsDependencies } from './requested-compactions.ts'

test('waits for the journal of every log directory, also if the log has left this node', () => {
  const frames = [
    { oldest: 3, next: 3 },
    { oldest: 1, next: 5 },
  ]
  const stores = frames.map((one) => ({ directory: { state: 'online' }, journal: { frames: one } }))
  const compactions = new RequestedCompactions({ stores } as unknown as RequestedCompactionsDependencies)
  const advance = (obstacle: string | null = null) => compactions.advanceJournals('topic 0', 10, obstacle)
  expect(advance()).toContain('journal')
  Object.assign(frames[1]!, { oldest: 5, next: 8 })
  expect(advance()).toBeNull()
  // A move writes the records again.
  expect(advance('it is moving the log')).toBe('it is moving the log')
  expect(advance()).toContain('journal')
})

test('waits for the tombstone, the compaction and the removal of the replaced segments', () => {
  const cleaner = { isCompacted: true, cleanedEndOffset: 9, problem: null, request: jest.fn() }
  const log = { cleaner, logStartOffset: 0, highWatermark: 9, lastStableOffset: 10, config: { minCompactionLagMs: 0 } }
  const files = ['00000000000000000000.log', '00000000000000000000.log.deleted']
  const compactions = new RequestedCompactions({
    fs: { list: () => files },
    removals: { hurry: () => {} },
    find: () => ({ log, store: { directory: { state: 'online' } } }),
    startCleaner: () => true,
  } as unknown as RequestedCompactionsDependencies)
  const advance = () => compactions.advance({ topic: 'users', partition: 0 }, 10)
  expect(advance()).toBe('it has not replicated the tombstone')
  log.highWatermark = 10
  expect(advance()).toBe('it is compacting')
  expect(cleaner.request).toHaveBeenCalledWith(10)
  cleaner.cleanedEndOffset = 10
  expect(advance()).toBe('it is removing the replaced segments')
  files.pop()
  expect(advance()).toBeNull()
})
