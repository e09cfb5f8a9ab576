import type { Scheduler } from './time.ts'
import { forEachInSlices } from './time-slices.ts'

/** An event loop whose clock advances only by the work that a test declares. */
class Loop implements Scheduler {
  nowMs = 0
  #callbacks: (() => void)[] = []

  readonly monotonicMs = (): number => this.nowMs
  readonly wallMs = this.monotonicMs

  after(): never {
    throw new Error('time slices need no timer')
  }

  soon(callback: () => void): void {
    this.#callbacks.push(callback)
  }

  /** Runs until no job is left. Returns the time that the jobs took in each tick. */
  async run(otherWorkMs = 0): Promise<number[]> {
    const ticks: number[] = []
    while (this.#callbacks.length > 0) {
      const startedMs = (this.nowMs += otherWorkMs)
      for (const callback of this.#callbacks.splice(0)) {
        callback()
        await new Promise(setImmediate)
      }
      ticks.push(this.nowMs - startedMs)
    }
    return ticks
  }

  /** Each item takes 1 ms. */
  start<Item>(items: Iterable<Item>, visited: Item[] = []): void {
    void forEachInSlices(this, items, (item) => {
      this.nowMs++
      visited.push(item)
    })
  }
}

test('paused jobs share one slice per tick, and take turns', async () => {
  const loop = new Loop()
  const visited: string[] = []
  for (const job of 'abc') loop.start(job.repeat(6), visited)
  expect(Math.max(...(await loop.run()))).toBe(1)
  expect(visited.join('')).toBe('aabbcc' + 'abc'.repeat(4))
})

test.each([
  [12, 6],
  [200, 10],
])('a tick with %d ms of other work has a slice of %d ms', async (otherWorkMs, sliceMs) => {
  const loop = new Loop()
  loop.start('a'.repeat(50))
  expect(Math.max(...(await loop.run(otherWorkMs)))).toBe(sliceMs)
})

test('a job skips an item that was removed during a pause', async () => {
  const loop = new Loop()
  const items = new Set([1, 2, 3, 4])
  const visited: number[] = []
  loop.start(items, visited)
  items.delete(3)
  await loop.run()
  expect(visited).toEqual([1, 2, 4])
})
