/** B10 to B12: a restore point, compared with the history that each profile keeps. */
import { TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import type { ExemptionName } from '../invariants/exemptions.ts'
import { isSameBatch } from '../node/shadow-log.ts'
import type { ShadowBatch } from '../node/shadow-log.ts'
import { describeAck, producerOf } from '../operator/ledger.ts'
import type { Scene } from '../operator/scene.ts'
import type { World } from '../world/world.ts'
import { COPY_PREFIX } from './backup-load.ts'
import { withOutcomes } from './record-history.ts'
import type { Outcome } from './record-history.ts'
import { groupOffsetsOf } from './stored-point.ts'
import type { GroupOffset, PointLog, StoredPoint } from './stored-point.ts'

/** The point was pinned after the time `beganMs` of the simulation. */
export type JudgePoint = (point: StoredPoint, beganMs: number) => void

/** The checksum and everything that it covers start at this position of a batch. */
const CHECKSUM_AT = 17

const nameOf = ({ topic, partition }: Pick<PointLog, 'topic' | 'partition'>): string => `${topic}-${partition}`

/** For the protocol profile. */
export function byCommittedLogs(cluster: Cluster): JudgePoint {
  const { world, replication, transactions, tierHistory } = cluster
  const committedMs = new Map<ShadowBatch, number>()
  const { onCommitted } = replication
  replication.onCommitted = (truth, batch) => {
    committedMs.set(batch, world.nowMs)
    onCommitted(truth, batch)
  }
  return (point, beganMs) => {
    for (const truth of replication.truth.all()) {
      if (cluster.isCleaned(truth.topic) || truth.topic === TRANSACTION_STATE_TOPIC) continue
      const log = point.logs.find((one) => one.topicId === truth.topicId && one.partition === truth.partition)
      if (log === undefined && truth.isDeleted) continue
      if (log?.isCarried === true) continue
      const { startOffset = 0, endOffset = 0, batches = [] } = log ?? {}
      const details = { point: point.sequence, partition: nameOf(truth), startOffset, endOffset }
      const deletedBelow = truth.isDeleted ? Infinity : tierHistory!.startOf(truth)
      const bases = new Set(batches.map(({ base }) => base))
      const wrong = batches.find(
        (one, at) =>
          !isSameBatch(one, truth.byBase.get(one.base)) ||
          one.last >= endOffset ||
          one.base <= (batches[at - 1]?.last ?? -1),
      )
      // A tier can have a gap of deleted records, but no gap follows its first local record.
      // `retainedFrom` also covers a retention pass that a crash has hidden from the observer.
      const owedFrom = cluster.swarm.backup!.hasTiers
        ? deletedBelow
        : Math.min(startOffset, Math.max(deletedBelow, truth.retainedFrom))
      const missing = truth.committed.find(({ base, last }) => last >= owedFrom && last < endOffset && !bases.has(base))
      world.judge('B10 PointIsCommittedLog', (wrong ?? missing) === undefined, {
        ...details,
        wrong: wrong?.base,
        missing,
      })
      const next = truth.committed.find(({ last }) => last >= endOffset)
      world.judge('B10 PointHasAcknowledged', next === undefined || committedMs.get(next)! >= beganMs, details)
    }
    const whole = point.logs
      .filter(({ topic, startOffset }) => startOffset === 0 && !cluster.isCleaned(topic))
      .map(nameOf)
    for (const [attempt, outcomes] of transactionsIn(point.logs, (batch) => transactions.attemptOf(batch))) {
      for (const name of whole)
        if (attempt.acknowledged.has(name) && !name.startsWith('__') && !outcomes.has(name)) outcomes.set(name, 'open')
      judgeWhole(world, point, attempt.name, outcomes)
    }
  }
}

/** For the operator profile, in which each transaction has its own producer epoch. */
export function byLedger(scene: Scene): JudgePoint {
  const { world, ledger } = scene
  return (point, beganMs) => {
    if (ledger.isMetadataRewound) return
    const lineageOf = ({ topicId }: PointLog) => ledger.lineageOf(topicId, scene.image)
    for (const log of point.logs.filter(({ isCarried }) => !isCarried)) {
      // After a restore from the trash with data loss, an empty batch can cover the offsets of tiered records.
      const byBase = new Map(log.batches.filter(({ count }) => count > 0).map((batch) => [batch.base, batch.bytes]))
      for (const ack of lineageOf(log)?.acks ?? []) {
        const { batch, base, atMs, claim, isTrimmed } = ack
        if (batch.partition !== log.partition || claim !== 'served' || isTrimmed || atMs >= beganMs) continue
        const isThere = byBase.get(base)?.subarray(CHECKSUM_AT).equals(batch.bytes.subarray(CHECKSUM_AT)) === true
        world.judge('B10 PointHasAcknowledged', isThere, () => ({
          point: point.sequence,
          missing: describeAck(ack),
          copies: scene.copies.placesOf(ack),
          bounds: [log.startOffset, log.endOffset],
        }))
      }
    }
    for (const [name, outcomes] of transactionsIn(point.logs, producerOf))
      judgeWhole(world, point, name, outcomes, () => {
        const startedMs = ledger.transactions.find(({ producer }) => producer === name)?.startedMs ?? Infinity
        const logs = point.logs.filter((log) => outcomes.has(nameOf(log)))
        if (logs.some((log) => lineageOf(log)?.hasLostSince(log.partition, startedMs))) return 'transaction marker lost'
        return startedMs <= ledger.coordinatorLostMs ? 'coordinator state lost' : null
      })
    judgeOffsets(world, point, groupOffsetsOf(point), ({ log, offset }) => {
      const lineage = lineageOf(log)
      const read = lineage?.positions.find((one) => one.partition === log.partition && one.offset >= offset)
      return read !== undefined && lineage!.hasLostSince(log.partition, read.startedMs)
        ? 'offset of lost records'
        : null
    })
  }
}

/** B17: a partition that a point carries forward has at least the records of the point whose time it names. */
export function judgeCarried(world: World, point: StoredPoint, earlier: Iterable<StoredPoint>): void {
  for (const log of point.logs.filter(({ isCarried }) => isCarried)) {
    world.probes.hit('point carries a partition forward')
    const { timeMs } = point.stalePartitions.find((one) => nameOf(one) === nameOf(log))!
    const named = [...earlier].find((one) => one.timeMs === timeMs && one.backupId === point.backupId)
    const before = named?.logs.find((one) => one.topicId === log.topicId && one.partition === log.partition)
    world.judge('B17 CarriedPartitionKeepsItsRecords', log.endOffset >= (before?.endOffset ?? 0), {
      point: point.sequence,
      partition: nameOf(log),
      endOffsets: [before?.endOffset, log.endOffset],
    })
  }
}

/** B12, for the offsets of groups that commit only what they have read. */
export function judgeOffsets(
  world: World,
  point: StoredPoint,
  offsets: readonly GroupOffset[],
  exemptionOf: (offset: GroupOffset) => ExemptionName | null = () => null,
): void {
  for (const { group, log, offset } of offsets.filter((one) => !one.log.isCarried))
    world.judgeUnless(exemptionOf({ group, log, offset }), 'B12 OffsetIsWithinPoint', offset <= log.endOffset, {
      point: point.sequence,
      group,
      partition: nameOf(log),
      offset,
      endOffset: log.endOffset,
    })
}

/** Returns each transaction's outcome by partition. A restored topic has the outcomes of an earlier point. */
function transactionsIn<T>(
  logs: readonly PointLog[],
  identify: (batch: ShadowBatch) => T | undefined,
): Map<T, Map<string, Outcome>> {
  const found = new Map<T, Map<string, Outcome>>()
  for (const log of logs.filter(({ topic }) => !topic.startsWith(COPY_PREFIX)))
    for (const [batch, outcome] of withOutcomes(log.batches)) {
      const transaction = batch.isTransactional ? identify(batch) : undefined
      if (transaction !== undefined)
        found.set(transaction, (found.get(transaction) ?? new Map<string, Outcome>()).set(nameOf(log), outcome))
    }
  return found
}

function judgeWhole(
  world: World,
  { sequence, stalePartitions }: StoredPoint,
  transaction: string,
  outcomes: ReadonlyMap<string, Outcome>,
  exemption: () => ExemptionName | null = () => null,
): void {
  // Nobody finishes the transactions of an unavailable coordinator, and the point says so.
  if (stalePartitions.some(({ topic }) => topic === TRANSACTION_STATE_TOPIC)) return
  const stale = new Set(stalePartitions.map(nameOf))
  const kinds = new Set([...outcomes].flatMap(([name, outcome]) => (stale.has(name) ? [] : [outcome])))
  const holds = !kinds.has('commit') || kinds.size === 1
  world.judge('B11 TransactionIsWholeOrAbsent', holds || world.exempts(exemption()), () => ({
    point: sequence,
    transaction,
    outcomes: [...outcomes],
  }))
}
