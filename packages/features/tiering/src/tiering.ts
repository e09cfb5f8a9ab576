/** Tiered storage on one broker. It does nothing, and has no timer, while the cluster has no tier. */
import { bucketSettingsOf, every, failure, parseBucketUrl, Signal, success } from '@kavka/kernel'
import type { BucketSettings, ObjectStore, Result, TimerHandle } from '@kavka/kernel'
import { emptyImage, tierOf, wholeClusterRestore } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import { BucketIdentity } from './bucket/bucket-identity.ts'
import { Bucket } from './bucket/bucket.ts'
import type { TierError } from './bucket/bucket.ts'
import { TransferLimits } from './bucket/transfer-limits.ts'
import { DownloadMemory } from './read/download-memory.ts'
import { ReplicaTier } from './replica-tier.ts'
import { UploadMonitor } from './status/upload-monitor.ts'
import type { ReplicaStatus } from './status/upload-monitor.ts'
import { TierEraser } from './tier-eraser.ts'
import { TieredRecords } from './tiered-records.ts'
import type { TieringContext, TieringPorts } from './tiering-context.ts'

export interface TieringDependencies extends TieringPorts {
  /** Called before the first request to a location. */
  readonly openStore: (settings: BucketSettings) => ObjectStore
  readonly partitions: () => Iterable<PartitionView>
}

const NO_BUCKET: TierError = { kind: 'misconfigured', message: 'This broker has no bucket; set kavka.bucket.url' }
const READ_ONLY: TierError = {
  kind: 'denied',
  message: 'This cluster was restored with --read-only, so it writes to no bucket',
}
const STOPPED: TierError = { kind: 'unavailable', message: 'The broker is stopping' }

export class Tiering {
  readonly context: TieringContext
  readonly #dependencies: TieringDependencies
  readonly #eraser: TierEraser
  readonly #monitor: UploadMonitor
  /** `active` is the state of the metadata in which the tier was looked up. */
  readonly #replicas = new WeakMap<PartitionView, { readonly active: object; readonly store: TieredRecords | null }>()
  readonly #busy = new Set<ReplicaTier>()
  /** The tiers whose manifest this broker has read as a follower. */
  readonly #shared = new Set<Uuid>()
  /** By URL. */
  readonly #stores = new Map<string, ObjectStore>()
  readonly #buckets = new Map<string, Bucket>()
  #image: MetadataImage = emptyImage
  #isIdentifying = false
  #timer: TimerHandle | null = null

