/** One membership in the group, from joining until the consumer stops or crashes. It owns its core consumer. */
import { DeadlineError, OffsetTime } from '@kavka/client'
import type { Consumer, OffsetToCommit, Restart } from '@kavka/client'
import { TimeSlicer } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { Emitter } from '../base/emitter.ts'
import type { HandlerTimeout } from '../base/handler-timeout.ts'
import { KafkaJSNonRetriableError, KafkaJSProtocolError } from '../errors/kafkajs-errors.ts'
import { protocolError, translateError } from '../errors/translate-error.ts'
import type { PartitionAssigner } from '../types/assigners.ts'
import type { TopicPartition, TopicPartitions } from '../types/consumer.ts'
import type { Logger } from '../types/logger.ts'
import type { ConsumerGroupMetadata } from '../types/producer.ts'
import { Commits } from './commits.ts'
import { keyOf } from './controls.ts'
import type { Controls } from './controls.ts'
import { Dispatcher } from './dispatcher.ts'
import { byTopic, GroupEvents } from './group-events.ts'
import { defaultOffset, joinProtocolsOf } from './join-protocols.ts'
import { OwnedPartition } from './owned-partition.ts'
import type { Selection } from './partition-arguments.ts'
import type { RunSettings } from './settings.ts'
import { startsAtBeginning } from './subscriptions.ts'
import type { SubscribedTopic } from './subscriptions.ts'
import { startWatchdog } from './watchdog.ts'

export interface SessionDeps {
  readonly emitter: Emitter
  readonly logger: Logger
  readonly assigners: readonly PartitionAssigner[]
  readonly topics: ReadonlyMap<string, SubscribedTopic>
  readonly settings: RunSettings
  readonly handlerTimeout: HandlerTimeout
  readonly controls: Controls
  readonly setPaused: (selections: readonly Selection[], isPaused: boolean) => void
  /** Called once, before the first handler. */
  readonly started: () => void
}

/** An idle consumer wakes up this often to check whether its topics have changed. */
const IDLE_WAIT_MS = 1_000
/** An offline partition delays the start of the other ones for this long. */
const START_WAIT_MS = 5_000

export class Session {
  readonly #core: Consumer
  readonly #deps: SessionDeps
  readonly #owned = new Map<string, OwnedPartition>()
  readonly #commits: Commits
  readonly #dispatcher: Dispatcher
  readonly #events: GroupEvents
  readonly #slice: TimeSlicer
  /** The identity at the last assignment, or null before the first one. */
  #assignedAs: Consumer['groupMetadata'] | null = null
  /** True from the loss of the partitions until their handlers have ended and the member has joined again. */
  #isFenced = false
  /** Infinite until the first assignment. */
  #startDeadlineMs = Infinity
  #isEnding = false
  /** Set from a handler's deadline until all handlers have returned. Resolves when the partitions are dropped. */
  #expiry: Promise<void> | null = null
  /** Ends the wait of `#drain`. */
  #abandonHandlers = (): void => {}
  #failure: Error | null = null
  #isUnreachable = false

