/** Frees the space of the trash: in the background when a disk gets full, and at once before a write would fail. */
import type { FileSystem } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import type { Reclaimer, SpaceGuardFileSystem } from '../files/space-guard.ts'
import type { TrashBin } from './trash-bin.ts'

/** The trash never takes the last free space, which writers without a guard may need, such as the metadata log. */
const RESERVED_SHARE = 0.05
const RESERVED_BYTES_MAX = 256 * 1024 * 1024

export interface TrashEviction {
  readonly topicId: Uuid
  readonly topic: string
  readonly directory: string
  readonly sizeBytes: number
  /** A write needed the space. */
  readonly isUrgent: boolean
}

export interface TrashSpaceDependencies {
  readonly fs: FileSystem
  readonly guard: SpaceGuardFileSystem
  /** Whether the topic is being verified or restored. */
  isBusy(topicId: Uuid): boolean
}

export class TrashSpace implements Reclaimer {
  readonly #bins: readonly TrashBin[]
  readonly #deps: TrashSpaceDependencies
  #order: readonly Uuid[] = []
  #listener: (eviction: TrashEviction) => void = () => {}

  constructor(bins: readonly TrashBin[], deps: TrashSpaceDependencies) {
    this.#bins = bins
    this.#deps = deps
    deps.guard.onShortage(this)
  }

  onEvicted(listener: (eviction: TrashEviction) => void): void {
    this.#listener = listener
  }

  /** Only these topics are evicted, in this order. */
  allowEviction(topicIds: readonly Uuid[]): void {
    this.#order = topicIds
  }

  /** Erases topics from each log directory whose disk has too little free space. */
  evict(freePercentMin: number): void {
    for (const bin of this.#bins) {
      bin.guarded(() => {
        const { totalBytes, usableBytes } = this.#deps.fs.space(bin.path)
        const wantedBytes = (totalBytes * freePercentMin) / 100 - usableBytes
        while (bin.erasingBytes() < wantedBytes && this.#evictOne(bin, false));
      })
    }
    this.#deps.guard.check()
  }

  /** The bytes that the trash of the log directory gives back when they are needed. */
  reclaimableBytes(directory: string): number {
    const bin = this.#bins.find(({ path }) => path === directory)
    return this.#order.reduce((sum, topicId) => sum + (bin?.sizeOf(topicId) ?? 0), 0)
  }

  makeRoom(bytes: number): number {
    let headroomBytes = Infinity
    for (const bin of this.#bins.filter(({ usesSpace }) => usesSpace)) {
      bin.guarded(() => {
        while (this.#headroomBytes(bin) < bytes && this.#reclaim(bin));
        if (this.#order.some((topicId) => bin.sizeOf(topicId) > 0) || bin.erasingBytes() > 0)
          headroomBytes = Math.min(headroomBytes, this.#headroomBytes(bin) - bytes)
      })
    }
    // Files take more space than the bytes that are written to them.
    return Math.max(0, headroomBytes / 2)
  }

  reclaimFor(path: string): boolean {
    const owner = this.#bins.find((bin) => path.startsWith(`${bin.path}/`))
    // Log directories can share a disk.
    const candidates = this.#bins.filter((bin) => bin === owner || bin.guarded(() => this.#headroomBytes(bin) < 0))
    return candidates.some((bin) => bin.guarded(() => this.#reclaim(bin)))
  }

  #headroomBytes(bin: TrashBin): number {
    const { totalBytes, usableBytes } = this.#deps.fs.space(bin.path)
    return usableBytes - Math.min(RESERVED_BYTES_MAX, totalBytes * RESERVED_SHARE)
  }

  #reclaim(bin: TrashBin): boolean {
    return bin.finishErasing() || this.#evictOne(bin, true)
  }

  #evictOne(bin: TrashBin, isUrgent: boolean): boolean {
    // A log without records still holds inodes, and a few blocks.
    const holdsSpace = (id: Uuid): boolean => (isUrgent ? bin.logsOf(id).length : bin.sizeOf(id)) > 0
    const topicId = this.#order.find((id) => holdsSpace(id) && !this.#deps.isBusy(id))
    if (topicId === undefined) return false
    const eviction = { topicId, topic: bin.logsOf(topicId)[0]!.topic, sizeBytes: bin.sizeOf(topicId) }
    bin.erase(topicId, () => true, 'trash-eviction', isUrgent)
    this.#listener({ ...eviction, directory: bin.path, isUrgent })
    return true
  }
}
