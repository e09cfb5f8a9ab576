import { LOOKUP_WAIT_MS, NameResolver, REFRESHES_MAX, REUSE_MS } from './name-resolver.ts'
import { failure, success } from './result.ts'
import { systemScheduler } from './system-scheduler.ts'

beforeEach(() => jest.useFakeTimers())
afterEach(() => jest.useRealTimers())

/** `answer` is an IP address or an error code. */
function setUp() {
  const server = { answer: '10.0.0.1', delayMs: 1, lookups: 0 }
  const resolver = new NameResolver({
    scheduler: systemScheduler,
    lookUp: async () => {
      server.lookups++
      await new Promise((resolve) => setTimeout(resolve, server.delayMs))
      const { answer } = server
      return answer.startsWith('E')
        ? failure(Object.assign(new Error(answer), { code: answer }))
        : success([{ address: answer, family: 4 }])
    },
  })
  async function resultWithin(ms: number, name = 'kafka'): Promise<string> {
    let text = 'pending'
    void resolver.resolve(name).then((one) => (text = one.ok ? one.value.addresses[0]!.address : one.error.message))
    await jest.advanceTimersByTimeAsync(ms)
    return text
  }
  return { server, resultWithin }
}

test.each([
  ['a changed address is followed', '10.0.0.2', 1, '10.0.0.2'],
  ['a slow lookup does not delay a known name', '10.0.0.2', 5_000, '10.0.0.1'],
  ['a failed name server leaves the last good address', 'EAI_AGAIN', 1, '10.0.0.1'],
  ['a removed name has no address', 'ENOTFOUND', 1, 'ENOTFOUND'],
])('%s', async (_, answer, delayMs, expected) => {
  const { server, resultWithin } = setUp()
  expect(await resultWithin(REUSE_MS + 1)).toBe('10.0.0.1')
  Object.assign(server, { answer, delayMs })
  expect(await resultWithin(LOOKUP_WAIT_MS)).toBe(expected)
})

test('a lookup outlives the connection attempt that started it', async () => {
  const { server, resultWithin } = setUp()
  server.delayMs = 6_000
  expect(await resultWithin(5_000)).toBe('pending')
  expect(await resultWithin(1_000)).toBe('10.0.0.1')
  expect(server.lookups).toBe(1)
})

test.each(['10.0.0.1', 'ENOTFOUND', 'EAI_AGAIN'])(
  'the rate of lookups is limited for the result %s',
  async (answer) => {
    const { server, resultWithin } = setUp()
    server.answer = answer
    for (let ms = 0; ms < 5 * REUSE_MS; ms += 20) expect(await resultWithin(20)).toBe(answer)
    expect(server.lookups).toBe(5)
  },
)

test('slow lookups of known names occupy few threads, and all of them run', async () => {
  const { server, resultWithin } = setUp()
  const names = Array.from({ length: 2 * REFRESHES_MAX }, (_, index) => `kafka-${index}`)
  for (const name of names) await resultWithin(REUSE_MS + 1, name)
  Object.assign(server, { answer: '10.0.0.2', delayMs: 5_000, lookups: 0 })
  for (const name of names) expect(await resultWithin(LOOKUP_WAIT_MS, name)).toBe('10.0.0.1')
  expect(server.lookups).toBe(REFRESHES_MAX)
  await jest.advanceTimersByTimeAsync(10_000)
  expect(await resultWithin(LOOKUP_WAIT_MS, names.at(-1))).toBe('10.0.0.2')
})
