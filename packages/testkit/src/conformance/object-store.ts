/** Conformance tests for ObjectStore implementations. */
import { OBJECT_BYTES_MAX } from '@kavka/kernel'
import type { ObjectStore, Result, StoreError } from '@kavka/kernel'

export interface ObjectStoreFixture {
  /** An empty store. */
  readonly store: ObjectStore
  /** The number of keys in a full page of a listing. */
  readonly pageSize: number
  /** Removes the test data. The suite closes the store. */
  remove?(): Promise<void>
}

async function valueOf<T>(call: Promise<Result<T, StoreError>>): Promise<T> {
  const result = await call
  if (!result.ok) throw new Error(result.error.message)
  return result.value
}

const failed = (kind: StoreError['kind'], text = '') => ({
  ok: false,
  error: { kind, message: expect.stringContaining(text) },
})

/** Registers the suite with Jest. */
export function objectStoreConformance(name: string, open: () => Promise<ObjectStoreFixture>): void {
  describe(`${name} as ObjectStore`, () => {
    let fixture: ObjectStoreFixture
    let store: ObjectStore

    beforeEach(async () => {
      fixture = await open()
      store = fixture.store
    })

    afterEach(async () => {
      store.close()
      await fixture.remove?.()
    })

    const put = (key: string, text = key) => valueOf(store.put(key, [Buffer.from(text)]))
    const read = async (key: string, position: number, length: number) =>
      String(await valueOf(store.get(key, { position, length })))

    async function keysOf(prefix: string): Promise<string[]> {
      const keys: string[] = []
      let token: string | undefined
      do {
        const page = await valueOf(store.list(prefix, token))
        keys.push(...page.objects.map(({ key }) => key))
        token = page.next
      } while (token !== undefined)
      return keys
    }

    test('returns the concatenated parts byte for byte, in a buffer of its own', async () => {
      const large = Buffer.alloc(300_000, Buffer.from(Array.from({ length: 251 }, (_, i) => i)))
      const parts = [Uint8Array.of(255), new Uint8Array(0), large.subarray(7)]
      const expected = Buffer.concat(parts)
      await valueOf(store.put('a/b/c.log', parts))
      large.fill(0)
      ;(await valueOf(store.get('a/b/c.log'))).fill(0)
      expect((await valueOf(store.get('a/b/c.log'))).equals(expected)).toBe(true)
    })

    test('stores an empty object, and a put replaces an object', async () => {
      await valueOf(store.put('a', []))
      expect(await valueOf(store.get('a'))).toHaveLength(0)
      expect(await read('a', 0, 10)).toBe('')
      await put('a', 'new')
      expect(String(await valueOf(store.get('a')))).toBe('new')
    })

    test('cuts a range at the end of the object', async () => {
      await put('a', '0123456789')
      expect(await read('a', 2, 3)).toBe('234')
      expect(await read('a', 0, 10)).toBe('0123456789')
      expect(await read('a', 8, 100)).toBe('89')
      expect(await read('a', 10, 1)).toBe('')
      expect(await read('a', 50, 1)).toBe('')
      expect(await read('a', 3, 0)).toBe('')
    })

    test("reads a range into the caller's memory", async () => {
      await put('a', '0123456789')
      const memory = Buffer.alloc(5, '.')
      const result = await store.get('a', { position: 7, length: 4, allocate: (size) => memory.subarray(0, size) })
      expect([result.ok && result.value.toString(), memory.toString()]).toEqual(['789', '789..'])
    })

    test('reports a missing object as not-found', async () => {
      expect(await store.get('no/thing')).toEqual(failed('not-found', 'no/thing'))
      await put('a/b')
      expect(await store.get('a')).toEqual(failed('not-found'))
      expect(await store.get('a/c', { position: 0, length: 0 })).toEqual(failed('not-found'))
    })

    test('deletes the named objects and ignores missing ones', async () => {
      await valueOf(store.delete(['missing']))
      await Promise.all(['a/1', 'a/2', 'b/1'].map((key) => put(key)))
      await valueOf(store.delete([]))
      await valueOf(store.delete(['a/1', 'missing/1', 'b/1']))
      expect(await keysOf('')).toEqual(['a/2'])
    })

    test('lists by prefix in key order, with sizes and times', async () => {
      expect(await keysOf('')).toEqual([])
      const keys = ['a-b', 'a.c/x', 'a/b/c', 'a/bc', 'a/d', 'a0', 'b']
      await Promise.all(keys.map((key) => put(key)))
      expect(await keysOf('')).toEqual(keys)
      expect(await keysOf('a/')).toEqual(['a/b/c', 'a/bc', 'a/d'])
      expect(await keysOf('a/b')).toEqual(['a/b/c', 'a/bc'])
      expect(await keysOf('c/')).toEqual([])
      const [object] = (await valueOf(store.list('a/bc'))).objects
      expect(object).toEqual({ key: 'a/bc', size: 4, modifiedMs: expect.any(Number) })
      expect(object!.modifiedMs).toBeGreaterThan(0)
    })

    test('continues a listing after its first page was deleted', async () => {
      const keys = Array.from({ length: fixture.pageSize + 2 }, (_, i) => `p/${i % 3}/${10_000 + i}`).toSorted()
      for (let i = 0; i < keys.length; i += 16) await Promise.all(keys.slice(i, i + 16).map((key) => put(key)))
      const first = await valueOf(store.list('p/'))
      expect(first.objects.map(({ key }) => key)).toEqual(keys.slice(0, -2))
      await valueOf(store.delete(keys.slice(0, -2)))
      const second = await valueOf(store.list('p/', first.next))
      expect(second.objects.map(({ key }) => key)).toEqual(keys.slice(-2))
      expect(second.next).toBeUndefined()
    })

    test('rejects invalid keys and oversized objects', async () => {
      for (const key of ['', '../a', 'a/../b', '/a', 'a/', 'a//b', 'a b', '.a']) {
        expect(await store.put(key, [])).toEqual(failed('misconfigured', 'not a valid object key'))
        expect(await store.get(key)).toEqual(failed('misconfigured'))
        expect(await store.delete([key])).toEqual(failed('misconfigured'))
      }
      const part = new Uint8Array(OBJECT_BYTES_MAX / 1024)
      const parts = Array.from({ length: 1025 }, () => part)
      expect(await store.put('a', parts)).toEqual(failed('misconfigured', 'size limit'))
    })

    test('close ends pending and later calls', async () => {
      const pending = store.get('a')
      store.close()
      expect(await pending).toEqual(failed('unavailable', 'closed'))
      expect(await store.put('a', [])).toEqual(failed('unavailable', 'closed'))
    })
  })
}
