import { Pipeline } from './pipeline.ts'
import type { Overlap, PipelineMemory, RequestOutcome } from './pipeline.ts'

const uncounted: PipelineMemory = {
  requests: { accept: () => {}, release: () => {} },
  responses: { add: () => {}, reserve: () => {} },
}

function reply(text: string): RequestOutcome {
  return { kind: 'reply', buffers: [Buffer.from(text)] }
}

class Harness {
  readonly log: string[] = []
  readonly settlers = new Map<string, (outcome: RequestOutcome) => void>()
  readonly pipeline: Pipeline

  constructor(requestsMax = 10) {
    this.pipeline = new Pipeline(
      { requestsMax, requestBytesMax: 1_000, replyBytesMax: 100 },
      {
        reply: (buffers) => this.log.push(`reply ${Buffer.concat([...buffers]).toString()}`),
        close: (reason) => this.log.push(`close ${reason}`),
        paused: ({ lengthMs }) => this.log.push(`pause ${lengthMs}`),
        progressed: () => {},
      },
      uncounted,
    )
  }

  accept(name: string, overlap: Overlap, sizeBytes = 1): void {
    this.pipeline.accept({
      overlap,
      sizeBytes,
      run: () => {
        this.log.push(`start ${name}`)
        return new Promise((resolve) => this.settlers.set(name, resolve))
      },
      replied: () => {},
    })
  }

  async settle(name: string, outcome: RequestOutcome = reply(name)): Promise<void> {
    this.settlers.get(name)!(outcome)
    await new Promise((resolve) => setImmediate(resolve))
  }
}

test('produce requests run concurrently, and responses are sent in request order', async () => {
  const h = new Harness()
  h.accept('p1', 'produce')
  h.accept('p2', 'produce')
  expect(h.log).toEqual(['start p1', 'start p2'])
  await h.settle('p2')
  expect(h.log).toEqual(['start p1', 'start p2'])
  await h.settle('p1')
  expect(h.log.slice(2)).toEqual(['reply p1', 'reply p2'])
})

test('other requests wait for earlier ones and block later ones', async () => {
  const h = new Harness()
  h.accept('p1', 'produce')
  h.accept('meta', 'alone')
  h.accept('p2', 'produce')
  expect(h.log).toEqual(['start p1'])
  await h.settle('p1')
  expect(h.log).toEqual(['start p1', 'reply p1', 'start meta'])
  await h.settle('meta')
  expect(h.log.slice(3)).toEqual(['reply meta', 'start p2'])
})

test('only one fetch runs at a time, concurrently with produce requests', async () => {
  const h = new Harness()
  h.accept('f1', 'fetch')
  h.accept('p1', 'produce')
  h.accept('f2', 'fetch')
  expect(h.log).toEqual(['start f1', 'start p1'])
  await h.settle('f1')
  expect(h.log).toEqual(['start f1', 'start p1', 'reply f1', 'start f2'])
})

test('a close waits for earlier responses and suppresses later ones', async () => {
  const h = new Harness()
  h.accept('p1', 'produce')
  h.accept('p2', 'produce')
  h.accept('p3', 'produce')
  await h.settle('p3')
  await h.settle('p2', { kind: 'close', reason: 'bad' })
  h.accept('p4', 'produce')
  expect(h.log).toEqual(['start p1', 'start p2', 'start p3'])
  await h.settle('p1')
  expect(h.log.slice(3)).toEqual(['reply p1', 'close bad'])
  expect(h.pipeline.hasRoom).toBe(false)
})

test('a full or held pipeline accepts no requests', async () => {
  const h = new Harness(2)
  h.accept('p1', 'produce')
  h.accept('p2', 'produce')
  expect(h.pipeline.hasRoom).toBe(false)
  expect(() => h.accept('p3', 'produce')).toThrow('room')
  await h.settle('p1')
  expect(h.pipeline.hasRoom).toBe(true)
  h.pipeline.hold()
  expect(h.pipeline.hasRoom).toBe(false)
  h.pipeline.release()
  expect(h.pipeline.hasRoom).toBe(true)
})

