/** Decides how a log must change to continue its lineage. It changes nothing itself. */
import { endOfEpoch } from '@kavka/controller'
import { epochBefore } from '@kavka/replication'
import type { ProducerStateView } from '@kavka/storage'
import { closingMarkers, openTransactionsOf } from './filler-batches.ts'
import type { Marker } from './filler-batches.ts'
import type { LogStart, Stage, Step } from './log-start.ts'

export function planLogStart(stage: Stage, start: LogStart): Step[] {
  return [...RULES[stage](start)]
}

const RULES: Record<Stage, (start: LogStart) => Iterable<Step>> = {
  *inherit({ occasion, log, lineage: { access, loaded, producerFloors } }) {
    if (occasion.kind === 'changed' && occasion.before.access !== 'loading') return
    // A start offset inside a batch is lost in a crash before its checkpoint.
    if (loaded !== null) yield { kind: 'advance-start', offset: loaded.startOffset }
    // The earlier producers have later sequence numbers, and this cluster's producers may have the same IDs.
    for (const offset of producerFloors) yield { kind: 'forget-producers', offset }
    // Recovery must not find the producers in the batches again.
    if (access !== 'loading' && log.producerCount > 0 && log.logEndOffset === loaded?.nextOffset)
      yield { kind: 'snapshot-producers', offset: log.logEndOffset }
  },

  /**
   * The metadata determines every byte that is appended, so the replicas that start in the ISR stay identical, and a
   * replica that crashes continues where it stopped. The other replicas fetch the batches from the leader.
   */
  *close({ log: { logStartOffset, logEndOffset: offset, latestEpoch }, lineage: { closing } }) {
    if (closing === null) return
    const endsLikeSource =
      offset === closing.endOffset && (logStartOffset === offset || latestEpoch === closing.lastEpoch)
    const continuesSource = endsLikeSource || latestEpoch === closing.restoreEpoch
    if (continuesSource && offset < closing.nextOffset) {
      // The empty batches also cover records that are missing at the end of this log.
      if (!closing.isComplete) yield { kind: 'forget-missing-tail', offset }
      yield { kind: 'close', offset }
    }
    if (continuesSource || (latestEpoch ?? -1) >= closing.restoreEpoch)
      yield { kind: 'advance-start', offset: closing.logStartOffset }
  },

  /** The change can be a reversal or a cutover. */
  *change({ occasion, log, lineage: { access, cutoverOffset, rewind } }) {
    if (occasion.kind !== 'changed' || rewind === null) return
    const { before, isInIsr } = occasion
    if (cutoverOffset !== before.cutoverOffset) yield { kind: 'forget-producers', offset: Math.max(0, cutoverOffset) }
    // The ISR of a writable partition has all committed records. An idle follower gets no frame that would show it.
    if (isInIsr && (before.access !== 'read-only' || access !== 'read-only'))
      yield { kind: 'caught-up', offset: log.logEndOffset }
  },

  /** A rewind may have removed the records that replace those in this log's gaps, also above the log's end. */
  *'lost-successors'({ log, lineage: { rewind } }) {
    if (rewind !== null && rewind.replacedEpoch >= 0 && log.cleaner.awaitsSuccessorsBefore(rewind.replacedEpoch))
      yield { kind: 'restart', offset: Math.min(log.logStartOffset, rewind.offset), reason: 'link-rewind' }
  },

  /** An idle replica repeats its rewind in each leader epoch. */
  *rewind({ occasion, log, lineage: { rewind, cutoverOffset } }) {
    if (rewind === null) return
    const { latestEpoch: epoch } = log
    // The only replica has made the cut, or has copied it. A corrupt epoch must not cost it the later records.
    const isOnlyReplica = occasion.kind === 'new-epoch' && occasion.replicaCount === 1
    if (isOnlyReplica && cutoverOffset >= 0 && (epoch ?? -1) >= rewind.replacedEpoch) return
    const isUnknown = epoch === null || (epoch >= rewind.skippedEpochs.first && epoch <= rewind.skippedEpochs.last)
    // Once the rewind is complete, only a follower can have missed it, and its leader resets it.
    if (isUnknown ? rewind.state !== 'pending' : epoch >= rewind.epoch) return
    const offset = Math.min(rewind.offset, ...rewind.earlier.map((ends) => endOfEpoch(ends, epoch ?? Infinity)))
    const reason = rewind.state === 'cutover' && offset === rewind.offset ? 'divergence' : 'link-rewind'
    if (offset < log.logStartOffset) yield { kind: 'restart', offset, reason }
    else if (offset <= log.logEndOffset || reason === 'link-rewind') yield { kind: 'truncate', offset, reason }
  },

  *rewound({ log: { logStartOffset, logEndOffset, cleaner }, lineage, done }) {
    if (done.rewind === undefined || lineage.rewind?.state !== 'pending') return
    // After a crash during the truncation, the checkpoints still show the removed records.
    if (logEndOffset === done.rewind.offset) yield { kind: 'forget-missing-tail', offset: logEndOffset }
    // A replica that has compacted further may have emptied its log, so the ISR must confirm all records again.
    if (cleaner.isCompacted || cleaner.gapsEndOffset > logStartOffset)
      yield { kind: 'lower-high-watermark', offset: logStartOffset }
  },

  *'copy-start'({ log, lineage: { copyStartOffset: offset } }) {
    if (log.logEndOffset < offset) yield { kind: 'restart', offset, reason: 'out-of-range' }
  },

  /** An empty log has no epoch that shows a missed rewind. Its start does, because each deletion is stored first. */
  *'missed-rewind'({ log: { logStartOffset, logEndOffset }, lineage: { rewind }, uploaded }) {
    if (rewind === null || rewind.replacedEpoch < 0 || rewind.state === 'cutover' || logStartOffset < logEndOffset)
      return
    if (logStartOffset > Math.max(rewind.emptyStart.offsetMax, uploaded?.startOffset ?? 0, uploaded?.endOffset ?? 0))
      yield { kind: 'restart', offset: rewind.emptyStart.offset, reason: 'link-rewind' }
  },

  /**
   * Uploaded records are committed, and they stay so after an unclean election or the loss of every disk. A log that
   * lacks them or has other records at their offsets therefore starts after them.
   */
  *uploaded({ log, uploaded }) {
    if (uploaded === null) return
    const { startOffset, endOffset: offset, lastEpoch } = uploaded
    const isShort = log.logEndOffset < offset
    if (!isShort && (log.logStartOffset >= offset || lastEpoch < 0 || epochBefore(log, offset) === lastEpoch)) return
    // An election does not wait for the bucket, so only the last upload's epoch can show that it has these records.
    const isInBucket = isShort && epochBefore(log, log.logEndOffset) === lastEpoch
    yield { kind: 'skip-uploaded', offset, keptOffset: isInBucket ? offset : startOffset }
  },

  /** An unclean election can choose an empty log. The next restart would delete new records below this offset. */
  *start({ log, lineage: { startOffset: offset } }) {
    if (log.logEndOffset < offset) yield { kind: 'fill', offset, markers: closingMarkers(log, null) }
  },

  /**
   * Only an unclean election gives a partition a log that ends before its cutover. No coordinator of this cluster would
   * end the source's transactions, and groups and the source's own log still refer to the copied offsets.
   */
  *cutover({ log, lineage: { cutoverOffset }, uploaded }) {
    if (log.logEndOffset >= cutoverOffset) return
    const markers = closingMarkers(log, uploaded)
    yield { kind: 'fill', offset: Math.max(log.logEndOffset, cutoverOffset - markers.length), markers, isLoss: true }
  },

  /** A replica that was down can have every copied record, and so win an election, without the last deletion. */
  *deletion({ log, lineage, uploaded }) {
    const offset = Math.min(lineage.deletedEndOffset, log.logEndOffset)
    // A tier has its own start offset in the metadata.
    if (uploaded === null && offset > log.logStartOffset) yield { kind: 'advance-start', offset }
  },

  /** An earlier leader that skipped uploaded records may not have known these transactions. */
  *orphans(start) {
    if (start.done.cutover === undefined && inheritedTransactions(start).length > 0)
      yield { kind: 'forget-producers', offset: start.lineage.cutoverOffset }
  },

  *markers(start) {
    const { log, lineage, uploaded, done } = start
    // A leader that still copies gets missing markers from its source, or writes them at the cutover.
    if (lineage.access === 'read-only' || done.cutover !== undefined) return
    // A transaction that a local producer with the same ID has continued is left to its coordinator.
    const orphans = inheritedTransactions(start).filter(
      ({ lastSequence }) => log.logEndOffset === lineage.cutoverOffset || lastSequence < 0,
    )
    // An open transaction of a diverged log is not the uploaded one, so its coordinator decides the outcome.
    const isLocal = ({ producerId, producerEpoch }: Marker): boolean =>
      done.uploaded !== undefined &&
      log.hasOpenTransaction(producerId, producerEpoch) &&
      !orphans.some((one) => one.producerId === producerId)
    const markers = closingMarkers(log, uploaded, orphans).filter((marker) => !isLocal(marker))
    if (markers.length > 0) yield { kind: 'fill', offset: log.logEndOffset, markers }
  },
}

function inheritedTransactions({ log, lineage: { cutoverOffset } }: LogStart): ProducerStateView[] {
  if (cutoverOffset < 0) return []
  return openTransactionsOf(log).filter((one) => one.currentTransactionStartOffset < cutoverOffset)
}
