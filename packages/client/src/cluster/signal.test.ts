import { VirtualScheduler } from '@kavka/testkit'
import { Signal } from './signal.ts'

test('a timeout wakes only its own waiter, and raise wakes all', async () => {
  const scheduler = new VirtualScheduler()
  const signal = new Signal(scheduler)
  const woken: string[] = []
  for (const [name, timeoutMs] of [
    ['short', 10],
    ['long', 1_000],
    ['longer', 2_000],
  ] as const)
    void signal.wait(timeoutMs).then(() => woken.push(name))
  await scheduler.advance(10)
  expect(woken).toEqual(['short'])
  signal.raise()
  await scheduler.advance(0)
  expect(woken).toEqual(['short', 'long', 'longer'])
})
