/** Metrics of cluster links. They are not exposed while the cluster has no link. */
import type { MetadataImage } from '@kavka/controller'
import type { Clock, GaugeSample, Metrics } from '@kavka/kernel'
import type { LinkProgress, Uuid } from '@kavka/protocol'
import { oncePerScrape } from '../../metrics/once-per-scrape.ts'
import { linkStopsOf } from './link-stops.ts'

interface LinkMetricsSources {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly image: () => MetadataImage
  /** Undefined until the code of links is loaded. */
  readonly progress: (linkId: Uuid) => LinkProgress | undefined
}

/** An undefined value is unknown, and has no sample. */
function measure({ image, progress }: LinkMetricsSources) {
  const stops = linkStopsOf(image())
  return Array.from(image().links.byId.values(), ({ linkId, name, state }) => {
    const own = progress(linkId)
    return {
      name,
      paused: Number(state === 'paused'),
      stopped: stops.reduce((sum, { link, count }) => sum + (link === name ? count : 0), 0),
      lagRecords: knownLags(own, 'lagRecords')?.reduce((sum, lag) => sum + lag, 0),
      lagSeconds: knownLags(own, 'lagMs')?.reduce((longest, ms) => Math.max(longest, ms / 1_000), 0),
      problems:
        own &&
        own.partitions.filter(({ problem, difference }) => problem !== null || difference !== undefined).length +
          (own.sync?.problems.length ?? 0) +
          (own.sync?.lateWrites.length ?? 0),
      lateRecords: own?.sync?.lateWrites.reduce((sum, { records }) => sum + records, 0),
      copiedBytes: own?.copiedBytes,
    }
  })
}

/** A total without one of its partitions would be too low, so one unknown lag makes it unknown. */
function knownLags(progress: LinkProgress | undefined, field: 'lagRecords' | 'lagMs'): number[] | undefined {
  if (progress === undefined) return undefined
  const known = progress.partitions.flatMap((partition) => partition[field] ?? [])
  return known.length < progress.partitions.length ? undefined : known
}

export function registerLinkMetrics(metrics: Metrics, sources: LinkMetricsSources): void {
  const measured = oncePerScrape(sources.clock, () => measure(sources))
  const series = (name: string, field: Exclude<keyof ReturnType<typeof measure>[number], 'name'>, help: string) => ({
    name,
    help,
    labels: ['link'],
    isExposed: () => sources.image().links.byId.size > 0,
    collect: () =>
      measured().flatMap((one): GaugeSample[] => (one[field] === undefined ? [] : [[one[field], one.name]])),
  })
  const gauge = (...parts: Parameters<typeof series>): void => metrics.gauge(series(...parts))
  gauge(
    'kavka_link_lag_records',
    'lagRecords',
    'Source records that this broker has not copied yet. Aggregate with sum. Absent while unknown.',
  )
  gauge(
    'kavka_link_lag_seconds',
    'lagSeconds',
    'Time by which this broker is behind the source. Aggregate with max. Absent while unknown.',
  )
  gauge('kavka_link_stopped_partitions', 'stopped', 'Stopped partitions of the link. Aggregate over brokers with max.')
  gauge(
    'kavka_link_problems',
    'problems',
    'Partitions and sync tasks that this broker retries after an error, and partitions with late writes.',
  )
  gauge(
    'kavka_link_late_records',
    'lateRecords',
    'Records that the source has received in promoted topics. One broker reports it.',
  )
  gauge('kavka_link_paused', 'paused', '1 while the link is paused.')
  metrics.observedCounter(
    series('kavka_link_copied_bytes_total', 'copiedBytes', 'Bytes that this broker has copied from the source.'),
  )
}
