/** One pass over the partitions of a consumer fetch: validation, size limits and reads. */
import { TimeSlicer } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { ErrorCode, offset } from '@kavka/protocol'
import type { LeaderEpoch, NodeId, Offset } from '@kavka/protocol'
import type { LogReadOutcome } from '@kavka/storage'
import type { CurrentLeader, FetchParameters, FetchPartition, FetchPartitionResult } from '../api.ts'
import { validatePosition } from '../core/divergence.ts'
import { FetchReadAhead, giveBack, READS_AHEAD_MAX } from './fetch-read-ahead.ts'
import { checkLeaderEpoch, findHosted, hasOtherTopicId } from './partition-lookup.ts'
import type { PartitionDirectory } from './partition-lookup.ts'
import type { LineageRules } from '../feature-ports.ts'
import type { Partition } from '../partition/partition.ts'

export interface FetchReadDependencies {
  readonly directory: PartitionDirectory
  readonly scheduler: Scheduler
  readonly lineageRules?: LineageRules
  /**
   * Returns null to read from this broker. Called only on leaders, for consumers that support follower fetching
   * (KIP-392).
   */
  readonly preferredReadReplica: (partition: Partition, rack: string, fetchOffset: number) => NodeId | null
  /** A follower in maintenance sends its consumers back to the leader, because it is about to be stopped. */
  readonly isAvoided: () => boolean
}

/** Only partitions that have records count, so a fetch of many idle partitions never pauses. */
const READS_PER_TICK_MAX = 500
const NO_RECORDS: readonly Buffer[] = []

type ReadBytes = Pick<LogReadOutcome & { readonly kind: 'read' }, 'records' | 'sizeBytes' | 'memory'>

const NO_RECORD_BYTES: ReadBytes = { records: NO_RECORDS, sizeBytes: 0 }

interface Readable {
  readonly kind: 'readable'
  readonly partition: Partition
  readonly visibleEnd: number
}

interface Settled {
  readonly kind: 'settled'
  readonly result: FetchPartitionResult
}

/** An in-flight file read and the partition state at its start. */
interface InFlightRead {
  readonly partition: Partition
  readonly leaderEpoch: LeaderEpoch
  readonly visibleEnd: number
  readonly outcome: Promise<LogReadOutcome>
}

/**
 * Applies the size limits of KIP-74. The first batch of the first non-empty partition is returned even if it is too
 * large. After that, the partition, request and broker limits are strict.
 */
export class FetchRead {
  readonly results: FetchPartitionResult[] = []
  readonly #parameters: FetchParameters
  readonly #dependencies: FetchReadDependencies
  readonly #ahead = new FetchReadAhead()
  #bytesLeft: number
  #sizeBytes = 0
  #readsSincePause = 0
  /**
   * True if waiting cannot improve the response: after an error, a divergence, a preferred read replica or a reached
   * size limit.
   */
  #isUrgent = false
  /** The latest error from the bucket. It does not end the wait, because clients would retry in a busy loop. */
  #bucketFailure: FetchPartitionResult | null = null

  constructor(parameters: FetchParameters, bytesMax: number, dependencies: FetchReadDependencies) {
    this.#parameters = parameters
    this.#dependencies = dependencies
    this.#bytesLeft = Math.min(parameters.bytesMax, bytesMax)
  }

  get isSatisfied(): boolean {
    return this.#isUrgent || this.#sizeBytes >= this.#parameters.bytesMin
  }

  /** Releases the memory of results that will not be sent. */
  discard(): void {
    for (const { memory } of this.results) memory?.giveBack()
    this.#parameters.memory?.adjust(-this.#sizeBytes)
  }

