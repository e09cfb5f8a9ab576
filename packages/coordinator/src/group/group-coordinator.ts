import { RejectionLog } from '@kavka/kernel'
import type { HeapLimit, Logger, Random, Scheduler } from '@kavka/kernel'
import { coordinatorPartitionFor, ErrorCode, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import { isLiveOrRestorable, lostTopicIds, replacedTopicIds } from '@kavka/controller'
import type { MetadataChanges, MetadataImage, MetadataPublisher } from '@kavka/controller'
import type { PartitionView, ReplicaManager } from '@kavka/replication'
import { isCurrentCoordinator } from '../runtime/current-coordinator.ts'
import { LogBackedCoordinator } from '../runtime/log-backed-coordinator.ts'
import type { PartitionState } from '../runtime/log-backed-coordinator.ts'
import type {
  ErrorCodeResult,
  GroupRequestContext,
  GroupView,
  ListGroupsResult,
  ListGroupsFilter,
  TransactionMarker,
} from './group-coordinator-api.ts'
import { filterGroups } from './list-groups.ts'
import { newUuidText } from './member-uuid.ts'
import { GroupMemory } from './group-memory.ts'
import type { GroupMemoryUse } from './group-memory.ts'
import type { GroupOptions } from './group-options.ts'
import type { GroupDefaults } from './core/group-context.ts'
import { GroupPartitionCore } from './core/group-partition-core.ts'
import type { GroupOperation, GroupQuery, GroupRequest } from './core/operation.ts'
import { RebalanceHistory } from './rebalance-history.ts'
import type { Rebalance } from './rebalance-history.ts'

/** Clients allow a JoinGroup request 5 s more than their rebalance timeout. */
const LOAD_WAIT_MS = 3_000

export interface GroupCoordinatorOptions extends GroupOptions {
  readonly offsetsTopicNumPartitions: number
  readonly offsetsCommitTimeoutMs: number
  readonly offsetsLoadBufferSize: number
  /** The heap limit for all groups of this broker, including their offsets. Infinity disables it. */
  readonly groupBytesMax: HeapLimit
}

export interface GroupCoordinatorDependencies {
  readonly replicas: ReplicaManager
  readonly scheduler: Scheduler
  /** Clock for session and offset expiry. Default: `scheduler`. */
  readonly calendar?: Scheduler
  readonly random: Random
  readonly logger: Logger
  image(): MetadataImage
  /** A function, because some of the defaults are dynamic. */
  groupDefaults(): GroupDefaults
  /** Returns false if the broker's lease has expired. The broker may then have been replaced without knowing it. */
  isCurrentBroker(): boolean
  /** Called with the load time of each partition of the internal topic. */
  readonly onLoaded?: (elapsedMs: number) => void
  readonly onShareGroupRebalanced?: () => void
}

/**
 * A broker's group coordinator. It finds the partition that owns a group, does stateless validation, and passes the
 * request to that partition's core. Publish metadata to it after the replica manager.
 */
export class LogBackedGroupCoordinator implements GroupCoordinator, MetadataPublisher {
  readonly #options: GroupCoordinatorOptions
  readonly #dependencies: GroupCoordinatorDependencies
  readonly #coordinator: LogBackedCoordinator<GroupPartitionCore>
  readonly #memory: GroupMemory
  readonly #rebalances = new RebalanceHistory()
  readonly #refusals: RejectionLog

  constructor(options: GroupCoordinatorOptions, dependencies: GroupCoordinatorDependencies) {
    const { replicas, scheduler, calendar = scheduler, random, logger } = dependencies
    this.#options = options
    this.#dependencies = dependencies
    this.#memory = new GroupMemory({ bytesMax: options.groupBytesMax }, { count: () => this.countBytes() })
    this.#refusals = new RejectionLog({ logger, clock: scheduler })
    this.#coordinator = new LogBackedCoordinator(
      {
        topic: GROUP_METADATA_TOPIC,
        writeTimeoutMs: options.offsetsCommitTimeoutMs,
        loadBufferBytes: options.offsetsLoadBufferSize,
      },
      {
        replicas,
        scheduler,
        calendar,
        logger,
        createCore: (partition) =>
          new GroupPartitionCore(options, {
            newUuid: () => newUuidText(random),
            image: () => dependencies.image(),
            isEmptyLog: (topic, partition) => {
              const view = replicas.partition({ topic, partition })
              return view === null ? null : view.log.logEndOffset === view.records.startOffset
            },
            isRestored: isAsRestored(replicas.partition({ topic: GROUP_METADATA_TOPIC, partition })),
            groupDefaults: () => dependencies.groupDefaults(),
            rebalances: this.#rebalances,
            shareGroupRebalanced: () => dependencies.onShareGroupRebalanced?.(),
          }),
        onLoaded: (partition, core, elapsedMs) => this.#loaded(partition, core, elapsedMs),
      },
    )
  }

  isLoaded(partition: number): boolean {
    return this.#coordinator.isLoaded(partition)
  }

  partitionOf(groupId: string): number {
    const topic = this.#dependencies.image().topics.byName.get(GROUP_METADATA_TOPIC)
    return coordinatorPartitionFor(groupId, topic?.partitions.length ?? this.#options.offsetsTopicNumPartitions)
  }

  run<Request extends GroupRequest, Answer>(
    operation: GroupOperation<Request, Answer>,
    client: GroupRequestContext,
    request: Request,
  ): Answer | Promise<Answer> {
    const errorCode = operation.errorOf?.(request, this.#options) ?? ErrorCode.NONE
    if (errorCode !== ErrorCode.NONE) return operation.refused(errorCode, request)
    const partition = this.partitionOf(request.groupId)
    const load = operation.waitsForLoad === true ? this.#coordinator.loadOf(partition, LOAD_WAIT_MS) : null
    if (load === null) return this.#run(partition, operation, client, request)
    return load.then(() => this.#run(partition, operation, client, request))
  }

  #run<Request extends GroupRequest, Answer>(
    partition: number,
    operation: GroupOperation<Request, Answer>,
    client: GroupRequestContext,
    request: Request,
  ): Answer | Promise<Answer> {
    if (this.#lacksRoom(partition, operation, request))
      return operation.refused(ErrorCode.COORDINATOR_NOT_AVAILABLE, request)
    const currency =
      operation.mustBeCurrent !== true || this.#isCurrentCoordinator(partition) ? 'current' : 'to-be-confirmed'
    const atOnce =
      currency === 'current' && operation.respondImmediately !== undefined
        ? this.#respondImmediately(partition, operation, request)
        : null
    if (atOnce !== null) return atOnce
    return this.#coordinator.request<Answer>(
      partition,
      (core, correlation, now) => core.run(operation, { correlation, client, request, now }, currency),
      (code) =>
        operation.refused(this.#isReplaced(partition, operation, code) ? ErrorCode.NOT_COORDINATOR : code, request),
    )
  }

  /**
   * Classic heartbeats succeed while a group is loading. An isolated broker would never finish loading, and would keep
   * accepting heartbeats from members that the new coordinator has already removed.
   */
  #isReplaced<Request extends GroupRequest, Answer>(
    partition: number,
    { mustBeCurrent }: GroupOperation<Request, Answer>,
    errorCode: number,
  ): boolean {
    return (
      errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS &&
      mustBeCurrent === true &&
      !this.#isCurrentCoordinator(partition)
    )
  }

  /** Whether the request would exceed the memory limit. Clients then retry until memory is free. */
  #lacksRoom<Request extends GroupRequest, Answer>(
    partition: number,
    operation: GroupOperation<Request, Answer>,
    request: Request,
  ): boolean {
    const core = operation.addedBytes === undefined ? null : this.#coordinator.coreOf(partition)
    const bytes = core?.addedBytes(operation, request) ?? 0
    if (core === null || bytes <= 0) return false
    const { groupId } = request
    const whose = core.has(groupId) ? 'known' : 'new'
    if (this.#memory.take(bytes, whose, this.#dependencies.scheduler.monotonicMs())) return false
    this.#refusals.write(
      { group: groupId },
      `Rejected a request for a ${whose} group: the group memory limit is reached; delete unused groups, topics or schemas, or increase the node's heap`,
    )
    return true
  }

  #respondImmediately<Request extends GroupRequest, Answer>(
    partition: number,
    operation: GroupOperation<Request, Answer>,
    request: Request,
  ): Answer | null {
    return this.#coordinator.ask<Answer | null>(
      partition,
      (core, now) => core.respondImmediately(operation, request, now),
      (code) => operation.refused(code, request),
    )
  }

  /**
   * Reads state that must not be stale. A broker whose lease has expired may have been replaced as the coordinator, and
   * Kafka would keep serving old state. Kavka first confirms leadership through the replicas, like a Raft read index
   * (Ongaro 2014, §6.4). If that fails, the error makes the client rediscover the coordinator.
   */
  read<Request extends GroupRequest, Answer>(question: GroupQuery<Request, Answer>, request: Request): Promise<Answer> {
    const partition = this.partitionOf(request.groupId)
    const refused = (errorCode: number) => question.refused(errorCode, request)
    const isCurrent = this.#isCurrentCoordinator(partition)
    return this.#coordinator.request<Answer>(
      partition,
      (core, correlation, now) => {
        if (isCurrent) core.answerStored(question, correlation, request, now)
        else core.answerConfirmed(question, correlation, request)
      },
      refused,
    )
  }

  completeTransaction(marker: TransactionMarker): Promise<ErrorCodeResult> {
    return this.#coordinator.request<ErrorCodeResult>(
      marker.partition,
      (core, correlation) => core.completeTransaction(correlation, marker),
      errorAnswer,
    )
  }

  /** Fails while any partition is loading, because a partial list would look complete. */
  listGroups(filter: ListGroupsFilter): ListGroupsResult {
    if (this.#coordinator.isLoading) return { errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, groups: [] }
    return { errorCode: ErrorCode.NONE, groups: filterGroups(this.groups(), filter) }
  }

  *groups(): Iterable<GroupView> {
    for (const core of this.#coordinator.cores()) yield* core.groups()
  }

  group(groupId: string): GroupView | null {
    return this.#coordinator.coreOf(this.partitionOf(groupId))?.group(groupId) ?? null
  }

  rebalancesOf(groupId: string): readonly Rebalance[] {
    const isCoordinatedHere = this.#coordinator.coreOf(this.partitionOf(groupId))?.has(groupId) === true
    return isCoordinatedHere ? this.#rebalances.of(groupId) : []
  }

  /** The heap usage of this broker's groups, and the number of requests rejected by the limit. */
  get memory(): GroupMemoryUse {
    return {
      bytes: this.countBytes(),
      bytesMax: this.#options.groupBytesMax(),
      refusedTotal: this.#memory.refusedTotal,
    }
  }

  /** Scans all groups to estimate their heap usage. */
  countBytes(): number {
    let bytes = 0
    for (const core of this.#coordinator.cores()) bytes += core.memoryBytes
    return bytes
  }

  /** Deletes or saves the offsets of deleted topics, and rebalances the groups whose topics have changed. */
  publish(image: MetadataImage, changes: MetadataChanges, previous: MetadataImage): void {
    const deleted = new Set(Array.from(changes.topicsDeleted.values(), ({ name }) => name))
    const erased = [...changes.topicsDeleted.values()].filter(({ id }) => !isLiveOrRestorable(image, id))
    const gone = new Set([...lostTopicIds(image, changes, previous), ...replacedTopicIds(image, previous)])
    if (erased.length > 0)
      this.#coordinator.askAll((core) => core.topicsDeleted(new Set(erased.map(({ name }) => name))))
    const isRestored = [...changes.topicsCreatedOrChanged].some((id) => previous.trash.has(id))
    if (isRestored || changes.topicsDeleted.size > erased.length || gone.size > erased.length)
      this.#coordinator.askAll((core, now) => core.trashChanged(now))
    const changed = new Set([...resizedTopics(image, changes, previous), ...deleted])
    if (changed.size + gone.size > 0) this.#coordinator.askAll((core, now) => core.topicsChanged(changed, now, gone))
  }

  /** Fails all parked requests with NOT_COORDINATOR. */
  stop(): void {
    this.#coordinator.stop()
  }

  partitionCount(state: PartitionState): number {
    return this.#coordinator.countOf(state)
  }

  #loaded(partition: number, core: GroupPartitionCore, elapsedMs: number): void {
    this.#dependencies.onLoaded?.(elapsedMs)
    if (core.unreadableRecords === 0) return
    this.#dependencies.logger.warn(
      { topic: GROUP_METADATA_TOPIC, partition, records: core.unreadableRecords },
      'Skipped malformed records while loading group metadata',
    )
  }

  #isCurrentCoordinator(partition: number): boolean {
    return isCurrentCoordinator(GROUP_METADATA_TOPIC, partition, this.#dependencies)
  }
}

