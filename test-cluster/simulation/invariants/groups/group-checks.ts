/** Checks the consumer group invariants (§2.4, G) against the responses that members and committers received. */
import type { World } from '../../world/world.ts'
import type { ExemptionName } from '../exemptions.ts'

interface Commit {
  readonly value: number
  readonly invokedMs: number
  /** Null if the outcome is unknown, in which case the commit may take effect at any time. */
  completedMs: number | null
  isRejected: boolean
}

/** One incarnation of a static member (KIP-345). */
interface StaticLife {
  readonly memberId: string
  readonly joinInvokedMs: number
  readonly joinCompletedMs: number
  /** The time at which the member received its assignment. Its membership is persisted from then on. */
  readonly syncedMs: number
}

interface GroupHistory {
  /** By instance id. */
  readonly staticLives: Map<string, StaticLife[]>
  /** The highest generation that a member has seen as stable. */
  stableGeneration: number
  /** The highest stable generation at a time when the group may have had no offsets. */
  erasableGeneration: number
  readonly owners: Map<string, string>
  readonly commits: Map<string, Commit[]>
  /** The time of the last member request or offset commit. The retention period cannot have started earlier. */
  aliveMs: number
  /**
   * Offsets acknowledged before this time may have expired, because the group was inactive for the retention period.
   */
  expiredBeforeMs: number
}

export interface GroupChecksOptions {
  /** Null means longer than any run. */
  readonly offsetsRetentionMs: number | null
}

export class GroupChecks {
  readonly #world: World
  readonly #offsetsRetentionMs: number
  readonly #groups = new Map<string, GroupHistory>()
  #commits = 0
  /** False once a broker's wall clock deviates from true time, which affects retention. */
  #wallClocksAreTrue = true

  constructor({ offsetsRetentionMs }: GroupChecksOptions, world: World) {
    this.#world = world
    this.#offsetsRetentionMs = offsetsRetentionMs ?? Infinity
  }

  /** Any offset may now appear old enough to expire. */
  clockJumped(): void {
    this.#wallClocksAreTrue = false
  }

  /** Records a member request that was sent at `askedMs` and not rejected. */
  memberSeen(group: string, askedMs: number): void {
    const history = this.#of(group)
    this.#noteErasable(history)
    if (this.#world.nowMs - history.aliveMs >= this.#offsetsRetentionMs) history.expiredBeforeMs = this.#world.nowMs
    history.aliveMs = Math.max(history.aliveMs, askedMs)
  }

  /** Returns a unique offset, which identifies its commit. */
  nextCommitValue(): number {
    return ++this.#commits
  }

  stableGeneration(group: string): number {
    return this.#of(group).stableGeneration
  }

  /**
   * G2: if a member joins after a generation became stable, it never gets an older generation. A coordinator that was
   * paused and replaced may still complete a join phase, because nothing is written to the log until the group leader
   * syncs.
   */
  joined(group: string, generation: number, stableAtRequest: number): void {
    if (generation < stableAtRequest && this.#world.exempts(this.#exemption(group, generation)))
      return this.#startOver(group, generation)
    this.#world.judge('G2 GenerationMonotone', generation >= stableAtRequest, { group, generation, stableAtRequest })
  }

  /** G1: each partition has one owner per generation. */
  assigned(group: string, generation: number, memberId: string, partitions: readonly string[]): void {
    const history = this.#of(group)
    if (generation > history.stableGeneration) this.#world.probes.hit('group rebalanced')
    history.stableGeneration = Math.max(history.stableGeneration, generation)
    const exemption = this.#exemption(group, generation)
    for (const partition of partitions) {
      const key = `${generation}/${partition}`
      const owner = history.owners.get(key)
      this.#world.judgeUnless(exemption, 'G1 OneOwner', owner === undefined || owner === memberId, {
        group,
        generation,
        partition,
        memberId,
        owner: owner ?? null,
      })
      history.owners.set(key, memberId)
    }
  }