  constructor(core: Consumer, deps: SessionDeps) {
    const { emitter, logger, settings, setPaused } = deps
    this.#core = core
    this.#deps = deps
    this.#commits = new Commits(core, this.#owned, emitter, settings)
    this.#events = new GroupEvents(core, emitter, logger.namespace('ConsumerGroup'))
    this.#slice = new TimeSlicer(core.client.scheduler)
    this.#dispatcher = new Dispatcher({
      core,
      emitter,
      settings,
      setPaused,
      commits: this.#commits,
      handlerTimeout: deps.handlerTimeout,
      slice: this.#slice,
      logger: logger.namespace('Runner'),
      isRunning: () => !this.#isEnding && this.#expiry === null,
      commitOffsets: (offsets) => this.commitOffsets(offsets),
      flush: () => this.#flush(),
      autoCommit: () => this.#autoCommit(),
      fail: (error) => this.#fail(error),
    })
  }

  /** Consumes until `stop` or a failure, and then leaves the group. Resolves with the failure, or with null. */
  async run(): Promise<Error | null> {
    const watchdog = startWatchdog({
      core: this.#core,
      dispatcher: this.#dispatcher,
      handlerTimeout: this.#deps.handlerTimeout,
      logger: this.#deps.logger.namespace('Runner'),
      expire: () => (this.#expiry = this.#expire()),
    })
    const isIdle = (): boolean => this.#dispatcher.partitions.every(({ isPaused }) => isPaused)
    try {
      this.#subscribe()
      await this.#start()
      while (!this.#isEnding) {
        await this.#core.prefetch(Math.min(IDLE_WAIT_MS, this.#events.reportIdleFetches(isIdle)))
        if (this.#followMoves()) void this.#autoCommit()
        this.#dispatcher.dispatch()
        await this.#slice.next()
        // The next `prefetch` joins the group again.
        if (this.#expiry !== null) await this.#drain()
      }
    } catch (error) {
      this.#fail(error)
    }
    await this.#drain()
    watchdog.cancel()
    await this.#release([...this.#owned.values()])
    if (this.#isUnreachable) this.#core.abort()
    else await this.#core.close().catch((error: unknown) => this.#fail(error))
    // kafkajs wraps a broker's error once the consumer has joined, and applications then inspect `cause`.
    const failure = this.#failure
    const isWrapped = this.#assignedAs !== null && failure instanceof KafkaJSProtocolError && !failure.retriable
    return isWrapped ? new KafkaJSNonRetriableError(failure, { cause: failure }) : failure
  }

  stop(): void {
    this.#isEnding = true
    if (this.#expiry !== null) this.#abandonHandlers()
    this.#core.wakeup()
  }

  /** Commits the records that were handled in time, and lets the other members have the partitions. */
  async #expire(): Promise<void> {
    for (const batch of this.#dispatcher.batches) batch.isExpired = true
    for (const one of this.#owned.values()) one.ownership = 'lost'
    if (this.#isEnding) this.#abandonHandlers()
    this.#core.wakeup()
    await this.#autoCommit()
    // After a failure, the instance ID may belong to another member.
    this.#core.expire({ removesStaticMember: this.#failure === null })
  }

  /** Waits for the running handlers. A session that ends does not wait beyond their deadline. */
  async #drain(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#abandonHandlers = resolve
      if (this.#isEnding && this.#expiry !== null) resolve()
      else this.#dispatcher.drained().then(resolve, reject)
    })
    await this.#expiry
    if (!this.#isEnding) this.#expiry = null
  }

  get clusterId(): string | null {
    return this.#core.client.cluster.clusterId
  }

  /** A fenced member keeps its old identity, because the coordinator accepts transactional offsets that have none. */
  get groupMetadata(): ConsumerGroupMetadata | null {
    if (this.#assignedAs === null) return null
    const { groupId, generation, memberId, groupInstanceId } = this.#isFenced
      ? this.#assignedAs
      : this.#core.groupMetadata
    return { groupId, generationId: generation, memberId, groupInstanceId }
  }

  get paused(): TopicPartitions[] {
    return byTopic([...this.#owned.values()].filter(({ isPaused }) => isPaused).map(({ partition }) => partition))
  }

  async commitOffsets(offsets: readonly OffsetToCommit[]): Promise<void> {
    if (this.#isFenced || this.#expiry !== null || this.#assignedAs === null)
      throw protocolError(ErrorCode.UNKNOWN_MEMBER_ID)
    await this.#commits.commit(offsets).catch((error: unknown) => {
      throw translateError(error)
    })
  }

  /** Applies the application's pauses and seeks to the partitions that this member owns. */
  applyControls(): void {
    const { controls } = this.#deps
    for (const one of this.#owned.values()) {
      one.isPaused = controls.isPaused(one.partition)
      if (one.isPaused) this.#core.pause([one.partition])
      else this.#core.resume([one.partition])
      const offset = controls.takeSeek(one.partition)
      if (offset === undefined) continue
      if (offset < 0) this.#core.seekToTime(one.partition, offset)
      else this.#core.seek(one.partition, offset)
      one.seeks++
      one.soughtOffset = offset
      one.isStuck = false
      one.hasMoved = true
    }
    this.#core.wakeup()
  }

  #subscribe(): void {
    const { assigners, logger } = this.#deps
    const topics = [...this.#deps.topics.keys()]
    const { groupId } = this.#core.groupMetadata
    if (topics.length === 0)
      logger
        .namespace('Consumer')
        .warn(
          'The consumer has no topics. Call subscribe before run, with a name or with a pattern that matches a topic',
          { groupId },
        )
    this.#core.subscribe(
      topics,
      {
        assigned: (partitions) => this.#assigned(partitions),
        revoked: (partitions) => this.#revoked(partitions),
        lost: () => this.#dispatcher.drained(),
      },
      {
        ...this.#events.hooks,
        staysWhenIdle: true,
        protocols: joinProtocolsOf(assigners, this.#core.client, { groupId, logger, topics }),
        resetTime: (partition) => this.#resetTime(partition),
        neverSkips: (restart) => this.#restarted(restart),
        fenced: (partitions) => this.#fenced(partitions),
      },
    )
  }

  /** Waits until the log end offsets are known, so that a record that is sent after `await run()` is not skipped. */
  async #start(): Promise<void> {
    const { topics, started } = this.#deps
    const isLookingUp = ({ partition }: OwnedPartition): boolean =>
      topics.get(partition.topic)?.fromBeginning === false && this.#core.position(partition) === null
    while (this.#assignedAs === null || this.#owned.values().some(isLookingUp)) {
      if (this.#isEnding) return
      if (this.#core.client.scheduler.monotonicMs() >= this.#startDeadlineMs) break
      await this.#core.prefetch(IDLE_WAIT_MS)
      await this.#slice.next()
    }
    started()
    // The caller of `run` may seek or pause before the first handler runs.
    await this.#slice.next()
    this.#core.wakeup()
  }

  #assigned(partitions: readonly TopicPartition[]): void {
    const { topics } = this.#deps
    if (this.#assignedAs === null) this.#startDeadlineMs = this.#core.client.scheduler.monotonicMs() + START_WAIT_MS
    this.#assignedAs = this.#core.groupMetadata
    this.#isFenced = false
    for (const { topic, partition } of partitions)
      if (topics.has(topic)) this.#owned.set(keyOf({ topic, partition }), new OwnedPartition({ topic, partition }))
    this.#dispatcher.partitions = [...this.#owned.values()]
    this.applyControls()
    this.#events.joined([...topics.keys()])
  }

  /** The group waits until the running handlers have ended and their records are committed. */
  async #revoked(partitions: readonly TopicPartition[]): Promise<void> {
    const revoked = this.#ownedOf(partitions)
    for (const one of revoked) one.ownership = 'revoking'
    await Promise.all(revoked.map(async ({ running }) => running))
    await this.#release(revoked)
  }

  #fenced(partitions: readonly TopicPartition[]): void {
    this.#isFenced = true
    for (const one of this.#ownedOf(partitions)) one.ownership = 'lost'
    for (const one of partitions) this.#owned.delete(keyOf(one))
    this.#events.rebalancing(this.#assignedAs ?? this.#core.groupMetadata)
  }

  async #release(partitions: readonly OwnedPartition[]): Promise<void> {
    this.#followMoves()
    if (partitions.length > 0) await this.#autoCommit()
    for (const { partition } of partitions) this.#owned.delete(keyOf(partition))
    for (const one of partitions) one.ownership = 'lost'
  }

  #ownedOf(partitions: readonly TopicPartition[]): OwnedPartition[] {
    return partitions.flatMap((one) => this.#owned.get(keyOf(one)) ?? [])
  }

  #resetTime(partition: TopicPartition): number {
    const fromBeginning = startsAtBeginning(this.#deps.topics.get(partition.topic)!, partition, this.#core.client)
    const one = this.#owned.get(keyOf(partition))
    // The owner commits the start too, because the group's first commit omits a partition that was offline.
    if (one !== undefined) one.hasMoved ||= !fromBeginning && this.#deps.settings.autoCommit
    return defaultOffset({ fromBeginning })
  }

  #restarted(restart: Restart): void {
    const one = this.#owned.get(keyOf(restart))
    if (one === undefined) return
    one.hasMoved = true
    const { topic, offset, logStartOffset } = restart
    // An application that seeks beyond the end has asked to skip the records.
    const isSought = offset !== null && offset === one.soughtOffset && offset > logStartOffset
    if (isSought && !this.#deps.topics.get(topic)!.fromBeginning) this.#core.seekToTime(restart, OffsetTime.LATEST)
    else this.#events.restarted(restart)
  }

  /** Returns true if a seek or an offset reset has given a partition a new offset to commit. */
  #followMoves(): boolean {
    let hasFollowed = false
    for (const one of this.#owned.values()) {
      const position = one.hasMoved && one.running === null ? this.#core.position(one.partition) : null
      if (position === null) continue
      one.next = position
      one.hasMoved = false
      hasFollowed = true
    }
    return hasFollowed
  }

  async #autoCommit(): Promise<void> {
    if (this.#deps.settings.autoCommit) await this.#flush()
  }

  async #flush(): Promise<void> {
    if (!this.#isUnreachable) await this.#commits.flush().catch((error: unknown) => this.#fail(error))
  }

  #fail(cause: unknown): void {
    const error = translateError(cause)
    // A further request would only use up its retries too.
    this.#isUnreachable ||= cause instanceof DeadlineError
    if (!this.#isEnding) this.#failure = error
    else
      this.#deps.logger.namespace('Consumer').warn(`Failed to stop cleanly: ${error.message}`, { stack: error.stack })
    this.stop()
  }
}