  constructor(dependencies: TieringDependencies) {
    this.#dependencies = dependencies
    const { scheduler, config } = dependencies
    const stopped = new Signal()
    const shared = { ...dependencies, stopped, changes: new Signal(), image: () => this.#image }
    const ownStore = (access: 'read' | 'write') => this.#openStore(config().kavkaBucketUrl?.url, access)
    const identity = new BucketIdentity(new Bucket(ownStore), shared)
    this.context = {
      ...shared,
      identity,
      bucket: new Bucket(ownStore, identity),
      bucketAt: (url) => this.#bucketAt(url),
      memory: new DownloadMemory(() => config().kavkaRemoteCacheBytes, scheduler),
      uploads: new TransferLimits({
        scheduler,
        stopped,
        concurrencyMax: () => config().remoteLogManagerCopierThreadPoolSize,
        bytesPerSecond: () => config().remoteLogManagerCopyMaxBytesPerSecond,
      }),
      downloads: new TransferLimits({
        scheduler,
        stopped,
        concurrencyMax: () => config().remoteLogReaderThreads,
        bytesPerSecond: () => config().remoteLogManagerFetchMaxBytesPerSecond,
      }),
    }
    this.#eraser = new TierEraser(this.context)
    this.#monitor = new UploadMonitor(scheduler, (topic) => !dependencies.topicConfig(topic).remoteLogCopyDisable)
  }

  /** Call it before the replicas receive the same image, because a new leader must continue its tier. */
  publish(image: MetadataImage): void {
    const { scheduler, calendar, config, changes, stopped } = this.context
    const hasOtherTiers = image.tiers.activeByTopicId !== this.#image.tiers.activeByTopicId
    this.#image = image
    changes.notify()
    if (image.tiers.byId.size === 0 || stopped.count > 0) {
      this.#timer?.cancel()
      this.#timer = null
      return
    }
    this.#timer ??= every(calendar, config().remoteLogManagerTaskIntervalMs, () => this.#round())
    if (hasOtherTiers) scheduler.soon(() => this.#round())
  }

  /** Returns null if the replica's topic has no tier. */
  storeOf(view: PartitionView): TieredRecords | null {
    if (view.log.config.remoteStorageEnable !== true) return null
    const active = this.#image.tiers.activeByTopicId
    const known = this.#replicas.get(view)
    if (known?.active === active) return known.store
    const tierId = tierOf(this.#image, view.topicId)?.id
    const kept = known?.store?.tier.tierId === tierId ? known?.store : undefined
    const store = tierId === undefined ? null : (kept ?? this.#createStore(tierId, view))
    this.#replicas.set(view, { active, store })
    return store
  }

  /** The tiers of this broker's online replicas. */
  *replicas(): Iterable<ReplicaTier> {
    if (this.#image.tiers.activeByTopicId.size === 0) return
    for (const view of this.#dependencies.partitions()) {
      const store = view.role === 'offline' ? null : this.storeOf(view)
      if (store !== null) yield store.tier
    }
  }

  /** Has this broker's leaders check their objects now, and repair what they can. */
  requestAudits(): void {
    for (const tier of this.replicas()) {
      if (tier.view.role !== 'leader') continue
      tier.audit = 'wanted'
      void this.#run(tier, () => this.#lead(tier))
    }
  }

  isAuditing(): boolean {
    return [...this.replicas()].some(({ view, audit }) => view.role === 'leader' && audit !== 'done')
  }

  statuses(): ReplicaStatus[] {
    return Array.from(this.replicas(), (tier) => this.#monitor.statusOf(tier))
  }

  stop(): void {
    const { stopped, changes, memory } = this.context
    if (stopped.count > 0) return
    stopped.notify()
    changes.notify()
    memory.stop()
    this.#timer?.cancel()
    for (const store of this.#stores.values()) store.close()
  }

  #createStore(tierId: Uuid, view: PartitionView): TieredRecords {
    const elected = (tier: ReplicaTier): void => void this.#run(tier, () => this.#lead(tier))
    return new TieredRecords(new ReplicaTier(tierId, view, this.context, elected))
  }

  #round(): void {
    if (this.context.stopped.count > 0) return
    void this.#identify()
    for (const tierId of this.#shared) if (!this.#image.tiers.byId.has(tierId)) this.#shared.delete(tierId)
    const checked = new Set(this.#shared)
    for (const tier of this.replicas()) {
      this.#monitor.sample(tier)
      if (tier.view.role === 'leader') {
        void this.#run(tier, () => this.#lead(tier))
        continue
      }
      tier.resigned()
      tier.followerDeletion.retry()
      if ((checked.has(tier.tierId) && tier.problem === null) || (tier.state?.manifestVersion ?? 0) === 0) continue
      checked.add(tier.tierId)
      void this.#run(tier, async () => {
        if (await tier.follow()) this.#shared.add(tier.tierId)
      })
    }
    void this.#eraser.erase()
  }

  /** Marks the bucket before the first segment closes, and lets an idle broker report an unmounted share. */
  async #identify(): Promise<void> {
    if (this.#isIdentifying) return
    this.#isIdentifying = true
    await this.context.identity.check('write')
    this.#isIdentifying = false
  }

  async #run(tier: ReplicaTier, work: () => Promise<void>): Promise<void> {
    if (this.#busy.has(tier)) return
    this.#busy.add(tier)
    await work()
    this.#busy.delete(tier)
  }

  /** Each step waits behind the steps of the other partitions. */
  async #lead(tier: ReplicaTier): Promise<void> {
    const { uploads, scheduler } = this.context
    const step = async (): Promise<boolean> => {
      // Thousands of idle partitions must not be checked in one event-loop tick.
      await new Promise<void>((resolve) => scheduler.soon(resolve))
      return tier.lead()
    }
    while (await uploads.run(step));
  }

  #bucketAt(url: string): Bucket {
    const { config, identity } = this.context
    const guard = url === config().kavkaBucketUrl?.url ? identity : undefined
    return this.#buckets.getOrInsertComputed(url, () => new Bucket((access) => this.#openStore(url, access), guard))
  }

  #openStore(url: string | undefined, access: 'read' | 'write'): Result<ObjectStore, TierError> {
    const { openStore, config } = this.#dependencies
    if (this.context.stopped.count > 0) return failure(STOPPED)
    if (url === undefined) return failure(NO_BUCKET)
    if (access === 'write' && wholeClusterRestore(this.#image)?.isReadOnly === true) return failure(READ_ONLY)
    if (!this.#stores.has(url)) {
      const location = parseBucketUrl(url)
      if (!location.ok) return failure({ kind: 'misconfigured', message: `Invalid bucket URL: ${location.error}` })
      this.#stores.set(url, openStore(bucketSettingsOf({ ...config(), kavkaBucketUrl: location.value })!))
    }
    return success(this.#stores.get(url)!)
  }
}
