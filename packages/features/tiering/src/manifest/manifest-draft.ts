/** Builds the next version of a manifest: it drops expired chunks at the start and adds new ones at the end. */
import { assert, success } from '@kavka/kernel'
import { isLost } from '../bucket/bucket.ts'
import type { Outcome } from '../bucket/bucket.ts'
import { pageName } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import type { ReadPage } from './manifest-search.ts'
import { isChunk, maxTimestampOf, objectsOf, sizeOf } from './manifest.ts'
import type { Chunk, Expiring, ManifestNode, Page, PageContent } from './manifest.ts'

/** With 16 MiB chunks, five heights of pages hold half a petabyte. */
export const NODES_PER_PAGE = 32
/** Bounds the size of the manifest, which lists them. */
export const OBSOLETE_OBJECTS_MAX = 2_000

/** Chunks expire from the start, as long as they meet one of these conditions. */
export interface Expiry {
  /** The chunk ends at or below this offset. */
  readonly startOffset: number
  /** The chunk's newest record is older. */
  readonly beforeMs: number
  /** The chunks that are dropped have at most this size together. */
  readonly excessBytes: number
}

/** Chunks that take the place of a chunk or a page. */
export interface Replacement {
  readonly node: ManifestNode
  readonly chunks: readonly Chunk[]
}

export class ManifestDraft {
  readonly nodes: ManifestNode[]
  /** The pages to write before the manifest, by name. */
  readonly pages = new Map<string, PageContent>()
  readonly obsolete: string[] = []
  /** The end of the last chunk that was dropped. */
  expiredEndOffset = 0
  #isChanged = false
  readonly #attempt: Attempt

  constructor(nodes: readonly ManifestNode[], attempt: Attempt) {
    this.nodes = [...nodes]
    this.#attempt = attempt
  }

  get isChanged(): boolean {
    return this.#isChanged
  }

  /** Call it before `add`. */
  async expire({ startOffset, beforeMs, excessBytes }: Expiry, readPage: ReadPage): Outcome<void> {
    let bytesLeft = excessBytes
    const isExpired = ({ endOffset, newestMs, sizeBytes }: Expiring): boolean =>
      endOffset <= startOffset || newestMs < beforeMs || sizeBytes <= bytesLeft
    for (let node = this.nodes[0]; node !== undefined; node = this.nodes[0]) {
      if (!isExpired(firstChunkOf(node)) || this.obsolete.length >= OBSOLETE_OBJECTS_MAX) break
      const page = isChunk(node) ? null : await readPage(node.name)
      if (page?.ok === false && !isLost(page.error)) return page
      // A lost page is dropped once all of it has expired. The bucket check then finds its objects as orphans.
      if (page?.ok === false && !isExpired(node)) break
      this.nodes.splice(0, 1, ...(page?.ok === true ? page.value.nodes : []))
      this.obsolete.push(...objectsOf(node))
      this.#isChanged = true
      if (page?.ok === true) continue
      bytesLeft -= node.sizeBytes
      this.expiredEndOffset = node.endOffset
    }
    return success(undefined)
  }

  /** Forgets the chunks that end above `endOffset`. Their objects are not made obsolete. */
  async endAt(endOffset: number, readPage: ReadPage): Outcome<void> {
    for (let node = this.nodes.at(-1); node !== undefined && node.endOffset > endOffset; node = this.nodes.at(-1)) {
      const page = isChunk(node) || node.startOffset >= endOffset ? null : await readPage(node.name)
      if (page?.ok === false) return page
      this.nodes.splice(-1, 1, ...(page?.value.nodes ?? []))
    }
    return success(undefined)
  }

  /** Writes the pages above the replaced nodes again. Call it without `expire`, and without a later `add`. */
  async replace(replacements: readonly Replacement[], readPage: ReadPage): Outcome<void> {
    const replaced = await this.#replaced(this.nodes, replacements, readPage)
    if (!replaced.ok) return replaced
    this.nodes.splice(0, this.nodes.length, ...replaced.value)
    this.#isChanged = true
    return success(undefined)
  }

  add(chunk: Chunk): void {
    const { nodes } = this
    assert(chunk.startOffset >= (nodes.at(-1)?.endOffset ?? 0), 'chunks never overlap', { name: chunk.name })
    this.#isChanged = true
    // A full run is replaced only when a later node follows it, so the newest checkpoint needs no page read.
    for (let height = 0; nodes.length >= NODES_PER_PAGE; height++) {
      const run = nodes.slice(-NODES_PER_PAGE)
      if (run.some((node) => node.height !== height)) break
      nodes.splice(-NODES_PER_PAGE, NODES_PER_PAGE, this.#pageOf(run, height + 1))
    }
    nodes.push(chunk)
  }

  async #replaced(
    nodes: readonly ManifestNode[],
    replacements: readonly Replacement[],
    readPage: ReadPage,
  ): Outcome<ManifestNode[]> {
    const result: ManifestNode[] = []
    for (const node of nodes) {
      const own = replacements.find((one) => one.node.name === node.name)
      const contains = (one: Replacement): boolean =>
        one.node.startOffset >= node.startOffset && one.node.endOffset <= node.endOffset
      if (own !== undefined) {
        const run = new ManifestDraft([], this.#attempt)
        for (const chunk of own.chunks) run.add(chunk)
        for (const [name, page] of run.pages) this.pages.set(name, page)
        result.push(...run.nodes)
        const kept = new Set(own.chunks.flatMap(objectsOf))
        this.obsolete.push(...objectsOf(node).filter((name) => !kept.has(name)))
      } else if (isChunk(node) || !replacements.some(contains)) {
        result.push(node)
      } else {
        const page = await readPage(node.name)
        const content = page.ok ? await this.#replaced(page.value.nodes, replacements, readPage) : page
        if (!content.ok) return content
        // A page is higher than its content, which keeps the names of the pages apart.
        result.push(
          this.#pageOf(content.value, Math.max(node.height, ...content.value.map(({ height }) => height + 1))),
        )
        this.obsolete.push(node.name)
      }
    }
    return success(result)
  }

  #pageOf(nodes: readonly ManifestNode[], height: number): Page {
    const { startOffset } = nodes[0]!
    const name = pageName(this.#attempt, height, startOffset)
    this.pages.set(name, { nodes })
    return {
      name,
      height,
      startOffset,
      endOffset: nodes.at(-1)!.endOffset,
      sizeBytes: sizeOf(nodes),
      maxTimestampMs: maxTimestampOf(nodes),
      newestMs: Math.max(...nodes.map(({ newestMs }) => newestMs)),
      hasCheckpoint: nodes.some(({ hasCheckpoint }) => hasCheckpoint),
      first: firstChunkOf(nodes[0]!),
    }
  }
}

function firstChunkOf(node: ManifestNode): Expiring {
  return isChunk(node) ? { endOffset: node.endOffset, sizeBytes: node.sizeBytes, newestMs: node.newestMs } : node.first
}
