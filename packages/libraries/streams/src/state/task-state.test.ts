import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'

import { binaryOf, binaryOfText, bytesOf } from './binary-string.ts'
import type { ChangelogRecord } from './changelog.ts'
import { rangeOfPrefix } from './disk.ts'
import { JoinStore } from './join-store.ts'
import { KeyValueStore } from './key-value-store.ts'
import type { KeyValueView } from './key-value-store.ts'
import { MemoryDisk } from './memory-disk.ts'
import { SessionStore } from './session-store.ts'
import { StateDirectory } from './state-directory.ts'
import type { StoreSpec } from './store-spec.ts'
import type { TaskState } from './task-state.ts'
import { UnmatchedStore } from './unmatched-store.ts'
import { WindowStore } from './window-store.ts'

const RETENTION_MS = 150_000
const SPECS: StoreSpec[] = [
  { kind: 'keyValue', name: 'keyValue' },
  { kind: 'window', name: 'window', retentionMs: RETENTION_MS, indexedByTime: true },
  { kind: 'session', name: 'session', retentionMs: RETENTION_MS, indexedByTime: true },
  { kind: 'join', name: 'join', retentionMs: RETENTION_MS },
  { kind: 'unmatched', name: 'unmatched' },
]
const KEYS = ['', '00', '0000', '61', '61ff', 'ff']
const hex = (text: string): string => binaryOf(Buffer.from(text, 'hex'))
const fetched = ({ key, value, ...rest }: Omit<ChangelogRecord, 'headers'>) => ({
  ...rest,
  key: bytesOf(key),
  value: value === null ? null : bytesOf(value),
})
const at = (offset: number, store = 'keyValue') => new Map([[store, { offset, topicId: 'id', reachedMs: 0 }]])

interface Write {
  readonly store: string
  readonly key: string
  readonly time: number
  readonly value: string | null
}

async function open(disk: MemoryDisk, specs = SPECS, cacheBytes = 4096): Promise<TaskState> {
  return (await StateDirectory.open(disk, { cacheBytes, newProcessId: 'p' })).openTask('0_0', specs)
}

async function collect<T>(entries: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = []
  for await (const entry of entries) all.push(entry)
  return all
}

function randomWrite(random: Random, step: number): Write {
  return {
    store: SPECS[random.below(SPECS.length)]!.name,
    key: KEYS[random.below(KEYS.length)]!,
    time: Math.max(0, (step >> 3) + 2 - random.below(22)) * 10_000,
    value: random.below(6) === 0 ? null : `${step}é`.repeat(random.below(40)),
  }
}

function apply(state: TaskState, { store, time, ...write }: Write): void {
  const key = hex(write.key)
  const value = write.value === null ? null : binaryOfText(write.value)
  if (store === 'keyValue') state.store(store, KeyValueStore).put(key, value, time)
  else if (store === 'window') state.store(store, WindowStore).put(key, time, value, time)
  else if (store === 'session') state.store(store, SessionStore).put(key, time, time, value, time)
  else if (store === 'join') state.store(store, JoinStore).add(key, value, time)
  else if (value === null) state.store(store, UnmatchedStore).remove(key, time, time)
  else state.store(store, UnmatchedStore).add(key, value, time)
}

/** The entries that a store must have after the writes, ordered by key and time. */
function modelOf(writes: readonly Write[], store: string): Write[] {
  const keepsDuplicates = store === 'join' || store === 'unmatched'
  const own = writes.filter((write) => write.store === store && (store !== 'join' || write.value !== null))
  let entries: Write[] = []
  for (const write of own) {
    const isReplaced = (old: Write) => old.key === write.key && (store === 'keyValue' || old.time === write.time)
    if (!keepsDuplicates || write.value === null) entries = entries.filter((old) => !isReplaced(old))
    if (write.value !== null) entries.push(write)
  }
  const expires = store !== 'keyValue' && store !== 'unmatched'
  const expiredTo = expires ? Math.max(...own.map(({ time }) => time)) - RETENTION_MS : -1
  const retained = entries.filter(({ time }) => time > expiredTo)
  return retained.toSorted((a, b) => KEYS.indexOf(a.key) - KEYS.indexOf(b.key) || a.time - b.time)
}

