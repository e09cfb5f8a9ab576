import { currentTopicId, isLiveOrRestorable, restorableTopic } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { DecodeError } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { EffectOutbox } from '../../../runtime/coordinator-core.ts'
import type {
  CoordinatorCore,
  CoordinatorEffect,
  Correlation,
  Now,
  ReplayedRecord,
} from '../../../runtime/coordinator-core.ts'
import { GroupWriteQueue } from '../../../runtime/write-batch.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import { LOG_WAS_CUT } from '../share-state-store.ts'
import type { SharePartitionKey } from '../share-state-store.ts'
import { coordinatorKeyOf, emptyRead, emptySummary } from '../share-state-requests.ts'
import type {
  ReadState,
  StateError,
  StateSummary,
  StateToDelete,
  StateToInitialize,
  StateToRead,
  StateToWrite,
} from '../share-state-requests.ts'
import { isBegunBy, isRepeated } from './repeated-initialization.ts'
import {
  fencedLeader,
  fencedState,
  invalid,
  missingPartition,
  negativePartition,
  NO_ERROR,
} from './request-refusals.ts'
import { changed, ENDED, ended, NO_EPOCH, NO_OFFSET, withoutGoingBack, withoutLost } from './share-state.ts'
import type { ShareState, ShareStateChange } from './share-state.ts'
import {
  decodeShareStateRecord,
  noOpRecord,
  snapshotRecord,
  stateTombstone,
  updateRecord,
} from './share-state-records.ts'
import { ShareStateTable } from './share-state-table.ts'
import type { ShareStateEntry } from './share-state-table.ts'

/** Longer than any request of a deleted group can stay in flight. */
const ENDED_KEPT_MS = 3_600_000

export interface ShareStateOptions {
  readonly shareCoordinatorSnapshotUpdateRecordsPerSnapshot: number
  readonly shareCoordinatorColdPartitionSnapshotIntervalMs: number
}

/**
 * `to-be-confirmed` means that this broker may have been replaced. The replicas must then confirm the broker's
 * leadership before the broker responds.
 */
export type Currency = 'current' | 'to-be-confirmed'

/**
 * The synchronous, sans-IO share coordinator for one partition of `__share_group_state`. Each share partition has its
 * own write batches. A change is applied in memory immediately, is written together with other pending changes, and is
 * confirmed on commit.
 */
export class ShareStateCore implements CoordinatorCore {
  /** Update records are deltas on the last snapshot. */
  readonly recordsBuildOnOthers = true
  readonly partition: number
  readonly #options: ShareStateOptions
  readonly #image: () => MetadataImage
  readonly #outbox = new EffectOutbox()
  readonly #writes = new GroupWriteQueue(this.#outbox)
  readonly #table = new ShareStateTable()
  #refreshAtMs: number | null = null
  /** Malformed records are skipped, so that one bad record does not make the whole partition unavailable. */
  unreadableRecords = 0

  constructor(partition: number, options: ShareStateOptions, image: () => MetadataImage) {
    this.partition = partition
    this.#options = options
    this.#image = image
  }

