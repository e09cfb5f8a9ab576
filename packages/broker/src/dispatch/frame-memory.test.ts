import { VirtualScheduler } from '@kavka/testkit'
import { FrameMemory } from './frame-memory.ts'

function start(overwritesReleased = false) {
  const scheduler = new VirtualScheduler()
  return { scheduler, frames: new FrameMemory({ overwritesReleased }, { scheduler }) }
}

test.each([8193, 16_384, 130_000, 2 ** 21])(
  'a frame of %i bytes is reused after the tick of its release',
  async (size) => {
    const { scheduler, frames } = start()
    const frame = frames.allocate(size)
    expect(frame).toHaveLength(size)
    expect(frame.buffer.byteLength).toBeLessThan(2 * size)
    frames.release(frame)
    frames.release(frame)
    expect(frames.allocate(size).buffer === frame.buffer).toBe(false)
    await scheduler.advance(0)
    expect([frames.allocate(size), frames.allocate(size)].map(({ buffer }) => buffer === frame.buffer)).toEqual([
      true,
      false,
    ])
  },
)

test('a view releases the whole frame, up to the configured size', async () => {
  const scheduler = new VirtualScheduler()
  const frames = new FrameMemory({ overwritesReleased: false, bytesMax: 2 ** 23 }, { scheduler })
  const frame = frames.allocate(5_000_000)
  frames.release(frame.subarray(10, 20))
  frames.release(frame.subarray(30))
  await scheduler.advance(0)
  const next = [frames.allocate(6_000_000), frames.allocate(6_000_000)]
  expect(next.map(({ buffer }) => buffer === frame.buffer)).toEqual([true, false])
})

test.each([0, 1, 8192, 2 ** 21 + 1])('a frame of %i bytes has its own memory', (size) => {
  expect(start().frames.allocate(size).buffer.byteLength).toBe(size)
})

test('a write at the end of the tick sees the frame, and a later reader does not', async () => {
  const { scheduler, frames } = start(true)
  const frame = Buffer.from('records')
  let written = ''
  scheduler.soon(() => void (written = frame.toString()))
  frames.release(frame)
  await scheduler.advance(0)
  expect([written, ...new Set(frame)]).toEqual(['records', 0xdd])
})
