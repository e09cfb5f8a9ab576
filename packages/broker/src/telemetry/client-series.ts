/** Turns the points of one push into Prometheus series. */
import type { MetricPoint } from './otlp-points.ts'
import { ALL_METRICS } from './subscriptions.ts'

/** Clients choose the label values, so their length is limited. A topic name has up to 249 characters. */
export const LABEL_LENGTH_MAX = 256

export interface ClientSeries {
  readonly isCounter: boolean
  readonly labels: readonly [metric: string, topic: string, partition: string, attributes: string]
  readonly value: number
}

export interface SeriesUpdate {
  /** Keyed by their labels. */
  readonly series: ReadonlyMap<string, ClientSeries>
  readonly droppedCount: number
}

/**
 * A push replaces the client's previous series. Only the metrics with one of the `prefixes` are kept. Above the limit,
 * the client's totals are kept first, then the series of nodes and topics, and those of partitions last.
 */
export function seriesOf(
  points: Iterable<MetricPoint>,
  prefixes: readonly string[],
  previous: ReadonlyMap<string, ClientSeries>,
  seriesMax: number,
): SeriesUpdate {
  const ranks: MetricPoint[][] = [[], [], [], []]
  let droppedCount = 0
  for (const point of points) {
    // The Java client sends NaN for a window without samples.
    if (Number.isNaN(point.value)) continue
    if (!prefixes.some((prefix) => prefix === ALL_METRICS || point.name.startsWith(prefix))) continue
    const rank = ranks[rankOf(point)]!
    if (rank.length < seriesMax) rank.push(point)
    else droppedCount++
  }
  const series = new Map<string, ClientSeries>()
  for (const point of ranks.flat()) {
    const labels = series.size < seriesMax ? labelsOf(point) : null
    if (labels === null || labels.some(({ length }) => length > LABEL_LENGTH_MAX)) {
      droppedCount++
      continue
    }
    const key = JSON.stringify(labels)
    const base = point.kind === 'delta' ? (previous.get(key)?.value ?? 0) : 0
    series.set(key, { isCounter: point.kind !== 'gauge', labels, value: base + point.value })
  }
  return { series, droppedCount }
}

/** Kafka Streams names a partition in `task_id`. */
function rankOf({ attributes }: MetricPoint): number {
  if (attributes.has('partition') || attributes.has('task_id')) return 3
  return attributes.has('topic') ? 2 : Math.min(1, attributes.size)
}

/** Removes up to `count` series of partitions, which are last in the map. */
export function withoutPartitionSeries(
  series: ReadonlyMap<string, ClientSeries>,
  count: number,
): ReadonlyMap<string, ClientSeries> {
  const entries = [...series]
  const kept = entries.findLastIndex(([, one]) => !isOfPartition(one)) + 1
  return kept === entries.length ? series : new Map(entries.slice(0, Math.max(kept, entries.length - count)))
}

export function isOfPartition({ labels }: ClientSeries): boolean {
  return labels[2] !== '' || labels[3].includes('task_id=')
}

function labelsOf({ name, attributes }: MetricPoint): ClientSeries['labels'] {
  const others = [...attributes].filter(([key]) => key !== 'topic' && key !== 'partition')
  const text = others
    .map(([key, value]) => `${key}=${value}`)
    .toSorted()
    .join(',')
  return [name, attributes.get('topic') ?? '', attributes.get('partition') ?? '', text]
}
