/**
 * Runs on the leader of the schemas topic, which is the registry's only writer. It decides one command at a time and
 * appends only if the log still ends where the decision was made. A former leader cannot commit, so it is fenced.
 */
import { inSlices, success } from '@kavka/kernel'
import { ErrorCode, errorName } from '@kavka/protocol'
import { Mutex } from 'async-mutex'
import { decide, isCommand } from '../decisions/decide.ts'
import type { RegistryNode, RegistryOptions, SchemasTopic } from '../registry-node.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from '../state/errors.ts'
import type { RecordText } from '../state/records.ts'
import type { IdReservation } from './id-reservation.ts'
import { unavailable } from './leader-client.ts'
import type { LeaderReply, LeaderRequest, LogSlice, ReadRequest, WriteRequest, Written } from './leader-client.ts'
import type { LogFollower } from './log-follower.ts'
import { checkSoleWriter } from './other-registries.ts'
import { batchesOf, loggedRecordsOf } from './record-batches.ts'

const PENDING_WRITES_MAX = 1_000

type WriteReply = LeaderReply<RegistryResult<Written>>

export class LeaderService {
  readonly #options: RegistryOptions
  readonly #node: RegistryNode
  readonly #follower: LogFollower
  readonly #reservation: IdReservation
  readonly #writes = new Mutex()
  #pendingWrites = 0

  constructor(options: RegistryOptions, node: RegistryNode, follower: LogFollower, reservation: IdReservation) {
    this.#reservation = reservation
    this.#options = options
    this.#node = node
    this.#follower = follower
  }

  serve(request: LeaderRequest): Promise<LeaderReply<unknown>> {
    return request.kind === 'read' ? this.#read(request) : this.#enqueue(request)
  }

