/**
 * Finds the objects that manifests need and the bucket lacks. A listing only saves requests: an object that it omits
 * is requested before it counts as missing. The caller must rule out that the objects were deleted on purpose.
 */
import { success } from '@kavka/kernel'
import { isLost } from '../bucket/bucket.ts'
import type { Bucket, Outcome } from '../bucket/bucket.ts'
import { ChunkSuffix, manifestName } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import { isChunk, objectsOf } from '../manifest/manifest.ts'
import type { Chunk, ManifestNode } from '../manifest/manifest.ts'
import type { PartitionObjects } from '../manifest/stored-partition.ts'
import type { LostObject } from './check-context.ts'

/** Bounds the memory. A larger search lists the prefix several times. */
const EXPECTED_MAX = 100_000
/** One listing costs about as much as this many reads. */
const CONCURRENT_PROBES_MAX = 8

/** The records of one partition from `startOffset` up to `endOffset`. */
export interface SearchedRange<Owner> {
  readonly owner: Owner
  readonly objects: PartitionObjects
  readonly startOffset: number
  readonly endOffset: number
}

export interface MissingObject<Owner = unknown> extends Pick<LostObject, 'content' | 'startOffset' | 'endOffset'> {
  readonly owner: Owner
  readonly key: string
  /** Null for a manifest. */
  readonly node: ManifestNode | null
}

interface Expected<Owner> {
  readonly range: SearchedRange<Owner>
  readonly chunk: Chunk
  readonly content: keyof typeof ChunkSuffix
}

export class MissingObjectSearch<Owner> {
  requests = 0
  readonly #listed: { readonly bucket: Bucket; readonly prefix: string } | null
  readonly #missing: MissingObject<Owner>[] = []
  /** By key. */
  #expected = new Map<string, Expected<Owner>>()

  /** Without a prefix to list, every object is requested. */
  constructor(listed: { readonly bucket: Bucket; readonly prefix: string } | null) {
    this.#listed = listed
  }

  /** `known` is the content of the manifest, so that the search can continue without that object. */
  async add(range: SearchedRange<Owner>, manifest: Attempt, known: readonly ManifestNode[] = []): Outcome<void> {
    if (manifest.manifestVersion === 0 || range.startOffset >= range.endOffset) return success(undefined)
    const nodes = await this.#readNodes(range, manifestName(manifest), null)
    return nodes.ok ? this.#addNodes(range, nodes.value ?? known) : nodes
  }

  /** Returns the missing objects in the order of their offsets. A truncated object counts as missing. */
  async finish(): Outcome<MissingObject<Owner>[]> {
    const checked = await this.#checkExpected()
    return checked.ok ? success(this.#missing.toSorted((a, b) => a.startOffset - b.startOffset)) : checked
  }

  async #addNodes(range: SearchedRange<Owner>, nodes: readonly ManifestNode[]): Outcome<void> {
    for (const node of nodes) {
      if (node.endOffset <= range.startOffset || node.startOffset >= range.endOffset) continue
      const added = await (isChunk(node) ? this.#addChunk(range, node) : this.#addPage(range, node))
      if (!added.ok) return added
    }
    return success(undefined)
  }

  async #addPage(range: SearchedRange<Owner>, page: ManifestNode): Outcome<void> {
    const nodes = await this.#readNodes(range, page.name, page)
    return nodes.ok ? this.#addNodes(range, nodes.value ?? []) : nodes
  }

  async #addChunk(range: SearchedRange<Owner>, chunk: Chunk): Outcome<void> {
    const names = objectsOf(chunk)
    for (const content of ['records', 'aborted', 'producers'] as const) {
      const name = chunk.name + ChunkSuffix[content]
      if (names.includes(name)) this.#expected.set(range.objects.keyOf(name), { range, chunk, content })
    }
    return this.#expected.size < EXPECTED_MAX ? success(undefined) : this.#checkExpected()
  }

  /** Returns null if the manifest or page is lost. */
  async #readNodes(
    range: SearchedRange<Owner>,
    name: string,
    page: ManifestNode | null,
  ): Outcome<readonly ManifestNode[] | null> {
    this.requests++
    const read = await range.objects.uncachedPage(name)
    if (read.ok) return success(read.value.nodes)
    if (!isLost(read.error)) return read
    this.#report(range, range.objects.keyOf(name), page === null ? 'manifest' : 'page', page)
    return success(null)
  }

  async #checkExpected(): Outcome<void> {
    const expected = this.#expected
    this.#expected = new Map()
    const listed = await this.#removeListed(expected)
    if (!listed.ok) return listed
    for (const left = [...expected]; left.length > 0;) {
      const probes = left.splice(-CONCURRENT_PROBES_MAX).map(([key, one]) => this.#probe(key, one))
      const failed = (await Promise.all(probes)).find(({ ok }) => !ok)
      if (failed !== undefined) return failed
    }
    return success(undefined)
  }

  async #removeListed(expected: Map<string, Expected<Owner>>): Outcome<void> {
    let token: string | undefined
    while (this.#listed !== null && expected.size > CONCURRENT_PROBES_MAX) {
      this.requests++
      const page = await this.#listed.bucket.list(this.#listed.prefix, token)
      if (!page.ok) return page
      for (const { key, size, isArchived } of page.value.objects) {
        const one = expected.get(key)
        if (one !== undefined && size >= sizeMinOf(one) && isArchived !== true) expected.delete(key)
      }
      token = page.value.next
      if (token === undefined) break
    }
    return success(undefined)
  }

  async #probe(key: string, expected: Expected<Owner>): Outcome<void> {
    const { range, chunk, content } = expected
    this.requests++
    const probed = await range.objects.probe(chunk.name + ChunkSuffix[content], sizeMinOf(expected))
    if (probed.ok || !isLost(probed.error)) return probed
    this.#report(range, key, content, chunk)
    return success(undefined)
  }

  #report(range: SearchedRange<Owner>, key: string, content: LostObject['content'], node: ManifestNode | null): void {
    const startOffset = Math.max(range.startOffset, node?.startOffset ?? 0)
    this.#missing.push({ owner: range.owner, key, content, node, startOffset, endOffset: (node ?? range).endOffset })
  }
}

/** The manifest has only the size of the records, so the other objects must merely not be empty. */
function sizeMinOf({ chunk, content }: Expected<unknown>): number {
  return content === 'records' ? chunk.sizeBytes : 1
}
