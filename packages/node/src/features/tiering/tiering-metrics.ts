/** Metrics of tiered storage. They are not exposed while the cluster has no tier. */
import type { Clock, GaugeSample, Metrics } from '@kavka/kernel'
import type { TieringReport } from '@kavka/protocol'
import type { ReplicaStatus, Tiering } from '@kavka/tiering'
import { oncePerScrape } from '../../metrics/once-per-scrape.ts'

const KAFKA_PREFIX = 'kafka_server_brokertopicmetrics_remote'

export interface TieringMetricsSource {
  readonly tiering: Pick<Tiering, 'context' | 'statuses' | 'replicas'>
  readonly reportOf: (statuses: readonly ReplicaStatus[]) => TieringReport
}

export function registerTieringMetrics(
  metrics: Metrics,
  clock: Pick<Clock, 'monotonicMs'>,
  { tiering, reportOf }: TieringMetricsSource,
): void {
  const { bucket, memory, image, config } = tiering.context
  const isExposed = (): boolean => image().tiers.byId.size > 0
  const measured = oncePerScrape(clock, () => {
    const statuses = tiering.statuses()
    return { led: statuses.filter(({ replica }) => replica.view.role === 'leader'), report: reportOf(statuses) }
  })
  const counter = (name: string, help: string, valueOf: () => number): void =>
    metrics.observedCounter({ name: `${KAFKA_PREFIX}${name}_total`, help, isExposed, collect: () => [[valueOf()]] })
  const gauge = (name: string, help: string, labels: string[], collect: () => Iterable<GaugeSample>): void =>
    metrics.gauge({ name, help, labels, isExposed, collect })
  const byTopic = (name: string, help: string, valueOf: (status: ReplicaStatus) => number): void =>
    gauge(KAFKA_PREFIX + name, help, ['topic'], () => sumsByTopic(measured().led, valueOf))

  const { put, get, delete: deletions } = bucket.counts
  counter('copybytes', 'Bytes uploaded to the bucket.', () => put.bytes)
  counter('fetchbytes', 'Bytes downloaded from the bucket.', () => get.bytes)
  for (const [name, verb, counts] of [
    ['copy', 'upload an object to', put],
    ['fetch', 'read an object from', get],
    ['delete', 'delete objects from', deletions],
  ] as const) {
    counter(`${name}requests`, `Requests to ${verb} the bucket.`, () => counts.requests)
    counter(`${name}errors`, `Failed requests to ${verb} the bucket.`, () => counts.errors)
  }
  byTopic('copylagbytes', 'Size of the closed segments that leaders have not uploaded.', (one) => one.lagBytes)
  byTopic('copylagsegments', 'Closed segments that leaders have not uploaded.', (one) => one.lagSegments)
  byTopic('logsizebytes', 'Bytes in the bucket, for the partitions that this broker leads.', (one) => {
    return one.replica.state?.sizeBytes ?? 0
  })
  gauge('kavka_remote_failing_partitions', 'Replicas whose tiered storage fails, by cause.', ['cause'], () =>
    failuresIn(measured().report),
  )
  gauge(
    'kavka_remote_missing_objects',
    'Objects that the bucket lacks, for the partitions that this broker leads.',
    [],
    () => [[[...tiering.replicas()].reduce((sum, one) => sum + one.missingObjects, 0)]],
  )
  gauge('kavka_remote_cache_bytes', 'Memory used by records from the bucket.', [], () => [[memory.usedBytes]])
  gauge('kavka_remote_cache_max_bytes', 'The limit of that memory (kavka.remote.cache.bytes).', [], () => [
    [config().kavkaRemoteCacheBytes],
  ])
  gauge(
    'kavka_log_directory_time_to_full_seconds',
    'Time until records that wait for their upload fill a log directory. Present only while uploads fail or lag.',
    ['directory'],
    () => timesToFull(measured().report),
  )
}

/** As in the other metrics of `BrokerTopicMetrics`, the series without a topic is the total. */
function sumsByTopic(statuses: readonly ReplicaStatus[], valueOf: (status: ReplicaStatus) => number): GaugeSample[] {
  const sums = new Map([['', 0]])
  for (const status of statuses)
    for (const topic of ['', status.replica.view.topicPartition.topic])
      sums.set(topic, (sums.get(topic) ?? 0) + valueOf(status))
  return Array.from(sums, ([topic, sum]) => [sum, topic])
}

function failuresIn({ troubles }: TieringReport): GaugeSample[] {
  return ['unavailable', 'denied', 'misconfigured', 'unmarked', 'not-found', 'corrupt', 'local'].map((cause) => [
    troubles.reduce((sum, one) => sum + (one.cause === cause ? one.partitions : 0), 0),
    cause,
  ])
}

function timesToFull({ disks }: TieringReport): GaugeSample[] {
  return disks.flatMap(({ path, device, usableBytes, isLagging }): GaugeSample[] => {
    const growth = disks.reduce((sum, one) => sum + (one.device === device ? one.growthBytesPerSecond : 0), 0)
    return isLagging && growth > 0 ? [[Math.round(usableBytes / growth), path]] : []
  })
}
