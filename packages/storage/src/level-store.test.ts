import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nodeFileSystem } from '@kavka/kernel'
import { keyValueStoreConformance } from '@kavka/testkit'
import { LevelStore } from './level-store.ts'

const directories: string[] = []

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'level-store-'))
  directories.push(directory)
  return directory
}

afterAll(() => {
  for (const directory of directories) rmSync(directory, { recursive: true, force: true })
})

keyValueStoreConformance('LevelStore', async () => {
  const directory = temporaryDirectory()
  const store = await LevelStore.open(directory)
  return { store, reopen: () => LevelStore.open(directory), remove: async () => rmSync(directory, { recursive: true }) }
})

test('written data is readable after a reopen', async () => {
  const directory = temporaryDirectory()
  const first = await LevelStore.open(directory)
  await first.write([{ kind: 'put', key: 'log/0000000000000001', value: Buffer.from('entry') }])
  await first.close()
  const second = await LevelStore.open(directory)
  expect(Buffer.from((await second.get('log/0000000000000001'))!).toString()).toBe('entry')
  await second.close()
})

test("another store's table of the same size is named before the store opens", async () => {
  const [own, foreign] = [temporaryDirectory(), temporaryDirectory()]
  for (const [value, directory] of [own, foreign].entries()) {
    const store = await LevelStore.open(directory)
    await store.write([{ kind: 'put', key: 'key', value: Uint8Array.of(value + 7) }])
    await store.close()
    // Opening turns the log into a table.
    await (await LevelStore.open(directory)).close()
  }
  const table = nodeFileSystem.list(own).find((name) => name.endsWith('.ldb'))!
  expect(nodeFileSystem.sizeBytes(join(foreign, table))).toBe(nodeFileSystem.sizeBytes(join(own, table)))
  nodeFileSystem.writeFile(join(own, table), nodeFileSystem.readFile(join(foreign, table)))
  await expect(LevelStore.open(own)).rejects.toThrow(`${table} does not match its checksum in table-checksums`)
})

test('a new store is not judged by the table checksums of its predecessor', async () => {
  const directory = temporaryDirectory()
  for (const value of [1, 2]) {
    for (const name of nodeFileSystem.list(directory)) if (name !== 'table-checksums') rmSync(join(directory, name))
    const store = await LevelStore.open(directory)
    await store.write([{ kind: 'put', key: 'key', value: Uint8Array.of(value) }])
    await store.close()
    await (await LevelStore.open(directory)).close()
    const reopened = await LevelStore.open(directory)
    expect([...(await reopened.get('key'))!]).toEqual([value])
    await reopened.close()
  }
})

test('a store cannot be opened twice', async () => {
  const directory = temporaryDirectory()
  const store = await LevelStore.open(directory)
  await expect(LevelStore.open(directory)).rejects.toMatchObject({ cause: { code: 'LEVEL_LOCKED' } })
  await store.close()
})

test('close waits for in-flight writes', async () => {
  const directory = temporaryDirectory()
  const store = await LevelStore.open(directory)
  const writes = [1, 2, 3].map((i) => store.write([{ kind: 'put', key: `k${i}`, value: Uint8Array.of(i) }]))
  await store.close()
  await Promise.all(writes)
  const again = await LevelStore.open(directory)
  expect(await again.range('k', 'l')).toHaveLength(3)
  await again.close()
})

test("a write completes only when its log file's directory entry is durable", async () => {
  const directory = temporaryDirectory()
  let durable: readonly string[] = []
  const syncDirectoryInBackground = async (path: string): Promise<void> => {
    const names = nodeFileSystem.list(path)
    await nodeFileSystem.syncDirectoryInBackground(path)
    durable = names
  }
  const store = await LevelStore.open(directory, {
    fs: { list: (path) => nodeFileSystem.list(path), syncDirectoryInBackground },
  })
  const logs = new Set<string>()
  for (let count = 0; count < 12; count++) {
    await store.write([{ kind: 'put', key: `k${count}`, value: Buffer.alloc(2 ** 20, count) }])
    const newest = nodeFileSystem.list(directory).findLast((name) => name.endsWith('.log'))!
    expect(durable).toContain(newest)
    logs.add(newest)
  }
  expect(logs.size).toBeGreaterThan(1)
  await store.close()
})

test('a failed write does not block the ones after it', async () => {
  const store = await LevelStore.open(temporaryDirectory())
  const failed = store.write([{ kind: 'put', key: null as unknown as string, value: Uint8Array.of(1) }])
  const next = store.write([{ kind: 'put', key: 'k', value: Uint8Array.of(1) }])
  await expect(failed).rejects.toThrow()
  await next
  await store.close()
})
