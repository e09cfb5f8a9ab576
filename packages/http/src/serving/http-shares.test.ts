import { setImmediate as nextTick } from 'node:timers/promises'
import { systemScheduler } from '@kavka/kernel'
import { FairShares } from '@kavka/network'
import type { HttpRequest } from '@kavka/network'
import { HttpShares } from './http-shares.ts'

/** Real event-loop ticks with a clock that only `work` advances. */
function harness() {
  let nowMs = 0
  const shares = new HttpShares(new FairShares({ ...systemScheduler, monotonicMs: () => nowMs }))
  const done: string[] = []
  const work = (name: string): void => {
    nowMs += 5
    done.push(name)
  }
  const admit = (fields: Partial<HttpRequest> = {}): Promise<HttpRequest> =>
    shares.admit({ method: 'POST', connection: {}, signal: new AbortController().signal, ...fields } as HttpRequest)
  return { done, work, admit }
}

test.each(['headers', 'body', 'stream'])(
  'many connections do not lengthen a tick when their %s arrive',
  async (part) => {
    const { done, work, admit } = harness()
    const body = {
      readBody: () => Promise.resolve(Buffer.of()),
      streamBody: async function* () {
        yield Buffer.of()
      },
    }
    const requests = await Promise.all(Array.from({ length: 20 }, () => admit(body)))
    const arrive = (request: HttpRequest): Promise<unknown> => {
      if (part === 'headers') return admit()
      return part === 'body' ? request.readBody(1) : request.streamBody()[Symbol.asyncIterator]().next()
    }
    for (const request of requests) setImmediate(() => void arrive(request).then(() => work(part)))
    for (let before = 0; before < requests.length; before = done.length) {
      await nextTick()
      expect(done.length - before).toBeLessThanOrEqual(2)
    }
  },
)

test('another client overtakes pipelined requests, and those of a disconnected client are dropped', async () => {
  const { done, work, admit } = harness()
  const closed = new AbortController()
  const greedy = { connection: {}, signal: closed.signal }
  const backlog = Promise.allSettled(Array.from({ length: 100 }, () => admit(greedy).then(() => work('greedy'))))
  await nextTick()
  await admit()
  const count = done.length
  closed.abort()
  await backlog
  expect(count).toBeLessThan(20)
  expect(done).toHaveLength(count)
})
