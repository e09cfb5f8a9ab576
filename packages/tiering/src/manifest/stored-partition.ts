/** Reads the objects of one partition. */
import { success } from '@kavka/kernel'
import type { Bucket, Outcome } from '../bucket/bucket.ts'
import { ChunkSuffix, manifestName } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import type { LocatedBlock, ReadPage } from './manifest-search.ts'
import { EMPTY_MANIFEST } from './manifest.ts'
import type { AbortedContent, Chunk, ManifestContent, PageContent } from './manifest.ts'

export class StoredPartition {
  readonly bucket: Bucket
  readonly prefix: string

  constructor(bucket: Bucket, prefix: string) {
    this.bucket = bucket
    this.prefix = prefix
  }

  readonly readPage: ReadPage = (name) => this.bucket.json<PageContent>(this.prefix + name)

  manifest(state: Attempt | null): Outcome<ManifestContent> {
    if (state === null || state.manifestVersion === 0) return Promise.resolve(success(EMPTY_MANIFEST))
    return this.bucket.json<ManifestContent>(this.prefix + manifestName(state))
  }

  records({ chunk, block, position }: LocatedBlock): Outcome<Buffer> {
    const range = { position, length: block.sizeBytes }
    return this.bucket.bytes(this.prefix + chunk.name + ChunkSuffix.records, block.crc32c, range)
  }

  aborted({ name, hasAborted }: Chunk): Outcome<AbortedContent> {
    if (!hasAborted) return Promise.resolve(success({ aborted: [] }))
    return this.bucket.json<AbortedContent>(this.prefix + name + ChunkSuffix.aborted)
  }

  /** Returns the producer snapshot at the end of the chunk, or null if it has none. */
  producers({ name, producersCrc32c }: Chunk): Outcome<Buffer | null> {
    if (producersCrc32c === null) return Promise.resolve(success(null))
    return this.bucket.bytes(this.prefix + name + ChunkSuffix.producers, producersCrc32c)
  }
}
