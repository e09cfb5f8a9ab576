/**
 * Decides how a log must change to continue its lineage. It changes nothing itself.
 * In the examples, [10, 20) is a log with log start offset 10 and log end offset 20.
 */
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
  /**
   * Applies the log start offset of a restore point, and forgets the producers of earlier histories.
   * Example: a restore has loaded offsets 10 to 19, and new records begin at 30. The log starts at 10, and the batches
   * below 30 leave no producer state.
   */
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
   * Ends the history of a topic from the trash. The metadata determines every byte that is appended, so the replicas
   * that start in the ISR stay identical, and a replica that crashes continues where it stopped. The other replicas
   * fetch the batches from the leader.
   * Example: the topic was deleted at log end offset 40 with two open transactions. A replica that ends at 40 in the
   * same epoch appends their markers at 40 and 41. A replica that ends at 35 appends nothing.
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

  /**
   * Follows a cutover or a reversal of a link while the log is open.
   * Example: after a cutover at 52, the batches below 52 leave no producer state. A reversal lowers that limit to 0.
   */
  *change({ occasion, log, lineage: { access, cutoverOffset, rewind } }) {
    if (occasion.kind !== 'changed' || rewind === null) return
    const { before, isInIsr } = occasion
    if (cutoverOffset !== before.cutoverOffset) yield { kind: 'forget-producers', offset: Math.max(0, cutoverOffset) }
    // The ISR of a writable partition has all committed records. An idle follower gets no frame that would show it.
    if (isInIsr && (before.access !== 'read-only' || access !== 'read-only'))
      yield { kind: 'caught-up', offset: log.logEndOffset }
  },

  /**
   * Empties a compacted log if a rewind may have removed the records that replace those in its gaps. Those records can
   * also be above the log's end.
   * Example: compaction has dropped a key at offset 12 because of its record at 55, and the link rewinds to 50. The log
   * [9, 40) would lack the key, so it restarts empty at 9.
   */
  *'lost-successors'({ log, lineage: { rewind } }) {
    if (rewind !== null && rewind.replacedEpoch >= 0 && log.cleaner.awaitsSuccessorsBefore(rewind.replacedEpoch))
      yield { kind: 'restart', offset: Math.min(log.logStartOffset, rewind.offset), reason: 'link-rewind' }
  },

  /**
   * Truncates a log that has missed a rewind or a cutover. An idle replica repeats this in each leader epoch.
   * Example: the link has rewound to 50 in epoch 6. The log [0, 60) is truncated to 50 if it ends in epoch 4, and is
   * kept if it ends in epoch 6. The log [55, 60) of epoch 4 restarts empty at 50.
   */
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

  /**
   * Corrects the checkpoints after the stage `rewind` has executed a pending rewind.
   * Example: a compacted log was truncated from [0, 60) to [0, 50). Offsets 50 to 59 do not count as lost, and the high
   * watermark returns to 0.
   */
  *rewound({ log: { logStartOffset, logEndOffset, cleaner }, lineage, done }) {
    if (done.rewind === undefined || lineage.rewind?.state !== 'pending') return
    // After a crash during the truncation, the checkpoints still show the removed records.
    if (logEndOffset === done.rewind.offset) yield { kind: 'forget-missing-tail', offset: logEndOffset }
    // A replica that has compacted further may have emptied its log, so the ISR must confirm all records again.
    if (cleaner.isCompacted || cleaner.gapsEndOffset > logStartOffset)
      yield { kind: 'lower-high-watermark', offset: logStartOffset }
  },

  /**
   * Moves a log to the first offset that a link or a restore copies.
   * Example: the source starts at offset 5, so the new log [0, 0) restarts at 5.
   */
  *'copy-start'({ log, lineage: { copyStartOffset: offset } }) {
    if (log.logEndOffset < offset) yield { kind: 'restart', offset, reason: 'out-of-range' }
  },

  /**
   * Resets an empty log that has missed a rewind. It has no epoch that would show this. Its start does, because each
   * deletion is stored in the metadata first.
   * Example: the metadata has the start offset 8 after a rewind. The log [25, 25) restarts at 8, unless the bucket has
   * the records up to 25.
   */
  *'missed-rewind'({ log: { logStartOffset, logEndOffset }, lineage: { rewind }, uploaded }) {
    if (rewind === null || rewind.replacedEpoch < 0 || rewind.state === 'cutover' || logStartOffset < logEndOffset)
      return
    if (logStartOffset > Math.max(rewind.emptyStart.offsetMax, uploaded?.startOffset ?? 0, uploaded?.endOffset ?? 0))
      yield { kind: 'restart', offset: rewind.emptyStart.offset, reason: 'link-rewind' }
  },

  /**
   * Uploaded records are committed, and they stay so after an unclean election or the loss of every disk. A log that
   * lacks them or has other records at their offsets therefore starts after them.
   * Example: the bucket has [2, 25) and ends in epoch 4. The log [10, 20) restarts at 25. The log [0, 30) of epoch 3
   * sets [2, 25) aside, and keeps [25, 30).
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

  /**
   * Fills a log up to the restored log start offset. An unclean election can choose an empty log, and the next restart
   * would delete new records below that offset.
   * Example: a topic was restored with log start offset 10. The log [0, 0) gets empty batches for 0 to 9.
   */
  *start({ log, lineage: { startOffset: offset } }) {
    if (log.logEndOffset < offset) yield { kind: 'fill', offset, markers: closingMarkers(log, null) }
  },

  /**
   * Fills a log that ends before its cutover, which only an unclean election can cause. No coordinator of this cluster
   * would end the source's transactions, and groups and the source's own log still refer to the copied offsets.
   * Example: new records begin at 52, and the log [0, 30) has one open transaction. It gets empty batches for 30 to 50,
   * and an abort marker at 51.
   */
  *cutover({ log, lineage: { cutoverOffset }, uploaded }) {
    if (log.logEndOffset >= cutoverOffset) return
    const markers = closingMarkers(log, uploaded)
    yield { kind: 'fill', offset: Math.max(log.logEndOffset, cutoverOffset - markers.length), markers, isLoss: true }
  },

  /**
   * Repeats the last deletion of a link's source. A replica that was down can have every copied record, and so win an
   * election, without that deletion.
   * Example: the source has deleted the offsets below 8, so the log [5, 30) starts at 8.
   */
  *deletion({ log, lineage, uploaded }) {
    const offset = Math.min(lineage.deletedEndOffset, log.logEndOffset)
    // A tier has its own start offset in the metadata.
    if (uploaded === null && offset > log.logStartOffset) yield { kind: 'advance-start', offset }
  },

  /**
   * Drops the producer state of a link's source again if one of its transactions is still open. An earlier leader that
   * skipped uploaded records may not have known these transactions.
   * Example: new records begin at 52, and the log [0, 60) has a transaction that is open since offset 40. The sequence
   * numbers below 52 are forgotten, so that the stage `markers` sees whether a local producer has continued it.
   */
  *orphans(start) {
    if (start.done.cutover === undefined && inheritedTransactions(start).length > 0)
      yield { kind: 'forget-producers', offset: start.lineage.cutoverOffset }
  },

  /**
   * Appends the transaction markers that no coordinator will write.
   * Example: a committed transaction spans the end of the bucket at 25, and an unclean election has lost its marker.
   * The log [0, 30) gets a commit marker at 30. A transaction of a link's source that is open at a cutover at 52 gets
   * an abort marker at 52.
   */
  *markers(start) {
    const { log, lineage, uploaded, done } = start
    // A leader that still copies gets missing markers from its source, or writes them at the cutover.
    if (lineage.access === 'read-only' || done.cutover !== undefined) return
    // A transaction that a local producer with the same ID has continued is left to its coordinator.
    const orphans = inheritedTransactions(start).filter(
      ({ lastSequence }) => log.logEndOffset === lineage.cutoverOffset || lastSequence < 0,
    )
    // After the stage `uploaded` has set [2, 25) aside, a producer's open transaction at 27 is not its uploaded one.
    // It must not get the uploaded outcome, so its coordinator ends it.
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
