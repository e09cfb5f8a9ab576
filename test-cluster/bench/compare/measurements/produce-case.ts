import { bothSides } from '../measurement.ts'
import { addressed } from '../clusters/compared-cluster.ts'
import type { Bench, Figures, Measurement, Profile, Row } from '../measurement.ts'
import { comparedTopic, defaultDurability } from '../compared-topic.ts'
import { withServerUsage } from '../server-usage.ts'
import { producerPerformance } from '../tools/producer-performance.ts'
import type { ProducerFigures } from '../tools/producer-performance.ts'

/** The parameters of a produce measurement. */
export interface ProduceCase {
  readonly recordBytes: 100 | 1024 | 10_240
  readonly batchBytes: 16_384 | 131_072
  readonly acks: 'all' | '1'
  readonly partitions: number
  readonly producers: 1 | 4
  readonly compression: 'none' | 'lz4' | 'zstd'
  /** `default` uses each side's default durability. */
  readonly durability: 'page cache' | 'sync before ack' | 'default'
}

export const baseCase: ProduceCase = {
  recordBytes: 1024,
  batchBytes: 16_384,
  acks: 'all',
  partitions: 12,
  producers: 1,
  compression: 'none',
  durability: 'page cache',
}

/**
 * The warm-up volume as a fraction of the measured volume. It is needed because each run starts a new producer process.
 */
const WARMUP_SHARE = 0.25
/**
 * Cases that use fsync are slow, so they write less data. The cases that have a performance target write the full
 * volume. With a third of the volume, they would finish before the producer is warmed up.
 */
const SYNC_SHARE = 1 / 3

/** See SYNC_SHARE. */
const SYNC_WITH_GOAL = ['produce-sync', 'produce-defaults', 'produce-defaults-batch128K']

/**
 * Returns the name of a case: `produce`, followed by the parameters that differ from the base case. Example:
 * `produce-100B-batch128K-acks1-p60-x4-zstd`.
 */
function produceName(one: ProduceCase): string {
  const parts = [
    one.durability === 'page cache' ? '' : one.durability === 'default' ? 'defaults' : 'sync',
    one.recordBytes === 1024 ? '' : one.recordBytes === 100 ? '100B' : '10K',
    one.batchBytes === 16_384 ? '' : 'batch128K',
    one.acks === 'all' ? '' : 'acks1',
    one.partitions === baseCase.partitions ? '' : `p${one.partitions}`,
    one.producers === 1 ? '' : 'x4',
    one.compression === 'none' ? '' : one.compression,
  ]
  return ['produce', ...parts.filter((part) => part !== '')].join('-')
}

/** Returns the row title for a case. */
function produceTitle(one: ProduceCase): string {
  const record = one.recordBytes < 1024 ? `${one.recordBytes} B` : `${one.recordBytes / 1024} KiB`
  return [
    `${record} records, ${one.batchBytes / 1024} KiB batches`,
    ...(one.acks === 'all' ? [] : ['acks=1']),
    ...(one.partitions === baseCase.partitions
      ? []
      : [`${one.partitions} ${one.partitions === 1 ? 'partition' : 'partitions'}`]),
    ...(one.producers === 1 ? [] : [`${one.producers} producers`]),
    ...(one.compression === 'none' ? [] : [one.compression]),
  ].join(', ')
}

/** Defines a produce measurement that runs ProducerPerformance at maximum throughput. */
export function produceMeasurement(
  one: ProduceCase,
  profile: Profile,
  rows: Measurement['rows'],
  group: string,
): Measurement {
  const name = produceName(one)
  return {
    name,
    group,
    phase: 'warm',
    profile,
    sides: bothSides,
    rows,
    measure: (bench) => measureProducing(bench, name, one),
  }
}

/** The three rows of most cases. */
export function produceRows(
  one: ProduceCase,
  targets: { readonly rate?: number; readonly cpu?: number } = {},
): Readonly<Record<string, Row>> {
  const title = produceTitle(one)
  return {
    rate: { title, unit: 'MB/s', better: 'higher', ...(targets.rate === undefined ? {} : { target: targets.rate }) },
    p99: { title: `${title}, p99`, unit: 'ms', better: 'lower' },
    cpu: { title, unit: 'CPU s/GB', better: 'lower', ...(targets.cpu === undefined ? {} : { target: targets.cpu }) },
  }
}

/** Runs the case against a new topic with the given name. */
export async function measureProducing(bench: Bench, name: string, one: ProduceCase): Promise<Figures> {
  const topic = await comparedTopic(bench, name, {
    partitions: one.partitions,
    durability: effectiveDurability(bench, one),
  })
  const share = one.durability === 'page cache' || SYNC_WITH_GOAL.includes(name) ? 1 : SYNC_SHARE
  const megabytes = bench.sizes.megabytes * share
  const records = Math.ceil((megabytes * 1e6) / one.recordBytes / one.producers)
  const warmupRecords = Math.ceil(records * WARMUP_SHARE)
  const { result, usage } = await withServerUsage(bench.cluster, () =>
    Promise.all(
      Array.from({ length: one.producers }, () =>
        producerPerformance({
          ...one,
          ...addressed(bench.cluster),
          topic,
          records: records + warmupRecords,
          warmupRecords,
          throughput: -1,
        }),
      ),
    ),
  )
  const bytes = (records + warmupRecords) * one.recordBytes * one.producers
  return {
    rate: result.reduce((sum, { megabytesPerSecond }) => sum + megabytesPerSecond, 0),
    p50: worst(result, 'p50Ms'),
    p99: worst(result, 'p99Ms'),
    p999: worst(result, 'p999Ms'),
    cpu: usage.cpuSeconds / (bytes / 1e9),
    written: usage.writtenBytes / bytes,
    rss: usage.rssMegabytesMax,
  }
}

function effectiveDurability({ side }: Bench, { durability }: ProduceCase): 'page cache' | 'sync before ack' {
  return durability === 'default' ? defaultDurability(side) : durability
}

function worst(runs: readonly ProducerFigures[], figure: 'p50Ms' | 'p99Ms' | 'p999Ms'): number {
  return Math.max(...runs.map((run) => run[figure]))
}
