import { VirtualScheduler } from '@kavka/testkit'
import type { FileSystem } from '@kavka/kernel'
import { NameSyncs } from './background-sync.ts'
import { IndexMemory } from '../index/index-memory.ts'
import { SyncQueue } from './sync-queue.ts'
import type { SyncedLog } from './sync-queue.ts'

class ScriptedLog implements SyncedLog {
  begun = 0
  ended = 0
  readonly #queue: SyncQueue
  #finish: () => void = () => {}

  constructor(queue: SyncQueue) {
    this.#queue = queue
  }

  ask(): this {
    this.#queue.request(this)
    return this
  }

  beginSync(): Promise<void> {
    this.begun++
    return new Promise((resolve) => (this.#finish = resolve))
  }

  endSync(): void {
    this.ended++
  }

  async finish(): Promise<void> {
    this.#finish()
    await settled()
  }
}

async function settled(): Promise<void> {
  for (let i = 0; i < 5; i++) await Promise.resolve()
}

function queueOf(logsAtOnceMax: number): { queue: SyncQueue; tickEnds: () => Promise<void> } {
  const scheduler = new VirtualScheduler()
  const tickEnds = async (): Promise<void> => {
    await scheduler.advance(0)
    await settled()
  }
  return { queue: new SyncQueue({ logsAtOnceMax }, { scheduler }), tickEnds }
}

test('busy logs leave a slot for a background sync', async () => {
  const { queue, tickEnds } = queueOf(2)
  const busy = [1, 2, 3].map(() => new ScriptedLog(queue).ask())
  await settled()
  const apart = new ScriptedLog(queue)
  queue.requestBackground(apart)
  for (let round = 0; round < 5; round++) {
    for (const log of busy.filter(({ begun, ended }) => begun > ended)) {
      await log.finish()
      await tickEnds()
      log.ask()
    }
  }
  await settled()
  expect(apart.begun).toBe(1)
})

test('syncs that finish in one tick are reported together at its end', async () => {
  const { queue, tickEnds } = queueOf(8)
  const [a, b] = [new ScriptedLog(queue).ask(), new ScriptedLog(queue).ask()]
  await settled()
  expect([a.begun, b.begun]).toEqual([1, 1])
  await a.finish()
  await b.finish()
  expect([a.ended, b.ended]).toEqual([0, 0])
  await tickEnds()
  expect([a.ended, b.ended]).toEqual([1, 1])
})

test('a slow sync does not delay other logs', async () => {
  const { queue, tickEnds } = queueOf(8)
  const [slow, quick, other] = [new ScriptedLog(queue).ask(), new ScriptedLog(queue).ask(), new ScriptedLog(queue)]
  await settled()
  other.ask()
  await quick.finish()
  await tickEnds()
  quick.ask()
  await settled()
  expect([slow.ended, quick.ended, quick.begun, other.begun]).toEqual([0, 1, 2, 1])
  await slow.finish()
  await tickEnds()
  expect([slow.ended, quick.ended]).toEqual([1, 1])
})

test('limits concurrency and serves awaited syncs first, in FIFO order, except for one reserved slot', async () => {
  const { queue, tickEnds } = queueOf(2)
  const apart = [new ScriptedLog(queue), new ScriptedLog(queue)]
  for (const log of apart) queue.requestBackground(log)
  const logs = [0, 1].map(() => new ScriptedLog(queue).ask())
  const begun = () => [...logs, ...apart].map((log) => log.begun)
  await settled()
  expect(begun()).toEqual([1, 0, 1, 0])
  await logs[0]!.finish()
  expect(begun()).toEqual([1, 1, 1, 0])
  await apart[0]!.finish()
  expect(begun()).toEqual([1, 1, 1, 1])
  await apart[1]!.finish()
  await logs[1]!.finish()
  await tickEnds()
  expect([...logs, ...apart].map((log) => log.ended)).toEqual([1, 1, 1, 1])
})

test('the syncs of new segments take turns with the syncs of other logs', async () => {
  const { queue } = queueOf(4)
  const rolled = Array.from({ length: 100 }, () => new ScriptedLog(queue))
  for (const log of rolled) queue.request(log, true)
  const others = [1, 2, 3].map(() => new ScriptedLog(queue).ask())
  await settled()
  expect([rolled, others].map((logs) => logs.filter(({ begun }) => begun > 0).length)).toEqual([2, 2])
})

test('concurrent requests for a directory share the next sync', async () => {
  const finish: (() => void)[] = []
  const syncDirectoryInBackground = () => new Promise<void>((resolve) => finish.push(resolve))
  const syncs = new NameSyncs({ fs: { syncDirectoryInBackground } as unknown as FileSystem })
  const first = syncs.sync('/d')
  const later = [syncs.sync('/d'), syncs.sync('/d'), syncs.sync('/d')]
  expect(finish).toHaveLength(1)
  finish[0]!()
  await first
  await Promise.resolve()
  await Promise.resolve()
  expect(finish).toHaveLength(2)
  finish[1]!()
  await Promise.all(later)
  expect(syncs.isRunning('/d')).toBe(false)
})

test('a directory with a queued sync never appears synced and is never synced twice concurrently', async () => {
  const finish: (() => void)[] = []
  const syncDirectoryInBackground = () => new Promise<void>((resolve) => finish.push(resolve))
  const syncs = new NameSyncs({ fs: { syncDirectoryInBackground } as unknown as FileSystem })
  void syncs.sync('/d')
  const next = syncs.sync('/d')
  finish[0]!()
  for (let tick = 0; finish.length < 2; tick++) {
    expect([syncs.isRunning('/d'), tick < 20]).toEqual([true, true])
    void syncs.sync('/d')
    await Promise.resolve()
  }
  finish[1]!()
  await next
  await settled()
  expect([syncs.isRunning('/d'), finish.length]).toEqual([false, 2])
})

test('evicts the least recently used indexes, except those with stale files', () => {
  const evicted: string[] = []
  const segment = (name: string, canGo = true) => ({ evictIndexes: () => canGo && evicted.push(name) > 0 })
  const [a, b, c, stuck] = [segment('a'), segment('b'), segment('c'), segment('stuck', false)]
  const memory = new IndexMemory({ bytesMax: 3_000 })
  for (const each of [stuck, a, b]) memory.use(each, 400)
  memory.use(a, 400)
  memory.use(c, 400)
  expect(evicted).toEqual(['b'])
  memory.forget(stuck)
  expect(memory.bytes).toBe(2 * 912)
})