  initialize(
    correlation: Correlation<StateError>,
    { key, stateEpoch, startOffset }: StateToInitialize,
    askedAt: Now,
  ): void {
    this.#enter(key, correlation, refusal, askedAt, (batch, now) => {
      const entry = this.#table.find(key)
      const before = this.#table.trace(key)?.state ?? null
      const refused =
        negativePartition(key) ?? (before && fencedState(before, stateEpoch)) ?? missingPartition(key, this.#image())
      if (refused !== null) return refused
      if (entry !== null && isRepeated(entry, { stateEpoch, startOffset })) return NO_ERROR
      const snapshotEpoch = before === null ? 0 : before.snapshotEpoch + 1
      if (entry !== null && startOffset === NO_OFFSET) {
        // Keep the existing progress and raise the state epoch, which fences delayed offset changes from earlier
        // epochs.
        this.#writeSnapshot(
          batch,
          key,
          { ...entry.state, snapshotEpoch, stateEpoch, writtenAtMs: now.wallMs },
          entry.isBegun,
        )
        return NO_ERROR
      }
      this.#writeSnapshot(
        batch,
        key,
        {
          snapshotEpoch,
          stateEpoch,
          leaderEpoch: 0,
          startOffset,
          deliveryCompleteCount: startOffset === NO_OFFSET ? -1 : 0,
          createdAtMs: now.wallMs,
          writtenAtMs: now.wallMs,
          batches: [],
        },
        false,
      )
      return NO_ERROR
    })
  }

  /** Reads the state and fences writes from earlier leaders of the partition. */
  read(correlation: Correlation<ReadState>, { key, leaderEpoch }: StateToRead, askedAt: Now, currency: Currency): void {
    this.#enter(
      key,
      correlation,
      (errorCode) => emptyRead(refusal(errorCode)),
      askedAt,
      (batch, now) => {
        const entry = this.#table.find(key)
        if (entry === null)
          return emptyRead(
            negativePartition(key) ?? invalid('Read operation on uninitialized share partition not allowed.'),
          )
        const { state } = entry
        const refused = fencedLeader(state, leaderEpoch) ?? missingPartition(key, this.#image())
        if (refused !== null) return emptyRead(refused)
        if (leaderEpoch !== NO_EPOCH && leaderEpoch !== state.leaderEpoch) {
          this.#write(
            batch,
            entry,
            {
              leaderEpoch,
              startOffset: state.startOffset,
              deliveryCompleteCount: state.deliveryCompleteCount,
              batches: [],
            },
            now,
          )
        } else if (currency === 'to-be-confirmed') {
          batch.write(noOpRecord())
        }
        const { stateEpoch, startOffset, batches } = state
        return { ...NO_ERROR, stateEpoch, startOffset, batches }
      },
    )
  }

  write(correlation: Correlation<StateError>, { key, update }: StateToWrite, askedAt: Now): void {
    this.#enter(key, correlation, refusal, askedAt, (batch, now) => {
      const entry = this.#table.find(key)
      if (entry === null)
        return negativePartition(key) ?? invalid('Write operation on uninitialized share partition not allowed.')
      const refused =
        fencedLeader(entry.state, update.leaderEpoch) ??
        fencedState(entry.state, update.stateEpoch) ??
        missingPartition(key, this.#image())
      if (refused !== null) return refused
      const { state } = entry
      if (update.deliveryCompleteCount === LOG_WAS_CUT) {
        this.#writeSnapshot(
          batch,
          key,
          { ...withoutLost(state, update), snapshotEpoch: state.snapshotEpoch + 1, writtenAtMs: now.wallMs },
          true,
        )
        return NO_ERROR
      }
      this.#write(batch, entry, { ...withoutGoingBack(state, update), leaderEpoch: state.leaderEpoch }, now)
      return NO_ERROR
    })
  }

  delete(correlation: Correlation<StateError>, { key, stateEpoch }: StateToDelete, askedAt: Now): void {
    this.#enter(key, correlation, refusal, askedAt, (batch, now) => {
      const state = this.#table.find(key)?.state ?? null
      const image = this.#image()
      const isTrashed = restorableTopic(image, currentTopicId(image, key.topicId)) !== null
      const missing = isTrashed ? null : missingPartition(key, image)
      const refused = negativePartition(key) ?? missing ?? (state && fencedState(state, stateEpoch))
      const trace = this.#table.trace(key)?.state ?? null
      const isKnownToEnd = state === null && trace !== null && stateEpoch <= trace.stateEpoch
      if (refused === null && !isKnownToEnd)
        this.#writeSnapshot(batch, key, ended(stateEpoch, trace, now.wallMs), false)
      return refused ?? NO_ERROR
    })
  }

  /** Also succeeds for a partition without state. */
  summarize(correlation: Correlation<StateSummary>, key: SharePartitionKey, askedAt: Now, currency: Currency): void {
    this.#enter(
      key,
      correlation,
      (errorCode) => emptySummary(refusal(errorCode)),
      askedAt,
      (batch) => {
        const refused = negativePartition(key) ?? missingPartition(key, this.#image())
        if (refused !== null) return emptySummary(refused)
        if (currency === 'to-be-confirmed') batch.write(noOpRecord())
        const state = this.#table.trace(key)?.state
        if (state === undefined) return emptySummary(NO_ERROR)
        const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = state
        return { ...NO_ERROR, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount }
      },
    )
  }

  topicsDeleted(topicIds: ReadonlySet<Uuid>, now: Now): void {
    this.#forgetAll(({ key }) => topicIds.has(key.topicId), now)
  }

  /** Every record below this offset is superseded by a later one. */
  get redundantBefore(): number {
    return this.#table.redundantBefore
  }

  get stateCount(): number {
    return this.#table.size
  }

  replay({ offset, key, value }: ReplayedRecord): void {
    try {
      const record = decodeShareStateRecord(key, value)
      if (record !== null) this.#apply(record, offset)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      this.unreadableRecords++
    }
    this.#table.lastOffset = offset
  }

  #apply(record: NonNullable<ReturnType<typeof decodeShareStateRecord>>, offset: number): void {
    const { key } = record
    if (record.kind === 'snapshot') {
      this.#table.put(
        key,
        record.state && {
          key,
          state: record.state,
          updateCount: 0,
          isBegun: isBegunBy(record.state, this.#table.find(key)),
        },
      )
      if (record.state === null) this.#table.endCommitted(key)
      else this.#table.snapshotCommitted(key, offset)
      return
    }
    const entry = this.#table.find(key)
    // The snapshot that this update applies to was deleted with its group.
    if (entry === null || record.change === null) return
    this.#table.put(key, {
      key,
      state: changed(entry.state, record.change),
      updateCount: entry.updateCount + 1,
      isBegun: true,
    })
  }

  replayMarker(): void {
    // This topic has no transactional writes.
  }

  /** Topics may have been deleted while the partition had no coordinator. */
  loaded(now: Now): void {
    this.#tidy(now)
  }

  #tidy(now: Now): void {
    const image = this.#image()
    const endedMs = (now.expiryTimeMs ?? now.wallMs) - ENDED_KEPT_MS
    this.#forgetAll(
      ({ key, state }) =>
        !isLiveOrRestorable(image, key.topicId) || (state.leaderEpoch === ENDED && state.createdAtMs < endedMs),
      now,
    )
    this.#refreshAtMs = now.monotonicMs + this.#options.shareCoordinatorColdPartitionSnapshotIntervalMs
  }

  nextDeadlineMs(): number | null {
    return this.#refreshAtMs
  }

  /** Rewrites the snapshots of idle states, so that the log before them can be pruned. */
  expire(now: Now): void {
    if (this.#refreshAtMs === null || now.monotonicMs < this.#refreshAtMs) return
    this.#tidy(now)
    for (const key of this.#table.hindering()) {
      this.#writes.enter(
        coordinatorKeyOf(key),
        {
          run: (batch, at) => {
            const entry = this.#table.trace(key)
            if (entry === null) return
            const { state, isBegun } = entry
            this.#writeSnapshot(
              batch,
              key,
              { ...state, snapshotEpoch: state.snapshotEpoch + 1, writtenAtMs: at.wallMs },
              isBegun,
            )
          },
          refuse: () => {},
        },
        now,
      )
    }
  }

  takeEffects(): CoordinatorEffect[] {
    return this.#outbox.take()
  }

  #enter<Answer>(
    key: SharePartitionKey,
    correlation: Correlation<Answer>,
    refused: (errorCode: number) => Answer,
    askedAt: Now,
    work: (batch: WriteBatch, now: Now) => Answer,
  ): void {
    this.#writes.enter(
      coordinatorKeyOf(key),
      {
        run: (batch, now) => batch.reply(correlation, work(batch, now)),
        refuse: (errorCode) => this.#outbox.reply(correlation, refused(errorCode)),
      },
      askedAt,
    )
  }

  /** Writes an update record, or a snapshot if there have been many updates since the last one. */
  #write(batch: WriteBatch, entry: ShareStateEntry, change: ShareStateChange, now: Now): void {
    const { key, state, updateCount } = entry
    const next = changed(state, change)
    if (updateCount >= this.#options.shareCoordinatorSnapshotUpdateRecordsPerSnapshot) {
      this.#writeSnapshot(
        batch,
        key,
        { ...next, snapshotEpoch: state.snapshotEpoch + 1, createdAtMs: now.wallMs, writtenAtMs: now.wallMs },
        true,
      )
      return
    }
    this.#table.put(key, { key, state: next, updateCount: updateCount + 1, isBegun: true })
    const index = batch.write(updateRecord(key, state.snapshotEpoch, change), () => this.#table.put(key, entry))
    batch.onCommit((_now, firstOffset) => this.#committed(firstOffset + index))
  }

  #writeSnapshot(batch: WriteBatch, key: SharePartitionKey, state: ShareState, isBegun: boolean): void {
    const before = this.#table.trace(key)
    this.#table.put(key, { key, state, updateCount: 0, isBegun })
    const index = batch.write(snapshotRecord(key, state), () => this.#table.put(key, before))
    batch.onCommit((_now, firstOffset) => this.#table.snapshotCommitted(key, firstOffset + index))
  }

  #committed(offset: number): void {
    this.#table.lastOffset = Math.max(this.#table.lastOffset, offset)
  }

  /** Checks each entry again when its write batch runs, because its group may have been recreated. */
  #forgetAll(isMeant: (entry: ShareStateEntry) => boolean, now: Now): void {
    for (const key of this.#table.keysOf(isMeant)) {
      const run = (batch: WriteBatch): void => {
        const entry = this.#table.trace(key)
        if (entry !== null && isMeant(entry)) this.#forget(batch, entry)
      }
      this.#writes.enter(coordinatorKeyOf(key), { run, refuse: () => {} }, now)
    }
  }

  #forget(batch: WriteBatch, before: ShareStateEntry): void {
    const { key } = before
    this.#table.put(key, null)
    const index = batch.write(stateTombstone(key), () => this.#table.put(key, before))
    batch.onCommit((_now, firstOffset) => {
      this.#committed(firstOffset + index)
      this.#table.endCommitted(key)
    })
  }
}

function refusal(errorCode: number): StateError {
  return { errorCode, errorMessage: null }
}
