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
