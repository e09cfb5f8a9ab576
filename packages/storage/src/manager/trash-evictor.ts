/** Chooses the deleted topics that leave the trash when a disk needs their space. */
import type { Uuid } from '@kavka/protocol'
import type { TrashBin } from './trash-bin.ts'

export interface TrashEviction {
  readonly topicId: Uuid
  readonly topic: string
  readonly directory: string
  readonly sizeBytes: number
  /** A write needed the space. */
  readonly isUrgent: boolean
}

export class TrashEvictor {
  readonly #bins: readonly TrashBin[]
  /** Whether the topic is being verified or restored. */
  readonly #isBusy: (topicId: Uuid) => boolean
  #order: readonly Uuid[] = []
  #listener: (eviction: TrashEviction) => void = () => {}

  constructor(bins: readonly TrashBin[], isBusy: (topicId: Uuid) => boolean) {
    this.#bins = bins
    this.#isBusy = isBusy
  }

  onEvicted(listener: (eviction: TrashEviction) => void): void {
    this.#listener = listener
  }

  /** Only these topics are evicted, in this order. */
  allowEviction(topicIds: readonly Uuid[]): void {
    this.#order = topicIds
  }

  /** Erases topics in the background, from each log directory whose disk has too little free space. */
  evict(freePercentMin: number): void {
    for (const bin of this.#bins) {
      bin.guarded(() => {
        const { space } = bin.store.directory
        const { totalBytes, usableBytes } = space.query()
        const wantedBytes = (totalBytes * freePercentMin) / 100 - usableBytes
        while (bin.erasingBytes() < wantedBytes && this.#evictOne(bin, false));
        space.measure()
      })
    }
  }

  /** Frees space in the log directory before it returns. Returns false if its trash has nothing left. */
  evictNow(directory: string): boolean {
    const bin = this.#bins.find(({ path }) => path === directory)
    return bin?.guarded(() => bin.finishErasing() || this.#evictOne(bin, true)) === true
  }

  /** The bytes that the trash of the log directory gives back when they are needed. */
  reclaimableBytes(directory: string): number {
    const bin = this.#bins.find(({ path }) => path === directory)
    return this.#order.reduce((sum, topicId) => sum + (bin?.sizeOf(topicId) ?? 0), 0)
  }

  #evictOne(bin: TrashBin, isUrgent: boolean): boolean {
    // A log without records still holds inodes, and a few blocks.
    const holdsSpace = (id: Uuid): boolean => (isUrgent ? bin.logsOf(id).length : bin.sizeOf(id)) > 0
    const topicId = this.#order.find((id) => holdsSpace(id) && !this.#isBusy(id))
    if (topicId === undefined) return false
    const eviction = { topicId, topic: bin.logsOf(topicId)[0]!.topic, sizeBytes: bin.sizeOf(topicId) }
    bin.erase(topicId, () => true, 'trash-eviction', isUrgent)
    this.#listener({ ...eviction, directory: bin.path, isUrgent })
    return true
  }
}
