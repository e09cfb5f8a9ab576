/** The blocks and inodes of the in-memory file system. As on ext4, a directory takes one block and one inode. */
import { MemoryDirectory } from './memory-names.ts'
import type { MemoryNode } from './memory-names.ts'

export const BLOCK_BYTES = 4_096

export interface SpaceLimits {
  /** Rounded down to whole blocks. */
  readonly capacityBytes?: number
  readonly inodeCount?: number
}

/** An operation that needs space: `open` takes an inode, `write` extends a file, and `make-directory` takes both. */
export interface Allocation {
  readonly operation: 'open' | 'write' | 'make-directory'
  readonly path: string
}

/** Shares the disk with the code under test. */
export interface OtherProgram {
  /** Takes what is free now. Space that is freed later stays free. */
  takeAll(resource: 'bytes' | 'inodes'): void
  returnAll(): void
}

export interface SpaceHolders {
  /** Yields everything that holds space, each once. */
  nodes(): Iterable<MemoryNode>
  /** Makes all removals and truncations durable. */
  commit(): void
}

interface Amount {
  blocks: number
  inodes: number
}

export class MemorySpace implements OtherProgram {
  readonly #total: Amount
  readonly #holders: SpaceHolders
  #taken: Amount = { blocks: 0, inodes: 0 }
  /** An upper bound, unless `#isExact`. Counting after each removal would cost more than the removal. */
  #used: Amount = { blocks: 0, inodes: 0 }
  #isExact = true
  /** Freed since the last commit. A crash can bring these files back. */
  #uncommitted: Amount = { blocks: 0, inodes: 0 }

  constructor({ capacityBytes = 2 ** 40, inodeCount = 2 ** 26 }: SpaceLimits, holders: SpaceHolders) {
    this.#total = { blocks: Math.floor(capacityBytes / BLOCK_BYTES), inodes: inodeCount }
    this.#holders = holders
  }

  describe() {
    this.#count()
    return {
      totalBytes: this.#total.blocks * BLOCK_BYTES,
      usableBytes: this.#free('blocks') * BLOCK_BYTES,
      totalInodes: this.#total.inodes,
      freeInodes: this.#free('inodes'),
    }
  }

  takeAll(resource: 'bytes' | 'inodes'): void {
    const unit = resource === 'bytes' ? 'blocks' : 'inodes'
    this.#taken[unit] += this.#available(unit, Infinity)
  }

  returnAll(): void {
    this.#taken = { blocks: 0, inodes: 0 }
  }

  /** Takes the space of a new file or directory. Returns false if it does not fit. */
  add(kind: 'file' | 'directory'): boolean {
    const blocks = kind === 'directory' ? 1 : 0
    if (this.#available('inodes', 1) < 1 || this.#available('blocks', blocks) < blocks) return false
    this.#used.inodes++
    this.#used.blocks += blocks
    return true
  }

  /** Takes the blocks by which a file grows to `wantedBytes`. Returns the size that the file can reach. */
  grow(sizeBytes: number, wantedBytes: number): number {
    const blocks = this.#available('blocks', blocksOf(wantedBytes) - blocksOf(sizeBytes))
    this.#used.blocks += blocks
    return Math.min(wantedBytes, (blocksOf(sizeBytes) + blocks) * BLOCK_BYTES)
  }

  /** Call this after a change that may have freed space. */
  shrunk(): void {
    this.#isExact = false
  }

  /** Call this after a change that may have taken space without `add` or `grow`. */
  changed(): void {
    this.#used = { blocks: Infinity, inodes: Infinity }
    this.#isExact = false
  }

  #available(unit: keyof Amount, wanted: number): number {
    if (this.#free(unit) - this.#uncommitted[unit] >= wanted) return wanted
    this.#count()
    // Like ext4, the disk commits its journal before it reuses space, so a crash cannot leave it more than full.
    if (this.#uncommitted[unit] > 0 && this.#free(unit) - this.#uncommitted[unit] < wanted) {
      this.#holders.commit()
      this.#uncommitted = { blocks: 0, inodes: 0 }
    }
    return Math.min(wanted, this.#free(unit))
  }

  #free(unit: keyof Amount): number {
    return Math.max(0, this.#total[unit] - this.#taken[unit] - this.#used[unit])
  }

  #count(): void {
    if (this.#isExact) return
    const before = this.#used
    this.#used = { blocks: 0, inodes: 0 }
    for (const node of this.#holders.nodes()) {
      this.#used.inodes++
      this.#used.blocks += node instanceof MemoryDirectory ? 1 : blocksOf(node.sizeBytes)
    }
    for (const unit of ['blocks', 'inodes'] as const)
      if (before[unit] !== Infinity) this.#uncommitted[unit] += before[unit] - this.#used[unit]
    this.#isExact = true
  }
}

function blocksOf(bytes: number): number {
  return Math.ceil(bytes / BLOCK_BYTES)
}
