/**
 * The share partitions that this broker leads. They are loaded on demand and dropped when the group has no session
 * left.
 */
import type { Scheduler } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { PartitionView, ReplicaManager } from '@kavka/replication'
import type { DeadLetters } from './dead-letters/dead-letters.ts'
import type { LogRange } from './core/log-ranges.ts'
import { deliveryDelayMs, rangesByTime } from './fetching/delayed-records.ts'
import type { FetchedBatch } from './fetching/fetched-batches.ts'
import { noObserver } from './fetching/share-fetch-observer.ts'
import type { ShareFetchObserver } from './fetching/share-fetch-observer.ts'
import { GivenPartitions } from './given-partitions.ts'
import { KeptBackoffs } from './kept-backoffs.ts'
import { loadSharePartition } from './load-share-partition.ts'
import type { LoadOutcome } from './load-share-partition.ts'
import { shareGroupConfig } from './share-group-config.ts'
import type { ShareGroupConfig, ShareGroupDefaults } from './share-group-config.ts'
import type { ShareLosses } from './share-losses.ts'
import type { SharePartition } from './share-partition.ts'
import type { SharePartitionKey, ShareStateStore } from '../state/share-state-store.ts'

export interface SharePartitionsDependencies {
  readonly store: ShareStateStore
  readonly replicas: Pick<ReplicaManager, 'partition' | 'listOffset' | 'watch'>
  readonly scheduler: Scheduler
  /** Clock for acquisition locks and delivery delays. Default: `scheduler`. */
  readonly calendar?: Scheduler
  readonly deadLetters: DeadLetters
  readonly losses: ShareLosses
  readonly image: () => MetadataImage
  readonly defaults: () => ShareGroupDefaults
  /** Whether `group.share.delivery.count.limit` is set explicitly. Default: false. */
  readonly hasBrokerDeliveryLimit?: boolean
  /** Called with the time from the first request for a share partition until it can deliver records. */
  readonly onLoaded?: (elapsedMs: number) => void
  readonly observer?: ShareFetchObserver
}

export type FoundSharePartition =
  | { readonly kind: 'ready'; readonly partition: SharePartition; readonly view: PartitionView }
  | { readonly kind: 'loading'; readonly loaded: Promise<unknown> }
  | { readonly kind: 'error'; readonly errorCode: number }

interface Entry {
  readonly leaderEpoch: number
  readonly loading: Promise<void>
  outcome: LoadOutcome | null
  /** Stops watching the log. */
  unwatch: () => void
}

export class SharePartitions {
  readonly #dependencies: SharePartitionsDependencies
  readonly #groups = new Map<string, Map<string, Entry>>()
  readonly #backoffs = new KeptBackoffs()
  readonly given = new GivenPartitions()
  readonly observer: ShareFetchObserver

  constructor(dependencies: SharePartitionsDependencies) {
    this.#dependencies = dependencies
    this.observer = dependencies.observer ?? noObserver
  }

