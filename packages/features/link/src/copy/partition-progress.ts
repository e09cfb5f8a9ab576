/** A leader's report on one linked partition. */
import { storedStop, tierOf, topicOverrides } from '@kavka/controller'
import { openTransactionsOf } from '@kavka/lineage'
import type { LinkPartitionProgress } from '@kavka/protocol'
import type { LedPartition } from './led-partition.ts'
import { divergenceOffset } from './missing-records.ts'

export function progressOf(led: LedPartition, isThrottledBySource: boolean): LinkPartitionProgress {
  const { view, ports, fetchedMs, record } = led
  const endOffset = view.highWatermark
  const stop = storedStop(record)
  const lag = led.lag.measure(endOffset, ports.calendar.wallMs(), led.isCopying)
  const corruption = view.store.knownCorruption()
  return {
    ...view.topicPartition,
    topicId: view.topicId,
    leaderEpoch: led.leaderEpoch,
    endOffset,
    sourceEndOffset: sourceEnd(led),
    lagRecords: lag.records,
    lagMs: lag.ms,
    lastFetchAgeMs: fetchedMs === null ? null : Math.ceil(ports.scheduler.monotonicMs() - fetchedMs),
    catchUpPerSecond: led.route === null || lag.records === 0 ? 0 : led.lag.catchUpPerSecond,
    openTransactions: led.hasOpenTransaction ? openTransactionsOf(view.log).length : 0,
    problem: led.problem,
    ...(lag.confirmedMs !== null && { confirmedLagMs: lag.confirmedMs }),
    ...(corruption !== null && { corruption }),
    ...(isThrottledBySource && { isThrottledBySource }),
    ...(endOffset < led.position && { awaitsReplication: true }),
    ...(isOverSizeLimit(led) && { isOverSizeLimit: true }),
    ...(stop?.reason === 'different' && { difference: stop.message }),
  }
}

function sourceEnd({ record, lag, listedEndOffset }: LedPartition): number | null {
  // The fetches have seen the end of a log that the source no longer has.
  if (divergenceOffset(record) !== null) return listedEndOffset
  const stop = storedStop(record)
  // After other stops, the last response can describe other records.
  const fetchedEnd = lag.sourceEnd(stop === null || stop.reason === 'unreadable')
  return listedEndOffset === null ? fetchedEnd : Math.max(listedEndOffset, fetchedEnd ?? 0)
}

/** Records that are both on the disk and in the bucket count twice. */
function isOverSizeLimit({ ports, view: { log, topicId, topicPartition } }: LedPartition): boolean {
  // The effective settings of a linked topic have no retention.
  const retentionBytes = Number(topicOverrides(ports.image(), topicPartition.topic).get('retention.bytes') ?? -1)
  if (retentionBytes < 0 || !log.config.cleanupPolicy.includes('delete')) return false
  const tier = tierOf(ports.image(), topicId)?.partitions.get(topicPartition.partition)
  return log.sizeBytes + (tier?.sizeBytes ?? 0) > retentionBytes
}
