/** A fake replica manager with one in-memory partition. The test controls the append results. */
import { NO_LINEAGE } from '@kavka/controller'
import { batchRecordCount, ErrorCode, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type {
  AppendRequest,
  AppendResult,
  LeadershipListener,
  PartitionView,
  PartitionWatch,
  ReplicaManager,
} from '@kavka/replication'
import type { LogReadOutcome, LogReadRequest } from '@kavka/storage'

export class ScriptedReplicas {
  readonly topic: string
  readonly batches: { readonly baseOffset: number; readonly count: number; readonly bytes: Buffer }[] = []
  #highWatermark = 0
  readonly #watches = new Set<PartitionWatch>()
  maxMessageBytes = 1_048_588
  role: 'leader' | 'follower' = 'leader'
  readonly requests: AppendRequest[] = []
  /**
   * `commit` commits immediately. `hold` appends and responds when `release` is called. A number makes the append fail
   * with that error code, without appending.
   */
  next: 'commit' | 'hold' | number = 'commit'
  /** If set, reads wait for this promise. */
  gate: Promise<void> | null = null
  reads = 0
  readFailure: string | null = null
  #listener: LeadershipListener | null = null
  #held: { resolve(result: AppendResult): void; readonly baseOffset: number }[] = []

  constructor(topic: string) {
    this.topic = topic
  }

  get asReplicaManager(): ReplicaManager {
    return this as unknown as ReplicaManager
  }

  get logEndOffset(): number {
    const last = this.batches.at(-1)
    return last === undefined ? 0 : last.baseOffset + last.count
  }

  get highWatermark(): number {
    return this.#highWatermark
  }

  set highWatermark(offset: number) {
    this.#highWatermark = offset
    for (const watch of this.#watches) watch.partitionChanged()
  }

  watch(_topicPartition: unknown, watch: PartitionWatch): () => void {
    this.#watches.add(watch)
    return () => void this.#watches.delete(watch)
  }

  get heldCount(): number {
    return this.#held.length
  }

  onLeadership(_topic: string, listener: LeadershipListener): void {
    this.#listener = listener
  }

  elect(partition: number, epoch: number): void {
    this.role = 'leader'
    this.#listener!.elected(partition, epoch as LeaderEpoch)
  }

  resign(partition: number, epoch: number): void {
    this.role = 'follower'
    this.#listener!.resigned(partition, epoch as LeaderEpoch)
  }

  /** Always the same live object, because coordinators keep a reference to it. */
  #view: PartitionView | null = null

  partition(): PartitionView {
    this.#view ??= this.#newView()
    return this.#view
  }

  #newView(): PartitionView {
    const config = Object.defineProperty({}, 'maxMessageBytes', { get: () => this.maxMessageBytes })
    const log = Object.defineProperties(
      { config, logStartOffset: 0, read: (request: LogReadRequest) => this.#read(request) },
      { logEndOffset: { get: () => this.logEndOffset } },
    )
    const view = Object.defineProperties(
      {
        topicPartition: { topic: this.topic, partition: 0 },
        log,
        lineage: NO_LINEAGE,
        records: { startOffset: 0, read: log.read },
      },
      { role: { get: () => this.role }, highWatermark: { get: () => this.highWatermark } },
    )
    return view as unknown as PartitionView
  }

  append(request: AppendRequest): Promise<readonly AppendResult[]> {
    this.requests.push(request)
    if (typeof this.next === 'number') return Promise.resolve([resultOf(this.next, -1)])
    const baseOffset = this.place(request.entries[0]!.records)
    if (this.next === 'commit') {
      this.highWatermark = this.logEndOffset
      return Promise.resolve([resultOf(ErrorCode.NONE, baseOffset)])
    }
    return new Promise((resolve) => {
      this.#held.push({ resolve: (result) => resolve([result]), baseOffset })
    })
  }

  /** Appends a batch as if a previous leader had written it. */
  place(bytes: Buffer): number {
    const baseOffset = this.logEndOffset
    setBaseOffsetAndLeaderEpoch(bytes, 0, baseOffset, 0)
    this.batches.push({ baseOffset, count: batchRecordCount(bytes, 0), bytes })
    return baseOffset
  }

  /** Completes a held append, by default the oldest. */
  release(errorCode: number = ErrorCode.NONE, index = 0): void {
    const [held] = this.#held.splice(index, 1)
    if (errorCode === ErrorCode.NONE) this.highWatermark = this.logEndOffset
    held!.resolve(resultOf(errorCode, errorCode === ErrorCode.NONE ? held!.baseOffset : -1))
  }

  /** Simulates a failover that loses the records above the high watermark. */
  truncateToHighWatermark(): void {
    while ((this.batches.at(-1)?.baseOffset ?? -1) >= this.highWatermark) this.batches.pop()
  }

  async #read({ startOffset, endOffsetMax, bytesMax }: LogReadRequest): Promise<LogReadOutcome> {
    this.reads++
    await this.gate
    if (this.readFailure !== null)
      return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: this.readFailure }
    const from = this.batches.findIndex(({ baseOffset, count }) => baseOffset + count > startOffset)
    const records: Buffer[] = []
    let sizeBytes = 0
    let nextOffset: number = startOffset
    for (const batch of from === -1 ? [] : this.batches.slice(from)) {
      if (batch.baseOffset >= endOffsetMax || (records.length > 0 && sizeBytes + batch.bytes.length > bytesMax)) break
      records.push(batch.bytes)
      sizeBytes += batch.bytes.length
      nextOffset = batch.baseOffset + batch.count
    }
    return { kind: 'read', records, sizeBytes, nextOffset: nextOffset as Offset }
  }
}

function resultOf(errorCode: number, baseOffset: number): AppendResult {
  return {
    errorCode,
    errorMessage: null,
    baseOffset,
    endOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: 0,
    recordErrors: [],
    currentLeader: null,
  }
}