  /** Loaded share partitions. */
  *all(): Iterable<SharePartition> {
    for (const entries of this.#groups.values())
      for (const { outcome } of entries.values()) if (outcome !== null && 'core' in outcome) yield outcome
  }

  configOf(groupId: string): ShareGroupConfig {
    const { image, defaults, deadLetters, hasBrokerDeliveryLimit = false } = this.#dependencies
    return shareGroupConfig(groupId, image(), defaults(), hasBrokerDeliveryLimit || deadLetters.areWanted(groupId))
  }

  /** Returns null if the topic has no delayed delivery. */
  delayOf(topic: string): number | null {
    return deliveryDelayMs(topic, this.#dependencies.image())
  }

  /** Returns the offset ranges of the batches with their due times. */
  rangesOf(batches: readonly FetchedBatch[], delayMs: number | null): readonly LogRange[] {
    if (delayMs === null) return batches
    const { scheduler, calendar = scheduler } = this.#dependencies
    const now = { wallMs: calendar.wallMs(), monotonicMs: calendar.monotonicMs() }
    return batches.flatMap((batch) => rangesByTime(batch, delayMs, now))
  }

  /** A load error is returned once. The next call starts a new load. */
  find(key: SharePartitionKey): FoundSharePartition {
    const view = this.#leaderView(key)
    if (typeof view === 'number') {
      this.#forget(key, view)
      return { kind: 'error', errorCode: view }
    }
    const entry = this.#current(key, view)
    const { outcome } = entry
    if (outcome === null) return { kind: 'loading', loaded: entry.loading }
    if ('core' in outcome) return { kind: 'ready', partition: outcome, view }
    this.#forget(key, outcome.errorCode)
    return { kind: 'error', errorCode: outcome.errorCode }
  }

  /** Returns the partition if it is loaded and not stale, otherwise null. Never starts a load. */
  loaded(key: SharePartitionKey): SharePartition | null {
    const entry = this.#groups.get(key.groupId)?.get(nameOf(key))
    const view = this.#leaderView(key)
    if (entry === undefined || typeof view === 'number' || view.leaderEpoch !== entry.leaderEpoch) return null
    return entry.outcome !== null && 'core' in entry.outcome && !entry.outcome.isOver ? entry.outcome : null
  }

  /**
   * Drops the group's partitions once their state is stored. `isBack` tells whether a member has opened a session in
   * the meantime.
   */
  leaveGroup(groupId: string, isBack: () => boolean): void {
    const entries = this.#groups.get(groupId)
    if (entries === undefined) return
    for (const [name, entry] of entries) {
      void whenIdle(entry).then(() => {
        if (isBack() || entries.get(name) !== entry) return
        const { outcome } = entry
        if (outcome !== null && 'core' in outcome)
          this.#backoffs.keep(outcome.key, outcome.core.backoffs(), this.#nowMs)
        this.#end(entry, ErrorCode.NOT_LEADER_OR_FOLLOWER)
        this.#remove(groupId, entries, name)
      })
    }
  }

  stop(): void {
    for (const entries of this.#groups.values())
      for (const entry of entries.values()) this.#end(entry, ErrorCode.NOT_LEADER_OR_FOLLOWER)
    this.#groups.clear()
  }

  get #nowMs(): number {
    const { scheduler, calendar = scheduler } = this.#dependencies
    return calendar.monotonicMs()
  }

  /** Returns an error code if this broker does not lead the partition. */
  #leaderView({ topicId, partition }: SharePartitionKey): PartitionView | number {
    const topic = this.#dependencies.image().topics.byId.get(topicId)
    if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID
    if (topic.partitions[partition] === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const view = this.#dependencies.replicas.partition({ topic: topic.name, partition })
    if (view?.role === 'offline') return ErrorCode.KAFKA_STORAGE_ERROR
    return view?.role === 'leader' && view.topicId === topicId && view.lineage.access !== 'loading'
      ? view
      : ErrorCode.NOT_LEADER_OR_FOLLOWER
  }

  #current(key: SharePartitionKey, view: PartitionView): Entry {
    const known = this.#groups.get(key.groupId)?.get(nameOf(key))
    const isCurrent =
      known?.leaderEpoch === view.leaderEpoch &&
      !(known.outcome !== null && 'core' in known.outcome && known.outcome.isOver)
    if (isCurrent) return known
    this.#forget(key, ErrorCode.NOT_LEADER_OR_FOLLOWER)
    return this.#load(key, view)
  }

  #load(key: SharePartitionKey, view: PartitionView): Entry {
    const dependencies = { ...this.#dependencies, config: () => this.configOf(key.groupId) }
    const { scheduler } = dependencies
    const startedMs = scheduler.monotonicMs()
    const loading = loadSharePartition(key, view, dependencies).then((outcome) => {
      entry.outcome = outcome
      if (!('core' in outcome)) return
      this.#dependencies.onLoaded?.(scheduler.monotonicMs() - startedMs)
      if (this.#groups.get(key.groupId)?.get(nameOf(key)) !== entry)
        return outcome.end(ErrorCode.NOT_LEADER_OR_FOLLOWER)
      outcome.resumeBackoffs(this.#backoffs.take(key, this.#nowMs))
      // Drop the partition as soon as the leadership ends. Otherwise expiring locks would send records to the DLQ while
      // the new leader is delivering the same records.
      const partitionChanged = (): void =>
        isLedAt(view, entry.leaderEpoch) ? outcome.tell() : this.#forget(key, ErrorCode.NOT_LEADER_OR_FOLLOWER)
      entry.unwatch = this.#dependencies.replicas.watch(view.topicPartition, { partitionChanged })
      partitionChanged()
    })
    const entry: Entry = { leaderEpoch: view.leaderEpoch, loading, outcome: null, unwatch: () => {} }
    const entries = this.#groups.get(key.groupId) ?? new Map<string, Entry>()
    this.#groups.set(key.groupId, entries.set(nameOf(key), entry))
    return entry
  }

  #forget(key: SharePartitionKey, errorCode: number): void {
    const entries = this.#groups.get(key.groupId)
    const entry = entries?.get(nameOf(key))
    if (entries === undefined || entry === undefined) return
    this.#remove(key.groupId, entries, nameOf(key))
    this.#end(entry, errorCode)
  }

  #remove(groupId: string, entries: Map<string, Entry>, name: string): void {
    entries.delete(name)
    if (entries.size > 0) return
    this.#groups.delete(groupId)
    this.observer.groupEnded(groupId)
  }

  #end({ outcome, unwatch }: Entry, errorCode: number): void {
    unwatch()
    if (outcome === null || !('core' in outcome)) return
    outcome.end(errorCode)
    this.observer.partitionEnded(outcome.key)
  }
}

function isLedAt({ role, leaderEpoch }: PartitionView, asked: number): boolean {
  return role === 'leader' && leaderEpoch === asked
}

async function whenIdle(entry: Entry): Promise<void> {
  await entry.loading
  if (entry.outcome !== null && 'core' in entry.outcome) await entry.outcome.whenIdle()
}

function nameOf({ topicId, partition }: SharePartitionKey): string {
  return `${topicId}-${partition}`
}
