/** B5 to B7: the two tiers, compared with the committed batches. They need the observers inside the nodes. */
import { tierOf } from '@kavka/controller'
import type { MetadataImage, Tier } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import { isTrueTimeKnown } from '../invariants/storage/clock-checks.ts'
import type { PartitionTruth } from '../invariants/replication/truth.ts'
import type { ObservedReplica } from '../node/observed-logs.ts'
import { isSameBatch, validBatchesOf } from '../node/shadow-log.ts'
import type { CommittedTier, TierListener } from './bucket-checks.ts'
import type { StoredChunk } from './stored-tier.ts'

interface Allowance {
  /** DeleteRecords, retention without a tier, or the end of a tier has given up the records below this offset. */
  deletedBelow: number
  /** `retention.bytes` also counts the leader's uncommitted records. */
  uncommittedBytesMax: number
}

export class TierHistoryChecks implements TierListener {
  readonly #cluster: Cluster
  readonly #allowances = new Map<PartitionTruth, Allowance>()
  readonly #deletions = new Set<{ readonly truth: PartitionTruth; readonly offset: number }>()
  readonly #names = new Map<Uuid, string>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Returns the offset below which the records of a partition may be in neither tier. */
  startOf(truth: PartitionTruth): number {
    const state = tierOf(this.#cluster.bucket.image, truth.topicId)?.partitions.get(truth.partition)
    return Math.max(this.#allowanceOf(truth).deletedBelow, state?.startOffset ?? 0)
  }

  deletionRequested(truth: PartitionTruth, offset: number): void {
    const allowance = this.#allowanceOf(truth)
    allowance.deletedBelow = Math.max(allowance.deletedBelow, offset)
  }

  /** A request can wait for memory while the high watermark advances. Call the result when it has ended. */
  deletionArrived(truth: PartitionTruth, offset: number): () => void {
    const deletion = { truth, offset: offset < 0 ? Infinity : offset }
    this.#deletions.add(deletion)
    return () => {
      if (this.#deletions.delete(deletion)) this.deletionRequested(truth, Math.min(deletion.offset, truth.committedEnd))
    }
  }

  appended(replica: ObservedReplica): void {
    const truth = this.#truthOf(replica)
    const { batches } = replica.shadow
    let sizeBytes = 0
    for (let at = batches.length - 1; at >= 0 && batches[at]!.base >= truth.committedEnd; at--)
      sizeBytes += batches[at]!.sizeBytes
    const allowance = this.#allowanceOf(truth)
    allowance.uncommittedBytesMax = Math.max(allowance.uncommittedBytesMax, sizeBytes)
  }

  /** B6: a replica gives up only records that are uploaded or deleted. */
  localStartMoved(replica: ObservedReplica, cause: 'advanced' | 'retention'): void {
    const { world, bucket } = this.#cluster
    const { nodeId, topicId, topicPartition, log } = replica
    const truth = this.#truthOf(replica)
    const known = this.#cluster.node(nodeId)?.loader?.publishedImage
    if (known === undefined || truth.isDeleted) return
    const isTiered = known.configs.get(`2:${topicPartition.topic}`)?.get('remote.storage.enable') === 'true'
    if (cause === 'retention' && !isTiered) return this.deletionRequested(truth, log.logStartOffset)
    const uploadedEnd = tierOf(bucket.image, topicId)?.partitions.get(truth.partition)?.endOffset ?? 0
    const deletedBelow = this.startOf(truth)
    if (log.logStartOffset > deletedBelow) world.probes.hit('records only in the bucket')
    world.judge('B6 RecordIsInOneTier', log.logStartOffset <= Math.max(uploadedEnd, deletedBelow), {
      node: nodeId,
      ...topicPartition,
      localStart: log.logStartOffset,
      uploadedEnd,
      deletedBelow,
    })
  }

  changed(image: MetadataImage, tier: Tier, now: CommittedTier, before: CommittedTier | undefined): void {
    const { state, chunks } = now
    const topic = image.topics.byId.get(tier.topicId)?.name
    if (topic === undefined) return
    this.#names.set(tier.id, topic)
    const truth = this.#cluster.replication.truth.of(tier.topicId, topic, state.partition)
    for (const chunk of chunks) if (before?.keys.has(chunk.key) !== true) this.#judgeChunk(truth, chunk)
    let covered = state.startOffset
    for (const { startOffset, endOffset } of chunks) if (startOffset <= covered) covered = Math.max(covered, endOffset)
    // A leader that has applied retention before it knew of the tier leaves a gap.
    const isWhole = covered >= state.endOffset || this.#allowanceOf(truth).deletedBelow > covered
    this.#cluster.world.judge('B6 RecordIsInOneTier', isWhole, { topic, state, covered })
    if (state.startOffset > (before?.state.startOffset ?? 0)) this.#judgeStart(image, truth, state.startOffset)
  }

  ended(tier: Tier): void {
    for (const { partition, endOffset } of tier.partitions.values()) {
      const topic = this.#names.get(tier.id)
      if (topic !== undefined)
        this.deletionRequested(this.#cluster.replication.truth.of(tier.topicId, topic, partition), endOffset)
    }
  }

  /** B5: a chunk has exactly the committed batches of its offsets. */
  #judgeChunk(truth: PartitionTruth, { key, startOffset, endOffset }: StoredChunk): void {
    const { world } = this.#cluster
    const found = validBatchesOf(world.bucket.peek(key) ?? Buffer.alloc(0))
    const expected = truth.committed.filter(({ base, last }) => last >= startOffset && base < endOffset)
    const isSame = found.length === expected.length && found.every((one, at) => isSameBatch(one, expected[at]))
    world.judge('B5 ChunkIsCommittedLog', isSame && endOffset <= truth.committedEnd, () => ({
      key,
      endOffset,
      found: found.map(({ base }) => base),
      expected: expected.map(({ base }) => base),
    }))
  }

  /** B7: the log start offset passes only records that were deleted or are beyond retention. */
  #judgeStart(image: MetadataImage, truth: PartitionTruth, startOffset: number): void {
    const { world, swarm } = this.#cluster
    const { deletedBelow, uncommittedBytesMax } = this.#allowanceOf(truth)
    if (startOffset <= deletedBelow) return
    const overrides = image.configs.get(`2:${truth.topic}`)
    const retentionMs = Number(overrides?.get('retention.ms') ?? swarm.tempo.retentionMs ?? -1)
    const retentionBytes = Number(overrides?.get('retention.bytes') ?? -1)
    const kept = truth.committed.filter(({ last }) => last >= startOffset)
    const keptBytes = kept.reduce((sum, { sizeBytes }) => sum + sizeBytes, uncommittedBytesMax)
    const newestMs = truth.committed.findLast(({ base }) => base < startOffset)?.timestampMs ?? 0
    const hasWrongClocks = !isTrueTimeKnown(world)
    const isOld = retentionMs >= 0 && (hasWrongClocks || newestMs < world.scheduler.wallMs() - retentionMs)
    world.probes.hit('retention passed uploaded records')
    world.judge('B7 RetentionKeepsItsRecords', isOld || (retentionBytes >= 0 && keptBytes >= retentionBytes), {
      topic: truth.topic,
      partition: truth.partition,
      startOffset,
      deletedBelow,
      keptBytes,
      newestMs,
    })
  }

  #allowanceOf(truth: PartitionTruth): Allowance {
    if (!this.#allowances.has(truth)) this.#allowances.set(truth, { deletedBelow: 0, uncommittedBytesMax: 0 })
    const allowance = this.#allowances.get(truth)!
    for (const one of this.#deletions)
      if (one.truth === truth)
        allowance.deletedBelow = Math.max(allowance.deletedBelow, Math.min(one.offset, truth.committedEnd))
    return allowance
  }

  #truthOf({ topicId, topicPartition: { topic, partition } }: ObservedReplica): PartitionTruth {
    return this.#cluster.replication.truth.of(topicId, topic, partition)
  }
}
