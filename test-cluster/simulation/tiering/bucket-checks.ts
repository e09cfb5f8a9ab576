/** B1 to B4 and B8: the bucket, compared with the newest metadata that any node has applied. */
import { emptyImage, inheritsObjects, tierOf, topicFromBackup } from '@kavka/controller'
import type { MetadataImage, Tier, TierPartition } from '@kavka/controller'
import { BACKUPS, SUMMARIES } from '../backup/stored-point.ts'
import type { Cluster } from '../cluster.ts'
import type { World } from '../world/world.ts'
import { attemptNameOf, readManifest, tierPrefixOf } from './stored-tier.ts'
import type { StoredChunk, StoredTier } from './stored-tier.ts'

export interface CommittedTier extends StoredTier {
  readonly state: TierPartition
}

export interface TierListener {
  changed(image: MetadataImage, tier: Tier, now: CommittedTier, before: CommittedTier | undefined): void
  /** `tier` is the last active state. */
  ended(tier: Tier): void
}

const PARTITION_PREFIX = /^(?:[^/]+\/){4}/
const ATTEMPT_PREFIX = /^(?:[^/]+\/){5}/

export class BucketChecks {
  readonly #world: World
  readonly #cluster: Pick<Cluster, 'node' | 'clusterId'>
  /** The partitions of the active tiers, by prefix. */
  readonly #committed = new Map<string, CommittedTier>()
  /** By the prefix of each committed attempt: the objects of the partition that existed at its commit. */
  readonly #keysAtCommit = new Map<string, ReadonlySet<string>>()
  readonly #keys = new Map<string, Set<string>>()
  image: MetadataImage = emptyImage
  listener: TierListener | null = null
  /** Called for each chunk that a commit adds, after the checks of that commit. */
  onUploaded: ((topic: string, state: TierPartition, chunk: StoredChunk) => void) | null = null
  /** Set when an older metadata log replaces the current one. Its manifests may have been deleted since. */
  isRewound = false
  /** When a commit last advanced the end offset of a tier. */
  lastUploadMs = 0

  constructor(world: World, cluster: Pick<Cluster, 'node' | 'clusterId'>) {
    this.#world = world
    this.#cluster = cluster
    world.bucketWatchers.push((operation, key) => {
      if (!key.startsWith(`v1/${cluster.clusterId}/`) && !key.startsWith(BACKUPS)) return
      if (operation === 'put') this.#putting(key)
      else this.#deleting(key)
    })
  }

  /** True if a committed manifest leads to the object. */
  counts(key: string): boolean {
    return this.#committed.get(PARTITION_PREFIX.exec(key)?.[0] ?? '')?.keys.has(key) === true
  }

  /** True for an object of a topic that was restored from a backup. */
  isRestored(key: string): boolean {
    return [...this.image.tiers.byId.values()].some(
      ({ id, topicId }) => key.includes(id) && topicFromBackup(this.image, topicId) !== null,
    )
  }

  published(image: MetadataImage): void {
    if (image.offset <= this.image.offset || this.isRewound) return
    const before = this.image.tiers.byId
    const { restores } = this.image
    this.image = image
    if (image.tiers.byId === before && image.restores === restores) return
    for (const tier of before.values())
      if (!tier.isDeleting && image.tiers.byId.get(tier.id)?.isDeleting !== false) this.#ended(tier)
    for (const tier of image.tiers.byId.values())
      if (!tier.isDeleting) for (const state of tier.partitions.values()) this.#observe(tier, state)
  }

  /** B8: describes what a healthy cluster has yet to upload, or returns null. */
  pendingUpload(): string | null {
    for (const topic of this.image.topics.byId.values()) {
      const tier = tierOf(this.image, topic.id)
      for (const { partition, leader } of tier === null ? [] : topic.partitions) {
        const view = leader && this.#cluster.node(leader)?.replicas?.partition({ topic: topic.name, partition })
        if (typeof view !== 'object' || view === null) return `${topic.name}-${partition} has no leader`
        const committed = this.#committed.get(this.#prefixOf({ tierId: tier!.id, partition }))
        const closed = view.log.tiering!.segments().slice(0, -1)
        const stableEnd = closed.findLast(({ endOffset }) => endOffset <= view.log.lastStableOffset)?.endOffset ?? 0
        const isCopied = this.image.configs.get(`2:${topic.name}`)?.get('remote.log.copy.disable') !== 'true'
        if (isCopied && stableEnd > (committed?.state.endOffset ?? 0))
          return `${topic.name}-${partition} is uploaded to ${committed?.state.endOffset} of ${stableEnd}`
      }
    }
    return null
  }