  async #read({ topicId, offset }: ReadRequest): Promise<LeaderReply<LogSlice>> {
    const { replica } = this.#node
    // A leader that is being reassigned away keeps its lease.
    const hasLease = replica.holdsLease() && this.#node.topic()?.isReassigning === false
    const isConfirmed = hasLease || (await this.#node.confirmMetadata())
    if (this.#ledTopic() === null) return this.#notLeader()
    const read = await replica.read(topicId, offset)
    if (!read.ok)
      return unavailable('STORE_FAILED', `Failed to read ${this.#options.topic}-0: ${errorName(read.error)}`)
    const { nextOffset, endOffset, epochs } = read.value
    const records = loggedRecordsOf(read.value, this.#options.clusterId)
    const hasGaps = records.length < nextOffset - offset
    return success({ records, nextOffset, endOffset, epochs, isConfirmed, hasGaps })
  }

  async #enqueue(request: WriteRequest): Promise<WriteReply> {
    if (!isCommand(request.command))
      return success(
        rejected('FORWARDING_FAILED', `Broker ${this.#options.nodeId} does not support this operation; upgrade it`),
      )
    if (this.#pendingWrites >= PENDING_WRITES_MAX)
      return success(
        rejected('TOO_MANY_WRITES', `The schema registry has ${PENDING_WRITES_MAX} pending writes; retry later`),
      )
    const deadlineMs = this.#node.scheduler.monotonicMs() + request.timeoutMs
    this.#pendingWrites++
    return this.#writes.runExclusive(() => this.#write(request, deadlineMs)).finally(() => this.#pendingWrites--)
  }

  async #write({ command }: WriteRequest, deadlineMs: number): Promise<WriteReply> {
    if (this.#ledTopic() === null) return this.#notLeader()
    if (this.#node.scheduler.monotonicMs() >= deadlineMs) return this.#timedOut()
    const caughtUp = await this.#follower.catchUp()
    if (!caughtUp.ok) return unavailable('STORE_FAILED', caughtUp.error.message)
    const topic = this.#ledTopic()
    // Other catch-ups advance the replay during the waits below.
    const replay = { ...this.#follower.current }
    if (topic === null || topic.id !== replay.topicId) return this.#notLeader()
    const bytesMax = this.#options.writableBytesMax
    const contents = { ...replay, idFloor: this.#reservation.floorOf(topic.id), bytesMax }
    const decision = await inSlices(this.#node.scheduler, decide(contents, command))
    if (!decision.ok) return success(decision)
    const { changes, result } = decision.value
    if (changes.length === 0) return success(success({ result, hasChanged: false }))
    const records = replay.state.recordsOf(changes)
    if (topic.readOnlyReason != null) return success(rejected('NOT_PERMITTED', topic.readOnlyReason))
    const sole = await checkSoleWriter(this.#options, this.#node, replay)
    if (!sole.ok) return sole
    const allowed = sole.value.ok ? this.#checkTopic(topic) : sole.value
    if (!allowed.ok) return success(allowed)
    const ids = changes.map((change) => (change.type === 'SCHEMA' ? (change.value?.id ?? 0) : 0))
    const reserved = await this.#reservation.cover(
      topic.id,
      ids.reduce((highest, id) => Math.max(highest, id)),
    )
    if (!reserved.ok) return reserved
    const appended = await this.#append(topic, replay.offset, records, deadlineMs)
    if (!appended.ok) return appended
    if (!appended.value.ok) return success(appended.value)
    if (replay.foreignTailMs !== null)
      this.#node.logger.info(
        `The schema registry now writes to ${this.#options.topic}, which holds another registry's records`,
      )
    return success(success({ result, hasChanged: true }))
  }

  async #append(
    { id }: SchemasTopic,
    startOffset: number,
    records: readonly RecordText[],
    deadlineMs: number,
  ): Promise<LeaderReply<RegistryResult<void>>> {
    const { scheduler, replica } = this.#node
    const { topic, clusterId } = this.#options
    let offset = startOffset
    for (const { bytes, recordCount } of batchesOf(records, clusterId, scheduler.wallMs())) {
      const isStarted = offset > startOffset
      const remainingMs = Math.ceil(deadlineMs - scheduler.monotonicMs())
      if (remainingMs <= 0) return this.#timedOut(isStarted)
      const errorCode = await replica.appendAt(id, offset, bytes, remainingMs)
      if (errorCode === null)
        return unavailable(
          'STORE_FAILED',
          `Partition ${topic}-0 has uncommitted records, another writer or a new leader`,
          isStarted,
        )
      if (errorCode === ErrorCode.MESSAGE_TOO_LARGE || errorCode === ErrorCode.RECORD_LIST_TOO_LARGE)
        return success(rejected('TOO_LARGE', `The record exceeds max.message.bytes of topic ${topic}`))
      if (errorCode === ErrorCode.REQUEST_TIMED_OUT) return this.#timedOut(true)
      if (errorCode !== ErrorCode.NONE) {
        const mayBeApplied = isStarted || errorCode !== ErrorCode.NOT_ENOUGH_REPLICAS
        return unavailable('STORE_FAILED', `Failed to write to ${topic}-0: ${errorName(errorCode)}`, mayBeApplied)
      }
      offset += recordCount
    }
    return success(success(undefined))
  }

  /** A copy of another registry's topic often has the cluster's default settings. */
  #checkTopic({ partitionCount, isCompacted }: SchemasTopic): RegistryResult<void> {
    const { topic } = this.#options
    if (partitionCount !== 1)
      return rejected(
        'STORE_FAILED',
        `Topic ${topic} has ${partitionCount} partitions, but the schema registry needs exactly one`,
      )
    return isCompacted
      ? success(undefined)
      : rejected(
          'STORE_FAILED',
          `Retention would delete schemas from topic ${topic}. Run: kavka config set topic ${topic} cleanup.policy=compact`,
        )
  }

  #ledTopic(): SchemasTopic | null {
    const topic = this.#node.topic()
    return topic?.leaderId === this.#options.nodeId ? topic : null
  }

  #notLeader(): LeaderReply<never> {
    return unavailable('NO_LEADER', `Broker ${this.#options.nodeId} is not the leader of ${this.#options.topic}-0`)
  }

  #timedOut(mayBeApplied = false): LeaderReply<never> {
    return unavailable('TIMED_OUT', `The write to ${this.#options.topic}-0 timed out`, mayBeApplied)
  }
}
