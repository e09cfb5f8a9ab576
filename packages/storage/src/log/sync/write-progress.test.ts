import { WriteProgress } from './write-progress.ts'

test('a journaled write is not durable before the large write that precedes it', () => {
  const progress = new WriteProgress(10, 10)
  progress.wrote(15, false)
  progress.wrote(20, true)
  progress.journaled(20, progress.generation)
  expect(progress.durableEndOffset).toBe(10)
  progress.synced(15, progress.generation)
  expect(progress.durableEndOffset).toBe(20)
})
