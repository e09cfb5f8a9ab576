/** Reads the objects of one partition. */
import { success } from '@kavka/kernel'
import type { BufferPool } from '@kavka/kernel'
import { isLost } from '../bucket/bucket.ts'
import type { Bucket, Outcome } from '../bucket/bucket.ts'
import { ChunkSuffix, manifestName } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import type { LocatedBlock, ReadPage } from './manifest-search.ts'
import { BLOCK_BYTES, EMPTY_MANIFEST } from './manifest.ts'
import type { AbortedContent, Chunk, ManifestContent, PageContent } from './manifest.ts'

/** A pool rounds sizes up, but the limits on memory count only the records. */
const POOLED_BYTES_MIN = 0.85 * BLOCK_BYTES

export interface ObjectLocation {
  readonly bucket: Bucket
  readonly key: string
}

export class PartitionObjects {
  readonly #locationsOf: (name: string) => readonly ObjectLocation[]

  /** A read tries the locations in order. There must be at least one. */
  constructor(locationsOf: (name: string) => readonly ObjectLocation[]) {
    this.#locationsOf = locationsOf
  }

  readonly readPage: ReadPage = (name) => this.#json<PageContent>(name)

  /** Reads a page or a manifest from the bucket, because the cache could hide its loss. */
  uncachedPage(name: string): Outcome<PageContent> {
    return this.#read(name, ({ bucket, key }) => bucket.uncachedJson<PageContent>(key))
  }

  probe(name: string, sizeBytes: number): Outcome<void> {
    return this.#read(name, ({ bucket, key }) => bucket.probe(key, sizeBytes))
  }

  /** The key at the last location, which is the partition's own. */
  keyOf(name: string): string {
    return this.#locationsOf(name).at(-1)!.key
  }

  manifest(state: Attempt | null): Outcome<ManifestContent> {
    if (state === null || state.manifestVersion === 0) return Promise.resolve(success(EMPTY_MANIFEST))
    return this.#json<ManifestContent>(manifestName(state))
  }

  /** With `buffers`, the caller can release the result there. */
  records({ chunk, block, position }: LocatedBlock, buffers?: BufferPool): Outcome<Buffer> {
    const isPooled = block.sizeBytes >= POOLED_BYTES_MIN && block.sizeBytes <= BLOCK_BYTES
    const range = { position, length: block.sizeBytes, allocate: isPooled ? buffers?.allocate : undefined }
    return this.#read(chunk.name + ChunkSuffix.records, ({ bucket, key }) => bucket.bytes(key, block.crc32c, range))
  }

  aborted({ name, hasAborted }: Chunk): Outcome<AbortedContent> {
    if (!hasAborted) return Promise.resolve(success({ aborted: [] }))
    return this.#json<AbortedContent>(name + ChunkSuffix.aborted)
  }

  /** Returns the producer snapshot at the end of the chunk, or null if it has none. */
  producers({ name, producersCrc32c }: Chunk): Outcome<Buffer | null> {
    if (producersCrc32c === null) return Promise.resolve(success(null))
    return this.#read(name + ChunkSuffix.producers, ({ bucket, key }) => bucket.bytes(key, producersCrc32c))
  }

  #json<T extends object>(name: string): Outcome<T> {
    return this.#read(name, ({ bucket, key }) => bucket.json<T>(key))
  }

  /** An object counts as lost only if every location has answered. */
  #read<T>(name: string, read: (location: ObjectLocation) => Outcome<T>): Outcome<T> {
    const [first, ...others] = this.#locationsOf(name)
    return others.reduce(async (earlier: Outcome<T>, location) => {
      const failed = await earlier
      if (failed.ok) return failed
      const result = await read(location)
      return !result.ok && isLost(result.error) ? failed : result
    }, read(first!))
  }
}

/** The objects of a tier. After a restore, `inherited` leads to those that are not copied yet. */
export class StoredPartition extends PartitionObjects {
  readonly bucket: Bucket
  readonly prefix: string

  constructor(bucket: Bucket, prefix: string, inherited: (name: string) => readonly ObjectLocation[] = () => []) {
    super((name) => [...inherited(name), { bucket, key: prefix + name }])
    this.bucket = bucket
    this.prefix = prefix
  }
}
