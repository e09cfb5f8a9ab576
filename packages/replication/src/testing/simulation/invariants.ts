/** The replication invariants, checked on the whole cluster after every event. */
import { AssertionError } from '@kavka/kernel'
import type { NodeId, TopicPartition } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import { TOPIC } from './model-controller.ts'
import type { ModelController } from './model-controller.ts'
import type { ModelBatch } from './model-batch.ts'
import type { SimulatedBroker } from './simulated-broker.ts'
import { isIntact } from './simulated-disk.ts'
import type { SimulatedDisk } from './simulated-disk.ts'

export interface AckedRecord {
  readonly partition: number
  readonly offset: number
  readonly value: number
}

interface Truth {
  readonly committed: ModelBatch[]
  committedEnd: number
  /** The largest end offset returned to a client. */
  exposedEnd: number
}

export interface InvariantsOptions {
  readonly partitionCount: number
  readonly minIsr: number
}

export interface InvariantsDependencies {
  readonly controller: ModelController
  readonly brokers: () => Iterable<SimulatedBroker>
  /** Includes the disks of brokers that are down. */
  readonly disks: readonly SimulatedDisk[]
}

export class Invariants {
  readonly #options: InvariantsOptions
  readonly #dependencies: InvariantsDependencies
  readonly #truths: Truth[]
  readonly #acked: AckedRecord[] = []
  /** How often each invariant was evaluated. Tests verify that none is zero. */
  readonly judged: Record<string, number> = {}

