import { AcknowledgeType } from './acknowledge-type.ts'
import type { AcquiredRange } from './acquisition.ts'
import { DELAYED_RECORDS_MAX } from './delays.ts'
import { SharePartitionCore } from './share-partition-core.ts'
import { mergeBatches } from '../../state/core/merge-batches.ts'
import type { ShareStateBatch } from '../../state/share-state-store.ts'

const SETTINGS = { deliveryCountMax: Infinity, recordLocksMax: 100, lockDurationMs: 1_000 }
const { accept, release } = AcknowledgeType

class Queue {
  core: SharePartitionCore
  nowMs = 0
  logEnd: number
  #stored: readonly ShareStateBatch[]

  constructor(logEnd: number, batches: readonly ShareStateBatch[] = []) {
    this.logEnd = logEnd
    this.#stored = batches
    this.core = new SharePartitionCore({ storedStart: 0, startOffset: 0, batches })
  }

  take(): readonly AcquiredRange[] {
    const fromOffset = this.core.nextOffset(SETTINGS, this.logEnd)
    if (fromOffset === null || fromOffset >= this.logEnd) return []
    const read = [{ firstOffset: fromOffset, lastOffset: this.logEnd - 1, delivery: 'now' }] as const
    const request = { memberId: 'a', fromOffset, read, recordsMax: 50, rangeRecords: 50, unit: 'records' } as const
    return this.core.acquire(request, SETTINGS, this.nowMs)
  }

  say(ranges: readonly AcquiredRange[], type: number): void {
    const typed = ranges.map(({ firstOffset, lastOffset }) => ({ firstOffset, lastOffset, types: [type] }))
    expect(this.core.acknowledge('a', typed, SETTINGS, this.nowMs, false)).toMatchObject({ errorCode: 0 })
  }

  pass(ms: number): void {
    expect(this.core.expire((this.nowMs += ms), SETTINGS)).toEqual([])
  }

  /** Waits for the next deadline, and returns the time that has passed. */
  wait(): number {
    const ms = (this.core.nextExpiryMs() ?? this.nowMs) - this.nowMs
    this.pass(ms)
    return ms
  }

  failOver(): void {
    const { batches, startOffset } = this.core.takeUpdate()!
    this.#stored = mergeBatches(this.#stored, batches, startOffset)
    this.core = new SharePartitionCore({ storedStart: startOffset, startOffset, batches: this.#stored })
    expect(this.core.archiveOverdue(SETTINGS)).toEqual([])
  }
}

test.each<[string, (queue: Queue, taken: readonly AcquiredRange[]) => unknown]>([
  ['is released', (queue, taken) => queue.say(taken, release)],
  ['loses its lock', (queue) => queue.pass(SETTINGS.lockDurationMs)],
  ['loses its member', (queue) => queue.core.release('a', SETTINGS, queue.nowMs)],
])('a record that always %s is redelivered with a growing, capped backoff, also after a failover', (_, fail) => {
  const queue = new Queue(1)
  const backoffs = Array.from({ length: 11 }, (_none, index) => {
    if (index === 7) queue.failOver()
    const taken = queue.take()
    expect(taken).toEqual([{ firstOffset: 0, lastOffset: 0, deliveryCount: index + 1 }])
    fail(queue, taken)
    if (index > 0) expect(queue.take()).toEqual([])
    return queue.wait()
  })
  expect(backoffs).toEqual([0, 250, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000, 30_000])
  expect(queue.core.failing(SETTINGS)).toEqual({ count: 1, firstOffset: 0, deliveryCount: 11, blocksNewRecords: false })
  queue.say(queue.take(), accept)
  expect([queue.core.failing(SETTINGS), queue.core.takeUpdate()?.startOffset]).toEqual([null, 1])
})

test('a slow member gets new records and every retry while more records are due than the in-flight limit', () => {
  const queue = new Queue(300, [{ firstOffset: 0, lastOffset: 299, deliveryState: 0, deliveryCount: 9 }])
  const seen = new Set<number>()
  for (let fetch = 0; fetch < 600; fetch++) {
    if (fetch % 2 === 0) queue.logEnd++
    const taken = queue.take()
    for (const { firstOffset } of taken) seen.add(firstOffset)
    queue.say(taken, taken[0]!.firstOffset < 300 ? release : accept)
    queue.pass(900)
  }
  expect(seen.size).toBe(600)
})

test('too many failing records block new ones, which is reported and ends when they succeed', () => {
  const lastOffset = DELAYED_RECORDS_MAX - 1
  const queue = new Queue(lastOffset + 2, [{ firstOffset: 0, lastOffset, deliveryState: 0, deliveryCount: 9 }])
  queue.say(queue.take(), release)
  expect(queue.core.failing(SETTINGS)).toMatchObject({ count: DELAYED_RECORDS_MAX, blocksNewRecords: true })
  const retry = queue.take()
  expect(retry).toMatchObject([{ firstOffset: 1 }])
  queue.say(retry, accept)
  expect(queue.take()).toMatchObject([{ firstOffset: DELAYED_RECORDS_MAX, deliveryCount: 1 }])
})

test('the delivery count saturates, and an acceptance still replaces the stored state', () => {
  const queue = new Queue(2, [{ firstOffset: 0, lastOffset: 1, deliveryState: 0, deliveryCount: 32_767 }])
  const [first, second] = [queue.take(), queue.take()]
  expect(second).toEqual([{ firstOffset: 1, lastOffset: 1, deliveryCount: 32_767 }])
  queue.say(first, release)
  queue.say(second, accept)
  queue.failOver()
  expect([queue.take(), queue.take()]).toEqual([first, []])
})

test("a change of the topic's delivery delay does not end a backoff", () => {
  const queue = new Queue(1, [{ firstOffset: 0, lastOffset: 0, deliveryState: 0, deliveryCount: 3 }])
  queue.say(queue.take(), release)
  queue.core.forgetDelays()
  expect(queue.take()).toEqual([])
})