async function verify(state: TaskState, writes: readonly Write[]): Promise<void> {
  const check = (store: string, found: [string, number, string][], byTime = false): void => {
    const expected = modelOf(writes, store).toSorted((a, b) => (byTime ? a.time - b.time : 0))
    const lines = found.map(
      ([key, time, value]) => `${bytesOf(key).toString('hex')} ${time} ${bytesOf(value).toString()}`,
    )
    expect(lines).toEqual(expected.map(({ key, time, value }) => `${key} ${time} ${value}`))
  }
  const keys = KEYS.map(hex)
  const windows = state.store('window', WindowStore)
  const sessions = state.store('session', SessionStore)
  const join = state.store('join', JoinStore)
  const pairs = await collect(state.store('keyValue', KeyValueStore).all())
  const found = (await Promise.all(keys.map((key) => collect(windows.fetch(key, 0, Infinity))))).flat()
  const starting = [...windows.startingBetween(windows.segments.retainedFrom, Infinity)]
  const ending = [...sessions.endingBetween(sessions.segments.retainedFrom, Infinity)]
  check(
    'keyValue',
    pairs.map(({ key, timestamp, value }) => [key, timestamp, value]),
  )
  check(
    'window',
    found.map(({ key, start, value }) => [key, start, value]),
  )
  check(
    'window',
    starting.map(({ key, start, value }) => [key, start, value]),
    true,
  )
  check(
    'session',
    keys.flatMap((key) => sessions.find(key, 0, Infinity)).map(({ key, end, value }) => [key, end, value]),
  )
  check(
    'session',
    ending.map(({ key, end, value }) => [key, end, value]),
    true,
  )
  check(
    'join',
    keys.flatMap((key) =>
      [...join.fetch(key, 0, Infinity)].map((each): [string, number, string] => [key, each.timestamp, each.value]),
    ),
  )
  expect(await collect(windows.fetchAll(0, Infinity))).toHaveLength(found.length)
  const unmatched = [...state.store('unmatched', UnmatchedStore).takeBefore(Infinity, 0)]
  check(
    'unmatched',
    unmatched.map(({ key, timestamp, value }) => [key, timestamp, value]),
    true,
  )
}

test.each([1, 2, 3, 4, 5, 6])(
  'matches a model through commits, discards, restarts and restores (seed %i)',
  async (seed) => {
    const random = seededRandom(seed)
    const changelogs = new Map(SPECS.map(({ name }) => [name, [] as ChangelogRecord[]]))
    const commit = () =>
      state[random.below(3) === 0 ? 'commit' : 'commitLazily'](
        new Map([...changelogs].map(([name, log]) => [name, { offset: log.length, topicId: 'id', reachedMs: 0 }])),
      )
    const committed: Write[] = []
    let disk = new MemoryDisk()
    const cacheBytes = 4096 * 8 ** (seed % 3)
    let state = await open(disk, SPECS, cacheBytes)
    for (let step = 0; step < 600; step += 15) {
      const writes = Array.from({ length: 15 }, (_, i) => randomWrite(random, step + i))
      for (const write of writes) apply(state, write)
      const outcome = ['abort', 'crash', 'failover', 'commit', 'commit'][random.below(5)]
      if (outcome === 'abort') await verify(state, [...committed, ...writes])
      else {
        for (const [name, records] of state.takeChangelog()) changelogs.get(name)!.push(...records)
        committed.push(...writes)
        if (outcome === 'commit') await commit()
        else {
          if (random.below(2) === 0) await state.close()
          if (outcome === 'failover') disk = new MemoryDisk()
          state = await open(disk, SPECS, cacheBytes)
          for (const [name, log] of changelogs) {
            state.restore(
              name,
              log.slice(Math.max(0, (state.checkpoint(name)?.offset ?? 0) - random.below(10))).map(fetched),
            )
          }
          await commit()
        }
        await verify(state, committed)
      }
      state.discard()
      expect(state.uncommittedBytes).toBe(0)
    }
  },
)

test('commits only the writes whose changelog was taken, and queries see only those', async () => {
  const disk = new MemoryDisk()
  const state = await open(disk)
  const store = state.store('keyValue', KeyValueStore)
  const view = state.view('keyValue') as KeyValueView
  store.put(hex('61'), hex('00'), 1)
  store.put(hex('61'), hex('01'), 2)
  expect(state.takeChangelog()).toEqual(
    new Map([['keyValue', [{ key: hex('61'), value: hex('01'), timestamp: 2, headers: [] }]]]),
  )
  store.put(hex('61'), hex('02'), 3)
  expect(view.get(hex('61'))).toBeUndefined()
  await state.commit(at(1))
  expect(store.get(hex('61'))?.timestamp).toBe(3)
  expect(await collect(view.range(hex('61'), hex('61')))).toEqual([{ key: hex('61'), value: hex('01'), timestamp: 2 }])
  expect((await open(disk)).store('keyValue', KeyValueStore).get(hex('61'))?.timestamp).toBe(2)
})

