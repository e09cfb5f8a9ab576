import { VirtualScheduler } from '@kavka/testkit'
import { collectGarbage, collectWhenIdle, sinceLastCall } from './idle-collection.ts'

const MEBIBYTE = 1024 * 1024

function idling() {
  const scheduler = new VirtualScheduler()
  const node = { utilization: 0.01, usedBytes: 30 * MEBIBYTE, liveBytes: 20 * MEBIBYTE, collections: 0 }
  collectWhenIdle({
    scheduler,
    utilization: () => node.utilization,
    usedBytes: () => node.usedBytes,
    collect: () => {
      node.collections++
      node.usedBytes = node.liveBytes
    },
  })
  return { scheduler, node }
}

test('does not collect after startup or while the heap is not growing', () => {
  const { scheduler, node } = idling()
  scheduler.advanceSync(600_000)
  expect(node.collections).toBe(0)
})

test('collects after a burst has ended', () => {
  const { scheduler, node } = idling()
  scheduler.advanceSync(120_000)
  node.utilization = 0.9
  node.usedBytes += 80 * MEBIBYTE
  scheduler.advanceSync(60_000)
  expect(node.collections).toBe(0)
  node.utilization = 0.02
  scheduler.advanceSync(1_000)
  expect(node.collections).toBe(1)
})

test('collects at most once a minute under light load', () => {
  const { scheduler, node } = idling()
  for (let second = 0; second < 600; second++) {
    node.usedBytes += 10 * MEBIBYTE
    scheduler.advanceSync(1_000)
  }
  expect(node.collections).toBeLessThanOrEqual(10)
  expect(node.collections).toBeGreaterThanOrEqual(9)
})

test('scales the garbage threshold with the live heap size', () => {
  const { scheduler, node } = idling()
  node.liveBytes = 300 * MEBIBYTE
  node.usedBytes = 400 * MEBIBYTE
  scheduler.advanceSync(1_000)
  expect(node.collections).toBe(1)
  for (let minute = 0; minute < 11; minute++) {
    scheduler.advanceSync(60_000)
    node.usedBytes += 10 * MEBIBYTE
  }
  expect(node.collections).toBe(1)
})

test('lowers the baseline after a collection by V8', () => {
  const { scheduler, node } = idling()
  scheduler.advanceSync(120_000)
  node.usedBytes = 10 * MEBIBYTE
  scheduler.advanceSync(120_000)
  node.usedBytes = 27 * MEBIBYTE
  scheduler.advanceSync(120_000)
  expect(node.collections).toBe(1)
})

test('runs a real collection in this process', () => {
  const garbage = new WeakRef({ of: 'this test' })
  const busy = sinceLastCall()
  return new Promise<void>((resolve) => {
    setImmediate(() => {
      collectGarbage('full')
      expect(garbage.deref()).toBeUndefined()
      expect(busy()).toBeGreaterThan(0)
      resolve()
    })
  })
})
