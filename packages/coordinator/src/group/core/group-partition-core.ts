import type { MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { coordinatorErrorOf } from '../../runtime/append-errors.ts'
import { EffectOutbox } from '../../runtime/coordinator-core.ts'
import type {
  CoordinatorCore,
  CoordinatorEffect,
  CoordinatorRecord,
  Correlation,
  Now,
  ReplayedMarker,
  ReplayedRecord,
} from '../../runtime/coordinator-core.ts'
import { DeadlineQueue } from '../../runtime/deadline-queue.ts'
import type { ErrorCodeResult, GroupView, TransactionMarker } from '../group-coordinator-api.ts'
import type { GroupOptions } from '../group-options.ts'
import { assignedGroupSettings } from '../assigned-group-settings.ts'
import { streamsGroupSettings } from '../streams-group-settings.ts'
import { timerPassed } from './assigned/deadlines.ts'
import { joinTimerPassed, resumeClassicGroup, sessionExpired, syncTimerPassed } from './classic/classic-rebalance.ts'
import { NewGroups } from './classic/new-groups.ts'
import { consumerUpkeep, matchingTimerPassed, resumeConsumerGroup, topicsChanged } from './consumer/deadlines.ts'
import type { GroupContext, GroupDefaults } from './group-context.ts'
import { offsetTombstone } from './group-records.ts'
import { resumeStreamsGroup, streamsTopicsChanged, streamsUpkeep } from './streams/deadlines.ts'
import { resumeShareGroup, shareTopicsChanged, shareUpkeep } from './share/share-deadlines.ts'
import { OffsetMover } from './offset-mover.ts'
import { GroupRemovals } from './group-removals.ts'
import { GroupReplay } from './group-replay.ts'
import { GroupTable } from './group-table.ts'
import type { GroupTimer } from './group-timer.ts'
import { GroupWriteQueue } from '../../runtime/write-batch.ts'
import { groupView, groupViews } from './group-views.ts'
import type { GroupCall, GroupOperation, GroupQuery, GroupRequest } from './operation.ts'
import { GroupEvents } from './group-events.ts'
import type { RebalanceHistory } from '../rebalance-history.ts'

export interface GroupPartitionDependencies {
  newUuid(): string
  /** This node's latest metadata image. */
  image(): MetadataImage
  /** Returns null if this broker has no replica of the partition. */
  isEmptyLog(topic: string, partition: number): boolean | null
  /** A function, because some of the defaults are dynamic. */
  groupDefaults(): GroupDefaults
  shareGroupRebalanced(): void
  readonly rebalances: RebalanceHistory
  /** The log comes from a backup, and no coordinator has written to it since. */
  readonly isRestored?: boolean
}

/**
 * The synchronous, sans-IO group coordinator for one partition of `__consumer_offsets`. Its inputs are requests, time
 * and append results. Its outputs are records and responses. Classic group membership changes immediately, in memory.
 * Assignments, offsets, deletions and all consumer group state take effect only when their records are committed.
 */
export class GroupPartitionCore implements CoordinatorCore {
  readonly #outbox = new EffectOutbox()
  readonly #timers = new DeadlineQueue<GroupTimer>()
  readonly #table = new GroupTable()
  readonly #replay = new GroupReplay(this.#table)
  readonly #context: GroupContext
  readonly #offsetMover: OffsetMover
  readonly #isRestored: boolean

  constructor(options: GroupOptions, dependencies: GroupPartitionDependencies) {
    const parts = {
      outbox: this.#outbox,
      timers: this.#timers,
      table: this.#table,
      writes: new GroupWriteQueue(this.#outbox),
      newGroups: new NewGroups(),
      events: new GroupEvents(this.#outbox, dependencies.rebalances),
    }
    this.#isRestored = dependencies.isRestored ?? false
    this.#offsetMover = new OffsetMover(parts, () => dependencies.image())
    this.#context = {
      options,
      ...parts,
      removals: new GroupRemovals(options, parts),
      newUuid: () => dependencies.newUuid(),
      image: () => dependencies.image(),
      isEmptyLog: (topic, partition) => dependencies.isEmptyLog(topic, partition),
      settingsOf: (groupId) =>
        assignedGroupSettings('consumer', groupId, dependencies.image(), dependencies.groupDefaults()),
      streamsSettingsOf: (groupId) => streamsGroupSettings(groupId, dependencies.image(), dependencies.groupDefaults()),
      shareSettingsOf: (groupId) =>
        assignedGroupSettings('share', groupId, dependencies.image(), dependencies.groupDefaults()),
      shareGroupRebalanced: () => dependencies.shareGroupRebalanced(),
    }
  }

  /** The fast path. Returns null if the request needs a write batch and must go through `run`. */
  respondImmediately<Request extends GroupRequest, Answer>(
    operation: GroupOperation<Request, Answer>,
    request: Request,
    now: Now,
  ): Answer | null {
    if (operation.respondImmediately === undefined || this.#context.writes.isWriting(request.groupId)) return null
    return operation.respondImmediately(this.#context, request, now)
  }

  /** Responds through the call's correlation: immediately, after a commit, or when other members have joined. */
  run<Request extends GroupRequest, Answer>(
    operation: GroupOperation<Request, Answer>,
    call: GroupCall<Request, Answer>,
    currency: 'current' | 'to-be-confirmed' = 'current',
  ): void {
    const { correlation, client, request } = call
    if (
      currency === 'current' &&
      !this.#context.writes.isWriting(request.groupId) &&
      operation.runImmediately?.(this.#context, call) === true
    )
      return
    this.#context.writes.enter(
      request.groupId,
      {
        run: (batch, now) => {
          if (currency === 'to-be-confirmed') batch.write(noOpRecord(request.groupId))
          operation.run(this.#context, { correlation, client, request, batch, now })
          const group = this.#table.get(request.groupId)
          if (group !== null && group.type !== 'classic') this.#context.events.watchProgress(batch, group)
        },
        refuse: (errorCode, now) => {
          operation.abandoned?.(this.#context, request, now)
          this.#outbox.reply(correlation, operation.refused(errorCode, request))
        },
      },
      call.now,
    )
  }

  /** Reads the in-memory state, including uncommitted changes. */
  answer<Request extends GroupRequest, Answer>(question: GroupQuery<Request, Answer>, request: Request): Answer {
    return question.answer(this.#context, request)
  }

  /** Reads once the group has no write in flight, so a failover cannot roll back the result. */
  answerStored<Request extends GroupRequest, Answer>(
    question: GroupQuery<Request, Answer>,
    correlation: Correlation<Answer>,
    request: Request,
    askedAt: Now,
  ): void {
    this.#context.writes.enter(
      request.groupId,
      {
        run: (batch) => batch.reply(correlation, this.answer(question, request)),
        refuse: (errorCode) => this.#outbox.reply(correlation, question.refused(errorCode, request)),
      },
      askedAt,
    )
  }

  /**
   * Commits a no-op record and then reads. The commit proves that this broker was still the leader after the request
   * arrived. The record bypasses the group's write batches, so other requests do not wait for it.
   */
  answerConfirmed<Request extends GroupRequest, Answer>(
    question: GroupQuery<Request, Answer>,
    correlation: Correlation<Answer>,
    request: Request,
  ): void {
    const refuse = (errorCode: number): void => this.#outbox.reply(correlation, question.refused(errorCode, request))
    this.#outbox.append({
      payload: { kind: 'records', records: [noOpRecord(request.groupId)] },
      committed: (now) => this.answerStored(question, correlation, request, now),
      failed: (errorCode) => refuse(coordinatorErrorOf(errorCode)),
      timedOut: () => refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE),
    })
  }

  completeTransaction(correlation: Correlation<ErrorCodeResult>, marker: TransactionMarker): void {
    const { producerId, producerEpoch, coordinatorEpoch, result, transactionVersion } = marker
    if (result === 'commit') this.#offsetMover.savePending(producerId)
    this.#outbox.append({
      payload: { kind: 'marker', producerId, producerEpoch, coordinatorEpoch, result, transactionVersion },
      committed: () => {
        this.#table.endTransaction(producerId, result)
        this.#outbox.reply(correlation, { errorCode: ErrorCode.NONE })
      },
      failed: (errorCode) => this.#outbox.reply(correlation, { errorCode: coordinatorErrorOf(errorCode) }),
      timedOut: () => this.#outbox.reply(correlation, { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE }),
    })
  }

  topicsDeleted(topics: ReadonlySet<string>): void {
    this.#context.removals.topicsDeleted(topics)
  }

  /** Handles topics that entered or left the trash. */
  trashChanged(now: Now): void {
    this.#offsetMover.moveAll(now)
  }

  /** Handles topics that were created, deleted or expanded. `gone` has the IDs that were erased or replaced. */
  topicsChanged(topics: ReadonlySet<string>, now: Now, gone: ReadonlySet<Uuid> = NONE_GONE): void {
    for (const group of this.#table.all()) {
      if (group.type === 'streams' && group.isMadeOf(topics)) streamsTopicsChanged(this.#context, group, now)
      if (group.type === 'share' && group.isConcernedBy(topics, gone)) shareTopicsChanged(this.#context, group, now)
      if (group.type !== 'consumer' || group.memberCount === 0) continue
      if (group.wantedRegexes.size > 0 || group.isReadingAny(topics)) topicsChanged(this.#context, group, now)
    }
  }

  groups(): Iterable<GroupView> {
    return groupViews(this.#table)
  }

  group(groupId: string): GroupView | null {
    const group = this.#table.get(groupId)
    return group && groupView(this.#table, group)
  }

  has(groupId: string): boolean {
    return this.#table.get(groupId) !== null
  }

  addedBytes<Request extends GroupRequest, Answer>(
    operation: GroupOperation<Request, Answer>,
    request: Request,
  ): number {
    return operation.addedBytes?.(request, this.#table, this.#context.image()) ?? 0
  }

  /** The estimated heap usage of the groups. */
  get memoryBytes(): number {
    return this.#table.memoryBytes(this.#context.image())
  }

  /** The number of records that could not be decoded, for logging. */
  get unreadableRecords(): number {
    return this.#replay.unreadableRecords
  }

  replay(record: ReplayedRecord): void {
    this.#replay.record(record)
  }

  replayMarker(marker: ReplayedMarker): void {
    this.#replay.marker(marker)
  }

  /** Restarts all sessions, because members had no coordinator to send heartbeats to. */
  loaded(now: Now): void {
    for (const group of this.#table.all()) {
      if (group.type === 'consumer') resumeConsumerGroup(this.#context, group, now)
      else if (group.type === 'streams') resumeStreamsGroup(this.#context, group, now)
      else if (group.type === 'share') resumeShareGroup(this.#context, group, now)
      else resumeClassicGroup(this.#context, group, now)
    }
    this.#context.removals.start(now)
    this.#offsetMover.moveAll(now)
    if (this.#isRestored) this.#expireMembers(now)
  }

  /**
   * A member that has kept running must return to the restored offsets, because its results from after the restore
   * point are lost. The other members would delay their group until their sessions expire.
   */
  #expireMembers(now: Now): void {
    for (const group of this.#table.all()) {
      if (group.type === 'classic')
        for (const { session } of group.members.values()) this.#timers.schedule(session, now.monotonicMs)
      else
        for (const memberId of group.members.keys())
          group.clocks.set(this.#timers, memberId, 'session', now.monotonicMs)
    }
    this.expire(now)
  }

  nextDeadlineMs(): number | null {
    return this.#timers.nextMs()
  }

  expire(now: Now): void {
    for (let timer = this.#timers.pop(now.monotonicMs); timer !== null; timer = this.#timers.pop(now.monotonicMs)) {
      if (timer.kind === 'offset-expiry') this.#context.removals.expireOffsets(now, this.#context.image())
      else if (timer.kind === 'offset-moves') this.#offsetMover.retry(now)
      else if (timer.kind === 'unused-groups') this.#context.removals.eraseUnused(now)
      else if (timer.kind === 'member' || timer.kind === 'assignment' || timer.kind === 'matching')
        this.#memberTimerPassed(timer, now)
      else this.#classicTimerPassed(timer, now)
    }
  }

  #memberTimerPassed(
    timer: Extract<GroupTimer, { readonly kind: 'member' | 'assignment' | 'matching' }>,
    now: Now,
  ): void {
    const group = this.#table.get(timer.groupId)
    if (timer.kind === 'matching') {
      if (group?.type === 'consumer') matchingTimerPassed(this.#context, group, now)
    } else if (group?.type === 'consumer') timerPassed(this.#context, group, timer, consumerUpkeep, now)
    else if (group?.type === 'streams') timerPassed(this.#context, group, timer, streamsUpkeep, now)
    else if (group?.type === 'share') timerPassed(this.#context, group, timer, shareUpkeep, now)
  }

  #classicTimerPassed(timer: Extract<GroupTimer, { readonly kind: 'session' | 'join' | 'sync' }>, now: Now): void {
    const group = this.#table.get(timer.group.groupId)
    if (group?.type !== 'classic' || group !== timer.group) return
    if (timer.kind === 'session') sessionExpired(this.#context, group, timer.memberId, now)
    else if (timer.kind === 'join') joinTimerPassed(this.#context, group, now)
    else syncTimerPassed(this.#context, group, now)
  }

  takeEffects(): CoordinatorEffect[] {
    return this.#outbox.take()
  }
}

const NONE_GONE: ReadonlySet<Uuid> = new Set()

/** A no-op record: the tombstone of an offset that cannot exist. Compaction removes it eventually. */
function noOpRecord(groupId: string): CoordinatorRecord {
  return offsetTombstone(groupId, '', -1)
}
