import { VirtualScheduler } from '@kavka/testkit'
import { collectYoungBuffers } from './young-collection.ts'

const MEBIBYTE = 2 ** 20

async function run(mebibytesPerSecond: number) {
  const scheduler = new VirtualScheduler()
  let collectedMs = scheduler.monotonicMs()
  let checks = 0
  const garbage = (): number => ((scheduler.monotonicMs() - collectedMs) / 1000) * mebibytesPerSecond
  const freed: number[] = []
  const timer = collectYoungBuffers({
    scheduler,
    bufferBytes() {
      checks++
      return garbage() * MEBIBYTE
    },
    collect() {
      freed.push(garbage())
      collectedMs = scheduler.monotonicMs()
    },
  })
  await scheduler.advance(60_000)
  timer.cancel()
  return { freed, checks }
}

test.each([2, 20, 500])('at %i MiB/s, each collection after the first frees 16 to 26 MiB', async (rate) => {
  const freed = (await run(rate)).freed.slice(1)
  expect(freed.length).toBeGreaterThan(rate)
  expect(freed.filter((mebibytes) => mebibytes < 16 || mebibytes > 26)).toEqual([])
})

test('an idle node checks once a second and never collects', async () => {
  expect(await run(0)).toEqual({ freed: [], checks: 61 })
})
