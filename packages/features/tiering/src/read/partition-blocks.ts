/** The blocks of one partition that are downloaded or being downloaded. */
import { success } from '@kavka/kernel'
import type { BufferPool } from '@kavka/kernel'
import { SharedMemory } from '@kavka/storage'
import type { Outcome } from '../bucket/bucket.ts'
import type { TransferLimits } from '../bucket/transfer-limits.ts'
import type { LocatedBlock } from '../manifest/manifest-search.ts'
import type { StoredPartition } from '../manifest/stored-partition.ts'
import type { BlockContent } from './block-content.ts'
import type { DownloadMemory, Resident } from './download-memory.ts'

export interface CachedBlock extends Resident {
  /** A read at this offset or a later one starts in the block. It is lowered when a gap precedes the block. */
  fromOffset: number
  readonly endOffset: number
  use: Resident['use']
  content: BlockContent | null
  /** The cache has a share until the eviction. A reader needs its own before the block can be evicted. */
  readonly users: SharedMemory
  readonly loaded: Outcome<BlockContent>
}

interface BlocksDependencies {
  readonly memory: DownloadMemory
  readonly buffers: BufferPool
  readonly downloads: TransferLimits
}

export class PartitionBlocks {
  readonly #stored: StoredPartition
  readonly #memory: DownloadMemory
  readonly #buffers: BufferPool
  readonly #downloads: TransferLimits
  /** By end offset. */
  readonly #blocks = new Map<number, CachedBlock>()

  constructor(stored: StoredPartition, { memory, buffers, downloads }: BlocksDependencies) {
    this.#stored = stored
    this.#memory = memory
    this.#buffers = buffers
    this.#downloads = downloads
  }

  at(offset: number): CachedBlock | null {
    for (const block of this.#blocks.values()) if (block.fromOffset <= offset && offset < block.endOffset) return block
    return null
  }

  /** Starts the download unless it has begun. A download never depends on the request that started it. */
  load(located: LocatedBlock): CachedBlock {
    return this.#blocks.get(located.block.endOffset) ?? this.#download(located, 'wanted')!
  }

  /** Returns null if there is no memory for read-ahead. */
  loadAhead(located: LocatedBlock): CachedBlock | null {
    return this.#blocks.get(located.block.endOffset) ?? this.#download(located, 'ahead')
  }

  used(block: CachedBlock, use: 'wanted' | 'finished'): void {
    block.use = use
    this.#memory.used(block)
  }

  #download(located: LocatedBlock, use: 'wanted' | 'ahead'): CachedBlock | null {
    const { endOffset, sizeBytes } = located.block
    const users = new SharedMemory({ giveBack: () => block.content && this.#buffers.release(block.content.batches) })
    const evicted = (): void => {
      this.#blocks.delete(endOffset)
      users.giveBack()
    }
    const { promise: loaded, resolve } = Promise.withResolvers<Awaited<Outcome<BlockContent>>>()
    const fromOffset = located.startOffset
    const block: CachedBlock = {
      fromOffset,
      endOffset,
      sizeBytes,
      use: 'loading',
      content: null,
      users,
      loaded,
      evicted,
    }
    if (use === 'ahead' && !this.#memory.reserveAhead(block)) return null
    this.#blocks.set(endOffset, block)
    resolve(this.#fill(block, located, use))
    return block
  }

  async #fill(block: CachedBlock, located: LocatedBlock, use: 'wanted' | 'ahead'): Outcome<BlockContent> {
    if (use === 'wanted') await this.#memory.reserve(block)
    const content = await this.#downloads.run(() => this.#fetch(located))
    if (content.ok) {
      block.content = content.value
      block.use = use
      this.#memory.used(block)
    } else {
      block.evicted()
      this.#memory.release(block)
    }
    return content
  }

  async #fetch(located: LocatedBlock): Outcome<BlockContent> {
    await this.#downloads.throttle(located.block.sizeBytes)
    const [batches, aborted] = await Promise.all([
      this.#stored.records(located, this.#buffers),
      this.#stored.aborted(located.chunk),
    ])
    if (!batches.ok) return batches
    if (!aborted.ok) return aborted
    // The list of the whole chunk would stay in memory once for each block.
    const { startOffset, block } = located
    const own = aborted.value.aborted.filter(([, first, marker]) => marker >= startOffset && first < block.endOffset)
    return success({ batches: batches.value, aborted: own })
  }
}
