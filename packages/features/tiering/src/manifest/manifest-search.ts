/** Finds chunks in a manifest. A search reads at most a few pages of each height. */
import { success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { Outcome, TierError } from '../bucket/bucket.ts'
import { isChunk } from './manifest.ts'
import type { Block, Chunk, ManifestNode, PageContent } from './manifest.ts'

export type ReadPage = (name: string) => Outcome<PageContent>

export interface LocatedBlock {
  readonly chunk: Chunk
  readonly block: Block
  /** The block has no records below this offset. */
  readonly startOffset: number
  readonly position: number
}

/** Returns the first block that has a record at or after `offset`, and one with at least this timestamp. */
export function findBlock(
  nodes: readonly ManifestNode[],
  readPage: ReadPage,
  offset: number,
  timestampMs = -Infinity,
): Outcome<LocatedBlock | null> {
  const matches = (one: Block | ManifestNode): boolean => one.endOffset > offset && one.maxTimestampMs >= timestampMs
  return search(
    nodes,
    readPage,
    (some) => some.filter(matches),
    (chunk) => blocksOf(chunk).find(({ block }) => matches(block)) ?? null,
  )
}

/** Returns the last chunk that ends with a checkpoint at or below `offset`. */
export function findCheckpoint(
  nodes: readonly ManifestNode[],
  readPage: ReadPage,
  offset: number,
): Outcome<Chunk | null> {
  return search(
    nodes,
    readPage,
    (some) => some.filter((node) => node.hasCheckpoint && node.startOffset < offset).toReversed(),
    (chunk) => (chunk.endOffset <= offset ? chunk : null),
  )
}

export function blocksOf(chunk: Chunk): LocatedBlock[] {
  let { startOffset } = chunk
  let position = 0
  return chunk.blocks.map((block) => {
    const located = { chunk, block, startOffset, position }
    startOffset = block.endOffset
    position += block.sizeBytes
    return located
  })
}

async function search<T>(
  nodes: readonly ManifestNode[],
  readPage: ReadPage,
  candidatesOf: (nodes: readonly ManifestNode[]) => readonly ManifestNode[],
  pick: (chunk: Chunk) => T | null,
): Outcome<T | null> {
  for (const node of candidatesOf(nodes)) {
    if (isChunk(node)) {
      const picked = pick(node)
      if (picked !== null) return success(picked)
      continue
    }
    const page = await readPage(node.name)
    const found = page.ok ? await search(page.value.nodes, readPage, candidatesOf, pick) : page
    if (!found.ok || found.value !== null) return found
  }
  return success(null)
}

/** Visits the nodes that end after `offset` in offset order, and each page after its content. */
export async function visitNodes<Failure>(
  nodes: readonly ManifestNode[],
  readPage: ReadPage,
  offset: number,
  visit: (node: ManifestNode) => Promise<Result<void, Failure>>,
): Promise<Result<void, Failure | TierError>> {
  for (const node of nodes.filter(({ endOffset }) => endOffset > offset)) {
    const page = isChunk(node) ? success({ nodes: [] }) : await readPage(node.name)
    const content = page.ok ? await visitNodes(page.value.nodes, readPage, offset, visit) : page
    const visited = content.ok ? await visit(node) : content
    if (!visited.ok) return visited
  }
  return success(undefined)
}
