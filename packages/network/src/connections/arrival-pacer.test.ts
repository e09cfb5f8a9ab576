import { VirtualScheduler } from '@kavka/testkit'
import { ArrivalPacer, READS_PER_TICK } from './arrival-pacer.ts'

test('a burst is served in order, with a limited number of reads per tick', () => {
  const scheduler = new VirtualScheduler()
  const pacer = new ArrivalPacer(scheduler)
  const all = Array.from({ length: 3 * READS_PER_TICK + 1 }, (_, index) => index)
  const served: number[] = []
  for (const index of all) if (pacer.admit(() => served.push(index))) served.push(index)
  const counts = [served.length]
  while (scheduler.runNextSync()) counts.push(served.length)
  expect(counts).toEqual([READS_PER_TICK, 2 * READS_PER_TICK, 3 * READS_PER_TICK, all.length])
  expect(served).toEqual(all)
  expect(pacer.admit(() => {})).toBe(true)
})
