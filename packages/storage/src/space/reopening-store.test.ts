import { seededRandom, silentLogger } from '@kavka/kernel'
import type { KeyValueStore } from '@kavka/kernel'
import { MemoryFileSystem, MemoryKeyValueStore, VirtualScheduler } from '@kavka/testkit'
import { DiskAccountants } from './disk-accountant.ts'
import { openWithReserve } from './reopening-store.ts'

const UNIT_BYTES = 256 * 1024
const LEVEL_ERROR = new Error('IO error: /metadata/000003.log: No space left on device')

async function start() {
  const scheduler = new VirtualScheduler()
  const fs = new MemoryFileSystem({ capacityBytes: 2 ** 26, syncDelayMs: 1 }, { scheduler })
  fs.makeDirectory('/metadata')
  const opened: MemoryKeyValueStore[] = []
  const openFailures: Error[] = []
  const open = async (): Promise<KeyValueStore> => {
    if (openFailures.length > 0) throw openFailures.shift()!
    opened.push(new MemoryKeyValueStore({}, {}, opened.at(-1)?.content))
    return opened.at(-1)!
  }
  const ports = { fs, random: seededRandom(1), logger: silentLogger, accountants: new DiskAccountants(), open }
  const store = await openWithReserve('/metadata', { unitBytes: UNIT_BYTES }, ports)
  await scheduler.advance(10)
  const put = (key: string, bytes = 1) => store.write([{ kind: 'put', key, value: Buffer.alloc(bytes) }])
  return { fs, ports, scheduler, store, opened, openFailures, put }
}

test('a write first gets its bytes and inodes from the reserve, which later grows back', async () => {
  const { fs, scheduler, put } = await start()
  fs.otherProgram.takeAll('bytes')
  fs.otherProgram.takeAll('inodes')
  await put('a', 100_000)
  expect(fs.space('/metadata').usableBytes).toBeGreaterThan(100_000)
  expect(fs.space('/metadata').freeInodes).toBe(2)
  fs.otherProgram.returnAll()
  await put('b')
  await scheduler.advance(10)
  expect(fs.sizeBytes('/metadata/metadata-reserve')).toBe(2 * UNIT_BYTES)
})

test('a store that has failed for lack of space is reopened, and the writes keep their order', async () => {
  const { store, opened, openFailures, put } = await start()
  opened[0]!.failNext('write', LEVEL_ERROR)
  openFailures.push(new Error('Database failed to open', { cause: LEVEL_ERROR }))
  await Promise.all([put('a', 1), put('a', 2), put('b')])
  expect([opened.length, (await store.get('a'))?.length]).toEqual([2, 2])
})

test('a start without any space says what to free', async () => {
  const ports = { ...(await start()).ports, open: () => Promise.reject(LEVEL_ERROR) }
  await expect(openWithReserve('/metadata', { unitBytes: UNIT_BYTES }, ports)).rejects.toThrow(
    /metadata log in \/metadata has no free bytes.*Stop any program/,
  )
})

test('other errors are not retried', async () => {
  const { opened, put } = await start()
  opened[0]!.failNext('write', new Error('IO error: Input/output error'))
  await expect(put('a')).rejects.toThrow('Input/output error')
  expect(opened).toHaveLength(1)
})

test('the write fails when the reserve is used up', async () => {
  const { store, opened, openFailures, put } = await start()
  opened[0]!.failNext('write', LEVEL_ERROR)
  openFailures.push(...Array.from({ length: 100 }, () => LEVEL_ERROR))
  await expect(put('a')).rejects.toThrow('No space left on device')
  await store.close()
})
