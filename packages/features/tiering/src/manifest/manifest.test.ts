import { failure, seededRandom, success } from '@kavka/kernel'
import { decodeChecked, encodeChecked } from '../bucket/checked-json.ts'
import { chunkName, newAttempt } from '../bucket/layout.ts'
import { ManifestDraft, NODES_PER_PAGE } from './manifest-draft.ts'
import type { Expiry } from './manifest-draft.ts'
import { findBlock, findCheckpoint } from './manifest-search.ts'
import type { ReadPage } from './manifest-search.ts'
import { objectsOf, sizeOf } from './manifest.ts'
import type { Chunk, ManifestNode, PageContent } from './manifest.ts'

const KEEP_ALL: Expiry = { startOffset: 0, beforeMs: -Infinity, excessBytes: -1 }

/** A manifest, the objects that it has written and not deleted, and the same chunks as a flat list. */
class History {
  nodes: readonly ManifestNode[] = []
  chunks: Chunk[] = []
  readonly pages = new Map<string, PageContent>()
  readonly objects = new Set<string>()
  pageReads = 0
  endOffset = 0
  #version = 0
  readonly random

  constructor(seed: number) {
    this.random = seededRandom(seed)
  }

  readonly readPage: ReadPage = (name) => {
    const page = this.pages.get(name)
    this.pageReads++
    return Promise.resolve(page === undefined ? failure({ kind: 'not-found', message: name }) : success(page))
  }

  async commit(chunkCount: number, expiry = KEEP_ALL): Promise<ManifestDraft> {
    const attempt = newAttempt(++this.#version, this.random)
    const draft = new ManifestDraft(this.nodes, attempt)
    expect(await draft.expire(expiry, this.readPage)).toEqual(success(undefined))
    this.chunks = this.chunks.filter(({ endOffset }) => endOffset > draft.expiredEndOffset)
    for (let count = 0; count < chunkCount; count++) {
      const chunk = this.#chunk(chunkName(attempt, this.endOffset))
      draft.add(chunk)
      this.chunks.push(chunk)
      for (const name of objectsOf(chunk)) this.objects.add(name)
    }
    for (const [name, page] of draft.pages) this.pages.set(name, page)
    for (const name of draft.obsolete) expect(this.pages.delete(name) || this.objects.delete(name)).toBe(true)
    this.nodes = draft.nodes
    return draft
  }

  #chunk(name: string): Chunk {
    const { random, endOffset: startOffset } = this
    const endOffset = (this.endOffset += 10)
    const maxTimestampMs = startOffset + random.below(50)
    const summary = { endOffset, sizeBytes: 100, maxTimestampMs }
    const own = { hasCheckpoint: random.below(4) === 0, hasAborted: false, producersCrc32c: null }
    const blocks = [{ ...summary, crc32c: 0 }]
    return { ...summary, ...own, name, height: 0, startOffset, newestMs: maxTimestampMs, blocks }
  }
}

test.each([1, 2, 3])('a manifest finds what a flat list finds, and leaves no object behind (seed %i)', async (seed) => {
  const history = new History(seed)
  const { random, readPage } = history
  for (let step = 0; step < 150; step++) {
    const startOffset = (history.chunks[0]?.startOffset ?? 0) + (random.below(5) === 0 ? random.below(600) : 0)
    await history.commit(random.below(40), { ...KEEP_ALL, startOffset })
    const { chunks, nodes } = history
    expect(sizeOf(nodes)).toBe(sizeOf(chunks))
    expect(history.objects.size).toBe(chunks.length)
    const [offset, timestampMs] = [random.below(history.endOffset + 20), random.below(history.endOffset + 60)]
    const block = await findBlock(nodes, readPage, offset, timestampMs)
    expect(block.ok && block.value?.chunk).toBe(
      chunks.find((one) => one.endOffset > offset && one.maxTimestampMs >= timestampMs),
    )
    expect(await findCheckpoint(nodes, readPage, offset)).toEqual(
      success(chunks.findLast((one) => one.hasCheckpoint && one.endOffset <= offset) ?? null),
    )
  }
  while (history.nodes.length > 0) await history.commit(0, { ...KEEP_ALL, beforeMs: Infinity })
  expect([history.objects.size, history.pages.size]).toEqual([0, 0])
})

test('the manifest and a lookup grow with the logarithm of the history', async () => {
  const history = new History(1)
  await history.commit(NODES_PER_PAGE ** 3 + 1_000)
  expect(history.nodes.length).toBeLessThanOrEqual(4 * NODES_PER_PAGE)
  history.pageReads = 0
  expect(await findBlock(history.nodes, history.readPage, 15)).toMatchObject({ value: { startOffset: 10 } })
  expect(history.pageReads).toBe(3)
})

test('retention reads no page while nothing has expired, and keeps at least retention.bytes', async () => {
  const history = new History(1)
  await history.commit(100)
  expect((await history.commit(0, { ...KEEP_ALL, excessBytes: 99 })).isChanged).toBe(false)
  expect(history.pageReads).toBe(0)
  await history.commit(0, { ...KEEP_ALL, excessBytes: 3_999 })
  expect(sizeOf(history.nodes)).toBe(10_000 - 3_900)
})

test('a lost page blocks retention only until all of it has expired', async () => {
  const history = new History(1)
  await history.commit(40)
  history.pages.clear()
  const expire = async (startOffset: number): Promise<number> => {
    const draft = new ManifestDraft(history.nodes, newAttempt(2, history.random))
    await draft.expire({ ...KEEP_ALL, startOffset }, history.readPage)
    return draft.expiredEndOffset
  }
  expect([await expire(100), await expire(330)]).toEqual([0, 330])
})

test('a changed byte or a shortened object never yields other content', () => {
  const content = { nodes: [{ name: 'a', endOffset: 12 }] }
  const bytes = encodeChecked(content)
  expect(JSON.parse(bytes.toString())).toMatchObject({ content })
  expect(decodeChecked(bytes)).toEqual(content)
  for (let position = 0; position < bytes.length; position++) {
    const changed = Buffer.from(bytes)
    changed[position]! ^= 1
    expect([null, content]).toContainEqual(decodeChecked(changed))
    expect(decodeChecked(bytes.subarray(0, position))).toBeNull()
  }
})