  /** G5: once a newer generation is stable, a commit from an older generation has no effect. */
  commitInvoked(group: string, partition: string, value: number): Commit {
    const commit: Commit = { value, invokedMs: this.#world.nowMs, completedMs: null, isRejected: false }
    const commits = this.#of(group).commits
    commits.set(partition, [...(commits.get(partition) ?? []), commit])
    return commit
  }

  commitAnswered(
    group: string,
    commit: Commit,
    outcome: 'ok' | 'refused',
    generation: number,
    stableAtRequest: number,
  ): void {
    if (outcome === 'refused') commit.isRejected = true
    else {
      this.memberSeen(group, commit.invokedMs)
      commit.completedMs ??= this.#world.nowMs
      this.#world.judge('G5 StaleGenerationRefused', generation >= stableAtRequest, {
        group,
        generation,
        stableAtRequest,
      })
    }
  }

  /** Records that a new incarnation of a static member joined and received its assignment. */
  staticMemberSynced(group: string, instanceId: string, life: Omit<StaticLife, 'syncedMs'>): void {
    const { staticLives } = this.#of(group)
    const lives = staticLives.get(instanceId) ?? []
    if (lives.some(({ memberId }) => memberId === life.memberId)) return
    staticLives.set(instanceId, [...lives, { ...life, syncedMs: this.#world.nowMs }])
    if (lives.length > 0) this.#world.probes.hit('static member replaced')
  }

  /** G5: a static member's commit has no effect after a later incarnation has replaced that member. */
  staticMemberCommitted(
    group: string,
    instanceId: string,
    committer: { readonly memberId: string; readonly invokedMs: number },
  ): void {
    const lives = this.#of(group).staticLives.get(instanceId) ?? []
    const own = lives.find(({ memberId }) => memberId === committer.memberId)
    if (own === undefined) return
    const successor = lives.find(
      ({ joinInvokedMs, syncedMs }) => joinInvokedMs > own.joinCompletedMs && syncedMs < committer.invokedMs,
    )
    this.#world.judge('G5 ReplacedMemberRefused', successor === undefined, {
      group,
      instanceId,
      ...committer,
      successor: successor?.memberId ?? null,
    })
  }

  /** G3: each (group, partition) is a linearizable register. */
  fetched(group: string, partition: string, value: number, invokedMs: number): void {
    const commits = this.#of(group).commits.get(partition) ?? []
    const newestBefore = commits.filter((one) => one.completedMs !== null && one.completedMs < invokedMs)
    if (value === -1) return this.#nothingFetched(group, partition, newestBefore)
    const read = commits.find((one) => one.value === value)
    const isOverwritten =
      read !== undefined &&
      read.completedMs !== null &&
      newestBefore.some((later) => later.invokedMs > read.completedMs!)
    const details = { group, partition, value, acknowledged: newestBefore.at(-1)?.value ?? null }
    this.#world.judge('G3 CommittedOffset', read !== undefined && !read.isRejected && !isOverwritten, details)
    // The commit has taken effect regardless of its response, so later reads must not return older values.
    if (read !== undefined) read.completedMs ??= this.#world.nowMs
    if (this.#offsetsRetentionMs !== Infinity) this.#world.judge('G4 OffsetsOutliveRetention', true, details)
    this.#world.probes.hit('commit read back')
  }

  /**
   * An empty group whose offsets have all expired is deleted, and a new group of that name restarts its generation
   * count.
   */
  #exemption(group: string, generation: number): ExemptionName | null {
    const history = this.#of(group)
    this.#noteErasable(history)
    return generation <= history.erasableGeneration ? 'group expired' : null
  }

  #noteErasable(history: GroupHistory): void {
    const { aliveMs, expiredBeforeMs, commits, stableGeneration, erasableGeneration } = history
    if (this.#offsetsRetentionMs === Infinity || erasableGeneration >= stableGeneration) return
    const isKept = ({ invokedMs, completedMs }: Commit): boolean => completedMs !== null && invokedMs >= expiredBeforeMs
    const hasOffsets =
      this.#wallClocksAreTrue &&
      this.#world.nowMs - aliveMs < this.#offsetsRetentionMs &&
      [...commits.values()].some((ofPartition) => ofPartition.some(isKept))
    if (!hasOffsets) history.erasableGeneration = stableGeneration
  }

  #startOver(group: string, generation: number): void {
    this.#world.probes.hit('group erased')
    this.#of(group).stableGeneration = generation
  }

  /** G3 and G4: a missing offset was either never stored or has exceeded the retention period. */
  #nothingFetched(group: string, partition: string, acknowledged: readonly Commit[]): void {
    const { aliveMs, expiredBeforeMs } = this.#of(group)
    const isOldEnough = this.#world.nowMs - aliveMs >= this.#offsetsRetentionMs
    const mayBeGone = isOldEnough || acknowledged.every(({ completedMs }) => completedMs! < expiredBeforeMs)
    const details = { group, partition, acknowledged: acknowledged.at(-1)?.value ?? null, aliveMs, expiredBeforeMs }
    const exemption = this.#wallClocksAreTrue ? null : 'offset expired by a clock jump'
    if (this.#offsetsRetentionMs === Infinity) this.#world.judge('G3 CommittedOffset', mayBeGone, details)
    else this.#world.judgeUnless(exemption, 'G4 OffsetsOutliveRetention', mayBeGone, details)
    if (acknowledged.length > 0) this.#world.probes.hit('offset expired')
  }

  #of(group: string): GroupHistory {
    let history = this.#groups.get(group)
    if (history === undefined) {
      history = {
        staticLives: new Map(),
        stableGeneration: -1,
        erasableGeneration: -1,
        owners: new Map(),
        commits: new Map(),
        aliveMs: 0,
        expiredBeforeMs: 0,
      }
      this.#groups.set(group, history)
    }
    return history
  }
}

export type { Commit }
