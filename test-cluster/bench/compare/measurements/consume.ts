import { ToolHost } from '../../../support/apache-kafka/tool-host.ts'
import { addressed } from '../clusters/compared-cluster.ts'
import { evictFromPageCache, loadIntoPageCache, segmentsOf } from '../page-cache.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { withServerUsage } from '../server-usage.ts'
import { summarize } from '../statistics.ts'
import { consumerPerformance } from '../tools/consumer-performance.ts'
import { loadFlags } from '../tools/load-flags.ts'
import { baseCase } from './produce-case.ts'
import { warmRecords } from './warm-up.ts'

const group = 'Consume'
const GROUPS = 5
/** Kavka verifies the checksums of the batches that it serves, and Kafka does not. */
const CPU_TARGET = 1.2
const WARM_UP_READINGS = 2
const COUNTED_READINGS = 7

/** One consumer reads from the page cache. */
export const consume: Measurement = {
  name: 'consume',
  group,
  phase: 'warm',
  profile: 'quick',
  sides: bothSides,
  rows: {
    rate: { title: 'From the page cache', unit: 'MB/s', better: 'higher', target: 1, inPicture: 'Consume, throughput' },
    cpu: {
      title: 'From the page cache',
      unit: 'CPU s/GB',
      better: 'lower',
      target: CPU_TARGET,
      inPicture: 'Consume, broker CPU time',
    },
  },
  async measure(bench) {
    await loadIntoPageCache(warmSegments(bench))
    return measureReading(bench, ['consume'])
  },
}

/** One consumer reads from disk with a cold page cache. */
export const consumeCold: Measurement = {
  name: 'consume-cold',
  group,
  phase: 'warm',
  profile: 'full',
  sides: bothSides,
  rows: {
    rate: { title: 'Cold read from disk', unit: 'MB/s', better: 'higher', target: 1 },
    cpu: { title: 'Cold read from disk', unit: 'CPU s/GB', better: 'lower', target: CPU_TARGET },
  },
  async measure(bench) {
    await evictFromPageCache(warmSegments(bench))
    return measureReading(bench, ['consume-cold'])
  },
}

/** Five consumers in five groups read the same topic concurrently. */
export const consumeFanOut: Measurement = {
  name: 'consume-fan-out',
  group,
  phase: 'warm',
  profile: 'full',
  sides: bothSides,
  rows: {
    rate: { title: 'Five concurrent groups, total', unit: 'MB/s', better: 'higher', target: 1 },
    cpu: {
      title: 'Five concurrent groups',
      unit: 'CPU s/GB',
      better: 'lower',
      target: CPU_TARGET,
      inPicture: 'Five groups, broker CPU time',
    },
  },
  async measure(bench) {
    await loadIntoPageCache(warmSegments(bench))
    return measureReading(
      bench,
      Array.from({ length: GROUPS }, (_, index) => `fan-out-${index + 1}`),
    )
  },
}

/** Returns the warm topic's segments on all replicas, since any of them may be the leader. */
function warmSegments({ cluster, warmTopic }: Bench): string[] {
  return cluster.nodeIds.flatMap((nodeId) => segmentsOf(cluster.dataDirectory(nodeId), warmTopic))
}

/**
 * Returns the medians of several reads by one warmed-up consumer. A fresh JVM spends its first second compiling, which
 * would dominate the result. With TLS, compiling takes as long as a whole read.
 */
export async function measureWarmReading(bench: Bench, name: string): Promise<Figures> {
  await loadIntoPageCache(warmSegments(bench))
  const host = new ToolHost([...loadFlags, '-XX:TieredStopAtLevel=4'])
  try {
    const readings: Figures[] = []
    for (let index = 0; index < WARM_UP_READINGS + COUNTED_READINGS; index++)
      readings.push(await measureReading(bench, [`${name}-${index}`], host))
    const medianOf = (figure: string): number =>
      summarize(readings.slice(WARM_UP_READINGS).map((reading) => reading[figure]!))!.median
    return { rate: medianOf('rate'), cpu: medianOf('cpu') }
  } finally {
    host.dispose()
  }
}

/** Reads the warm topic once per group, concurrently. */
async function measureReading(
  { cluster, sizes, round, warmTopic }: Bench,
  groups: readonly string[],
  host?: ToolHost,
): Promise<Figures> {
  const records = warmRecords(sizes)
  const { result, usage } = await withServerUsage(cluster, () =>
    Promise.all(
      groups.map((name) =>
        consumerPerformance({ ...addressed(cluster), topic: warmTopic, records, group: `${name}-${round}` }, host),
      ),
    ),
  )
  return {
    rate: result.reduce((sum, { megabytesPerSecond }) => sum + megabytesPerSecond, 0),
    // Count only the fetch period. Starting the tool and joining the group take as long as the fetch period, and would
    // add idle CPU time.
    cpu:
      usage.track.between(
        Math.min(...result.map((run) => run.fetchedFromMs)),
        Math.max(...result.map((run) => run.fetchedToMs)),
      ) /
      ((records * baseCase.recordBytes * groups.length) / 1e9),
  }
}
