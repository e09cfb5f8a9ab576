import { consumeLoad } from '../../load/consume-load.ts'
import { evictFromPageCache, loadIntoPageCache, segmentsOf } from '../page-cache.ts'
import { withRelease } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { withServerUsage } from '../server-usage.ts'

const warm = { group: 'Consume 16 KiB batches', phase: 'warm', sides: withRelease } as const
const LABEL = 'Consume from the page cache'

export const consume: Measurement = {
  ...warm,
  name: 'consume',
  profile: 'quick',
  rows: {
    rate: {
      title: 'From the page cache',
      unit: 'records/s',
      better: 'higher',
      target: 1,
      inPicture: LABEL,
      inReadme: LABEL,
    },
    // Kavka verifies the checksums of the batches that it serves, and Kafka does not.
    cpu: {
      title: 'CPU time at that rate',
      unit: 'µs/record',
      better: 'lower',
      target: 1.5,
      inPicture: 'Consume, CPU time',
    },
  },
  async measure(bench) {
    await loadIntoPageCache(warmSegments(bench))
    return consumeStep(bench, { secondsMax: bench.sizes.seconds, repeats: true })
  },
}

export const consumeCold: Measurement = {
  ...warm,
  name: 'consume-cold',
  profile: 'full',
  rows: {
    rate: { title: 'From the disk', unit: 'records/s', better: 'higher', target: 1 },
    cpu: { title: 'CPU time of reads from the disk', unit: 'µs/record', better: 'lower', target: 1.5 },
  },
  async measure(bench) {
    await evictFromPageCache(warmSegments(bench))
    return consumeStep(bench, { secondsMax: Infinity, repeats: false })
  },
}

export async function consumeStep(
  { cluster, warmTopic: topic, waitForOtherSide }: Bench,
  step: { readonly secondsMax: number; readonly repeats: boolean },
): Promise<Figures> {
  await waitForOtherSide?.()
  const { result, usage } = await withServerUsage(cluster, () =>
    consumeLoad({ bootstrap: cluster.bootstrap, topic, ...step }),
  )
  return { rate: result.records / result.seconds, cpu: (usage.cpuSeconds * 1e6) / result.records }
}

/** Returns the warm topic's segments on all replicas, since any of them may be the leader. */
function warmSegments({ cluster, warmTopic }: Bench): string[] {
  return cluster.nodeIds.flatMap((nodeId) => segmentsOf(cluster.dataDirectory(nodeId), warmTopic))
}
