import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { objectStoreConformance, VirtualScheduler } from '@kavka/testkit'
import { openObjectStore, probeBucket } from '../index.ts'
import { bucketSettings, onLoopback } from '../testing/index.ts'
import { OperationSlots } from './operation-slots.ts'

let parent: string
let root: string

beforeEach(() => {
  parent = fs.mkdtempSync(join(tmpdir(), 'kavka-bucket-'))
  root = join(parent, 'a', 'bucket')
})
afterEach(() => fs.rmSync(parent, { recursive: true }))

const settings = () => bucketSettings({ 'kavka.bucket.url': root })
const open = () => openObjectStore(settings(), onLoopback, { pageSize: 3 })
const tree = () => fs.readdirSync(root, { recursive: true }).toSorted()
const OK = { ok: true }

objectStoreConformance('a directory', async () => ({ store: open(), pageSize: 3 }))

test('only a put creates the directory', async () => {
  const store = open()
  await Promise.all([store.get('a'), store.list(''), store.delete(['a'])])
  expect(await probeBucket(settings(), onLoopback)).toMatchObject([{ kind: 'remark' }])
  expect(fs.readdirSync(parent)).toEqual([])
  await store.put('a/b', [])
  expect((await probeBucket(settings(), onLoopback)).map(({ kind }) => kind)).toEqual(Array(4).fill('fine'))
  expect(tree()).toEqual(['a', 'a/b'])
})

test('a put closes an existing directory and its new entries to other accounts', async () => {
  fs.mkdirSync(root, { recursive: true })
  fs.chmodSync(root, 0o755)
  await open().put('a/b', [])
  expect(['.', 'a', 'a/b'].map((name) => fs.statSync(join(root, name)).mode & 0o007)).toEqual([0, 0, 0])
})

test("a put closes only Kavka's entries of a directory that has others", async () => {
  const names = ['.', 'www', 'v1', 'markers']
  for (const name of names) {
    fs.mkdirSync(join(root, name), { recursive: true })
    fs.chmodSync(join(root, name), 0o755)
  }
  await open().put('v1/a', [])
  expect(names.map((name) => fs.statSync(join(root, name)).mode & 0o007)).toEqual([5, 5, 0, 0])
})

test('clients that put and delete concurrently succeed and leave no directory', async () => {
  const churn = async (name: string): Promise<void> => {
    const store = open()
    for (let i = 0; i < 5; i++) {
      expect(await store.put(`a/b/c/${name}`, [])).toMatchObject(OK)
      expect(await store.delete([`a/b/c/${name}`])).toMatchObject(OK)
    }
  }
  await Promise.all(['x', 'y', 'z'].map(churn))
  expect(tree()).toEqual([])
})

test('a failed put leaves no temporary file', async () => {
  const store = open()
  await store.put('a', [])
  expect(await store.put('a/b/c', [])).toMatchObject({ error: { kind: 'misconfigured' } })
  expect(tree()).toEqual(['a'])
})

test('a write removes the leftovers of a crash once they are old', async () => {
  fs.mkdirSync(join(root, 'x/y'), { recursive: true })
  for (const name of ['.tmp-1~x~y', '.tmp-2']) fs.writeFileSync(join(root, name), '')
  fs.utimesSync(join(root, '.tmp-1~x~y'), 1, 1)
  const store = open()
  expect(await store.list('')).toEqual({ ok: true, value: { objects: [], next: undefined } })
  expect(tree()).toHaveLength(4)
  await store.put('a', [])
  expect(tree()).toEqual(['.tmp-2', 'a'])
})

test('a directory that disappears is an outage, not an empty bucket', async () => {
  const store = open()
  await store.put('a', [])
  fs.renameSync(root, `${root}.away`)
  for (const result of await Promise.all([store.get('a'), store.put('b', []), store.list(''), store.delete(['a'])]))
    expect(result).toMatchObject({ error: { kind: 'unavailable', message: expect.stringContaining('mounted') } })
  fs.renameSync(`${root}.away`, root)
  expect(await store.get('a')).toMatchObject(OK)
})

test('a hung mount times out all calls and blocks only a fixed number of threads', async () => {
  const scheduler = new VirtualScheduler()
  const slots = new OperationSlots(2, 1000, scheduler)
  const started: (() => void)[] = []
  const hang = () => slots.run(() => new Promise<void>((resolve) => started.push(resolve))).catch(String)
  const calls = Promise.all([hang(), hang(), hang()])
  await scheduler.advance(1000)
  expect([...(await calls), await hang()]).toEqual(Array(4).fill(expect.stringContaining('did not respond')))
  expect(started).toHaveLength(2)
  started[0]!()
  await scheduler.advance(1)
  expect(await slots.run(async () => 'recovered')).toBe('recovered')
})
