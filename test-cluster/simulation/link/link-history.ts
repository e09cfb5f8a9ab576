/** The reference model of a link run: the records that each cluster has committed, and those that it must keep. */
import { tierOf } from '@kavka/controller'
import type { LeaderEpoch, NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import { plainRecordsOf, storedBatchesOf } from '../backup/record-history.ts'
import type { PlainRecord, StoredBatch } from '../backup/record-history.ts'
import type { Cluster } from '../cluster.ts'
import type { ExemptionName } from '../invariants/exemptions.ts'
import { LINKED_TOPICS } from './link-load.ts'

export interface PartitionId extends TopicPartition {
  readonly topicId: Uuid
}

/** A record that a cluster has acknowledged or served in the leader epoch `epoch`. */
export interface OwedRecord extends PlainRecord {
  readonly epoch: number
  readonly cause: 'acknowledged' | 'served' | 'promoted'
}

/** The facts that a partition shares with its copies in both clusters. */
export class Lineage {
  /** The records and markers that were committed where they were written. An offset can have several. */
  readonly committed = new Set<string>()
  /** By key, the offset of the latest tombstone. */
  readonly tombstones = new Map<string | null, number>()
  /** The values that each group has processed, or that expired before it could. */
  readonly processed = { consumer: new Set<string | null>(), share: new Set<string | null>() }
  readonly written: PlainRecord[] = []
  /** The highest log start offset of a writable replica. */
  trimmedOffset = 0
  /** The offsets that each unclean election may have lost, reused, or separated from their transaction marker. */
  readonly elections: { readonly start: number; end: number }[] = []
  /** The records below this offset may have missed a tombstone or a marker, because the operator chose `skip`. */
  skippedEnd = 0

  readonly #commitMarkers: StoredBatch[] = []

  get hadUncleanElection(): boolean {
    return this.elections.length > 0
  }

  get writtenEnd(): number {
    return this.written.reduce((end, { offset }) => Math.max(end, offset + 1), 0)
  }

  electionExemptionAt(offset: number): ExemptionName | null {
    return this.elections.some(({ start, end }) => offset >= start && offset < end)
      ? 'link: offset lost in an election'
      : null
  }

  exemptionAt(offset: number): ExemptionName | null {
    return offset < this.skippedEnd ? 'link: offset before a skip' : this.electionExemptionAt(offset)
  }

  /** For a difference that `kavka link verify` reports. Only its message names the offsets. */
  differenceExemption(message: string, isCompacted: boolean): ExemptionName | null {
    const named = Array.from(message.matchAll(/\b(?:offsets?|at) (\d+)/g), (match) => Number(match[1]))
    // In a compacted topic, the presence of a record depends on the later records with its key.
    const keys = new Set(
      this.written.filter(({ offset }) => isCompacted && named.includes(offset)).map(({ key }) => key),
    )
    const later = this.written.filter(({ key, offset }) => keys.has(key) && offset > Math.min(...named))
    const offsets = [...named, ...later.map(({ offset }) => offset)]
    const own = offsets.map((offset) => this.exemptionAt(offset)).find((name) => name !== null)
    // An election can also lose a log start offset, which precedes the lost records.
    const isStartLost = message.startsWith('The copy began') && this.elections.some(({ end }) => end >= named[0]!)
    return own ?? (isStartLost ? 'trim lost with its replicas' : null)
  }

  /** A leader writes a lost commit marker again if the transaction has records in tiered storage. */
  restoreMarker(batch: StoredBatch, logEndOffset: number): void {
    const isOriginal = ({ producerId, base }: StoredBatch): boolean =>
      producerId === batch.producerId && base >= logEndOffset
    if (batch.marker === 'commit' && this.hadUncleanElection && this.#commitMarkers.some(isOriginal)) this.commit(batch)
  }

  commit(batch: StoredBatch): void {
    if (batch.marker === 'commit') this.#commitMarkers.push(batch)
    for (const record of plainRecordsOf(batch)) {
      this.committed.add(identityOf(batch, record))
      this.written.push(record)
      if (record.value === null)
        this.tombstones.set(record.key, Math.max(record.offset, this.tombstones.get(record.key) ?? 0))
    }
  }
}

export function identityOf({ producerId, isTransactional }: StoredBatch, { offset, key, value }: PlainRecord): string {
  return `${offset} ${producerId} ${isTransactional} ${key} ${value}`
}

/** One partition in one cluster. */
export interface PartitionHistory {
  readonly lineage: Lineage
  readonly uncommitted: Set<StoredBatch>
  readonly owed: Map<string, OwedRecord>
  readonly rewinds: { readonly epoch: number; readonly offset: number }[]
  /** The highest one of any leader since the last rewind. */
  highWatermark: number
  /** The latest leader epoch that has raised it. */
  highWatermarkEpoch?: number
  /** A leader's highest log start offset while the topic was linked. Records in a tier count as part of the log. */
  copiedStartOffset?: number
  /** An unclean election in this cluster may have lowered it. */
  mayHaveShrunk?: boolean
  /** The offsets between the uploaded records and the latest `skip`. */
  tierGap?: { readonly start: number; readonly end: number }
}

interface ManagedLog extends PartitionLog {
  applyRetention(): readonly string[]
}

export class LinkHistory {
  /** The values of the transactions whose producer has not requested a commit. */
  readonly unconfirmed = new Set<string | null>()
  /** For each topic that a link has created, the topic that it copies. */
  readonly origins = new Map<Uuid, Uuid>()
  readonly #partitions = new Map<string, PartitionHistory>()
  readonly #watched = new WeakSet<PartitionLog>()
  acknowledged = 0

  of({ topicId, partition }: Omit<PartitionId, 'topic'>): PartitionHistory {
    const key = `${topicId}/${partition}`
    if (!this.#partitions.has(key)) {
      const origin = this.origins.get(topicId)
      const lineage = origin === undefined ? new Lineage() : this.of({ topicId: origin, partition }).lineage
      this.#partitions.set(key, { lineage, uncommitted: new Set(), owed: new Map(), rewinds: [], highWatermark: 0 })
    }
    return this.#partitions.get(key)!
  }

  owe(id: PartitionId, record: OwedRecord): void {
    this.of(id).owed.set(`${record.cause} ${record.offset} ${record.value}`, record)
  }

  /** Patches the log in place. A link appends as a follower does, so its batches do not enter the model. */
  watch(cluster: Cluster, nodeId: NodeId, log: PartitionLog): void {
    const { topicPartition } = log
    if (!LINKED_TOPICS.includes(topicPartition.topic) || this.#watched.has(log)) return
    this.#watched.add(log)
    const node = cluster.node(nodeId)
    const history = () => this.of({ ...topicPartition, topicId: log.topicId })
    const isLinked = () => node?.loader!.publishedImage.links.topics.get(log.topicId)?.state === 'linked'
    const noteStart = <T>(result: T): T => {
      const { lineage, copiedStartOffset = 0 } = history()
      const tier = tierOf(cluster.image, log.topicId)?.partitions.get(topicPartition.partition)
      const startOffset = Math.min(log.logStartOffset, tier?.startOffset ?? Infinity)
      // A follower can repeat a deletion from after the cutover before it learns of the cutover.
      const isFollower = node?.replicas?.partition(topicPartition)?.role === 'follower'
      if (!isLinked()) lineage.trimmedOffset = Math.max(lineage.trimmedOffset, log.logStartOffset)
      else if (!isFollower) history().copiedStartOffset = Math.max(copiedStartOffset, startOffset)
      return result
    }
    const { appendAsLeader, appendAsFollower, updateHighWatermark, advanceLogStartOffset, applyRetention } =
      log as ManagedLog
    Object.assign(log, {
      appendAsLeader: (...args) => {
        cluster.world.judge('X3 LinkedTopicIsReadOnly', !isLinked(), { nodeId, ...topicPartition, origin: args[2] })
        const { logEndOffset } = log
        const nextOffset = node?.replicas?.partition(topicPartition)?.lineage.cutoverOffset ?? -1
        cluster.world.judge('X6 OffsetSkipsNothing', logEndOffset >= nextOffset, { nodeId, logEndOffset, nextOffset })
        const outcome = appendAsLeader.apply(log, args)
        if (outcome.kind === 'appended')
          for (const batch of storedBatchesOf(Buffer.from(args[0]))) history().uncommitted.add(batch)
        return outcome
      },
      appendAsFollower: (...args) => {
        const { highWatermark, highWatermarkEpoch = 0, lineage } = history()
        const view = node?.replicas?.partition(topicPartition)
        const { logEndOffset } = log
        if (view?.role === 'leader' && view.leaderEpoch >= highWatermarkEpoch)
          cluster.world.judge(
            'P6 NoCommittedLoss',
            logEndOffset >= highWatermark || cluster.world.exempts(lineage.electionExemptionAt(highWatermark - 1)),
            { nodeId, logEndOffset, highWatermark },
          )
        if (!isLinked() && log.config.remoteStorageEnable === true)
          for (const batch of storedBatchesOf(Buffer.from(args[0]))) lineage.restoreMarker(batch, logEndOffset)
        return appendAsFollower.apply(log, args)
      },
      updateHighWatermark: (highWatermark) => {
        updateHighWatermark.call(log, highWatermark)
        const view = node?.replicas?.partition(topicPartition)
        const isCurrent = view?.role === 'leader' && view.leaderEpoch >= (history().rewinds.at(-1)?.epoch ?? 0)
        if (isCurrent && highWatermark > history().highWatermark)
          Object.assign(history(), { highWatermark, highWatermarkEpoch: view.leaderEpoch })
        commitBelow(history(), log, highWatermark)
      },
      advanceLogStartOffset: (startOffset) => noteStart(advanceLogStartOffset.call(log, startOffset)),
      applyRetention: () => noteStart(applyRetention.call(log)),
    } satisfies Partial<ManagedLog>)
  }
}

function commitBelow({ uncommitted, lineage }: PartitionHistory, log: PartitionLog, highWatermark: number): void {
  for (const batch of uncommitted) {
    const end = batch.last < highWatermark ? log.endOffsetForEpoch(batch.epoch as LeaderEpoch) : null
    if (end?.epoch !== batch.epoch || end.endOffset <= batch.last) continue
    uncommitted.delete(batch)
    lineage.commit(batch)
  }
}