  /** B8: describes what a healthy cluster has yet to delete, or returns null. */
  pendingDeletion(hasStaleListings: boolean): string | null {
    const active = [...this.image.tiers.byId.values()].filter(({ isDeleting }) => !isDeleting)
    const prefixes = [BACKUPS, ...active.map(({ id }) => tierPrefixOf(this.#cluster.clusterId, id))]
    const ofEnded = this.#world.bucket.keys().find((key) => prefixes.every((prefix) => !key.startsWith(prefix)))
    if (ofEnded !== undefined) return `${ofEnded} belongs to a tier that has ended`
    for (const topic of this.image.topics.byId.values()) {
      const tier = tierOf(this.image, topic.id)
      for (const { partition } of tier === null ? [] : topic.partitions) {
        const committed = this.#committed.get(this.#prefixOf({ tierId: tier!.id, partition }))
        const garbage = committed && this.#garbageOf(committed, hasStaleListings)
        if (garbage !== undefined) return `${garbage} of ${topic.name}-${partition} is obsolete`
      }
    }
    return null
  }

  /**
   * The design admits orphans only from attempts that were not committed: those that a listing missed, and those of an
   * earlier version, whose leader was replaced before it could delete them.
   */
  #garbageOf({ state, keys, chunks }: CommittedTier, hasStaleListings: boolean): string | undefined {
    const winner = this.#prefixOf(state) + attemptNameOf(state)
    const version = winner.slice(0, winner.lastIndexOf('-'))
    const expired = chunks.find(({ endOffset }) => endOffset <= state.startOffset)
    const isGarbage = (key: string): boolean =>
      this.#keysAtCommit.has(ATTEMPT_PREFIX.exec(key)![0]) ||
      (!hasStaleListings && key.startsWith(version) && this.#keysAtCommit.get(winner)?.has(key) === true)
    const { removed } = this.#world.bucket
    const existing = [...this.#keysOf(this.#prefixOf(state))].filter((key) => !removed.has(key))
    return expired?.key ?? existing.find((key) => !keys.has(key) && isGarbage(key))
  }

  #observe(tier: Tier, state: TierPartition): void {
    const world = this.#world
    const origin = topicFromBackup(this.image, tier.topicId)
    // A restored tier has its objects once they are copied.
    if (origin !== null && inheritsObjects(this.image, origin, state.partition)) return
    const prefix = this.#prefixOf(state)
    const before = this.#committed.get(prefix)
    const changes = (['startOffset', 'endOffset', 'manifestVersion'] as const).map(
      (field) => state[field] - (before?.state[field] ?? 0),
    )
    if (before !== undefined && changes.every((change) => change === 0)) return
    const isForward = changes.every((change) => change >= 0) && state.startOffset <= state.endOffset
    world.judge('B4 TierOffsetsNeverDecrease', isForward, () => ({ state, before: before?.state }))
    const isSameManifest = before?.state.manifestAttempt === state.manifestAttempt
    const now = { ...(isSameManifest ? before : readManifest(world.bucket, state, (name) => prefix + name)), state }
    this.#committed.set(prefix, now)
    if (state.endOffset > (before?.state.endOffset ?? 0)) this.lastUploadMs = world.nowMs
    world.note(`tier ${state.tierId}/${state.partition}: ${state.startOffset} to ${state.endOffset}`)
    if (!isSameManifest) this.#judgeManifest(now, origin?.partitions[state.partition]?.tier?.startOffset ?? 0)
    if (origin === null) this.listener?.changed(this.image, tier, now, before)
    const topic = this.image.topics.byId.get(tier.topicId)?.name
    if (topic === undefined || this.onUploaded === null) return
    for (const chunk of now.chunks) if (before?.keys.has(chunk.key) !== true) this.onUploaded(topic, state, chunk)
  }

  #judgeManifest({ state, keys, chunks }: CommittedTier, restoredStartOffset: number): void {
    const world = this.#world
    const present = this.#keysOf(this.#prefixOf(state))
    const own = this.#prefixOf(state) + attemptNameOf(state)
    const version = own.slice(0, own.lastIndexOf('-'))
    const rivals = [...present].filter((key) => key.startsWith(version) && !key.startsWith(own))
    this.#keysAtCommit.set(own, new Set(rivals))
    if (rivals.length > 0) world.probes.hit('manifest version contested')
    if (keys.size > 0 && [...keys].some((key) => key.includes('.page'))) world.probes.hit('manifest has pages')
    // A restore does not copy the chunks that were deleted before its point, although the manifest can still list them.
    const deleted = chunks
      .filter(({ endOffset }) => endOffset <= restoredStartOffset)
      .map(({ key }) => key.replace(/log$/, ''))
    const missing = [...keys].find((key) => !present.has(key) && !deleted.some((name) => key.startsWith(name)))
    world.judge('B2 CommittedObjectExists', missing === undefined, { missing })
    const overlapping = chunks.find(({ startOffset }, index) => startOffset < (chunks[index - 1]?.endOffset ?? 0))
    const isInside = (chunks.at(-1)?.endOffset ?? 0) <= state.endOffset
    world.judge('B3 ChunksDoNotOverlap', overlapping === undefined && isInside, () => ({ state, chunks }))
  }

  #ended(tier: Tier): void {
    for (const state of tier.partitions.values()) this.#committed.delete(this.#prefixOf(state))
    this.#world.probes.hit('tier ended')
    this.listener?.ended(tier)
  }

  #prefixOf({ tierId, partition }: Pick<TierPartition, 'tierId' | 'partition'>): string {
    return `${tierPrefixOf(this.#cluster.clusterId, tierId)}${partition}/`
  }

  /** The backup and the copy of a restored tier repeat some writes with the same bytes. Holds reuse their names. */
  #putting(key: string): void {
    const world = this.#world
    const before = key.includes('/holds/') ? undefined : world.bucket.peek(key)
    if (before !== undefined && (this.isRestored(key) || key.startsWith(SUMMARIES) || key.endsWith('/backup.json')))
      queueMicrotask(() => world.judge('B1 ObjectIsImmutable', before.equals(world.bucket.peek(key)!), { key }))
    else world.judge('B1 ObjectIsImmutable', before === undefined, { key })
    this.#keysOf(key).add(key)
  }

  #deleting(key: string): void {
    if (!this.isRewound) this.#world.judge('B2 CommittedObjectExists', !this.counts(key), { deleted: key })
    this.#keysOf(key).delete(key)
  }

  /** Returns the existing objects of the partition that `key` belongs to. */
  #keysOf(key: string): Set<string> {
    const prefix = PARTITION_PREFIX.exec(key)?.[0] ?? ''
    if (!this.#keys.has(prefix)) this.#keys.set(prefix, new Set())
    return this.#keys.get(prefix)!
  }
}