  constructor(options: InvariantsOptions, dependencies: InvariantsDependencies) {
    this.#options = options
    this.#dependencies = dependencies
    this.#truths = Array.from({ length: options.partitionCount }, () => ({
      committed: [],
      committedEnd: 0,
      exposedEnd: 0,
    }))
  }

  get ackedCount(): number {
    return this.#acked.length
  }

  committedEnd(partition: number): number {
    return this.#truths[partition]!.committedEnd
  }

  checkAll(): void {
    for (let partition = 0; partition < this.#options.partitionCount; partition++) {
      const truth = this.#truths[partition]!
      const logs = this.#logs(partition)
      for (const { broker } of logs) this.#extendTruth(partition, truth, broker)
      for (const { broker, log } of logs) {
        this.#observe(log)
        this.#logMatching(partition, truth, broker)
        this.#offsetDensity(log, broker.disk.batches(partition))
        this.#divergenceReported(partition, broker)
      }
      this.#candidatesComplete(partition, truth)
      this.#superset(partition)
    }
  }

  /** Makes the log report its truncations. */
  #observe(log: PartitionLog): void {
    if (Object.hasOwn(log, 'truncateTo')) return
    const [truncateTo, truncateFully] = [log.truncateTo.bind(log), log.truncateFullyAndStartAt.bind(log)]
    log.truncateTo = (endOffset) => {
      this.#truncated(log, endOffset)
      truncateTo(endOffset)
    }
    log.truncateFullyAndStartAt = (startOffset, reason) => {
      this.#truncated(log, Math.min(startOffset, log.logStartOffset))
      truncateFully(startOffset, reason)
    }
  }

  /** P10: an ISR member never truncates committed records. */
  #truncated(log: PartitionLog, to: number): void {
    const { partition } = log.topicPartition
    const owner = this.#logs(partition).find((entry) => entry.log === log)
    if (owner === undefined) return
    const isInSync = this.#dependencies.controller.partition(partition).isr.includes(owner.broker.id)
    this.#judge('P10 TruncationSafety', !isInSync || to >= this.#truths[partition]!.committedEnd, {
      broker: owner.broker.id,
      to,
      committedEnd: this.#truths[partition]!.committedEnd,
    })
  }

  /** P9: checked when the producer receives the acknowledgment. */
  acknowledged(broker: SimulatedBroker, record: AckedRecord): void {
    this.checkAll()
    this.#acked.push(record)
    const { partition, offset } = record
    const view = broker.manager.partition(topicPartition(partition))
    this.#judge('P9 AckRule', view !== null && view.highWatermark > offset, { broker: broker.id, offset })
    const holders = this.#dependencies.disks.filter((disk) =>
      disk.durableBatches(partition).some((batch) => holds(batch, record)),
    )
    this.#judge('P9 AckRule', holders.length >= this.#options.minIsr, { ...record, holders: holders.length })
    const committed = this.#truths[partition]!.committed.find((batch) => batch.baseOffset === offset)
    this.#judge('P12 LeaderEpochFencing', committed?.value === record.value, { ...record, committed: committed?.value })
  }

  /** P6: every acknowledged record is intact on at least one disk, even if that broker is down. */
  nothingAckedIsLost(): void {
    for (let partition = 0; partition < this.#options.partitionCount; partition++) {
      const onDisk = new Set<string>()
      for (const disk of this.#dependencies.disks)
        for (const batch of disk.durableBatches(partition).filter(isIntact))
          onDisk.add(keyOf(batch.baseOffset, batch.value))
      for (const record of this.#acked) {
        if (record.partition !== partition) continue
        this.#judge('P6 NoCommittedLossGlobally', onDisk.has(keyOf(record.offset, record.value)), { ...record })
      }
    }
  }

  /** P8: end offsets returned by the current leader in the current epoch never decrease. */
  endExposed(broker: SimulatedBroker, partition: number, end: number): void {
    const { leader, leaderEpoch } = this.#dependencies.controller.partition(partition)
    const view = broker.manager.partition(topicPartition(partition))
    if (leader !== broker.id || view?.role !== 'leader' || view.leaderEpoch !== leaderEpoch) return
    const truth = this.#truths[partition]!
    this.#judge('P8 AppliedHWMonotonic', end >= truth.exposedEnd, { broker: broker.id, end, before: truth.exposedEnd })
    truth.exposedEnd = Math.max(truth.exposedEnd, end)
  }

  /** P7: consumers read only committed records, and the record at an offset never changes. */
  consumed(partition: number, batches: readonly ModelBatch[]): void {
    this.checkAll()
    const { committed } = this.#truths[partition]!
    for (const batch of batches) {
      const known = committed.find(({ baseOffset }) => baseOffset === batch.baseOffset)
      this.#judge('P7 ConsistentRead', known?.value === batch.value, { at: batch.baseOffset, value: batch.value })
    }
  }

  expect(name: string, holds: boolean, details: Record<string, unknown>): void {
    this.#judge(name, holds, details)
  }

  /** P1 and P5: a leader's high watermark commits all records below it, and no two leaders commit different records. */
  #extendTruth(partition: number, truth: Truth, broker: SimulatedBroker): void {
    const view = broker.manager.partition(topicPartition(partition))
    if (view?.role !== 'leader' || view.highWatermark <= truth.committedEnd) return
    this.#judge('P9 AckRule', view.isr.length >= this.#options.minIsr, { broker: broker.id, isr: view.isr.join() })
    for (const batch of broker.disk.batches(partition)) {
      if (batch.baseOffset < truth.committedEnd || batch.lastOffset >= view.highWatermark) continue
      this.#judge('P1 StrongIsr', batch.baseOffset === truth.committedEnd, { broker: broker.id, at: batch.baseOffset })
      truth.committed.push(batch)
      truth.committedEnd = batch.lastOffset + 1
    }
  }

  #logMatching(partition: number, truth: Truth, broker: SimulatedBroker): void {
    const view = broker.manager.partition(topicPartition(partition))
    const written = broker.disk.batches(partition)
    // A follower can advance its high watermark over appends that it writes at the end of the tick.
    const end = Math.min(view?.highWatermark ?? 0, truth.committedEnd, (written.at(-1)?.lastOffset ?? -1) + 1)
    this.#judge('P5 LogMatching', agrees(written, truth.committed, end), { broker: broker.id, end })
  }

  /** The appends of the current tick are not in the files yet. */
  #offsetDensity(log: PartitionLog, written: readonly ModelBatch[]): void {
    let next: number = log.logStartOffset
    let isDense = true
    for (const batch of written) {
      isDense &&= batch.baseOffset === next
      next = batch.lastOffset + 1
    }
    this.#judge('P13 OffsetDensity', isDense && log.durableEndOffset <= next && next <= log.logEndOffset, {
      end: log.logEndOffset,
      next,
    })
  }

  /** P15: a follower that fetches has a prefix of its leader's log. */
  #divergenceReported(partition: number, broker: SimulatedBroker): void {
    const view = broker.manager.partition(topicPartition(partition))
    const last = broker.disk.batches(partition).at(-1)
    if (view?.role !== 'follower' || last === undefined || !isFetching(view)) return
    for (const other of this.#dependencies.brokers()) {
      const leader = other.manager.partition(topicPartition(partition))
      if (leader?.role !== 'leader' || leader.leaderEpoch !== view.leaderEpoch) continue
      const same = other.disk.batches(partition).find(({ baseOffset }) => baseOffset === last.baseOffset)
      this.#judge('P15 DivergenceReported', same?.value === last.value && same.epoch === last.epoch, {
        follower: broker.id,
        leader: other.id,
        at: last.baseOffset,
      })
    }
  }

  /** P2 and P3: every replica that can be elected has all committed records. */
  #candidatesComplete(partition: number, truth: Truth): void {
    const { isr, leader } = this.#dependencies.controller.partition(partition)
    for (const { broker, log } of this.#logs(partition)) {
      if (!isr.includes(broker.id)) continue
      const isComplete =
        log.logEndOffset >= truth.committedEnd &&
        agrees(broker.disk.batches(partition), truth.committed, truth.committedEnd)
      this.#judge(broker.id === leader ? 'P2 LeaderCompleteness' : 'P3 LeaderCandidateCompleteness', isComplete, {
        broker: broker.id,
        end: log.logEndOffset,
        committedEnd: truth.committedEnd,
      })
    }
  }

  /** P4: the current leader waits for every replica that the controller could elect. */
  #superset(partition: number): void {
    const registration = this.#dependencies.controller.partition(partition)
    for (const broker of this.#dependencies.brokers()) {
      const hosted = broker.manager.partition(topicPartition(partition)) as PartitionWithState | null
      const state = hosted?.leaderState ?? null
      if (broker.id !== registration.leader || state?.leaderEpoch !== registration.leaderEpoch) continue
      if (state.isUnderMinIsr) continue
      const counted = (id: NodeId): boolean =>
        state.isr.includes(id) || state.pendingProposal?.isr.some((m) => m.brokerId === id) === true
      this.#judge('P4 ReplicationQuorumSuperset', registration.isr.every(counted), {
        broker: broker.id,
        isr: registration.isr.join(),
        leaders: state.isr.join(),
      })
    }
  }

  #logs(partition: number): { readonly broker: SimulatedBroker; readonly log: PartitionLog }[] {
    const logs = []
    for (const broker of this.#dependencies.brokers()) {
      const log = broker.logs.get(topicPartition(partition))
      if (log !== null && broker.isAlive) logs.push({ broker, log })
    }
    return logs
  }

  #judge(name: string, holds: boolean, details: Record<string, unknown>): void {
    this.judged[name] = (this.judged[name] ?? 0) + 1
    if (!holds) throw new AssertionError(`${name} is broken:`, details)
  }
}