describe('a lazy commit', () => {
  const put = (state: TaskState, offset: number, key = 'k'): Promise<void> => {
    state.store('keyValue', KeyValueStore).put(key, String(offset), 0)
    state.takeChangelog()
    return state.commitLazily(at(offset))
  }
  const read = (state: TaskState) => [
    state.checkpoint('keyValue')?.offset,
    (state.view('keyValue') as KeyValueView).get('k')?.value,
  ]

  it('is visible at once, and reaches the disk with its checkpoint when the task closes', async () => {
    const disk = new MemoryDisk()
    const state = await open(disk)
    await put(state, 1)
    await state.write()
    await put(state, 2)
    expect([read(state), read(await open(disk))]).toEqual([
      [2, '2'],
      [1, '1'],
    ])
    state.store('keyValue', KeyValueStore).put('k', 'uncommitted', 0)
    await state.close()
    expect(read(await open(disk))).toEqual([2, '2'])
  })

  it('writes when the cache is full, and after a scan', async () => {
    const disk = new MemoryDisk()
    const state = await open(disk)
    for (let offset = 1; offset <= 100; offset++) await put(state, offset, `key ${offset}`)
    expect(read(await open(disk))[0]).toBeGreaterThan(80)
    await collect((state.view('keyValue') as KeyValueView).all())
    await put(state, 101)
    expect(read(await open(disk))).toEqual([101, '101'])
  })

  it('leaves nothing in the cache if its write fails', async () => {
    const disk = new MemoryDisk()
    const directory = await StateDirectory.open(disk, { cacheBytes: 4096, newProcessId: 'p' })
    const state = await directory.openTask('0_0', SPECS)
    await put(state, 1)
    await state.write()
    await put(state, 2)
    jest.spyOn(disk, 'write').mockRejectedValueOnce(new Error('disk full'))
    await expect(state.write()).rejects.toThrow('disk full')
    await expect(put(state, 3)).rejects.toThrow('disk full')
    expect(read(await directory.openTask('0_0', SPECS))).toEqual([1, '1'])
  })
})

test('deletes expired segments from the disk', async () => {
  const disk = new MemoryDisk()
  const state = await open(disk)
  for (let minute = 0; minute < 100; minute++) {
    for (const store of ['window', 'session', 'join'])
      apply(state, { store, key: '61', time: minute * 60_000, value: 'v' })
    state.takeChangelog()
    await state.commit(new Map())
  }
  await state.close()
  expect((await collect(disk.scan(rangeOfPrefix('')))).length).toBeLessThan(30)
})

test('a wipe, a changed store kind and the removal of a task leave no state', async () => {
  const disk = new MemoryDisk()
  const directory = await StateDirectory.open(disk, { cacheBytes: 4096, newProcessId: 'first' })
  const removals = [
    (state: TaskState) => state.wipe('keyValue'),
    () => directory.openTask('0_1', [{ kind: 'unmatched', name: 'keyValue' }]),
    () => directory.removeTask('0_1'),
  ]
  for (const remove of removals) {
    const state = await directory.openTask('0_1', SPECS)
    expect(state.store('keyValue', KeyValueStore).get(hex('61'))).toBeUndefined()
    state.restore('keyValue', [fetched({ key: hex('61'), value: hex('01'), timestamp: 0 })])
    await state.commit(at(7))
    expect(await directory.taskOffsets()).toEqual(new Map([['0_1', 7]]))
    await remove(state)
    expect((await collect(disk.scan(rangeOfPrefix('')))).map(([, value]) => value)).toEqual(['first'])
  }
  expect((await StateDirectory.open(disk, { cacheBytes: 0, newProcessId: 'second' })).processId).toBe('first')
})

test("restores and extends Java's list of unmatched records", async () => {
  const state = await open(new MemoryDisk())
  const key = hex('000000000000000a016b')
  state.restore('unmatched', [fetched({ key, value: hex('010000000100000002016c'), timestamp: 10 })])
  state.store('unmatched', UnmatchedStore).add('k', 'l2', 10)
  expect(state.takeChangelog().get('unmatched')).toEqual([
    { key, value: hex('010000000200000002016c00000003016c32'), timestamp: 10, headers: [] },
  ])
})

test.each(['window', 'session', 'join', 'unmatched'])(
  'a %s store rejects the changelog of another kind',
  async (name) => {
    const state = await open(new MemoryDisk())
    expect(() => state.restore(name, [fetched({ key: hex('61'), value: hex('01'), timestamp: 0 })])).toThrow(
      `Cannot restore store ${name}`,
    )
  },
)
