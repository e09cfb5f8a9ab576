/**
 * The leader's background check that the bucket has every object of its partition. It runs inside the leader's steps,
 * and only those steps make an object obsolete. An object that it does not find is therefore lost.
 */
import { success } from '@kavka/kernel'
import type { Clock, Random } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import type { Outcome } from '../bucket/bucket.ts'
import { manifestName } from '../bucket/layout.ts'
import type { ManifestNode } from '../manifest/manifest.ts'
import type { StoredPartition } from '../manifest/stored-partition.ts'
import { MissingObjectSearch } from './missing-objects.ts'
import type { MissingObject } from './missing-objects.ts'

/** In task intervals, so 30 minutes by default. */
const CHECK_INTERVALS = 60
/** A new leader does not know of earlier losses, and an operator may put a lost object back. */
const EARLY_CHECK_INTERVALS = 10
/** A large partition is checked less often, so that its checks send about one request per task interval. */
const INTERVALS_PER_REQUEST = 1

export interface TierAuditDependencies {
  readonly stored: StoredPartition
  readonly clock: Clock
  readonly random: Random
  readonly state: () => TierPartition | null
  readonly taskIntervalMs: () => number
}

export class TierAudit {
  readonly #dependencies: TierAuditDependencies
  #missing: readonly MissingObject[] = []
  #dueMs: number

  constructor(dependencies: TierAuditDependencies) {
    const { clock, random, taskIntervalMs } = dependencies
    this.#dependencies = dependencies
    // The partitions of a broker must not all be checked at once.
    this.#dueMs = clock.monotonicMs() + random.unit() * EARLY_CHECK_INTERVALS * taskIntervalMs()
  }

  /** The known losses that still matter, in the order of their offsets. */
  get missing(): MissingObject[] {
    const tier = this.#missing.length === 0 ? null : this.#dependencies.state()
    if (tier === null) return []
    return this.#missing
      .filter(
        ({ node, key, endOffset }) =>
          endOffset > tier.startOffset && (node !== null || key.endsWith(manifestName(tier))),
      )
      .map((one) => ({ ...one, startOffset: Math.max(one.startOffset, tier.startOffset) }))
  }

  request(): void {
    this.#dueMs = -Infinity
  }

  /** Other work has failed to find an object. That happens in every step, so a known loss causes no further check. */
  suspectLoss(): void {
    if (this.missing.length === 0) this.request()
  }

  forget(nodes: ReadonlySet<string>): void {
    this.#missing = this.#missing.filter(({ node }) => node === null || !nodes.has(node.name))
  }

  /** Returns true if it has checked. `nodes` is the content of the manifest, as far as the leader knows it. */
  async checkIfDue(tier: TierPartition, nodes: readonly ManifestNode[]): Outcome<boolean> {
    const { stored, clock, taskIntervalMs } = this.#dependencies
    if (clock.monotonicMs() < this.#dueMs) return success(false)
    const search = new MissingObjectSearch(stored)
    const added = await search.add({ ...tier, owner: null, objects: stored }, tier, nodes)
    const found = added.ok ? await search.finish() : added
    if (!found.ok) return found
    this.#missing = found.value
    const intervals = found.value.length === 0 ? CHECK_INTERVALS : EARLY_CHECK_INTERVALS
    this.#dueMs = clock.monotonicMs() + Math.max(intervals, search.requests * INTERVALS_PER_REQUEST) * taskIntervalMs()
    return success(true)
  }

  /** Requests every object that a read of the range needs, because a listing can be stale. */
  async hasRange(tier: TierPartition, startOffset: number, endOffset: number): Outcome<boolean> {
    const search = new MissingObjectSearch(null)
    const added = await search.add({ owner: null, objects: this.#dependencies.stored, startOffset, endOffset }, tier)
    const found = added.ok ? await search.finish() : added
    if (!found.ok) return found
    if (found.value.length > 0) this.request()
    return success(found.value.length === 0)
  }
}
