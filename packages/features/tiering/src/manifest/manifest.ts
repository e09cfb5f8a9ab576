/**
 * A manifest lists the uploaded records of one partition as a tree, in offset order and without overlaps. The leaves
 * are *chunks*. Runs of older nodes are stored in *pages*, so the manifest stays small as the history grows.
 */
import type { Uuid } from '@kavka/protocol'
import { ChunkSuffix } from '../bucket/layout.ts'

/** One request uploads a chunk, so no multipart upload can be left unfinished. */
export const CHUNK_BYTES = 16 * 2 ** 20
/** Only a block with a single batch can be larger. */
export const BLOCK_BYTES = 2 * 2 ** 20

interface Summary {
  /** Relative to the partition's prefix. */
  readonly name: string
  readonly startOffset: number
  readonly endOffset: number
  readonly sizeBytes: number
  /** The largest record timestamp, or -1. */
  readonly maxTimestampMs: number
  /** The time from which `retention.ms` counts. It is the upload time if the last records have no timestamps. */
  readonly newestMs: number
  /** A chunk ends where the producer state is known, so that a local log can start there. */
  readonly hasCheckpoint: boolean
}

/** Whole batches, which one ranged request reads. The blocks of a chunk follow each other in its `.log` object. */
export interface Block {
  readonly endOffset: number
  readonly sizeBytes: number
  readonly maxTimestampMs: number
  readonly crc32c: number
}

export interface Chunk extends Summary {
  readonly height: 0
  /** Empty if compaction had removed all records. The `.log` object does not exist then. */
  readonly blocks: readonly Block[]
  /** Whether the `.aborted.json` object exists. */
  readonly hasAborted: boolean
  /** The checksum of the `.snapshot` object, or null if the chunk has none. */
  readonly producersCrc32c: number | null
}

export interface Page extends Summary {
  readonly height: number
  /** The first chunk, so that retention reads a page only when something in it has expired. */
  readonly first: Expiring
}

export type Expiring = Pick<Summary, 'endOffset' | 'sizeBytes' | 'newestMs'>

export type ManifestNode = Chunk | Page

export interface PageContent {
  readonly nodes: readonly ManifestNode[]
}

/** Every aborted transaction that overlaps the chunk, even if its marker is in a later chunk. */
export interface AbortedContent {
  readonly aborted: readonly (readonly [producerId: number, firstOffset: number, markerOffset: number])[]
}

/** A history (see `newAttempt`), and its last version that this manifest continues. */
export interface Ancestor {
  readonly history: string
  readonly version: number
}

export interface ManifestContent extends PageContent {
  /** Oldest first. Each restore of the metadata adds one. */
  readonly ancestors: readonly Ancestor[]
  /** The objects that earlier versions used and this one does not. A new leader deletes them again. */
  readonly obsolete: readonly string[]
  /** How many more manifests must follow this one to record a restore from the trash. */
  readonly restoreMarksDue?: number
}

/** The other fields of the stored manifest. They describe the bucket to a reader without the cluster. */
export interface ManifestOrigin {
  readonly layout: number
  readonly clusterId: string
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly leaderEpoch: number
  readonly logStartOffset: number
  readonly writtenAtMs: number
}

export const EMPTY_MANIFEST: ManifestContent = { nodes: [], ancestors: [], obsolete: [] }

export function isChunk(node: ManifestNode): node is Chunk {
  return node.height === 0
}

export function objectsOf(node: ManifestNode): string[] {
  if (!isChunk(node)) return [node.name]
  return [
    ...(node.blocks.length > 0 ? [node.name + ChunkSuffix.records] : []),
    ...(node.hasAborted ? [node.name + ChunkSuffix.aborted] : []),
    ...(node.producersCrc32c === null ? [] : [node.name + ChunkSuffix.producers]),
  ]
}

export function sizeOf(nodes: readonly { readonly sizeBytes: number }[]): number {
  return nodes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}

export function maxTimestampOf(nodes: readonly { readonly maxTimestampMs: number }[]): number {
  return nodes.reduce((max, { maxTimestampMs }) => Math.max(max, maxTimestampMs), -1)
}
