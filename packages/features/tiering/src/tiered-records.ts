/** The records of a tiered replica: the local log, preceded by the records that only the bucket has. */
import type { TierPartition } from '@kavka/controller'
import { failure, success } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import { epochBefore, RecordStore } from '@kavka/replication'
import type { LogRestart, Reading, TimestampLookup } from '@kavka/replication'
import type { LogReadRequest, MissingBatches, ReplicaBatches } from '@kavka/storage'
import type { ReplicaTier } from './replica-tier.ts'

export class TieredRecords extends RecordStore {
  readonly tier: ReplicaTier

  constructor(tier: ReplicaTier) {
    super(tier.view.log)
    this.tier = tier
  }

  /** A follower may learn of the first upload later than of the local deletion that followed it. */
  override get startOffset(): Offset {
    return (this.uploaded?.startOffset ?? (this.tier.view.role === 'leader' ? this.log.logStartOffset : 0)) as Offset
  }

  override get uploaded(): TierPartition | null {
    return this.tier.state
  }

  override read(request: LogReadRequest): Reading {
    const isRemote = (): boolean => request.startOffset < this.log.logStartOffset
    if (request.startOffset < this.startOffset) return { kind: 'offset-out-of-range' }
    if (isRemote()) return this.#readBucket(request)
    const reading = this.log.read(request)
    if (!(reading instanceof Promise)) return reading
    // Local retention can pass the offset during the read.
    return reading.then((outcome) =>
      outcome.kind === 'offset-out-of-range' && isRemote() ? this.tier.view.records.read(request) : outcome,
    )
  }

  override nextDownload(timeoutMs: number): Promise<void> {
    return this.tier.nextDownload(timeoutMs)
  }

  override offsetForTimestamp(timestampMs: number): Promise<TimestampLookup> {
    return this.#withStableLocalStart(async () => {
      const remote = await this.#searchBucket(timestampMs)
      if (!remote.ok || remote.value !== null) return remote
      // Like a read, the lookup waits until the leader knows whether the bucket has the offsets before the local log.
      if ((this.uploaded?.endOffset ?? Infinity) < this.log.logStartOffset)
        return failure(ErrorCode.OFFSET_NOT_AVAILABLE)
      return super.offsetForTimestamp(timestampMs)
    })
  }

  override offsetOfMaxTimestamp(): Promise<TimestampLookup> {
    return this.#withStableLocalStart(async () => {
      const local = await super.offsetOfMaxTimestamp()
      const remoteMs = this.uploaded?.maxTimestampMs ?? -1
      if (!local.ok || remoteMs < Math.max(0, local.value?.timestampMs ?? 0)) return local
      const remote = await this.#searchBucket(remoteMs)
      return remote.ok && remote.value === null ? local : remote
    })
  }

  override knownCorruption(): string | null {
    const loss = this.log.corruption === null ? this.tier.reader.knownLoss() : null
    return loss === null ? super.knownCorruption() : `${loss}. Run \`kavka bucket check --verify\``
  }

  override batchesFor(missing: MissingBatches): Promise<ReplicaBatches> {
    return this.tier.batchesFor(missing)
  }

  override elected(): void {
    this.tier.elected()
  }

  override raiseStartOffset(offset: number, timeoutMs: number): Promise<number> {
    return this.tier.raiseStartOffset(Math.max(offset, this.startOffset), timeoutMs)
  }

  override followLogStart(offset: Offset): void {
    if (this.tier.followerDeletion.mayDeleteBefore(offset)) super.followLogStart(offset)
  }

  /** The leader has not validated the records below `offset`. After an unclean election, the bucket can differ. */
  override planRestart(offset: Offset): LogRestart | null {
    const { log, tier } = this
    const committedEnd = Math.min(offset, log.highWatermark)
    // The high watermark lags, so an unclean election may have lost acknowledged records above it.
    const restart: LogRestart | null =
      committedEnd < offset ? { reason: 'tier-divergence', keptOffset: committedEnd } : super.planRestart(offset)
    if (log.logStartOffset >= committedEnd) return restart
    const verdict = tier.comparison.compare(committedEnd - 1, epochBefore(log, committedEnd) ?? -1)
    if (verdict === 'diverged') return { reason: 'tier-divergence', keptOffset: this.uploaded?.startOffset }
    return verdict === 'consistent' && tier.followerDeletion.mayDeleteBefore(offset) ? restart : null
  }

  override loadProducers(): void {
    this.tier.loadProducers()
  }

  override awaitsProducers(): boolean {
    return this.tier.awaitsProducers()
  }

  #readBucket(request: LogReadRequest): Reading {
    const { startOffset } = request
    const endOffset = this.uploaded?.endOffset ?? 0
    const remote = startOffset < endOffset ? this.tier.reader.read(request) : null
    if (remote !== null) return remote
    // The metadata has yet to show the upload.
    if (endOffset < this.log.logStartOffset)
      return { kind: 'read', records: [], sizeBytes: 0, nextOffset: startOffset, isLoading: true }
    // Neither tier has these offsets, so they are skipped like a gap in a compacted log.
    return this.tier.view.records.read({ ...request, startOffset: this.log.logStartOffset })
  }

  async #searchBucket(timestampMs: number): Promise<TimestampLookup> {
    const { logStartOffset } = this.log
    if (this.startOffset >= logStartOffset || (this.uploaded?.maxTimestampMs ?? -1) < timestampMs) return success(null)
    return this.tier.offsetForTimestamp(timestampMs, logStartOffset)
  }

  /** Records that leave the local log between the searches of the two tiers would be missed by both. */
  async #withStableLocalStart(search: () => Promise<TimestampLookup>): Promise<TimestampLookup> {
    const { logStartOffset } = this.log
    const found = await search()
    return this.log.logStartOffset === logStartOffset || !found.ok ? found : this.#withStableLocalStart(search)
  }
}
