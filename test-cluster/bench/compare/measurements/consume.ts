import { dirname } from 'node:path'
import { consumeLoad } from '../../load/consume-load.ts'
import { evictFromPageCache, loadIntoPageCache, segmentsOf } from '../page-cache.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { mainThreadCpuSeconds, withServerUsage } from '../server-usage.ts'

const warm = { group: 'Consume 16 KiB batches', phase: 'warm', sides: bothSides } as const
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
  pairRows: { loopCpu: { title: 'CPU time of the event loops', unit: 'µs/record', better: 'lower' } },
  paired: ['rate', 'cpu', 'loopCpu'],
  measure: consumeFromPageCache,
}

export async function consumeFromPageCache(bench: Bench): Promise<Figures> {
  await loadIntoPageCache(await warmSegments(bench))
  return consumeStep(bench, { secondsMax: bench.sizes.seconds, repeats: true })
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
    await evictFromPageCache(await warmSegments(bench))
    return consumeStep(bench, { secondsMax: Infinity, repeats: false })
  },
}

export async function consumeStep(
  { cluster, warmTopic: topic, waitForOtherSide }: Bench,
  step: { readonly secondsMax: number; readonly repeats: boolean },
): Promise<Figures> {
  await waitForOtherSide?.()
  const loopSecondsBefore = mainThreadCpuSeconds(cluster)
  const { result, usage } = await withServerUsage(cluster, () =>
    consumeLoad({ bootstrap: cluster.bootstrap, security: cluster.security, topic, ...step }),
  )
  return {
    rate: result.records / result.seconds,
    cpu: (usage.cpuSeconds * 1e6) / result.records,
    loopCpu: ((mainThreadCpuSeconds(cluster) - loopSecondsBefore) * 1e6) / result.records,
  }
}

/** Returns the warm topic's segments on the leaders. */
async function warmSegments({ cluster, client, warmTopic }: Bench): Promise<string[]> {
  return (await client.partitions(warmTopic)).flatMap(({ leaderId, partitionIndex }) =>
    segmentsOf(cluster.dataDirectory(leaderId), warmTopic).filter((path) =>
      dirname(path).endsWith(`-${partitionIndex}`),
    ),
  )
}
