/** Executes the steps of `planLogStart`. */
import { NO_LINEAGE } from '@kavka/controller'
import { assert } from '@kavka/kernel'
import type { Logger, Scheduler } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { LogOccasion, PartitionView, RecordStore } from '@kavka/replication'
import { closingBatches, gapAndMarkers } from './filler-batches.ts'
import { STAGES } from './log-start.ts'
import type { Stage, Step } from './log-start.ts'
import { planLogStart } from './plan-log-start.ts'

interface Replica extends Pick<PartitionView, 'log' | 'lineage' | 'leaderEpoch'> {
  readonly store: Pick<RecordStore, 'uploaded' | 'loadProducers'>
}

export interface LineagePorts {
  readonly logger: Logger
  readonly scheduler: Scheduler
}

const AT_LOG_END = new Set<Step['kind']>(['close', 'snapshot-producers', 'forget-missing-tail', 'caught-up'])

export function prepareLog(replica: Replica, occasion: LogOccasion, ports: LineagePorts): void {
  const { log, lineage } = replica
  const { uploaded } = replica.store
  if (lineage === NO_LINEAGE && uploaded === null) return
  const done: { [stage in Stage]?: Step } = {}
  for (const stage of STAGES[occasion.kind])
    for (const step of planLogStart(stage, { occasion, log, lineage, uploaded, done })) {
      assertStep(step, replica, occasion)
      execute(step, replica, ports)
      done[stage] ??= step
    }
}

export function mustRewind({ log, lineage, store }: Replica, replicaCount: number): boolean {
  if (lineage.rewind === null) return false
  const start = {
    occasion: { kind: 'new-epoch', replicaCount },
    log,
    lineage,
    uploaded: store.uploaded,
    done: {},
  } as const
  const steps = [...planLogStart('lost-successors', start), ...planLogStart('rewind', start)]
  return steps.some(({ kind, offset }) => kind === 'restart' || offset < log.logEndOffset)
}

function assertStep({ kind, offset }: Step, { log }: Replica, occasion: LogOccasion): void {
  const { logStartOffset, logEndOffset } = log
  const details = { partition: topicPartitionName(log.topicPartition), kind, offset, logStartOffset, logEndOffset }
  if (kind === 'truncate') assert(offset >= logStartOffset, 'a truncation keeps the log start offset', details)
  if (AT_LOG_END.has(kind)) assert(offset === logEndOffset, 'the step applies at the log end offset', details)
  if (kind !== 'fill') return
  assert(occasion.kind === 'leading', 'only a leader fills its log', details)
  assert(offset >= logEndOffset, 'filler batches reuse no offset', details)
}

function execute(step: Step, replica: Replica, ports: LineagePorts): void {
  const { log, lineage } = replica
  const offset = step.offset as Offset
  switch (step.kind) {
    case 'restart':
      return log.truncateFullyAndStartAt(offset, step.reason)
    case 'truncate':
      return log.truncateTo(offset, step.reason)
    case 'skip-uploaded':
      return skipUploaded(step, replica, ports)
    case 'fill':
      return fill(step, replica, ports)
    case 'close':
      return void log.appendAsFollower(closingBatches(lineage.closing!), lineage.closing!.restoreEpoch as LeaderEpoch)
    case 'advance-start':
      // A follower reports only a durable log start offset to its leader.
      if (offset <= log.logEndOffset && log.advanceLogStartOffset(offset)) void log.syncLogStartOffset()
      return
    case 'forget-producers':
      return log.forgetProducersBelow(offset)
    case 'snapshot-producers':
      return log.tiering?.roll()
    case 'lower-high-watermark':
      return log.updateHighWatermark(offset)
    case 'forget-missing-tail':
      return log.repair?.forgetMissingTail()
    case 'caught-up':
      return log.cleaner.caughtUp()
  }
}

function skipUploaded(step: Step & { kind: 'skip-uploaded' }, replica: Replica, { logger }: LineagePorts): void {
  const { log } = replica
  const { offset, keptOffset } = step
  const partition = topicPartitionName(log.topicPartition)
  logger.warn(
    { event: 'leader-behind-tier', partition, logEndOffset: log.logEndOffset, tierEndOffset: offset },
    `The new leader of partition ${partition} lacks records that were uploaded to the bucket. It serves the offsets below ${offset} from the bucket`,
  )
  if (log.logEndOffset < offset) log.truncateFullyAndStartAt(offset as Offset, 'tier-divergence', keptOffset)
  else log.tiering!.setAsideBefore(offset, keptOffset)
  void log.syncLogStartOffset()
  log.assignEpochStart(replica.leaderEpoch)
  if (log.tiering?.lacksProducers === true) replica.store.loadProducers()
}

function fill(step: Step & { kind: 'fill' }, { log, lineage, leaderEpoch }: Replica, ports: LineagePorts): void {
  const { logEndOffset } = log
  const stamp = { partitionLeaderEpoch: leaderEpoch, timestamp: Math.floor(ports.scheduler.wallMs()) }
  const { kind } = log.appendAsFollower(gapAndMarkers(log, step.offset, stamp, step.markers), leaderEpoch)
  if (kind !== 'appended' || step.isLoss !== true) return
  const [partition, nextOffset] = [topicPartitionName(log.topicPartition), lineage.cutoverOffset]
  const aborted = step.markers.filter(({ outcome }) => outcome === 'abort').length
  ports.logger.warn(
    { event: 'leader-behind-cutover', partition, logEndOffset, nextOffset, aborted },
    `The new leader of partition ${partition} lacks offsets ${logEndOffset} to ${nextOffset - 1}, which a cluster link had copied. It has aborted the transactions that end among them and have no uploaded records. New records get higher offsets`,
  )
}
