import { VirtualScheduler } from '@kavka/testkit'
import { SlicedQueue } from './sliced-queue.ts'

/** Offers 20 items to a queue that has 8 steps per slice. */
function filled() {
  const scheduler = new VirtualScheduler()
  const late: number[] = []
  const queue = new SlicedQueue<number, number>(8, (item) => late.push(item), { scheduler })
  const admitted = Array.from({ length: 20 }, (_, item) => item).filter((item) => queue.admit(item, item))
  return { scheduler, late, queue, admitted }
}

test('admits eight items per tick, and queues the others in order and once', () => {
  const { scheduler, late, queue, admitted } = filled()
  expect(admitted).toEqual([0, 1, 2, 3, 4, 5, 6, 7])
  expect(queue.admit(8, 8)).toBe(false)
  while (late.length === 0) scheduler.runNextSync()
  expect(late).toHaveLength(8)
  scheduler.advanceSync(0)
  expect(late).toEqual([8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19])
  expect(queue.admit(20, 20)).toBe(true)
})

test('a settled item runs at once and only once, and cleared items never run', () => {
  const { scheduler, late, queue } = filled()
  expect([queue.settle(12), queue.settle(12), queue.settle(0)]).toEqual([true, false, false])
  queue.clear()
  queue.add(30, 30)
  scheduler.advanceSync(0)
  expect(late).toEqual([12, 30])
})

test('runs nothing after stop', () => {
  const { scheduler, late, queue } = filled()
  queue.stop()
  queue.add(30, 30)
  scheduler.advanceSync(0)
  expect(late).toEqual([])
})