/** Internal state that `PartitionView` does not expose. */
interface PartitionWithState {
  readonly leaderState: {
    readonly leaderEpoch: number
    readonly isUnderMinIsr: boolean
    readonly isr: readonly NodeId[]
    readonly pendingProposal: { readonly isr: readonly { readonly brokerId: NodeId }[] } | null
  } | null
}

function isFetching(view: unknown): boolean {
  const { current } = view as { current: { kind: string; state: { phase: string } | null } }
  return current.kind === 'follower' && current.state?.phase === 'fetching'
}

function agrees(batches: readonly ModelBatch[], committed: readonly ModelBatch[], end: number): boolean {
  for (let at = 0; at < committed.length && committed[at]!.lastOffset < end; at++) {
    const mine = batches[at]
    const truth = committed[at]!
    if (mine === undefined) return false
    if (mine.baseOffset !== truth.baseOffset || mine.value !== truth.value || mine.epoch !== truth.epoch) return false
  }
  return true
}

function holds(batch: ModelBatch, record: AckedRecord): boolean {
  return batch.baseOffset === record.offset && batch.value === record.value
}

function keyOf(offset: number, value: number): string {
  return `${offset}:${value}`
}

export function topicPartition(partition: number): TopicPartition {
  return { topic: TOPIC, partition }
}
