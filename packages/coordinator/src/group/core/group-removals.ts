import type { MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import { coordinatorErrorOf } from '../../runtime/append-errors.ts'
import type {
  CoordinatorRecord,
  Correlation,
  EffectOutbox,
  Now,
  PendingAppend,
} from '../../runtime/coordinator-core.ts'
import { newDeadline } from '../../runtime/deadline-queue.ts'
import type { DeadlineQueue } from '../../runtime/deadline-queue.ts'
import type { NewGroups } from './classic/new-groups.ts'
import type { GroupRules } from './group-rules.ts'
import type { GroupTimer } from './group-timer.ts'
import type { GroupWriteQueue } from '../../runtime/write-batch.ts'
import type { OffsetDeleteResult, OffsetDeleteInput } from '../group-coordinator-api.ts'
import type { GroupOptions } from '../group-options.ts'
import type { GroupTable } from './group-table.ts'
import { expiredOffsets } from './offsets/offset-expiry.ts'
import { planOffsetDelete, tombstonesOf } from './offsets/offsets-core.ts'
import type { DeletionReason, GroupEvents } from './group-events.ts'

/** The maximum number of expiry tombstones per append, well below the batch size limit. */
const EXPIRED_PARTITIONS_PER_APPEND_MAX = 1_000

export interface GroupRemovalsDependencies {
  readonly table: GroupTable
  readonly outbox: EffectOutbox
  readonly timers: DeadlineQueue<GroupTimer>
  readonly writes: GroupWriteQueue
  readonly newGroups: NewGroups
  readonly events: GroupEvents
}

/**
 * The number of checks for unused groups in each offset expiry interval. With the default interval of ten minutes, an
 * unused group is deleted within two minutes.
 */
const UNUSED_CHECKS_PER_INTERVAL = 10

/**
 * Deletes groups and offsets on request, after topic deletion, and on expiry. A deletion takes effect when its
 * tombstones are committed.
 */
export class GroupRemovals {
  readonly #options: GroupOptions
  readonly #table: GroupTable
  readonly #outbox: EffectOutbox
  readonly #timers: DeadlineQueue<GroupTimer>
  readonly #writes: GroupWriteQueue
  readonly #newGroups: NewGroups
  readonly #events: GroupEvents
  readonly #offsetExpiry = newDeadline<GroupTimer>({ kind: 'offset-expiry' })
  readonly #unusedGroups = newDeadline<GroupTimer>({ kind: 'unused-groups' })
  /** The groups that were unused at the last check. */
  #unused: ReadonlySet<GroupRules> = new Set()

  constructor(options: GroupOptions, { table, outbox, timers, writes, newGroups, events }: GroupRemovalsDependencies) {
    this.#options = options
    this.#table = table
    this.#outbox = outbox
    this.#timers = timers
    this.#writes = writes
    this.#newGroups = newGroups
    this.#events = events
  }

  deleteOffsets(correlation: Correlation<OffsetDeleteResult>, request: OffsetDeleteInput): void {
    const { groupId } = request
    const group = this.#table.get(groupId)
    const errorCode = group === null ? ErrorCode.GROUP_ID_NOT_FOUND : group.offsetDeleteErrorOf()
    if (group === null || errorCode !== ErrorCode.NONE) {
      this.#outbox.reply(correlation, { errorCode, topics: [] })
      return
    }
    const { deleted, answer } = planOffsetDelete(request, this.#table.offsetsToWrite(groupId), (topic) =>
      group.isReading(topic),
    )
    this.#table.forgetUnusedOffsets(groupId)
    if (deleted.length === 0) {
      this.#outbox.reply(correlation, answer)
      return
    }
    this.#append(tombstonesOf(groupId, deleted), {
      committed: () => {
        this.#deleteOffsets(groupId, deleted)
        this.#outbox.reply(correlation, answer)
      },
      failed: (code) => this.#outbox.reply(correlation, { errorCode: coordinatorErrorOf(code), topics: [] }),
      timedOut: () => {
        this.#outbox.reply(correlation, { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, topics: [] })
      },
    })
  }

  deleteGroup(
    done: (errorCode: number) => void,
    groupId: string,
    now: Now,
    reason: DeletionReason = 'requested',
  ): void {
    const group = this.#table.get(groupId)
    const errorCode = group === null ? ErrorCode.GROUP_ID_NOT_FOUND : group.deleteErrorOf()
    if (group === null || errorCode !== ErrorCode.NONE) {
      done(errorCode)
      return
    }
    this.#eraseGroup(group, now, done, reason)
  }

  /** Deletes the offsets of deleted topics, so that they do not apply to a new topic with the same name. */
  topicsDeleted(topics: ReadonlySet<string>): void {
    for (const { groupId } of this.#table.all()) {
      const known = this.#table.offsets(groupId)?.known((topic) => topics.has(topic)) ?? []
      this.#appendOffsetTombstones(groupId, [...known])
    }
  }

  start(now: Now): void {
    this.#scheduleExpiry(now)
    this.#scheduleUnusedCheck(now)
  }

  #scheduleExpiry(now: Now): void {
    this.#timers.schedule(this.#offsetExpiry, now.monotonicMs + this.#options.offsetsRetentionCheckIntervalMs)
  }

  #scheduleUnusedCheck(now: Now): void {
    this.#timers.schedule(
      this.#unusedGroups,
      now.monotonicMs + Math.ceil(this.#options.offsetsRetentionCheckIntervalMs / UNUSED_CHECKS_PER_INTERVAL),
    )
  }

  /**
   * Deletes groups that had no members and no offsets at two consecutive checks. Because of this delay, a restarting
   * consumer or an explicit delete request can still find the group.
   */
  eraseUnused(now: Now): void {
    const unused = new Set<GroupRules>()
    for (const group of this.#table.all()) {
      if (!group.isAbandoned || this.#table.offsets(group.groupId) !== null || this.#writes.isWriting(group.groupId))
        continue
      if (this.#unused.has(group)) this.#eraseGroup(group, now, () => {})
      else unused.add(group)
    }
    this.#unused = unused
    this.#scheduleUnusedCheck(now)
  }

  expireOffsets(now: Now, image: MetadataImage): void {
    const retentionMs = this.#options.offsetsRetentionMinutes * 60_000
    for (const group of this.#table.all()) {
      if (group.isDead || this.#writes.isWriting(group.groupId)) continue
      const offsets = this.#table.offsets(group.groupId)
      const expired =
        offsets === null ? [] : expiredOffsets(group, offsets, now.expiryTimeMs ?? now.wallMs, retentionMs, image)
      const erasable = group.isAbandoned && offsets?.knowsMoreThan(expired.length) !== true
      if (erasable && expired.length <= EXPIRED_PARTITIONS_PER_APPEND_MAX) this.#eraseGroup(group, now, () => {})
      else this.#appendOffsetTombstones(group.groupId, expired, (count) => this.#reportExpired(group.groupId, count))
    }
    this.#scheduleExpiry(now)
  }

  /**
   * Writes the tombstones of an empty group and its offsets. The group is Dead until they are committed, and is then
   * removed.
   */
  #eraseGroup(group: GroupRules, now: Now, done: (errorCode: number) => void, reason: DeletionReason = 'unused'): void {
    const { groupId } = group
    const partitions = [...(this.#table.offsets(groupId)?.known() ?? [])]
    group.startErasure(now, this.#timers)
    this.#newGroups.delete(groupId)
    this.#append([...tombstonesOf(groupId, partitions), ...group.tombstones()], {
      committed: () => {
        this.#deleteOffsets(groupId, partitions)
        this.#table.erase(groupId)
        if (reason === 'unused') this.#reportExpired(groupId, partitions.length)
        this.#events.groupDeleted(groupId, reason)
        done(ErrorCode.NONE)
      },
      failed: (errorCode, failedAt) => {
        group.stopErasure(failedAt)
        done(coordinatorErrorOf(errorCode))
      },
      timedOut: () => done(ErrorCode.COORDINATOR_NOT_AVAILABLE),
    })
  }

  #reportExpired(groupId: string, count: number): void {
    if (count > 0) this.#events.offsetsExpired(groupId, count, this.#options.offsetsRetentionMinutes)
  }

  #appendOffsetTombstones(
    groupId: string,
    partitions: readonly (readonly [string, number])[],
    onDeleted?: (count: number) => void,
  ): void {
    for (let from = 0; from < partitions.length; from += EXPIRED_PARTITIONS_PER_APPEND_MAX) {
      const chunk = partitions.slice(from, from + EXPIRED_PARTITIONS_PER_APPEND_MAX)
      this.#append(tombstonesOf(groupId, chunk), {
        committed: () => {
          this.#deleteOffsets(groupId, chunk)
          onDeleted?.(chunk.length)
        },
        failed: () => {},
        timedOut: () => {},
      })
    }
  }

  #deleteOffsets(groupId: string, partitions: readonly (readonly [string, number])[]): void {
    for (const [topic, partition] of partitions) this.#table.deleteOffset(groupId, topic, partition)
  }

  #append(records: readonly CoordinatorRecord[], outcome: Omit<PendingAppend, 'payload'>): void {
    this.#outbox.append({ payload: { kind: 'records', records }, ...outcome })
  }
}
