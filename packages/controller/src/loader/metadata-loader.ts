/**
 * Replays the committed metadata log into images on every node and passes them to the publishers. Replay is immediate.
 * Publishing happens once per event-loop tick, so a burst of commits is published as one update.
 */
import { AssertionError, assert } from '@kavka/kernel'
import type { Logger, Scheduler } from '@kavka/kernel'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { MetadataDelta } from '../metadata/delta.ts'
import type { MetadataChanges, MetadataImage, MetadataPublisher } from '../metadata/image.ts'
import { emptyImage } from '../metadata/image.ts'
import type { IndexedImage } from '../metadata/partition-index.ts'
import { emptyIndexedImage } from '../metadata/partition-index.ts'
import type { RecordCodec } from '../metadata/record-codec.ts'
import { imageInSlices, snapshotChunks } from '../metadata/snapshot.ts'
import { awaitsMigration } from '../metadata/features/format-migration.ts'
import type { QuorumStateMachine } from '../quorum/driver-contract.ts'
import type { Entry, LogIdentity } from '../raft/messages.ts'
import type { RoleState } from '../raft/ready.ts'
import { identifyLog } from './identify-log.ts'
import { changesBetween, mergeChanges } from './image-changes.ts'

/** Loading this many records takes about 5 ms, and many times longer while the garbage collector marks a large heap. */
const RECORDS_PER_SLICE = 500

export interface MetadataLoaderDependencies {
  readonly codec: RecordCodec
  readonly scheduler: Scheduler
  readonly log: Logger
  /** Called after the observer. */
  readonly onRoleChange?: (role: RoleState) => void
}

/** Implemented by this node's quorum controller, which is notified of role changes and commits before any publisher. */
export interface ReplayObserver {
  onRoleChange(role: RoleState): void
  /** Receives the image that includes all committed entries. */
  onReplayed(image: IndexedImage): void
}

interface Subscription {
  readonly publisher: MetadataPublisher
  /** A new publisher first receives the full image. */
  state: 'new' | 'following'
}

export class MetadataLoader implements QuorumStateMachine {
  readonly #codec: RecordCodec
  readonly #scheduler: Scheduler
  readonly #log: Logger
  readonly #onRoleChange: MetadataLoaderDependencies['onRoleChange']
  readonly #subscriptions: Subscription[] = []
  #observer: ReplayObserver | null = null
  #image: IndexedImage = emptyIndexedImage
  #published: IndexedImage = emptyIndexedImage
  /** The changes between `#published` and `#image`. */
  #pending: MetadataChanges | null = null
  #publishing: 'idle' | 'scheduled' = 'idle'
  #publisherErrors = 0

  constructor({ codec, scheduler, log, onRoleChange }: MetadataLoaderDependencies) {
    this.#codec = codec
    this.#scheduler = scheduler
    this.#log = log
    this.#onRoleChange = onRoleChange
  }

  /** The image at the last committed entry. Publishers may be one event-loop tick behind. */
  get image(): IndexedImage {
    return this.#image
  }

  /** The image most recently passed to the publishers. */
  get publishedImage(): MetadataImage {
    return this.#published
  }

  /** The number of publisher failures. After a failure, this node serves metadata that it has not fully applied. */
  get publisherErrors(): number {
    return this.#publisherErrors
  }

  /** Publishers are called in the order in which they were added. */
  addPublisher(publisher: MetadataPublisher): void {
    this.#subscriptions.push({ publisher, state: 'new' })
    if (this.#image !== emptyIndexedImage) this.#schedulePublish()
  }

  /**
   * Sets the only observer. The observer receives the image on the next commit, and receives the role on the next role
   * change.
   */
  observe(observer: ReplayObserver): void {
    assert(this.#observer === null, 'the loader already has an observer')
    this.#observer = observer
  }

  onRoleChange(role: RoleState): void {
    this.#observer?.onRoleChange(role)
    this.#onRoleChange?.(role)
  }

  onCommitted(entries: readonly Entry[]): void {
    const last = entries.at(-1)
    if (last === undefined) return
    const delta = new MetadataDelta(this.#image)
    for (const entry of entries) this.#replay(delta, entry)
    const { image, changes } = delta.finish(last.offset, last.epoch)
    this.#advance(image, changes)
  }

  *loadSnapshot(
    bytes: Uint8Array,
    offset: Offset,
    epoch: LeaderEpoch,
    recordsPerSlice = RECORDS_PER_SLICE,
  ): Generator<void> {
    const image = yield* imageInSlices(this.#codec.decodeEach(bytes), offset - 1, epoch, recordsPerSlice)
    this.#log.info({ offset, epoch }, 'metadata snapshot loaded')
    this.#advance(image, changesBetween(this.#image, image))
  }

  canSnapshot(): boolean {
    return !awaitsMigration(this.#image)
  }

  snapshotState(): Iterable<Uint8Array> {
    return snapshotChunks(this.#image, this.#codec)
  }

  identify(later: readonly Entry[]): LogIdentity {
    return identifyLog(this.#image, later, this.#codec)
  }

  #replay(delta: MetadataDelta, entry: Entry): void {
    assert(entry.offset > this.#image.offset, 'a metadata entry is replayed once', { offset: entry.offset })
    if (entry.kind !== 'data') return
    for (const record of this.#codec.decode(entry.payload)) delta.replay(record, entry.offset)
  }

  #advance(image: IndexedImage, changes: MetadataChanges): void {
    this.#pending = this.#pending === null ? changes : mergeChanges(this.#pending, changes, this.#published)
    this.#image = image
    this.#observer?.onReplayed(image)
    this.#schedulePublish()
  }

  #schedulePublish(): void {
    if (this.#publishing === 'scheduled') return
    this.#publishing = 'scheduled'
    this.#scheduler.soon(() => this.#publish())
  }

  #publish(): void {
    this.#publishing = 'idle'
    const previous = this.#published
    const changes = this.#pending
    this.#published = this.#image
    this.#pending = null
    for (const subscription of this.#subscriptions) {
      const isNew = subscription.state === 'new'
      subscription.state = 'following'
      if (isNew) this.#callPublisher(subscription, changesBetween(emptyImage, this.#published), emptyImage)
      else if (changes !== null) this.#callPublisher(subscription, changes, previous)
    }
  }

  /** A failing publisher must not block the others. An assertion failure still stops the process. */
  #callPublisher({ publisher }: Subscription, changes: MetadataChanges, previous: MetadataImage): void {
    try {
      publisher.publish(this.#published, changes, previous)
    } catch (error) {
      if (error instanceof AssertionError) throw error
      this.#publisherErrors++
      this.#log.error({ err: error, offset: this.#published.offset }, 'a metadata publisher failed')
    }
  }
}
