import { silentLogger } from '@kavka/kernel'
import { VirtualScheduler } from '@kavka/testkit'
import type { ChildEvents } from '../supervisor/child.ts'
import type { ToChild } from '../supervisor/messages.ts'
import { HostPolicy } from './host-policy.ts'

const KILLED = { code: null, signal: 'SIGKILL' } as const
const ADDRESSES = { clientAddress: null, httpUrl: null, consoleUrl: null }

function startHost() {
  const scheduler = new VirtualScheduler()
  const children: (ChildEvents & { readonly received: ToChild[] })[] = []
  const plans = [1, 1001].map((nodeId) => ({ nodeId, properties: new Map<string, string>() }))
  const host = new HostPolicy(plans, {
    scheduler,
    logger: silentLogger,
    print: () => {},
    spawn: (events) => {
      const received: ToChild[] = []
      children.push({ ...events, received })
      return { pid: 1, send: (message) => void received.push(message), signal: () => events.exit(KILLED) }
    },
  })
  const serve = (): void => {
    const child = children.at(-1)!
    child.message({ kind: 'loaded' })
    child.message({ kind: 'serving', text: 'serving\n', clusterId: 'cluster', ...ADDRESSES })
  }
  const result = host.run()
  serve()
  return { scheduler, children, supervisor: host.supervisor, result, serve }
}

test('the backoff doubles while a process keeps crashing, and resets after a stable minute', () => {
  const { scheduler, children, serve } = startHost()
  const expectRestartAfter = (delayMs: number): void => {
    const count = children.length
    children.at(-1)!.exit(KILLED)
    scheduler.advanceSync(delayMs - 1)
    expect(children).toHaveLength(count)
    scheduler.advanceSync(1)
    expect(children).toHaveLength(count + 1)
  }
  serve()
  for (const delayMs of [500, 1_000, 2_000]) expectRestartAfter(delayMs)
  serve()
  scheduler.advanceSync(60_000)
  expectRestartAfter(500)
})

test('the first process stops last, even if another one hangs', async () => {
  const { scheduler, children, supervisor, result, serve } = startHost()
  serve()
  supervisor.stop()
  expect(children.map(({ received }) => received.at(-1)!.kind)).toEqual(['start', 'stop'])
  scheduler.advanceSync(80_000)
  expect(children[0]!.received.at(-1)).toEqual({ kind: 'stop' })
  children[0]!.exit({ code: 0, signal: null })
  expect(await result).toEqual({ ok: false, error: 'broker 1001 did not shut down cleanly (SIGKILL)' })
})

test('a process that fails at its first start stops the host', async () => {
  const { children, result } = startHost()
  children[1]!.exit({ code: 1, signal: null })
  expect(children[0]!.received.at(-1)).toEqual({ kind: 'stop' })
  children[0]!.exit({ code: 0, signal: null })
  expect(await result).toMatchObject({ error: expect.stringContaining('broker 1001 failed to start') })
})

test('a process that does not respond makes the host not ready', async () => {
  const { scheduler, children, serve } = startHost()
  serve()
  children[0]!.message({ kind: 'query', id: 7, subject: 'readiness' })
  children[0]!.message({ kind: 'answer', id: 0, answer: '' })
  await scheduler.advance(3_001)
  expect(children[0]!.received.at(-1)).toEqual({
    kind: 'answer',
    id: 7,
    answer: 'broker 1001: the process does not respond',
  })
})

test('a process that hangs for a minute is restarted, and one that responds is not', async () => {
  const { scheduler, children, serve } = startHost()
  serve()
  const passSeconds = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      await scheduler.advance(1_000)
      const last = children[0]!.received.at(-1)!
      if (last.kind === 'query') children[0]!.message({ kind: 'answer', id: last.id, answer: '' })
    }
  }
  await passSeconds(69)
  expect(children).toHaveLength(2)
  await passSeconds(3)
  expect(children).toHaveLength(3)
  // A process that is starting may need longer, for example to recover its logs.
  await passSeconds(200)
  expect(children).toHaveLength(3)
})
