/**
 * Stores the log start offsets of the partitions that a link has made writable, until their copied records are gone.
 * The coordinators raise lower committed offsets to them. This work outlasts the link.
 */
import type { MetadataImage } from '@kavka/controller'
import type { TimerHandle } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import { partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { PartitionUpdates } from './partition-updates.ts'

const CHECK_INTERVAL_MS = 500

type Writable = Extract<NamedPartition, { state: 'writable' }>

function hasCopiedRecords(one: NamedPartition): one is Writable {
  return one.state === 'writable' && one.groupStartOffset < one.cut.nextOffset
}

export class ReleasedStarts {
  readonly #ports: LinkPorts
  readonly #updates: PartitionUpdates
  #topics: MetadataImage['links']['topics'] | null = null
  #watched: readonly Writable[] = []
  #timer: TimerHandle | null = null

  constructor(ports: LinkPorts) {
    this.#ports = ports
    this.#updates = new PartitionUpdates(ports, ZERO_UUID)
  }

  /** Call it after each new image, and at the stop. */
  schedule(): void {
    const { scheduler, stopped, image } = this.#ports
    if (stopped.count > 0) this.#timer?.cancel()
    else if (this.#watched.length > 0 || this.#topics !== image().links.topics)
      this.#timer ??= scheduler.after(CHECK_INTERVAL_MS, () => void this.#check())
  }

  async #check(): Promise<void> {
    const { topics } = this.#ports.image().links
    if (topics !== this.#topics) this.#watched = [...topics.values()].flatMap(partitionsOf).filter(hasCopiedRecords)
    this.#topics = topics
    await Promise.all(this.#watched.flatMap((one) => this.#store(one) ?? []))
    this.#timer = null
    this.schedule()
  }

  #store(record: Writable): Promise<void> | null {
    const view = this.#ports.replicas.partition(record)
    if (view?.topicId !== record.topicId || view.role !== 'leader') return null
    const groupStartOffset = Math.min(view.records.startOffset, record.cut.nextOffset)
    if (groupStartOffset <= record.groupStartOffset) return null
    return this.#updates.send(record, { kind: 'trim', groupStartOffset }, view.leaderEpoch)
  }
}
