import type { Scheduler } from './time.ts'
import { forEachInSlices, inNextSlice, runInline, SlicedJob } from './time-slices.ts'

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

test.each([3, 30, 300])('%d jobs of each kind take two slices per tick together', async (count) => {
  const loop = new Loop()
  const variant: Scheduler = {
    base: loop,
    wallMs: loop.wallMs,
    monotonicMs: loop.monotonicMs,
    after: () => loop.after(),
    soon: (callback) => loop.soon(callback),
  }
  let done = 0
  const step = (): number => {
    loop.nowMs++
    return ++done
  }
  for (let job = 0; job < count; job++) {
    const scheduler = job % 2 === 0 ? loop : variant
    const retry = (): void => {
      if (runInline(scheduler, step) === null) loop.soon(retry)
    }
    loop.soon(retry)
    inNextSlice(scheduler, step)
    void forEachInSlices(scheduler, 'abcd', step)
  }
  // A new job always takes its first step.
  expect(loop.nowMs).toBeLessThanOrEqual(count + 5)
  expect(Math.max(...(await loop.run(200)))).toBeLessThanOrEqual(20)
  expect(done).toBe(6 * count)
})

test('paused jobs and work that starts at once do not starve each other', async () => {
  const loop = new Loop()
  const visited: string[] = []
  loop.start('a'.repeat(32), visited)
  const inlineMs: number[] = []
  const fill = (): void => {
    runInline(loop, (endMs) => {
      inlineMs.push(endMs - loop.nowMs)
      loop.nowMs = endMs
    })
    if (visited.length < 32) loop.soon(fill)
  }
  loop.soon(fill)
  await loop.run(200)
  expect(inlineMs).toEqual([10, 10, 10])
})

/** Logs `name` for each step. */
function* stepsOf(loop: Loop, log: string[], name: string, count: number, stepMs = 1): Generator<void> {
  for (let step = 0; step < count; step++) {
    loop.nowMs += stepMs
    log.push(name)
    yield
  }
}

test.each([1, 5, 50])('an urgent job and %d background jobs get every other slice', async (count) => {
  const loop = new Loop()
  const log: string[] = []
  for (let job = 0; job < count; job++)
    new SlicedJob(loop, { priority: 'background', stepsMax: 9 }).startLater(stepsOf(loop, log, 'b', 4))
  new SlicedJob(loop, { priority: 'urgent', stepsMax: 9 }).startLater(stepsOf(loop, log, 'u', 4))
  await loop.run()
  expect(log.slice(0, 8).join('')).toBe('ub'.repeat(4))
})

test.each([
  ['its step limit if steps take no time', 0, 4],
  ['its time if steps are slow', 1, 2],
  ['one step that is longer than a slice', 50, 1],
])('a slice ends with %s', async (_, stepMs, firstSteps) => {
  const loop = new Loop()
  const log: string[] = []
  const job = new SlicedJob(loop, { priority: 'background', stepsMax: 4 })
  job.start(stepsOf(loop, log, 'a', 10, stepMs))
  expect([log.length, job.isPending]).toEqual([firstSteps, true])
  await loop.run()
  expect([log.length, job.isPending]).toEqual([10, false])
})

test('a replaced or canceled computation takes no further step', async () => {
  const loop = new Loop()
  const log: string[] = []
  const job = new SlicedJob(loop, { priority: 'urgent', stepsMax: 1 })
  job.start(stepsOf(loop, log, 'a', 3))
  job.start(stepsOf(loop, log, 'b', 3))
  await loop.run()
  job.start(stepsOf(loop, log, 'c', 3))
  job.cancel()
  await loop.run()
  expect(log.join('')).toBe('abbbc')
})