test('after a half-close, a parked fetch does not block other requests, and responses stay in order', async () => {
  const h = new Harness()
  h.accept('f1', 'fetch')
  h.accept('f2', 'fetch')
  h.accept('commit', 'alone')
  h.accept('leave', 'alone')
  expect(h.log).toEqual(['start f1'])
  h.pipeline.peerEnded()
  expect(h.log).toEqual(['start f1', 'start commit'])
  await h.settle('commit')
  await h.settle('leave')
  expect(h.log.slice(2)).toEqual(['start leave'])
  await h.settle('f1')
  await h.settle('f2')
  expect(h.log.slice(3)).toEqual(['reply f1', 'start f2', 'reply f2', 'reply commit', 'reply leave'])
})

test('responses queued behind a fetch are bounded', async () => {
  const h = new Harness()
  h.accept('fetch', 'fetch')
  h.accept('large', 'alone')
  h.accept('next', 'alone')
  h.pipeline.peerEnded()
  await h.settle('large', reply('x'.repeat(101)))
  expect(h.log).toEqual(['start fetch', 'start large'])
  await h.settle('fetch')
  expect(h.log.at(-1)).toBe('start next')
})

test('after a disconnect, requests run in order and fetches are skipped', async () => {
  const h = new Harness()
  h.accept('commit', 'alone')
  h.accept('fetch', 'fetch')
  h.accept('leave', 'alone')
  h.pipeline.peerGone()
  expect(h.log).toEqual(['start commit'])
  expect(h.pipeline.isDone).toBe(false)
  await h.settle('commit')
  expect(h.log).toEqual(['start commit', 'start leave'])
  expect(h.pipeline.isDone).toBe(true)
  await h.settle('leave')
  expect(h.log).toHaveLength(2)
})

test('startRest runs the remaining requests without waiting for a hanging one', () => {
  const h = new Harness()
  for (const name of ['join', 'commit', 'leave']) h.accept(name, 'alone')
  h.accept('fetch', 'fetch')
  h.pipeline.startRest()
  expect(h.log).toEqual(['start join', 'start commit', 'start leave'])
  expect(h.pipeline.hasRoom).toBe(false)
})

test('requests without a response free their slot', async () => {
  const h = new Harness()
  h.accept('p1', 'produce')
  await h.settle('p1', { kind: 'silent' })
  expect(h.log).toEqual(['start p1'])
  expect(h.pipeline.length).toBe(0)
})

test('synchronous requests all get responses in order', () => {
  const log: string[] = []
  const pipeline = new Pipeline(
    { requestsMax: 100, requestBytesMax: 1_000, replyBytesMax: 100 },
    { reply: ([buffer]) => log.push(String(buffer)), close: () => {}, paused: () => {}, progressed: () => {} },
    uncounted,
  )
  for (let index = 0; index < 50; index++) {
    pipeline.accept({ overlap: 'alone', sizeBytes: 1, run: () => reply(String(index)), replied: () => {} })
  }
  expect(log).toEqual(Array.from({ length: 50 }, (_, index) => String(index)))
})

test('request bytes in flight are limited, but a single request may exceed the limit', async () => {
  const h = new Harness()
  h.accept('p1', 'produce', 600)
  expect(h.pipeline.hasRoom).toBe(true)
  h.accept('p2', 'produce', 5_000)
  expect(h.pipeline.hasRoom).toBe(false)
  await h.settle('p2')
  expect(h.pipeline.hasRoom).toBe(false)
  await h.settle('p1')
  expect(h.pipeline.hasRoom).toBe(true)
})

test('a throttled peer gets its responses, but no new request starts until the throttle ends', async () => {
  const h = new Harness()
  h.accept('p1', 'produce')
  h.accept('p2', 'produce')
  h.accept('f1', 'alone')
  await h.settle('p1', { ...reply('p1'), pause: { lengthMs: 70, isSettled: () => false } } as RequestOutcome)
  await h.settle('p2')
  expect(h.log).toEqual(['start p1', 'start p2', 'reply p1', 'pause 70', 'reply p2'])
  expect(h.pipeline.hasRoom).toBe(false)
  h.pipeline.resume()
  expect(h.log.at(-1)).toBe('start f1')
  expect(h.pipeline.hasRoom).toBe(true)
})
