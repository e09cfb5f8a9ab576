import { VirtualScheduler } from '@kavka/testkit'
import { KeepAlive } from './keep-alive.ts'

interface Watched {
  readonly scheduler: VirtualScheduler
  readonly keepAlive: KeepAlive
  readonly events: string[]
  hear(): void
}

function watch(): Watched {
  let bytesRead = 0
  const scheduler = new VirtualScheduler()
  const events: string[] = []
  const keepAlive = new KeepAlive(
    { intervalMs: 100, timeoutMs: 30 },
    {
      scheduler,
      bytesRead: () => bytesRead,
      ping: () => void events.push(`ping@${scheduler.monotonicMs()}`),
      onSilence: () => void events.push(`silence@${scheduler.monotonicMs()}`),
    },
  )
  return {
    scheduler,
    keepAlive,
    events,
    hear: () => {
      bytesRead++
    },
  }
}

test('an active peer is not pinged', () => {
  const { scheduler, hear, events } = watch()
  for (let i = 0; i < 10; i++) {
    scheduler.advanceSync(60)
    hear()
  }
  expect(events).toEqual([])
})

test('a silent peer is pinged, and reported if it does not respond', () => {
  const { scheduler, events } = watch()
  scheduler.advanceSync(1000)
  expect(events).toEqual(['ping@100', 'silence@130'])
})

test('monitoring continues after any response', () => {
  const { scheduler, hear, events } = watch()
  scheduler.advanceSync(110)
  hear()
  scheduler.advanceSync(130)
  expect(events).toEqual(['ping@100', 'ping@230'])
})

test('nothing happens after stop', () => {
  const { scheduler, keepAlive, events } = watch()
  keepAlive.stop()
  scheduler.advanceSync(1000)
  expect(events).toEqual([])
})