  /** Reads all partitions. Returns a promise only if it must wait for a file read, memory or a time slice. */
  run(): Promise<void> | null {
    const { memory, partitions } = this.#parameters
    if (memory === undefined) return this.#readRest()
    const partitionBytes = partitions.reduce((sum, wanted) => sum + limitOf(wanted), 0)
    const wantedBytes = Math.min(this.#bytesLeft, partitionBytes)
    const readWithin = (grantedBytes: number): Promise<void> | null => {
      if (grantedBytes < wantedBytes) this.#bytesLeft = grantedBytes
      const settle = (): void => memory.adjust(this.#sizeBytes - grantedBytes)
      const reading = this.#readRest()
      if (reading === null) settle()
      return reading?.then(settle) ?? null
    }
    const granted = memory.reserve(wantedBytes)
    return typeof granted === 'number' ? readWithin(granted) : granted.then((bytes) => readWithin(bytes) ?? undefined)
  }

  #readRest(): Promise<void> | null {
    const { partitions } = this.#parameters
    while (this.results.length < partitions.length) {
      if (this.#readsSincePause >= READS_PER_TICK_MAX) return this.#readRestInNextSlice()
      const wanted = partitions[this.results.length]!
      const next = this.#readPartition(wanted)
      if (next === null) continue
      this.#readAhead()
      return next.outcome.then((outcome) => {
        // After a leader change the log may have been truncated and rewritten with uncommitted records, so validate and
        // read again.
        if (next.partition.leaderEpoch === next.leaderEpoch)
          this.#push(this.#asResult(next.partition, wanted, next.visibleEnd, outcome))
        else giveBack(outcome)
        return this.#readRest() ?? undefined
      })
    }
    return null
  }

  async #readRestInNextSlice(): Promise<void> {
    this.#readsSincePause = 0
    await new TimeSlicer(this.#dependencies.scheduler).next()
    await this.#readRest()
  }

  #readPartition(wanted: FetchPartition): InFlightRead | null {
    const checked = this.#check(wanted)
    const ahead = this.#ahead.take(this.results.length, checked.kind === 'settled' ? null : checked.partition)
    if (checked.kind === 'settled') return this.#push(checked.result)
    const { partition, visibleEnd } = checked
    const outcome = ahead === null ? this.#readNow(checked, wanted) : this.#useOrReread(ahead, checked, wanted)
    if (outcome instanceof Promise) return { partition, leaderEpoch: partition.leaderEpoch, visibleEnd, outcome }
    return this.#push(this.#asResult(partition, wanted, visibleEnd, outcome))
  }

  #readNow({ partition, visibleEnd }: Readable, wanted: FetchPartition): LogReadOutcome | Promise<LogReadOutcome> {
    const startOffset = offset(wanted.fetchOffset)
    const bytesMax = Math.min(limitOf(wanted), Math.max(0, this.#bytesLeft))
    const isFirst = this.#sizeBytes === 0
    if (startOffset >= visibleEnd || (bytesMax === 0 && !isFirst)) return nothingRead(startOffset)
    return partition.records.read({
      startOffset,
      endOffsetMax: offset(visibleEnd),
      bytesMax,
      minimum: isFirst ? 'at-least-one-batch' : 'none',
      isolation: this.#parameters.isolation,
      showsLosses: this.#parameters.showsLosses,
    })
  }

  /** Starts reading the next partitions, as long as their maximum sizes all fit in the response. */
  #readAhead(): void {
    const { partitions, isolation, showsLosses } = this.#parameters
    const current = this.results.length
    let bytesLeft = this.#bytesLeft - limitOf(partitions[current]!)
    for (let index = current + 1; index <= current + READS_AHEAD_MAX && index < partitions.length; index++) {
      const wanted = partitions[index]!
      const bytesMax = limitOf(wanted)
      bytesLeft -= bytesMax
      if (bytesLeft < 0) return
      const checked = this.#ahead.has(index) ? null : this.#check(wanted)
      if (checked?.kind !== 'readable' || bytesMax === 0 || wanted.fetchOffset >= checked.visibleEnd) continue
      const { partition, visibleEnd } = checked
      const range = { startOffset: offset(wanted.fetchOffset), endOffsetMax: offset(visibleEnd), bytesMax }
      this.#ahead.add(index, partition, partition.records.read({ ...range, minimum: 'none', isolation, showsLosses }))
    }
  }

  async #useOrReread(
    ahead: LogReadOutcome | Promise<LogReadOutcome>,
    readable: Readable,
    wanted: FetchPartition,
  ): Promise<LogReadOutcome> {
    const outcome = await ahead
    if (this.#isUsable(outcome, readable, wanted)) return outcome
    giveBack(outcome)
    return this.#readNow(readable, wanted)
  }

  /**
   * A read-ahead result is unusable if this partition must return a whole first batch, or if an earlier oversized batch
   * used up the limit.
   */
  #isUsable(outcome: LogReadOutcome, { visibleEnd }: Readable, { bytesMax }: FetchPartition): boolean {
    if (outcome.kind !== 'read') return true
    const { sizeBytes, nextOffset } = outcome
    if (sizeBytes === 0) return this.#sizeBytes > 0
    return sizeBytes <= Math.min(bytesMax, this.#bytesLeft) && nextOffset <= visibleEnd
  }

  #push(result: FetchPartitionResult): null {
    this.results.push(result)
    this.#bytesLeft -= result.recordsSizeBytes
    this.#sizeBytes += result.recordsSizeBytes
    if (result.recordsSizeBytes > 0) this.#readsSincePause++
    if (result === this.#bucketFailure) return null
    if (result.errorCode !== ErrorCode.NONE || result.divergingEpoch !== null || result.preferredReadReplica !== null) {
      this.#isUrgent = true
    }
    return null
  }

  #check(wanted: FetchPartition): Readable | Settled {
    const found = findHosted(this.#dependencies.directory, wanted.topicPartition)
    if (found.kind === 'error') return settled(failure(found.errorCode, found.currentLeader))
    const { partition } = found
    if (hasOtherTopicId(partition, wanted.topicId)) return settled(failure(ErrorCode.INCONSISTENT_TOPIC_ID, null))
    const fenced = checkLeaderEpoch(partition, wanted.currentLeaderEpoch)
    if (fenced !== null) return settled(failure(fenced.errorCode, fenced.currentLeader))
    if (
      partition.role !== 'leader' &&
      (this.#parameters.followerReads === 'refused' || this.#dependencies.isAvoided())
    ) {
      return settled(failure(ErrorCode.NOT_LEADER_OR_FOLLOWER, partition.currentLeader))
    }
    return this.#checkPosition(partition, wanted)
  }

  #checkPosition(partition: Partition, wanted: FetchPartition): Readable | Settled {
    const preferred = this.#preferred(partition, wanted)
    if (preferred !== null) {
      return settled({ ...this.#result(partition, NO_RECORD_BYTES), preferredReadReplica: preferred })
    }
    if (wanted.fetchOffset < partition.records.startOffset && !partition.records.isInDeletedGap(wanted.fetchOffset))
      return settled(failure(ErrorCode.OFFSET_OUT_OF_RANGE, null))
    const { fetchOffset, lastFetchedEpoch } = wanted
    // The records before the local log are never truncated, so a position among them cannot diverge.
    const isValid =
      fetchOffset < partition.log.logStartOffset ||
      this.#dependencies.lineageRules?.acceptsPosition(partition, fetchOffset, lastFetchedEpoch) === true
    const verdict = isValid ? null : validatePosition(partition.log, fetchOffset, lastFetchedEpoch)
    if (verdict?.kind === 'out-of-range') return settled(failure(ErrorCode.OFFSET_OUT_OF_RANGE, null))
    if (verdict?.kind === 'diverging') {
      const { epoch, endOffset } = verdict
      return settled({ ...this.#result(partition, NO_RECORD_BYTES), divergingEpoch: { epoch, endOffset } })
    }
    return { kind: 'readable', partition, visibleEnd: partition.visibleEnd(this.#parameters.isolation) }
  }

  #preferred(partition: Partition, wanted: FetchPartition): NodeId | null {
    if (partition.role !== 'leader' || this.#parameters.followerReads === 'refused') return null
    return this.#dependencies.preferredReadReplica(partition, this.#parameters.rack, wanted.fetchOffset)
  }

  #asResult(
    partition: Partition,
    wanted: FetchPartition,
    visibleEnd: number,
    outcome: LogReadOutcome,
  ): FetchPartitionResult {
    if (outcome.kind === 'failed') {
      const result = failure(outcome.errorCode, null)
      if (wanted.fetchOffset < partition.log.logStartOffset) this.#bucketFailure = result
      return result
    }
    if (outcome.kind === 'offset-out-of-range') return failure(ErrorCode.OFFSET_OUT_OF_RANGE, null)
    // The replica went offline during the read and has no high watermark to report.
    const offline = offlineFailure(partition)
    if (offline !== null) return offline
    if (outcome.nextOffset < visibleEnd && outcome.isLoading !== true) this.#noteLimit(outcome.sizeBytes, wanted)
    const result = this.#result(partition, outcome)
    return outcome.aborted === undefined ? result : { ...result, abortedTransactions: outcome.aborted }
  }

  /**
   * A size limit excluded available data, so the fetch must not wait. If not even one batch fits, the response counts
   * as full, which avoids reading every remaining partition in search of a smaller batch.
   */
  #noteLimit(sizeBytes: number, wanted: FetchPartition): void {
    this.#isUrgent = true
    if (sizeBytes === 0 && this.#sizeBytes > 0 && this.#bytesLeft < limitOf(wanted)) this.#bytesLeft = 0
  }

  #result(partition: Partition, { records, sizeBytes, memory }: ReadBytes): FetchPartitionResult {
    return {
      errorCode: ErrorCode.NONE,
      highWatermark: partition.highWatermark,
      lastStableOffset: partition.visibleEnd('read_committed'),
      logStartOffset: partition.records.startOffset,
      divergingEpoch: null,
      abortedTransactions: this.#parameters.isolation === 'read_committed' ? [] : null,
      preferredReadReplica: null,
      records,
      recordsSizeBytes: sizeBytes,
      memory: memory ?? null,
      currentLeader: null,
    }
  }
}

/** Clients can send a negative limit, which is not a valid read size. */
function limitOf({ bytesMax }: FetchPartition): number {
  return Math.max(0, bytesMax)
}

function offlineFailure({ current, isStandingBy }: Partition): FetchPartitionResult | null {
  if (current.kind === 'offline') return failure(current.errorCode, null)
  return isStandingBy ? failure(ErrorCode.NOT_LEADER_OR_FOLLOWER, null) : null
}

function nothingRead(nextOffset: Offset): LogReadOutcome {
  return { kind: 'read', records: NO_RECORDS, sizeBytes: 0, nextOffset }
}

function settled(result: FetchPartitionResult): Settled {
  return { kind: 'settled', result }
}

function failure(errorCode: number, currentLeader: CurrentLeader | null): FetchPartitionResult {
  return {
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: null,
    abortedTransactions: null,
    preferredReadReplica: null,
    records: NO_RECORDS,
    recordsSizeBytes: 0,
    memory: null,
    currentLeader,
  }
}
