/** Share group consumption on this broker: sessions, fetches, acknowledgments and session close. */
import type { Scheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { AcknowledgeType, alike } from './core/acknowledge-type.ts'
import type { AcknowledgedRange } from './core/acknowledge-type.ts'
import { ShareSessions } from './core/share-sessions.ts'
import type { ShareSession } from './core/share-sessions.ts'
import type { ShareFetchParameters, ShareFetchResult } from './fetching/share-fetch-parameters.ts'
import { ShareFetches } from './fetching/share-fetches.ts'
import type { ShareGroupConfig } from './share-group-config.ts'
import type { AcknowledgeResult } from './share-partition.ts'
import { SharePartitions } from './share-partitions.ts'
import type { SharePartitionsDependencies } from './share-partitions.ts'
import type { SharePartitionKey } from '../state/share-state-store.ts'

export interface ShareConsumptionOptions {
  /** `group.share.max.share.sessions`. */
  readonly sessionsMax: number
  readonly parkedMax: number
}

/** The type names used in Kafka's metrics. */
const TYPE_NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(AcknowledgeType).map(([name, type]) => [type, `${name[0]!.toUpperCase()}${name.slice(1)}`]),
)

export class ShareConsumption {
  readonly sessions: ShareSessions
  readonly partitions: SharePartitions
  readonly fetches: ShareFetches
  readonly deadLetters: Pick<SharePartitionsDependencies['deadLetters'], 'blockageOf'>
  /** The number of acknowledged records by acknowledgment type, since startup. */
  readonly acknowledgments = new Map<string, number>()

  constructor(
    { sessionsMax, parkedMax }: ShareConsumptionOptions,
    dependencies: SharePartitionsDependencies & { readonly scheduler: Scheduler },
  ) {
    this.deadLetters = dependencies.deadLetters
    this.sessions = new ShareSessions({ sessionsMax })
    this.partitions = new SharePartitions(dependencies)
    this.fetches = new ShareFetches({ parkedMax }, { partitions: this.partitions, scheduler: dependencies.scheduler })
  }

  configOf(groupId: string): ShareGroupConfig {
    return this.partitions.configOf(groupId)
  }

  /** Checks that the state of the partitions newly added to the session is not stale. */
  check({ groupId, added }: ShareSession): void {
    for (const partition of added) this.partitions.loaded({ groupId, ...partition })?.check()
  }

  /** Locks can be lost while later partitions are read, so the results are checked again. */
  async fetch(parameters: ShareFetchParameters): Promise<readonly ShareFetchResult[]> {
    return this.stillHeld(parameters.memberId, await this.fetches.fetch(parameters))
  }

  /**
   * Filters out records whose lock was lost while the response waited. Other members may already have processed them.
   */
  stillHeld(memberId: string, fetched: readonly ShareFetchResult[]): readonly ShareFetchResult[] {
    return fetched.map((result) => {
      if (result.acquired.length === 0) return result
      return { ...result, acquired: this.partitions.loaded(result.key)?.stillHeld(memberId, result.acquired) ?? [] }
    })
  }

  async acknowledge(
    memberId: string,
    key: SharePartitionKey,
    ranges: readonly AcknowledgedRange[],
  ): Promise<AcknowledgeResult> {
    const found = await this.#find(key)
    if (found.kind !== 'ready') return { errorCode: found.errorCode, errorMessage: null }
    const result = await found.partition.acknowledge(memberId, ranges)
    if (result.errorCode === ErrorCode.NONE) this.#count(ranges)
    return result
  }

  /** Releases the member's records in one partition. */
  async release(memberId: string, key: SharePartitionKey): Promise<void> {
    await this.partitions.loaded(key)?.release(memberId)
  }

  /** Closes the session and immediately releases the member's unacknowledged records. */
  async close(session: ShareSession, cause: 'request' | 'disconnect'): Promise<void> {
    if (!this.sessions.close(session, cause)) return
    const { groupId, memberId } = session
    this.fetches.cancel(groupId, memberId)
    await Promise.all(Array.from(this.partitions.given.take(session), (partition) => partition.release(memberId)))
    if (!this.sessions.hasGroup(groupId)) this.partitions.leaveGroup(groupId, () => this.sessions.hasGroup(groupId))
  }

  stop(): void {
    this.fetches.stop()
    this.partitions.stop()
  }

  #count(ranges: readonly AcknowledgedRange[]): void {
    for (const range of ranges) {
      for (const { firstOffset, lastOffset, type } of alike(range, range.firstOffset)) {
        const name = TYPE_NAMES.get(type)!
        this.acknowledgments.set(name, (this.acknowledgments.get(name) ?? 0) + lastOffset - firstOffset + 1)
      }
    }
  }

  /** Waits for the load, because the first request after a leader change may be an acknowledgment. */
  async #find(key: SharePartitionKey): Promise<Exclude<ReturnType<SharePartitions['find']>, { kind: 'loading' }>> {
    const found = this.partitions.find(key)
    if (found.kind !== 'loading') return found
    await found.loaded
    const loaded = this.partitions.find(key)
    return loaded.kind === 'loading' ? { kind: 'error', errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE } : loaded
  }
}