function errorAnswer(errorCode: number): ErrorCodeResult {
  return { errorCode }
}

/** Returns the topics that are new or have more partitions. Most topic changes only affect leaders and replicas. */
function resizedTopics(
  { topics }: MetadataImage,
  { topicsCreatedOrChanged, topicsDeleted }: MetadataChanges,
  previous: MetadataImage,
): Set<string> {
  const names = new Set<string>()
  for (const id of topicsCreatedOrChanged) {
    const topic = topics.byId.get(id)
    if (
      topic !== undefined &&
      (topicsDeleted.has(id) || topic.partitions.length !== previous.topics.byId.get(id)?.partitions.length)
    )
      names.add(topic.name)
  }
  return names
}

/**
 * The group coordinator's interface for handlers and metrics. Inputs use the field names of Kafka's messages, so
 * decoded requests can be passed directly. Failures are returned as error codes: NOT_COORDINATOR after a move,
 * COORDINATOR_LOAD_IN_PROGRESS while loading, and COORDINATOR_NOT_AVAILABLE after a failed write.
 */
export interface GroupCoordinator {
  /** Partition of `__consumer_offsets` that owns the group. */
  partitionOf(groupId: string): number
  /**
   * Runs an operation from `core/operations`. Returns a promise if the response waits for other members or for the log.
   */
  run<Request extends GroupRequest, Answer>(
    operation: GroupOperation<Request, Answer>,
    client: GroupRequestContext,
    request: Request,
  ): Answer | Promise<Answer>
  read<Request extends GroupRequest, Answer>(question: GroupQuery<Request, Answer>, request: Request): Promise<Answer>
  /**
   * Writes a transaction's marker to a partition of `__consumer_offsets` and applies or drops its pending
   * offsets.
   */
  completeTransaction(marker: TransactionMarker): Promise<ErrorCodeResult>
  listGroups(filter: ListGroupsFilter): ListGroupsResult
  /** The groups of all loaded partitions, for metrics. Consume the result immediately. */
  groups(): Iterable<GroupView>
  /** Null unless this broker has loaded the group. */
  group(groupId: string): GroupView | null
  /** The group's latest rebalances, newest first. Empty unless this broker is the group's coordinator. */
  rebalancesOf(groupId: string): readonly Rebalance[]
}

function isAsRestored(view: PartitionView | null): boolean {
  return view?.role === 'leader' && view.lineage.loaded?.nextOffset === view.log.logEndOffset
}
