import type { Uuid } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import type { LeaderFrame, LeaderPartitionFrame } from '../ports.ts'
import { FrameQueue } from './frame-queue.ts'

/** Each entry takes `entryMs`. The entries named in `truncating` truncate a log. */
function setUp(entryMs: number, truncating: readonly string[] = []) {
  const scheduler = new VirtualScheduler()
  const events: string[] = []
  jest.spyOn(scheduler, 'monotonicMs').mockImplementation(() => events.length * entryMs)
  const frames = new FrameQueue({
    scheduler,
    apply: ({ records }) => {
      events.push(String(records[0]))
      return truncating.includes(String(records[0]))
    },
    returnCredit: () => events.push('credit'),
  })
  return { scheduler, events, frames }
}

const namesOf = (length: number): string[] => Array.from({ length }, (_, index) => String(index))
const frameOf = (names: readonly string[], topicId = 'history'): LeaderFrame => ({
  partitions: names.map(
    (name) =>
      ({
        topicId: topicId as Uuid,
        records: [Buffer.from(name)],
      }) as Partial<LeaderPartitionFrame> as LeaderPartitionFrame,
  ),
})

test('a frame of fast appends is applied at once', () => {
  const { events, frames } = setUp(0.001)
  frames.add(frameOf(namesOf(1_500)))
  expect(events).toEqual([...namesOf(1_500), 'credit'])
})

test('a frame that rolls many segments is spread over ticks, keeps its records and precedes later frames of its topic', () => {
  const { scheduler, events, frames } = setUp(0.5)
  const sent = [frameOf(namesOf(1_500)), frameOf(['later']), frameOf([])]
  for (const frame of sent) frames.add(frame)
  for (const { records } of sent.flatMap(({ partitions }) => partitions)) records[0]!.fill('?')
  const counts = [0]
  const countTick = (): void => {
    counts.push(events.length)
    if (events.length < 1_500) scheduler.soon(countTick)
  }
  countTick()
  scheduler.advanceSync(0)
  expect(Math.max(...counts.slice(1).map((count, tick) => count - counts[tick]!))).toBeLessThanOrEqual(40)
  expect(events.filter((event) => event !== 'credit')).toEqual([...namesOf(1_500), 'later'])
  expect(events).toHaveLength(1_504)
})

test('the backlog of one topic does not delay the entries of another', () => {
  const { scheduler, events, frames } = setUp(0.5)
  frames.add(frameOf(namesOf(1_500)))
  frames.add(frameOf(['first', 'second'], 'orders'))
  scheduler.advanceSync(0)
  expect(events.slice(20, 24)).toEqual(['20', 'first', '21', 'second'])
})

test('a late frame returns its credit before it is applied, so that the leader can send other topics', () => {
  const { scheduler, events, frames } = setUp(0.5)
  frames.add(frameOf(namesOf(1_500)))
  scheduler.advanceSync(0)
  expect(events.indexOf('credit')).toBeGreaterThanOrEqual(100)
  expect(events.indexOf('credit')).toBeLessThan(200)
})

test('a backlog above 4 MiB returns no credit, which bounds the queue', () => {
  const { scheduler, events, frames } = setUp(5)
  frames.add(frameOf(namesOf(100).map((name) => name.padEnd(1024 * 1024))))
  scheduler.advanceSync(0)
  expect(events.indexOf('credit')).toBeGreaterThan(96)
})

test('the rest of a frame is dropped with its stream, and returns no credit', () => {
  const { scheduler, events, frames } = setUp(5)
  frames.add(frameOf(namesOf(100)))
  frames.clear()
  frames.add(frameOf(['new']))
  scheduler.advanceSync(0)
  expect(events).toEqual(['0', '1', 'new', 'credit'])
})

test.each([
  ['a small frame', 1, 6],
  ['a large frame', 1, 30],
  ['consecutive frames', 6, 1],
])('each truncation in %s ends the slice, and no entry is lost', (_, frameCount, frameSize) => {
  const { scheduler, events, frames } = setUp(0, ['1', '3'])
  const applied = (): string[] => events.filter((event) => event !== 'credit')
  const names = namesOf(frameCount * frameSize)
  for (let at = 0; at < names.length; at += frameSize) {
    const frame = frameOf(names.slice(at, at + frameSize))
    frames.add(frame)
    for (const { records } of frame.partitions) records[0]!.fill('?')
  }
  const counts = new Set([applied().length])
  while (scheduler.runNextSync()) counts.add(applied().length)
  expect([...counts]).toEqual([2, 4, names.length])
  expect(applied()).toEqual(names)
  expect(events).toHaveLength(names.length + frameCount)
})
